//! Users of SCRAM on a broker, by a request of our own (AlterUserScramCredentials, KIP-554): the client library has none.

use openssl::hash::MessageDigest;
use openssl::pkcs5::pbkdf2_hmac;

use crate::acls::exchange;

const ALTER_USER_SCRAM_CREDENTIALS: i16 = 51;
const ITERATIONS: u32 = 4_096;
const SALT: &[u8] = b"sixteen of bytes";

/// A hash, by its number in the request.
#[derive(Clone, Copy, Debug)]
pub enum Hash {
    /// SCRAM-SHA-256.
    Sha256 = 1,
    /// SCRAM-SHA-512.
    Sha512 = 2,
}

/// Lets a user log in by this password.
///
/// # Panics
/// If the broker rejects the request.
pub fn add(bootstrap: &str, user: &str, password: &str, hash: Hash) {
    let digest = match hash {
        Hash::Sha256 => MessageDigest::sha256(),
        Hash::Sha512 => MessageDigest::sha512(),
    };
    let mut salted = vec![0; digest.size()];
    let done = pbkdf2_hmac(password.as_bytes(), SALT, ITERATIONS as usize, digest, &mut salted);
    done.unwrap_or_else(|error| panic!("{error}"));
    let mut request = Vec::new();
    request.extend_from_slice(&ALTER_USER_SCRAM_CREDENTIALS.to_be_bytes());
    request.extend_from_slice(&0_i16.to_be_bytes());
    request.extend_from_slice(&9_i32.to_be_bytes());
    // The client id, then no tagged fields; lengths are one more than they are: no deletions, one user.
    request.extend_from_slice(b"\0\x05users\0\x01\x02");
    bytes(&mut request, user.as_bytes());
    request.push(hash as u8);
    request.extend_from_slice(&ITERATIONS.to_be_bytes());
    bytes(&mut request, SALT);
    bytes(&mut request, &salted);
    request.extend_from_slice(b"\0\0");
    let answer = exchange(bootstrap, &request);
    // Correlation id, tagged fields, throttle time, one result: user, error code, no message, no tagged fields.
    let mut expected = [&9_i32.to_be_bytes()[..], &[0, 0, 0, 0, 0, 2]].concat();
    bytes(&mut expected, user.as_bytes());
    expected.extend_from_slice(&[0, 0, 0, 0, 0]);
    assert_eq!(answer, expected);
}

fn bytes(out: &mut Vec<u8>, bytes: &[u8]) {
    let length = u8::try_from(bytes.len() + 1).unwrap_or_else(|_| panic!("too long"));
    assert!(length < 128, "too long");
    out.push(length);
    out.extend_from_slice(bytes);
}
