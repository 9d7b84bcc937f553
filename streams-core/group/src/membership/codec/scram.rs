//! The server's two messages of SCRAM (RFC 5802), which travel in SaslAuthenticate. The shell computes the proofs.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

/// Kafka's minimum. Fewer iterations would make a captured exchange cheap to brute-force.
const MIN_ITERATIONS: u32 = 4_096;
/// More iterations would only waste this process's time. Kafka's maximum is 16,384.
const MAX_ITERATIONS: u32 = 1_000_000;

/// The server's first message.
pub struct ServerFirst<'m> {
    /// The entire message, which both proofs sign.
    pub text: &'m str,
    /// The client's nonce, followed by the server's.
    pub nonce: &'m str,
    /// The salt of the password.
    pub salt: Vec<u8>,
    /// The number of hash iterations.
    pub iterations: u32,
}

impl<'m> ServerFirst<'m> {
    /// Parses the message. The error describes the problem.
    pub fn read(message: &'m [u8], our_nonce: &str) -> Result<Self, String> {
        let text =
            std::str::from_utf8(message).map_err(|_| "the server-first message is not valid UTF-8".to_owned())?;
        let nonce = field(text, "r=").ok_or("the server-first message has no nonce")?;
        if !nonce.starts_with(our_nonce) || nonce.len() == our_nonce.len() {
            return Err(
                "the server's nonce does not extend the client's, which may indicate a man-in-the-middle attack"
                    .to_owned(),
            );
        }
        let salt = field(text, "s=").and_then(|salt| STANDARD.decode(salt).ok());
        let salt = salt.ok_or("the server-first message has no salt")?;
        let iterations = field(text, "i=").and_then(|count| count.parse::<u32>().ok());
        let iterations = iterations.ok_or("the server-first message has no iteration count")?;
        if !(MIN_ITERATIONS..=MAX_ITERATIONS).contains(&iterations) {
            return Err(format!(
                "the server requested {iterations} iterations, but only {MIN_ITERATIONS} to {MAX_ITERATIONS} are \
                 accepted"
            ));
        }
        Ok(ServerFirst {
            text,
            nonce,
            salt,
            iterations,
        })
    }
}

/// Returns the signature in the server's final message, or `None` if it has none. Fails if the server reports an error
/// or the message is not text.
pub fn server_signature(message: &[u8]) -> Result<Option<Vec<u8>>, String> {
    let text = std::str::from_utf8(message).map_err(|_| "the server-final message is not valid UTF-8".to_owned())?;
    if let Some(error) = field(text, "e=") {
        return Err(format!("the server returned the error {error}"));
    }
    Ok(field(text, "v=").and_then(|signature| STANDARD.decode(signature).ok()))
}

/// Returns the value of a field of a message.
fn field<'m>(message: &'m str, name: &str) -> Option<&'m str> {
    message.split(',').find_map(|field| field.strip_prefix(name))
}
