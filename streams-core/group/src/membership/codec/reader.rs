//! Reads the primitive types of Kafka's protocol, mainly their flexible (compact) forms.

use super::wire::{Wire, WireError};

/// A cursor over a received message. Every read can fail; none panics or allocates more than the message's size.
#[derive(Debug)]
pub struct Reader<'a> {
    bytes: &'a [u8],
    at: usize,
    /// Whether lengths have a fixed width and tagged fields do not exist, as before flexible versions.
    is_fixed_width: bool,
}

impl<'a> Reader<'a> {
    /// Starts at the first byte.
    pub fn new(bytes: &'a [u8]) -> Self {
        Self {
            bytes,
            at: 0,
            is_fixed_width: false,
        }
    }

    /// Selects the encoding of the following fields.
    pub(super) fn set_flexible(&mut self, is_flexible: bool) {
        self.is_fixed_width = !is_flexible;
    }

    /// Returns the error for a field that has just been read.
    pub(super) fn impossible(&self, what: &'static str, value: impl Into<i64>) -> WireError {
        WireError::Impossible {
            what,
            value: value.into(),
            at: self.at,
        }
    }

    /// Reads a signed, zigzag-encoded number of up to 64 bits.
    pub(super) fn varlong(&mut self) -> Result<i64, WireError> {
        let mut zigzag = 0u64;
        for shift in (0..64).step_by(7) {
            let [byte] = self.array()?;
            zigzag |= u64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return Ok((zigzag >> 1).cast_signed() ^ -(zigzag & 1).cast_signed());
            }
        }
        Err(self.impossible("varlong", zigzag.cast_signed()))
    }

    fn left(&self) -> usize {
        self.bytes.len().saturating_sub(self.at)
    }

    /// Reads the next `needed` bytes.
    ///
    /// # Errors
    /// [`WireError::Truncated`], like every method of this type when the bytes end early.
    pub fn take(&mut self, needed: usize) -> Result<&'a [u8], WireError> {
        let truncated = WireError::Truncated {
            at: self.at,
            needed,
            left: self.left(),
        };
        let end = self.at.checked_add(needed).ok_or_else(|| truncated.clone())?;
        let taken = self.bytes.get(self.at..end).ok_or(truncated)?;
        self.at = end;
        Ok(taken)
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N], WireError> {
        let at = self.at;
        let taken = self.take(N)?;
        taken.try_into().map_err(|_| WireError::Truncated {
            at,
            needed: N,
            left: taken.len(),
        })
    }

    /// Reads an int8.
    ///
    /// # Errors
    /// See [`Reader::take`].
    pub fn i8(&mut self) -> Result<i8, WireError> {
        Ok(i8::from_be_bytes(self.array()?))
    }

    /// Reads an int16.
    ///
    /// # Errors
    /// See [`Reader::take`].
    pub fn i16(&mut self) -> Result<i16, WireError> {
        Ok(i16::from_be_bytes(self.array()?))
    }

    /// Reads a uint16.
    ///
    /// # Errors
    /// See [`Reader::take`].
    pub fn u16(&mut self) -> Result<u16, WireError> {
        Ok(u16::from_be_bytes(self.array()?))
    }

    /// Reads an int32.
    ///
    /// # Errors
    /// See [`Reader::take`].
    pub fn i32(&mut self) -> Result<i32, WireError> {
        Ok(i32::from_be_bytes(self.array()?))
    }

    /// Reads an int64.
    ///
    /// # Errors
    /// See [`Reader::take`].
    pub fn i64(&mut self) -> Result<i64, WireError> {
        Ok(i64::from_be_bytes(self.array()?))
    }

    /// Reads a boolean. Every value but 0 is `true`, as in Java's reader.
    ///
    /// # Errors
    /// See [`Reader::take`].
    pub fn bool(&mut self) -> Result<bool, WireError> {
        Ok(self.i8()? != 0)
    }

    /// Reads an unsigned varint of at most five bytes.
    ///
    /// # Errors
    /// [`WireError::Impossible`] beyond 32 bits.
    pub fn uvarint(&mut self) -> Result<u32, WireError> {
        let at = self.at;
        let mut value = 0u64;
        for shift in [0, 7, 14, 21, 28] {
            let [byte] = self.array()?;
            value |= u64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return u32::try_from(value).map_err(|_| WireError::Impossible {
                    what: "varint",
                    value: value as i64,
                    at,
                });
            }
        }
        Err(WireError::Impossible {
            what: "varint",
            value: value as i64,
            at,
        })
    }

    /// Reads a length, where `None` is null. It is bounded by the remaining bytes, so it cannot cause a large
    /// allocation.
    pub(super) fn length(&mut self, what: &'static str) -> Result<Option<usize>, WireError> {
        let at = self.at;
        let len = match self.is_fixed_width {
            true => u32::try_from(self.i32()?).ok(),
            false => self.uvarint()?.checked_sub(1),
        };
        let Some(len) = len else {
            return Ok(None);
        };
        // Every element takes at least one byte.
        if len as usize > self.left() {
            return Err(WireError::Impossible {
                what,
                value: i64::from(len),
                at,
            });
        }
        Ok(Some(len as usize))
    }

    /// Reads a compact nullable string.
    ///
    /// # Errors
    /// [`WireError::NotUtf8`], [`WireError::Impossible`] for a length beyond the message.
    pub fn opt_string(&mut self) -> Result<Option<String>, WireError> {
        if self.is_fixed_width {
            return self.short_string();
        }
        let Some(len) = self.length("string length")? else {
            return Ok(None);
        };
        let at = self.at;
        let text = std::str::from_utf8(self.take(len)?).map_err(|_| WireError::NotUtf8 { at })?;
        Ok(Some(text.to_owned()))
    }

    /// Reads a compact string.
    ///
    /// # Errors
    /// As [`Reader::opt_string`], and [`WireError::Impossible`] for null.
    pub fn string(&mut self) -> Result<String, WireError> {
        let at = self.at;
        self.opt_string()?.ok_or(WireError::Impossible {
            what: "null string",
            value: -1,
            at,
        })
    }

    /// Reads a string with an int16 length; -1 is null.
    ///
    /// # Errors
    /// As [`Reader::opt_string`].
    pub fn short_string(&mut self) -> Result<Option<String>, WireError> {
        let Ok(len) = usize::try_from(self.i16()?) else {
            return Ok(None);
        };
        let at = self.at;
        let text = std::str::from_utf8(self.take(len)?).map_err(|_| WireError::NotUtf8 { at })?;
        Ok(Some(text.to_owned()))
    }

    /// Reads compact bytes. Null is read as empty.
    ///
    /// # Errors
    /// [`WireError::Impossible`] for a length beyond the message.
    pub fn bytes(&mut self) -> Result<Vec<u8>, WireError> {
        let len = self.length("byte array length")?.unwrap_or(0);
        self.take(len).map(<[u8]>::to_vec)
    }

    /// Reads a compact nullable array.
    ///
    /// # Errors
    /// [`WireError::Impossible`] for a count beyond the message, or an element's error.
    pub fn opt_list<T: Wire>(&mut self) -> Result<Option<Vec<T>>, WireError> {
        let Some(len) = self.length("array length")? else {
            return Ok(None);
        };
        (0..len).map(|_| T::read(self)).collect::<Result<Vec<T>, _>>().map(Some)
    }

    /// Reads a compact array.
    ///
    /// # Errors
    /// As [`Reader::opt_list`], and [`WireError::Impossible`] for null.
    pub fn list<T: Wire>(&mut self) -> Result<Vec<T>, WireError> {
        let at = self.at;
        self.opt_list()?.ok_or(WireError::Impossible {
            what: "null array",
            value: -1,
            at,
        })
    }

    /// Reads a nullable struct.
    ///
    /// # Errors
    /// [`WireError::Impossible`] for a flag that is neither -1 nor 1, or the struct's error.
    pub fn opt_struct<T: Wire>(&mut self) -> Result<Option<T>, WireError> {
        let at = self.at;
        match self.i8()? {
            -1 => Ok(None),
            1 => T::read(self).map(Some),
            flag => Err(WireError::Impossible {
                what: "null flag of a struct",
                value: i64::from(flag),
                at,
            }),
        }
    }

    /// Reads the tagged fields at the end of a struct, as (tag, bytes).
    ///
    /// # Errors
    /// See [`Reader::take`].
    pub fn tags(&mut self) -> Result<Vec<(u32, &'a [u8])>, WireError> {
        let count = if self.is_fixed_width { 0 } else { self.uvarint()? };
        let mut tags = Vec::new();
        for _ in 0..count {
            let tag = self.uvarint()?;
            let len = self.uvarint()? as usize;
            tags.push((tag, self.take(len)?));
        }
        Ok(tags)
    }

    /// Skips the tagged fields.
    ///
    /// # Errors
    /// See [`Reader::take`].
    pub fn skip_tags(&mut self) -> Result<(), WireError> {
        self.tags().map(drop)
    }

    /// Checks that nothing is left.
    ///
    /// # Errors
    /// [`WireError::LeftOver`].
    pub fn end(&self) -> Result<(), WireError> {
        match self.left() {
            0 => Ok(()),
            left => Err(WireError::LeftOver { left }),
        }
    }

    /// Reads a nested struct.
    ///
    /// # Errors
    /// Returns the struct's error.
    pub fn nested<T: Wire>(&mut self) -> Result<T, WireError> {
        T::read(self)
    }
}
