//! The fields of an entry form, and what was entered in them.

use std::collections::BTreeMap;
use std::str::FromStr;

use interlock_client::Time;
use interlock_client::term::Vocabulary;
use interlock_i18n::{Message, msg};
use interlock_tables::plain_number;
use serde::Deserialize;

use crate::pages::borrower::case::Case;

/// A field. It is named after the field of the API that it fills.
pub(super) struct Field {
    pub name: &'static str,
    pub input: Input,
    pub is_required: bool,
    pub hint: Option<Message>,
}

pub(super) enum Input {
    /// An `input` element of this type.
    Typed(&'static str),
    /// The options' values and names. None is chosen at first.
    Select(Vec<(&'static str, Message)>),
    Checkbox,
}

/// The entered text, by field.
#[derive(Clone, Default, Deserialize)]
#[serde(transparent)]
pub(super) struct Values(BTreeMap<String, String>);

pub(super) const TEXT: Input = Input::Typed("text");

impl Field {
    pub(super) fn required(name: &'static str, input: Input) -> Self {
        Self {
            is_required: true,
            ..Self::optional(name, input)
        }
    }

    pub(super) const fn optional(name: &'static str, input: Input) -> Self {
        Self {
            name,
            input,
            is_required: false,
            hint: None,
        }
    }

    /// The reference of the notice to the borrower, where the node demands one.
    pub(super) fn notice(case: &Case) -> Option<Self> {
        case.notice_required
            .then(|| Self::optional("notice_ref", TEXT).hint(msg!(ui_entry_notice_hint)))
    }

    pub(super) fn hint(self, hint: Message) -> Self {
        Self {
            hint: Some(hint),
            ..self
        }
    }
}

impl Input {
    /// A selection among terms, each with its label.
    pub(super) fn terms<T: Vocabulary>(terms: &[T], label: fn(&'static str) -> Message) -> Self {
        Self::Select(
            terms
                .iter()
                .map(|it| (it.name(), label(it.name())))
                .collect(),
        )
    }
}

impl Values {
    pub(super) fn get(&self, name: &str) -> &str {
        self.0.get(name).map_or("", |text| text.trim())
    }

    pub(super) fn has(&self, name: &str) -> bool {
        !self.get(name).is_empty()
    }

    pub(super) fn set(&mut self, name: &str, value: impl Into<String>) {
        self.0.insert(name.to_owned(), value.into());
    }

    /// The value of a field that must be filled in.
    pub(super) fn parse<T: FromStr>(&self, name: &str) -> Result<T, Message> {
        self.optional(name)?.ok_or_else(|| invalid(name))
    }

    pub(super) fn optional<T: FromStr>(&self, name: &str) -> Result<Option<T>, Message> {
        self.has(name)
            .then(|| self.get(name).parse().map_err(|_| invalid(name)))
            .transpose()
    }

    /// An amount as the API takes it, or the empty text. A comma is accepted only where it cannot be a decimal mark.
    pub(super) fn amount(&self, name: &str) -> Result<String, Message> {
        let typed = self.get(name);
        let (whole, decimals) = typed.split_once('.').unwrap_or((typed, ""));
        let is_ambiguous = decimals.is_empty() && whole.matches(',').count() == 1;
        let whole = plain_number(whole.to_owned());
        if is_ambiguous
            || !whole
                .chars()
                .chain(decimals.chars())
                .all(|it| it.is_ascii_digit())
        {
            return Err(msg!(ui_entry_invalid_amount, field = label(name)));
        }
        Ok(typed.replace(',', ""))
    }

    /// When the form was opened.
    pub(super) fn opened(&self) -> Option<Time> {
        Time::from_micros(self.get("opened").parse().ok()?)
    }
}

pub(super) fn label(name: &str) -> Message {
    msg!(ui_entry_field, field = name.to_uppercase())
}

/// The error for a missing or unusable value.
pub(super) fn invalid(name: &str) -> Message {
    msg!(ui_entry_invalid, field = label(name))
}
