//! The decimals of the crates `rust_decimal` and `bigdecimal`.

use crate::serde::primitives::{convert_error, utf8};
use crate::serde::{DefaultSerde, Serde, SerdeError};

/// The length of a decimal's text. It bounds the time and the stack that parsing takes.
const MAX_DECIMAL_BYTES: usize = 1_000;

/// A decimal as text without an exponent or trailing zeros, so that 1.0 and 1.00 are the same key.
#[derive(Clone, Copy, Debug, Default)]
pub struct DecimalText;

/// Returns the text if it is digits with an optional sign and fraction. The parsers accept more, and quote the data.
fn digits<T>(bytes: Option<&[u8]>) -> Result<&str, SerdeError> {
    let text = utf8::<T>(bytes)?;
    let mut parts = text.strip_prefix('-').unwrap_or(text).splitn(2, '.');
    if text.len() <= MAX_DECIMAL_BYTES
        && parts.all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit()))
    {
        return Ok(text);
    }
    Err(convert_error::<T>(format!(
        "expected a number such as -12.5, of at most {MAX_DECIMAL_BYTES} characters"
    )))
}

#[cfg(feature = "rust_decimal")]
impl Serde<rust_decimal::Decimal> for DecimalText {
    fn serialize(&self, _topic: &str, value: &rust_decimal::Decimal, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        out.extend_from_slice(value.normalize().to_string().as_bytes());
        Ok(true)
    }

    fn deserialize(&self, _topic: &str, bytes: Option<&[u8]>) -> Result<rust_decimal::Decimal, SerdeError> {
        use rust_decimal::Decimal;
        Decimal::from_str_exact(digits::<Decimal>(bytes)?)
            .map_err(|_| convert_error::<Decimal>("the number has too many digits; read it as a `BigDecimal`"))
    }

    fn format(&self) -> String {
        "decimal".to_owned()
    }
}

#[cfg(feature = "rust_decimal")]
impl DefaultSerde for rust_decimal::Decimal {
    type Serde = DecimalText;
}

#[cfg(feature = "bigdecimal")]
impl Serde<bigdecimal::BigDecimal> for DecimalText {
    fn serialize(&self, _topic: &str, value: &bigdecimal::BigDecimal, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let value = value.normalized();
        // The text of 1e999999999 must not even be created.
        let is_printable = value.fractional_digit_count().unsigned_abs() <= MAX_DECIMAL_BYTES as u64;
        let text = is_printable.then(|| value.to_plain_string());
        let Some(text) = text.filter(|text| text.len() <= MAX_DECIMAL_BYTES) else {
            let message = format!("the number has more than {MAX_DECIMAL_BYTES} characters; round it");
            return Err(convert_error::<bigdecimal::BigDecimal>(message));
        };
        out.extend_from_slice(text.as_bytes());
        Ok(true)
    }

    fn deserialize(&self, _topic: &str, bytes: Option<&[u8]>) -> Result<bigdecimal::BigDecimal, SerdeError> {
        use bigdecimal::BigDecimal;
        digits::<BigDecimal>(bytes)?
            .parse()
            .map_err(convert_error::<BigDecimal>)
    }

    fn format(&self) -> String {
        "decimal".to_owned()
    }
}

#[cfg(feature = "bigdecimal")]
impl DefaultSerde for bigdecimal::BigDecimal {
    type Serde = DecimalText;
}
