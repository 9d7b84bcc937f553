#![no_main]
streams_fuzz::decoder!("id_field");
