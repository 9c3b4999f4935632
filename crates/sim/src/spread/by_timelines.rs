//! The same answered in full: every member's timeline over everybody's receipts.

use interlock_record::{Measure, saturating_u32};
use interlock_rules::evidence::Evidence;
use interlock_rules::policy::Policy;
use itertools::Itertools as _;

use crate::plain::{flag, position, receipt, second, timeline_of};

/// The wave in which each member's own timeline first locks, given the waves in which all sent their
/// receipts and a flag of each of `issuers` before the first: a member of wave `w` sends its receipt
/// at second `w + 1`, flags are at second 0, and what is announced at a second makes the next wave.
///
/// Waves to which everybody's own timeline leads again are the ones that come about: what is announced
/// at a second rests on what was said up to it.
pub fn lock_waves(policies: &[Policy], issuers: &[u32], waves: &[Option<u32>]) -> Vec<Option<u32>> {
    let flags = issuers.iter().map(|number| flag(position(*number, 0)));
    let sent =
        |(number, wave): (u32, &Option<u32>)| Some(receipt(number, (*wave)? + 1, Measure::Lock));
    let receipts = (0..).zip(waves).filter_map(sent);
    let evidence = Evidence {
        flags: flags.collect(),
        receipts: receipts.sorted_by_key(|it| it.position).collect(),
        ..Evidence::default()
    };

    let members = saturating_u32(policies.len());
    let last = waves.iter().flatten().max().map_or(0, |last| last + 2);
    let wave_of = |(number, policy)| {
        let steps = timeline_of(number, members, policy, &evidence).transitions;
        let lock = steps.iter().find(|step| step.to >= Measure::Lock)?;
        (0..=last).find(|wave| second(*wave) == lock.at)
    };
    (0..).zip(policies).map(wave_of).collect()
}
