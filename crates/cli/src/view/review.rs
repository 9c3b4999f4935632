//! Manual actions and notices as text.

use std::fmt;

use interlock_admin::times::LocalTime;
use interlock_client::view::{ActView, LocalActView, Notice, SubjectView, WithEffect};

use super::{Render, time_or_dash};

impl Render for ActView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let SubjectView {
            subject,
            apply,
            because,
            apply_until,
            ..
        } = &self.decision;
        // An approved import or recall is about no single borrower.
        if subject.is_empty() {
            return write!(f, "entry {} of the audit log", self.audit);
        }
        write!(f, "{subject}\n{apply} applies ({because})")?;
        if let Some(until) = apply_until.map(LocalTime) {
            write!(f, ", until {until}")?;
        }
        write!(f, "\nentry {} of the audit log", self.audit)?;
        if self.repeated_request {
            write!(f, " (done by an earlier call with this idempotency key)")?;
        }
        let result = self.decision.result();
        if result != *apply {
            write!(
                f,
                "\nthe borrower meets {result}, which our loan system applies itself"
            )?;
        }
        Ok(())
    }
}

/// The effect is left to stderr, because scripts read this text.
impl Render for WithEffect<ActView> {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.view.render(f)
    }
}

impl Render for LocalActView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            kind,
            measure,
            by,
            why,
            audit,
            ..
        } = self;
        let at = time_or_dash(self.at);

        write!(f, "{kind} {measure} by {by} at {at}")?;
        if let Some(until) = self.until.map(LocalTime) {
            write!(f, " until {until}")?;
        }
        write!(f, ": {why} (audit {audit})")
    }
}

impl Render for Notice {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}
