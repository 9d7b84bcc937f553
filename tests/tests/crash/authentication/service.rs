//! A billing service whose tokens and TLS come from its environment, from its code or from both.

use std::cell::RefCell;
use std::io::{BufRead as _, BufReader, Read, Write};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, TcpStream};

use clap::{Args as _, CommandFactory as _, FromArgMatches as _};
use openssl::ssl::{SslConnector, SslMethod};
use serde::{Deserialize, Serialize};
use streams_app::{App, AppArgs, Extension as _};
use streams_billing::Billing;
use streams_dsl::StreamsBuilder;
use streams_http::internal::SCOPES;
use streams_http::{Scope, Security, StateServer};
use streams_metering::{CloudEvent, Meter, Metering};
use streams_testkit::{ChildApp, RunningApp, is_child_of_test};
use streams_tests::certificates::Authority;
use streams_tests::{broker, unique};
use tempfile::TempDir;

use crate::application::LIMIT;

const CHILD: &str = "authentication::service::child";
/// With this variable, the service serves HTTP but does not join its group.
const NEVER_JOINS: &str = "NEVER_JOINS";

/// The variables with tokens. Each one's token is its own name.
pub(super) const VARIABLES: [(&str, &[Scope]); 6] = [
    ("INSTANCE_TOKEN", SCOPES),
    ("INSTANCE_TOKEN_NEXT", SCOPES),
    ("INSTANCE_TOKEN_READ", &[Scope::Read]),
    ("INSTANCE_TOKEN_EVENTS", &[Scope::SendEvents]),
    ("INSTANCE_TOKEN_ACCOUNTS", &[Scope::ManageAccounts]),
    ("INSTANCE_TOKEN_OPERATE", &[Scope::Operate]),
];

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Environment {
    NoTokens,
    Tokens,
}

/// What the program does in `App::http`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Code {
    Nothing,
    /// Sets the bearer token `code`.
    BearerToken,
    /// Adds the token `code` for reading, and limits the value of `INSTANCE_TOKEN_NEXT` to that.
    ScopedTokens,
    /// Asks for `code`, for reading, as the only token.
    OnlyToken,
    /// Returns a new server, which has the given one under `/inner`.
    NewServer,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Tls {
    Off,
    InCode,
    InEnvironment,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Setup {
    pub(super) environment: Environment,
    pub(super) code: Code,
    pub(super) tls: Tls,
    pub(super) ip: Ipv4Addr,
}

#[test]
#[ignore = "run by program"]
fn child() {
    if !is_child_of_test(CHILD) {
        return;
    }
    let setup: Setup = serde_json::from_str(&std::env::var("SETUP").unwrap()).unwrap();
    let (id, builder) = (std::env::var("STREAMS_APPLICATION_ID").unwrap(), StreamsBuilder::new());
    let metering = Metering::new().meter(Meter::count("calls"));
    let metered = metering.attach::<CloudEvent>(&builder, &format!("{id}-usage"), &format!("{id}-accounts"));
    metered.unwrap().statements.to(format!("{id}-statements").as_str());
    let app = App::new(&id, builder.build()).before_start(|_| {
        if std::env::var_os(NEVER_JOINS).is_some() {
            loop {
                std::thread::park();
            }
        }
        Ok(())
    });
    let flags = Billing::augment_args(AppArgs::command()).get_matches_from(["billing", "--accept-writes"]);
    let app = Billing::from_arg_matches(&flags).unwrap().apply(app);
    let mut app = app.http(move |server| {
        let reader = Security::default().scoped_token("code", &[Scope::Read]);
        match setup.code {
            Code::Nothing => server,
            Code::BearerToken => server.security(Security::default().bearer_token("code")),
            Code::ScopedTokens => server.security(reader.scoped_token("INSTANCE_TOKEN_NEXT", &[Scope::Read])),
            Code::OnlyToken => server.security(reader.only_these_tokens()),
            Code::NewServer => StateServer::new().application("inner", server),
        }
    });
    if setup.tls == Tls::InCode {
        let tls = Security::default()
            .tls("server.pem", "server.key")
            .authorities("ca.pem");
        app = app.http(move |server| server.security(tls.clone()));
    }
    if let Err(error) = app.args(AppArgs::from_arg_matches(&flags).unwrap()).try_run() {
        eprintln!("{error}");
        std::process::exit(error.exit() as i32);
    }
}

/// An application id with its certificates.
pub(super) struct Service {
    pub(super) id: String,
    directory: TempDir,
    connector: SslConnector,
}

impl Service {
    pub(super) fn new() -> Self {
        let (directory, authority) = (TempDir::new().unwrap(), Authority::new("authority"));
        let identity = authority.issue("instance", &["127.0.0.1"]);
        std::fs::write(directory.path().join("ca.pem"), authority.pem()).unwrap();
        std::fs::write(directory.path().join("server.pem"), identity.certificate).unwrap();
        std::fs::write(directory.path().join("server.key"), identity.key).unwrap();
        let mut connector = SslConnector::builder(SslMethod::tls_client()).unwrap();
        connector.set_ca_file(directory.path().join("ca.pem")).unwrap();
        Service {
            id: unique("tokens"),
            directory,
            connector: connector.build(),
        }
    }

    /// Returns `program` with the environment of `setup`.
    pub(super) fn with_environment(&self, program: ChildApp, setup: Setup) -> ChildApp {
        let mut program = program
            .current_dir(self.directory.path())
            .env("SETUP", serde_json::to_string(&setup).unwrap())
            .env("APP_HTTP", format!("{}:0", setup.ip))
            .env("APP_CONNECT_TIMEOUT", "60")
            // Loading the system's certificates would take most of each start.
            .env("SSL_CERT_FILE", "/dev/null")
            .env("STREAMS_APPLICATION_ID", &self.id)
            .env("STREAMS_BOOTSTRAP_SERVERS", broker().bootstrap())
            .env("STREAMS_STATE_DIR", unique("state"));
        if setup.environment == Environment::Tokens {
            for (name, _) in VARIABLES {
                program = program.env(name, name);
            }
        }
        if setup.tls == Tls::InEnvironment {
            program = program
                .env("INSTANCE_TLS_CERTIFICATE", "server.pem")
                .env("INSTANCE_TLS_KEY", "server.key")
                .env("INSTANCE_TLS_CA", "ca.pem");
        }
        program
    }

    pub(super) fn program(&self, setup: Setup) -> ChildApp {
        self.with_environment(ChildApp::this_test(CHILD).unwrap(), setup)
    }

    /// Starts an instance that does not join the group.
    pub(super) fn start_alone(&self, setup: Setup) -> Instance {
        self.start(&self.program(setup).env(NEVER_JOINS, "1"), setup)
    }

    /// Starts an instance whose address the others know.
    pub(super) fn start_member(&self, setup: Setup) -> Instance {
        let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let program = self
            .program(setup)
            .env("APP_HTTP", format!("{}:{}", setup.ip, address.port()))
            .env("STREAMS_APPLICATION_SERVER", address.to_string());
        self.start(&program, setup)
    }

    fn start(&self, program: &ChildApp, setup: Setup) -> Instance {
        let mut running = program.start().unwrap();
        let line = running.wait_for_line(LIMIT, |line| line.contains("listening for HTTP"));
        let line = line.unwrap_or_else(|error| panic!("{error}: {:#?}", running.lines()));
        let port = line.rsplit(':').next().unwrap().trim().parse().unwrap();
        let address = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), port);
        let stream = TcpStream::connect(address).unwrap();
        stream.set_nodelay(true).unwrap();
        stream.set_read_timeout(Some(LIMIT)).unwrap();
        let connection: Box<dyn Connection> = match setup.tls {
            Tls::Off => Box::new(stream),
            Tls::InCode | Tls::InEnvironment => Box::new(self.connector.connect("127.0.0.1", stream).unwrap()),
        };
        Instance {
            running,
            address,
            connection: RefCell::new(BufReader::new(connection)),
        }
    }
}

trait Connection: Read + Write {}

impl<T: Read + Write> Connection for T {}

pub(super) struct Instance {
    pub(super) running: RunningApp,
    pub(super) address: SocketAddr,
    /// All requests share it, so a token must not count for the next request.
    connection: RefCell<BufReader<Box<dyn Connection>>>,
}

#[derive(Debug)]
pub(super) struct Response {
    pub(super) status: u16,
    pub(super) body: String,
}

impl Instance {
    /// Sends a request such as `GET /stores`.
    pub(super) fn request(&self, route: &str, token: Option<&str>) -> Response {
        let header = token.map(|token| format!("Authorization: Bearer {token}\r\n"));
        let header = header.unwrap_or_default();
        let request = format!("{route} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n{header}\r\n");
        let mut connection = self.connection.borrow_mut();
        connection.get_mut().write_all(request.as_bytes()).unwrap();
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            assert_ne!(
                connection.read_line(&mut head).unwrap(),
                0,
                "{route}: closed after {head}"
            );
        }
        let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
        let mut body = vec![0_u8; length.unwrap().parse::<usize>().unwrap()];
        connection.read_exact(&mut body).unwrap();
        Response {
            status: head.split(' ').nth(1).unwrap().parse().unwrap(),
            body: String::from_utf8(body).unwrap(),
        }
    }
}
