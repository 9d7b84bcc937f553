//! The record in the topology history with which a rollback asks the deployed instances to drain repartition topics.

/// A request to the instances of the active topology.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// Whether they must leave the group, and not only hold back their input.
    pub stops: bool,
    /// When it expires, in milliseconds since the Unix epoch.
    pub until_ms: i64,
    /// The topics to drain.
    pub topics: Vec<String>,
}

impl Request {
    /// Returns the record's value.
    #[must_use]
    pub fn encode(&self) -> String {
        let step = if self.stops { "stop" } else { "hold" };
        let topics: String = self.topics.iter().flat_map(|topic| [" ", topic]).collect();
        format!("1 {step} {}{topics}", self.until_ms)
    }

    /// Returns `None` for any other text, which withdraws the previous request.
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        let mut words = text.strip_prefix("1 ")?.split(' ');
        Some(Request {
            stops: words.next()? == "stop",
            until_ms: words.next()?.parse().ok()?,
            topics: words.map(str::to_owned).collect(),
        })
    }
}
