//! The names and positions of the messages in a `.proto` file. The registry has validated the file, so this only skims it.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

/// The number of nested messages that are found. protoc allows 32.
const MAX_DEPTH: usize = 32;
/// The place of the file itself among its messages.
const FILE: usize = 0;

pub(crate) struct ProtoFile {
    /// Empty if the file declares none.
    pub(super) package: String,
    messages: Vec<Message>,
}

#[derive(Default)]
struct Message {
    /// The name within the package, such as `Order.Line`.
    name: String,
    /// The places of its nested messages.
    nested: Vec<usize>,
}

impl ProtoFile {
    /// Parses the file's text, or its `FileDescriptorProto` in base64. Registries accept both.
    pub(crate) fn parse(schema: &str) -> Self {
        let mut file = ProtoFile {
            package: String::new(),
            messages: vec![Message::default()],
        };
        match STANDARD.decode(schema.trim()) {
            Ok(descriptor) => file.read_descriptor(&descriptor),
            Err(_) => file.read_text(schema),
        }
        file
    }

    pub(crate) fn has_messages(&self) -> bool {
        self.messages.len() > 1
    }

    /// Returns the name of the message at these indexes, without the package.
    pub(super) fn message(&self, indexes: impl Iterator<Item = i64>) -> Option<&str> {
        let mut message = self.messages.get(FILE)?;
        for index in indexes {
            message = self.messages.get(*message.nested.get(usize::try_from(index).ok()?)?)?;
        }
        Some(&message.name)
    }

    /// Adds a message, and returns its place.
    fn add(&mut self, parent: usize, name: &str) -> Option<usize> {
        let place = self.messages.len();
        let outer = self.messages.get_mut(parent)?;
        outer.nested.push(place);
        let name = if parent == FILE {
            name.to_owned()
        } else {
            format!("{}.{name}", outer.name)
        };
        let nested = Vec::new();
        self.messages.push(Message { name, nested });
        Some(place)
    }

    fn read_text(&mut self, mut rest: &str) {
        // `None` stands for any other block, such as an enum or the value of an option.
        let mut scopes = vec![Some(FILE)];
        let mut statement = Vec::new();
        while let Some(token) = next_token(&mut rest) {
            let scope = scopes.last().copied().flatten();
            match (token, statement.as_slice(), scope) {
                ("{", [.., "message", name], Some(parent)) if scopes.len() <= MAX_DEPTH => {
                    scopes.push(self.add(parent, name));
                }
                ("{", ..) => scopes.push(None),
                ("}", ..) => drop(scopes.pop()),
                (";", ["package", parts @ ..], Some(FILE)) => self.package = parts.concat(),
                (";", ..) => {}
                _ => {
                    statement.push(token);
                    continue;
                }
            }
            statement.clear();
        }
    }

    /// Reads the fields `package` (2) and `message_type` (4).
    fn read_descriptor(&mut self, mut rest: &[u8]) {
        while let Some((number, content)) = next_field(&mut rest) {
            match number {
                2 => self.package = String::from_utf8_lossy(content).into_owned(),
                4 => self.read_message(FILE, content, 1),
                _ => {}
            }
        }
    }

    /// Reads the fields `name` (1) and `nested_type` (3) of a `DescriptorProto`.
    fn read_message(&mut self, parent: usize, descriptor: &[u8], depth: usize) {
        let fields = |wanted| {
            let mut rest = descriptor;
            let all = std::iter::from_fn(move || next_field(&mut rest));
            all.filter_map(move |(number, content)| (number == wanted).then_some(content))
        };
        let name = String::from_utf8_lossy(fields(1).next().unwrap_or_default());
        if let Some(place) = self.add(parent, &name).filter(|_| depth < MAX_DEPTH) {
            for nested in fields(3) {
                self.read_message(place, nested, depth + 1);
            }
        }
    }
}

/// Consumes a word, a string or one other character, after any white space and comments.
fn next_token<'t>(rest: &mut &'t str) -> Option<&'t str> {
    loop {
        *rest = rest.trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
        if let Some(comment) = rest.strip_prefix("//") {
            *rest = comment.split_once('\n')?.1;
        } else if let Some(comment) = rest.strip_prefix("/*") {
            *rest = comment.split_once("*/")?.1;
        } else {
            break;
        }
    }
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    let length = match rest.chars().next()? {
        quote @ ('"' | '\'') => string_length(rest, quote)?,
        first if is_word(first) => rest.find(|c| !is_word(c)).unwrap_or(rest.len()),
        other => other.len_utf8(),
    };
    let (token, after) = rest.split_at_checked(length)?;
    *rest = after;
    Some(token)
}

/// Returns the length of the string literal at the start of `text`, with its quotes.
fn string_length(text: &str, quote: char) -> Option<usize> {
    let mut chars = text.char_indices().skip(1);
    loop {
        match chars.next()? {
            (_, '\\') => drop(chars.next()),
            (at, c) if c == quote => return Some(at + 1),
            _ => {}
        }
    }
}

/// Consumes a field, and returns its number and content. Descriptors of files and messages have only varints, whose content
/// is left out, and fields with a length.
fn next_field<'b>(rest: &mut &'b [u8]) -> Option<(u64, &'b [u8])> {
    let (tag, value) = (crate::zigzag::read_unsigned(rest)?, crate::zigzag::read_unsigned(rest)?);
    let content: &[u8] = match tag & 7 {
        0 => &[],
        2 => rest.split_off(..usize::try_from(value).ok()?)?,
        _ => return None,
    };
    Some((tag >> 3, content))
}
