#![no_main]
streams_fuzz::decoder!("sasl_handshake_v1");
