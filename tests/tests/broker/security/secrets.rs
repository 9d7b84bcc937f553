//! No secret is in `Debug` or in the log, whatever its level.

use streams_dsl::{KafkaStreams, StreamsBuilder};
use streams_testkit::{ChildApp, is_child_of_test};
use streams_tests::local::{LIMIT, wait_running};
use streams_tests::unique;

use super::*;

const CHILD: &str = "security::secrets::talkative";

#[test]
fn most_verbose_log_contains_no_passwords_keys_or_tokens() {
    let secured = secured();
    let input = unique("quiet");
    secured.kafka.create_topic(&input, 1, &[]).unwrap();
    let token = unsecured_token("ann", 3_600);
    let ways = [
        secured.mutual(),
        login("LOGINS", "PLAIN", PASSWORD),
        login("LOGINS", "SCRAM-SHA-256", PASSWORD),
        by_token(),
    ];
    let settings = ways.map(|way| {
        let address = secured.address(&way);
        way.with("bootstrap.servers", &address)
            .with("application.id", &unique("quiet"))
            .with("debug", "all")
            .settings
    });
    let orders = serde_json::to_string(&(&input, &token.value, token.lifetime_ms, &settings)).unwrap();
    let mut child = ChildApp::this_test(CHILD)
        .unwrap()
        .env("ORDERS", orders)
        .start()
        .unwrap();
    let exit = child.wait(4 * LIMIT).unwrap();
    let log = child.lines().join("\n");
    assert!(exit.is_success(), "{log}");
    assert!(
        log.contains("librdkafka") && log.contains("SASL") && log.contains("<hidden>"),
        "{log}"
    );
    let (_, key) = settings[0]
        .iter()
        .find(|(name, _)| *name == "ssl.keystore.key")
        .unwrap();
    for secret in [PASSWORD, "of the key", &token.value, key.lines().nth(1).unwrap()] {
        assert_eq!(log.lines().find(|line| line.contains(secret)), None);
    }
}

#[test]
#[ignore = "run by most_verbose_log_contains_no_passwords_keys_or_tokens"]
fn talkative() {
    if !is_child_of_test(CHILD) {
        return;
    }
    tracing_subscriber::fmt().with_env_filter("trace").init();
    let (input, token, lifetime_ms, ways): (String, String, i64, Vec<Vec<(String, String)>>) =
        serde_json::from_str(&std::env::var("ORDERS").unwrap()).unwrap();
    for settings in ways {
        let state = tempfile::tempdir().unwrap();
        let token = OAuthBearerToken::new(&*token, lifetime_ms, "ann");
        let config = StreamsConfig::from_properties(settings)
            .unwrap()
            .state_dir(state.path());
        println!("{config:?} {token:?}");
        let builder = StreamsBuilder::new();
        builder.stream::<String, String>(&input).for_each(|_, _| ());
        let config = config.oauthbearer_token(move || Ok(token.clone()));
        let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
        streams.start().unwrap();
        wait_running(&streams);
        stop(&streams);
    }
}

#[test]
fn config_errors_omit_secret_values() {
    for key in [
        "sasl.jaas.config",
        "sasl.pasword",
        "ssl.truststore.password",
        "producer.ssl.keystore.key",
    ] {
        let config = StreamsConfig::new("quiet", "localhost:9092").property(key, "hunter2 password=hunter2");
        let told = format!("{config:?} {:?}", config.as_ref().map(StreamsConfig::validate));
        assert!(told.contains(key) && !told.contains(PASSWORD), "{told}");
    }
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "# wrapped by an editor\nsasl.password=\nhunter2").unwrap();
    let told = streams_cli::ask(["lag", "--config", file.path().to_str().unwrap()], None).err;
    assert!(told.contains("line 3") && !told.contains(PASSWORD), "{told}");
}
