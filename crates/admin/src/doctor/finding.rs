//! One thing that was looked at, in the reader's language.

use std::fmt::Write as _;

use interlock_client::Remark;
use interlock_i18n::{Language, Message, msg};
use interlock_node::protection;
use interlock_wire::v1;
use serde::Serialize;
use unicode_width::UnicodeWidthStr as _;

use crate::manual::Section;
use crate::times::reader_zone;
use crate::wording::printable;

/// Width of the column that shows the state.
const STATE_WIDTH: usize = 7;

/// How it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum State {
    /// Nothing has to be done.
    Good,
    /// The node works, and somebody should look at it.
    Warning,
    /// The node does not do what it should.
    Wrong,
}

/// A reference to a section of the manual.
pub(super) fn see(section: Section) -> Message {
    msg!(
        doctor_see,
        heading = section.heading,
        file = section.file().display()
    )
}

/// What was found.
#[derive(Debug, Clone)]
pub struct Finding {
    /// A stable name, for scripts.
    pub check: &'static str,
    /// How serious it is.
    pub state: State,
    /// Whether the check could not be run.
    pub is_skipped: bool,
    /// Whether another finding summarises this one, so that a terminal omits it.
    pub is_summarised: bool,
    what: Message,
    /// What to tell outsiders instead, if `what` names loans.
    pub(super) redacted: Option<Message>,
    /// What the node, the system or a library says of it.
    detail: Option<String>,
    /// The catalogue's version of `detail`, if the node sent a known code.
    translation: Option<Message>,
    why: Option<Message>,
    /// Commands, each on a line of its own, or what to do in words.
    fix: Option<Message>,
}

/// A finding as JSON.
#[derive(Debug, Serialize)]
pub struct FindingView {
    check: &'static str,
    state: State,
    what: String,
    detail: Option<String>,
    why: Option<String>,
    fix: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    skipped: bool,
}

impl Finding {
    pub(super) const fn good(check: &'static str, what: Message) -> Self {
        Self {
            check,
            state: State::Good,
            is_skipped: false,
            is_summarised: false,
            what,
            redacted: None,
            detail: None,
            translation: None,
            why: None,
            fix: None,
        }
    }

    /// Something that was not checked. The exit code ignores it.
    pub(super) fn skipped(check: &'static str, what: Message) -> Self {
        Self {
            is_skipped: true,
            ..Self::good(check, what)
        }
    }

    /// Advice, which the summary and the exit code ignore.
    pub(super) fn note(check: &'static str, what: Message, why: Message, fix: Message) -> Self {
        Self {
            state: State::Good,
            ..Self::warning(check, what, why, fix)
        }
    }

    pub(super) fn warning(check: &'static str, what: Message, why: Message, fix: Message) -> Self {
        Self {
            state: State::Warning,
            why: Some(why),
            fix: Some(fix),
            ..Self::good(check, what)
        }
    }

    pub(super) fn wrong(check: &'static str, what: Message, why: Message, fix: Message) -> Self {
        Self {
            state: State::Wrong,
            ..Self::warning(check, what, why, fix)
        }
    }

    /// With the words of the node, the system or a library, which are English; empty: it says nothing.
    pub(super) fn saying(self, detail: &impl ToString) -> Self {
        Self {
            detail: Some(detail.to_string()).filter(|detail| !detail.is_empty()),
            ..self
        }
    }

    /// Adds a sentence from the node, and its translation if there is one.
    pub(super) fn reported(self, sentence: &str, code: Option<&v1::Diagnostic>) -> Self {
        Self {
            translation: code.and_then(|it| Remark::from(it).message(&reader_zone())),
            ..self.saying(&sentence)
        }
    }

    /// The finding as JSON.
    pub fn view(&self, language: Language) -> FindingView {
        FindingView {
            check: self.check,
            state: self.state,
            skipped: self.is_skipped,
            what: self.what.text(language),
            detail: self.detail.clone(),
            why: self.why.as_ref().map(|message| message.text(language)),
            fix: self.fix.as_ref().map(|message| message.text(language)),
        }
    }

    /// The finding as it may leave the lender.
    pub(crate) fn redact(mut self) -> Self {
        self.what = self.redacted.take().unwrap_or(self.what);
        self
    }

    /// One line where all is well, else several.
    pub fn text(&self, language: Language) -> String {
        let FindingView {
            state,
            what,
            detail,
            why,
            fix,
            ..
        } = self.view(language);
        let state = match state {
            State::Good if self.is_skipped => msg!(doctor_state_skipped),
            State::Good if fix.is_some() => msg!(doctor_state_note),
            State::Good => msg!(doctor_state_good),
            State::Warning => msg!(doctor_state_warning),
            State::Wrong => msg!(doctor_state_wrong),
        };

        // The node's English sentence is always shown, because the manual lists it.
        let translation = if language == Language::English {
            None
        } else {
            self.translation.as_ref()
        };
        let parts = [
            (msg!(doctor_label_detail), detail),
            (
                msg!(doctor_label_translation),
                translation.map(|message| message.text_with_advice(language)),
            ),
            (msg!(doctor_label_why), why),
            (msg!(doctor_label_fix), fix),
        ];

        let state = state.text(language);
        let blanks = " ".repeat(STATE_WIDTH.saturating_sub(state.width()));
        let mut text = format!("{state}{blanks}{}", printable(&what));
        // The console, the alerts and the troubleshooting guide name these conditions by their codes.
        if self.state != State::Good && protection::codes().any(|code| code == self.check) {
            let _ = write!(text, " [{}]", self.check);
        }
        for (label, value) in parts {
            let Some(value) = value else { continue };
            // What follows the first line stands under it, without the label.
            let mut label = label.text(language);
            for line in value.lines() {
                let _ = write!(text, "\n{:STATE_WIDTH$}{label}{}", "", printable(line));
                label = " ".repeat(label.width());
            }
        }
        text
    }

    /// What is wrong, in one line.
    pub(super) fn line(&self, language: Language) -> String {
        let FindingView { what, detail, .. } = self.view(language);
        detail.map_or_else(|| what.clone(), |detail| format!("{what}: {detail}"))
    }
}
