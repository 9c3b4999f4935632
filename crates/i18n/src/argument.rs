//! The types of message arguments. [`msg!`](crate::msg) converts to them.

use std::fmt::Display;

use fluent_bundle::FluentValue;

use crate::{Language, Message};

/// A variable that is inserted, or that selects by API name: a [`Message`] or any [`Display`] type.
#[derive(Debug)]
pub struct Text(pub(crate) Value);

/// A variable that selects a plural form: an integer.
#[derive(Debug)]
pub struct Count(pub(crate) Value);

/// A variable that is tested with `KNOWN($name)`: an `Option` of anything that [`Text`] accepts.
#[derive(Debug)]
pub struct Optional(pub(crate) Value);

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Value {
    Absent,
    Number(u32),
    Text(Message),
}

impl Value {
    pub(crate) fn resolve(&self, language: Language, remedy: Option<&str>) -> FluentValue<'static> {
        match self {
            Self::Absent => FluentValue::None,
            Self::Number(number) => number.into(),
            Self::Text(message) => message.render(language, remedy).into(),
        }
    }
}

impl<T: Display + ?Sized> From<&T> for Text {
    fn from(value: &T) -> Self {
        Self(Value::Text(Message::verbatim(value.to_string())))
    }
}

impl From<&Message> for Text {
    fn from(message: &Message) -> Self {
        Self(Value::Text(message.clone()))
    }
}

impl<T: Copy + Display + TryInto<u32>> From<&T> for Count {
    fn from(count: &T) -> Self {
        // Fluent's numbers are f64. A huge count is passed as text, which keeps every digit and
        // selects the default plural form.
        Self(
            (*count)
                .try_into()
                .map_or_else(|_| Text::from(count).0, Value::Number),
        )
    }
}

impl<'a, T> From<&'a Option<T>> for Optional
where
    Text: From<&'a T>,
{
    fn from(value: &'a Option<T>) -> Self {
        Self(
            value
                .as_ref()
                .map_or(Value::Absent, |value| Text::from(value).0),
        )
    }
}
