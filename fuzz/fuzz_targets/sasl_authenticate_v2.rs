#![no_main]
streams_fuzz::decoder!("sasl_authenticate_v2");
