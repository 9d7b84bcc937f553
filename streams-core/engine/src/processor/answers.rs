//! A node's interface to calls: it declares the call, and receives the result when the record reaches it.

use std::any::Any;
use std::cell::RefCell;
use std::marker::PhantomData;
use std::rc::Rc;
use std::sync::Arc;

use super::{NodeBuilder, TaskContext, operator};
use crate::calls::running::failed;
use crate::calls::step::LookupKey;
use crate::calls::{AsyncCalls, Attempt, Call, CallStep, Lookups};
use crate::error::{BoxError, ProcessResult, bug};

/// The results of a node's calls. The task starts only if the node's sole parent is a source with keys `K` and values
/// `V`, and its settings have no [mistake](crate::calls::mistake_of).
pub struct Answers<A> {
    step: Rc<CallStep>,
    answer: PhantomData<A>,
}

impl<A: Send + 'static> Answers<A> {
    /// Registers `call` for each record of the node. Calls for the same key run sequentially.
    pub fn of_calls<K: 'static, V: 'static, E, F>(
        builder: &mut NodeBuilder<'_>,
        calls: AsyncCalls,
        call: impl Fn(K, V, Attempt) -> F + 'static,
    ) -> Self
    where
        E: Into<BoxError>,
        F: Future<Output = Result<A, E>> + Send + 'static,
    {
        Self::new(builder, calls.into(), None, call)
    }

    /// Like [`of_calls`](Self::of_calls), but records share a result if `key` returns the same bytes for them. No call
    /// is made for a null key (`None`).
    pub fn of_lookups<K: 'static, V: 'static, E, F>(
        builder: &mut NodeBuilder<'_>,
        lookups: Lookups,
        key: impl Fn(&K, &V) -> Result<Option<Vec<u8>>, BoxError> + 'static,
        call: impl Fn(K, V, Attempt) -> F + 'static,
    ) -> Self
    where
        E: Into<BoxError>,
        F: Future<Output = Result<A, E>> + Send + 'static,
    {
        let key: LookupKey = Box::new(move |record| {
            let record = record.downcast_ref::<(K, V)>().ok_or(OTHER_TYPES)?;
            key(&record.0, &record.1)
        });
        Self::new(builder, lookups, Some(key), call)
    }

    fn new<K: 'static, V: 'static, E, F>(
        builder: &mut NodeBuilder<'_>,
        settings: Lookups,
        lookup_key: Option<LookupKey>,
        call: impl Fn(K, V, Attempt) -> F + 'static,
    ) -> Self
    where
        E: Into<BoxError>,
        F: Future<Output = Result<A, E>> + Send + 'static,
    {
        let call = move |record: Box<dyn Any>, attempt| -> Call {
            let Ok(record) = record.downcast::<(K, V)>() else {
                return failed(OTHER_TYPES.into());
            };
            let mut typed = Box::pin(call(record.0, record.1, attempt));
            Box::pin(std::future::poll_fn(move |context| {
                let polled = typed.as_mut().poll(context).map_err(Into::into);
                polled.map_ok(|answer| Box::new(answer) as Box<dyn Any + Send>)
            }))
        };
        let step = Rc::new(CallStep {
            node: builder.name(),
            settings,
            lookup_key,
            call: Box::new(call),
            outcomes: RefCell::default(),
        });
        builder.call_ahead(Rc::clone(&step));
        Answers {
            step,
            answer: PhantomData,
        }
    }

    /// Passes the current record's result to `go_on`, or `None` for a lookup of a null key. If the last attempt failed,
    /// calls the processing handler instead.
    ///
    /// # Errors
    /// Fails if the handler returns `Fail` or `go_on` fails.
    pub fn with(
        &self,
        cx: &mut TaskContext,
        go_on: impl FnOnce(&mut TaskContext, Option<&A>) -> ProcessResult,
    ) -> ProcessResult {
        let (node, at) = (&self.step.node, cx.record_context());
        let outcome = self
            .step
            .outcomes
            .borrow_mut()
            .remove(&(Arc::clone(&at.topic), at.offset));
        let outcome = match outcome {
            None => cx.kept_answer(node)?.map(Ok),
            outcome => outcome,
        };
        match outcome {
            Some(Ok(answer)) if answer.as_deref().is_none_or(<dyn Any>::is::<A>) => {
                go_on(cx, answer.as_deref().and_then(<dyn Any>::downcast_ref))?;
                if cx.is_routing() {
                    cx.keep_answer(node, answer);
                }
                Ok(())
            }
            Some(Err(error)) => operator::user_code_failed(cx, node, error),
            _ => Err(bug(format!(
                "{}-{} at offset {} reached `{node}` without the result of its call",
                at.topic, at.partition, at.offset
            ))),
        }
    }
}

const OTHER_TYPES: &str = "the call's key and value types differ from those of its source";
