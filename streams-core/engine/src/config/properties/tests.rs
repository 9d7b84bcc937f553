use std::ffi::OsString;

use super::Properties;
use crate::config;
use crate::config::{ClientIds, StreamsConfig};

fn pairs(contents: &[u8]) -> Vec<String> {
    let properties = Properties::new().file("f", contents).unwrap();
    let shown = properties.0.iter().map(|it| format!("{}|{}", it.key, it.value));
    shown.collect()
}

fn config() -> StreamsConfig {
    StreamsConfig::new("app", "localhost:9092").state_dir("state")
}

fn owned(variables: &[(&str, &str)]) -> Vec<(String, String)> {
    let owned = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
    variables.iter().map(owned).collect()
}

#[test]
fn files_follow_the_rules_of_java() {
    for (text, expected) in [
        ("a=1\nb:2\nc 3\n\td \u{c}= 4 ", &["a|1", "b|2", "c|3", "d|4 "][..]),
        ("a = = 1\nb : x=y\nc.d\ne.f=", &["a|= 1", "b|x=y", "c.d|", "e.f|"]),
        ("debug=", &["debug|"]),
        ("# c \\\na=1 # kept\n  ! c\n\n", &["a|1 # kept"]),
        ("a=1, \\\r\n   2, \\\r #3\rb=4", &["a|1, 2, #3", "b|4"]),
        ("a=1\\\\\nb=2\\\\\\\n 3", &["a|1\\", "b|2\\3"]),
        ("a=1\\\n\nb=2\\", &["a|1", "b|2"]),
        ("a\\:\\=\\ b=host\\:1\\t\\n\\z", &["a:= b|host:1\t\nz"]),
        ("a=\\u00e9\\uD83D\\uDE00\\u00\\\n  41é", &["a|é😀Aé"]),
    ] {
        assert_eq!(pairs(text.as_bytes()), expected, "{text:?}");
    }
}

#[test]
fn the_usual_encodings_give_the_same_settings() {
    let text = "\u{feff}a=é\r\n";
    let little: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let big: Vec<u8> = text.encode_utf16().flat_map(u16::to_be_bytes).collect();
    for contents in [text.as_bytes(), "a=é".as_bytes(), b"a=\xe9", &little, &big] {
        assert_eq!(pairs(contents), ["a|é"]);
    }
}

#[test]
fn a_malformed_line_is_named_but_not_quoted() {
    for line in ["MIIEsecret", "MIIEsecret==", "a=C:\\users\\secret", "a=secret\\uD83D"] {
        let text = format!("a=1\\\n2\n{line}");
        let error = Properties::new().file("f", text.as_bytes()).unwrap_err().to_string();
        assert!(error.contains("f, line 3: ") && !error.contains("secret"), "{error}");
    }
}

#[test]
fn a_file_with_a_continued_login_and_registry_settings_is_accepted() {
    let file = b"security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n\
        sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\\n  \
        username=\"ann\" \\\n  password=\"a/b+c\";\n\
        schema.registry.url=https://registry\nbasic.auth.user.info=key:secret\nbearer.auth.token=secret";
    let properties = Properties::new().file("f", file).unwrap();
    assert_eq!(properties.get("schema.registry.url"), Some("https://registry"));
    let config = config().with(&properties).unwrap();
    let admin = config.admin_properties(&ClientIds::new(&config, "p"));
    assert!(admin.contains(&("sasl.password".to_owned(), "a/b+c".to_owned())));
    let warnings = config.validate().unwrap();
    assert_eq!(warnings.len(), 3);
    assert!(!format!("{warnings:?} {properties:?} {admin:?}").contains("secret"));
}

#[test]
fn sources_are_validated_together_and_errors_name_them() {
    let file = b"security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=ann\npoll.ms=soon";
    let file = Properties::new().file("f", file).unwrap();
    let error = config().with(&file).unwrap_err().to_string();
    assert!(
        error.contains("(from f, line 4)") && error.contains("sasl.password"),
        "{error}"
    );
    let both = file.env([("STREAMS_SASL_PASSWORD", "x"), ("STREAMS_POLL_MS", "7")]);
    assert_eq!(config().with(&both.unwrap()).unwrap().poll_ms, 7);
}

#[test]
fn variables_of_kubernetes_services_are_ignored() {
    for service in [
        "STREAMS",
        "STREAMS_BILLING",
        "STREAMS_TOPIC_UI",
        "STREAMS_SERVICE",
        "STREAMS_PORT_80",
    ] {
        let links = owned(&[
            ("SERVICE_HOST", "fd00::1"),
            ("SERVICE_PORT", "9404"),
            ("SERVICE_PORT_HTTP_METRICS", "9404"),
            ("PORT", "tcp://10.0.0.1:9404"),
            ("PORT_9404_TCP", "tcp://10.0.0.1:9404"),
            ("PORT_53_UDP_PROTO", "udp"),
            ("PORT_9404_SCTP_PORT", "9404"),
            ("PORT_9404_TCP_ADDR", "10.0.0.1"),
        ]);
        let links = links
            .into_iter()
            .map(|(name, value)| (format!("{service}_{name}"), value));
        assert_eq!(config().with_env(links).unwrap(), config(), "{service}");
    }
}

#[test]
fn a_wrong_variable_is_named() {
    for (name, value) in [
        ("STREAMS_NUM_STREAM_THREAD", "2"),
        ("STREAMS_NUM_STREAM_THREADS", "0"),
        ("STREAMS_PORT", "8080"),
    ] {
        let error = config().with_env(owned(&[(name, value)])).unwrap_err().to_string();
        assert!(error.contains(&format!("(from {name})")), "{error}");
    }
    let config = config().with_env(owned(&[("STREAMS_TOPIC_IN", "orders")])).unwrap();
    assert!(config.validate().unwrap()[0].message.contains("STREAMS_TOPIC_IN"));
    assert!(config::topic_configs(&config).is_empty());
}

#[test]
fn only_settings_must_be_utf8() {
    use std::os::unix::ffi::OsStringExt as _;
    let bytes = || OsString::from_vec(vec![0xff]);
    let others = Properties::new().env([("OTHER".into(), bytes()), (bytes(), bytes())]);
    assert_eq!(others.unwrap(), Properties::new());
    let error = Properties::new().env([("STREAMS_STATE_DIR", bytes())]).unwrap_err();
    assert!(
        error
            .to_string()
            .contains("STREAMS_STATE_DIR: the value is not valid UTF-8")
    );
}
