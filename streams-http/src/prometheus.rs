//! A Prometheus recorder for the `metrics` facade that removes a task's series when the task closes.
//!
//! The facade cannot unregister a series, so exporters keep them indefinitely or guess from idle time. Its handles are
//! reference-counted, though, and the runtime holds a task's handles exactly as long as it owns the task.

mod series;
mod text;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use axum::Router;
use axum::http::{StatusCode, header};
use axum::routing::get;
use metrics::{Counter, Gauge, Histogram, Key, KeyName, Metadata, Recorder, SharedString, Unit};
use metrics_util::registry::Registry;
use streams_core::metrics::{Kind, METRICS};
use tokio::time::Instant;

use crate::error::ServerError;
use series::{Series, SeriesMaker};
use text::Exposition;

/// The default series limit: enough for several hundred tasks with one store each.
const MAX_SERIES: usize = 50_000;
/// Long enough for both servers of a Prometheus pair to scrape a task's final counts, and for a task to return quickly.
const LINGER: Duration = Duration::from_secs(60);
const REFUSED: &str = "kafka_streams_series_refused_total";

/// Options for a [`PrometheusRecorder`].
///
/// ```
/// use streams_http::{PrometheusOptions, PrometheusRecorder};
/// let recorder = PrometheusRecorder::new(PrometheusOptions::default().buckets("invoice_cents", &[100.0, 10_000.0]));
/// metrics::with_local_recorder(&recorder, || metrics::histogram!("invoice_cents").record(250.0));
/// assert!(recorder.render().contains("invoice_cents_bucket{le=\"10000\"} 1\n"));
/// ```
#[derive(Clone, Debug)]
pub struct PrometheusOptions {
    max_series: usize,
    linger: Duration,
    buckets: BTreeMap<String, Vec<f64>>,
}

impl Default for PrometheusOptions {
    fn default() -> Self {
        let histograms = METRICS.iter().filter(|metric| metric.kind == Kind::Histogram);
        let buckets = histograms.map(|metric| (metric.published_name(), metric.buckets().to_vec()));
        PrometheusOptions {
            max_series: MAX_SERIES,
            linger: LINGER,
            buckets: buckets.collect(),
        }
    }
}

impl PrometheusOptions {
    /// Sets the maximum number of series; a histogram counts as one. Defaults to 50,000.
    ///
    /// Additional series record nothing and are counted in `kafka_streams_series_refused_total`.
    #[must_use]
    pub fn max_series(mut self, max_series: usize) -> Self {
        self.max_series = max_series;
        self
    }

    /// Sets how long the series of a closed task or thread are still exported. Defaults to one minute.
    ///
    /// The time starts at the first scrape after the close. That scrape always includes them, so final counts are not
    /// lost.
    #[must_use]
    pub fn linger(mut self, linger: Duration) -> Self {
        self.linger = linger;
        self
    }

    /// Sets the upper bounds of a histogram's buckets, in any order.
    ///
    /// The library's histograms have defaults that suit their units. Others default to 0.005 through 10, which suits
    /// seconds.
    #[must_use]
    pub fn buckets(mut self, name: &str, bounds: &[f64]) -> Self {
        let mut bounds: Vec<f64> = bounds.iter().copied().filter(|bound| bound.is_finite()).collect();
        bounds.sort_by(f64::total_cmp);
        bounds.dedup();
        self.buckets.insert(name.to_owned(), bounds);
        self
    }
}

/// A recorder that exports the library's and the application's metrics at [`/metrics`](crate::StateServer::metrics).
///
/// The series of a task or stream thread are removed when it closes; all others remain. Clones share their series.
///
/// The number of series does not depend on the data, except that a sink that chooses a topic per record has two per
/// topic. Series beyond `PrometheusOptions::max_series` (50,000) are rejected with a warning.
///
/// ```
/// use streams_http::{PrometheusRecorder, StateServer};
/// # fn main() -> Result<(), streams_http::ServerError> {
/// let recorder = PrometheusRecorder::default().install()?; // before KafkaStreams::start
/// metrics::counter!("invoices_total", "currency" => "EUR").increment(2);
/// assert!(recorder.render().contains("invoices_total{currency=\"EUR\"} 2\n"));
/// let server = StateServer::new().metrics(recorder).listen_on_loopback(0)?;
/// # drop(server);
/// # Ok(()) }
/// ```
///
/// Java: `JmxReporter` with Prometheus' JMX exporter.
#[derive(Clone)]
pub struct PrometheusRecorder(Arc<Inner>);

struct Inner {
    registry: Registry<Key, SeriesMaker>,
    help: Mutex<BTreeMap<String, String>>,
    max_series: usize,
    linger: Duration,
    /// Held while creating a series, so that two threads cannot both take the last free slot.
    admission: Mutex<()>,
    series: AtomicUsize,
    refused: AtomicU64,
}

impl Default for PrometheusRecorder {
    fn default() -> Self {
        Self::new(PrometheusOptions::default())
    }
}

impl PrometheusRecorder {
    /// Creates a recorder without installing it.
    #[must_use]
    pub fn new(options: PrometheusOptions) -> Self {
        PrometheusRecorder(Arc::new(Inner {
            registry: Registry::new(SeriesMaker {
                buckets: options.buckets,
            }),
            help: Mutex::default(),
            max_series: options.max_series,
            linger: options.linger,
            admission: Mutex::default(),
            series: AtomicUsize::new(0),
            refused: AtomicU64::new(0),
        }))
    }

    /// Installs this as the process's global recorder. Instances that were started earlier do not record to it.
    ///
    /// # Errors
    /// Returns [`ServerError::Recorder`] if a recorder is already installed.
    pub fn install(self) -> Result<Self, ServerError> {
        metrics::set_global_recorder(self.clone()).map_err(|_| ServerError::Recorder)?;
        Ok(self)
    }

    /// Renders all series, sorted, in Prometheus text format 0.0.4, and removes expired series.
    #[must_use]
    pub fn render(&self) -> String {
        self.render_at(Instant::now())
    }

    pub(crate) fn render_at(&self, now: Instant) -> String {
        let Inner { registry, linger, .. } = &*self.0;
        let mut values = Vec::new();
        // Runs under the registry's lock, so that no handle is issued for a series being removed. Formatting happens
        // later.
        let mut keep = |kind: Kind, key: &Key, series: &Arc<Series>| {
            if series.has_expired(now, *linger) {
                self.0.series.fetch_sub(1, Relaxed);
                return false;
            }
            values.push((key.clone(), series.value(kind)));
            true
        };
        registry.retain_counters(|key, series| keep(Kind::Counter, key, series));
        registry.retain_gauges(|key, series| keep(Kind::Gauge, key, series));
        registry.retain_histograms(|key, series| keep(Kind::Histogram, key, series));
        let refused = self.0.refused.load(Relaxed);
        values.extend((refused > 0).then(|| (Key::from_name(REFUSED), series::Value::Counter(refused))));
        let help = lock(&self.0.help).clone();
        Exposition::new(&values, &help).to_string()
    }

    /// Returns the series for a key, and creates it if the limit allows.
    fn series(
        &self,
        key: &Key,
        find: impl Fn() -> Option<Arc<Series>>,
        make: impl FnOnce() -> Arc<Series>,
    ) -> Option<Arc<Series>> {
        let series = find().or_else(|| {
            let _admission = lock(&self.0.admission);
            let fits = |count| (count < self.0.max_series).then_some(count + 1);
            find().or_else(|| self.0.series.try_update(Relaxed, Relaxed, fits).is_ok().then(make))
        });
        if series.is_none() && self.0.refused.fetch_add(1, Relaxed) == 0 {
            tracing::warn!(
                metric = key.name(),
                max_series = self.0.max_series,
                "the metrics recorder is full and rejects new series; check for a high-cardinality label, or increase \
                 PrometheusOptions::max_series"
            );
            self.describe(
                REFUSED,
                "Requests for a new series that were rejected because the recorder was full.",
            );
        }
        series.inspect(|series| series.wanted())
    }

    fn describe(&self, name: &str, help: &str) {
        lock(&self.0.help).insert(name.to_owned(), help.to_owned());
    }
}

impl Recorder for PrometheusRecorder {
    fn describe_counter(&self, name: KeyName, _: Option<Unit>, help: SharedString) {
        self.describe(name.as_str(), &help);
    }

    fn register_counter(&self, key: &Key, _: &Metadata<'_>) -> Counter {
        let registry = &self.0.registry;
        let make = || registry.get_or_create_counter(key, Arc::clone);
        let series = self.series(key, || registry.get_counter(key), make);
        series.map_or_else(Counter::noop, |series| Counter::from_arc(series))
    }

    fn describe_gauge(&self, name: KeyName, _: Option<Unit>, help: SharedString) {
        self.describe(name.as_str(), &help);
    }

    fn register_gauge(&self, key: &Key, _: &Metadata<'_>) -> Gauge {
        let registry = &self.0.registry;
        let make = || registry.get_or_create_gauge(key, Arc::clone);
        let series = self.series(key, || registry.get_gauge(key), make);
        series.map_or_else(Gauge::noop, |series| Gauge::from_arc(series))
    }

    fn describe_histogram(&self, name: KeyName, _: Option<Unit>, help: SharedString) {
        self.describe(name.as_str(), &help);
    }

    fn register_histogram(&self, key: &Key, _: &Metadata<'_>) -> Histogram {
        let registry = &self.0.registry;
        let make = || registry.get_or_create_histogram(key, Arc::clone);
        let series = self.series(key, || registry.get_histogram(key), make);
        series.map_or_else(Histogram::noop, |series| Histogram::from_arc(series))
    }
}

impl std::fmt::Debug for PrometheusRecorder {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PrometheusRecorder")
            .field("series", &self.0.series)
            .finish_non_exhaustive()
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(crate) fn router(recorder: PrometheusRecorder) -> Router {
    // Rendering megabytes of text must not delay a probe.
    let scrape = move || async move {
        match tokio::task::spawn_blocking(move || recorder.render()).await {
            Ok(text) => Ok((
                [(header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")],
                text,
            )),
            Err(error) => Err((StatusCode::INTERNAL_SERVER_ERROR, error.to_string())),
        }
    };
    Router::new().route("/metrics", get(scrape))
}
