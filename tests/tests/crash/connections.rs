//! PostgreSQL connection strings with TLS, and the outbox behind PgBouncer.

use std::io::Write as _;
use std::net::TcpListener;
use std::time::Duration;

use streams_dsl::BoxError;
use streams_outbox::internal::{RelayWorker, needs_a_decision};
use streams_outbox::{
    BlockingDatabase, BlockingInbox, Database, Inbox, OffsetSink, Once, Outbox, OutboxError, OutboxEvent, RelayConfig,
};
use streams_tests::certificates::Authority;
use streams_tests::postgres::{PgBouncer, Postgres, postgres};
use streams_tests::{broker, topic, unique};
use tempfile::NamedTempFile;

use crate::shop::Books;

fn file(content: &str) -> NamedTempFile {
    let mut file = NamedTempFile::new().unwrap();
    file.write_all(content.as_bytes()).unwrap();
    file
}

fn path(file: &NamedTempFile) -> String {
    file.path().display().to_string()
}

/// Returns the single text value of a query.
fn select(connection: &str, sql: &str) -> Result<String, String> {
    let select =
        async |client: &mut tokio_postgres::Client| Ok::<_, BoxError>(client.query_typed_one(sql, &[]).await?.get(0));
    let database = Database::new(connection).map_err(|error| error.to_string())?;
    BlockingDatabase::new(database)
        .run(select)
        .map_err(|error| error.to_string())
}

#[test]
fn tls_parameters_behave_as_in_libpq() {
    let authority = Authority::new("databases");
    let (identity, client) = (
        authority.issue("server", &["localhost"]),
        authority.issue("certified", &[]),
    );
    let files = [
        &authority.pem(),
        &Authority::new("others").pem(),
        &identity.certificate,
        &identity.key,
    ]
    .map(|pem| file(pem));
    let [root, other, certificate, key] = files.each_ref().map(path);
    let (client_certificate, client_key) = (file(&client.certificate), file(&client.encrypted_key("pw")));
    let rules = file(
        "hostssl all postgres,encrypted all trust\nhostnossl all postgres,plain all trust\nhostssl all certified all cert\n",
    );
    let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
    let _server = Postgres::start_with(&[
        format!("port={port}"),
        "listen_addresses=127.0.0.1".to_owned(),
        "ssl=on".to_owned(),
        format!("ssl_ca_file={root}"),
        format!("ssl_cert_file={certificate}"),
        format!("ssl_key_file={key}"),
        format!("hba_file={}", path(&rules)),
    ]);
    let base = format!("host=localhost hostaddr=127.0.0.1 port={port} dbname=postgres user=postgres sslrootcert=/none");
    let roles = "create role encrypted login; create role plain login; create role certified login";
    let admin = BlockingDatabase::new(Database::new(&base).unwrap());
    admin
        .run(async |client| Ok::<_, BoxError>(client.batch_execute(roles).await?))
        .unwrap();

    let log = NamedTempFile::new().unwrap();
    let subscriber = tracing_subscriber::fmt().with_writer(log.reopen().unwrap()).finish();
    let _logging = tracing_subscriber::util::SubscriberInitExt::set_default(subscriber);
    let is_encrypted = "select ssl::text from pg_stat_ssl where pid = pg_backend_pid()";
    let login = format!(
        "user=certified sslcert={} sslkey={} sslpassword=pw",
        path(&client_certificate),
        path(&client_key)
    );
    for (parameters, expected) in [
        ("", "true"),
        ("user=encrypted", "true"),
        ("user=plain", "false"),
        ("sslmode=disable", "false"),
        ("sslmode=allow", "false"),
        ("sslmode=allow user=encrypted", "true"),
        (
            "sslmode = 'require' gssencmode=disable keepalives_count=3 client_encoding=UTF8 host=",
            "true",
        ),
        ("sslmode=require user=plain", "pg_hba.conf"),
        (
            &format!("sslmode=require sslrootcert={other}"),
            "certificate verify failed",
        ),
        (
            &format!("sslmode=verify-ca sslrootcert={root} host=elsewhere.invalid"),
            "true",
        ),
        (&format!("sslmode=verify-full sslrootcert={root}"), "true"),
        (
            &format!("sslmode=verify-full sslrootcert={root} host=elsewhere.invalid"),
            "hostname mismatch",
        ),
        (
            &format!("sslmode=verify-full sslrootcert={root} sslcrldir=/none"),
            "unable to get certificate CRL",
        ),
        ("target_session_attrs=primary", "true"),
        ("target_session_attrs=standby", "not read only"),
        ("sslmode=verify-full", "`/none` does not exist"),
        ("sslrootcert=system", "certificate verify failed"),
        (&login, "true"),
        ("sslmode=strict", "`sslmode` must be"),
        ("password='secret", "no closing quote"),
    ] {
        let (Ok(result) | Err(result)) = select(&format!("{base} {parameters}"), is_encrypted);
        assert!(
            result.contains(expected) && !result.contains("secret"),
            "{parameters}: {result}"
        );
    }
    let log = std::fs::read_to_string(&log).unwrap();
    assert_eq!(
        log.matches("use `sslmode=verify-full sslrootcert=system`").count(),
        1,
        "{log}"
    );
    let uri = format!(
        "postgresql://encrypted@localhost:{port}/postgres?hostaddr=127.0.0.1&sslmode=verify-full&sslrootcert={}&application_name=a@b%20'c",
        root.replace('/', "%2F")
    );
    assert_eq!(select(&uri, "show application_name").unwrap(), "a@b 'c");
}

/// `hostaddr` leads each name to the loopback address.
#[test]
fn a_host_that_is_not_local_is_verified_by_default() {
    let authority = Authority::new("databases");
    let identity = authority.issue("server", &["db.invalid"]);
    let files = [&authority.pem(), &identity.certificate, &identity.key].map(|pem| file(pem));
    let [root, certificate, key] = files.each_ref().map(path);
    let start = |ssl: &str| {
        let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let server = Postgres::start_with(&[
            format!("port={port}"),
            "listen_addresses=127.0.0.1".to_owned(),
            format!("ssl={ssl}"),
            format!("ssl_cert_file={certificate}"),
            format!("ssl_key_file={key}"),
        ]);
        (server, format!("hostaddr=127.0.0.1 port={port} user=postgres"))
    };
    let ((_first, tls), (_second, plain)) = (start("on"), start("off"));
    for (connection, expected) in [
        (format!("{tls} host=db.invalid sslrootcert={root}"), "true"),
        (format!("{tls} host=db.invalid"), "certificate verify failed"),
        (format!("{tls} host=db.invalid"), "Set `sslrootcert`"),
        (
            format!("{tls} host=other.invalid sslrootcert={root}"),
            "hostname mismatch",
        ),
        (format!("{tls} host=localhost"), "true"),
        (format!("{plain} host=db.invalid"), "or `sslmode=disable`"),
        (format!("{plain} host=db.invalid sslmode=disable"), "false"),
        (format!("{plain} host=db.invalid sslmode=prefer"), "false"),
        (format!("{plain} host=localhost"), "false"),
    ] {
        let is_encrypted = "select ssl::text from pg_stat_ssl where pid = pg_backend_pid()";
        let (Ok(result) | Err(result)) = select(&connection, is_encrypted);
        assert!(result.contains(expected), "{connection}: {result}");
    }
}

#[test]
fn outbox_works_through_a_transaction_pooler_without_session_state() {
    let server = postgres();
    let pooler = PgBouncer::start(&server);
    let database = Database::new(&pooler.connection(&server.database("pooled"))).unwrap();
    let blocking = BlockingDatabase::new(database.clone());
    // Returns what each of three server connections has kept. The pooler then uses them in turn.
    let leftovers = || {
        let leftovers = "select name from pg_settings where source = 'session' and name in \
                         ('synchronous_commit', 'idle_in_transaction_session_timeout') union all select name from pg_prepared_statements";
        let found = blocking.run(async |_| {
            let (mut clients, mut found) = (Vec::new(), Vec::<String>::new());
            for _ in 0..3 {
                let client = database.connect().await?;
                client.batch_execute("begin").await?;
                found.extend(
                    client
                        .query_typed(leftovers, &[])
                        .await?
                        .iter()
                        .map(|row| row.get::<_, String>(0)),
                );
                clients.push(client);
            }
            for client in clients {
                client.batch_execute("commit").await?;
            }
            Ok::<_, BoxError>(found)
        });
        found.unwrap()
    };
    leftovers();
    blocking.run(async |_| database.migrate().await).unwrap();

    let (events, inbox) = (
        topic("pooled", 1),
        BlockingInbox::new(Inbox::new("shop"), database.clone()),
    );
    for (id, expected) in [("a", Once::Now(true)), ("b", Once::Now(true)), ("a", Once::Before)] {
        let event = OutboxEvent::new(id, &events).aggregate("order").value(id);
        assert_eq!(
            inbox
                .process_once(&id, async |transaction| event.append(transaction).await)
                .unwrap(),
            expected
        );
    }
    let mut relay = RelayWorker::new(&RelayConfig::new(
        unique("pooled"),
        database.clone(),
        broker().bootstrap(),
    ))
    .unwrap();
    let sent = || {
        blocking
            .run(async |_| Outbox::open(&database).await?.status().await)
            .unwrap()
            .events
            .get("sent")
            == Some(&2)
    };
    assert!(
        (0..50).any(|_| relay.step().is_ok() && sent()),
        "the relay sent nothing"
    );
    let values: Vec<_> = broker()
        .collector()
        .wait_for_count(&events, 2, crate::shop::LIMIT)
        .unwrap()
        .into_iter()
        .map(|record| record.value)
        .collect();
    assert_eq!(values, [Some(b"a".to_vec()), Some(b"b".to_vec())]);

    let positions = blocking.run(async |client| {
        let sink = OffsetSink::new("table");
        sink.write(
            client,
            ("t", 0),
            &[7],
            |offset| *offset,
            async |_, _| Ok::<_, OutboxError>(()),
        )
        .await?;
        assert_eq!(Inbox::new("shop").purge(client, Duration::ZERO).await?, 2);
        Ok::<_, BoxError>(sink.positions(client, "t").await?)
    });
    assert_eq!(positions.unwrap(), [(0, 8)].into());
    assert_eq!(leftovers(), [""; 0]);
}

#[test]
fn an_event_that_the_database_can_never_store_needs_a_decision() {
    let (books, mut random) = (Books::new(), streams_testkit::Seeded::new(1));
    let long: String = (0..600).map(|_| format!("{:x}", random.next_u64())).collect();
    for id in ["a\0b", &long] {
        let appended = books
            .blocking
            .run(async |client| OutboxEvent::new(id, "t").append(client).await);
        assert!(needs_a_decision(&appended.unwrap_err()));
    }
}
