//! The file of events, gzipped or not.

use std::path::Path;

use clap::Args;
use interlock_admin::file::read_bytes;
use interlock_record::{Measure, Reason, Severity};
use interlock_sim::events::{self, EventFile, Events, FlagContent, Reading};
use interlock_tables::UtcOffset;

use crate::exit::say;
use crate::term::term;

/// What a flag says where its line does not.
#[derive(Debug, Args)]
pub(crate) struct SaidArgs {
    /// The flags' reason.
    #[arg(long, ignore_case = true, default_value = "FRAUD_SUSPECTED", value_parser = term::<Reason>())]
    reason: Reason,
    /// The flags' severity.
    #[arg(long, ignore_case = true, default_value = "HIGH", value_parser = term::<Severity>())]
    severity: Severity,
    /// How certain the issuers are, in percent.
    #[arg(long, value_name = "1..100", default_value_t = 100, value_parser = clap::value_parser!(u8).range(1..=100))]
    confidence: u8,
    /// The measure that the issuers applied themselves.
    #[arg(long, value_name = "MEASURE", ignore_case = true, default_value = "LOCK", value_parser = term::<Measure>())]
    applied_measure: Measure,
    /// UTC offset for times that have none, such as +08:00 for Beijing. Default: for a replay, the
    /// nodes' time zone, and otherwise UTC.
    #[arg(long, value_name = "OFFSET", allow_hyphen_values = true)]
    pub(crate) utc_offset: Option<UtcOffset>,
}

impl SaidArgs {
    pub(crate) const fn said(&self) -> FlagContent {
        FlagContent {
            reason: self.reason,
            severity: self.severity,
            confidence: self.confidence,
            measure: self.applied_measure,
        }
    }
}

/// Reads the file, gzipped or not; `-` is stdin.
///
/// # Errors
/// With file and line for each event that is not understood.
pub(crate) fn read(path: &Path, reading: &Reading<'_>) -> anyhow::Result<EventFile> {
    Ok(events::read(
        &path.display().to_string(),
        read_bytes(path)?,
        reading,
    )?)
}

/// The events of a file whose flags count for what they say. What the file leaves open is told on stderr.
///
/// # Errors
/// As [`read`].
pub(crate) fn read_and_tell(path: &Path, reading: &Reading<'_>) -> anyhow::Result<Events> {
    let file = read(path, reading)?;
    for assumption in file.assumptions {
        say(&format!("{}: {assumption}", path.display()));
    }
    Ok(file.events)
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use flate2::Compression;
    use flate2::write::GzEncoder;
    use interlock_sim::events::{Op, Purpose};

    use super::*;

    #[test]
    fn a_gzipped_file_is_read_by_its_content() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("events.csv");
        let file = std::fs::File::create(&path).expect("created");
        let mut zip = GzEncoder::new(file, Compression::fast());
        zip.write_all(b"time,issuer,op,subject\n2026-01-01T00:00:00Z,a,repay,s\n")
            .expect("written");
        zip.finish().expect("written");
        let said = FlagContent {
            reason: Reason::Overdue,
            severity: Severity::High,
            confidence: 90,
            measure: Measure::Lock,
        };
        let reading = Reading {
            said,
            zone: &interlock_tables::Zone::UTC,
            purpose: Purpose::LookingAt,
        };
        assert_eq!(
            read(&path, &reading).expect("all is well").events["a"][0].op,
            Op::Repay
        );
    }
}
