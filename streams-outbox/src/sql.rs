//! Runs statements without naming them.
//!
//! The driver normally prepares a named statement and then executes it, in two round trips. A pooler in transaction mode
//! may send those to different server connections.

use tokio_postgres::types::{ToSql, Type};
use tokio_postgres::{Error, GenericClient, Row};

/// A Rust type that always has the same SQL type, which an unnamed statement must declare.
pub(crate) trait SqlType: ToSql + Sync {
    const TYPE: Type;
}

macro_rules! sql_types {
    ($($type:ty => $name:ident,)*) => {$(
        impl SqlType for $type {
            const TYPE: Type = Type::$name;
        }
    )*};
}

sql_types! {
    i32 => INT4, i64 => INT8, &str => TEXT, String => TEXT, &[u8] => BYTEA, Vec<u8> => BYTEA,
    Vec<i64> => INT8_ARRAY, Vec<&str> => TEXT_ARRAY, Vec<Option<&[u8]>> => BYTEA_ARRAY,
}

impl<T: SqlType> SqlType for Option<T> {
    const TYPE: Type = T::TYPE;
}

pub(crate) trait Parameter: Sync {
    fn typed(&self) -> (&(dyn ToSql + Sync), Type);
}

impl<T: SqlType> Parameter for T {
    fn typed(&self) -> (&(dyn ToSql + Sync), Type) {
        (self, T::TYPE)
    }
}

fn typed<'a>(parameters: &[&'a dyn Parameter]) -> Vec<(&'a (dyn ToSql + Sync), Type)> {
    parameters.iter().map(|parameter| (*parameter).typed()).collect()
}

/// Returns the number of affected rows.
pub(crate) async fn execute(
    client: &impl GenericClient,
    sql: &str,
    parameters: &[&dyn Parameter],
) -> Result<u64, Error> {
    client.execute_typed(sql, &typed(parameters)).await
}

/// An expression that makes the transaction's commit wait until it is durable. Kafka's offsets or a call to a provider
/// follow that commit, so a server crash must not undo it. `remote_apply` is the only stricter setting than `on`.
pub(crate) const MAKE_DURABLE: &str = "set_config('synchronous_commit', \
    case current_setting('synchronous_commit') when 'remote_apply' then 'remote_apply' else 'on' end, true)";

/// Runs an `insert`, `update` or `delete` like [`execute`], and [makes its transaction durable](MAKE_DURABLE) in the same
/// round trip, even if no row is affected.
pub(crate) async fn execute_durably(
    client: &impl GenericClient,
    sql: &str,
    parameters: &[&dyn Parameter],
) -> Result<u64, Error> {
    let sql = format!("with affected as ({sql} returning 1) select count(*), {MAKE_DURABLE} from affected");
    let affected: i64 = query_one(client, &sql, parameters).await?.try_get(0)?;
    Ok(affected.unsigned_abs())
}

pub(crate) async fn query(
    client: &impl GenericClient,
    sql: &str,
    parameters: &[&dyn Parameter],
) -> Result<Vec<Row>, Error> {
    client.query_typed(sql, &typed(parameters)).await
}

pub(crate) async fn query_one(
    client: &impl GenericClient,
    sql: &str,
    parameters: &[&dyn Parameter],
) -> Result<Row, Error> {
    client.query_typed_one(sql, &typed(parameters)).await
}

pub(crate) async fn query_opt(
    client: &impl GenericClient,
    sql: &str,
    parameters: &[&dyn Parameter],
) -> Result<Option<Row>, Error> {
    client.query_typed_opt(sql, &typed(parameters)).await
}
