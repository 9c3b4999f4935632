//! What platforms make of receipts: they decide anew where others' receipts can change anything.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{StatementId, Time, limits::MAX_LIST};
use interlock_rules::evidence::{Evidence, Flag, Receipt, ReceiptBasis, assemble};
use interlock_rules::timeline::{EvaluationContext, Perspective, Timeline, Transition, timeline};

use super::{Event, FIRST_RECEIPT, ReceiptSent, Table};
use crate::cascade::crowd::Crowd;
use crate::cascade::enforcement::{Change, measure_after, measure_at, push};
use crate::cascade::live::decided_by;

impl Table<'_> {
    /// Takes in what has arrived of the plan.
    pub(super) fn learn(&mut self) {
        let (evidence, ids) = assemble(&self.known.placed);
        let mut receipts = std::mem::take(&mut self.evidence.receipts);
        // Flags were put in between: what receipts name has other indices now.
        for receipt in &mut receipts {
            if let Some(said) = said(&self.receipts, receipt) {
                receipt.ground = ground(&said.flags, &ids.flags);
            }
        }
        self.ids = ids;
        self.evidence = Evidence {
            receipts,
            ..evidence
        };
    }

    /// A receipt has reached everybody; returns whose it is.
    pub(super) fn arrive(&mut self, index: usize) -> u32 {
        let said = &self.receipts[index];
        let receipt = Receipt {
            position: said.position,
            measure: said.measure,
            ground: ground(&said.flags, &self.ids.flags),
        };
        let all = &mut self.evidence.receipts;
        let place = all.partition_point(|other| other.position < said.position);
        all.insert(place, receipt);
        said.platform
    }

    /// Adds those that hear something to those that decide, where it can change their decision.
    pub(super) fn crossed(
        &mut self,
        crowd: &Crowd,
        now: Time,
        hearing: &BTreeSet<u32>,
        deciding: &mut BTreeSet<u32>,
    ) {
        let mut counts = BTreeMap::new();
        for platform in hearing | &*deciding {
            let asked = self.eyes.of(platform).asked(now);
            let counts = counts
                .entry(self.eyes.view_of[platform as usize])
                .or_insert_with(|| crowd.counts(asked));
            let met = crowd.met(asked, counts, platform);
            let seat = &mut self.seats[platform as usize];

            if seat.met != met || now <= seat.settles || self.asks_always {
                seat.met = met;
                deciding.insert(platform);
            }
        }
    }

    /// Lets platforms decide anew; returns those that have something to do now.
    pub(super) fn decide(&mut self, now: Time, deciding: &BTreeSet<u32>) -> Vec<u32> {
        // Platforms whose receipts nobody has seen yet see the same where all see all.
        let spoken: BTreeSet<_> = self
            .evidence
            .receipts
            .iter()
            .map(|receipt| receipt.position.member)
            .collect();

        let mut shared = BTreeMap::new();
        let mut acting = Vec::new();
        for &platform in deciding {
            let member = self.world.members[platform as usize];
            let view = self.eyes.of(platform);
            let private = &self.world.kind(platform).private;
            let own =
                |flag: &Flag| flag.position.member == member && private.contains(&flag.reason);
            let evaluate = || {
                let setting = EvaluationContext {
                    policies: &view.schedule,
                    members: &view.members,
                    view: Perspective::Member(member),
                };
                timeline(&setting, &self.evidence)
            };

            let alike = !spoken.contains(&member) && !self.evidence.flags.iter().any(own);
            let found = if alike {
                shared
                    .entry(self.eyes.view_of[platform as usize])
                    .or_insert_with(evaluate)
                    .clone()
            } else {
                evaluate()
            };
            if self.decided(platform, &found, now) {
                acting.push(platform);
            }
        }
        acting
    }

    /// Takes in a platform's decision; says whether it has something to do now.
    fn decided(&mut self, platform: u32, timeline: &Timeline, now: Time) -> bool {
        let schedule = &self.eyes.of(platform).schedule;
        let measure = timeline.effective(schedule, now);
        let next = timeline
            .effective_changes(schedule)
            .into_iter()
            .find(|(at, _)| *at > now);
        if let Some((at, _)) = next {
            self.queue.push(Reverse((at, Event::Turns(platform))));
        }

        let watch = self.world.scenario.watch;
        let alone = measure_at(decided_by(self.world, &self.viewers, platform), now);
        let by_receipts = measure >= watch && alone < watch;
        let tip = if by_receipts {
            self.tip(platform, timeline, now)
        } else {
            None
        };

        let seat = &mut self.seats[platform as usize];
        let steps = &timeline.transitions;
        if let Some(step) = steps
            .iter()
            .rfind(|step| step.at <= now && step.to > step.from)
        {
            let ids = step
                .because
                .iter()
                .take(MAX_LIST)
                .map(|index| self.ids.flags[*index]);
            seat.ground = ids.collect();
        }
        if let Some(step) = steps.iter().rfind(|step| step.at <= now) {
            let notice = schedule.all().map(|policy| policy.notice_delay).max();
            seat.settles = step.at.plus(notice.unwrap_or_default());
        }

        if measure == measure_after(&seat.decided) {
            return false;
        }
        let change = Change { at: now, measure };
        push(&mut seat.decided, change);
        seat.tipped.push(tip);
        seat.enforcement
            .decided(self.world, self.plan, platform, change);

        let Some(at) = seat.enforcement.next() else {
            return false;
        };
        if at > now {
            self.queue.push(Reverse((at, Event::Acts(platform))));
        }
        at <= now
    }

    /// The lock that tipped a platform's decision: the last that it knew of when it announced its own.
    fn tip(&self, platform: u32, timeline: &Timeline, now: Time) -> Option<usize> {
        let watch = self.world.scenario.watch;
        let locks = |step: &&Transition| step.at <= now && step.from < watch && watch <= step.to;
        let announced = timeline.transitions.iter().rfind(locks)?.at;
        let asked = self.eyes.of(platform).asked(now);
        let known = self.evidence.receipts.iter().rev();
        let mut others = known
            .filter(|receipt| receipt.position.time <= announced)
            .filter_map(|receipt| said(&self.receipts, receipt))
            .filter(|said| said.platform != platform && asked.has_peer(said.platform));
        others.find_map(|said| said.lock)
    }
}

/// What a piece of evidence was made of.
fn said<'a>(receipts: &'a [ReceiptSent], receipt: &Receipt) -> Option<&'a ReceiptSent> {
    let index = receipt.position.sequence.checked_sub(FIRST_RECEIPT)?;
    receipts.get(usize::try_from(index).ok()?)
}

/// What a receipt that names these flags rests on.
fn ground(named: &[StatementId], known: &[StatementId]) -> ReceiptBasis {
    if named.is_empty() {
        return ReceiptBasis::Unnamed;
    }
    let index = |id: &StatementId| known.iter().position(|other| other == id);
    ReceiptBasis::Flags(named.iter().filter_map(index).collect())
}
