//! The applications of a cause. Who is asked is part of the plan; who lends depends on the policy.

use interlock_record::{Activity, Position, Statement, StatementId, Time, Withdraw, WithdrawCause};

use super::{Act, Plan, Script, statement_id, tag};
use crate::cascade::applications::Applicant;
use crate::cascade::draw::{Stream, dice};
use crate::cascade::lending::{Course, Seen};
use crate::cascade::loan_tally::LoanTally;
use crate::cascade::scenario::{Cause, EvidenceScope};
use crate::cascade::world::World;

impl Script<'_> {
    /// Draws the applications of a cause that begins at `begin`, if it has any.
    pub(super) fn apply(&mut self, number: u32, cause: &Cause, begin: Time) {
        self.asked.clear();
        let Some(group) = &cause.applies else { return };
        let dice = dice(
            self.seed,
            Stream::Applications,
            self.borrower.into(),
            number.into(),
        );
        let group = (number as usize, group);
        let mut applicant = Applicant::draw(self.scenario, self.borrower, group, begin, dice);
        self.asked
            .extend(applicant.applications.iter().map(|it| (it.platform, it.at)));
        applicant
            .applications
            .retain(|it| it.at <= self.scenario.end());
        if !applicant.applications.is_empty() {
            self.plan.applicants.push(applicant);
        }
    }
}

impl Plan {
    /// Lets lenders answer the borrower's applications, and adds what they record to the plan.
    pub(in crate::cascade) fn lend(&mut self, world: &World<'_>) -> LoanTally {
        let mut tally = LoanTally::default();
        let mut applicants = std::mem::take(&mut self.applicants);
        applicants.sort_by_key(|it| it.applications.first().map(|first| first.at));
        for applicant in applicants {
            let alone = Course::of(&[], world, &applicant, EvidenceScope::Own);
            let mut together = Course::of(&self.acts, world, &applicant, world.scenario.scope);
            tally.add(LoanTally::of(&applicant, &alone, &together));
            for seen in std::mem::take(&mut together.seen) {
                self.record(seen);
            }
            self.answered.push((applicant, together));
            self.end_at(world.scenario.end());
        }
        tally
    }

    fn record(
        &mut self,
        Seen {
            platform,
            arrives,
            activity,
            end_arrives,
        }: Seen,
    ) {
        let position = activity.position;
        let statement = Statement::Activity(Activity {
            subject: tag(self.borrower),
            id_type: activity.id_type,
            kind: activity.kind,
            observed_at: activity.observed_at,
            case_ref: None,
            journey: activity.journey,
        });
        let id = self.push((platform, position, arrives), statement);
        if let Some((time, arrives)) = activity.withdrawn_at.zip(end_arrives) {
            let repaid = Statement::Withdraw(Withdraw {
                statement: id,
                cause: WithdrawCause::Repaid,
            });
            self.push((platform, Position { time, ..position }, arrives), repaid);
        }
    }

    fn push(
        &mut self,
        (platform, position, arrives): (u32, Position, Time),
        statement: Statement,
    ) -> StatementId {
        let ordinal = self.next_ordinal();
        let id = statement_id(self.borrower, ordinal);
        let position = Position {
            sequence: u64::from(ordinal) + 1,
            ..position
        };
        self.acts
            .push(Act::new(platform, id, position, arrives, statement));
        id
    }
}
