//! The topics: names, partitions, configs.

/// Unlimited retention, because the event times are from 2013 and brokers delete records by timestamp.
pub const RETENTION: (&str, &str) = ("retention.ms", "-1");

/// Partitions of every topic but the global one.
pub const PARTITIONS: i32 = 2;

/// The names of the topics, all with a prefix, so that several runs can share a broker.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names {
    prefix: String,
}

macro_rules! topics {
    ($($(#[$doc:meta])* $method:ident = $name:literal, $cleanup:literal, $partitions:expr;)*) => {
        impl Names {
            $($(#[$doc])*
            pub fn $method(&self) -> String {
                format!("{}{}", self.prefix, $name)
            })*

            /// Every topic: name, cleanup policy, partitions.
            pub fn all(&self) -> Vec<(String, &'static str, i32)> {
                vec![$((self.$method(), $cleanup, $partitions)),*]
            }
        }
    };
}

topics! {
    /// Aircraft by tail number.
    planes = "planes", "compact", PARTITIONS;
    /// Airlines by code; every instance reads all of them.
    airlines = "airlines", "compact", 1;
    /// Departures as they arrive.
    raw = "departures.raw", "delete", PARTITIONS;
    /// Normalized departures to bill.
    normalized = "usage.normalized", "delete", PARTITIONS;
    /// Cancelled departures.
    cancelled = "departures.cancelled", "delete", PARTITIONS;
    /// Records that cannot be decoded.
    dead_letters = "billing.dlq", "delete", PARTITIONS;
    /// Departures with their charge.
    events = "billing.events", "delete", PARTITIONS;
    /// Totals by carrier, origin and day.
    daily = "billing.daily", "compact", PARTITIONS;
    /// Departures that arrived too late for their daily total. The monthly totals include them.
    corrections = "billing.corrections", "delete", PARTITIONS;
    /// Totals by carrier and month.
    invoices = "billing.invoice-candidates", "compact", PARTITIONS;
}

impl Names {
    /// Creates names that start with `prefix`, which may be empty.
    pub fn with_prefix(prefix: &str) -> Self {
        Names {
            prefix: prefix.to_owned(),
        }
    }

    /// The application's id.
    pub fn application_id(&self) -> String {
        format!("{}usage-billing", self.prefix)
    }

    /// Returns the topics for which the application commits offsets: its inputs and its repartition topics.
    pub fn inputs(&self) -> Vec<String> {
        let repartitions =
            ["by-tail", "by-origin", "by-month"].map(|name| format!("{}-{name}-repartition", self.application_id()));
        let mut inputs = vec![self.raw(), self.planes()];
        inputs.extend(repartitions);
        inputs
    }

    /// Creates any missing topics.
    ///
    /// # Errors
    /// Fails if the broker rejects a request.
    #[cfg(feature = "kafka")]
    pub fn create(&self, kafka: &streams_testkit::Kafka) -> anyhow::Result<()> {
        let there = kafka.topics().list()?;
        for (name, cleanup, partitions) in self.all() {
            if !there.contains(&name) {
                kafka.create_topic(&name, partitions, &[("cleanup.policy", cleanup), RETENTION])?;
            }
        }
        Ok(())
    }
}
