//! Zigzag varints, as used by Avro and by the Schema Registry's Protobuf format.

/// Consumes one varint. Returns `None` if it is truncated or longer than ten bytes.
pub(crate) fn read(rest: &mut &[u8]) -> Option<i64> {
    let bits = read_unsigned(rest)?;
    Some((bits >> 1).cast_signed() ^ -(bits & 1).cast_signed())
}

/// Consumes one varint that is not in zigzag form.
#[inline]
pub(crate) fn read_unsigned(rest: &mut &[u8]) -> Option<u64> {
    let mut bits = 0_u64;
    for shift in (0..64).step_by(7) {
        let byte = *rest.split_off_first()?;
        bits |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(bits);
        }
    }
    None
}

/// Appends one varint.
pub(crate) fn write(value: i64, out: &mut Vec<u8>) {
    let mut bits = ((value << 1) ^ (value >> 63)).cast_unsigned();
    while bits >= 0x80 {
        out.push(bits as u8 | 0x80);
        bits >>= 7;
    }
    out.push(bits as u8);
}
