//! What needs no database. The bookings themselves are tested under kills, in `tests/tests/crash/examples_beyond.rs`.

use ledger::Transfer;
use streams_app::prelude::*;
use streams_outbox::Database;

fn transfer(from: &str, to: &str, cents: i64) -> Transfer {
    Transfer {
        from: from.to_owned(),
        to: to.to_owned(),
        cents,
    }
}

#[test]
fn postings_balance_and_lock_accounts_in_one_order() {
    assert_eq!(transfer("ann", "bob", 5).postings(), Ok([("ann", -5), ("bob", 5)]));
    assert_eq!(transfer("bob", "ann", 5).postings(), Ok([("ann", 5), ("bob", -5)]));
}

#[test]
fn a_bad_transfer_is_rejected_but_an_outage_rejects_nothing() -> Result<(), BoxError> {
    let absent = Database::new("host=/no-such-folder user=ledger")?;
    let bookings = ledger::bookings(absent, "transfers", "entries", "rejected")?;
    let mut driver = App::new("ledger", bookings).test_driver()?;
    let transfers = TestInput::<String, Transfer>::of("transfers");
    transfers.pipe(&mut driver, "t-1", transfer("ann", "bob", 0), 0)?;
    transfers.pipe(&mut driver, "t-2", transfer("ann", "ann", 5), 0)?;
    let outage = transfers.pipe(&mut driver, "t-3", transfer("ann", "bob", 5), 0);
    assert!(outage.is_err_and(|error| error.to_string().contains("connecting to PostgreSQL")));
    let rejected = TestOutput::<String, String>::of("rejected").read_values_to_list(&mut driver)?;
    assert_eq!(rejected, ["the amount is not positive", "both accounts are the same"]);
    Ok(())
}
