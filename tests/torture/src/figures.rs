//! What is counted: the counts of several consortia add up, and the summary is a table of them.

use std::collections::BTreeMap;

macro_rules! figures {
    ($($name:ident: $text:literal,)*) => {
        /// What is counted, in the order of the summary.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Figure {
            $(#[doc = $text] $name,)*
        }

        impl Figure {
            pub(crate) const fn text(self) -> &'static str {
                match self { $(Self::$name => $text,)* }
            }
        }
    };
}

figures! {
    Consortia: "consortia of five nodes, one after the other",
    Kills: "processes killed",
    Freezes: "processes frozen",
    DatabaseCuts: "nodes cut off from the database",
    SiblingCuts: "partitions between all nodes of the cluster",
    Isolations: "nodes cut off from the database, their siblings and HAProxy",
    PlannedStops: "planned stops and step-downs",
    LostStores: "nodes started without their store",
    DatabaseRestarts: "restarts of PostgreSQL",
    Failovers: "failovers to its synchronous standby",
    CharterChanges: "series of charter versions, one applied at each node",
    PepperRotations: "rotations of the pepper",
    KeyRotations: "rotations of the feed key",
    ReturnedPrimaries: "failed primaries that returned as writable",
    DatabaseRestores: "restores of the database from an old dump",
    RollingRestarts: "rolling restarts",
    RollingCalls: "calls through the Rust client during them",
    Overlapping: "faults that did not wait for the cluster to recover",
    Takeovers: "takeovers timed",
    LongestTakeoverMs: "the longest pause of writes in a takeover, in ms",
    Handovers: "planned handovers timed",
    LongestHandoverMs: "the longest pause of writes in a planned handover, in ms",
    Recoveries: "recoveries from a database outage",
    LongestRecoveryMs: "the longest time from the database's return until all nodes were ready, in ms",
    PowerCuts: "power cuts",
    PowerCutsEverywhere: "of these: of all five machines at once",
    CrashedAtChange: "kills and power cuts at a chosen write or fsync",
    CrashedStarting: "kills and power cuts of a node that had not caught up after the last one",
    LostSectors: "sectors that were written, not synced, and lost",
    LostNames: "names of files whose last change was not synced, and lost",
    Upgraded: "nodes upgraded from the released program, one by one",
    LongestAwayMs: "the longest time that one of them did not sign, from SIGTERM on, in ms",
    WrongClocks: "clocks stepped or slowed",
    FullDisks: "disks full for a while",
    FullDisksEndedNode: "of these: the node ended",
    ChangedBytes: "files with one changed byte",
    ChangedBytesRefused: "of these: the node refuses to start, and says why",
    ChangedBytesNoticed: "of these: the node ends when it reads them, and says why",
    ChangedBytesHarmless: "of these: the node starts with everything that it had",
    AttemptsUnanswered: "times that a caller waited for the answer to a write when its node went down",
    WritesAcknowledged: "writes acknowledged",
    WritesAfterRetries: "of these: after retries",
    LongestWaitMs: "the longest time that a caller tried until its write was acknowledged, in ms",
    WritesUnanswered: "writes whose caller gave up without an answer",
    WritesUnansweredFound: "of these: written all the same",
    WritesRepeated: "acknowledged writes sent again",
    LookUps: "look-ups answered",
    LongestLookUpMs: "the longest time that a caller tried until its look-up was answered, in ms",
    ProbedLookUps: "look-ups at running nodes of the cluster, without retries",
    SlowestLookUpMs: "the slowest of these look-ups, in ms",
    ProbedApplications: "application checks at running nodes of the cluster, without retries",
    SlowestApplicationMs: "the slowest of these application checks, in ms",
    Unrecorded: "application checks answered without being recorded",
    ReadsAfterWrites: "reads at any node right after a write",
    ReadsDegraded: "of these: marked as degraded",
    ReadsStale: "of these: rightly so, since they missed the write",
    FactsCompared: "flags, withdrawals, applications, overrides, customers and tokens found at every node",
    KeysForgotten: "clusters that ran long enough to check that they forget their log's keys",
    FlagsCompared: "flags compared at every node",
    MeasuresCompared: "announced measures compared in all journals",
    ComparedMeanwhile: "borrowers compared at all nodes while callers wrote",
    LongestUnlikeMs: "the longest time until all nodes that ran said the same, in ms",
    EntriesFollowed: "journal entries followed",
    DecisionsFollowed: "changes of decisions followed",
    Reconnects: "times that a follower went on from its cursor",
    Seconds: "seconds",
    Wrong: "**things that were wrong**",
}

impl Figure {
    const fn is_longest_time(self) -> bool {
        matches!(
            self,
            Self::LongestAwayMs
                | Self::LongestWaitMs
                | Self::LongestLookUpMs
                | Self::LongestUnlikeMs
                | Self::LongestTakeoverMs
                | Self::LongestHandoverMs
                | Self::LongestRecoveryMs
                | Self::SlowestLookUpMs
                | Self::SlowestApplicationMs
        )
    }
}

/// Counts.
#[derive(Debug, Clone, Default)]
pub struct Figures(BTreeMap<Figure, u64>);

impl Figures {
    /// Adds to a count.
    pub fn add(&mut self, figure: Figure, count: u64) {
        *self.0.entry(figure).or_default() += count;
    }

    /// Keeps the greatest of several values.
    pub fn at_least(&mut self, figure: Figure, value: u128) {
        let kept = self.0.entry(figure).or_default();
        *kept = u64::try_from(value).unwrap_or(u64::MAX).max(*kept);
    }

    /// A count; 0 where nothing was counted.
    pub fn of(&self, figure: Figure) -> u64 {
        self.0.get(&figure).copied().unwrap_or(0)
    }

    /// Adds all counts of others; of the longest times, the longer ones stay.
    pub fn add_all(&mut self, others: &Self) {
        for (figure, count) in &others.0 {
            if figure.is_longest_time() {
                self.at_least(*figure, u128::from(*count));
            } else {
                self.add(*figure, *count);
            }
        }
    }

    /// A table in Markdown.
    pub fn table(&self) -> String {
        let row = |(figure, count): (&Figure, &u64)| {
            format!("| {} | {} |\n", figure.text(), with_commas(*count))
        };
        let rows: String = self.0.iter().map(row).collect();
        format!("| | |\n| --- | ---: |\n{rows}")
    }
}

/// A number with a comma before every three digits.
fn with_commas(number: u64) -> String {
    let digits = number.to_string();
    let groups = digits
        .as_bytes()
        .rchunks(3)
        .rev()
        .map(String::from_utf8_lossy);
    groups.collect::<Vec<_>>().join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_has_what_was_counted_in_a_fixed_order() {
        let mut figures = Figures::default();
        figures.add(Figure::Seconds, 0);
        figures.add(Figure::Kills, 999);
        figures.add(Figure::Kills, 1_234_001);
        let expected = "| | |\n| --- | ---: |\n| processes killed | 1,235,000 |\n| seconds | 0 |\n";
        assert_eq!(figures.table(), expected);
    }
}
