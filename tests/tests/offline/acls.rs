//! The permissions that `streams describe --acls` prints for the history topic of rolling deploys.

use streams_dsl::GroupProtocol;
use streams_dsl::prelude::*;

/// Returns the number of printed grants on the application's topic prefix.
fn prefix_grants(has_store: bool, protocol: GroupProtocol, flags: &str) -> usize {
    let builder = StreamsBuilder::new();
    let input = builder.stream::<String, String>("in");
    input.to("out");
    if has_store {
        input.group_by_key().count("counts").to_stream().to("totals");
    }
    let config = StreamsConfig::new("app", "localhost:9092").group_protocol(protocol);
    let arguments = flags.split_whitespace().chain(["describe", "--acls"]);
    let printed = streams_cli::ask(arguments, Some((&config, &builder.build().unwrap())));
    assert_eq!(printed.exit_code, 0, "{printed:?}");
    let grant = "--topic app- --resource-pattern-type prefixed";
    printed.out.matches(grant).count()
}

#[test]
fn rolling_deploys_need_the_topic_prefix_even_without_other_internal_topics() {
    assert_eq!(prefix_grants(false, GroupProtocol::Auto, "--rolling-deploys"), 1);
    assert_eq!(prefix_grants(true, GroupProtocol::Auto, "--rolling-deploys"), 1);
    assert_eq!(prefix_grants(false, GroupProtocol::Streams, "--rolling-deploys"), 0);
    assert_eq!(prefix_grants(false, GroupProtocol::Auto, ""), 0);
}
