#![no_main]
streams_fuzz::decoder!("http_parameters");
