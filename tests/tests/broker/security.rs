//! Applications on TLS and SASL listeners, and the messages for failed connections.
#![allow(clippy::disallowed_methods, reason = "tokens and sessions end by a real clock")]

#[path = "security/examples.rs"]
mod examples;
#[path = "security/logins.rs"]
mod logins;
#[path = "security/secrets.rs"]
mod secrets;
#[path = "security/tokens.rs"]
mod tokens;

use std::sync::OnceLock;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use base64_url::encode;
use streams_core::config;
use streams_core::config::{OAuthBearerToken, OAuthBearerTokenCallback};
use streams_core::kafka::group::{GroupTarget, describe_group};
use streams_core::kafka::security::Security;
use streams_core::membership::MembershipError;
use streams_dsl::StreamsConfig;
use streams_testkit::{Kafka, KafkaOptions, Listener};
use streams_tests::certificates::{Authority, Identity};
use streams_tests::local::{Local, Row, expected, stop, wait_error};
use streams_tests::scram_users::{self, Hash};

const PASSWORD: &str = "hunter2";
const PLAIN: &str = "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=\"hunter2\";";
const SCRAM: &str = "org.apache.kafka.common.security.scram.ScramLoginModule required;";
const OAUTH: &str = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required \
                     unsecuredLoginStringClaim_sub=\"broker\";";
/// Shorter than a test, so that logins are renewed in it.
const SESSION_MS: &str = "3000";

/// A broker with every kind of listener, and the client settings for them.
struct Secured {
    kafka: &'static Kafka,
    authority: Authority,
    client: Identity,
}

/// The way in: its listener and the settings of a client.
struct Way<'a> {
    listener: &'a str,
    settings: Vec<(&'a str, String)>,
}

fn tls(name: &str, protocol: &str, authority: &Authority, broker: &Identity) -> Listener {
    Listener::new(name, protocol)
        .setting("ssl.keystore.type", "PEM")
        .setting("ssl.keystore.certificate.chain", &broker.certificate)
        .setting("ssl.keystore.key", &broker.key)
        .setting("ssl.truststore.type", "PEM")
        .setting("ssl.truststore.certificates", authority.pem())
}

fn secured() -> &'static Secured {
    static SECURED: OnceLock<Secured> = OnceLock::new();
    SECURED.get_or_init(|| {
        let authority = Authority::new("test authority");
        let broker = authority.issue("broker", &["127.0.0.1", "localhost"]);
        let elsewhere = authority.issue("broker", &["broker.example", "10.9.8.7"]);
        let logins = Listener::new("LOGINS", "SASL_PLAINTEXT")
            .setting(
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
            )
            .setting("plain.sasl.jaas.config", PLAIN)
            .setting("scram-sha-256.sasl.jaas.config", SCRAM)
            .setting("scram-sha-512.sasl.jaas.config", SCRAM)
            .setting("oauthbearer.sasl.jaas.config", OAUTH)
            .setting("connections.max.reauth.ms", SESSION_MS);
        let both = tls("BOTH", "SASL_SSL", &authority, &broker)
            .setting("sasl.enabled.mechanisms", "PLAIN")
            .setting("plain.sasl.jaas.config", PLAIN);
        let options = KafkaOptions::own_broker()
            .listener(tls("TLS", "SSL", &authority, &broker))
            .listener(tls("MUTUAL", "SSL", &authority, &broker).setting("ssl.client.auth", "required"))
            .listener(tls("ELSEWHERE", "SSL", &authority, &elsewhere))
            .listener(logins)
            .listener(both);
        let kafka = Box::leak(Box::new(
            Kafka::start(options).unwrap_or_else(|error| panic!("{error}")),
        ));
        scram_users::add(kafka.bootstrap(), "ann", PASSWORD, Hash::Sha256);
        scram_users::add(kafka.bootstrap(), "ann", PASSWORD, Hash::Sha512);
        let client = authority.issue("client", &[]);
        Secured {
            kafka,
            authority,
            client,
        }
    })
}

impl Secured {
    fn tls(&self, listener: &'static str) -> Way<'static> {
        Way {
            listener,
            settings: vec![
                ("security.protocol", "SSL".into()),
                ("ssl.truststore.type", "PEM".into()),
                ("ssl.truststore.certificates", self.authority.pem()),
            ],
        }
    }

    fn mutual(&self) -> Way<'static> {
        self.tls("MUTUAL")
            .with("ssl.keystore.certificate.chain", &self.client.certificate)
            .with("ssl.keystore.key", &self.client.encrypted_key("of the key"))
            .with("ssl.key.password", "of the key")
    }

    fn address(&self, way: &Way<'_>) -> String {
        match way.listener {
            "PLAINTEXT" => self.kafka.bootstrap().to_owned(),
            listener => self
                .kafka
                .listener(listener)
                .unwrap_or_else(|| panic!("no listener {listener}")),
        }
    }

    /// Describes a group with these client settings. Returns `Ok` if the request reached the broker.
    fn describe_group(&self, way: &Way<'_>, tokens: Option<OAuthBearerTokenCallback>) -> Result<(), String> {
        let pairs = way.settings.iter().map(|(key, value)| (*key, value.as_str()));
        let required = [("application.id", "asked"), ("bootstrap.servers", "127.0.0.1:1")];
        let config = StreamsConfig::from_properties(required.into_iter().chain(pairs)).map_err(|e| e.to_string())?;
        let ids = streams_core::config::ClientIds::new(&config, "asking");
        let properties = config::main_consumer_properties(&config, &ids, 1);
        let mut target = GroupTarget::new(self.address(way), "asked");
        target.security = Security::from_properties(&properties, tokens.as_ref()).map_err(|e| e.to_string())?;
        match describe_group(&target) {
            // A broker reported that the group does not exist.
            Err(MembershipError::NotAStreamsGroup { .. }) | Ok(_) => Ok(()),
            Err(error) => {
                assert!(matches!(error, MembershipError::Security { .. }), "{error}");
                Err(error.to_string())
            }
        }
    }
}

impl<'a> Way<'a> {
    fn with(mut self, key: &'a str, value: &str) -> Self {
        self.settings.retain(|(name, _)| *name != key);
        self.settings.push((key, value.to_owned()));
        self
    }
}

fn login(listener: &'static str, mechanism: &str, password: &str) -> Way<'static> {
    let module = if mechanism == "PLAIN" {
        "plain.Plain"
    } else {
        "scram.Scram"
    };
    let jaas = format!(
        "org.apache.kafka.common.security.{module}LoginModule required username=\"ann\" password=\"{password}\";"
    );
    Way {
        listener,
        settings: vec![
            ("security.protocol", "SASL_PLAINTEXT".into()),
            ("sasl.mechanism", mechanism.into()),
            ("sasl.jaas.config", jaas),
        ],
    }
}

fn by_token() -> Way<'static> {
    Way {
        listener: "LOGINS",
        settings: vec![
            ("security.protocol", "SASL_PLAINTEXT".into()),
            ("sasl.mechanism", "OAUTHBEARER".into()),
        ],
    }
}

/// Returns a token that Kafka's unsecured validator accepts: a JWS without a signature.
fn unsecured_token(subject: &str, life_s: u64) -> OAuthBearerToken {
    let now_s = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
    let claims = format!("{{\"sub\":\"{subject}\",\"iat\":{now_s},\"exp\":{}}}", now_s + life_s);
    let value = format!("{}.{}.", encode("{\"alg\":\"none\"}"), encode(&claims));
    let lifetime_ms = i64::try_from((now_s + life_s) * 1_000).unwrap();
    OAuthBearerToken::new(value, lifetime_ms, subject)
}

mod base64_url {
    use openssl::base64::encode_block;

    pub(super) fn encode(text: &str) -> String {
        let text = encode_block(text.as_bytes()).replace('+', "-").replace('/', "_");
        text.trim_end_matches('=').to_owned()
    }
}

const ROWS: [Row<'_>; 3] = [("a", Some("1"), 10), ("b", Some("1"), 20), ("a", Some("1"), 30)];
const MORE: [Row<'_>; 2] = [("b", Some("1"), 40), ("a", Some("1"), 50)];

fn application(way: &Way<'_>) -> Local {
    let secured = secured();
    let mut local = Local::on(secured.kafka, "secure", |builder, names| {
        builder
            .stream::<String, String>(names.of("in"))
            .group_by_key()
            .count("counts")
            .to_stream()
            .to(names.of("out"));
    });
    local.topic("in", 1, &[]);
    local.topic("out", 1, &[]);
    let local = local.with("bootstrap.servers", &secured.address(way));
    way.settings
        .iter()
        .fold(local, |local, (key, value)| local.with(key, value))
}

/// Records go through, a second run restores, and every count is right.
fn runs(local: &Local) {
    local.produce("in", &ROWS);
    let streams = local.start();
    local.wait_lag_0(&streams, "in");
    stop(&streams);
    // Without its state, so that a restore consumer has to get in as well.
    local.wipe();
    let streams = local.start();
    local.produce("in", &MORE);
    local.wait_lag_0(&streams, "in");
    stop(&streams);
    let counts = [
        ("a", "1", 10),
        ("b", "1", 20),
        ("a", "2", 30),
        ("b", "2", 40),
        ("a", "3", 50),
    ];
    assert_eq!(local.counts("out"), expected(&counts));
}

#[test]
fn an_application_runs_over_tls() {
    let java_names =
        "TLS_AES_256_GCM_SHA384, TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384";
    runs(&application(
        &secured().tls("TLS").with("ssl.cipher.suites", java_names),
    ));
}

#[test]
fn an_application_runs_over_mutual_tls_with_an_encrypted_key() {
    runs(&application(&secured().mutual()));
}

#[test]
fn an_application_runs_with_a_plain_login_over_tls() {
    let tls = secured().tls("BOTH").settings;
    let mut way = login("BOTH", "PLAIN", PASSWORD);
    way.settings.extend(tls);
    runs(&application(&way.with("security.protocol", "SASL_SSL")));
}

#[test]
fn an_application_runs_with_scram_sha_256() {
    runs(&application(&login("LOGINS", "SCRAM-SHA-256", PASSWORD)));
}

#[test]
fn an_application_runs_with_scram_sha_512() {
    runs(&application(&login("LOGINS", "SCRAM-SHA-512", PASSWORD)));
}

/// The tokens live for six seconds, so that each client has to get several.
#[test]
fn an_application_runs_with_tokens_that_it_renews() {
    let way = by_token();
    let local = application(&way).configured(|config| config.oauthbearer_token(|| Ok(unsecured_token("ann", 6))));
    runs(&local);
}

/// Sessions end after three seconds here; the group's connection logs in again before that.
#[test]
fn a_login_is_renewed_while_an_application_runs() {
    let local = application(&login("LOGINS", "PLAIN", PASSWORD));
    let streams = local.start_running();
    let deadline = Instant::now() + Duration::from_millis(7_000);
    let mut written = 0;
    let mut rows = Vec::new();
    // The last record is sent after the deadline, however long the others take.
    let mut is_last = false;
    while !is_last {
        is_last = Instant::now() >= deadline;
        local.produce("in", &[("a", Some("1"), written + 1)]);
        written += 1;
        local.wait_committed(&streams, "in", written);
        rows.push(("a".to_owned(), written.to_string(), written));
    }
    stop(&streams);
    assert_eq!(local.counts("out"), rows);
}

#[test]
fn what_does_not_get_in_is_told_with_what_to_change() {
    let secured = secured();
    let stranger = Authority::new("another authority");
    let foreign = stranger.issue("client", &[]);
    let plain = || Way {
        listener: "TLS",
        settings: vec![("security.protocol", "PLAINTEXT".into())],
    };
    let at = |mut way: Way<'static>, listener| {
        way.listener = listener;
        way
    };
    for (what, way, words) in [
        (
            "another authority",
            secured.tls("TLS").with("ssl.truststore.certificates", &stranger.pem()),
            "set ssl.ca.location",
        ),
        (
            "another host",
            secured.tls("ELSEWHERE"),
            "not valid for `127.0.0.1` (it covers broker.example, 10.9.8.7)",
        ),
        (
            "no certificate of ours",
            secured.tls("MUTUAL"),
            "set ssl.certificate.location and ssl.key.location",
        ),
        (
            "a certificate of ours by another authority",
            secured
                .mutual()
                .with("ssl.keystore.certificate.chain", &foreign.certificate)
                .with("ssl.keystore.key", &foreign.key),
            "set ssl.certificate.location and ssl.key.location",
        ),
        ("plain text to TLS", plain(), "set security.protocol=SSL"),
        (
            "TLS to plain text",
            at(secured.tls("TLS"), "PLAINTEXT"),
            "set security.protocol=PLAINTEXT",
        ),
        (
            "no login",
            at(plain(), "LOGINS"),
            "set security.protocol=SASL_PLAINTEXT and sasl.mechanism to one of",
        ),
        (
            "a login where none is taken",
            at(login("LOGINS", "PLAIN", PASSWORD), "PLAINTEXT"),
            "set security.protocol=PLAINTEXT",
        ),
        (
            "a wrong password",
            login("LOGINS", "PLAIN", "wrong"),
            "check sasl.username and sasl.password",
        ),
        (
            "a wrong SCRAM password",
            login("LOGINS", "SCRAM-SHA-512", "wrong"),
            "check sasl.username and sasl.password",
        ),
        (
            "a mechanism that is not enabled",
            Way {
                settings: [
                    secured.tls("BOTH").settings,
                    login("BOTH", "SCRAM-SHA-256", PASSWORD).settings,
                ]
                .concat(),
                listener: "BOTH",
            }
            .with("security.protocol", "SASL_SSL"),
            "not support SASL mechanism SCRAM-SHA-256, only PLAIN",
        ),
    ] {
        let told = secured.describe_group(&way, None).expect_err(what);
        assert!(told.contains(words) && !told.contains("wrong"), "{what}: {told}");
    }
    let expired = OAuthBearerTokenCallback::new(|| Ok(OAuthBearerToken::new("not.a.token", i64::MAX, "ann")));
    let told = secured
        .describe_group(&by_token(), Some(expired))
        .expect_err("a wrong token");
    assert!(
        told.contains("rejected the token of `ann`") && !told.contains("not.a.token"),
        "{told}"
    );
    for way in [
        secured.tls("TLS"),
        secured.mutual(),
        secured
            .tls("ELSEWHERE")
            .with("ssl.endpoint.identification.algorithm", ""),
    ] {
        assert_eq!(secured.describe_group(&way, None), Ok(()), "{}", way.listener);
    }
}

/// A wrong password is not retried: the application stops and reports what to check.
#[test]
fn an_application_with_a_wrong_password_ends_with_what_to_check() {
    let local = application(&login("LOGINS", "SCRAM-SHA-256", "wrong"));
    let told = wait_error(&local.start());
    assert!(
        told.contains("check sasl.username and sasl.password") && !told.contains("wrong"),
        "{told}"
    );
}
