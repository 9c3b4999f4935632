//! The layout of the person and monthly reports: facts, figures and tables of translatable text.

use askama::Template;
use interlock_client::view::Term;
use interlock_client::{Language, Measure, Time};
use interlock_i18n::{Message, msg};

use crate::history::{Dispute, DisputeResult};
use crate::{Source, page};

#[derive(Template)]
#[template(path = "document.html")]
pub(crate) struct Document {
    language: Language,
    pub facts: Vec<(Message, Cell)>,
    pub warnings: Vec<Message>,
    /// Key figures, each with its label.
    pub tiles: Vec<(Message, Message)>,
    pub sections: Vec<Section>,
}

pub(crate) struct Section {
    title: Message,
    notes: Vec<Message>,
    facts: Vec<(Message, Cell)>,
    items: Vec<Message>,
    table: Option<Table>,
}

struct Table {
    /// Each title with the class of its cells.
    titles: Vec<(Message, &'static str)>,
    rows: Vec<Vec<Cell>>,
}

/// A column's title, and how to fill it from a row.
pub(crate) type Column<'a, R> = (Message, &'a dyn Fn(&R) -> Cell);

pub(crate) struct Cell {
    text: Message,
    class: &'static str,
    /// The measure whose colour the text has.
    badge: Option<Term<Measure>>,
    /// Smaller lines below the text.
    notes: Vec<Message>,
}

impl Document {
    /// A document that begins with where and when it was made, and with the node's problems.
    pub(crate) fn new(source: &Source, language: Language) -> Self {
        let facts = source_facts(source).into_iter();
        Self {
            language,
            facts: facts
                .map(|(label, value)| (label, Cell::words(value)))
                .collect(),
            warnings: source_warnings(source),
            tiles: Vec::new(),
            sections: Vec::new(),
        }
    }

    pub(crate) fn page(&self, title: &Message) -> String {
        page(self.language, &self.say(title), self)
    }

    fn say(&self, message: &Message) -> String {
        message.text(self.language)
    }
}

impl Section {
    const fn new(title: Message) -> Self {
        Self {
            title,
            notes: Vec::new(),
            facts: Vec::new(),
            items: Vec::new(),
            table: None,
        }
    }

    pub(crate) fn facts(title: Message, facts: Vec<(Message, Cell)>) -> Self {
        Self {
            facts,
            ..Self::new(title)
        }
    }

    pub(crate) fn list(title: Message, items: Vec<Message>) -> Self {
        Self {
            items,
            ..Self::new(title)
        }
    }

    /// A table, or the word "none" if there are no rows.
    pub(crate) fn table<R>(title: Message, rows: &[R], columns: &[Column<'_, R>]) -> Self {
        let cells = |row| columns.iter().map(|(_, cell)| cell(row)).collect();
        let rows: Vec<Vec<Cell>> = rows.iter().map(cells).collect();
        let first = rows.first().into_iter().flatten();
        let titles = columns.iter().zip(first).map(|((title, _), cell)| {
            (
                title.clone(),
                if cell.class == "number" { "figure" } else { "" },
            )
        });
        Self {
            table: Some(Table {
                titles: titles.collect(),
                rows,
            }),
            ..Self::new(title)
        }
    }

    #[must_use]
    pub(crate) fn note(mut self, note: impl Into<Option<Message>>) -> Self {
        self.notes.extend(note.into());
        self
    }
}

impl Cell {
    pub(crate) const fn words(text: Message) -> Self {
        Self {
            text,
            class: "",
            badge: None,
            notes: Vec::new(),
        }
    }

    /// Text that a user wrote, or a dash.
    pub(crate) fn text(text: &str) -> Self {
        let text = Message::verbatim(if text.is_empty() { "–" } else { text });
        Self {
            class: "text",
            ..Self::words(text)
        }
    }

    pub(crate) fn number(number: u64) -> Self {
        Self {
            class: "number",
            ..Self::words(Message::verbatim(number.to_string()))
        }
    }

    pub(crate) fn time(source: &Source, at: Option<Time>) -> Self {
        let text = at.map_or_default(|at| source.local(at, "%Y-%m-%d %H:%M"));
        Self {
            class: "time",
            ..Self::text(&text)
        }
    }

    pub(crate) fn measure(measure: Term<Measure>) -> Self {
        Self {
            badge: Some(measure),
            ..Self::words(msg!(ui_measure, measure))
        }
    }

    /// What a dispute is about, and on what ground.
    pub(crate) fn disputed(dispute: &Dispute) -> Self {
        Self {
            class: "text",
            ..Self::words(dispute.about())
        }
        .note(case(&dispute.case_ref))
        .note(dispute.ground.map(|ground| msg!(report_ground, ground)))
    }

    pub(crate) fn dispute_result(source: &Source, dispute: &Dispute) -> Self {
        let class = if dispute.result == DisputeResult::Lapsed && !dispute.moot {
            "alert"
        } else {
            ""
        };
        Self {
            class,
            ..Self::words(dispute.state())
        }
        .note(
            dispute
                .closed_at
                .map(|at| Self::time(source, Some(at)).text),
        )
    }

    /// A lender's name. It is empty where it would reveal where someone has applied or borrowed.
    pub(crate) fn lender(name: &str) -> Self {
        if name.is_empty() {
            Self::words(msg!(report_unnamed_lender))
        } else {
            Self::text(name)
        }
    }

    #[must_use]
    pub(crate) fn note(mut self, note: impl Into<Option<Message>>) -> Self {
        self.notes.extend(note.into());
        self
    }
}

/// Where, when and by whom a report was made.
pub(crate) fn source_facts(source: &Source) -> Vec<(Message, Message)> {
    let made = source.local(source.as_of, "%Y-%m-%d %H:%M");
    let mut facts = vec![
        (msg!(report_lender), Cell::text(&source.member_name).text),
        (
            msg!(report_made),
            msg!(report_made_at, time = made, zone = source.time_zone),
        ),
    ];
    facts.extend(
        source
            .account
            .as_deref()
            .map(|it| (msg!(report_made_by), Cell::text(it).text)),
    );
    facts
}

/// The node's problems that may affect a report.
pub(crate) fn source_warnings(source: &Source) -> Vec<Message> {
    let degraded = source
        .readiness
        .warning()
        .map(|warning| msg!(report_warning, warning));
    let lost = source.data_lost.then(|| msg!(report_data_lost));
    let simulated = source.simulated.then(|| msg!(report_simulated));
    [degraded, lost, simulated].into_iter().flatten().collect()
}

/// The day of a time in the node's time zone.
pub(crate) fn date(source: &Source, at: Time) -> String {
    source.local(at, "%Y-%m-%d")
}

pub(crate) fn case(case_ref: &str) -> Option<Message> {
    (!case_ref.is_empty()).then(|| msg!(report_case_note, case = case_ref))
}

/// The start of a tag, which is enough to find it in an export.
pub(crate) fn short(tag: &str) -> &str {
    tag.get(..12).unwrap_or(tag)
}

/// A duration in its largest unit that gives at least two, rounded down.
pub fn duration(seconds: u64) -> Message {
    match seconds {
        ..120 => msg!(seconds, count = seconds),
        120..7_200 => msg!(minutes, count = seconds / 60),
        7_200..172_800 => msg!(hours, count = seconds / 3_600),
        _ => msg!(days, count = seconds / 86_400),
    }
}
