//! How figures are written. Their names and values come from the simulator's one list of columns.

use interlock_i18n::{Message, msg};
use interlock_report::duration;
use interlock_report::gain::{grouped, marked};

use crate::FigureMean;

const SECONDS_PER_HOUR: f64 = 3_600.0;

impl FigureMean {
    /// The value, with the half-width of its confidence interval.
    pub(crate) fn cell(self) -> Message {
        let text = |value: f64| match self.column.unit {
            "h" => duration(whole(value * SECONDS_PER_HOUR)),
            "percent" => Message::verbatim(format!("{value:.1}%")),
            _ => Message::verbatim(number(value)),
        };
        marked(self.with_margin(text(self.value), text), self.events)
    }

    /// As [`Self::cell`] for a difference: with a sign, and in percentage points for a share.
    pub(crate) fn difference_cell(self) -> Message {
        let value = Message::verbatim(self.signed(self.value));
        let value = self.with_margin(value, |it| Message::verbatim(self.magnitude(it)));
        marked(
            if self.is_percent() {
                msg!(sim_points, value)
            } else {
                value
            },
            self.events,
        )
    }

    /// A difference in this figure. One that rounds to zero has no sign.
    pub(crate) fn signed(self, value: f64) -> String {
        match self.magnitude(value) {
            text if text == self.magnitude(0.0) => text,
            text if value < 0.0 => format!("-{text}"),
            text => format!("+{text}"),
        }
    }

    fn magnitude(self, value: f64) -> String {
        if self.is_percent() {
            format!("{:.1}", value.abs())
        } else {
            number(value.abs())
        }
    }

    pub(crate) fn is_percent(self) -> bool {
        self.column.unit == "percent"
    }

    fn with_margin(self, value: Message, text: impl Fn(f64) -> Message) -> Message {
        let margin = self.interval.map(|(low, high)| text((high - low) / 2.0));
        match margin.filter(|it| *it != text(0.0)) {
            Some(margin) => msg!(sim_uncertain, value, margin),
            None => value,
        }
    }
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "callers handle the sign, and no figure is huge"
)]
pub(crate) fn whole(value: f64) -> u64 {
    value.round() as u64
}

/// A count or its mean, with decimals if it is small.
pub(crate) fn number(value: f64) -> String {
    if value < 0.0 {
        format!("-{}", number(-value))
    } else if value < 10.0 && value.fract() != 0.0 {
        // A rare event keeps its first significant digit.
        let decimals = (1..9)
            .find(|it| value * 10_f64.powi(*it) >= 1.0)
            .unwrap_or(9);
        format!("{value:.*}", decimals.unsigned_abs() as usize)
    } else {
        grouped(whole(value))
    }
}
