//! Lost commits and disk space as text.

use std::fmt;

use interlock_admin::times::LocalTime;
use interlock_admin::wording::counted;
use interlock_client::view::{DiskState, DiskView, LossView};

use super::Render;

impl Render for LossView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_store_intact() {
            let records = counted(self.voided_records, "record");
            let [since, until] = [self.since, self.until()].map(super::time_or_dash);
            return write!(
                f,
                "at least {records} from {since} to {until}, voided by the charter"
            );
        }
        if let (true, Some(since), Some(until)) = (self.restored, self.since, self.until()) {
            let since = LocalTime(since);
            let until = LocalTime(until);
            return write!(f, "commits from {since} to {until}, by restoring a backup");
        }
        if self.committed_at.is_none() && self.entries == 0 && self.records == 0 {
            return write!(f, "an unknown number of commits");
        }
        let until = match self.committed_at.map(LocalTime) {
            Some(at) => format!("commits up to {at}"),
            None => "commits".to_owned(),
        };
        let entries = counted(self.entries, "journal entry");
        write!(
            f,
            "{until}: at least {entries} and {}",
            counted(self.records, "record")
        )
    }
}

/// Names the data that a loss may affect; `None` if the loss names no kinds.
pub(crate) fn lost_data(loss: &LossView) -> Option<String> {
    if loss.is_store_intact() {
        return Some(
            "list them with `interlock charter voided`, and send the genuine ones again".to_owned(),
        );
    }
    let kinds = loss
        .kinds
        .join(", ")
        .to_lowercase()
        .replace('_', " ")
        .replace("lookup", "look-up");
    let since = match loss.since {
        Some(at) if !loss.restored => format!(" since {}", LocalTime(at)),
        _ => String::new(),
    };
    (!kinds.is_empty()).then(|| format!("may be missing{since}: {kinds}"))
}

impl Render for DiskView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MIB: u64 = 1024 * 1024;
        let free = self.free_bytes / MIB;
        let total = self.total_bytes / MIB;
        write!(f, "{free} of {total} MiB free")?;
        match self.state {
            DiskState::Low => write!(f, ", NEARLY FULL: make room"),
            DiskState::Full => {
                write!(
                    f,
                    ", FULL: the node takes no flags and no records until there is room"
                )
            }
            _ => Ok(()),
        }
    }
}
