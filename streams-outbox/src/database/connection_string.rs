//! Parses connection strings by libpq's rules. The driver's parser lacks the TLS parameters and the environment.

use std::collections::BTreeMap;
use std::path::Path;

use percent_encoding::percent_decode_str;
use tokio_postgres::Config;

use super::tls::Tls;
use crate::error::OutboxError;

pub(super) type Parameters = BTreeMap<String, String>;

/// The environment variables that supply defaults.
const VARIABLES: [(&str, &str); 27] = [
    ("host", "PGHOST"),
    ("hostaddr", "PGHOSTADDR"),
    ("port", "PGPORT"),
    ("dbname", "PGDATABASE"),
    ("user", "PGUSER"),
    ("password", "PGPASSWORD"),
    ("options", "PGOPTIONS"),
    ("application_name", "PGAPPNAME"),
    ("connect_timeout", "PGCONNECT_TIMEOUT"),
    ("target_session_attrs", "PGTARGETSESSIONATTRS"),
    ("load_balance_hosts", "PGLOADBALANCEHOSTS"),
    ("channel_binding", "PGCHANNELBINDING"),
    ("sslmode", "PGSSLMODE"),
    ("sslnegotiation", "PGSSLNEGOTIATION"),
    ("sslrootcert", "PGSSLROOTCERT"),
    ("sslcert", "PGSSLCERT"),
    ("sslkey", "PGSSLKEY"),
    ("sslcrl", "PGSSLCRL"),
    ("sslcrldir", "PGSSLCRLDIR"),
    ("sslcertmode", "PGSSLCERTMODE"),
    ("sslsni", "PGSSLSNI"),
    ("ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION"),
    ("ssl_max_protocol_version", "PGSSLMAXPROTOCOLVERSION"),
    ("gssencmode", "PGGSSENCMODE"),
    ("require_auth", "PGREQUIREAUTH"),
    ("requirepeer", "PGREQUIREPEER"),
    ("service", "PGSERVICE"),
];

pub(super) fn parse(text: &str, variable: impl Fn(&str) -> Option<String>) -> Result<(Config, Tls), OutboxError> {
    let invalid = |reason: String| OutboxError::Config(format!("invalid connection string: {reason}"));
    let uri = text
        .strip_prefix("postgresql://")
        .or_else(|| text.strip_prefix("postgres://"));
    let mut parameters = uri
        .map_or_else(|| keywords(text), from_uri)
        .map_err(|reason| invalid(reason.to_owned()))?;
    // The deprecated spellings of `sslmode=require`.
    let required = |value: String| value.starts_with('1').then(|| "require".to_owned());
    if let Some(mode) = parameters.remove("requiressl").and_then(required) {
        parameters.entry("sslmode".to_owned()).or_insert(mode);
    }
    for (key, name) in VARIABLES {
        if !parameters.contains_key(key) {
            parameters.extend(variable(name).map(|value| (key.to_owned(), value)));
        }
    }
    parameters.retain(|_, value| !value.is_empty());
    if let Some(mode) = variable("PGREQUIRESSL").and_then(required) {
        parameters.entry("sslmode".to_owned()).or_insert(mode);
    }
    let tls = Tls::take_from(&mut parameters, variable("HOME").as_deref()).map_err(invalid)?;
    for_driver(&mut parameters, &tls).map_err(invalid)?;
    reject_unsupported(&mut parameters).map_err(invalid)?;
    let quoted =
        |(key, value): (&String, &String)| format!("{key}='{}' ", value.replace('\\', r"\\").replace('\'', r"\'"));
    let config = parameters.iter().map(quoted).collect::<String>().parse();
    let config = config.map_err(OutboxError::database("parsing the connection string"))?;
    let tls = tls.for_hosts(&config);
    Ok((config, tls))
}

/// Translates the parameters that the driver names differently or does not need.
fn for_driver(parameters: &mut Parameters, tls: &Tls) -> Result<(), String> {
    for (libpq, driver) in [
        ("fallback_application_name", "application_name"),
        ("keepalives_count", "keepalives_retries"),
    ] {
        if let Some(value) = parameters.remove(libpq) {
            parameters.entry(driver.to_owned()).or_insert(value);
        }
    }
    if let Some(attributes) = parameters.get_mut("target_session_attrs") {
        // The driver tells servers apart by `transaction_read_only`, and has no preferences.
        let aliases = [
            ("primary", "read-write"),
            ("standby", "read-only"),
            ("prefer-standby", "any"),
        ];
        if let Some((_, driver)) = aliases.iter().find(|(libpq, _)| libpq == attributes) {
            *attributes = (*driver).to_owned();
        }
    }
    let harmless: [(&str, &[&str]); 4] = [
        ("client_encoding", &["utf8", "utf-8", "unicode", "auto"]),
        ("gssencmode", &["disable", "prefer"]),
        ("sslcertmode", &["allow"]),
        ("sslcompression", &["0", "1"]),
    ];
    for (key, values) in harmless {
        if parameters
            .remove(key)
            .is_some_and(|value| !values.contains(&&*value.to_lowercase()))
        {
            return Err(format!("{} must be one of {}", names(key), values.join(", ")));
        }
    }
    if !parameters.contains_key("host") {
        let host = match parameters.get("hostaddr") {
            Some(_) if tls.verifies_host() => return Err("`sslmode=verify-full` needs a `host`".to_owned()),
            // The driver starts TLS only if it has a host name.
            Some(addresses) => addresses,
            None if Path::new("/var/run/postgresql").is_dir() => "/var/run/postgresql",
            None => "/tmp",
        };
        parameters.insert("host".to_owned(), host.to_owned());
    }
    Ok(())
}

/// Rejects the parameters that the driver cannot honour. Ignoring them would connect to another server, or with fewer checks.
fn reject_unsupported(parameters: &mut Parameters) -> Result<(), String> {
    let mut hosts = parameters.get("host").into_iter().flat_map(|hosts| hosts.split(','));
    // libpq checks the peer only on Unix sockets.
    if parameters.contains_key("hostaddr") || !hosts.any(|host| host.starts_with('/')) {
        parameters.remove("requirepeer");
    }
    let remedies = [
        ("service", "put the service's parameters in the connection string"),
        (
            "require_auth",
            "authenticate the server with `sslmode=verify-full` or `channel_binding=require`",
        ),
        (
            "requirepeer",
            "put the socket in a directory that only the server can write to",
        ),
    ];
    match remedies.iter().find(|(key, _)| parameters.contains_key(*key)) {
        Some((key, remedy)) => Err(format!("{} is not supported; set `{key}=''` and {remedy}", names(key))),
        None => Ok(()),
    }
}

/// Returns a parameter's name with that of its environment variable, for messages.
fn names(key: &str) -> String {
    match VARIABLES.iter().find(|(known, _)| *known == key) {
        Some((_, variable)) => format!("`{key}` ({variable})"),
        None => format!("`{key}`"),
    }
}

/// Parses `key=value` pairs. The last of a repeated key counts.
fn keywords(text: &str) -> Result<Parameters, &'static str> {
    let (mut parameters, mut rest) = (Parameters::new(), text.trim_start());
    while !rest.is_empty() {
        let pair = rest
            .split_once('=')
            .map(|(key, after)| (key.trim_end(), after.trim_start()));
        let (key, after) = pair
            .filter(|(key, _)| is_keyword(key))
            .ok_or("expected `key=value`, or a URI that starts with `postgresql://`")?;
        let (mut value, mut chars) = (String::new(), after.chars());
        let is_quoted = after.starts_with('\'') && chars.next().is_some();
        loop {
            match chars.next() {
                Some('\\') => value.extend(chars.next()),
                Some('\'') if is_quoted => break,
                None if is_quoted => return Err("a quoted value has no closing quote"),
                Some(c) if is_quoted || !c.is_ascii_whitespace() => value.push(c),
                _ => break,
            }
        }
        parameters.insert(key.to_owned(), value);
        rest = chars.as_str().trim_start();
    }
    Ok(parameters)
}

fn is_keyword(key: &str) -> bool {
    !key.is_empty() && key.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// Parses `[user[:password]@][host][:port][,…][/dbname][?key=value&…]`.
fn from_uri(text: &str) -> Result<Parameters, &'static str> {
    let decode = |text| {
        percent_decode_str(text)
            .decode_utf8()
            .map_err(|_| "a percent-encoded value is not UTF-8")
    };
    // An `@` in the query is not the end of a login, but a password may contain an unencoded `/` or `?`.
    let has_query = |login: &str| {
        login
            .split_once('?')
            .is_some_and(|(path, query)| path.contains('/') && query.contains('='))
    };
    let (login, rest) = text
        .split_once('@')
        .filter(|(login, _)| !has_query(login))
        .unwrap_or(("", text));
    let (user, password) = login.split_once(':').unwrap_or((login, ""));
    let (rest, query) = rest.split_once('?').unwrap_or((rest, ""));
    let (addresses, dbname) = rest.split_once('/').unwrap_or((rest, ""));
    let (mut hosts, mut ports) = (Vec::new(), Vec::new());
    for address in addresses.split(',') {
        let (host, port) = match address.strip_prefix('[') {
            Some(ipv6) => ipv6.split_once(']').ok_or("an IPv6 address has no closing bracket")?,
            None => address.split_once(':').unwrap_or((address, "")),
        };
        hosts.push(host);
        ports.push(port.trim_start_matches(':'));
    }
    let (hosts, ports) = (hosts.join(","), ports.join(","));
    let mut parameters = Parameters::new();
    for (key, value) in [
        ("user", user),
        ("password", password),
        ("host", &hosts),
        ("port", &ports),
        ("dbname", dbname),
    ] {
        if !value.is_empty() {
            parameters.insert(key.to_owned(), decode(value)?.into_owned());
        }
    }
    for pair in query.split('&').filter(|pair| !pair.is_empty()) {
        // libpq accepts JDBC's spelling.
        let pair = if pair == "ssl=true" { "sslmode=require" } else { pair };
        let (key, value) = pair
            .split_once('=')
            .filter(|(key, _)| is_keyword(key))
            .ok_or("expected `key=value` in the query")?;
        parameters.insert(key.to_owned(), decode(value)?.into_owned());
    }
    Ok(parameters)
}

#[cfg(test)]
mod tests {
    use tokio_postgres::config::{SslMode, TargetSessionAttrs};

    use super::*;

    fn parse_with(text: &str, variables: &[(&str, &str)]) -> Result<(Config, Tls), String> {
        let variable = |name: &str| Some(variables.iter().find(|(known, _)| *known == name)?.1.to_owned());
        parse(text, variable).map_err(|error| error.to_string())
    }

    #[test]
    fn server_roles_are_mapped() {
        for (role, expected) in [
            ("primary", TargetSessionAttrs::ReadWrite),
            ("standby", TargetSessionAttrs::ReadOnly),
            ("prefer-standby", TargetSessionAttrs::Any),
        ] {
            let (config, _) = parse_with("host=a,b", &[("PGTARGETSESSIONATTRS", role)]).unwrap();
            assert_eq!(config.get_target_session_attrs(), expected);
        }
    }

    #[test]
    fn requiressl_yields_to_sslmode() {
        let mode = |text, variables: &[_]| parse_with(text, variables).unwrap().1.attempts().0;
        assert_eq!(mode("host=localhost", &[("PGREQUIRESSL", "1")]), SslMode::Require);
        assert_eq!(mode("host=localhost", &[("PGREQUIRESSL", "0")]), SslMode::Prefer);
        assert_eq!(
            mode("host=a sslmode=disable", &[("PGREQUIRESSL", "1")]),
            SslMode::Disable
        );
        assert_eq!(
            mode("host=a requiressl=1", &[("PGSSLMODE", "disable")]),
            SslMode::Require
        );
    }

    #[test]
    fn only_hosts_that_are_not_local_are_verified_by_default() {
        for (text, is_verified) in [
            ("", false),
            ("host=/run/db,LOCALHOST,127.0.0.2,::1,::ffff:127.0.0.1", false),
            ("hostaddr=127.0.0.1", false),
            ("postgresql://[::1]/shop", false),
            ("host=db sslmode=prefer", false),
            ("host=db", true),
            ("host=db sslmode=''", true),
            ("host=localhost.example", true),
            ("host=localhost,db", true),
            ("host=localhost hostaddr=192.0.2.1", true),
            ("hostaddr=192.0.2.1", true),
            ("postgresql://shop@192.0.2.1/shop", true),
        ] {
            let (_, tls) = parse_with(text, &[]).unwrap();
            assert_eq!(tls.verifies_host(), is_verified, "{text}");
            assert_eq!(tls.attempts() == (SslMode::Require, None), is_verified, "{text}");
        }
        let is_verified = |variables: &[_]| parse_with("", variables).unwrap().1.verifies_host();
        assert!(is_verified(&[("PGHOST", "db")]));
        assert!(!is_verified(&[("PGHOST", "db"), ("PGSSLMODE", "disable")]));
        assert!(Tls::of(Config::new().host("db")).verifies_host());
        assert!(!Tls::of(Config::new().host("localhost")).verifies_host());
    }

    #[test]
    fn unsupported_variables_are_named() {
        for (key, variable, value) in [
            ("service", "PGSERVICE", "shop"),
            ("require_auth", "PGREQUIREAUTH", "md5"),
            ("requirepeer", "PGREQUIREPEER", "postgres"),
            ("gssencmode", "PGGSSENCMODE", "require"),
            ("sslcertmode", "PGSSLCERTMODE", "require"),
        ] {
            let error = parse_with("host=/run/db", &[(variable, value)]).err().unwrap();
            assert!(error.contains(variable), "{error}");
            assert!(parse_with(&format!("host=/run/db {key}=''"), &[(variable, value)]).is_ok());
        }
        assert!(parse_with("host=a requirepeer=postgres", &[("PGGSSENCMODE", "disable")]).is_ok());
    }
}
