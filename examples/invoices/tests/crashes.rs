//! Compares the outputs after crashes with those of an undisturbed run.

use streams_testkit::{CrashTest, CrashTestError};

#[test]
fn crashes_change_no_invoice() -> Result<(), CrashTestError> {
    CrashTest::new(invoices::app(), "events.jsonl").simulate(0..6)
}
