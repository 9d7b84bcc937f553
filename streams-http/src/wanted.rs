//! The query string of `GET /stores/NAME`.

use serde::Deserialize;
use streams_core::query::{Direction, Freshness, PageOf, StoreInfo, StoreQuery, StoreRequest};
use streams_core::serde::{ByteSpan, KeyOrder};
use streams_core::stores::Sieve;

use crate::json::key_bytes;
use crate::routes::MAX_ROWS;
use crate::wire::Bytes;

/// The default page size.
const USUAL_ROWS: usize = 100;

/// The parameters of the query string.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Wanted {
    key: Option<String>,
    from: Option<String>,
    to: Option<String>,
    start_ms: Option<i64>,
    from_ms: Option<i64>,
    to_ms: Option<i64>,
    as_of_ms: Option<i64>,
    pub(crate) partition: Option<i32>,
    after: Option<String>,
    limit: Option<usize>,
    max_staleness_ms: Option<i64>,
    max_lag: Option<i64>,
}

impl Wanted {
    pub(crate) fn request(&self, store: String, info: &StoreInfo) -> Result<StoreRequest, String> {
        let query = self.query(info)?;
        let lists = query.key().is_none();
        let (partition, after) = match self.after.as_deref() {
            Some(text) => {
                let place = place(text).ok_or("invalid `after`: pass the `next` value of the previous response")?;
                (Some(place.0), place.1)
            }
            None => (self.partition.or(lists.then_some(0)), None),
        };
        Ok(StoreRequest {
            partition,
            page: PageOf {
                after,
                rows: self.limit.unwrap_or(USUAL_ROWS).clamp(1, MAX_ROWS),
                ..PageOf::default()
            },
            freshness: Freshness {
                max_staleness_ms: self.max_staleness_ms,
                max_lag: self.max_lag,
                ..Freshness::default()
            },
            ..StoreRequest::new(store, query)
        })
    }

    /// Returns the sieve for the keys from `from` to `to`, and the bytes between which they are stored.
    pub(crate) fn range(&self, info: &StoreInfo) -> Result<Option<(Sieve, ByteSpan)>, String> {
        if self.from.is_none() && self.to.is_none() {
            return Ok(None);
        }
        if self.key.is_some() {
            return Err("`key` selects one key, and `from` and `to` a range; pass one or the other".to_owned());
        }
        let format = key_format(info);
        let order = KeyOrder::of(format);
        if !order.has_ranks() {
            return Err(format!(
                "keys of the format `{format}` have no order without their type; omit `from` and `to`, or call `range` in \
                 the application"
            ));
        }
        let bound = |text: &Option<String>| {
            let Some(text) = text else { return Ok(None) };
            let bytes = key_bytes(format, text)?;
            match order.rank(&bytes) {
                Some(_) => Ok(Some(bytes)),
                None => Err(format!("`{text}` is not a valid `{format}` key")),
            }
        };
        let (from, to) = (bound(&self.from)?, bound(&self.to)?);
        // A page ends at a place in the store, so a listing can follow only one span.
        let span = <[ByteSpan; 1]>::try_from(order.spans(from.as_deref(), to.as_deref()).spans);
        let [span] = span.unwrap_or_default();
        Ok(Some((Sieve::by_rank(order, [from, to], Direction::Forward), span)))
    }

    fn query(&self, info: &StoreInfo) -> Result<StoreQuery, String> {
        let key = self
            .key
            .as_deref()
            .map(|text| key_bytes(key_format(info), text))
            .transpose()?;
        let ByteSpan { from, to, .. } = self.range(info)?.map(|(_, span)| span).unwrap_or_default();
        let (from_ms, to_ms) = (self.from_ms.unwrap_or(0), self.to_ms.unwrap_or(i64::MAX - 1));
        let direction = Direction::Forward;
        Ok(match (info.kind, key) {
            ("window", Some(key)) => match self.start_ms {
                Some(start_ms) => StoreQuery::Window { key, start_ms },
                None => StoreQuery::Windows {
                    from: Some(key.clone()),
                    to: Some(key),
                    from_ms,
                    to_ms,
                    direction,
                },
            },
            ("window", None) => StoreQuery::Windows {
                from,
                to,
                from_ms: self.start_ms.unwrap_or(from_ms),
                to_ms: self.start_ms.unwrap_or(to_ms),
                direction,
            },
            ("session", key) => StoreQuery::Sessions {
                key,
                from_end_ms: from_ms,
                to_start_ms: to_ms,
            },
            ("versioned", Some(key)) => match (self.as_of_ms, self.from_ms.or(self.to_ms)) {
                (Some(as_of_ms), _) => StoreQuery::Version { key, as_of_ms },
                (None, Some(_)) => StoreQuery::Versions {
                    key,
                    from_ms,
                    to_ms,
                    direction,
                },
                (None, None) => StoreQuery::Get { key },
            },
            ("versioned", None) => return Err("a query of a versioned store requires `key`".to_owned()),
            (_, Some(key)) => StoreQuery::Get { key },
            (_, None) => StoreQuery::Range { from, to, direction },
        })
    }
}

fn key_format(info: &StoreInfo) -> &str {
    info.formats.as_ref().map_or("", |(key, _)| key)
}

/// Parses `PARTITION:PLACE`, the position at which a listing continues.
fn place(text: &str) -> Option<(i32, Option<Vec<u8>>)> {
    let (partition, place) = text.split_once(':')?;
    let after = (!place.is_empty()).then(|| Bytes::parse(place));
    Some((
        partition.parse().ok()?,
        after.map_or(Some(None), |after| after.map(Some))?,
    ))
}
