//! Finds the Kafka requests in the bytes that a client sends.

/// A request starts with its size (4 bytes, not counted in it) and its API key (2 bytes).
const HEAD_BYTES: usize = 6;
/// The brokers' default `socket.request.max.bytes`. The start of a TLS connection reads as a larger size.
const MAX_REQUEST_BYTES: u32 = 100 << 20;

/// Returns whether a broker responds to a request only after it has replicated a write: `Produce`, `OffsetCommit`,
/// `AddPartitionsToTxn`, `AddOffsetsToTxn`, `EndTxn` and `TxnOffsetCommit`.
pub(super) fn is_write(api_key: i16) -> bool {
    matches!(api_key, 0 | 8 | 24..=26 | 28)
}

/// The position in one connection's requests.
#[derive(Default)]
pub(super) struct Scanner {
    head: Vec<u8>,
    /// The bytes of the current request that have not passed yet, after its head.
    remaining: usize,
    is_other_protocol: bool,
}

impl Scanner {
    /// Takes bytes up to the end of the current request. Returns their number, and the request's API key if they complete its head.
    pub(super) fn advance(&mut self, bytes: &[u8]) -> (usize, Option<i16>) {
        let (mut taken, mut api_key) = (0, None);
        if self.remaining == 0 && !self.is_other_protocol {
            taken = bytes.len().min(HEAD_BYTES - self.head.len());
            self.head.extend(bytes.iter().take(taken));
            if let [a, b, c, d, high, low] = self.head[..] {
                self.head.clear();
                match u32::from_be_bytes([a, b, c, d]) {
                    size @ 2..=MAX_REQUEST_BYTES => {
                        (self.remaining, api_key) = (size as usize - 2, Some(i16::from_be_bytes([high, low])));
                    }
                    _ => self.is_other_protocol = true,
                }
            }
        }
        if self.is_other_protocol {
            return (bytes.len(), None);
        }
        let body = self.remaining.min(bytes.len() - taken);
        self.remaining -= body;
        (taken + body, api_key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(bytes: &[u8], chunk_bytes: usize) -> Vec<i16> {
        let (mut scanner, mut keys) = (Scanner::default(), Vec::new());
        for mut chunk in bytes.chunks(chunk_bytes) {
            while !chunk.is_empty() {
                let (taken, key) = scanner.advance(chunk);
                keys.extend(key);
                chunk = &chunk[taken..];
            }
        }
        keys
    }

    #[test]
    fn requests_are_found_in_chunks_of_any_size() {
        let bytes = [0, 0, 0, 5, 0, 3, 9, 9, 9, 0, 0, 0, 2, 0, 26, 0, 0, 0, 3, 0, 0, 9];
        for chunk_bytes in 1..=bytes.len() {
            assert_eq!(keys(&bytes, chunk_bytes), [3, 26, 0], "{chunk_bytes}");
        }
    }

    #[test]
    fn tls_has_no_requests() {
        assert!(keys(&[22, 3, 1, 2, 0, 1, 0, 0, 0, 2, 0, 26], 6).is_empty());
    }
}
