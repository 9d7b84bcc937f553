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
