//! Generates certificate authorities, certificates and keys for TLS listeners.

use openssl::asn1::Asn1Time;
use openssl::bn::BigNum;
use openssl::ec::{EcGroup, EcKey};
use openssl::error::ErrorStack;
use openssl::hash::MessageDigest;
use openssl::nid::Nid;
use openssl::pkey::{PKey, Private};
use openssl::symm::Cipher;
use openssl::x509::extension::{BasicConstraints, SubjectAlternativeName};
use openssl::x509::{X509, X509Builder, X509NameBuilder};

/// Days that a certificate holds: longer than any test.
const DAYS: u32 = 30;

/// Signs certificates.
pub struct Authority {
    certificate: X509,
    key: PKey<Private>,
}

/// A certificate with its key.
pub struct Identity {
    /// PEM: the certificate.
    pub certificate: String,
    /// PEM, PKCS#8: its private key.
    pub key: String,
    pair: PKey<Private>,
}

impl Identity {
    /// The key in PEM, encrypted by this password.
    ///
    /// # Panics
    /// If OpenSSL fails.
    #[must_use]
    pub fn encrypted_key(&self, password: &str) -> String {
        let pem = self
            .pair
            .private_key_to_pem_pkcs8_passphrase(Cipher::aes_256_cbc(), password.as_bytes());
        text(ok(pem))
    }
}

impl Authority {
    /// A new one of this name.
    ///
    /// # Panics
    /// If OpenSSL fails.
    #[must_use]
    pub fn new(name: &str) -> Self {
        let key = ok(new_key());
        let certificate = ok(sign(name, &[], &key, None));
        Self { certificate, key }
    }

    /// The CA's certificate in PEM format, for clients that trust it.
    ///
    /// # Panics
    /// If OpenSSL fails.
    #[must_use]
    pub fn pem(&self) -> String {
        text(ok(self.certificate.to_pem()))
    }

    /// A certificate for `name`, valid for these DNS names and addresses.
    ///
    /// # Panics
    /// If OpenSSL fails.
    #[must_use]
    pub fn issue(&self, name: &str, hosts: &[&str]) -> Identity {
        let key = ok(new_key());
        let certificate = ok(sign(name, hosts, &key, Some(self)));
        Identity {
            certificate: text(ok(certificate.to_pem())),
            key: text(ok(key.private_key_to_pem_pkcs8())),
            pair: key,
        }
    }
}

fn new_key() -> Result<PKey<Private>, ErrorStack> {
    let group = EcGroup::from_curve_name(Nid::X9_62_PRIME256V1)?;
    PKey::from_ec_key(EcKey::generate(&group)?)
}

fn sign(name: &str, hosts: &[&str], key: &PKey<Private>, by: Option<&Authority>) -> Result<X509, ErrorStack> {
    let mut subject = X509NameBuilder::new()?;
    subject.append_entry_by_text("CN", name)?;
    let subject = subject.build();
    let mut builder = X509Builder::new()?;
    builder.set_version(2)?;
    let mut serial = [0; 16];
    openssl::rand::rand_bytes(&mut serial[1..])?;
    serial[1] |= 1;
    let serial = BigNum::from_slice(&serial)?.to_asn1_integer()?;
    builder.set_serial_number(&serial)?;
    builder.set_subject_name(&subject)?;
    builder.set_issuer_name(by.map_or(&subject, |by| by.certificate.subject_name()))?;
    builder.set_pubkey(key)?;
    builder.set_not_before(&*Asn1Time::from_unix(0)?)?;
    builder.set_not_after(&*Asn1Time::days_from_now(DAYS)?)?;
    if by.is_none() {
        builder.append_extension(BasicConstraints::new().critical().ca().build()?)?;
    }
    if !hosts.is_empty() {
        let mut names = SubjectAlternativeName::new();
        for host in hosts {
            match host.parse::<std::net::IpAddr>() {
                Ok(_) => names.ip(host),
                Err(_) => names.dns(host),
            };
        }
        let extension = names.build(&builder.x509v3_context(by.map(|by| &*by.certificate), None))?;
        builder.append_extension(extension)?;
    }
    builder.sign(by.map_or(key, |by| &by.key), MessageDigest::sha256())?;
    Ok(builder.build())
}

fn text(pem: Vec<u8>) -> String {
    String::from_utf8(pem).unwrap_or_else(|error| panic!("{error}"))
}

fn ok<T>(result: Result<T, ErrorStack>) -> T {
    result.unwrap_or_else(|error| panic!("{error}"))
}
