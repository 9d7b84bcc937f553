//! Migrations and the export of statements, for a user who may not create or alter tables.

use streams_billing::export_statements;
use streams_outbox::{BlockingDatabase, Database, MIGRATIONS};
use streams_tests::postgres::{Postgres, postgres};
use streams_tests::unique;

use super::now;

/// The connection strings of a new database.
struct Logins {
    owner: String,
    user: String,
    role: String,
}

impl Logins {
    fn new(server: &Postgres) -> Self {
        let (owner, role) = (server.database("privileges"), unique("user").replace('-', "_"));
        let user = format!("{owner} user={role}");
        let logins = Logins { owner, user, role };
        logins.as_owner("create role ROLE login; revoke create on schema public from public");
        logins
    }

    fn as_owner(&self, sql: &str) {
        let database = BlockingDatabase::new(Database::new(&self.owner).unwrap());
        let sql = sql.replace("ROLE", &self.role);
        database
            .run(async |client| anyhow::Ok(client.batch_execute(&sql).await?))
            .unwrap();
    }
}

fn migrate(connection: &str) -> Result<(), String> {
    now(Database::new(connection).unwrap().migrate()).map_err(|error| error.to_string())
}

#[test]
fn a_missing_migration_is_an_error_until_any_tool_has_applied_it() {
    let server = postgres();
    let logins = Logins::new(&server);
    for (name, statements) in MIGRATIONS {
        let error = migrate(&logins.user).unwrap_err();
        assert!(
            error.contains(name) && error.contains("CREATE on the schema"),
            "{error}"
        );
        logins.as_owner(statements);
    }
    migrate(&logins.user).unwrap();
    migrate(&logins.owner).unwrap();
}

#[test]
fn a_migration_that_needs_the_owner_is_not_skipped() {
    let server = postgres();
    let logins = Logins::new(&server);
    for (_, statements) in &MIGRATIONS[..3] {
        logins.as_owner(statements);
    }
    logins.as_owner("grant all on schema public to ROLE; grant all on all tables in schema public to ROLE");
    let error = migrate(&logins.user).unwrap_err();
    assert!(error.contains("0004") && error.contains("must be owner"), "{error}");
    migrate(&logins.owner).unwrap();
    migrate(&logins.user).unwrap();
}

#[test]
fn the_tables_of_a_later_schema_do_not_replace_those_of_the_first() {
    let server = postgres();
    let logins = Logins::new(&server);
    migrate(&logins.owner).unwrap();
    logins.as_owner("create schema shop");
    migrate(&format!("{} options='-c search_path=shop,public'", logins.owner)).unwrap();
    logins.as_owner("select topic_id from shop.streams_sink_offset");
}

#[test]
fn the_export_needs_create_only_for_missing_tables() {
    let server = postgres();
    let logins = Logins::new(&server);
    let export = |connection: &str| export_statements(connection, "statements").map_err(|error| error.to_string());
    migrate(&logins.owner).unwrap();
    let error = export(&logins.user).err().unwrap();
    assert!(error.contains("grant CREATE on the schema"), "{error}");
    export(&logins.owner).unwrap();
    export(&logins.user).unwrap();
}
