//! SCRAM (RFC 5802, RFC 7677) without channel binding, as Kafka implements it.
//!
//! Source: KIP-84 and `ScramFormatter`, which encodes the user and password as UTF-8 without normalizing them.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use openssl::hash::{MessageDigest, hash};
use openssl::pkcs5::pbkdf2_hmac;
use openssl::pkey::PKey;
use openssl::sign::Signer;

use super::settings::ScramHash;
use crate::membership::codec::scram::{ServerFirst, server_signature};

/// A SCRAM exchange in progress. It holds the password, so it does not implement `Debug`.
pub(super) struct Scram<'c> {
    hash: ScramHash,
    password: &'c str,
    nonce: String,
    first_bare: String,
    server_signature: Option<Vec<u8>>,
}

impl<'c> Scram<'c> {
    /// Starts an exchange. `nonce` must be unpredictable and printable, and must not contain a comma.
    pub(super) fn new(hash: ScramHash, user: &str, password: &'c str, nonce: String) -> Self {
        let user = user.replace('=', "=3D").replace(',', "=2C");
        let first_bare = format!("n={user},r={nonce}");
        Self {
            hash,
            password,
            nonce,
            first_bare,
            server_signature: None,
        }
    }

    /// Returns the client's first message.
    pub(super) fn first(&self) -> Vec<u8> {
        format!("n,,{}", self.first_bare).into_bytes()
    }

    /// Returns the client's final message, given the server's first.
    ///
    /// # Errors
    /// Fails if the server's message is invalid.
    pub(super) fn last(&mut self, server_first: &[u8]) -> Result<Vec<u8>, String> {
        let ServerFirst {
            text,
            nonce,
            salt,
            iterations,
        } = ServerFirst::read(server_first, &self.nonce)?;
        let without_proof = format!("c=biws,r={nonce}");
        let message = format!("{},{text},{without_proof}", self.first_bare);
        let proof = self.prove(&salt, iterations, message.as_bytes());
        let proof = proof.map_err(|error| format!("OpenSSL failed to compute the client proof: {error}"))?;
        Ok(format!("{without_proof},p={}", STANDARD.encode(proof)).into_bytes())
    }

    /// Checks that the server's final message proves that it knows the password's verifier.
    ///
    /// # Errors
    /// Fails if the proof is wrong or the server reports an error.
    pub(super) fn check(&self, server_last: &[u8]) -> Result<(), String> {
        match (server_signature(server_last)?, &self.server_signature) {
            (Some(theirs), Some(ours)) if theirs.len() == ours.len() && openssl::memcmp::eq(&theirs, ours) => Ok(()),
            _ => Err("the server signature does not match; the connection may have been intercepted".to_owned()),
        }
    }

    fn prove(&mut self, salt: &[u8], iterations: u32, message: &[u8]) -> Result<Vec<u8>, openssl::error::ErrorStack> {
        let digest = self.digest();
        let mut salted = vec![0; digest.size()];
        let rounds = usize::try_from(iterations).unwrap_or(usize::MAX);
        pbkdf2_hmac(self.password.as_bytes(), salt, rounds, digest, &mut salted)?;
        let client_key = self.hmac(&salted, b"Client Key")?;
        let stored_key = hash(digest, &client_key)?;
        let client_signature = self.hmac(&stored_key, message)?;
        let server_key = self.hmac(&salted, b"Server Key")?;
        self.server_signature = Some(self.hmac(&server_key, message)?);
        Ok(client_key.iter().zip(client_signature).map(|(a, b)| a ^ b).collect())
    }

    fn hmac(&self, key: &[u8], message: &[u8]) -> Result<Vec<u8>, openssl::error::ErrorStack> {
        let key = PKey::hmac(key)?;
        Signer::new(self.digest(), &key)?.sign_oneshot_to_vec(message)
    }

    fn digest(&self) -> MessageDigest {
        match self.hash {
            ScramHash::Sha256 => MessageDigest::sha256(),
            ScramHash::Sha512 => MessageDigest::sha512(),
        }
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used, missing_docs)]
mod tests {
    use super::*;

    /// The exchange of RFC 7677, section 3.
    const NONCE: &str = "rOprNGfwEbeRWgbNEkqO";
    const SERVER_FIRST: &str = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
    const SERVER_LAST: &str = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";

    fn login(password: &str) -> Scram<'_> {
        Scram::new(ScramHash::Sha256, "user", password, NONCE.to_owned())
    }

    #[test]
    fn the_exchange_of_the_rfc_is_reproduced() {
        let mut scram = login("pencil");
        assert_eq!(scram.first(), b"n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
        let last = String::from_utf8(scram.last(SERVER_FIRST.as_bytes()).unwrap()).unwrap();
        assert_eq!(
            last,
            "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="
        );
        assert_eq!(scram.check(SERVER_LAST.as_bytes()), Ok(()));
    }

    #[test]
    fn invalid_server_signature_is_rejected() {
        let mut scram = login("pencil");
        assert!(scram.check(SERVER_LAST.as_bytes()).is_err(), "before any exchange");
        scram.last(SERVER_FIRST.as_bytes()).unwrap();
        assert!(scram.check(b"v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=").is_err());
        assert!(scram.check(b"v=").is_err());
        assert!(scram.check(b"e=invalid-proof").unwrap_err().contains("invalid-proof"));
    }

    #[test]
    fn invalid_server_nonce_salt_or_iteration_count_is_rejected() {
        for (message, word) in [
            ("r=other,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096", "nonce"),
            ("r=rOprNGfwEbeRWgbNEkqO,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096", "nonce"),
            (
                "r=rOprNGfwEbeRWgbNEkqOx,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4095",
                "4095 iterations",
            ),
            (
                "r=rOprNGfwEbeRWgbNEkqOx,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=1000001",
                "iterations",
            ),
            ("r=rOprNGfwEbeRWgbNEkqOx,s=*,i=4096", "salt"),
            ("", "nonce"),
        ] {
            let error = login("pencil").last(message.as_bytes()).unwrap_err();
            assert!(error.contains(word), "{message}: {error}");
        }
    }

    #[test]
    fn names_with_commas_and_equals_signs_are_escaped() {
        let scram = Scram::new(ScramHash::Sha512, "a=b,c", "p", "n".to_owned());
        assert_eq!(scram.first(), b"n,,n=a=3Db=2Cc,r=n");
    }
}
