//! What the compiler and `Debug` report about streams and tables.

use streams_dsl::prelude::*;

#[test]
fn debug_needs_no_debug_of_the_values() {
    struct Opaque;
    let builder = StreamsBuilder::new();
    let stream = builder
        .stream::<String, i64>("in")
        .map_values(|_, _| Opaque)
        .named("hide");
    assert_eq!(format!("{stream:?}"), r#"KStream<String, Opaque> { node: "hide", .. }"#);
    assert_eq!(
        format!("{:?}", stream.split()),
        "BranchedKStream<String, Opaque> { .. }"
    );
}

#[test]
#[deny(unused_must_use, unfulfilled_lint_expectations)]
fn only_steps_without_an_effect_must_be_used() {
    let builder = StreamsBuilder::new();
    let stream = builder.stream::<String, i64>("in");
    #[expect(unused_must_use)]
    stream.filter(|_, value| *value > 0);
    stream.peek(|_, _| {});
    stream.split().branch("discarded", |_, value| *value < 0);
    stream.group_by_key().count("queried");
    builder.build().unwrap();
}
