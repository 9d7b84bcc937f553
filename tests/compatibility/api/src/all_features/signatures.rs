// @generated from the rustdoc JSON of commit 3f79804 (docs/compatibility.md). Do not edit.
use crate::{Implementor, is};
use prost::{Message};
use serde::{Deserialize, Serialize};
use serde::de::{DeserializeOwned};
use std::error::{Error};
use std::fmt::{Debug, Display};
use std::ops::{Range};
use std::path::{Path};
use std::pin::{Pin};
use std::time::{Duration};
use streams_core::{BoxError, Headers, Serde, SerdeError};
use streams_core::config::{ProcessingGuarantee};
use streams_core::fuzzing::{read_back, serde_is_stable, serde_seeds, targets, valid};
use streams_core::test_driver::{LogRecord};
use streams_core::topology::{Topology};
use streams_http::fuzzing::{TARGETS as FUZZING_TARGETS};
use streams_serdes::{Avro, AvroSchemaError, Cbor, MessagePack, Postcard, Protobuf};
use streams_serdes::fuzzing::{TARGETS as FUZZING_TARGETS2};
use streams_serdes::registry::{HttpRegistry, Reference, Registered, RegistryClient, RegistryError, Schema,
    SchemaRegistry, SchemaType, SubjectNameStrategy};
use streams_snapshots::fuzzing::{TARGETS as FUZZING_TARGETS22};
use streams_state::{Direction, KeyValueStore as StateKeyValueStore, SessionStore as StateSessionStore, StateError,
    StoreSpec, TaskState, VersionPut, VersionRow, Versioned, WindowStore as StateWindowStore};
use streams_state::conformance::{Failure, HISTORY_MS, TaskUnderTest, VersionsUnderTest, epochs, key_value_store,
    session_store, tested_specs, versioned_store, window_store};
use streams_state::fuzzing::{TARGETS, Target, law};
use streams_testkit::simulate::{Compare, FaultCounts, InputRecord as SimulateInputRecord, Logs, Phases, START_MS,
    Simulation, SimulationFailure, SimulationReport, UserFaults, simulate};

fn f0(a: Failure) -> impl Send + Sync + Error + Debug + Display { a }
fn f1<S_: TaskUnderTest>(a: &mut S_) -> Result<TaskState, StateError> { <S_ as TaskUnderTest>::open(a) }
fn f2<S_: TaskUnderTest>(a: &S_) -> bool { <S_ as TaskUnderTest>::survives(a) }
impl<S_> TaskUnderTest for Implementor<S_> { fn open(self: &mut Self) -> Result<TaskState, StateError> { loop {} } fn survives(self: &Self) -> bool { loop {} } }
fn f4<T: TaskUnderTest>(a: u32, b: impl Fn() -> T) -> Result<(), Failure> { epochs::<T>(a, b) }
fn f5(a: [bool; 3]) -> Vec<StoreSpec> { tested_specs(a) }
fn f6<S: StateSessionStore>(a: u32, b: impl Fn() -> S) -> Result<(), Failure> { session_store::<S>(a, b) }
fn f7<S: StateKeyValueStore>(a: u32, b: impl Fn() -> S) -> Result<(), Failure> { key_value_store::<S>(a, b) }
fn f8<S: StateWindowStore>(a: u32, b: bool, c: impl Fn() -> S) -> Result<(), Failure> { window_store::<S>(a, b, c) }
fn f9<S_: VersionsUnderTest>(a: &mut S_, b: &[u8], c: i64, d: Option<&[u8]>) -> Result<VersionPut, StateError> { <S_ as VersionsUnderTest>::put(a, b, c, d) }
fn f10<S_: VersionsUnderTest>(a: &mut S_, b: &[u8]) -> Result<Option<VersionRow>, StateError> { <S_ as VersionsUnderTest>::get(a, b) }
fn f11<S_: VersionsUnderTest>(a: &mut S_, b: &[u8], c: i64) -> Result<Option<VersionRow>, StateError> { <S_ as VersionsUnderTest>::get_as_of(a, b, c) }
fn f12<S_: VersionsUnderTest>(a: &mut S_, b: &[u8], c: i64, d: i64, e: Direction) -> Result<Vec<VersionRow>, StateError> { <S_ as VersionsUnderTest>::versions(a, b, c, d, e) }
fn f13<S_: VersionsUnderTest>(a: &mut S_) -> Result<(), StateError> { <S_ as VersionsUnderTest>::expire(a) }
fn f14<S_: VersionsUnderTest>(a: &mut S_) -> Result<(), StateError> { <S_ as VersionsUnderTest>::disturb(a) }
impl<S_> VersionsUnderTest for Implementor<S_> { fn put(self: &mut Self, _: &[u8], _: i64, _: Option<&[u8]>) -> Result<VersionPut, StateError> { loop {} } fn get(self: &mut Self, _: &[u8]) -> Result<Option<VersionRow>, StateError> { loop {} } fn get_as_of(self: &mut Self, _: &[u8], _: i64) -> Result<Option<VersionRow>, StateError> { loop {} } fn versions(self: &mut Self, _: &[u8], _: i64, _: i64, _: Direction) -> Result<Vec<VersionRow>, StateError> { loop {} } fn expire(self: &mut Self) -> Result<(), StateError> { loop {} } }
fn f16<S: VersionsUnderTest>(a: u32, b: impl Fn() -> S) -> Result<(), Failure> { versioned_store::<S>(a, b) }
fn f17(name: &'static str, check: fn(&[u8]) -> Result<(), String>, seeds: fn() -> Vec<Vec<u8>>) -> Target { Target { name, check, seeds } }
fn f18(a: Target) -> impl Clone + Copy + Send + Sync + Debug { a }
fn f19(a: bool, b: &str) -> Result<(), String> { law(a, b) }
fn f20<S: StateKeyValueStore>(a: Versioned<S>) -> impl VersionsUnderTest { a }
fn f21<T: PartialEq>(a: Option<T>, b: impl FnOnce(&T) -> Option<T>) -> Result<(), String> { read_back::<T>(a, b) }
fn f22<T>(a: &impl Serde<T>, b: impl IntoIterator<Item = T>) -> Vec<Vec<u8>> { serde_seeds::<T>(a, b) }
fn f23<T>(a: &impl Serde<T>, b: impl IntoIterator<Item = T>, c: &[u8]) -> Result<(), String> { serde_is_stable::<T>(a, b, c) }
fn f24() -> impl Iterator<Item = &'static Target> { targets() }
fn f25(a: &[impl AsRef<[u8]>], b: impl Fn(&[u8]) -> bool) -> Vec<Vec<u8>> { valid(a, b) }
fn f26<T>(a: &str) -> Result<Avro<T>, AvroSchemaError> { <Avro<T>>::schema(a) }
fn f27<T: Serialize + DeserializeOwned + 'static>(a: Avro<T>) -> impl Serde<T> { a }
fn f28<T>(a: Avro<T>) -> impl Clone + Debug { a }
fn f29(a: AvroSchemaError) -> impl Send + Sync + Error + Debug + Display { a }
fn f30<T>() -> Cbor<T> { <Cbor<T>>::new() }
fn f31<T>(a: Cbor<T>) -> impl Clone + Copy + Default + Debug { a }
fn f32<T: 'static + Serialize + DeserializeOwned>(a: Cbor<T>) -> impl Serde<T> { a }
fn f33<T>() -> MessagePack<T> { <MessagePack<T>>::new() }
fn f34<T>(a: MessagePack<T>) -> impl Clone + Copy + Default + Debug { a }
fn f35<T: 'static + Serialize + DeserializeOwned>(a: MessagePack<T>) -> impl Serde<T> { a }
fn f36<T>() -> Postcard<T> { <Postcard<T>>::new() }
fn f37<T>(a: Postcard<T>) -> impl Clone + Copy + Default + Debug { a }
fn f38<T: 'static + Serialize + DeserializeOwned>(a: Postcard<T>) -> impl Serde<T> { a }
fn f39<T>() -> Protobuf<T> { <Protobuf<T>>::new() }
fn f40<T>(a: Protobuf<T>) -> impl Clone + Copy + Default + Debug { a }
fn f41<T: 'static + Message + Default>(a: Protobuf<T>) -> impl Serde<T> { a }
fn f42<T: Serialize + DeserializeOwned + 'static>(a: &SchemaRegistry, b: Avro<T>) -> Registered<T> { a.avro::<T>(b) }
fn f43<T: DeserializeOwned + 'static>(a: &SchemaRegistry) -> Registered<T> { a.avro_as_written::<T>() }
fn f44(a: impl RegistryClient) -> Result<SchemaRegistry, RegistryError> { SchemaRegistry::new(a) }
fn f45(a: SchemaRegistry, b: Duration) -> SchemaRegistry { a.retry_for(b) }
fn f46(a: SchemaRegistry, b: bool) -> SchemaRegistry { a.auto_register_schemas(b) }
fn f47(a: &SchemaRegistry, b: &str, c: &Schema) -> Result<u32, RegistryError> { a.id(b, c) }
fn f48(a: &SchemaRegistry, b: u32) -> Result<Option<Schema>, RegistryError> { a.schema(b) }
fn f49(a: &SchemaRegistry, b: &Schema) -> Result<Vec<Schema>, RegistryError> { a.referenced_by(b) }
fn f50<T: Serialize + DeserializeOwned + 'static>(a: &SchemaRegistry, b: Schema) -> Registered<T> { a.json::<T>(b) }
fn f51<T: Message + Default + 'static>(a: &SchemaRegistry, b: Schema, c: &[u16]) -> Registered<T> { a.protobuf::<T>(b, c) }
fn f52(a: SchemaRegistry) -> impl Clone + Send + Sync + Debug { a }
fn f53(name: String, subject: String, version: i32) -> Reference { Reference { name, subject, version } }
fn f54(a: Reference) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f55<'de>(a: Reference) -> impl Deserialize<'de> { a }
fn f56<'life0, 'async_trait, S_: RegistryClient>(a: &'life0 S_, b: u32) -> Pin<Box<dyn Future<Output = Result<Option<Schema>, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as RegistryClient>::schema_by_id(a, b) }
fn f57<'life0, 'life1, 'async_trait, S_: RegistryClient>(a: &'life0 S_, b: &'life1 str, c: i32) -> Pin<Box<dyn Future<Output = Result<Option<Schema>, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { <S_ as RegistryClient>::schema_by_version(a, b, c) }
fn f58<'life0, 'life1, 'life2, 'async_trait, S_: RegistryClient>(a: &'life0 S_, b: &'life1 str, c: &'life2 Schema) -> Pin<Box<dyn Future<Output = Result<Option<u32>, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as RegistryClient>::look_up(a, b, c) }
fn f59<'life0, 'life1, 'life2, 'async_trait, S_: RegistryClient>(a: &'life0 S_, b: &'life1 str, c: &'life2 Schema) -> Pin<Box<dyn Future<Output = Result<u32, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { <S_ as RegistryClient>::register(a, b, c) }
fn f60<'life0, 'async_trait, S_: RegistryClient>(a: &'life0 S_) -> Pin<Box<dyn Future<Output = Result<Vec<String>, RegistryError>> + Send + 'async_trait>> where S_: 'async_trait, 'life0: 'async_trait { <S_ as RegistryClient>::subjects(a) }
impl<S_> RegistryClient for Implementor<S_> where Self: Send + Sync + 'static { fn schema_by_id<'life0, 'async_trait>(self: &'life0 Self, _: u32) -> Pin<Box<dyn Future<Output = Result<Option<Schema>, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } fn schema_by_version<'life0, 'life1, 'async_trait>(self: &'life0 Self, _: &'life1 str, _: i32) -> Pin<Box<dyn Future<Output = Result<Option<Schema>, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait { loop {} } fn look_up<'life0, 'life1, 'life2, 'async_trait>(self: &'life0 Self, _: &'life1 str, _: &'life2 Schema) -> Pin<Box<dyn Future<Output = Result<Option<u32>, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } fn register<'life0, 'life1, 'life2, 'async_trait>(self: &'life0 Self, _: &'life1 str, _: &'life2 Schema) -> Pin<Box<dyn Future<Output = Result<u32, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait, 'life1: 'async_trait, 'life2: 'async_trait { loop {} } fn subjects<'life0, 'async_trait>(self: &'life0 Self) -> Pin<Box<dyn Future<Output = Result<Vec<String>, RegistryError>> + Send + 'async_trait>> where Self: 'async_trait, 'life0: 'async_trait { loop {} } }
fn f62(a: &RegistryError) { match a { RegistryError::Unreachable(a) => is::<&String>(a), RegistryError::Refused(a) => is::<&String>(a), RegistryError::Incompatible { subject, level, reasons } => is::<(&String, &Option<String>, &String)>((subject, level, reasons)), RegistryError::Setup(a) => is::<&String>(a), _ => () } }
fn f63(a: RegistryError) -> impl Send + Sync + Error + Debug + Display { a }
fn f64(a: SerdeError) -> impl From<RegistryError> { a }
fn f65(schema_type: SchemaType, text: String, references: Vec<Reference>) -> Schema { Schema { schema_type, text, references } }
fn f66(a: SchemaType, b: impl Into<String>) -> Schema { Schema::new(a, b) }
fn f67(a: Schema) -> impl Clone + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f68<'de>(a: Schema) -> impl Deserialize<'de> { a }
fn f69(a: &SchemaType) { match a { SchemaType::Avro => (), SchemaType::Protobuf => (), SchemaType::Json => () } }
fn f70(a: SchemaType) -> impl Clone + Copy + Default + Eq + PartialEq + Send + Sync + Serialize + Debug { a }
fn f71<'de>(a: SchemaType) -> impl Deserialize<'de> { a }
fn f72<T: 'static>(a: Registered<T>, b: SubjectNameStrategy) -> Registered<T> { a.subject(b) }
fn f73<T: 'static>(a: &Registered<T>, b: &str) -> Result<u32, SerdeError> { a.id_for(b) }
fn f74<T: 'static>(a: Registered<T>) -> impl Serde<T> { a }
fn f75<T>(a: Registered<T>) -> impl Clone + Debug { a }
fn f76(a: &SubjectNameStrategy) { match a { SubjectNameStrategy::TopicValue => (), SubjectNameStrategy::TopicKey => (), SubjectNameStrategy::RecordName(a) => is::<&String>(a), SubjectNameStrategy::TopicRecordName(a) => is::<&String>(a) } }
fn f77(a: SubjectNameStrategy) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f78(a: &str) -> Result<HttpRegistry, RegistryError> { HttpRegistry::new(a) }
fn f79(a: HttpRegistry, b: &str, c: &str) -> HttpRegistry { a.basic_auth(b, c) }
fn f80(a: HttpRegistry, b: &str) -> HttpRegistry { a.bearer_token(b) }
fn f81(a: HttpRegistry, b: impl AsRef<Path>) -> Result<HttpRegistry, RegistryError> { a.ssl_ca_location(b) }
fn f82(a: HttpRegistry) -> impl Send + Sync + Debug + RegistryClient { a }
fn f83(a: Topology, b: Phases) -> Simulation { Simulation::new(a, b) }
fn f84(a: Simulation, b: &str, c: i32) -> Simulation { a.partitions(b, c) }
fn f85(a: Simulation, b: Compare) -> Simulation { a.compare(b) }
fn f86(a: Simulation, b: &str, c: Compare) -> Simulation { a.compare_topic(b, c) }
fn f87(a: Simulation, b: ProcessingGuarantee) -> Simulation { a.guarantee(b) }
fn f88(a: Simulation) -> Simulation { a.classic_group() }
fn f89(a: Simulation, b: i64) -> Simulation { a.settle_ms(b) }
fn f90(a: Simulation) -> Simulation { a.at_once() }
fn f91(a: Simulation) -> Simulation { a.continue_on_errors() }
fn f92(a: Simulation, b: &UserFaults) -> Simulation { a.user_faults(b) }
fn f93(a: Simulation, b: Vec<SimulateInputRecord>) -> Simulation { a.harmless(b) }
fn f94(a: Simulation, b: Vec<SimulateInputRecord>) -> Simulation { a.expect(b) }
fn f95(a: Simulation, b: impl Fn(&Logs) -> Result<(), String> + Send + Sync + 'static) -> Simulation { a.check(b) }
fn f96(a: &Simulation, b: Range<u64>) -> Result<SimulationReport, SimulationFailure> { a.run(b) }
fn f97(a: &Simulation, b: u64) -> Result<Vec<String>, String> { a.trace(b) }
fn f98(a: Simulation) -> impl Clone + Send + Sync { a }
fn f99(seeds: u64, faults: FaultCounts, records: u64, late_records: u64, virtual_ms: i64) -> SimulationReport { SimulationReport { seeds, faults, records, late_records, virtual_ms } }
fn f100(a: &mut SimulationReport, b: &SimulationReport) { a.add(b) }
fn f101(a: SimulationReport) -> impl Clone + Default + Eq + PartialEq + Send + Sync + Debug { a }
fn f102(seed: u64, what: String, faults: FaultCounts, trace: Vec<String>) -> SimulationFailure { SimulationFailure { seed, what, faults, trace } }
fn f103(a: SimulationFailure) -> impl Clone + Eq + PartialEq + Send + Sync + Error + Debug + Display { a }
fn f104<'s>(a: &'s Logs, b: &str) -> &'s [(i32, LogRecord)] { a.of_topic(b) }
fn f105(a: Logs) -> impl Clone + Default + Send + Sync + Debug { a }
fn f106(a: &Compare) { match a { Compare::Exact => (), Compare::AnyOrder => (), Compare::Values => (), Compare::Latest => (), Compare::ByLaw => () } }
fn f107(a: Compare) -> impl Clone + Copy + Eq + PartialEq + Send + Sync + Debug { a }
fn f108(topic: String, key: Option<Vec<u8>>, value: Option<Vec<u8>>, timestamp_ms: i64, headers: Headers) -> SimulateInputRecord { SimulateInputRecord { topic, key, value, timestamp_ms, headers } }
fn f109(a: &str, b: impl Into<Vec<u8>>, c: impl Into<Vec<u8>>, d: i64) -> SimulateInputRecord { SimulateInputRecord::new(a, b, c, d) }
fn f110(a: &str, b: impl Into<Vec<u8>>, c: i64) -> SimulateInputRecord { SimulateInputRecord::delete(a, b, c) }
fn f111(a: SimulateInputRecord, b: &str, c: &[u8]) -> SimulateInputRecord { a.with_header(b, c) }
fn f112(a: SimulateInputRecord) -> impl Clone + Eq + PartialEq + Send + Sync + Debug { a }
fn f113(a: &Topology, b: Vec<SimulateInputRecord>, c: Range<u64>) -> Result<SimulationReport, SimulationFailure> { simulate(a, b, c) }
fn f114(a: &UserFaults) -> Result<(), BoxError> { a.may_fail() }
fn f115(a: &UserFaults) { a.may_panic() }
fn f116(a: UserFaults) -> impl Clone + Default + Send + Sync + Debug { a }
fn f117() { is::<&[&i64]>(&[&HISTORY_MS, &START_MS]) }
fn f118() { is::<&[&&[Target]]>(&[&TARGETS, &FUZZING_TARGETS, &FUZZING_TARGETS2, &FUZZING_TARGETS22]) }
