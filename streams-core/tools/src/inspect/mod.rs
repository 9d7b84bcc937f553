//! Reports for operators: an application's lag, task assignment, blocking transactions, the outcome of each record, and
//! whether every input reached the output once.
//!
//! The reports are computed from broker responses, which `kafka::inspect` requests. They are serializable, for use by
//! other tools.

mod audit;
mod card;
mod committed;
pub mod doctor;
mod explain;
mod id_field;
mod lag;
mod lineage;
mod log;
mod permissions;
mod redrive;
mod reset;
mod tasks;
mod transactions;

pub use audit::{Audit, AuditReport, IdCount};
pub use card::{ApplicationSummary, CardOutput, CardStore};
pub use committed::committed_drops;
pub use explain::{Effect, Explainer, InputPartition, InputRecord, Merged};
pub use id_field::IdField;
pub use lag::{LagReport, LogEnds, PartitionLag};
pub use lineage::{Lineage, ResultKind, Results, Windows};
pub use log::{Ledger, RecordState};
pub use permissions::{Permission, Resource};
pub use redrive::{RedriveCheck, RedriveRisk};
pub use reset::{MovedOffset, OwnTopics, ResetPlan};
pub use tasks::{GroupReport, MemberReport};
pub use transactions::{BlockingProducer, TransactionReport};
