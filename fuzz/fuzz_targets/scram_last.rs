#![no_main]
streams_fuzz::decoder!("scram_last");
