//! Decimals as Avro and Kafka Connect encode them: an unscaled big-endian two's-complement integer, and a scale.

use bigdecimal::BigDecimal;
use bigdecimal::num_bigint::BigInt;

/// The maximum number of digits and the maximum scale. Formatting takes quadratic time in the digits.
pub(crate) const MAX_DECIMAL_DIGITS: u64 = 20_000;

/// The name of Debezium's struct for a numeric column without a declared scale.
pub(crate) const VARIABLE_SCALE: &str = "io.debezium.data.VariableScaleDecimal";

pub(crate) fn from_unscaled(bytes: &[u8], scale: i64) -> Result<BigDecimal, &'static str> {
    if bytes.is_empty() {
        return Err("a decimal has no bytes");
    }
    // A byte holds 2.41 digits.
    if bytes.len() as u64 * 12 / 5 > MAX_DECIMAL_DIGITS || scale.unsigned_abs() > MAX_DECIMAL_DIGITS {
        return Err("a decimal has too many digits");
    }
    Ok(BigDecimal::new(BigInt::from_signed_bytes_be(bytes), scale))
}

/// Returns `number` with exactly this scale. Never rounds.
pub(crate) fn rescale(number: &BigDecimal, scale: i64) -> Result<BigDecimal, String> {
    if number.fractional_digit_count().unsigned_abs().max(scale.unsigned_abs()) > MAX_DECIMAL_DIGITS {
        return Err("a decimal has too many digits".to_owned());
    }
    let scaled = number.with_scale(scale);
    match scaled == *number {
        true => Ok(scaled),
        false => Err(format!(
            "the decimal has more than {scale} decimal places; round it first"
        )),
    }
}
