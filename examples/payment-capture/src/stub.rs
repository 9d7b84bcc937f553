//! A stub payment provider.

use anyhow::Result;
use async_trait::async_trait;
use streams_outbox::{BlockingDatabase, Database, Provider, ProviderError};

use crate::Capture;

const CARD_LIMIT_CENTS: i64 = 100_000;

/// Declines amounts above 1,000.00, and never responds to the call that charges an amount ending in .99.
///
/// It records charges in the table `stub_charges` over a separate connection. Like a real provider's records, they
/// outlive the caller and are not part of its transactions.
#[derive(Debug)]
pub struct StubProvider(Database);

impl StubProvider {
    /// Creates the stub, and its table if that is missing.
    ///
    /// # Errors
    /// Fails if PostgreSQL returns an error.
    pub fn open(database: &Database) -> Result<Self> {
        let table = "select pg_advisory_xact_lock(hashtext('stub schema'));
            create table if not exists stub_charges (
                number bigint generated always as identity, idempotency_key text primary key, cents bigint not null,
                calls integer not null default 1)";
        BlockingDatabase::new(database.clone()).run(async |client| anyhow::Ok(client.batch_execute(table).await?))?;
        Ok(StubProvider(database.clone()))
    }

    /// Returns the charge's id, and whether this call created it.
    async fn charge(&self, idempotency_key: &str, cents: i64) -> Result<(String, bool)> {
        let charge = "insert into stub_charges (idempotency_key, cents) values ($1, $2) on conflict (idempotency_key) \
                      do update set calls = stub_charges.calls + 1 returning 'ch-' || number, calls = 1";
        let row = self
            .0
            .connect()
            .await?
            .query_one(charge, &[&idempotency_key, &cents])
            .await?;
        Ok((row.try_get(0)?, row.try_get(1)?))
    }
}

#[async_trait]
impl Provider for StubProvider {
    type Request = Capture;
    type Answer = String;

    async fn call(&self, idempotency_key: &str, request: &Capture) -> Result<String, ProviderError> {
        if !(1..=CARD_LIMIT_CENTS).contains(&request.cents) {
            return Err(ProviderError::Refused("outside the card's limits".to_owned()));
        }
        let charged = self.charge(idempotency_key, request.cents).await;
        let (charge_id, is_new) = charged.map_err(|error| ProviderError::Unknown(format!("{error:#}")))?;
        if is_new && request.cents % 100 == 99 {
            std::future::pending::<()>().await;
        }
        Ok(charge_id)
    }
}
