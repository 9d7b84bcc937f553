//! libpq's TLS parameters.

use std::error::Error;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::Once;

use openssl::pkey::PKey;
use openssl::ssl::{SslConnector, SslFiletype, SslMethod, SslVerifyMode, SslVersion};
use openssl::x509::store::{X509Lookup, X509StoreBuilder};
use openssl::x509::verify::X509VerifyFlags;
use postgres_openssl::MakeTlsConnector;
use tokio_postgres::Config;
use tokio_postgres::config::{Host, SslMode};

use super::connection_string::Parameters;

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Mode {
    /// No `sslmode`, and only local hosts. It acts like `Prefer`.
    #[default]
    LocalDefault,
    /// No `sslmode`, and a host that is not local. It acts like `VerifyFull`.
    RemoteDefault,
    Disable,
    Allow,
    Prefer,
    Require,
    VerifyCa,
    VerifyFull,
}

/// The value of `sslrootcert` that selects the system's certificate authorities.
const SYSTEM: &str = "system";

#[derive(Clone, Default)]
pub(super) struct Tls {
    mode: Mode,
    root: PathBuf,
    has_explicit_root: bool,
    revocations: PathBuf,
    revocation_directory: Option<String>,
    certificate: PathBuf,
    key: PathBuf,
    password: String,
    without_sni: bool,
    versions: (Option<SslVersion>, Option<SslVersion>),
}

impl Tls {
    /// Returns the settings for a configuration of the driver, whose `Require` verifies with the system's authorities.
    pub(super) fn of(config: &Config) -> Self {
        let (mode, root) = match config.get_ssl_mode() {
            SslMode::Disable => (Mode::Disable, ""),
            // This is the driver's default.
            SslMode::Prefer => (Mode::LocalDefault, ""),
            _ => (Mode::VerifyFull, SYSTEM),
        };
        Tls {
            mode,
            root: root.into(),
            ..Tls::default()
        }
        .for_hosts(config)
    }

    /// Chooses the default mode, if no `sslmode` was given.
    pub(super) fn for_hosts(mut self, config: &Config) -> Self {
        let are_local = config.get_hosts().iter().all(is_local) && config.get_hostaddrs().iter().all(is_this_host);
        if self.mode == Mode::LocalDefault && !are_local {
            self.mode = Mode::RemoteDefault;
            if !self.has_explicit_root && !self.root.is_file() {
                self.root = SYSTEM.into();
            }
        }
        self
    }

    /// Removes the TLS parameters from `parameters`. The default files are in `home`.
    pub(super) fn take_from(parameters: &mut Parameters, home: Option<&str>) -> Result<Self, String> {
        let revocation_directory = parameters.remove("sslcrldir");
        if revocation_directory.is_some() {
            // The directory replaces the default file.
            parameters.entry("sslcrl".to_owned()).or_default();
        }
        if revocation_directory
            .as_ref()
            .is_some_and(|directory| directory.contains('\0'))
        {
            return Err("`sslcrldir` must not contain NUL".to_owned());
        }
        let has_explicit_root = parameters.contains_key("sslrootcert");
        let mut file = |key, default| {
            let default = || Some(Path::new(home?).join(".postgresql").join(default));
            parameters
                .remove(key)
                .map(PathBuf::from)
                .or_else(default)
                .unwrap_or_default()
        };
        let (root, revocations) = (file("sslrootcert", "root.crt"), file("sslcrl", "root.crl"));
        let (certificate, key) = (file("sslcert", "postgresql.crt"), file("sslkey", "postgresql.key"));
        let mode = match (parameters.remove("sslmode").as_deref(), root == Path::new(SYSTEM)) {
            (Some("verify-full"), _) | (None, true) => Mode::VerifyFull,
            (_, true) => return Err("`sslrootcert=system` needs `sslmode=verify-full`".to_owned()),
            (Some("disable"), _) => Mode::Disable,
            (Some("allow"), _) => Mode::Allow,
            (Some("prefer"), _) => Mode::Prefer,
            (None, _) => Mode::LocalDefault,
            (Some("require"), _) => Mode::Require,
            (Some("verify-ca"), _) => Mode::VerifyCa,
            _ => return Err("`sslmode` must be disable, allow, prefer, require, verify-ca or verify-full".to_owned()),
        };
        let mut version = |key| match parameters.remove(key).map(|name| name.to_lowercase()).as_deref() {
            None => Ok(None),
            Some("tlsv1") => Ok(Some(SslVersion::TLS1)),
            Some("tlsv1.1") => Ok(Some(SslVersion::TLS1_1)),
            Some("tlsv1.2") => Ok(Some(SslVersion::TLS1_2)),
            Some("tlsv1.3") => Ok(Some(SslVersion::TLS1_3)),
            Some(_) => Err(format!("`{key}` must be TLSv1, TLSv1.1, TLSv1.2 or TLSv1.3")),
        };
        Ok(Tls {
            versions: (
                version("ssl_min_protocol_version")?,
                version("ssl_max_protocol_version")?,
            ),
            password: parameters.remove("sslpassword").unwrap_or_default(),
            without_sni: parameters.remove("sslsni").is_some_and(|value| value == "0"),
            mode,
            root,
            has_explicit_root,
            revocations,
            revocation_directory,
            certificate,
            key,
        })
    }

    pub(super) fn verifies_host(&self) -> bool {
        matches!(self.mode, Mode::VerifyFull | Mode::RemoteDefault)
    }

    pub(super) fn verifies_by_default(&self) -> bool {
        self.mode == Mode::RemoteDefault
    }

    /// Returns the driver's mode for the first attempt, and for a second one if the server rejects that.
    pub(super) fn attempts(&self) -> (SslMode, Option<SslMode>) {
        match self.mode {
            Mode::Disable => (SslMode::Disable, None),
            Mode::Allow => (SslMode::Disable, Some(SslMode::Prefer)),
            Mode::Prefer | Mode::LocalDefault => (SslMode::Prefer, Some(SslMode::Disable)),
            Mode::Require | Mode::VerifyCa | Mode::VerifyFull | Mode::RemoteDefault => (SslMode::Require, None),
        }
    }

    /// Reads the files, so that each connection uses the current certificates.
    pub(super) fn connector(&self) -> Result<MakeTlsConnector, String> {
        let mut tls = SslConnector::builder(SslMethod::tls_client()).map_err(failed("OpenSSL"))?;
        let (lowest, highest) = self.versions;
        tls.set_min_proto_version(lowest.or(Some(SslVersion::TLS1_2)))
            .map_err(failed("ssl_min_protocol_version"))?;
        tls.set_max_proto_version(highest)
            .map_err(failed("ssl_max_protocol_version"))?;
        postgres_openssl::set_postgresql_alpn(&mut tls).map_err(failed("OpenSSL"))?;
        if self.root == Path::new(SYSTEM) {
            // The builder has loaded them.
        } else if self.root.is_file() {
            tls.set_cert_store(self.revocation_store().map_err(failed("sslcrl"))?.build());
            tls.set_ca_file(&self.root).map_err(failed("sslrootcert"))?;
        } else if self.mode == Mode::VerifyCa || self.verifies_host() {
            return Err(format!(
                "the root certificate file `{}` does not exist; set `sslrootcert` to a file or to `system`",
                self.root.display()
            ));
        } else {
            if self.mode == Mode::Require {
                static WARNED: Once = Once::new();
                WARNED.call_once(|| {
                    tracing::warn!(
                        "`sslmode=require` without a root certificate encrypts the connection to PostgreSQL but does not \
                         verify the server; use `sslmode=verify-full sslrootcert=system`, or `sslrootcert=FILE` for a \
                         private authority"
                    );
                });
            }
            tls.set_verify(SslVerifyMode::NONE);
        }
        if self.certificate.is_file() {
            tls.set_certificate_chain_file(&self.certificate)
                .map_err(failed("sslcert"))?;
            let key = std::fs::read(&self.key).map_err(failed("sslkey"))?;
            let key = PKey::private_key_from_pem_passphrase(&key, self.password.replace('\0', "").as_bytes())
                .or_else(|error| PKey::private_key_from_der(&key).map_err(|_| error));
            key.and_then(|key| tls.set_private_key(&key))
                .map_err(failed("sslkey"))?;
        }
        let (mut connector, verifies_host, with_sni) = (
            MakeTlsConnector::new(tls.build()),
            self.verifies_host(),
            !self.without_sni,
        );
        connector.set_callback(move |connection, _host| {
            connection.set_verify_hostname(verifies_host);
            connection.set_use_server_name_indication(with_sni);
            Ok(())
        });
        Ok(connector)
    }

    /// Returns a store without authorities, which checks the revocation lists if there are any.
    fn revocation_store(&self) -> Result<X509StoreBuilder, openssl::error::ErrorStack> {
        let mut store = X509StoreBuilder::new()?;
        if self.revocations.is_file() {
            store
                .add_lookup(X509Lookup::file())?
                .load_crl_file(&self.revocations, SslFiletype::PEM)?;
        }
        if let Some(directory) = &self.revocation_directory {
            store
                .add_lookup(X509Lookup::hash_dir())?
                .add_dir(directory, SslFiletype::PEM)?;
        }
        if self.revocations.is_file() || self.revocation_directory.is_some() {
            store.set_flags(X509VerifyFlags::CRL_CHECK | X509VerifyFlags::CRL_CHECK_ALL)?;
        }
        Ok(store)
    }
}

/// Decides by the text alone, because the result of a name lookup can be forged.
fn is_local(host: &Host) -> bool {
    let Host::Tcp(name) = host else { return true };
    name.eq_ignore_ascii_case("localhost") || name.parse().is_ok_and(|address| is_this_host(&address))
}

fn is_this_host(address: &IpAddr) -> bool {
    address.to_canonical().is_loopback() || address.is_unspecified()
}

fn failed<E: Error>(what: &'static str) -> impl Fn(E) -> String {
    move |error| format!("{what}: {error}")
}
