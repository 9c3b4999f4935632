//! What one cause does to one borrower: its episodes, who flags them, and what becomes of the flags.

use std::collections::BTreeSet;

use interlock_record::{
    Cure, Dispute, Flag, Measure, Outcome, Reason, Recall, Resolve, Statement, StatementId, Time,
    Withdraw, WithdrawCause,
};

use super::{Arrears, Draw, FlagTruth, Script, Truth, tag};
use crate::cascade::draw::{Stream, dice, happens};
use crate::cascade::scenario::{
    Cause, Disputes, Drawdowns, DrawsAt, Echoes, EvidenceScope, Observers, Stage,
};
use interlock_trials::dice::Dice;

/// One episode of a cause.
struct Episode<'a> {
    number: u32,
    cause: &'a Cause,
    /// Which one of the cause's it is for this borrower: each is a loan of its own, so a case.
    case: String,
    /// The stages it comes to, and when each begins.
    stages: Vec<(Time, Stage)>,
    cured_at: Option<Time>,
}

/// A flag that was raised in an episode.
#[derive(Clone, Copy)]
struct RaisedFlag {
    index: usize,
    id: StatementId,
    platform: u32,
    at: Time,
    begun: Time,
    stage: Stage,
    confidence: u8,
}

/// Whose flag it really is.
#[derive(Clone, Copy)]
enum Origin {
    /// The platform's own; only these carry the cause's name, by which they are recalled.
    Own,
    /// Another's, without a word.
    Copied,
    /// Another's, as it says.
    Derived(StatementId),
}

impl Script<'_> {
    /// Plays a cause.
    pub(super) fn play(&mut self, number: u32, cause: &Cause, dice: &mut Dice) {
        let is_concerned = cause
            .customers_of
            .is_none_or(|it| self.plan.lenders.contains(&it));
        if !is_concerned || !happens(dice, cause.share_ppm) {
            return;
        }
        let mut begin = self.scenario.start.plus(cause.onset.draw(dice));
        self.apply(number, cause, begin);
        let first = self.plan.acts.len();
        for nth in 1..=cause.episodes.draw(dice) {
            let cured_at = cause.cured.and_then(|cured| {
                let happens = happens(dice, cured.share_ppm);
                let at = begin.plus(cured.after.draw(dice));
                happens.then_some(at)
            });
            let episode = Episode::new((number, cause), nth, begin, cured_at, dice);
            self.truths(&episode);
            self.plan.defaults_anyway |= episode.is_default();
            if let Some(draws) = &cause.draws {
                self.draws(draws, begin, dice);
            }
            let seers = self.candidates(cause.seers, dice);
            self.notice(&episode, &seers, dice);
            self.notice_together(&episode, nth, &seers);
            begin = begin.plus(cause.every.draw(dice));
        }
        self.recall(cause, first, dice);
    }

    /// Each of `creditors` reports arrears as `cause` says. What it reports up to some time does not
    /// depend on when they end.
    pub(super) fn fall_behind(&mut self, cause: &Cause, arrears: Arrears, creditors: &[u32]) {
        let number = u32::try_from(self.scenario.causes.len()).expect("there are few causes");
        let nth = self.plan.arrears.len() as u64 + 1;
        let seed = self.seed;
        let borrower = u64::from(self.borrower);
        let dice_of = |party: u32| {
            dice(
                seed,
                Stream::Arrears,
                borrower,
                nth << 32 | u64::from(party),
            )
        };

        let Arrears { from, until } = arrears;
        let episode = Episode::new((number, cause), nth, from, until, &mut dice_of(u32::MAX));
        self.truths(&episode);
        for platform in creditors {
            self.flags(&episode, *platform, &mut dice_of(*platform));
        }
    }

    /// Each of `seers` may notice the episode and flag it.
    fn notice(&mut self, episode: &Episode<'_>, seers: &[u32], dice: &mut Dice) {
        for platform in seers {
            if happens(dice, episode.cause.seen_ppm) {
                self.flags(episode, *platform, dice);
            }
        }
    }

    /// With `together_ppm`, the lenders other than `seers` may notice the `nth` episode too.
    fn notice_together(&mut self, episode: &Episode<'_>, nth: u64, seers: &[u32]) {
        let Some(ppm) = episode.cause.together_ppm else {
            return;
        };
        let key = (u64::from(episode.number) << 32) | nth;
        let mut dice = dice(self.seed, Stream::Together, self.borrower.into(), key);
        if happens(&mut dice, ppm) {
            let mut others = self.candidates(Observers::Lenders, &mut dice);
            others.retain(|it| !seers.contains(it));
            self.notice(episode, &others, &mut dice);
        }
    }

    fn truths(&mut self, episode: &Episode<'_>) {
        for &(from, Stage { deserves, .. }) in &episode.stages {
            let until = episode.stage_end(from);
            if from < until {
                self.plan.truths.push(Truth {
                    from,
                    until,
                    deserves,
                });
            }
        }
    }

    fn draws(&mut self, draws: &Drawdowns, begin: Time, dice: &mut Dice) {
        for _ in 0..draws.count.draw(dice) {
            let at = begin.plus(draws.within.draw(dice));
            let platform = match draws.at {
                DrawsAt::Platforms => {
                    u32::try_from(dice.below(self.scenario.platforms.count.into())).ok()
                }
                DrawsAt::Lenders => self.candidates(Observers::OneLender, dice).pop(),
            };
            let amount = draws.amount.draw(dice);
            if let Some(platform) = platform
                && at <= self.scenario.end()
            {
                self.plan.draws.push(Draw {
                    at,
                    platform,
                    amount,
                });
            }
        }
    }

    /// One platform's flags of an episode, and what becomes of them.
    fn flags(&mut self, episode: &Episode<'_>, platform: u32, dice: &mut Dice) {
        let cause = episode.cause;
        let over = cause
            .recalled
            .map(|recalled| self.scenario.start.plus(recalled.at));
        let mut flagged = false;
        for &(begun, stage) in &episode.stages {
            let asked = self.asked.iter().find(|(asked, _)| *asked == platform);
            let at = asked
                .map_or(begun, |(_, at)| begun.max(*at))
                .plus(cause.noticed.draw(dice));
            let confidence = u8::try_from(cause.confidence.draw(dice)).unwrap_or(100);
            // Who paid is not flagged any more, and a fault that was recalled is over.
            let past = |end: Option<Time>| end.is_some_and(|end| end <= at);
            if past(episode.cured_at) || past(over) || at > self.scenario.end() {
                continue;
            }

            let raised = RaisedFlag {
                index: 0,
                id: StatementId([0; 32]),
                platform,
                at,
                begun,
                stage,
                confidence,
            };
            let raised = self.raise(episode, raised, Origin::Own, dice);
            flagged = true;
            self.aftermath(episode, &raised, over, dice);
        }

        if flagged
            && let Some(at) = episode.cured_at
            && let Some(cured) = &cause.cured
        {
            let case_ref = self.case_at(episode, at);
            let cure = Cure {
                subject: tag(self.borrower),
                kind: cured.kind,
                case_ref,
            };
            self.say(platform, at, Statement::Cure(cure), dice);
        }
    }

    /// The case of an episode, where the policy of that time tells cases apart.
    fn case_at(&self, episode: &Episode<'_>, at: Time) -> Option<String> {
        self.scenario
            .policies
            .at(at)
            .has_cases()
            .then(|| episode.case.clone())
    }

    fn raise(
        &mut self,
        episode: &Episode<'_>,
        raised: RaisedFlag,
        origin: Origin,
        dice: &mut Dice,
    ) -> RaisedFlag {
        let cause = episode.cause;
        let (rule_version, derived_from) = match origin {
            Origin::Own => (Some(cause.name.clone()), Vec::new()),
            Origin::Copied => (None, Vec::new()),
            Origin::Derived(source) => (None, vec![source]),
        };
        let flag = Flag {
            subject: tag(self.borrower),
            id_type: cause.id_type,
            reason: cause.reason,
            severity: raised.stage.severity,
            confidence: raised.confidence,
            applied_measure: raised.stage.applied,
            observed_at: raised.begun,
            expires_at: cause.expires.map(|expires| raised.at.plus(expires)),
            evidence_digest: None,
            rule_version,
            case_ref: self.case_at(episode, raised.at),
            derived_from,
        };
        let (index, id) = self.say(raised.platform, raised.at, Statement::Flag(flag), dice);

        self.plan.acts[index].flag = Some(FlagTruth {
            cause: episode.number,
            is_mistaken: raised.stage.applied > raised.stage.deserves,
            taken_back: None,
        });
        RaisedFlag {
            index,
            id,
            ..raised
        }
    }

    /// What becomes of a flag: it is taken back, objected to, repeated by others.
    fn aftermath(
        &mut self,
        episode: &Episode<'_>,
        raised: &RaisedFlag,
        recalled: Option<Time>,
        dice: &mut Dice,
    ) {
        let cause = episode.cause;
        let mut end = recalled;
        let mut withdrawal = None;
        if let Some(withdrawn) = cause.withdrawn
            && happens(dice, withdrawn.share_ppm)
        {
            let at = raised.at.plus(withdrawn.after.draw(dice));
            self.withdraw(raised, at, withdrawn.cause, dice);
            withdrawal = Some((at, withdrawn.cause));
            end = earliest(end, Some(at));
        }
        if let Some(disputed) = cause.disputed
            && happens(dice, disputed.share_ppm)
        {
            end = earliest(end, self.dispute(raised, &disputed, dice));
        }
        self.take_back(raised.index, end);
        self.report_again(episode, raised, end, withdrawal);
        if let Some(echoed) = cause.echoed {
            let before = self.plan.acts.len();
            self.echo(episode, raised, &echoed, end, dice);
            // Copies are drawn even without sharing, so that all later draws stay the same.
            if self.scenario.scope == EvidenceScope::Own {
                self.plan.acts.truncate(before);
            }
        }
    }

    /// With `reported_every`, the issuer repeats a flag until its stage ends or it is `taken_back`.
    fn report_again(
        &mut self,
        episode: &Episode<'_>,
        first: &RaisedFlag,
        taken_back: Option<Time>,
        withdrawal: Option<(Time, WithdrawCause)>,
    ) {
        let Some(every) = episode.cause.reported_every else {
            return;
        };
        let mut dice = dice(
            self.seed,
            Stream::Reports,
            self.borrower.into(),
            first.platform.into(),
        );
        let until = episode
            .stage_end(first.begun)
            .min(taken_back.unwrap_or(Time::MAX));
        let mut at = first.at.plus(every);
        while at < until.min(self.scenario.end()) {
            let report = RaisedFlag {
                at,
                begun: at,
                ..*first
            };
            let report = self.raise(episode, report, Origin::Own, &mut dice);
            self.take_back(report.index, taken_back);
            if let Some((withdrawn_at, cause)) = withdrawal {
                self.withdraw(&report, withdrawn_at, cause, &mut dice);
            }
            at = at.plus(every);
        }
    }

    fn withdraw(&mut self, raised: &RaisedFlag, at: Time, cause: WithdrawCause, dice: &mut Dice) {
        let withdraw = Withdraw {
            statement: raised.id,
            cause,
        };
        self.say(raised.platform, at, Statement::Withdraw(withdraw), dice);
    }

    fn take_back(&mut self, index: usize, at: Option<Time>) {
        if let Some(truth) = &mut self.plan.acts[index].flag {
            truth.taken_back = at;
        }
    }

    /// The borrower objects; returns when its objection is upheld, if it is.
    fn dispute(
        &mut self,
        raised: &RaisedFlag,
        disputed: &Disputes,
        dice: &mut Dice,
    ) -> Option<Time> {
        let at = raised.at.plus(disputed.after.draw(dice));
        let answered = happens(dice, disputed.answered_ppm);
        let answer = at.plus(disputed.answer.draw(dice));
        let upheld = happens(dice, disputed.upheld_ppm);

        let other = self
            .plan
            .lenders
            .iter()
            .copied()
            .find(|lender| *lender != raised.platform);
        let all = self.scenario.platforms.count;
        let voice = other.or_else(|| (all > 1).then(|| (raised.platform + 1) % all))?;
        self.say(
            voice,
            at,
            Statement::Dispute(Dispute {
                flag: raised.id,
                ground: None,
            }),
            dice,
        );

        if !answered {
            return None;
        }
        let outcome = if upheld {
            Outcome::Upheld
        } else {
            Outcome::Rejected
        };
        let resolve = Resolve {
            flag: raised.id,
            outcome,
        };
        self.say(raised.platform, answer, Statement::Resolve(resolve), dice);
        upheld.then_some(answer)
    }

    /// Other platforms repeat a flag while it stands.
    fn echo(
        &mut self,
        episode: &Episode<'_>,
        source: &RaisedFlag,
        echoed: &Echoes,
        end: Option<Time>,
        dice: &mut Dice,
    ) {
        for platform in self.candidates(echoed.by, dice) {
            let repeats = happens(dice, echoed.share_ppm);
            let at = source.at.plus(echoed.after.draw(dice));
            let gone = end.is_some_and(|end| end <= at) || at > self.scenario.end();
            if !repeats || gone || platform == source.platform {
                continue;
            }
            let origin = if echoed.is_declared {
                Origin::Derived(source.id)
            } else {
                Origin::Copied
            };
            let copy = RaisedFlag {
                platform,
                at,
                begun: at,
                ..*source
            };
            let copy = self.raise(episode, copy, origin, dice);
            if let (Some(end), Some(after)) = (end, echoed.withdrawn_after) {
                let at = end.plus(after.draw(dice)).max(at);
                self.withdraw(&copy, at, WithdrawCause::Error, dice);
                self.take_back(copy.index, Some(at));
            }
        }
    }

    /// Every platform that raised flags of the cause recalls them.
    fn recall(&mut self, cause: &Cause, first: usize, dice: &mut Dice) {
        let Some(recalled) = cause.recalled else {
            return;
        };
        let at = self.scenario.start.plus(recalled.at);
        let own = |statement: &Statement| matches!(statement, Statement::Flag(flag) if flag.rule_version.is_some());
        let platforms: BTreeSet<u32> = self.plan.acts[first..]
            .iter()
            .filter(|act| own(&act.placed.statement) && act.placed.position.time < at)
            .map(|act| act.platform)
            .collect();

        for platform in platforms {
            let recall = Recall {
                from: None,
                to: None,
                rule_version: Some(cause.name.clone()),
                reason: None,
                cause: recalled.cause,
            };
            self.say(platform, at, Statement::Recall(recall), dice);
        }
    }
}

impl<'a> Episode<'a> {
    /// The `nth` episode of a cause.
    fn new(
        (number, cause): (u32, &'a Cause),
        nth: u64,
        begin: Time,
        cured_at: Option<Time>,
        dice: &mut Dice,
    ) -> Self {
        let mut stages = Vec::new();
        for stage in &cause.stages {
            let at = begin.plus(stage.after);
            if !happens(dice, stage.goes_on_ppm) || cured_at.is_some_and(|cured| cured <= at) {
                break;
            }
            stages.push((at, *stage));
        }
        Self {
            number,
            cause,
            case: format!("{}-{nth}", cause.name),
            stages,
            cured_at,
        }
    }

    /// When the stage that began at `begun` ends.
    fn stage_end(&self, begun: Time) -> Time {
        let next = self.stages.iter().map(|(at, _)| *at).find(|at| *at > begun);
        let end = next.or_else(|| self.cause.lasts.map(|lasts| begun.plus(lasts)));
        earliest(end, self.cured_at).unwrap_or(Time::MAX)
    }

    /// Whether it has draws or real arrears, and is never cured.
    fn is_default(&self) -> bool {
        let is_in_arrears = self.cause.reason == Reason::Overdue
            && self
                .stages
                .iter()
                .any(|(_, stage)| stage.deserves > Measure::None);
        self.cured_at.is_none() && (is_in_arrears || self.cause.draws.is_some())
    }
}

fn earliest(one: Option<Time>, other: Option<Time>) -> Option<Time> {
    one.into_iter().chain(other).min()
}
