//! The result of a replay as text.

use std::fmt;

use interlock_admin::wording::counted;
use interlock_sandbox::replay::{Quantiles, Report};
use serde::Serialize;

#[derive(Serialize)]
#[serde(transparent)]
pub(super) struct Text(pub Report);

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(report) = self;
        writeln!(
            f,
            "events             {} of {} through {}",
            report.events,
            counted(report.issuers, "issuer"),
            counted(report.nodes, "node")
        )?;

        let sent = &report.sent;
        writeln!(f, "flags              {}", sent.flags)?;
        if sent.held > 0 {
            writeln!(
                f,
                "  held             {} (over a quota: interlock breaker list)",
                sent.held
            )?;
        }
        if sent.without_effect > 0 {
            writeln!(f, "  without effect   {}", sent.without_effect)?;
        }
        writeln!(f, "withdrawals        {}", sent.withdrawals)?;
        if sent.cures > 0 {
            writeln!(f, "cures              {}", sent.cures)?;
        }
        if sent.ignored > 0 {
            writeln!(
                f,
                "ignored            {} (del without a flag)",
                sent.ignored
            )?;
        }

        writeln!(f, "subjects           {}", report.subjects)?;
        for (measure, subjects) in &report.subjects_at {
            writeln!(f, "  at {measure:<14} {subjects}")?;
        }
        writeln!(
            f,
            "sending            {}.{:03} s",
            report.sending_ms / 1_000,
            report.sending_ms % 1_000
        )?;
        writeln!(f, "flags per second   {}", report.flags_per_second)?;

        let locks = &report.locks;
        writeln!(
            f,
            "locks              {} in force at every node",
            locks.count
        )?;
        if locks.count > 0 {
            writeln!(f, "  nodes apart by   {}", quantiles(locks.spread_us))?;
            writeln!(f, "  last node after  {}", quantiles(locks.lateness_us))?;
        }
        if locks.not_everywhere > 0 {
            writeln!(
                f,
                "  {} were in force at some nodes only, for a while",
                locks.not_everywhere
            )?;
        }

        if report.alike {
            return write!(f, "all nodes decided alike");
        }
        write!(
            f,
            "NODES DECIDED DIFFERENTLY on {}",
            counted(report.differing, "subject")
        )?;
        for difference in &report.differences {
            write!(f, "\n  {difference}")?;
        }
        Ok(())
    }
}

fn quantiles(Quantiles { p50, p99, max }: Quantiles) -> String {
    format!(
        "p50 {}, p99 {}, max {}",
        millis(p50),
        millis(p99),
        millis(max)
    )
}

/// Milliseconds with three decimals.
fn millis(us: u64) -> String {
    format!("{}.{:03} ms", us / 1_000, us % 1_000)
}

#[cfg(test)]
mod tests {
    use interlock_record::Measure;
    use interlock_sandbox::replay::Sent;

    use super::*;

    #[test]
    fn a_report_is_readable() {
        let sent = Sent {
            flags: 500,
            withdrawals: 3,
            held: 12,
            ..Sent::default()
        };
        let mut report = Report {
            sent,
            subjects_at: vec![(Measure::Lock, 7)],
            flags_per_second: 2_000,
            alike: true,
            ..Report::default()
        };
        report.locks.count = 1;
        report.locks.lateness_us.max = 1_234;
        let text = Text(report).to_string();
        for expected in [
            "at LOCK           7",
            "held             12 ",
            "flags per second   2000",
            "max 1.234 ms",
            "all nodes decided alike",
        ] {
            assert!(
                text.contains(expected),
                "{expected:?} is missing from:\n{text}"
            );
        }
    }
}
