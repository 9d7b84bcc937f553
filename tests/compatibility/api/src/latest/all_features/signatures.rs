// @generated from the rustdoc JSON of commit bd0ac24a (docs/compatibility.md). Do not edit.
use crate::is;
use prost::{Message};
use serde::de::{Deserialize, DeserializeOwned};
use serde::ser::{Serialize};
use std::clone::{Clone};
use std::cmp::{Eq, PartialEq};
use std::collections::{BTreeMap};
use std::convert::{AsRef, From, Into};
use std::default::{Default};
use std::error::{Error};
use std::fmt::{Debug, Display};
use std::future::{Future};
use std::iter::{IntoIterator, Iterator};
use std::marker::{Copy, Send, Sync};
use std::ops::{Fn, FnOnce, Range};
use std::option::{Option};
use std::path::{Path};
use std::pin::{Pin};
use std::result::{Result};
use std::string::{String};
use std::time::{Duration};
use std::vec::{Vec};
use streams_app::http::fuzzing::{TARGETS};
use streams_core::{BoxError, Headers, Serde, SerdeError};
use streams_core::config::{ProcessingGuarantee};
use streams_core::fuzzing::{read_back, serde_is_stable, serde_seeds, targets, valid};
use streams_core::kafka::inspect::{LogRecord};
use streams_core::topology::{Topology};
use streams_metering::fuzzing::{TARGETS as TARGETS_};
use streams_serdes::{Avro, AvroSchemaError, Cbor, MessagePack, Postcard, Protobuf};
use streams_serdes::fuzzing::{TARGETS as TARGETS__};
use streams_serdes::registry::{HttpRegistry, Reference, Registered, RegistryClient, RegistryError, Schema,
    SchemaRegistry, SchemaType, SubjectNameStrategy};
use streams_snapshots::fuzzing::{TARGETS as TARGETS___};
use streams_state::{Direction, KeyValueStore, SessionStore, StateError, StoreSpec, TaskState, VersionPut, VersionRow,
    Versioned, WindowStore};
use streams_state::conformance::{Failure, HISTORY_MS, TaskUnderTest, VersionsUnderTest, epochs, key_value_store,
    session_store, tested_specs, versioned_store, window_store};
use streams_state::fuzzing::{TARGETS as TARGETS____, Target, law};
use streams_testkit::simulate::{Compare, FaultCounts, InputRecord, Logs, Phases, Recovery, START_MS, Simulation,
    SimulationFailure, SimulationReport, UserFaults, simulate};

fn f0() -> &'static [Target] { TARGETS }
fn f1() -> &'static [Target] { TARGETS_ }
fn f2() -> &'static [Target] { TARGETS__ }
fn f3() -> &'static [Target] { TARGETS___ }
fn f4() -> i64 { HISTORY_MS }
fn f5() -> &'static [Target] { TARGETS____ }
fn f6() -> i64 { START_MS }
fn f7(a: &RegistryError) { match a { RegistryError::Unreachable(a0) => { is::<&String>(a0); } RegistryError::Refused(a0) => { is::<&String>(a0); } RegistryError::Incompatible { subject: a0, level: a1, reasons: a2 } => { is::<&String>(a0); is::<&Option<String>>(a1); is::<&String>(a2); } RegistryError::Setup(a0) => { is::<&String>(a0); } _ => {} } }
fn f8(a: &SchemaType) { match a { SchemaType::Avro => { } SchemaType::Protobuf => { } SchemaType::Json => { } } }
fn f9(a: &SubjectNameStrategy) { match a { SubjectNameStrategy::TopicValue => { } SubjectNameStrategy::TopicKey => { } SubjectNameStrategy::RecordName(a0) => { is::<&String>(a0); } SubjectNameStrategy::TopicRecordName(a0) => { is::<&String>(a0); } } }
fn f10(a: &Recovery) { match a { Recovery::SameInputs => { } Recovery::Mirror => { } _ => {} } }
fn f11(a: &Compare) { match a { Compare::Exact => { } Compare::AnyOrder => { } Compare::Values => { } Compare::Latest => { } Compare::ByLaw => { } } }
fn f12<T: PartialEq>(a: Option<T>, b: impl FnOnce(&T) -> Option<T>) -> Result<(), String> { read_back::<T>(a, b) }
fn f13<T>(a: &impl Serde<T>, b: impl IntoIterator<Item = T>) -> Vec<Vec<u8>> { serde_seeds::<T>(a, b) }
fn f14<T>(a: &impl Serde<T>, b: impl IntoIterator<Item = T>, c: &[u8]) -> Result<(), String> { serde_is_stable::<T>(a, b, c) }
fn f15() -> impl Iterator<Item = &'static Target> { targets() }
fn f16(a: &[impl AsRef<[u8]>], b: impl Fn(&[u8]) -> bool) -> Vec<Vec<u8>> { valid(a, b) }
fn f17<T: TaskUnderTest>(a: u32, b: impl Fn() -> T) -> Result<(), Failure> { epochs::<T>(a, b) }
fn f18(a: [bool; 3]) -> Vec<StoreSpec> { tested_specs(a) }
fn f19<S: SessionStore>(a: u32, b: impl Fn() -> S) -> Result<(), Failure> { session_store::<S>(a, b) }
fn f20<S: KeyValueStore>(a: u32, b: impl Fn() -> S) -> Result<(), Failure> { key_value_store::<S>(a, b) }
fn f21<S: WindowStore>(a: u32, b: bool, c: impl Fn() -> S) -> Result<(), Failure> { window_store::<S>(a, b, c) }
fn f22<S: VersionsUnderTest>(a: u32, b: impl Fn() -> S) -> Result<(), Failure> { versioned_store::<S>(a, b) }
fn f23(a: bool, b: &str) -> Result<(), String> { law(a, b) }
fn f24(a: &Topology, b: Vec<InputRecord>, c: Range<u64>) -> Result<SimulationReport, SimulationFailure> { simulate(a, b, c) }
fn f25(name: String, subject: String, version: i32) -> Reference { Reference { name, subject, version } }
fn f26(schema_type: SchemaType, text: String, references: Vec<Reference>) -> Schema { Schema { schema_type, text, references } }
fn f27(name: &'static str, check: fn(&[u8]) -> Result<(), String>, seeds: fn() -> Vec<Vec<u8>>) -> Target { Target { name, check, seeds } }
fn f28(seed: u64, what: String, faults: FaultCounts, trace: Vec<String>) -> SimulationFailure { SimulationFailure { seed, what, faults, trace } }
fn f29(seeds: u64, faults: FaultCounts, records: u64, late_records: u64, virtual_ms: i64) -> SimulationReport { SimulationReport { seeds, faults, records, late_records, virtual_ms } }
fn f30(topic: String, key: Option<Vec<u8>>, value: Option<Vec<u8>>, timestamp_ms: i64, headers: Headers) -> InputRecord { InputRecord { topic, key, value, timestamp_ms, headers } }
fn f31<'life0, 'async_trait, S_: RegistryClient>(a: &'life0 S_, b: u32) -> Pin<Box<dyn Future<Output = Result<Option<Schema>, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as RegistryClient>::schema_by_id(a, b) }
fn f32<'life0, 'life1, 'async_trait, S_: RegistryClient>(a: &'life0 S_, b: &'life1 str, c: u32) -> Pin<Box<dyn Future<Output = Result<Option<Schema>, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { <S_ as RegistryClient>::schema_by_subject_and_id(a, b, c) }
fn f33<'life0, 'life1, 'async_trait, S_: RegistryClient>(a: &'life0 S_, b: &'life1 str, c: i32) -> Pin<Box<dyn Future<Output = Result<Option<Schema>, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { <S_ as RegistryClient>::schema_by_version(a, b, c) }
fn f34<'life0, 'life1, 'life2, 'async_trait, S_: RegistryClient>(a: &'life0 S_, b: &'life1 str, c: &'life2 Schema) -> Pin<Box<dyn Future<Output = Result<Option<u32>, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as RegistryClient>::look_up(a, b, c) }
fn f35<'life0, 'life1, 'life2, 'async_trait, S_: RegistryClient>(a: &'life0 S_, b: &'life1 str, c: &'life2 Schema) -> Pin<Box<dyn Future<Output = Result<u32, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as RegistryClient>::register(a, b, c) }
fn f36<'life0, 'async_trait, S_: RegistryClient>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<Vec<String>, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as RegistryClient>::subjects(a) }
fn f37(_: &dyn RegistryClient) {  }
const _: () = { struct Own<S_>(S_); impl<S_> RegistryClient for Own<S_> where Self: Send + Sync + 'static { fn schema_by_id<'life0, 'async_trait>(self: &'life0 Self, _: u32) -> Pin<Box<dyn Future<Output = Result<Option<Schema>, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn schema_by_version<'life0, 'life1, 'async_trait>(self: &'life0 Self, _: &'life1 str, _: i32) -> Pin<Box<dyn Future<Output = Result<Option<Schema>, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { loop {} } fn look_up<'life0, 'life1, 'life2, 'async_trait>(self: &'life0 Self, _: &'life1 str, _: &'life2 Schema) -> Pin<Box<dyn Future<Output = Result<Option<u32>, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } fn register<'life0, 'life1, 'life2, 'async_trait>(self: &'life0 Self, _: &'life1 str, _: &'life2 Schema) -> Pin<Box<dyn Future<Output = Result<u32, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } fn subjects<'life0, 'async_trait>(self: &'life0 Self) -> Pin<Box<dyn Future<Output = Result<Vec<String>, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } } };
fn f39<'s_, S_: TaskUnderTest>(a: &'s_ mut S_) -> Result<TaskState, StateError> { <S_ as TaskUnderTest>::open(a) }
fn f40<'s_, S_: TaskUnderTest>(a: &'s_ S_) -> bool { <S_ as TaskUnderTest>::survives(a) }
fn f41(_: &dyn TaskUnderTest) {  }
const _: () = { struct Own<S_>(S_); impl<S_> TaskUnderTest for Own<S_> { fn open(self: &mut Self) -> Result<TaskState, StateError> { loop {} } fn survives(self: &Self) -> bool { loop {} } } };
fn f43<'s_, S_: VersionsUnderTest>(a: &'s_ mut S_, b: &[u8], c: i64, d: Option<&[u8]>) -> Result<VersionPut, StateError> { <S_ as VersionsUnderTest>::put(a, b, c, d) }
fn f44<'s_, S_: VersionsUnderTest>(a: &'s_ mut S_, b: &[u8]) -> Result<Option<VersionRow>, StateError> { <S_ as VersionsUnderTest>::get(a, b) }
fn f45<'s_, S_: VersionsUnderTest>(a: &'s_ mut S_, b: &[u8], c: i64) -> Result<Option<VersionRow>, StateError> { <S_ as VersionsUnderTest>::get_as_of(a, b, c) }
fn f46<'s_, S_: VersionsUnderTest>(a: &'s_ mut S_, b: &[u8], c: i64, d: i64, e: Direction) -> Result<Vec<VersionRow>, StateError> { <S_ as VersionsUnderTest>::versions(a, b, c, d, e) }
fn f47<'s_, S_: VersionsUnderTest>(a: &'s_ mut S_) -> Result<(), StateError> { <S_ as VersionsUnderTest>::expire(a) }
fn f48<'s_, S_: VersionsUnderTest>(a: &'s_ mut S_) -> Result<(), StateError> { <S_ as VersionsUnderTest>::disturb(a) }
fn f49(_: &dyn VersionsUnderTest) {  }
const _: () = { struct Own<S_>(S_); impl<S_> VersionsUnderTest for Own<S_> { fn put(self: &mut Self, _: &[u8], _: i64, _: Option<&[u8]>) -> Result<VersionPut, StateError> { loop {} } fn get(self: &mut Self, _: &[u8]) -> Result<Option<VersionRow>, StateError> { loop {} } fn get_as_of(self: &mut Self, _: &[u8], _: i64) -> Result<Option<VersionRow>, StateError> { loop {} } fn versions(self: &mut Self, _: &[u8], _: i64, _: i64, _: Direction) -> Result<Vec<VersionRow>, StateError> { loop {} } fn expire(self: &mut Self) -> Result<(), StateError> { loop {} } } };
fn f51(a: Box<FaultCounts>) -> Box<BTreeMap<&'static str, u64>> { a }
fn f52(a: Box<Phases>) -> Box<Vec<Vec<InputRecord>>> { a }
fn f53<T>(a: &str) -> Result<Avro<T>, AvroSchemaError> { <Avro<T>>::schema(a) }
fn f54<T>(a: &str, b: &[&str]) -> Result<Avro<T>, AvroSchemaError> { <Avro<T>>::schema_with(a, b) }
fn f55<T>(a: Avro<T>, b: bool) -> Avro<T> { <Avro<T>>::legacy_layout(a, b) }
fn f56<T>() -> MessagePack<T> { <MessagePack<T>>::new() }
fn f57<T>() -> Cbor<T> { <Cbor<T>>::new() }
fn f58<T>() -> Postcard<T> { <Postcard<T>>::new() }
fn f59<T>() -> Protobuf<T> { <Protobuf<T>>::new() }
fn f60<'s_, T: Serialize + DeserializeOwned + 'static>(a: &'s_ SchemaRegistry, b: Avro<T>) -> Registered<T> { <SchemaRegistry>::avro::<T>(a, b) }
fn f61<'s_, T: Serialize + DeserializeOwned + 'static>(a: &'s_ SchemaRegistry, b: Avro<T>, c: Vec<Reference>) -> Registered<T> { <SchemaRegistry>::avro_with_references::<T>(a, b, c) }
fn f62<'s_, T: DeserializeOwned + 'static>(a: &'s_ SchemaRegistry) -> Registered<T> { <SchemaRegistry>::avro_as_written::<T>(a) }
fn f63(a: impl RegistryClient) -> Result<SchemaRegistry, RegistryError> { <SchemaRegistry>::new(a) }
fn f64(a: SchemaRegistry, b: Duration) -> SchemaRegistry { <SchemaRegistry>::retry_for(a, b) }
fn f65(a: SchemaRegistry, b: bool) -> SchemaRegistry { <SchemaRegistry>::auto_register_schemas(a, b) }
fn f66(a: SchemaRegistry, b: &str) -> SchemaRegistry { <SchemaRegistry>::context(a, b) }
fn f67<'s_>(a: &'s_ SchemaRegistry, b: &str, c: &Schema) -> Result<u32, RegistryError> { <SchemaRegistry>::id(a, b, c) }
fn f68<'s_>(a: &'s_ SchemaRegistry, b: u32) -> Result<Option<Schema>, RegistryError> { <SchemaRegistry>::schema(a, b) }
fn f69<'s_>(a: &'s_ SchemaRegistry, b: &Schema) -> Result<Vec<Schema>, RegistryError> { <SchemaRegistry>::referenced_by(a, b) }
fn f70<'s_, T: Serialize + DeserializeOwned + 'static>(a: &'s_ SchemaRegistry, b: Schema) -> Registered<T> { <SchemaRegistry>::json::<T>(a, b) }
fn f71<'s_, T: Message + Default + 'static>(a: &'s_ SchemaRegistry, b: Schema, c: &[u16]) -> Registered<T> { <SchemaRegistry>::protobuf::<T>(a, b, c) }
fn f72(a: SchemaType, b: impl Into<String>) -> Schema { <Schema>::new(a, b) }
fn f73<T: 'static>(a: Registered<T>, b: SubjectNameStrategy) -> Registered<T> { <Registered<T>>::subject(a, b) }
fn f74<'s_, T: 'static>(a: &'s_ Registered<T>, b: &str) -> Result<u32, SerdeError> { <Registered<T>>::id_for(a, b) }
fn f75(a: &str) -> Result<HttpRegistry, RegistryError> { <HttpRegistry>::new(a) }
fn f76(a: HttpRegistry, b: &str, c: &str) -> HttpRegistry { <HttpRegistry>::basic_auth(a, b, c) }
fn f77(a: HttpRegistry, b: &str) -> HttpRegistry { <HttpRegistry>::bearer_token(a, b) }
fn f78(a: HttpRegistry, b: &str, c: &str) -> Result<HttpRegistry, RegistryError> { <HttpRegistry>::header(a, b, c) }
fn f79(a: HttpRegistry, b: bool) -> HttpRegistry { <HttpRegistry>::trust_not_found(a, b) }
fn f80(a: HttpRegistry, b: impl AsRef<Path>) -> Result<HttpRegistry, RegistryError> { <HttpRegistry>::ssl_ca_location(a, b) }
fn f81(a: AvroSchemaError) -> impl Error + Debug + Display + Send + Sync { a }
fn f82<T: Serialize + DeserializeOwned + 'static>(a: Avro<T>) -> impl Serde<T> { a }
fn f83<T>(a: Avro<T>) -> impl Clone + Debug { a }
fn f84<T>(a: MessagePack<T>) -> impl Clone + Default + Debug + Copy { a }
fn f85<T: 'static + Serialize + DeserializeOwned>(a: MessagePack<T>) -> impl Serde<T> { a }
fn f86<T>(a: Cbor<T>) -> impl Clone + Default + Debug + Copy { a }
fn f87<T: 'static + Serialize + DeserializeOwned>(a: Cbor<T>) -> impl Serde<T> { a }
fn f88<T>(a: Postcard<T>) -> impl Clone + Default + Debug + Copy { a }
fn f89<T: 'static + Serialize + DeserializeOwned>(a: Postcard<T>) -> impl Serde<T> { a }
fn f90<T>(a: Protobuf<T>) -> impl Clone + Default + Debug + Copy { a }
fn f91<T: 'static + Message + Default>(a: Protobuf<T>) -> impl Serde<T> { a }
fn f92(a: SchemaRegistry) -> impl Clone + Debug + Send + Sync { a }
fn f93(a: SchemaType) -> impl Serialize + Clone + Eq + PartialEq + Default + Debug + Copy + Send + Sync { a }
fn f94<'de>(a: SchemaType) -> impl Deserialize<'de> { a }
fn f95(a: Schema) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f96<'de>(a: Schema) -> impl Deserialize<'de> { a }
fn f97(a: Reference) -> impl Serialize + Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f98<'de>(a: Reference) -> impl Deserialize<'de> { a }
fn f99(a: RegistryError) -> impl Error + Debug + Display + Send + Sync { a }
fn f100(a: SerdeError) -> impl From<RegistryError> { a }
fn f101(a: HttpRegistry) -> impl Debug + Send + Sync + RegistryClient { a }
fn f102(a: SubjectNameStrategy) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f103<T: 'static>(a: Registered<T>) -> impl Serde<T> { a }
fn f104<T>(a: Registered<T>) -> impl Clone + Debug { a }
fn f105<S: KeyValueStore>(a: Versioned<S>) -> impl VersionsUnderTest { a }
fn f106(a: Failure) -> impl Error + Debug + Display + Send + Sync { a }
fn f107(a: Target) -> impl Clone + Debug + Copy + Send + Sync { a }
fn f108<'s_>(a: &'s_ Logs, b: &str) -> &'s_ [(i32, LogRecord)] { <Logs>::of_topic(a, b) }
fn f109<'s_>(a: &'s_ mut SimulationReport, b: &SimulationReport) { <SimulationReport>::add(a, b) }
fn f110(a: &str, b: impl Into<Vec<u8>>, c: impl Into<Vec<u8>>, d: i64) -> InputRecord { <InputRecord>::new(a, b, c, d) }
fn f111(a: &str, b: impl Into<Vec<u8>>, c: i64) -> InputRecord { <InputRecord>::delete(a, b, c) }
fn f112(a: InputRecord, b: &str, c: &[u8]) -> InputRecord { <InputRecord>::with_header(a, b, c) }
fn f113<'s_>(a: &'s_ UserFaults) -> Result<(), BoxError> { <UserFaults>::may_fail(a) }
fn f114<'s_>(a: &'s_ UserFaults) { <UserFaults>::may_panic(a) }
fn f115(a: Topology, b: Phases) -> Simulation { <Simulation>::new(a, b) }
fn f116(a: Simulation, b: &str, c: i32) -> Simulation { <Simulation>::partitions(a, b, c) }
fn f117(a: Simulation, b: Compare) -> Simulation { <Simulation>::compare(a, b) }
fn f118(a: Simulation, b: &str, c: Compare) -> Simulation { <Simulation>::compare_topic(a, b, c) }
fn f119(a: Simulation, b: ProcessingGuarantee) -> Simulation { <Simulation>::guarantee(a, b) }
fn f120(a: Simulation) -> Simulation { <Simulation>::classic_group(a) }
fn f121(a: Simulation, b: Recovery) -> Simulation { <Simulation>::recovery(a, b) }
fn f122(a: Simulation, b: i64) -> Simulation { <Simulation>::settle_ms(a, b) }
fn f123(a: Simulation, b: i64) -> Simulation { <Simulation>::live_within_ms(a, b) }
fn f124(a: Simulation, b: i64) -> Simulation { <Simulation>::start_ms(a, b) }
fn f125(a: Simulation) -> Simulation { <Simulation>::at_once(a) }
fn f126(a: Simulation) -> Simulation { <Simulation>::continue_on_errors(a) }
fn f127(a: Simulation, b: &UserFaults) -> Simulation { <Simulation>::user_faults(a, b) }
fn f128(a: Simulation, b: Vec<InputRecord>) -> Simulation { <Simulation>::harmless(a, b) }
fn f129(a: Simulation, b: Vec<InputRecord>) -> Simulation { <Simulation>::expect(a, b) }
fn f130(a: Simulation, b: impl Fn(&Logs) -> Result<(), String> + Send + Sync + 'static) -> Simulation { <Simulation>::check(a, b) }
fn f131<'s_>(a: &'s_ Simulation, b: Range<u64>) -> Result<SimulationReport, SimulationFailure> { <Simulation>::run(a, b) }
fn f132<'s_>(a: &'s_ Simulation, b: u64) -> Result<Vec<String>, String> { <Simulation>::trace(a, b) }
fn f133(a: SimulationFailure) -> impl Clone + Eq + PartialEq + Error + Debug + Display + Send + Sync { a }
fn f134(a: Logs) -> impl Clone + Default + Debug + Send + Sync { a }
fn f135(a: SimulationReport) -> impl Clone + Eq + PartialEq + Default + Debug + Send + Sync { a }
fn f136(a: Recovery) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f137(a: InputRecord) -> impl Clone + Eq + PartialEq + Debug + Send + Sync { a }
fn f138(a: Compare) -> impl Clone + Eq + PartialEq + Debug + Copy + Send + Sync { a }
fn f139(a: UserFaults) -> impl Clone + Default + Debug + Send + Sync { a }
fn f140(a: Simulation) -> impl Clone + Send + Sync { a }
