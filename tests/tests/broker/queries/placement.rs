//! Two instances with rows that are not in the partition that their key hashes to.

use streams_dsl::prelude::*;
use streams_dsl::queries::HostInfo;
use streams_http::{Security, StateServer, StoresClient};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::local::{LIMIT, Local, stop};

use super::{KEYS, key};

struct ByMonth;

impl Processor<String, String, String, String> for ByMonth {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, String>,
        record: Record<'_, String, String>,
    ) -> Result<(), BoxError> {
        for store in ["months", "declared"] {
            let key = format!("{}|12", record.key);
            cx.key_value_store(store)?.put(cx, &key, Some(1_i64), record)?;
        }
        Ok(())
    }
}

fn free_port() -> u16 {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    listener.local_addr().unwrap().port()
}

#[test]
fn an_existing_row_is_never_reported_as_absent() {
    let app = Local::new("query-placement", &[("in", 4), ("foreign", 4)], |builder, names| {
        builder.add_state_store(Stores::key_value::<String, i64>("months"));
        let declared = Stores::key_value::<String, i64>("declared");
        builder.add_state_store(declared.partitioned_by(|key| key.split(|byte| *byte == b'|').next()));
        let input = builder.stream::<String, String>(names.of("in"));
        let _ = input.process_with(|| ByMonth, Connect::stores(["months", "declared"]));
        let foreign = builder.stream::<String, String>(names.of("foreign"));
        foreign.group_by_key().count("counts");
    });
    let app = app.with("streams.heartbeat.max.ms", "500").configured(|config| {
        let port = config.state_dir.file_name().unwrap().to_str().unwrap().to_owned();
        config.application_server(format!("127.0.0.1:{port}"))
    });
    let instances = [(); 2].map(|()| {
        let port = free_port();
        let streams = app.instance_at(&app.state.path().join(port.to_string()));
        let server = StateServer::of(&streams).listen_on_loopback(port).unwrap();
        streams.start().unwrap();
        (streams, server)
    });
    let record = |number| NewRecord::new(key(number), "x");
    app.kafka().produce(app.name("in"), (0..KEYS).map(record)).unwrap();
    // A producer with a custom partitioner.
    let placed = (0..KEYS).map(|number| record(number).partition(i32::try_from(number % 4).unwrap()));
    app.kafka().produce(app.name("foreign"), placed).unwrap();
    let store = |at: usize, name: &str| instances[at].0.store::<String, i64>(name).unwrap();
    wait_until("each instance to have a part of the rows", LIMIT, || {
        let rows = |at, name| store(at, name).all().map_or(0, |rows| rows.flatten().count());
        let split = |name| rows(0, name) > 0 && rows(1, name) > 0 && rows(0, name) + rows(1, name) == 40;
        Ok(split("months") && split("counts"))
    })
    .unwrap();

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.unwrap();
    let seed = HostInfo::new("127.0.0.1", instances[0].1.address().port());
    let client = StoresClient::new([seed], &Security::default()).unwrap();
    for number in 0..KEYS {
        let month = format!("{}|12", key(number));
        for (name, key) in [("months", &month), ("declared", &month), ("counts", &key(number))] {
            let remote = runtime.block_on(client.store::<String, i64>(name).get(key)).unwrap();
            assert!(remote.result.is_some(), "{name} {key}");
            wait_until("one instance to return the row", LIMIT, || {
                let local = [0, 1].map(|at| store(at, name).get(key));
                assert!(
                    local.iter().flatten().all(|answer| answer.result.is_some()),
                    "{name} {key}"
                );
                Ok(local.iter().flatten().count() == 1)
            })
            .unwrap();
        }
    }

    let absent = "absent|12".to_owned();
    let remote = runtime.block_on(client.store::<String, i64>("months").get(&absent));
    assert_eq!(remote.unwrap().result, None);
    let explained = wait_until("an error with the remedies", LIMIT, || {
        let errors = [0, 1].map(|at| store(at, "months").get(&absent).unwrap_err());
        Ok(errors.iter().any(|error| error.to_string().contains("partitioned_by")))
    });
    explained.unwrap();
    let declared = || Ok((0..2).any(|at| store(at, "declared").get(&absent).is_ok_and(|it| it.result.is_none())));
    wait_until("the owner of the declared partition to answer", LIMIT, declared).unwrap();
    instances.iter().for_each(|(streams, _)| stop(streams));
}
