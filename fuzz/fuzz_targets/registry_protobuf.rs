#![no_main]
streams_fuzz::decoder!("registry_protobuf");
