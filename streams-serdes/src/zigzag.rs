//! Numbers of variable length with the sign in the lowest bit: Avro's, and those of the Schema Registry's frame for Protobuf.

/// Takes one from the front; `None` = it does not end within the bytes, or within ten.
pub(crate) fn read(rest: &mut &[u8]) -> Option<i64> {
    let mut bits = 0_u64;
    for shift in (0..64).step_by(7) {
        let byte = *rest.split_off_first()?;
        bits |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some((bits >> 1).cast_signed() ^ -(bits & 1).cast_signed());
        }
    }
    None
}
