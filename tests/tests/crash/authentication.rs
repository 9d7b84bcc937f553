//! Who may use each HTTP route, for every combination of the environment's tokens, tokens in code, TLS and the address.

#[path = "authentication/service.rs"]
mod service;

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::net::Ipv4Addr;
use std::os::unix::ffi::OsStrExt as _;

use serde_json::Value;
use streams_http::Scope::{self, ManageAccounts, Operate, Read, SendEvents};
use streams_http::internal::SCOPES;
use streams_testkit::{ChildApp, Exit, is_child_of_test, wait_until};
use streams_tests::broker;
use streams_tests::log_time::APPEND_TIME;

use self::service::{Code, Environment, Instance, Service, Setup, Tls, VARIABLES};
use crate::application::LIMIT;

const COMMAND: &str = "authentication::command";
const USUAL: Setup = Setup {
    environment: Environment::Tokens,
    code: Code::Nothing,
    tls: Tls::Off,
    ip: Ipv4Addr::LOCALHOST,
};

/// Returns each route that needs a token, with the scopes that allow it.
fn routes() -> BTreeMap<String, &'static [Scope]> {
    let listed: [(&str, &[Scope]); 12] = [
        ("GET /metrics", &[Read]),
        ("GET /status.json", &[Read]),
        ("GET /topology.lock", &[Read]),
        ("GET /stores", &[Read]),
        ("GET /stores/metering-accounts", &[Read]),
        ("POST /stores/metering-accounts/ask", &[Read]),
        ("GET /operations", &[Read, Operate]),
        ("POST /operations", &[Operate]),
        ("GET /billing/partitions/0/customers", &[Read]),
        ("GET /billing/customers/acme/commands", &[Read, ManageAccounts]),
        ("POST /billing/commands", &[ManageAccounts]),
        ("POST /billing/events", &[SendEvents]),
    ];
    let mut routes = BTreeMap::from(listed.map(|(route, scopes)| (route.to_owned(), scopes)));
    let api: Value = serde_json::from_str(include_str!("../../../streams-billing/src/api/openapi.json")).unwrap();
    for (path, methods) in api["paths"].as_object().unwrap() {
        for method in methods.as_object().unwrap().keys().filter(|key| *key != "parameters") {
            let route = format!("{} {}", method.to_uppercase(), path.replace("{customer}", "acme"));
            routes.entry(route).or_insert(&[Read]);
        }
    }
    assert!(routes.contains_key("GET /billing/customers/acme/bill"));
    routes
}

fn valid_tokens(setup: Setup) -> BTreeMap<&'static str, &'static [Scope]> {
    let mut tokens = BTreeMap::new();
    if setup.environment == Environment::Tokens {
        tokens.extend(VARIABLES);
    }
    match setup.code {
        Code::Nothing | Code::NewServer => {}
        Code::BearerToken => {
            tokens.remove("INSTANCE_TOKEN");
            tokens.insert("code", SCOPES);
        }
        Code::ScopedTokens => {
            tokens.insert("code", &[Read]);
            tokens.insert("INSTANCE_TOKEN_NEXT", &[Read]);
        }
        Code::OnlyToken => {
            tokens.clear();
            tokens.insert("code", &[Read]);
        }
    }
    tokens
}

#[derive(Debug, PartialEq)]
enum Access {
    Granted,
    NeedsToken,
    Forbidden,
    NotServed,
}

fn access(instance: &Instance, route: &str, token: Option<&str>) -> Access {
    let response = instance.request(route, token);
    match response.status {
        401 => Access::NeedsToken,
        403 => Access::Forbidden,
        404 | 405 if response.body.is_empty() => Access::NotServed,
        _ => Access::Granted,
    }
}

fn check_every_route(instance: &Instance, setup: Setup) {
    let valid = valid_tokens(setup);
    let serves_data = setup.ip.is_loopback() || !valid.is_empty();
    let root = if setup.code == Code::NewServer {
        " /inner/"
    } else {
        " /"
    };
    let mut tokens = vec![None, Some("code")];
    tokens.extend(VARIABLES.map(|(name, _)| Some(name)));
    for (route, needed) in routes() {
        for &token in &tokens {
            let expected = match token.and_then(|token| valid.get(token)) {
                None if !valid.is_empty() => Access::NeedsToken,
                // A server without tokens accepts no changes.
                None if !needed.contains(&Read) => Access::Forbidden,
                Some(scopes) if !scopes.iter().any(|scope| needed.contains(scope)) => Access::Forbidden,
                _ => Access::Granted,
            };
            let actual = access(instance, &route.replace(" /", root), token);
            if serves_data || route == "GET /metrics" {
                assert_eq!(actual, expected, "{route} with {token:?}, {setup:?}");
            } else {
                assert_ne!(actual, Access::Granted, "{route} with {token:?}, {setup:?}");
            }
        }
    }
    for probe in ["GET /started", "GET /live", "GET /ready"] {
        assert_eq!(access(instance, probe, None), Access::Granted, "{probe}, {setup:?}");
    }
    if serves_data {
        for page in ["status", "billing", "billing/openapi.json"] {
            assert_eq!(
                instance.request(&format!("GET{root}{page}"), None).status,
                200,
                "{page}, {setup:?}"
            );
        }
    }
}

fn check_every_setup(code: Code) {
    let service = Service::new();
    for tls in [Tls::Off, Tls::InCode, Tls::InEnvironment] {
        for environment in [Environment::Tokens, Environment::NoTokens] {
            for ip in [Ipv4Addr::LOCALHOST, Ipv4Addr::UNSPECIFIED] {
                let setup = Setup {
                    environment,
                    code,
                    tls,
                    ip,
                };
                check_every_route(&service.start_alone(setup), setup);
            }
        }
    }
}

#[test]
fn tls_keeps_the_tokens() {
    check_every_setup(Code::Nothing);
}

#[test]
fn a_bearer_token_replaces_only_the_bearer_token() {
    check_every_setup(Code::BearerToken);
}

#[test]
fn tokens_in_code_have_exactly_their_scopes() {
    check_every_setup(Code::ScopedTokens);
}

#[test]
fn code_can_ask_for_only_its_own_tokens() {
    check_every_setup(Code::OnlyToken);
}

#[test]
fn a_new_server_keeps_the_tokens() {
    check_every_setup(Code::NewServer);
}

#[test]
fn a_mounted_application_keeps_its_tokens() {
    use streams_http::{PrometheusRecorder, Security, StateServer};

    let inner = StateServer::new().metrics(PrometheusRecorder::default());
    let inner = inner.security(Security::default().bearer_token("inner"));
    let server = StateServer::new()
        .application("inner", inner)
        .listen_on_loopback(0)
        .unwrap();
    for (header, status) in [("", " 401 "), ("Authorization: Bearer inner\r\n", " 200 ")] {
        let response =
            streams_tests::prometheus::request(&server.address().to_string(), "GET /inner/metrics", header, "");
        let (head, _) = response.unwrap();
        assert!(head.contains(status), "{head}");
    }
}

/// The instances get the same tokens and TLS in different ways. Each must reach the one that has the only partition.
#[test]
fn instances_forward_queries_with_tokens_and_tls() {
    let service = Service::new();
    for name in ["usage", "accounts", "statements"] {
        broker()
            .create_topic(&format!("{}-{name}", service.id), 1, &[APPEND_TIME])
            .unwrap();
    }
    let mut instances = Vec::new();
    for code in [Code::Nothing, Code::BearerToken, Code::ScopedTokens] {
        for (tls, ip) in [
            (Tls::InCode, Ipv4Addr::LOCALHOST),
            (Tls::InEnvironment, Ipv4Addr::UNSPECIFIED),
        ] {
            instances.push(service.start_member(Setup { code, tls, ip, ..USUAL }));
        }
    }
    for route in ["GET /stores/metering-accounts?key=acme", "GET /billing/customers"] {
        let mut responses = Vec::new();
        let waited = wait_until("an answer from every instance", LIMIT, || {
            responses.clear();
            for instance in &instances {
                assert_eq!(access(instance, route, None), Access::NeedsToken);
                responses.push(instance.request(route, Some("INSTANCE_TOKEN_READ")));
            }
            Ok(responses.iter().all(|response| response.status == 200))
        });
        waited.unwrap_or_else(|error| panic!("{error}: {responses:#?}\n{:#?}", instances[0].running.lines()));
    }
}

#[test]
#[ignore = "run by commands_reach_an_instance_with_its_environment"]
fn command() {
    if is_child_of_test(COMMAND) {
        let printed = streams_cli::ask(["describe", "--lock", &std::env::var("URL").unwrap()], None);
        eprintln!("{}", printed.err);
        std::process::exit(printed.exit_code.into());
    }
}

#[test]
fn commands_reach_an_instance_with_its_environment() {
    let (service, setup) = (
        Service::new(),
        Setup {
            tls: Tls::InEnvironment,
            ..USUAL
        },
    );
    let instance = service.start_alone(setup);
    let command = ChildApp::this_test(COMMAND)
        .unwrap()
        .env("URL", format!("https://{}", instance.address));
    let command = service.with_environment(command, setup);
    let mut trusting = command.start().unwrap();
    assert!(trusting.wait(LIMIT).unwrap().is_success(), "{:#?}", trusting.lines());
    assert_invalid(&command.env("INSTANCE_TLS_CA", ""), "certificate");
}

#[test]
fn an_unusable_environment_stops_the_start() {
    let service = Service::new();
    for (name, value, named) in [
        ("INSTANCE_TLS_CERTIFICATE", &b"server.pem"[..], "INSTANCE_TLS_KEY"),
        ("INSTANCE_TLS_KEY", b"server.key", "INSTANCE_TLS_CERTIFICATE"),
        ("INSTANCE_TLS_CA", b"ca.pem", "INSTANCE_TLS_CERTIFICATE"),
        ("INSTANCE_TOKEN", b"\xff", "INSTANCE_TOKEN is not valid UTF-8"),
    ] {
        assert_invalid(&service.program(USUAL).env(name, OsStr::from_bytes(value)), named);
    }
}

fn assert_invalid(program: &ChildApp, message: &str) {
    let mut running = program.start().unwrap();
    let line = running.wait_for_line(LIMIT, |line| {
        line.contains(message) || line.contains("listening for HTTP")
    });
    assert!(line.is_ok_and(|line| line.contains(message)), "{:#?}", running.lines());
    assert_eq!(running.wait(LIMIT).unwrap(), Exit::Code(2));
}
