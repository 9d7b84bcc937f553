// @generated from the rustdoc JSON of commit bd0ac24a (docs/compatibility.md). Do not edit.
const _: () = { use streams_app::http::{fuzzing}; };
const _: () = { use streams_app::http::fuzzing::{TARGETS}; };
const _: () = { use streams_core::{fuzzing}; };
const _: () = { use streams_core::fuzzing::{Target, law, read_back, serde_is_stable, serde_seeds, targets, valid}; };
const _: () = { use streams_http::{fuzzing}; };
const _: () = { use streams_http::fuzzing::{TARGETS}; };
const _: () = { use streams_metering::{fuzzing}; };
const _: () = { use streams_metering::fuzzing::{TARGETS}; };
const _: () = { use streams_serdes::{Avro, AvroSchemaError, Cbor, MessagePack, Postcard, Protobuf, fuzzing, registry};
    };
const _: () = { use streams_serdes::fuzzing::{TARGETS}; };
const _: () = { use streams_serdes::registry::{HttpRegistry, Reference, Registered, RegistryClient, RegistryError,
    Schema, SchemaRegistry, SchemaType, SubjectNameStrategy}; };
const _: () = { use streams_snapshots::{fuzzing}; };
const _: () = { use streams_snapshots::fuzzing::{TARGETS}; };
const _: () = { use streams_state::{conformance, fuzzing}; };
const _: () = { use streams_state::conformance::{Failure, HISTORY_MS, TaskUnderTest, VersionsUnderTest, epochs,
    key_value_store, session_store, tested_specs, versioned_store, window_store}; };
const _: () = { use streams_state::fuzzing::{TARGETS, Target, law}; };
const _: () = { use streams_testkit::{simulate}; };
const _: () = { use streams_testkit::simulate::{Compare, FaultCounts, InputRecord, Logs, Phases, Recovery, START_MS,
    Simulation, SimulationFailure, SimulationReport, UserFaults, simulate}; };
