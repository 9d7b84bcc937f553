//! The repartition topics of a cogroup.

use streams_core::topology::repartition_topic_names;
use streams_dsl::prelude::*;
use streams_dsl::testing::{at, run};

fn by_item(builder: &StreamsBuilder, topic: &str) -> KGroupedStream<String, String> {
    builder.stream::<String, String>(topic).group_by(|_, item| item.clone())
}

fn stock(bought: &KGroupedStream<String, String>, sold: &KGroupedStream<String, String>) -> KTable<String, i64> {
    let both = bought
        .cogroup(|_, _, stock: i64| stock + 1)
        .cogroup(sold, |_, _, stock| stock - 1);
    both.aggregate(|| 0, "stock")
}

fn topics(builder: &StreamsBuilder, optimization: Optimization) -> Vec<String> {
    let config = TopologyConfig {
        optimization,
        ..TopologyConfig::default()
    };
    let topology = builder.build_with(&config).unwrap();
    let mut topics = Vec::from_iter(repartition_topic_names(&topology).map(ToString::to_string));
    topics.sort();
    topics
}

fn merging() -> Optimization {
    Optimization {
        merge_repartition_topics: true,
        ..Optimization::default()
    }
}

#[test]
fn two_rekeyed_inputs_are_aggregated() {
    run(|b| stock(&by_item(b, "bought"), &by_item(b, "sold")).values().to("out"))
        .pipe("bought", [("ann", "tea", at(0)), ("bob", "tea", at(1))])
        .pipe("sold", [("eve", "tea", at(2))])
        .gives("out", [("tea", 1, at(0)), ("tea", 2, at(1)), ("tea", 1, at(2))]);
}

#[test]
fn a_further_topic_has_the_position_of_its_input() {
    let builder = StreamsBuilder::new();
    stock(&by_item(&builder, "bought"), &by_item(&builder, "sold"));
    for optimization in [Optimization::default(), merging()] {
        assert_eq!(
            topics(&builder, optimization),
            ["stock-1-repartition", "stock-repartition"]
        );
    }
}

#[test]
fn the_only_topic_keeps_the_name_of_the_store() {
    let builder = StreamsBuilder::new();
    stock(&builder.stream("bought").group_by_key(), &by_item(&builder, "sold"));
    assert_eq!(topics(&builder, Optimization::default()), ["stock-repartition"]);
}

#[test]
fn a_topic_that_is_merged_away_renames_no_other() {
    let builder = StreamsBuilder::new();
    let bought = by_item(&builder, "bought");
    bought.count("purchases");
    stock(&bought, &by_item(&builder, "sold"));
    assert_eq!(
        topics(&builder, merging()),
        ["purchases-repartition", "stock-repartition"]
    );
}
