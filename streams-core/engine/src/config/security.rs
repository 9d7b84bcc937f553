//! TLS stores and JAAS logins, which Java and librdkafka describe quite differently.

use std::collections::BTreeMap;

use super::oidc;
use super::translate::Built;

/// Adds librdkafka's properties for Java's `ssl.…` stores and `sasl.jaas.config`.
pub(super) fn translate(settings: &BTreeMap<&str, &str>, built: &mut Built) {
    let get = |key: &str| settings.get(key).copied().filter(|value| !value.is_empty());
    trust_store(&get, built);
    key_store(&get, built);
    if let Some(jaas) = get("sasl.jaas.config") {
        if let Err(message) = login(jaas, &get, built) {
            built.reject("sasl.jaas.config", message);
        }
    }
    oidc::check_classes(&get, built);
    oidc::translate_encoding(&get, built);
    if let Some(algorithm) = settings.get("ssl.endpoint.identification.algorithm") {
        // Java disables the check with an empty string.
        built.set(
            "ssl.endpoint.identification.algorithm",
            if algorithm.is_empty() { "none" } else { algorithm },
        );
    }
}

/// Returns the invalid security properties, each with a remedy.
pub(super) fn check(properties: &BTreeMap<String, String>) -> Vec<(&'static str, String)> {
    let get = |name: &str| properties.get(name).map(|value| value.to_ascii_uppercase());
    let logs_in = get("security.protocol").is_some_and(|protocol| protocol.starts_with("SASL_"));
    if !logs_in {
        return Vec::new();
    }
    let mechanism = get("sasl.mechanism").or_else(|| get("sasl.mechanisms"));
    let problem = match mechanism.as_deref() {
        Some("PLAIN" | "SCRAM-SHA-256" | "SCRAM-SHA-512") => ["sasl.username", "sasl.password"]
            .into_iter()
            .find(|key| properties.get(*key).is_none_or(String::is_empty))
            .map(|key| {
                (
                    key,
                    "required, but not set; set it or Java's `sasl.jaas.config`".to_owned(),
                )
            }),
        Some("OAUTHBEARER") => return oidc::check(properties),
        Some(other) => Some((
            "sasl.mechanism",
            format!("`{other}` is not supported; use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER"),
        )),
        None => Some((
            "sasl.mechanism",
            "required, but not set; use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER".to_owned(),
        )),
    };
    problem.into_iter().collect()
}

fn trust_store<'s>(get: &impl Fn(&str) -> Option<&'s str>, built: &mut Built) {
    if let Some(certificates) = get("ssl.truststore.certificates") {
        built.set("ssl.ca.pem", certificates);
    }
    if let Some(path) = get("ssl.truststore.location") {
        match store_type(get("ssl.truststore.type"), path) {
            Store::Pem => built.set("ssl.ca.location", path),
            Store::Pkcs12 | Store::Other => built.reject(
                "ssl.truststore.location",
                "only PEM is supported; export the certificates (`keytool -exportcert -rfc`, or `openssl pkcs12 \
                 -nokeys`) and set `ssl.truststore.type=PEM`",
            ),
        }
    }
    if get("ssl.truststore.password").is_some() {
        built.warn(
            "ssl.truststore.password",
            "has no effect: PEM certificates have no password",
        );
    }
}

/// Translates the trust store of a JAAS line, which Java uses for the token endpoint. `https.ca.…` takes precedence.
fn endpoint_trust_store<'s>(jaas: &str, get: &impl Fn(&str) -> Option<&'s str>, built: &mut Built) {
    if get("https.ca.location").or(get("https.ca.pem")).is_some() {
        return;
    }
    let option = |jaas: &str, name: &str| {
        let found = options(jaas)
            .into_iter()
            .find(|(key, value)| key == name && !value.is_empty());
        found.map(|(_, value)| value)
    };
    // A JAAS value is one line, so a certificate's lines are separated by `\n` or by spaces.
    if let Some(certificates) = option(&jaas.replace("\\n", " "), "ssl.truststore.certificates") {
        let parts = certificates.split("-----").map(|part| match part {
            "BEGIN CERTIFICATE" | "END CERTIFICATE" => format!("-----{part}-----\n"),
            base64 => base64.split_whitespace().flat_map(|line| [line, "\n"]).collect(),
        });
        built.set("https.ca.pem", parts.collect::<String>());
    } else if let Some(path) = option(jaas, "ssl.truststore.location") {
        match store_type(option(jaas, "ssl.truststore.type").as_deref(), &path) {
            Store::Pem => built.set("https.ca.location", path),
            Store::Pkcs12 | Store::Other => built.warn(
                "sasl.jaas.config",
                "its trust store has no effect, because only PEM is supported; export the token endpoint's certificate \
                 authority (`keytool -exportcert -rfc`) and set `https.ca.location` to that file",
            ),
        }
    }
}

fn key_store<'s>(get: &impl Fn(&str) -> Option<&'s str>, built: &mut Built) {
    if let Some(chain) = get("ssl.keystore.certificate.chain") {
        built.set("ssl.certificate.pem", chain);
    }
    if let Some(key) = get("ssl.keystore.key") {
        built.set("ssl.key.pem", key);
    }
    let Some(path) = get("ssl.keystore.location") else {
        return;
    };
    match store_type(get("ssl.keystore.type"), path) {
        // Java's PEM file holds the key and the certificates.
        Store::Pem => {
            built.set("ssl.certificate.location", path);
            built.set("ssl.key.location", path);
        }
        Store::Pkcs12 => {
            built.set("ssl.keystore.location", path);
            if let Some(password) = get("ssl.keystore.password") {
                built.set("ssl.keystore.password", password);
            }
        }
        Store::Other => built.reject(
            "ssl.keystore.location",
            "JKS is not supported; convert it (`keytool -importkeystore -deststoretype pkcs12`) and set \
             `ssl.keystore.type=PKCS12`",
        ),
    }
}

enum Store {
    Pem,
    Pkcs12,
    Other,
}

/// Returns the configured store type, or infers it from the file name. Java defaults to JKS.
fn store_type(given: Option<&str>, path: &str) -> Store {
    let ending = path.rsplit('.').next().unwrap_or_default();
    match given.unwrap_or(ending).to_ascii_lowercase().as_str() {
        "pem" | "crt" | "cer" => Store::Pem,
        "pkcs12" | "p12" | "pfx" => Store::Pkcs12,
        _ => Store::Other,
    }
}

/// Sets the credentials of a JAAS line.
fn login<'s>(jaas: &str, get: &impl Fn(&str) -> Option<&'s str>, built: &mut Built) -> Result<(), String> {
    let module = jaas.split_whitespace().next().unwrap_or_default();
    let class = module.rsplit('.').next().unwrap_or_default();
    match class {
        "PlainLoginModule" | "ScramLoginModule" => {}
        "OAuthBearerLoginModule" => {
            oidc::translate_options(options(jaas), built);
            endpoint_trust_store(jaas, get, built);
            return Ok(());
        }
        "Krb5LoginModule" => {
            return Err("Kerberos is not supported by this build; use PLAIN, SCRAM, OAUTHBEARER or TLS".to_owned());
        }
        // Not quoted: it may be the password.
        _ if !class.ends_with("LoginModule") => {
            return Err(
                "must start with a login module; use PlainLoginModule, ScramLoginModule or OAuthBearerLoginModule"
                    .to_owned(),
            );
        }
        _ => {
            return Err(format!(
                "unsupported login module `{class}`; use PlainLoginModule, ScramLoginModule or OAuthBearerLoginModule"
            ));
        }
    }
    let options = options(jaas);
    let option = |name: &str| {
        let found = options
            .iter()
            .find(|(key, _)| key == name)
            .map(|(_, value)| value.clone());
        found.ok_or_else(|| format!("missing option `{name}=\"…\"`"))
    };
    built.set("sasl.username", option("username")?);
    built.set("sasl.password", option("password")?);
    Ok(())
}

/// Parses the `name="value"` pairs of a JAAS line. A backslash escapes the next character.
fn options(jaas: &str) -> Vec<(String, String)> {
    let mut options = Vec::new();
    let mut name = String::new();
    let mut chars = jaas.chars();
    while let Some(char) = chars.next() {
        match char {
            '=' => options.push((std::mem::take(&mut name), value(&mut chars))),
            ';' => break,
            space if space.is_whitespace() => name.clear(),
            other => name.push(other),
        }
    }
    options
}

fn value(chars: &mut std::str::Chars<'_>) -> String {
    let mut value = String::new();
    let mut quote = None;
    while let Some(char) = chars.clone().next() {
        match (char, quote) {
            // The end of the line belongs to the caller.
            (';', None) => return value,
            ('\\', Some(_)) => {
                chars.next();
                value.extend(chars.next());
                continue;
            }
            ('"' | '\'', None) if value.is_empty() => quote = Some(char),
            (char, Some(open)) if char == open => {
                chars.next();
                return value;
            }
            (space, None) if space.is_whitespace() => return value,
            (other, _) => value.push(other),
        }
        chars.next();
    }
    value
}
