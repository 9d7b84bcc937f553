#![no_main]
streams_fuzz::decoder!("snapshot_manifest");
