//! The order of keys, by the name of their format. Stores sort by bytes, which for most formats is another order.

mod rank;
mod spans;

pub use rank::Rank;
pub use spans::{ByteSpan, ByteSpans};

/// Words in the names of this library's formats whose bytes do not reveal the order of their keys. Nor do those of a format
/// that wraps another, such as `set(long)`.
const UNORDERED: &str = "avro protobuf json cbor messagepack postcard pair zoned";

/// How the keys of a format are ordered.
#[derive(Clone, Debug)]
pub struct KeyOrder(Order);

#[derive(Clone, Debug)]
enum Order {
    Bytes,
    /// Like `Bytes`, with this length.
    Unsigned(usize),
    Signed(usize),
    Float(usize),
    Decimal,
    /// ISO 8601 text that starts with a year.
    Date,
    Duration,
    Json,
    Tuple(Vec<Order>),
    /// Only the key's type can have an order.
    Opaque,
    /// The format of an application's own serde.
    Custom,
}

impl KeyOrder {
    /// Returns the order of a [format](crate::Serde::format).
    #[must_use]
    pub fn of(format: &str) -> Self {
        KeyOrder(Order::of(format))
    }

    /// Returns `true` if [`rank`](Self::rank) orders keys as their Rust type does. JSON does not show an enum's order, or
    /// that a string is a decimal.
    #[must_use]
    pub fn is_that_of_the_type(&self) -> bool {
        self.0
            .all(|order| !matches!(order, Order::Json | Order::Opaque | Order::Custom))
    }

    /// Returns `true` if keys have a [`rank`](Self::rank).
    #[must_use]
    pub fn has_ranks(&self) -> bool {
        self.0.all(|order| !matches!(order, Order::Opaque | Order::Custom))
    }

    /// Returns `true` if the format is not one of this library's.
    #[must_use]
    pub fn is_custom(&self) -> bool {
        matches!(self.0, Order::Custom)
    }

    /// Returns a value that compares as the key does, or `None` if the bytes do not have the format.
    #[must_use]
    pub fn rank(&self, key: &[u8]) -> Option<Rank> {
        self.0.rank(key)
    }

    /// Returns where the keys from `from` to `to` are in a store. The bounds are inclusive, and `None` is unbounded.
    #[must_use]
    pub fn spans(&self, from: Option<&[u8]>, to: Option<&[u8]>) -> ByteSpans {
        self.0.spans(from, to)
    }

    /// Returns how keys start, if none can start with `prefix`, such as a tuple with the text of its first field.
    #[must_use]
    pub fn start_other_than(&self, prefix: &[u8]) -> Option<&'static str> {
        let first = prefix.first()?;
        match self.0 {
            Order::Tuple(_) if first.is_ascii_graphic() => Some("the length of the first field"),
            Order::Json if !b"\"{[-0123456789tfn".contains(first) => Some("a quote, a bracket or a digit"),
            _ => None,
        }
    }
}

impl Order {
    fn of(format: &str) -> Order {
        if let Some(fields) = format.strip_prefix("tuple(").and_then(|rest| rest.strip_suffix(')')) {
            let mut depth = 0_i32;
            let is_separator = |character| {
                depth += i32::from(character == '(') - i32::from(character == ')');
                character == '+' && depth == 0
            };
            return Order::Tuple(fields.split(is_separator).map(Order::of).collect());
        }
        let is_unordered = |word: &str| UNORDERED.split(' ').any(|known| known == word);
        match format {
            "string" | "bytes" => Order::Bytes,
            "boolean" => Order::Unsigned(1),
            "uint16" => Order::Unsigned(2),
            "uint32" => Order::Unsigned(4),
            "uint64" => Order::Unsigned(8),
            "uint128" => Order::Unsigned(16),
            "time" => Order::Unsigned("10:30:05.250000000".len()),
            "uuid" => Order::Unsigned(36),
            "int8" => Order::Signed(1),
            "short" => Order::Signed(2),
            "integer" => Order::Signed(4),
            "long" => Order::Signed(8),
            "int128" => Order::Signed(16),
            "float" => Order::Float(4),
            "double" => Order::Float(8),
            "decimal" => Order::Decimal,
            "instant" | "date-time" | "date" => Order::Date,
            "duration" => Order::Duration,
            "json" => Order::Json,
            _ if format.ends_with(')') || format.split([' ', '-']).any(is_unordered) => Order::Opaque,
            _ => Order::Custom,
        }
    }

    /// Returns whether this order, or else that of each field, passes a test.
    fn all(&self, test: fn(&Order) -> bool) -> bool {
        match self {
            Order::Tuple(fields) => fields.iter().all(|field| field.all(test)),
            _ => test(self),
        }
    }
}
