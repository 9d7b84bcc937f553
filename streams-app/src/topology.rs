//! The values that an application can run.

use streams_dsl::{BoxError, Topology, TransactionalLoop};

/// A [`Topology`], a [`TransactionalLoop`], or a `Result` of either.
pub trait IntoTopology {
    /// Returns what an [`App`](crate::App) runs.
    ///
    /// # Errors
    /// Returns the error of a `Result`.
    fn into_program(self) -> Result<Program, BoxError>;
}

/// A loop is kept apart from its topology because it sets up its own instance.
#[derive(Clone)]
pub enum Program {
    /// A topology.
    Topology(Topology),
    /// A transactional loop.
    Loop(TransactionalLoop),
}

impl Program {
    pub(crate) fn topology(&self) -> &Topology {
        match self {
            Program::Topology(topology) => topology,
            Program::Loop(transactional) => transactional.topology(),
        }
    }
}

impl IntoTopology for Topology {
    fn into_program(self) -> Result<Program, BoxError> {
        Ok(Program::Topology(self))
    }
}

impl IntoTopology for TransactionalLoop {
    fn into_program(self) -> Result<Program, BoxError> {
        Ok(Program::Loop(self))
    }
}

impl<T: IntoTopology, E: Into<BoxError>> IntoTopology for Result<T, E> {
    fn into_program(self) -> Result<Program, BoxError> {
        self.map_err(Into::into)?.into_program()
    }
}
