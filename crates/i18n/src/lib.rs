//! The languages, and the catalogue of all translated text: letters to borrowers, explanations for
//! staff, the console, `interlock node doctor` and `interlock demo`. Logs, help and input synonyms are
//! not in it.
//!
//! [`msg!`] names a message and its arguments; [`Message::text`] renders it in a [`Language`]. The
//! crate reads no environment and has no current language.
//!
//! ```
//! use interlock_i18n::{Language, msg};
//!
//! let week = msg!(days, count = 7_u32);
//! assert_eq!(week.text(Language::English), "7 days");
//! assert_eq!(week.text(Language::Chinese), "7 天");
//! ```
//!
//! # Adding a message
//!
//! Add it in every language to the [Fluent](https://projectfluent.org) files in `catalogue/`. The build fails if the
//! languages differ in keys, variables or variants, or if a caller's arguments do not match. The
//! way a message uses a variable determines its [type](argument).
//!
//! An entry may have two attributes. `.advice` names options, commands, API fields or settings, and only
//! [`Message::text_with_advice`] shows it. `.staff` is a remedy in the console, and only [`Message::sentence`] shows it.
//!
//! Each code of `diagnostic.proto` needs an entry `diagnostic_<code>`, which [`diagnostic()`] fills in.
//! Each entry `cause_<kind>` is a [`CauseKind`] of the imports.

pub mod argument;
mod diagnostic;
mod kind;
mod language;
mod message;

pub use diagnostic::diagnostic;
pub use keys::CauseKind;
pub use language::{Language, UnknownLanguage};
pub use message::Message;

/// One generated struct per message, for [`msg!`].
#[doc(hidden)]
#[allow(
    non_camel_case_types,
    reason = "a key is spelled the same in code and in the catalogue"
)]
pub mod keys {
    use crate::Message;

    include!(concat!(env!("OUT_DIR"), "/keys.rs"));
}

#[cfg(test)]
#[path = "../build/check.rs"]
mod check;
#[cfg(test)]
mod tests;
