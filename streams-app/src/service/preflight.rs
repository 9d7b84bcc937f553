//! Checks the state directory, the port and the brokers before the application joins its group.

use std::io;
use std::net::{SocketAddr, TcpListener, TcpStream, ToSocketAddrs as _};
use std::path::Path;
use std::time::{Duration, Instant};

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use streams_core::config::ClientIds;
use streams_core::kafka::admin::{AdminClient, TopicSpec};
use streams_core::kafka::errors::ClientErrorKind;
use streams_core::kafka::properties::ClientProperties;
use streams_dsl::StreamsConfig;

use super::stop::Stop;
use crate::error::{AppError, Exit};

const RETRY: Duration = Duration::from_millis(250);
/// Limits the time that one silent address takes from the others.
const ATTEMPT: Duration = Duration::from_secs(3);

/// Raises the soft limit to the hard limit, as the JVM does. The usual soft limit of 1,024 lasts for about 120 tasks.
fn raise_open_file_limit() {
    let maximum = getrlimit(Resource::Nofile).maximum;
    // macOS reports no hard limit, but rejects more than this.
    let current = maximum.or(Some(10_240));
    if getrlimit(Resource::Nofile)
        .current
        .is_some_and(|soft| Some(soft) < current)
        && let Err(error) = setrlimit(Resource::Nofile, Rlimit { current, maximum })
    {
        tracing::warn!(%error, "cannot raise the limit on open files; raise `ulimit -n` if there are many tasks");
    }
}

/// Checks the local resources first, because they fail without a wait. Also creates the dead-letter topic.
pub(super) fn check(
    config: &StreamsConfig,
    address: Option<SocketAddr>,
    timeout: Duration,
    stop: &Stop,
) -> Result<(), AppError> {
    raise_open_file_limit();
    let unavailable = |message: String| AppError::new(Exit::Unavailable, message);
    let directory = config.state_dir.join(&config.application_id);
    check_writable(&directory).map_err(|error| {
        let directory = directory.display();
        unavailable(format!(
            "cannot write to the state directory {directory}: {error}; fix its permissions or pass --state-dir"
        ))
    })?;
    if let Some(address) = address {
        TcpListener::bind(address).map_err(|error| {
            unavailable(format!(
                "cannot listen on {address}: {error}; choose another address with --http"
            ))
        })?;
    }
    let properties = config.admin_properties(&ClientIds::new(config, "start"));
    let properties = ClientProperties::new(properties, config.oauthbearer_token_callback());
    let servers = properties.get("bootstrap.servers").unwrap_or(&config.bootstrap_servers);
    let (servers, seconds) = (servers.to_owned(), timeout.as_secs());
    connect(&servers, timeout, stop).map_err(|error| {
        unavailable(format!(
            "cannot reach Kafka at {servers} within {seconds} s: {error}; start it or pass --bootstrap"
        ))
    })?;
    let admin = AdminClient::new(properties).map_err(AppError::invalid)?;
    let timeout_ms = seconds.saturating_mul(1_000);
    let topics = admin.list_topics(timeout_ms).map_err(|error| {
        unavailable(format!(
            "{servers} accepts connections, but a Kafka request failed: {}; check the address, security.protocol and the credentials",
            error.message
        ))
    })?;
    let dead_letters = config.errors_dead_letter_queue_topic_name.as_ref();
    if let Some(topic) = dead_letters.filter(|topic| topics.iter().all(|(name, _)| name != *topic)) {
        create_dead_letter_topic(&admin, topic, config.replication_factor, timeout_ms).map_err(|error| {
            unavailable(format!(
                "the dead-letter topic {topic} is missing and cannot be created: {error}"
            ))
        })?;
    }
    Ok(())
}

fn check_writable(directory: &Path) -> io::Result<()> {
    std::fs::create_dir_all(directory)?;
    let probe = directory.join(format!(".write-test-{}", std::process::id()));
    std::fs::write(&probe, b"")?;
    std::fs::remove_file(probe)
}

/// Waits until any server accepts a TCP connection. librdkafka would log each attempt and then report only a timeout.
#[allow(clippy::disallowed_methods, reason = "the deadline of a network call")]
fn connect(servers: &str, timeout: Duration, stop: &Stop) -> io::Result<()> {
    let start = Instant::now();
    let connect_to = |server: &str| {
        let server = server.split_once("://").map_or(server, |(_scheme, rest)| rest);
        let mut result = Err(io::Error::other("the name has no address"));
        for address in server.trim().to_socket_addrs()? {
            result = result.or_else(|_| TcpStream::connect_timeout(&address, ATTEMPT.min(timeout)).map(drop));
        }
        result
    };
    loop {
        let mut result = Err(io::Error::other("no server is set"));
        for server in servers.split(',') {
            result = result.or_else(|_| connect_to(server));
        }
        if result.is_ok() || start.elapsed() >= timeout || stop.wait(RETRY) {
            return result;
        }
    }
}

fn create_dead_letter_topic(
    admin: &AdminClient,
    name: &str,
    replication_factor: i32,
    timeout_ms: u64,
) -> Result<(), streams_core::kafka::errors::ClientError> {
    let spec = TopicSpec {
        name: name.to_owned(),
        partitions: 1,
        replication_factor,
        // Dead letters keep their original timestamps, so any limit could delete an old record at once.
        configs: vec![("retention.ms".to_owned(), "-1".to_owned())],
    };
    for (_, created) in admin.create_topics(&[spec], timeout_ms)? {
        match created {
            Ok(()) => tracing::info!(topic = name, "created the dead-letter topic"),
            Err(error) if error.kind == ClientErrorKind::TopicExists => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg(target_os = "linux")]
    fn the_soft_limit_on_open_files_is_raised_to_the_hard_limit() {
        let maximum = getrlimit(Resource::Nofile).maximum;
        let current = maximum.map(|hard| hard - 1);
        setrlimit(Resource::Nofile, Rlimit { current, maximum }).unwrap();
        raise_open_file_limit();
        assert_eq!(getrlimit(Resource::Nofile).current, maximum);
    }
}
