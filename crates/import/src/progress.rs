//! How far an import is.

/// A step of an import.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// Reading the file.
    Reading,
    /// Asking the node what would change.
    Planning,
    /// Writing to the node.
    Applying,
}

/// How far a step is. Only the ratio of the two numbers has a meaning.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Progress {
    /// The step.
    pub stage: Stage,
    /// The finished part.
    pub done: u64,
    /// All of it.
    pub total: u64,
}

/// Called about once per thousand rows.
pub type OnProgress<'a> = &'a (dyn Fn(Progress) + Sync);

/// Counts the items of one step.
pub(crate) struct Meter<'a> {
    progress: Progress,
    report: OnProgress<'a>,
}

impl<'a> Meter<'a> {
    pub(crate) fn start(stage: Stage, total: usize, report: OnProgress<'a>) -> Self {
        let progress = Progress {
            stage,
            done: 0,
            total: total as u64,
        };
        report(progress);
        Self { progress, report }
    }

    pub(crate) fn advance(&mut self, items: usize) {
        self.progress.done += items as u64;
        (self.report)(self.progress);
    }
}
