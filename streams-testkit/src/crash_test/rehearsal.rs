//! A run on the test driver, which measures the work and shows whether the events reach the outputs.

use streams_core::test_driver::{DriverOptions, TopologyTestDriver, broker_of, close_windows, core_of};
use streams_core::{ProcessResult, TopicPartition};

use super::CrashTestError;
use super::subject::{Counts, Subject};

pub(super) struct Rehearsal {
    /// The records that it has processed, including those of repartition topics.
    pub(super) records: u64,
    /// The records in the outputs, the repartition topics and the dead-letter topic.
    pub(super) counts: Counts,
    /// The empty topics among those that get records if the open windows are closed.
    waiting: Vec<String>,
}

impl Rehearsal {
    pub(super) fn of(subject: &Subject) -> Result<Self, CrashTestError> {
        Self::run(subject).map_err(|error| CrashTestError::new(format!("the undisturbed run fails: {error}")))
    }

    fn run(subject: &Subject) -> ProcessResult<Self> {
        let options = DriverOptions {
            partitions: subject.partitions.clone(),
            now_ms: subject.start_ms,
            commit_each: false,
            ..DriverOptions::of(&subject.config)
        };
        let mut driver = TopologyTestDriver::new(&subject.topology, options)?;
        driver.with_backlog(|driver| {
            for input in &subject.inputs {
                let (key, value) = (input.key.as_deref(), input.value.as_deref());
                driver.pipe(&input.topic, key, value, input.timestamp_ms, &input.headers)?;
            }
            Ok(())
        })?;
        let records = core_of(&driver).status().counters.processed_records;
        let counts = count(&driver, subject);
        close_windows(&mut driver)?;
        let mut closed = count(&driver, subject);
        closed.remove(&subject.config.effective_dead_letter_topic());
        closed.retain(|topic, records| *records > 0 && counts.get(topic) == Some(&0));
        Ok(Rehearsal {
            records: records.max(subject.inputs.len() as u64),
            counts,
            waiting: closed.into_keys().collect(),
        })
    }

    pub(super) fn check_windows(&self) -> Result<(), CrashTestError> {
        if self.waiting.is_empty() {
            return Ok(());
        }
        Err(CrashTestError::new(format!(
            "no window has closed for {}, so the test proves nothing there; add an event that is later than a window's end \
             and grace period",
            self.waiting.join(", ")
        )))
    }
}

fn count(driver: &TopologyTestDriver, subject: &Subject) -> Counts {
    let (broker, dead_letters) = (broker_of(driver), subject.config.effective_dead_letter_topic());
    let mut counts = Counts::new();
    for topic in broker.topic_names() {
        if !(subject.outputs.contains(topic) || subject.plan.reads_repartition(topic) || topic == dead_letters) {
            continue;
        }
        let mut records = 0;
        for partition in 0..broker.partitions(topic).unwrap_or(0) {
            if let Some(log) = broker.log(&TopicPartition::new(topic, partition)) {
                // Processed repartition records may have been deleted.
                records += log.with_history().read_committed(0, usize::MAX).0.len();
            }
        }
        counts.insert(topic.to_owned(), records);
    }
    counts
}
