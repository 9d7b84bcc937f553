//! Generated input, and the expected output computed without streams.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::Decision;

/// A record's topic name suffix, key and value.
pub type Sent = (&'static str, String, Value);

/// Generates the given number of payments and of logins from `start_ms` (since the Unix epoch), in arrival order.
/// Records are up to three minutes late, and every fifth payment is duplicated.
#[must_use]
pub fn records(payments: i64, start_ms: i64) -> Vec<Sent> {
    let mut sent = Vec::new();
    for n in 0..payments {
        let at_ms = start_ms + n * 30_000;
        let country = |every: i64| if n % every == 0 { "BR" } else { "NO" };
        let login = json!({ "country": country(13), "at_ms": at_ms + n * 7_919 % 180_000 });
        sent.push(("logins", format!("account-{}", n * 3 % 7), login));
        let at_ms = at_ms + n * 104_729 % 180_000;
        let payment = json!({ "id": format!("p{n}"), "cents": 100 + n, "country": country(11), "at_ms": at_ms });
        let times = if n % 5 == 0 { 2 } else { 1 };
        sent.extend(std::iter::repeat_n(
            ("payments", format!("account-{}", n % 7), payment),
            times,
        ));
    }
    sent
}

/// Returns the expected decisions, sorted, by comparing each payment with each login.
///
/// # Errors
/// Fails if a value does not have its topic's type.
pub fn batch(sent: &[Sent]) -> serde_json::Result<Vec<Decision>> {
    let (mut payments, mut logins) = (Vec::<(_, crate::Payment)>::new(), Vec::<(_, crate::Login)>::new());
    for (topic, account, value) in sent {
        match *topic {
            "payments" => payments.push((account, serde_json::from_value(value.clone())?)),
            _ => logins.push((account, serde_json::from_value(value.clone())?)),
        }
    }
    let mut decisions = BTreeSet::new();
    for (account, payment) in payments {
        let mut recent = logins
            .iter()
            .filter(|(_, login)| (0..=600_000).contains(&(payment.at_ms - login.at_ms)));
        if recent.any(|(of, login)| *of == account && login.country != payment.country) {
            let id = format!("two-countries/{account}/{}", payment.id);
            decisions.insert(Decision {
                id,
                cents: payment.cents,
            });
        }
    }
    Ok(decisions.into_iter().collect())
}
