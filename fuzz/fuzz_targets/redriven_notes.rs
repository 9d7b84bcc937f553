#![no_main]
streams_fuzz::decoder!("redriven_notes");
