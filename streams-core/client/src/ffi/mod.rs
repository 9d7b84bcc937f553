//! The only module with `unsafe` code: owned, typed handles over librdkafka's C functions.
//!
//! These rules let all other modules be safe code:
//! * every pointer has one owner whose `Drop` frees it, and every object created from a client keeps that client alive;
//! * a borrowed pointer is copied immediately or wrapped in a type that borrows its owner. Its SAFETY comment
//!   identifies the owner according to librdkafka's source, which does not always match its header;
//! * an error code is an `i32`, never librdkafka's enum: a broker may send a number that the enum does not have, and a
//!   Rust enum with an unknown number is undefined behaviour (see [`sys`]);
//! * callbacks only record events or log, and call only those librdkafka functions that are meant for them;
//! * every wait has a timeout.
#![allow(unsafe_code)]

pub(crate) mod admin;
mod bootstrap;
pub(crate) mod client;
pub(crate) mod consume;
pub(crate) mod error;
pub(crate) mod exit;
mod interceptors;
pub(crate) mod list;
pub(crate) mod produce;
pub(crate) mod signal;
pub(crate) mod stop_signals;
mod sys;
mod token;
mod version;
