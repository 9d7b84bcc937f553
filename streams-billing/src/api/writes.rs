//! What the routes that write to the input topics have in common.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::body::Body;
use axum::http::{HeaderMap, header};
use http_body_util::BodyExt as _;
use streams_app::http::internal::{ViewError, Views};
use streams_core::config;
use streams_core::kafka::writer::{NewRecord, WriteError, Writer};
use streams_dsl::{BoxError, StreamsConfig};
use streams_metering::inspect::Pipeline;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};

use super::ViewResult;

pub(super) const MAX_BODY_BYTES: usize = 4 << 20;
/// The most bytes of requests that wait for the brokers, for each topic.
const MAX_WAITING_BYTES: usize = 32 << 20;
/// What a request counts in addition to its body.
const REQUEST_BYTES: usize = 16 << 10;
const BODY_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a request waits for the brokers, including its time behind other requests.
const WRITE_TIMEOUT: Duration = Duration::from_secs(10);

/// The input topics. It is empty unless writing is enabled and the instance has started.
#[derive(Clone, Default)]
pub(crate) struct Inputs {
    pub(crate) is_enabled: bool,
    started: Arc<OnceLock<Started>>,
}

pub(super) struct Started {
    pub(super) usage: Input,
    pub(super) accounts: Input,
    pub(super) max_time_ahead_ms: i64,
}

pub(super) struct Input {
    writer: Writer,
    room: Arc<Semaphore>,
}

impl Inputs {
    pub(crate) fn start(&self, config: &StreamsConfig, pipeline: &Pipeline) -> Result<(), BoxError> {
        let [usage, accounts] = pipeline.topics().map(|topic| {
            let room = Arc::new(Semaphore::new(MAX_WAITING_BYTES));
            Writer::new(config, topic).map(|writer| Input { writer, room })
        });
        let (usage, accounts, max_time_ahead_ms) = (usage?, accounts?, config::effective_max_time_ahead_ms(config));
        self.started.get_or_init(|| Started {
            usage,
            accounts,
            max_time_ahead_ms,
        });
        Ok(())
    }

    /// Returns the topics if requests may write to them.
    pub(super) fn get(&self, views: &Views) -> ViewResult<&Started> {
        let (status, message) = match self.started.get() {
            _ if !self.is_enabled => (403, "writing is turned off; start the service with --accept-writes"),
            // Any web page could otherwise write through its visitor's browser.
            _ if !views.has_tokens => (403, "writing needs a token; start the service with INSTANCE_TOKEN"),
            None => (503, "the instance is starting; try again"),
            Some(started) => return Ok(started),
        };
        Err(ViewError::Status(status, message.to_owned()))
    }
}

impl Input {
    fn reserve(&self, bytes: usize) -> ViewResult<OwnedSemaphorePermit> {
        let permit = Arc::clone(&self.room).try_acquire_many_owned(u32::try_from(bytes).unwrap_or(u32::MAX));
        let message = "too many requests are waiting for the brokers; nothing was written, so send it again later";
        permit.map_err(|_| ViewError::Status(429, message.to_owned()))
    }

    /// Returns a request's body, with its share of the memory.
    pub(super) async fn receive(
        &self,
        headers: &HeaderMap,
        mut body: Body,
    ) -> ViewResult<(Vec<u8>, OwnedSemaphorePermit)> {
        let text = |name| headers.get(name).and_then(|value| value.to_str().ok());
        if text(header::CONTENT_ENCODING).is_some_and(|name| !name.eq_ignore_ascii_case("identity")) {
            return Err(ViewError::Status(
                415,
                "`Content-Encoding` is not supported; send the body uncompressed".to_owned(),
            ));
        }
        let check = |bytes: usize| match bytes {
            ..=MAX_BODY_BYTES => Ok(()),
            _ => Err(ViewError::Status(
                413,
                format!("the body is too large; send at most {MAX_BODY_BYTES} bytes"),
            )),
        };
        check(
            text(header::CONTENT_LENGTH)
                .and_then(|text| text.parse().ok())
                .unwrap_or(0),
        )?;
        let read = async {
            let (mut bytes, mut permit) = (Vec::new(), self.reserve(REQUEST_BYTES)?);
            while let Some(frame) = body.frame().await {
                let frame = frame.map_err(|error| ViewError::Status(400, format!("cannot read the body: {error}")))?;
                let data = frame.into_data().unwrap_or_default();
                check(bytes.len() + data.len())?;
                permit.merge(self.reserve(data.len())?);
                bytes.extend_from_slice(&data);
            }
            Ok((bytes, permit))
        };
        let slow = |_| ViewError::Status(408, "the body did not arrive within 30 s; send it again".to_owned());
        tokio::time::timeout(BODY_TIMEOUT, read).await.map_err(slow)?
    }

    /// Returns when the brokers have acknowledged the records, with the partition and offset of one if they have reported that.
    pub(super) async fn write(
        &self,
        records: Vec<NewRecord>,
        permit: OwnedSemaphorePermit,
    ) -> ViewResult<Option<(i32, i64)>> {
        let (sender, result) = oneshot::channel();
        // The records count until they are written, even if their sender has disconnected.
        self.writer.write(records, move |result| {
            drop(permit);
            drop(sender.send(result));
        });
        tokio::time::timeout(WRITE_TIMEOUT, result)
            .await
            .map_err(|_| unconfirmed("they did not respond within 10 s"))?
            .map_err(|error| unconfirmed(&error.to_string()))?
            .map_err(|error| match error {
                WriteError::TooLarge(cause) => ViewError::Status(
                    413,
                    format!("{cause}; send less at a time, or raise the topic's max.message.bytes"),
                ),
                WriteError::Unconfirmed(cause) => unconfirmed(&cause),
            })
    }
}

pub(super) fn unconfirmed(cause: &str) -> ViewError {
    let remedy = "send the same request again, which never counts twice";
    ViewError::Status(
        503,
        format!("the brokers have not confirmed the write: {cause}; {remedy}"),
    )
}

/// Runs `work` off the server's thread, which also answers queries.
pub(super) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> ViewResult<T> + Send + 'static,
) -> ViewResult<T> {
    let result = tokio::task::spawn_blocking(work).await;
    result.map_err(|error| ViewError::Status(500, error.to_string()))?
}
