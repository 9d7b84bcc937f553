//! TLS with OpenSSL, which librdkafka also uses.

use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use openssl::error::ErrorStack;
use openssl::pkcs12::Pkcs12;
use openssl::pkey::{PKey, Private};
use openssl::ssl::{
    HandshakeError, MidHandshakeSslStream, Ssl, SslContext, SslContextBuilder, SslMethod, SslStream, SslVerifyMode,
    SslVersion,
};
use openssl::x509::store::X509Lookup;
use openssl::x509::verify::X509VerifyFlags;
use openssl::x509::{X509, X509Ref, X509VerifyResult};

use super::settings::Properties;
use super::stream::{Endpoint, StreamFailure, Timed, open};
use super::{SecuritySettingError, Tls};
use crate::deadline::Deadline;

/// Unsupported settings, which would load code into the process.
const NOT_HERE: [&str; 3] = ["ssl.engine.location", "ssl.engine.id", "ssl.providers"];

type Read<T> = Result<T, SecuritySettingError>;

/// Returns a function that builds an error from the setting's name and OpenSSL's message, which contains no secrets.
fn refused(key: &'static str) -> impl FnOnce(ErrorStack) -> SecuritySettingError {
    move |error| SecuritySettingError::new(key, format!("rejected by OpenSSL: {}", first(&error)))
}

fn first(stack: &ErrorStack) -> String {
    let first = stack.errors().first();
    first
        .and_then(openssl::error::Error::reason)
        .map_or_else(|| "no reason given".to_owned(), str::to_owned)
}

fn file(key: &'static str, path: &str) -> Read<Vec<u8>> {
    std::fs::read(path).map_err(|error| SecuritySettingError::new(key, format!("cannot read `{path}`: {error}")))
}

pub(super) fn context(properties: &Properties<'_>) -> Read<SslContext> {
    if let Some(key) = NOT_HERE.into_iter().find(|key| properties.get(key).is_some()) {
        let reason =
            "OpenSSL engines and providers are not supported by the group coordinator connection; remove this setting";
        return Err(SecuritySettingError::new(key, reason));
    }
    let mut context = SslContext::builder(SslMethod::tls_client()).map_err(refused("security.protocol"))?;
    context
        .set_min_proto_version(Some(SslVersion::TLS1_2))
        .map_err(refused("security.protocol"))?;
    let verify = match properties.get("enable.ssl.certificate.verification") {
        Some("false") => SslVerifyMode::NONE,
        _ => SslVerifyMode::PEER,
    };
    context.set_verify(verify);
    algorithms(properties, &mut context)?;
    authorities(properties, &mut context)?;
    identity(properties, &mut context)?;
    Ok(context.build())
}

fn algorithms(properties: &Properties<'_>, context: &mut SslContextBuilder) -> Read<()> {
    if let Some(ciphers) = properties.get("ssl.cipher.suites").and_then(super::openssl_cipher_list) {
        context
            .set_cipher_list(&ciphers)
            .map_err(refused("ssl.cipher.suites"))?;
    }
    if let Some(curves) = properties.get("ssl.curves.list") {
        context.set_groups_list(curves).map_err(refused("ssl.curves.list"))?;
    }
    if let Some(algorithms) = properties.get("ssl.sigalgs.list") {
        context
            .set_sigalgs_list(algorithms)
            .map_err(refused("ssl.sigalgs.list"))?;
    }
    Ok(())
}

/// Loads the trusted certificate authorities.
fn authorities(properties: &Properties<'_>, context: &mut SslContextBuilder) -> Read<()> {
    const LOCATION: &str = "ssl.ca.location";
    let location = properties.get(LOCATION).filter(|location| *location != "probe");
    match (properties.get("ssl.ca.pem"), location) {
        (Some(pem), _) => {
            for certificate in certificates("ssl.ca.pem", pem.as_bytes())? {
                context
                    .cert_store_mut()
                    .add_cert(certificate)
                    .map_err(refused("ssl.ca.pem"))?;
            }
        }
        (None, Some(location)) => {
            let path = Path::new(location);
            let (in_file, in_folder) = if path.is_dir() {
                (None, Some(path))
            } else {
                (Some(path), None)
            };
            if in_file.is_some() {
                certificates(LOCATION, &file(LOCATION, location)?)?;
            }
            context
                .load_verify_locations(in_file, in_folder)
                .map_err(refused(LOCATION))?;
        }
        (None, None) => context.set_default_verify_paths().map_err(refused(LOCATION))?,
    }
    if let Some(path) = properties.get("ssl.crl.location") {
        const KEY: &str = "ssl.crl.location";
        let store = context.cert_store_mut();
        let lookup = store.add_lookup(X509Lookup::file()).map_err(refused(KEY))?;
        lookup
            .load_crl_file(path, openssl::ssl::SslFiletype::PEM)
            .map_err(refused(KEY))?;
        store.set_flags(X509VerifyFlags::CRL_CHECK).map_err(refused(KEY))?;
    }
    Ok(())
}

/// Parses all certificates in PEM data. There must be at least one.
fn certificates(key: &'static str, pem: &[u8]) -> Read<Vec<X509>> {
    let certificates = X509::stack_from_pem(pem).map_err(refused(key))?;
    if certificates.is_empty() {
        return Err(SecuritySettingError::new(
            key,
            "no PEM certificate found (-----BEGIN CERTIFICATE-----)",
        ));
    }
    Ok(certificates)
}

/// Loads the client's certificate and private key.
fn identity(properties: &Properties<'_>, context: &mut SslContextBuilder) -> Read<()> {
    const STORE: &str = "ssl.keystore.location";
    if let Some(path) = properties.get(STORE) {
        let password = properties.get("ssl.keystore.password").unwrap_or_default();
        let store = Pkcs12::from_der(&file(STORE, path)?).map_err(refused(STORE))?;
        let parsed = store.parse2(password).map_err(|error| {
            let reason = format!("cannot open `{path}` with this password: {}", first(&error));
            SecuritySettingError::new("ssl.keystore.password", reason)
        })?;
        let (Some(certificate), Some(key)) = (parsed.cert, parsed.pkey) else {
            return Err(SecuritySettingError::new(
                STORE,
                format!("`{path}` does not contain a private key with a certificate"),
            ));
        };
        // PKCS#12 keeps the chain in reverse.
        let chain = parsed.ca.into_iter().flatten().rev();
        return present(context, (STORE, certificate), chain.collect(), (STORE, &key));
    }
    let pem = |location: &'static str, text: &'static str| match (properties.get(text), properties.get(location)) {
        (Some(pem), _) => Ok(Some((text, pem.as_bytes().to_vec()))),
        (None, Some(path)) => file(location, path).map(|bytes| Some((location, bytes))),
        (None, None) => Ok(None),
    };
    let certificate = pem("ssl.certificate.location", "ssl.certificate.pem")?;
    let key = pem("ssl.key.location", "ssl.key.pem")?;
    match (certificate, key) {
        (None, None) => Ok(()),
        (Some((of_certificate, pem)), Some((of_key, key))) => {
            let mut chain = certificates(of_certificate, &pem)?.into_iter();
            let Some(leaf) = chain.next() else { return Ok(()) };
            let key = private_key(of_key, &key, properties.get("ssl.key.password"))?;
            present(context, (of_certificate, leaf), chain.collect(), (of_key, &key))
        }
        (Some(_), None) => Err(SecuritySettingError::new(
            "ssl.key.location",
            "a certificate is set without a private key; set ssl.key.location or ssl.key.pem",
        )),
        (None, Some(_)) => Err(SecuritySettingError::new(
            "ssl.certificate.location",
            "a private key is set without a certificate; set ssl.certificate.location or ssl.certificate.pem",
        )),
    }
}

fn private_key(key: &'static str, pem: &[u8], password: Option<&str>) -> Read<PKey<Private>> {
    // Always use a callback, because OpenSSL's default prompts on the terminal.
    let read = PKey::private_key_from_pem_callback(pem, |buffer| {
        let password = password.unwrap_or_default().as_bytes();
        let Some(place) = buffer.get_mut(..password.len()) else {
            return Ok(0);
        };
        place.copy_from_slice(password);
        Ok(password.len())
    });
    read.map_err(|error| {
        let reason = match password {
            Some(_) => "cannot read the private key with ssl.key.password",
            None => "cannot read the private key; if it is encrypted, set ssl.key.password",
        };
        SecuritySettingError::new(key, format!("{reason}: {}", first(&error)))
    })
}

fn present(
    context: &mut SslContextBuilder,
    (of_certificate, certificate): (&'static str, X509),
    chain: Vec<X509>,
    (of_key, key): (&'static str, &PKey<Private>),
) -> Read<()> {
    context.set_certificate(&certificate).map_err(refused(of_certificate))?;
    for next in chain {
        context.add_extra_chain_cert(next).map_err(refused(of_certificate))?;
    }
    context.set_private_key(key).map_err(|error| {
        SecuritySettingError::new(
            of_key,
            format!("the private key does not match the certificate: {}", first(&error)),
        )
    })
}

/// Encrypts a connection to `host`.
pub(super) fn shake_hands(tls: &Tls, host: &str, timed: Timed) -> Result<SslStream<Timed>, StreamFailure> {
    let prepare = || -> Result<Ssl, ErrorStack> {
        let mut ssl = Ssl::new(&tls.context)?;
        match host.parse::<IpAddr>() {
            Ok(ip) if tls.check_name => ssl.param_mut().set_ip(ip)?,
            Ok(_) => {}
            Err(_) => {
                ssl.set_hostname(host)?;
                if tls.check_name {
                    ssl.param_mut().set_host(host)?;
                }
            }
        }
        Ok(ssl)
    };
    let mut ssl = prepare().map_err(|error| StreamFailure::Refused(format!("cannot set up TLS: {}", first(&error))))?;
    // Record the certificate here, because it is no longer available after it fails the handshake.
    let seen: Arc<Mutex<String>> = Arc::default();
    let mode = tls.context.verify_mode();
    if mode == SslVerifyMode::PEER {
        let seen = Arc::clone(&seen);
        ssl.set_verify_callback(mode, move |trusted, context| {
            if let Some(certificate) = context.current_cert().filter(|_| !trusted) {
                *seen.lock().unwrap_or_else(PoisonError::into_inner) = names_of(certificate);
            }
            trusted
        });
    }
    ssl.connect(timed).map_err(|error| match error {
        HandshakeError::SetupFailure(error) => StreamFailure::Refused(format!("cannot set up TLS: {}", first(&error))),
        HandshakeError::Failure(stopped) | HandshakeError::WouldBlock(stopped) => {
            let names = seen.lock().unwrap_or_else(PoisonError::into_inner);
            explain(stopped, host, &names)
        }
    })
}

fn explain(stopped: MidHandshakeSslStream<Timed>, host: &str, names: &str) -> StreamFailure {
    let verdict = stopped.ssl().verify_result();
    if verdict != X509VerifyResult::OK {
        return StreamFailure::Refused(untrusted(verdict, host, names));
    }
    match stopped.into_error().into_io_error() {
        Ok(io) => StreamFailure::Io(io),
        Err(error) => {
            let reason = error.ssl_error().map(first).unwrap_or_else(|| error.to_string());
            match reason.as_str() {
                // The peer closed the connection. It may have stopped, or it may not use TLS.
                "unexpected eof while reading" | "unexpected EOF" | "no reason given" => {
                    StreamFailure::Io(io::ErrorKind::UnexpectedEof.into())
                }
                "wrong version number" | "packet length too long" | "record layer failure" => {
                    StreamFailure::Io(io::Error::new(io::ErrorKind::InvalidData, "the response is not TLS"))
                }
                _ => StreamFailure::Refused(refusal_text(&reason)),
            }
        }
    }
}

/// `X509_V_ERR_HOSTNAME_MISMATCH` and `X509_V_ERR_IP_ADDRESS_MISMATCH`.
const OTHER_NAME: [i32; 2] = [62, 64];

fn untrusted(verdict: X509VerifyResult, host: &str, names: &str) -> String {
    if OTHER_NAME.contains(&verdict.as_raw()) {
        return format!(
            "the broker's certificate is not valid for `{host}` (it covers {names}); use a covered name in \
             bootstrap.servers and the brokers' advertised.listeners, or add this name to the certificate; \
             ssl.endpoint.identification.algorithm=none disables the check"
        );
    }
    format!(
        "the broker's certificate is not trusted ({}); set ssl.ca.location (Java: ssl.truststore.location with \
         ssl.truststore.type=PEM) to a PEM file with the certificate of the CA that signed it",
        verdict.error_string()
    )
}

fn names_of(certificate: &X509Ref) -> String {
    let names = certificate.subject_alt_names().into_iter().flatten();
    let names: Vec<String> = names
        .filter_map(|name| {
            let ip = |bytes: &[u8]| match bytes.len() {
                4 => <[u8; 4]>::try_from(bytes).ok().map(|ip| IpAddr::from(ip).to_string()),
                _ => <[u8; 16]>::try_from(bytes).ok().map(|ip| IpAddr::from(ip).to_string()),
            };
            name.dnsname()
                .map(str::to_owned)
                .or_else(|| name.ipaddress().and_then(ip))
        })
        .collect();
    if names.is_empty() {
        "no host names".to_owned()
    } else {
        names.join(", ")
    }
}

/// Returns the remedy for a TLS alert from the broker or a local verification failure.
fn refusal_text(reason: &str) -> String {
    let alert = reason.contains("alert");
    let about_us = [
        "certificate required",
        "bad certificate",
        "unknown ca",
        "certificate unknown",
        "handshake failure",
    ];
    let advice = if alert && about_us.iter().any(|word| reason.contains(word)) {
        ": the broker requires a trusted client certificate; set ssl.certificate.location and ssl.key.location (Java: \
         ssl.keystore.location) to one whose CA is in the broker's truststore"
    } else if reason.contains("protocol") || reason.contains("cipher") {
        ": the broker and this client have no TLS version or cipher in common; check the client's ssl.cipher.suites \
         and the broker's ssl.enabled.protocols"
    } else {
        ""
    };
    format!("the TLS handshake failed ({reason}){advice}")
}

/// Translates a read error on a TLS stream. With TLS 1.3, a broker's rejection of the client certificate only shows up
/// here.
pub(super) fn reading_failed(error: io::Error) -> io::Error {
    let Some(inner) = error
        .get_ref()
        .and_then(|inner| inner.downcast_ref::<openssl::ssl::Error>())
    else {
        return error;
    };
    match inner.ssl_error().map(first) {
        Some(reason) if reason.contains("alert") => {
            io::Error::new(io::ErrorKind::PermissionDenied, refusal_text(&reason))
        }
        Some(reason) if reason.contains("unexpected eof") => io::ErrorKind::UnexpectedEof.into(),
        _ => error,
    }
}

/// Returns whether the server uses TLS, without trusting its certificate.
pub(crate) fn uses_tls(server: &Endpoint, deadline: Deadline) -> bool {
    let attempt = || -> Option<bool> {
        let context = SslContext::builder(SslMethod::tls_client()).ok()?.build();
        let timed = open(server, deadline).ok()?;
        match Ssl::new(&context).ok()?.connect(timed) {
            Ok(_) => Some(true),
            Err(HandshakeError::Failure(stopped)) => {
                let reason = stopped.error().ssl_error().map(first);
                Some(reason.is_some_and(|reason| reason.contains("alert")))
            }
            Err(_) => Some(false),
        }
    };
    attempt().unwrap_or(false)
}
