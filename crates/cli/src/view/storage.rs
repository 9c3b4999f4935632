//! Lost commits and disk space as text.

use std::fmt;

use interlock_client::view::{DiskState, DiskView, LossView};

use super::Render;
use crate::output::counted;
use crate::times::LocalTime;

impl Render for LossView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let until = match self.committed_at.map(LocalTime) {
            Some(at) => format!("commits up to {at}"),
            None => "commits".to_owned(),
        };
        let entries = counted(self.entries, "journal entry");
        write!(f, "{until}: at least {entries} and {}", counted(self.records, "record"))
    }
}

impl Render for DiskView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MIB: u64 = 1024 * 1024;
        let (free, total) = (self.free_bytes / MIB, self.total_bytes / MIB);
        write!(f, "{free} of {total} MiB free")?;
        match self.state {
            DiskState::Low => write!(f, ", NEARLY FULL: make room"),
            DiskState::Full => {
                write!(f, ", FULL: the node takes no flags and no records until there is room")
            }
            _ => Ok(()),
        }
    }
}
