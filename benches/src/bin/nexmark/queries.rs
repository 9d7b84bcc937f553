//! The queries. Bids and auctions are keyed by auction, and persons by their id. Results are comma-separated text.

use std::time::Duration;

use anyhow::{Result, bail};
use nexmark::event::{Bid, Event};
use streams_dsl::prelude::*;

use crate::types::{Lot, Message, Packed, Ranks, add, ranks};

type Events = KStream<String, Message>;
type Results = KStream<String, String>;

const WINDOW: Duration = Duration::from_secs(10);
const GRACE: Duration = Duration::from_secs(4);
const DAY_MS: u64 = 86_400_000;

pub(crate) fn build(query: &str, events: &Events) -> Result<Results> {
    let row = |bid: &Bid, price| format!("{},{},{price},{},{}", bid.auction, bid.bidder, bid.date_time, bid.extra);
    Ok(match query {
        "q0" => bids(events, move |bid| Some(row(bid, bid.price))),
        "q1" => bids(events, move |bid| Some(row(bid, bid.price * 908 / 1_000))),
        "q2" => bids(events, |bid| {
            bid.auction.is_multiple_of(123).then(|| bid.price.to_string())
        }),
        "q3" => local_items(events),
        "q4" => average_winning_bids(events),
        "q5" => hot_items(events),
        "q7" => highest_bids(events),
        "q8" => new_sellers(events),
        "q11" => sessions(events),
        "q15" => daily_statistics(events),
        "q17" => auction_statistics(events),
        "q18" => last_bids(events),
        other => bail!("there is no query {other}"),
    })
}

fn bids<V: 'static>(events: &Events, map: impl Fn(&Bid) -> Option<V> + Send + Sync + 'static) -> KStream<String, V> {
    events.flat_map_values(move |_, message| match &message.0 {
        Event::Bid(bid) => map(bid),
        _ => None,
    })
}

fn price(bid: &Bid) -> i64 {
    i64::try_from(bid.price).unwrap_or(i64::MAX)
}

fn text(numbers: &[i64]) -> String {
    Vec::from_iter(numbers.iter().map(i64::to_string)).join(",")
}

fn window_key(key: &Windowed<String>) -> String {
    format!("{}@{}", key.key, key.window.start_ms)
}

/// q3: the sellers from three states of the auctions in category 10.
fn local_items(events: &Events) -> Results {
    let sellers = events.flat_map_values(|_, message| match &message.0 {
        Event::Person(it) if ["or", "id", "ca"].contains(&it.state.as_str()) => {
            Some(Some(format!("{},{},{}", it.name, it.city, it.state)))
        }
        _ => None,
    });
    let auctions = events.flat_map_values(|_, message| match &message.0 {
        Event::Auction(it) if it.category == 10 => Some(Some(it.seller.to_string())),
        _ => None,
    });
    let (auctions, sellers): (KTable<String, String>, KTable<String, String>) =
        (auctions.to_table("auctions"), sellers.to_table("sellers"));
    auctions
        .join_foreign_key(
            &sellers,
            |_, seller| Some(seller.clone()),
            |_, _, seller| seller.clone(),
        )
        .to_stream()
        .flat_map_values(|_, seller| seller.clone())
}

/// q4: the average of the auctions' best bids in each category.
fn average_winning_bids(events: &Events) -> Results {
    let update = |_: &String, message: &Message, mut lot: Packed<Lot>| {
        lot.0.add(&message.0);
        lot
    };
    events
        .filter(|_, message| !matches!(message.0, Event::Person(_)))
        .group_by_key()
        .aggregate(Packed::default, update, "lots")
        .filter(|_, lot| lot.0.best_price > 0)
        .group_by(|_, lot| {
            (
                lot.0.category.to_string(),
                i64::try_from(lot.0.best_price).unwrap_or(i64::MAX),
            )
        })
        .drop_unchanged()
        .aggregate(
            || Packed([0; 2]),
            |_, price, total| Packed(add(total.0, &[*price, 1], 1)),
            |_, price, total| Packed(add(total.0, &[*price, 1], -1)),
            "categories",
        )
        .to_stream()
        .flat_map_values(|_, total| {
            total
                .as_ref()
                .map(|Packed([sum, count])| (sum / count.max(&1)).to_string())
        })
}

/// Returns each window's largest value and its auction. Of equal values, the smallest auction id wins.
fn best_of_each_window(by_auction: &KTable<Windowed<String>, i64>) -> Results {
    by_auction
        .suppress(Suppressed::until_window_closes())
        .to_stream()
        .flat_map(|key, value| {
            let auction: i64 = key.key.parse().unwrap_or_default();
            value.map(|value| (key.window.start_ms.to_string(), Packed([value, -auction])))
        })
        .group_by_key()
        .reduce(|_, next, best| Packed(next.0.max(best.0)), "best")
        .to_stream()
        .flat_map_values(|_, best| best.as_ref().map(|Packed([value, auction])| text(&[*value, -auction])))
}

/// q5: the auction with the most bids in the last 10 s, every 2 s.
fn hot_items(events: &Events) -> Results {
    let windows = TimeWindows::of(WINDOW).advance_by(Duration::from_secs(2)).grace(GRACE);
    let bids = bids(events, |bid| Some(price(bid)));
    best_of_each_window(&bids.group_by_key().windowed_by(windows).count("counts"))
}

/// q7: the highest bid of each 10 s.
fn highest_bids(events: &Events) -> Results {
    let by_auction = bids(events, |bid| Some(price(bid))).group_by_key();
    let windows = by_auction.windowed_by(TimeWindows::of(WINDOW).grace(GRACE));
    best_of_each_window(&windows.reduce(|_, next, best| best.max(*next), "prices"))
}

/// q8: the persons who opened an auction in the 10 s in which they registered.
fn new_sellers(events: &Events) -> Results {
    let merge = |_: &String, Packed((name, sells)): &Packed<(String, bool)>, seen: Packed<(String, bool)>| {
        Packed((seen.0.0 + name, seen.0.1 || *sells))
    };
    events
        .flat_map(|_, message| match &message.0 {
            Event::Person(it) => Some((it.id.to_string(), Packed((it.name.clone(), false)))),
            Event::Auction(it) => Some((it.seller.to_string(), Packed((String::new(), true)))),
            Event::Bid(_) => None,
        })
        .group_by_key()
        .windowed_by(TimeWindows::of(WINDOW).grace(GRACE))
        .reduce(merge, "persons")
        .suppress(Suppressed::until_window_closes())
        .to_stream()
        .flat_map(|key, seen| match seen {
            Some(Packed((name, true))) if !name.is_empty() => Some((window_key(key), name.clone())),
            _ => None,
        })
}

/// q11: the number of bids in each session of a bidder.
fn sessions(events: &Events) -> Results {
    bids(events, |bid| Some(bid.bidder))
        .map(|_, bidder| (bidder.to_string(), true))
        .group_by_key()
        .windowed_by(SessionWindows::of(WINDOW).grace(GRACE))
        .count("sessions")
        .suppress(Suppressed::until_window_closes())
        .to_stream()
        .flat_map(|key, count| count.map(|count| (window_key(key), count.to_string())))
}

/// q15: each day's bids, distinct bidders and distinct auctions, in total and by price rank.
fn daily_statistics(events: &Events) -> Results {
    let contribution = |key: &String, Packed(bids): &Packed<Ranks>| {
        let (day, id) = key.split_once('/').unwrap_or_default();
        let distinct = bids.map(|count| count.min(1));
        let columns = match id.starts_with('b') {
            true => [[0; 4], distinct, [0; 4]],
            false => [*bids, [0; 4], distinct],
        };
        (day.to_owned(), Packed(add([0; 12], columns.as_flattened(), 1)))
    };
    bids(events, |bid| Some((bid.date_time / DAY_MS, bid.bidder, price(bid))))
        .flat_map(|auction, (day, bidder, price)| {
            [format!("{day}/a{auction}"), format!("{day}/b{bidder}")].map(|key| (key, Packed(ranks(*price))))
        })
        .group_by_key()
        .reduce(|_, bid, bids| Packed(add(bids.0, &bid.0, 1)), "ids")
        .group_by(contribution)
        .drop_unchanged()
        .reduce(
            |_, id, day| Packed(add(day.0, &id.0, 1)),
            |_, id, day| Packed(add(day.0, &id.0, -1)),
            "days",
        )
        .to_stream()
        .flat_map_values(|_, day| day.as_ref().map(|day| text(&day.0)))
}

/// q17: each auction's bids per day by price rank, and their minimum, maximum, average and sum.
fn auction_statistics(events: &Events) -> Results {
    let update = |_: &String, price: &i64, Packed((counts, [min, max, sum])): Packed<(Ranks, [i64; 3])>| {
        Packed((
            add(counts, &ranks(*price), 1),
            [min.min(*price), max.max(*price), sum + price],
        ))
    };
    bids(events, |bid| Some(price(bid)))
        .group_by_key()
        .windowed_by(TimeWindows::of(DAY).grace(GRACE))
        .aggregate(|| Packed(([0; 4], [i64::MAX, 0, 0])), update, "auctions")
        .to_stream()
        .flat_map(|key, statistics| {
            let Packed(([all, low, middle, high], [min, max, sum])) = *statistics.as_ref()?;
            Some((
                window_key(key),
                text(&[all, low, middle, high, min, max, sum / all, sum]),
            ))
        })
}

/// q18: each bidder's last bid in each auction. Of bids with the same time, the greater text wins.
fn last_bids(events: &Events) -> Results {
    let last = |bid: &Bid| {
        let text = format!("{},{},{},{}", bid.price, bid.channel, bid.url, bid.extra);
        Some((bid.bidder, Packed((bid.date_time, text))))
    };
    bids(events, last)
        .map(|auction, (bidder, bid)| (format!("{bidder}/{auction}"), bid.clone()))
        .group_by_key()
        .reduce(
            |_, next, last| if next.0 > last.0 { next.clone() } else { last },
            "bids",
        )
        .to_stream()
        .flat_map_values(|_, last| last.as_ref().map(|Packed((time, text))| format!("{time},{text}")))
}
