//! What a write does to people, as one line of text.

use std::fmt;

use interlock_admin::wording::{people, printable};
use interlock_client::Error;
use interlock_client::view::{ChangeView, EffectView, EffectWarningView};
use itertools::Itertools as _;

use super::{Render, remark};

/// The answer of `Client::effect_of`. A failed preview must not prevent a write, which may be urgent.
pub(crate) fn previewed(effect: &Result<EffectView, Error>) -> String {
    match effect {
        Ok(effect) => effect.shown().to_string(),
        Err(error) => format!("unknown: {}", printable(&error.to_string())),
    }
}

impl Render for EffectView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let change = |ChangeView { from, to, subjects }: &ChangeView| {
            format!("{from} -> {to} for {}", people(*subjects))
        };
        if self.no_effect {
            f.write_str("none, it no longer does anything")?;
        } else if self.measures_hidden {
            f.write_str("hidden, because the token may not look borrowers up")?;
        } else if self.measures.is_empty() {
            f.write_str(if self.partial {
                "unknown"
            } else {
                "no measure changes"
            })?;
        } else {
            f.write_str(&self.measures.iter().map(change).join(", "))?;
        }
        if let Some(own) = self.own_measure {
            write!(f, " (but our loan system applies {own} itself)")?;
        }
        if self.partial {
            f.write_str(" (not counted in full: more people may be affected)")?;
        }
        self.warnings
            .iter()
            .try_for_each(|it| write!(f, "; warning: {}", it.shown()))
    }
}

impl Render for EffectWarningView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let why = remark(&self.why, self.why_diagnostic.as_ref());
        write!(f, "{}", printable(&why))?;
        if self.count > 1 {
            write!(f, " (and {} more like it)", self.count - 1)?;
        }
        Ok(())
    }
}
