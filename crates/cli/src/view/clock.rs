//! A node's clock as text.

use std::fmt;

use interlock_client::view::ClockView;

use super::{Render, remark};

impl Render for ClockView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.problem, self.ahead_micros) {
            (Some(problem), _) => {
                let problem = remark(problem, self.problem_diagnostic.as_ref());
                write!(f, "{}: {problem}", self.state)
            }
            (None, Some(ahead)) => write!(f, "{} from the others", signed_seconds(ahead)),
            (None, None) => write!(f, "not compared with others"),
        }
    }
}

/// An offset in seconds, with its sign.
pub(super) fn signed_seconds(micros: i64) -> String {
    let ms = micros.unsigned_abs() / 1_000;
    let sign = if micros < 0 { '-' } else { '+' };
    format!("{sign}{}.{:03} s", ms / 1_000, ms % 1_000)
}
