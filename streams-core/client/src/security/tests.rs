//! Tests of invalid settings, and of authentication against scripted brokers.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, missing_docs)]

use std::collections::VecDeque;

use super::*;
use crate::config::OAuthBearerToken;
use crate::membership::codec::sasl::{
    SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest, SaslHandshakeResponse,
};

const SECRET: &str = "hunter2";

fn owned(pairs: &[(&str, &str)]) -> Vec<(String, String)> {
    let pairs = pairs
        .iter()
        .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    pairs.collect()
}

fn security(pairs: &[(&str, &str)]) -> Result<Security, SecuritySettingError> {
    Security::from_properties(&owned(pairs), None)
}

fn by_password(mechanism: &str) -> Security {
    security(&[
        ("security.protocol", "sasl_plaintext"),
        ("sasl.mechanism", mechanism),
        ("sasl.username", "ann"),
        ("sasl.password", SECRET),
    ])
    .unwrap()
}

fn by_token(answer: Result<OAuthBearerToken, &'static str>) -> Security {
    let tokens = OAuthBearerTokenCallback::new(move || Ok(answer.clone()?));
    let pairs = [
        ("security.protocol", "SASL_PLAINTEXT"),
        ("sasl.mechanism", "OAUTHBEARER"),
    ];
    Security::from_properties(&owned(&pairs), Some(&tokens)).unwrap()
}

/// Returns prepared responses and records the requests.
#[derive(Default)]
struct Script {
    handshake: SaslHandshakeResponse,
    answers: VecDeque<SaslAuthenticateResponse>,
    said: Vec<Vec<u8>>,
}

impl Script {
    fn of(answers: impl IntoIterator<Item = SaslAuthenticateResponse>) -> Self {
        let answers = answers.into_iter().collect();
        Self {
            answers,
            ..Self::default()
        }
    }
}

impl Exchange for Script {
    type Error = &'static str;

    fn handshake(&mut self, _request: &SaslHandshakeRequest) -> Result<SaslHandshakeResponse, &'static str> {
        Ok(self.handshake.clone())
    }

    fn authenticate(&mut self, request: &SaslAuthenticateRequest) -> Result<SaslAuthenticateResponse, &'static str> {
        self.said.push(request.auth_bytes.clone());
        self.answers.pop_front().ok_or("hung up")
    }
}

fn sasl_response(bytes: &str, session_lifetime_ms: i64) -> SaslAuthenticateResponse {
    SaslAuthenticateResponse {
        auth_bytes: bytes.into(),
        session_lifetime_ms,
        ..SaslAuthenticateResponse::default()
    }
}

fn refuses(message: &str) -> SaslAuthenticateResponse {
    SaslAuthenticateResponse {
        error_code: 58,
        error_message: Some(message.to_owned()),
        ..SaslAuthenticateResponse::default()
    }
}

fn refusal(security: &Security, script: &mut Script) -> String {
    match log_in(security, script) {
        Err(LoginFailure::Refused(reason)) => reason,
        other => panic!("{other:?}"),
    }
}

#[test]
fn invalid_security_setting_is_explained_without_secrets() {
    let sasl = ("security.protocol", "SASL_SSL");
    let ssl = ("security.protocol", "SSL");
    for (pairs, key, word) in [
        (
            vec![("security.protocol", "TLS")],
            "security.protocol",
            "expected PLAINTEXT, SSL",
        ),
        (vec![sasl], "sasl.mechanism", "GSSAPI"),
        (
            vec![sasl, ("sasl.mechanism", "PLAIN"), ("sasl.password", SECRET)],
            "sasl.username",
            "missing",
        ),
        (
            vec![sasl, ("sasl.mechanism", "SCRAM-SHA-512"), ("sasl.username", "u")],
            "sasl.password",
            "missing",
        ),
        (
            vec![sasl, ("sasl.mechanism", "OAUTHBEARER")],
            "sasl.mechanism",
            "oauthbearer_token",
        ),
        (
            vec![ssl, ("ssl.ca.location", "/no/such/file")],
            "ssl.ca.location",
            "cannot read",
        ),
        (vec![ssl, ("ssl.ca.pem", SECRET)], "ssl.ca.pem", "no PEM certificate"),
        (
            vec![ssl, ("ssl.key.pem", SECRET)],
            "ssl.certificate.location",
            "without a certificate",
        ),
        (
            vec![ssl, ("ssl.engine.id", "x")],
            "ssl.engine.id",
            "remove this setting",
        ),
        (
            vec![ssl, ("ssl.cipher.suites", "no-such")],
            "ssl.cipher.suites",
            "OpenSSL",
        ),
        (
            vec![ssl, ("ssl.endpoint.identification.algorithm", "ldap")],
            "ssl.endpoint.identification.algorithm",
            "https",
        ),
    ] {
        let error = security(&pairs).unwrap_err();
        let text = error.to_string();
        assert!(
            error.key == key && text.contains(word) && !text.contains(SECRET),
            "{pairs:?}: {text}"
        );
    }
}

#[test]
fn secrets_are_not_shown() {
    for security in [by_password("PLAIN"), by_password("SCRAM-SHA-256")] {
        assert_eq!(format!("{security:?}"), "Security(\"SASL_PLAINTEXT\")");
    }
}

#[test]
fn plain_login_follows_rfc_4616_and_returns_the_session_lifetime() {
    let mut script = Script::of([sasl_response("", 60_000)]);
    assert_eq!(log_in(&by_password("PLAIN"), &mut script).unwrap(), Some(60_000));
    assert_eq!(script.said, [b"\0ann\0hunter2".to_vec()]);
    let mut endless = Script::of([sasl_response("", 0)]);
    assert_eq!(log_in(&by_password("PLAIN"), &mut endless).unwrap(), None);
    assert_eq!(log_in(&Security::plaintext(), &mut Script::default()).unwrap(), None);
}

#[test]
fn rejected_login_error_has_a_remedy_and_omits_the_password() {
    for mechanism in ["PLAIN", "SCRAM-SHA-512"] {
        let text = refusal(
            &by_password(mechanism),
            &mut Script::of([refuses("Invalid credentials")]),
        );
        for word in ["`ann`", mechanism, "Invalid credentials", "sasl.password"] {
            assert!(text.contains(word), "{text}");
        }
        assert!(!text.contains(SECRET), "{text}");
    }
}

#[test]
fn unsupported_mechanism_and_non_sasl_listener_have_different_errors() {
    let answer = |error_code, mechanisms: &[&str]| Script {
        handshake: SaslHandshakeResponse {
            error_code,
            mechanisms: mechanisms.iter().map(|name| (*name).to_owned()).collect(),
        },
        ..Script::default()
    };
    let text = refusal(
        &by_password("PLAIN"),
        &mut answer(33, &["SCRAM-SHA-256", "OAUTHBEARER"]),
    );
    assert!(text.contains("PLAIN, only SCRAM-SHA-256, OAUTHBEARER"), "{text}");
    let text = refusal(&by_password("PLAIN"), &mut answer(34, &[]));
    assert!(
        text.contains("does not use SASL") && text.contains("security.protocol=PLAINTEXT"),
        "{text}"
    );
}

/// A broker that does not know the password cannot impersonate one that does.
#[test]
fn login_fails_if_the_broker_signature_is_wrong() {
    struct Impostor(usize);
    impl Exchange for Impostor {
        type Error = &'static str;
        fn handshake(&mut self, _request: &SaslHandshakeRequest) -> Result<SaslHandshakeResponse, &'static str> {
            Ok(SaslHandshakeResponse::default())
        }
        fn authenticate(
            &mut self,
            request: &SaslAuthenticateRequest,
        ) -> Result<SaslAuthenticateResponse, &'static str> {
            self.0 += 1;
            let text = String::from_utf8(request.auth_bytes.clone()).unwrap();
            Ok(match text.rsplit_once("r=") {
                Some((_, nonce)) if self.0 == 1 => sasl_response(&format!("r={nonce}xyz,s=c2FsdA==,i=4096"), 0),
                _ => sasl_response("v=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", 0),
            })
        }
    }
    match log_in(&by_password("SCRAM-SHA-256"), &mut Impostor(0)) {
        Err(LoginFailure::Refused(text)) => assert!(text.contains("may have been intercepted"), "{text}"),
        other => panic!("{other:?}"),
    }
}

#[test]
fn token_and_extensions_are_encoded_per_rfc_7628() {
    let mut token = OAuthBearerToken::new("a.b.c", 5, "ann");
    token.extensions.insert("pool".to_owned(), "x".to_owned());
    let mut script = Script::of([sasl_response("", 0)]);
    assert!(log_in(&by_token(Ok(token)), &mut script).is_ok());
    assert_eq!(script.said, [b"n,,\x01auth=Bearer a.b.c\x01pool=x\x01\x01".to_vec()]);
}

#[test]
fn rejected_token_is_acknowledged_and_reported_without_the_token() {
    let mut script = Script::of([sasl_response("{\"status\":\"invalid_token\"}", 0), refuses("…")]);
    let text = refusal(&by_token(Ok(OAuthBearerToken::new("a.b.c", 5, "ann"))), &mut script);
    assert!(
        text.contains("invalid_token") && text.contains("`ann`") && !text.contains("a.b.c"),
        "{text}"
    );
    assert_eq!(script.said[1], b"\x01");
}

#[test]
fn token_provider_failure_is_reported_as_a_missing_token() {
    match log_in(&by_token(Err("the issuer is down")), &mut Script::default()) {
        Err(LoginFailure::NoToken(reason)) => assert_eq!(reason, "the issuer is down"),
        other => panic!("{other:?}"),
    }
}
