//! Tests the settings that affect how a topology is built.

use streams_core::topology::{check_config, store_names, store_spec};
use streams_dsl::{
    Consumed, DriverOptions, DslStore, DslStoreFormat, Grouped, HOUR, Headers, JoinWindows, Materialized, Optimization,
    SessionWindows, StreamJoined, StreamsBuilder, StreamsConfig, Suppressed, TimeWindows, Topology, TopologyConfig,
    TopologyError, TopologyTestDriver,
};

fn settings(pairs: &[(&str, &str)]) -> StreamsConfig {
    let needed = [
        ("application.id", "app"),
        ("bootstrap.servers", "localhost:9092"),
        ("state.dir", "state"),
    ];
    StreamsConfig::from_properties(needed.iter().chain(pairs).copied()).unwrap()
}

fn config(key: &str, value: &str) -> TopologyConfig {
    TopologyConfig::of(&settings(&[(key, value)]))
}

#[test]
fn optimization_is_none_all_or_a_list() {
    let of = |value| config("topology.optimization", value).optimization;
    assert_eq!(of("none"), Optimization::default());
    assert_eq!(of("all"), Optimization::ALL);
    let two = Optimization {
        single_store_self_join: false,
        ..Optimization::ALL
    };
    assert_eq!(of("reuse.ktable.source.topics, merge.repartition.topics"), two);
    assert_eq!(two.to_string(), "reuse.ktable.source.topics,merge.repartition.topics");
    for (wrong, part) in [
        ("some", "use none, all, reuse"),
        (
            "all,single.store.self.join",
            "`all` cannot be combined with other values",
        ),
    ] {
        let pairs = [
            ("application.id", "app"),
            ("bootstrap.servers", "b:9092"),
            ("topology.optimization", wrong),
        ];
        let error = StreamsConfig::from_properties(pairs).unwrap_err().to_string();
        assert!(error.contains(part), "{error}");
    }
}

#[test]
fn a_setting_that_the_topology_was_built_without_is_told() {
    let builder = StreamsBuilder::new();
    builder.table::<String, i64>("in").to_stream().to("out");
    let asked = settings(&[("topology.optimization", "all"), ("dsl.store.format", "headers")]);
    let error = check_config(&builder.build().unwrap(), &asked).unwrap_err();
    assert_eq!(
        error.to_string(),
        "the topology was built without topology.optimization, dsl.store.format, which the configuration sets; build it with \
         `build_with(&TopologyConfig::of(&config))`, or remove the setting"
    );
    let topology = builder.build_with(&TopologyConfig::of(&asked)).unwrap();
    assert_eq!(check_config(&topology, &asked), Ok(()));
    // An option set only in code is not a conflict, and a manually built topology has no build options.
    assert_eq!(check_config(&topology, &settings(&[])), Ok(()));
    assert_eq!(check_config(&Topology::new(), &asked), Ok(()));
}

#[test]
fn stores_that_do_not_say_where_are_where_the_settings_say() {
    let builder = StreamsBuilder::new();
    let stream = builder.stream::<String, i64>("in");
    let grouped = stream.group_by_key();
    grouped.count("open");
    grouped.reduce(|_, new, sum| sum + new, Materialized::named("disk").on_disk());
    grouped
        .windowed_by(TimeWindows::of(HOUR).grace(std::time::Duration::ZERO))
        .count("window");
    grouped
        .windowed_by(SessionWindows::of(HOUR).grace(std::time::Duration::ZERO))
        .count("session");
    let versions = Materialized::named("versions").versioned(HOUR);
    builder.table_with::<String, i64>("table", Consumed::default(), versions);
    builder.global_table_with::<String, i64>("global", Consumed::default(), "everywhere");
    let join = |named: StreamJoined<String, i64, i64>| {
        let _ = stream.left_join_with(
            &builder.stream("other"),
            |_, left, _: Option<&i64>| *left,
            JoinWindows::of(HOUR).grace(std::time::Duration::ZERO),
            named,
        );
    };
    join(StreamJoined::named("j").store_named("j"));
    join(StreamJoined::named("k").store_named("k").on_disk());
    builder.add_state_store(streams_dsl::Stores::key_value::<String, i64>("mine"));
    stream.process_with(|| Nothing, streams_dsl::Connect::stores(["mine"]));

    let persistent = |config: &TopologyConfig| {
        let topology = builder.build_with(config).unwrap();
        let on_disk = store_names(&topology).filter(|name| store_spec(&topology, name).unwrap().persistent);
        on_disk.map(|name| name.to_string()).collect::<Vec<_>>()
    };
    for (key, value) in [
        ("default.dsl.store", "in_memory"),
        (
            "dsl.store.suppliers.class",
            "org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers",
        ),
    ] {
        let config = config(key, value);
        assert_eq!(config.store, DslStore::InMemory);
        let stay = [
            "disk",
            "k-left-shared-join-store",
            "k-outer-other-join-store",
            "k-this-join-store",
            "mine",
            "versions",
        ];
        assert_eq!(persistent(&config), stay);
    }
    assert_eq!(persistent(&TopologyConfig::default()).len(), 13);
}

struct Nothing;

impl streams_dsl::Processor<String, i64, String, i64> for Nothing {
    fn process(
        &mut self,
        _: &mut streams_dsl::ProcessorContext<'_, String, i64>,
        _: streams_dsl::Record<'_, String, i64>,
    ) -> Result<(), streams_dsl::BoxError> {
        Ok(())
    }
}

#[test]
fn every_generated_name_is_told_and_named_ones_are_not() {
    let build = |named: bool| {
        let builder = StreamsBuilder::new();
        let stream = builder.stream::<String, i64>("in").select_key(|key, _| key.clone());
        let (grouped, stored, suppressed) = match named {
            true => (
                Grouped::named("by-key"),
                Materialized::named("counts"),
                Suppressed::until_window_closes().with_name("last"),
            ),
            false => (
                Grouped::default(),
                Materialized::unnamed(),
                Suppressed::until_window_closes(),
            ),
        };
        let windows = stream
            .group_by_key_with(grouped)
            .windowed_by(TimeWindows::of(HOUR).grace(std::time::Duration::ZERO));
        let _ = windows.count(stored).suppress(suppressed).to_stream();
        let joined = match named {
            true => StreamJoined::named("join").store_named("join"),
            false => StreamJoined::default(),
        };
        let other = builder.stream::<String, i64>("other");
        let _ = stream.join_with(
            &other,
            |_, left, right| left + right,
            JoinWindows::of(HOUR).grace(std::time::Duration::ZERO),
            joined,
        );
        builder.build_with(&config("ensure.explicit.internal.resource.naming", "true"))
    };
    assert!(build(true).is_ok(), "{:?}", build(true).err());
    let Err(TopologyError::Several(findings)) = build(false) else {
        panic!("generated names are found")
    };
    let found: Vec<String> = findings.iter().map(ToString::to_string).collect();
    let names = [
        "store `KSTREAM-AGGREGATE-STATE-STORE-0000000002`",
        "store `KSTREAM-JOINOTHER-0000000017-store`",
        "store `KSTREAM-JOINTHIS-0000000016-store`",
        "store `KTABLE-SUPPRESS-STATE-STORE-0000000008`",
        "repartition topic `KSTREAM-AGGREGATE-STATE-STORE-0000000002-repartition`",
        "repartition topic `KSTREAM-KEY-SELECT-0000000001-repartition`",
    ];
    for name in names {
        assert!(
            found.iter().any(|found| found.starts_with(name)),
            "{name} is not in {found:#?}"
        );
    }
    assert_eq!(found.len(), names.len(), "{found:#?}");
    assert!(
        found[0].ends_with("(ensure.explicit.internal.resource.naming)"),
        "{}",
        found[0]
    );
}

/// As observed in Kafka Streams 4.4, including for sessions: puts have no headers, and deletes have those of their
/// record.
#[test]
fn with_headers_the_tombstones_of_changelogs_carry_them() {
    let build = |format: DslStoreFormat| {
        let builder = StreamsBuilder::new();
        builder.table_with::<String, String>("in1", Consumed::default(), Materialized::named("t"));
        let grouped = builder.stream::<String, String>("in2").group_by_key();
        grouped
            .windowed_by(SessionWindows::of(HOUR).grace(std::time::Duration::ZERO))
            .count("sessions");
        let config = TopologyConfig {
            store_format: format,
            ..TopologyConfig::default()
        };
        TopologyTestDriver::new(&builder.build_with(&config).unwrap(), DriverOptions::default()).unwrap()
    };
    let logged = |format: DslStoreFormat| {
        let mut driver = build(format);
        for (topic, value, time, header) in [
            ("in1", Some("1"), 5, "put"),
            ("in1", None, 6, "delete"),
            ("in2", Some("1"), 5, "first"),
            ("in2", Some("2"), 8, "second"),
        ] {
            let mut headers = Headers::default();
            headers.add(header, Some(b"x"));
            driver
                .pipe(topic, Some(b"k"), value.map(str::as_bytes), time, &headers)
                .unwrap();
        }
        let mut logged = Vec::new();
        for topic in ["app-t-changelog", "app-sessions-changelog"] {
            while let Some(record) = driver.read_record(topic) {
                let headers: Vec<String> = record.headers.iter().map(|header| header.key.to_string()).collect();
                logged.push((record.value.is_some(), headers.concat()));
            }
        }
        logged
    };
    let plain = [(true, ""), (false, ""), (true, ""), (false, ""), (true, "")];
    let own = |rows: [(bool, &str); 5]| rows.map(|(value, headers)| (value, headers.to_owned()));
    assert_eq!(logged(DslStoreFormat::Default), own(plain));
    let headers = [(true, ""), (false, "delete"), (true, ""), (false, "second"), (true, "")];
    assert_eq!(logged(DslStoreFormat::Headers), own(headers));
}
