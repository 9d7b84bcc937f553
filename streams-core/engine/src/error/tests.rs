use super::*;

#[test]
fn authorization_error_identifies_the_permission() {
    for (code, permission) in [
        ("TOPIC_AUTHORIZATION_FAILED", "Describe, Read and Write on the topic"),
        ("GROUP_AUTHORIZATION_FAILED", "Read on the consumer group"),
        (
            "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
            "Write and Describe on the transactional ids",
        ),
        ("CLUSTER_AUTHORIZATION_FAILED", "IdempotentWrite on the cluster"),
    ] {
        let (what, code) = ("Commit".to_owned(), code.to_owned());
        let message = "refused".to_owned();
        let text = Error::Kafka { what, code, message }.to_string();
        assert!(text.contains(permission), "{text}");
    }
    let text = Error::Produce {
        topic_partition: TopicPartition::new("out", 1),
        code: "TOPIC_AUTHORIZATION_FAILED".to_owned(),
        message: "refused".to_owned(),
    }
    .to_string();
    assert!(text.contains("out-1") && text.contains("; grant Write"), "{text}");
}

#[test]
fn a_permission_that_is_named_already_is_not_named_twice() {
    let text = Error::Kafka {
        what: "Commit".to_owned(),
        code: "TOPIC_AUTHORIZATION_FAILED".to_owned(),
        message: "creating topic t: refused; grant Create on the topic".to_owned(),
    }
    .to_string();
    assert_eq!(text.matches("grant").count(), 1, "{text}");
}
