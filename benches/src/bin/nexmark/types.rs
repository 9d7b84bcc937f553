//! The input and the intermediate values of the queries.

use nexmark::event::Event;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use streams_dsl::serdes::{DefaultSerde, Json};
use streams_serdes::Postcard;

/// An input record's value.
#[derive(Serialize, Deserialize)]
pub(crate) struct Message(pub(crate) Event);

impl DefaultSerde for Message {
    type Serde = Json<Self>;
}

/// A value in a store or a repartition topic.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Packed<T>(pub(crate) T);

impl<T: Serialize + DeserializeOwned + 'static> DefaultSerde for Packed<T> {
    type Serde = Postcard<Self>;
}

/// An auction and its best bid so far.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Lot {
    pub(crate) category: usize,
    /// The first and last time for a valid bid, once the auction is known.
    period: Option<(u64, u64)>,
    /// The times and prices of the bids that arrived before the auction.
    early_bids: Vec<(u64, usize)>,
    /// 0 if there is no valid bid.
    pub(crate) best_price: usize,
}

impl Lot {
    pub(crate) fn add(&mut self, event: &Event) {
        match event {
            Event::Auction(auction) => {
                (self.category, self.period) = (auction.category, Some((auction.date_time, auction.expires)));
                for (time_ms, price) in std::mem::take(&mut self.early_bids) {
                    self.bid(time_ms, price);
                }
            }
            Event::Bid(bid) => self.bid(bid.date_time, bid.price),
            Event::Person(_) => {}
        }
    }

    fn bid(&mut self, time_ms: u64, price: usize) {
        match self.period {
            None => self.early_bids.push((time_ms, price)),
            Some((first, last)) if (first..=last).contains(&time_ms) => self.best_price = self.best_price.max(price),
            Some(_) => {}
        }
    }
}

/// Counts in total and for each of three price ranks.
pub(crate) type Ranks = [i64; 4];

/// Returns the counts of one bid.
pub(crate) fn ranks(price: i64) -> Ranks {
    match price {
        ..10_000 => [1, 1, 0, 0],
        10_000..1_000_000 => [1, 0, 1, 0],
        _ => [1, 0, 0, 1],
    }
}

/// Adds `other`, multiplied by `sign`, to `sum`.
pub(crate) fn add<const N: usize>(mut sum: [i64; N], other: &[i64], sign: i64) -> [i64; N] {
    sum.iter_mut().zip(other).for_each(|(sum, other)| *sum += sign * other);
    sum
}
