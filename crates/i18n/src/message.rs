//! A message with its arguments, and how it is rendered.

use fluent_bundle::FluentArgs;

use crate::Language;
use crate::argument::Value;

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
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Message(Content);

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Content {
    Entry {
        key: &'static str,
        arguments: Vec<(&'static str, Value)>,
    },
    Verbatim(String),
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

    /// Renders plain text. Arguments are inserted unchanged: escaping for a terminal or for HTML
    /// is up to the caller.
    pub fn text(&self, language: Language) -> String {
        match &self.0 {
            Content::Entry { key, arguments } => render(key, arguments, language),
            Content::Verbatim(text) => text.clone(),
            Content::List { items, separator } => {
                let items: Vec<String> = items.iter().map(|item| item.text(language)).collect();
                items.join(&separator.text(language))
            }
        }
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

fn render(key: &str, arguments: &[(&'static str, Value)], language: Language) -> String {
    let bundle = language.bundle();
    let pattern = bundle.get_message(key).and_then(|message| message.value());
    let pattern = pattern.expect("the build script found the key in every language");
    let arguments: FluentArgs<'_> = arguments
        .iter()
        .map(|(name, value)| (*name, value.resolve(language)))
        .collect();
    let mut errors = Vec::new();
    let text = bundle.format_pattern(pattern, Some(&arguments), &mut errors);
    assert!(
        errors.is_empty(),
        "the build script accepted {key}, which fails: {errors:?}"
    );
    text.into_owned()
}
