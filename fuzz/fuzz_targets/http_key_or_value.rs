#![no_main]
streams_fuzz::decoder!("http_key_or_value");
