//! Limits on the nesting of TOML, checked before a document is built. Each table takes over a kilobyte
//! of memory, and two bytes of a dotted key make one.
//!
//! All members must accept the same charters, so no valid charter may reach these limits. The deepest
//! has 6 levels, and the densest, which is all feeds, has under 30,000 tables and lists.

use std::borrow::Cow;
use std::collections::BTreeMap;

use toml_parser::Source;
use toml_parser::parser::{Event, EventKind, RecursionGuard, parse_document};

use super::{FileError, toml_walk};

/// The most tables and lists that may enclose a value.
const MAX_DEPTH: u32 = 16;
/// The most tables and lists in a file, unless it is large enough for [`BYTES_PER_CONTAINER`] to allow more.
const MAX_CONTAINERS: usize = 40_000;
const BYTES_PER_CONTAINER: usize = 32;

/// Refuses TOML that is nested too deeply, or has too many tables and lists. Call this before any other
/// parser gets the text. It ignores syntax errors, which that parser reports.
///
/// # Errors
/// [`FileError`] with the line and the limit.
pub fn check_toml_limits(file: &str, text: &str) -> Result<(), FileError> {
    let source = Source::new(text);
    let max_containers = MAX_CONTAINERS.max(text.len() / BYTES_PER_CONTAINER);
    let mut outline = Outline::default();
    let mut result = Ok(());

    let mut check = |event: Event| {
        if result.is_err() {
            return;
        }

        outline.follow(event, source);
        let message = if outline.current.depth > MAX_DEPTH {
            format!("expected keys, tables and lists that are nested at most {MAX_DEPTH} deep")
        } else if outline.containers > max_containers {
            format!("expected at most {max_containers} tables and lists")
        } else {
            return;
        };
        let line = toml_walk::Source { file, text }.line(event.span().start());
        result = Err(FileError::new(file, line, message));
    };

    // The parser is recursive, and only the guard makes it skip what is nested further. The guard
    // also hides the further parts of a dotted key, so it must let the first that is too deep through.
    let mut guarded = RecursionGuard::new(&mut check, MAX_DEPTH + 1);
    parse_document(&source.lex().into_vec(), &mut guarded, &mut ());
    result
}

/// A table or a list. The default is the document's root.
#[derive(Debug, Clone, Copy, Default)]
struct Container {
    number: usize,
    depth: u32,
}

/// The tables and lists that the parser has passed.
#[derive(Debug, Default)]
struct Outline<'a> {
    containers: usize,
    /// The tables that keys have made, by their parent's number and their name. Many keys may name the same.
    named: BTreeMap<(usize, Cow<'a, str>), Container>,
    /// The table of the last header.
    section: Container,
    /// The inline tables and lists that are open.
    open: Vec<Container>,
    current: Container,
    /// The last part of a key.
    key: Cow<'a, str>,
}

impl<'a> Outline<'a> {
    fn follow(&mut self, event: Event, source: Source<'a>) {
        match event.kind() {
            EventKind::SimpleKey => {
                self.key = Cow::Borrowed("");
                if let Some(raw) = source.get(event) {
                    raw.decode_key(&mut self.key, &mut ());
                }
            }
            EventKind::KeySep => self.enter_named(),
            EventKind::StdTableOpen | EventKind::ArrayTableOpen => {
                self.current = Container::default();
            }
            EventKind::StdTableClose => {
                self.enter_named();
                self.section = self.current;
            }
            EventKind::ArrayTableClose => {
                // Each such header makes another table, to which its name then refers.
                self.named.remove(&(self.current.number, self.key.clone()));
                self.enter_named();
                self.section = self.current;
            }
            EventKind::InlineTableOpen | EventKind::ArrayOpen => {
                self.enter_new();
                self.open.push(self.current);
            }
            EventKind::InlineTableClose | EventKind::ArrayClose => {
                self.open.pop();
                self.end_value();
            }
            // A line without a value is a syntax error, and must not deepen the next one.
            EventKind::Scalar | EventKind::Newline => self.end_value(),
            _ => {}
        }
    }

    fn enter_named(&mut self) {
        let name = (self.current.number, std::mem::take(&mut self.key));
        if let Some(table) = self.named.get(&name) {
            self.current = *table;
        } else {
            self.enter_new();
            self.named.insert(name, self.current);
        }
    }

    fn enter_new(&mut self) {
        self.containers += 1;
        self.current = Container {
            number: self.containers,
            depth: self.current.depth + 1,
        };
    }

    fn end_value(&mut self) {
        self.current = self.open.last().copied().unwrap_or(self.section);
    }
}
