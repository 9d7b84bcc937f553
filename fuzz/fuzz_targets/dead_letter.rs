#![no_main]
streams_fuzz::decoder!("dead_letter");
