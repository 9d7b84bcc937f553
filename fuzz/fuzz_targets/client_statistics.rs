#![no_main]
streams_fuzz::decoder!("client_statistics");
