//! Retention deletes input while the application is down.

use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, stop, wait_error};

use super::{cut_partition, finish, offsets_of, printed, send, start_with_printed, totals};
use crate::cases::counting;

#[test]
fn deleted_input_stops_a_count_until_one_setting_names_all_of_it() {
    let app = counting("gaps", 2);
    send(&app, 0, &["a"]);
    send(&app, 1, &["b"]);
    finish(&app, &app.start(), 2);
    send(&app, 0, &["a"; 4]);
    send(&app, 1, &["b"; 4]);
    cut_partition(&app, 0, 3);
    cut_partition(&app, 1, 4);
    let error = wait_error(&app.start());
    let setting = format!("allow.lost.input={0}:0:3,{0}:1:4", app.name("in"));
    assert_eq!(printed(&error, "allow.lost.input"), setting);
    assert_eq!(totals(&app), "a=1 b=1");

    let streams = start_with_printed(&app, &error, "allow.lost.input");
    app.wait_lag_0(&streams, "in");
    stop(&streams);
    assert_eq!(totals(&app), "a=3 b=2");

    send(&app, 0, &["a"; 2]);
    cut_partition(&app, 0, 6);
    let (key, value) = setting.split_once('=').unwrap();
    let app = app.with(key, value);
    let error = wait_error(&app.start());
    assert!(error.contains("offsets 5 to 5 of"), "{error}");
}

#[test]
fn deleted_input_is_noticed_in_a_partition_that_was_empty() {
    for order in ["event_time", "arrival"] {
        let app = counting("gaps-empty", 2).with("processing.order", order);
        send(&app, 0, &["a"]);
        let streams = app.start_running();
        wait_until("an offset of each partition", LIMIT, || Ok(offsets_of(&app).len() == 2)).unwrap();
        stop(&streams);
        send(&app, 1, &["b"; 3]);
        cut_partition(&app, 1, 2);
        let error = wait_error(&app.start());
        assert!(error.contains("offsets 0 to 1 of"), "{error}");
    }
}
