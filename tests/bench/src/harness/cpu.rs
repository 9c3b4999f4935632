//! The CPU time and other counters of processes, from `/proc`.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};

/// The unit of the times in `/proc/PID/stat`.
const TICK: Duration = Duration::from_millis(10);
/// A process is idle once it has used at most one tick in this time.
const IDLE_WINDOW: Duration = Duration::from_millis(100);
/// How long it may stay busy after its last call.
const MAX_BUSY: Duration = Duration::from_secs(300);

/// Processes whose CPU time is added up.
#[derive(Debug, Clone)]
pub(crate) enum Processes {
    These(Vec<u32>),
    /// One process and its children, including those that have exited.
    Family(u32),
    All(Vec<Self>),
}

impl Processes {
    pub(crate) fn one(pid: u32) -> Self {
        Self::These(vec![pid])
    }

    /// This process, without the servers that it has started.
    pub(crate) fn own() -> Self {
        Self::one(std::process::id())
    }

    /// User and system time so far.
    pub(crate) fn cpu_time(&self) -> anyhow::Result<Duration> {
        let read = |pid| Stat::read(pid).with_context(|| format!("process {pid} has exited"));
        let ticks = match self {
            Self::All(parts) => return parts.iter().map(Self::cpu_time).sum(),
            Self::These(pids) => pids
                .iter()
                .map(|pid| Ok(read(*pid)?.ticks))
                .sum::<anyhow::Result<u32>>()?,
            Self::Family(pid) => {
                let parent = read(*pid)?;
                let children = std::fs::read_dir("/proc")?
                    .filter_map(|entry| Stat::read(entry.ok()?.file_name().to_str()?.parse().ok()?))
                    .filter(|stat| stat.parent == *pid);
                parent.ticks + parent.reaped_ticks + children.map(|it| it.ticks).sum::<u32>()
            }
        };
        Ok(TICK * ticks)
    }

    /// Waits until their background work, such as compaction, has ended.
    pub(crate) async fn idle(&self) -> anyhow::Result<()> {
        let begun = Instant::now();
        loop {
            let before = self.cpu_time()?;
            tokio::time::sleep(IDLE_WINDOW).await;
            if self.cpu_time()?.saturating_sub(before) <= TICK {
                return Ok(());
            }
            ensure!(
                begun.elapsed() < MAX_BUSY,
                "{self:?} is still busy after {MAX_BUSY:?}"
            );
        }
    }
}

/// The resident memory of a process.
pub(crate) fn resident_bytes(pid: u32) -> anyhow::Result<u64> {
    Ok(proc_value(&format!("/proc/{pid}/status"), "VmRSS:")? * 1_024)
}

/// The number after `name` in a file such as `/proc/self/status`.
pub(crate) fn proc_value(file: &str, name: &str) -> anyhow::Result<u64> {
    let text = std::fs::read_to_string(file).with_context(|| format!("cannot read {file}"))?;
    let value = text
        .lines()
        .find_map(|line| line.strip_prefix(name)?.split_whitespace().next());
    Ok(value
        .with_context(|| format!("expected {name} in {file}"))?
        .parse()?)
}

#[derive(Debug, PartialEq, Eq)]
struct Stat {
    parent: u32,
    ticks: u32,
    /// Of the children that it has waited for.
    reaped_ticks: u32,
}

impl Stat {
    fn read(pid: u32) -> Option<Self> {
        Self::parse(&std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?)
    }

    fn parse(text: &str) -> Option<Self> {
        // Fields are numbered as in proc(5). The second is a name, which may contain anything.
        let fields: Vec<&str> = text.rsplit_once(") ")?.1.split(' ').collect();
        let field = |number: usize| fields.get(number - 3)?.parse::<u32>().ok();
        Some(Self {
            parent: field(4)?,
            ticks: field(14)? + field(15)?,
            reaped_ticks: field(16)? + field(17)?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_with_spaces_and_brackets_does_not_shift_the_fields() {
        let text = "71 (a) b) S 7 71 71 0 -1 4194560 900 0 0 0 30 12 5 1 20 0 4 0";
        assert_eq!(
            Stat::parse(text),
            Some(Stat {
                parent: 7,
                ticks: 42,
                reaped_ticks: 6
            })
        );
    }
}
