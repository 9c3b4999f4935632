//! A message with its arguments, and how it is rendered.

use fluent_bundle::FluentArgs;

use crate::Language;
use crate::argument::Value;

/// The attribute with advice that names options, commands, API fields or settings.
const ADVICE: &str = "advice";
/// The attribute with a remedy in the console.
const STAFF: &str = "staff";

/// Builds a [`Message`] from a catalogue key and named arguments, both checked at compile time.
///
/// Arguments are borrowed, and `name` is short for `name = name`:
/// `msg!(notice_contact, name, contact = member.contact)`.
#[macro_export]
macro_rules! msg {
    ($key:ident $(, $name:ident $(= $value:expr)?)* $(,)?) => {
        $crate::keys::$key { $($name: $crate::msg!(@value $name $($value)?)),* }.message()
    };
    (@value $name:ident) => { ::core::convert::From::from(&$name) };
    (@value $name:ident $value:expr) => { ::core::convert::From::from(&$value) };
}

/// Text that can be rendered in any language. It can be an argument of another message.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Message(Content);

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Content {
    Entry {
        key: &'static str,
        arguments: Vec<(&'static str, Value)>,
    },
    Verbatim(String),
    /// A message that the API and the command line replace with a description.
    Described {
        message: Box<Message>,
        description: String,
    },
    Sentence(Box<Message>),
    /// A time as it can be pasted into a command, and as a sentence for staff has it.
    Time {
        exact: String,
        readable: String,
    },
    List {
        items: Vec<Message>,
        separator: Box<Message>,
    },
}

impl Message {
    /// Text that is the same in every language, such as a name or a shell command.
    pub fn verbatim(text: impl Into<String>) -> Self {
        Self(Content::Verbatim(text.into()))
    }

    /// The items with a separator between them, or `None` if there are no items.
    pub fn list(items: impl IntoIterator<Item = Self>, separator: Self) -> Option<Self> {
        let items: Vec<Self> = items.into_iter().collect();
        (!items.is_empty()).then(|| {
            Self(Content::List {
                items,
                separator: Box::new(separator),
            })
        })
    }

    /// Renders plain text, without advice. Arguments are inserted unchanged: escaping for a terminal
    /// or for HTML is up to the caller.
    pub fn text(&self, language: Language) -> String {
        self.render(language, None)
    }

    /// The text for the API and the command line: each entry is followed by its `.advice`.
    pub fn text_with_advice(&self, language: Language) -> String {
        self.render(language, Some(ADVICE))
    }

    /// The text for pages, with a capital and a full stop: each entry is followed by its `.staff`.
    pub fn sentence(&self, language: Language) -> String {
        let clause = self.render(language, Some(STAFF));
        let mut characters = clause.chars();
        let first = characters.next().into_iter();
        let mut sentence: String = first.flat_map(char::to_uppercase).collect();
        sentence += characters.as_str();
        sentence + &msg!(full_stop).text(language)
    }

    /// A message that renders as this one's [`Self::sentence`], for a page that chooses the language later.
    #[must_use]
    pub fn into_sentence(self) -> Self {
        Self(Content::Sentence(Box::new(self)))
    }

    /// The same message with `change` applied to all verbatim text, also in its arguments.
    #[must_use]
    pub fn map_verbatim(mut self, change: &impl Fn(&str) -> String) -> Self {
        self.change_verbatim(change);
        self
    }

    fn change_verbatim(&mut self, change: &impl Fn(&str) -> String) {
        match &mut self.0 {
            Content::Entry { arguments, .. } => {
                for (_, value) in arguments {
                    if let Value::Text(text) = value {
                        text.change_verbatim(change);
                    }
                }
            }
            Content::Verbatim(text) => *text = change(text),
            Content::Time { exact, readable } => {
                *exact = change(exact);
                *readable = change(readable);
            }
            Content::Described {
                message,
                description,
            } => {
                message.change_verbatim(change);
                *description = change(description);
            }
            Content::Sentence(clause) => clause.change_verbatim(change),
            Content::List { items, .. } => {
                for item in items {
                    item.change_verbatim(change);
                }
            }
        }
    }

    /// `remedy` is the attribute to append to each entry, also to those in arguments.
    pub(crate) fn render(&self, language: Language, remedy: Option<&str>) -> String {
        match &self.0 {
            Content::Entry { key, arguments } => render_entry(key, arguments, language, remedy),
            Content::Time { readable, .. } if remedy == Some(STAFF) => readable.clone(),
            Content::Verbatim(text) | Content::Time { exact: text, .. } => text.clone(),
            Content::Described { description, .. } if remedy == Some(ADVICE) => description.clone(),
            Content::Described { message, .. } => message.render(language, remedy),
            Content::Sentence(clause) => clause.sentence(language),
            Content::List { items, separator } => items
                .iter()
                .map(|item| item.render(language, remedy))
                .collect::<Vec<_>>()
                .join(&separator.text(language)),
        }
    }

    /// The same message, which [`Self::text_with_advice`] replaces with a more detailed English description.
    #[must_use]
    pub fn described(self, description: String) -> Self {
        Self(Content::Described {
            message: Box::new(self),
            description,
        })
    }

    pub(crate) const fn time(exact: String, readable: String) -> Self {
        Self(Content::Time { exact, readable })
    }

    pub(crate) const fn entry(key: &'static str, arguments: Vec<(&'static str, Value)>) -> Self {
        Self(Content::Entry { key, arguments })
    }
}

impl AsRef<Self> for Message {
    fn as_ref(&self) -> &Self {
        self
    }
}

fn render_entry(
    key: &str,
    arguments: &[(&'static str, Value)],
    language: Language,
    remedy: Option<&str>,
) -> String {
    let bundle = language.bundle();
    let entry = bundle
        .get_message(key)
        .expect("the build script found the key in every language");
    let arguments: FluentArgs<'_> = arguments
        .iter()
        .map(|(name, value)| (*name, value.resolve(language, remedy)))
        .collect();
    let format = |pattern| {
        let mut errors = Vec::new();
        let text = bundle.format_pattern(pattern, Some(&arguments), &mut errors);
        assert!(
            errors.is_empty(),
            "the build script accepted {key}, which fails: {errors:?}"
        );
        text.into_owned()
    };

    let text = format(entry.value().expect("the build script found a value"));
    let remedy = remedy.and_then(|name| entry.get_attribute(name));
    match remedy.map(|attribute| format(attribute.value())) {
        Some(remedy) if !remedy.is_empty() => msg!(with_remedy, text, remedy).text(language),
        _ => text,
    }
}
