//! The topology on the test driver, with scripted provider responses.

use std::sync::atomic::{AtomicBool, Ordering};

use payment_capture::{Capture, Outcome};
use streams_app::prelude::*;
use streams_outbox::{CallError, ProviderError};

#[test]
fn a_timeout_is_tried_again_under_its_key_while_others_go_on() -> Result<(), BoxError> {
    let answers = AtomicBool::new(false);
    let topology = payment_capture::topology("captures", "results", move |id, _| match id {
        "slow" if !answers.swap(true, Ordering::Relaxed) => Err(CallError::Unknown {
            tries: 1,
            last: ProviderError::Unknown("no answer".to_owned()),
        }),
        "poor" => Err(CallError::Refused("no funds".to_owned())),
        "reused" => Err(CallError::KeyReused(id.to_owned())),
        _ => Ok(format!("charge of {id}")),
    })?;
    let mut driver = App::new("payment-capture", topology).test_driver()?;
    for id in ["slow", "poor", "reused"] {
        TestInput::<String, Capture>::of("captures").pipe(&mut driver, id, Capture { cents: 5 }, 0)?;
    }
    let results = TestOutput::<String, Outcome>::of("results");
    assert_eq!(
        results.read_values_to_list(&mut driver)?,
        [Outcome::Declined("no funds".to_owned()), Outcome::Conflict]
    );
    driver.advance_wall_clock_time(SECOND)?;
    assert_eq!(
        results.read_values_to_list(&mut driver)?,
        [Outcome::Captured("charge of slow".to_owned())]
    );
    Ok(())
}
