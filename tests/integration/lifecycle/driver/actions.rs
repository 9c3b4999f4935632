//! Writes that staff make: manual actions, victim markers and recalls.

use interlock_wire::v1::preview_action_request::Action;
use interlock_wire::v1::{self, ActKind};

use super::Driver;
use super::outcomes::{Outcome, preview_action};
use crate::lifecycle::cast::{Identifier, Lender, PEOPLE, Person};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::history::Op;
use crate::lifecycle::model::ACTION_LIFE;
use crate::lifecycle::model::policy::measure_name;
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    /// Sets or ends a victim marker.
    pub(super) async fn protect(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let (borrower, end) = (
            Some(self.named_by_options(lender, person)),
            self.op != Op::Protect(lender, person),
        );
        let action = Action::Protect(v1::ProtectRequest {
            borrower,
            end,
            ..Default::default()
        });
        let command = format!(
            "flag protect {} {}",
            if end { "--end" } else { "" },
            self.options(lender, person)
        );
        let decision = self
            .preview_decision(lender, person, action.clone())
            .await?;
        let preview = Box::pin(preview_action(self.channel(lender), action));
        let write = async { self.cluster.cli(lender, &command) };
        self.previewed(lender, &command, preview, write, |it| {
            Outcome::of_printed(&it["outcomes"])
        })
        .await?;
        self.check_decision(decision).await
    }

    /// Sets or lifts an override or an exemption. Its audit entry must have the previewed effect.
    pub(super) async fn manual_action(
        &self,
        lender: Lender,
        person: Person,
        op: Op,
    ) -> tonic::Result<()> {
        let (command, action) = self.command_and_action(self.named_by_options(lender, person), op);
        let command = format!(
            "{command} {} --by clerk --why reviewed",
            self.options(lender, person)
        );
        let decision = self
            .preview_decision(lender, person, action.clone())
            .await?;
        let preview = Box::pin(async {
            let mut preview = preview_action(self.channel(lender), action).await?;
            // The audit log does not keep it.
            preview.effect.get_or_insert_default().own_measure = None;
            Ok(preview)
        });
        let write = Box::pin(async {
            if self.model.has_four_eyes(lender) && self.model.with_clerks.contains(&lender) {
                self.act_under_four_eyes(lender, person, &command).await?;
            } else {
                self.cluster.cli(lender, &command)?;
            }
            let last = self.audit_log(lender).await?.pop();
            Ok(last.and_then(|it| it.effect).unwrap_or_default())
        });
        self.previewed(lender, &command, preview, write, |it| {
            Outcome::new([], Some(it.clone()))
        })
        .await?;
        self.check_decision(decision).await
    }

    /// Recalls all arrears. The response has no measures, so the preview is compared with the model.
    pub(super) async fn recall(&self, lender: Lender) -> tonic::Result<()> {
        let mut request = v1::RecallRequest::default();
        request.set_reason(v1::Reason::Overdue);
        request.set_cause(v1::WithdrawCause::SystemFault);
        // The preview counts by tag, and a rotation spreads a person's flags over several.
        if self.model.rotations == 0 {
            let mut parts = super::reports::all(
                self.platform(lender)
                    .preview_recall(request.clone())
                    .await?,
            )
            .await?;
            let changes = parts
                .pop()
                .and_then(|it| it.summary)
                .unwrap_or_default()
                .changes;
            let mut before = self.before.clone();
            before.advance_to(self.model.now);
            for person in PEOPLE {
                let [from, to] = [&before, &self.model].map(|it| *it.decided(person).end());
                let is_shown =
                    from == to || changes.iter().any(|it| it.from() == from && it.to() <= to);
                let what = format!("whether {changes:?} moves {person:?} from {from:?} to {to:?}");
                self.compare(Check::Preview, what, &is_shown, &true);
            }
        }
        self.write(lender, request).await.map(drop)
    }

    fn command_and_action(&self, borrower: v1::Borrower, op: Op) -> (String, Action) {
        let end = timestamp(self.model.now + ACTION_LIFE);
        let (borrower, until) = (Some(borrower), Some(end));
        let lift = |borrower, kind: ActKind| {
            Action::Lift(v1::LiftRequest {
                borrower,
                kind: kind.into(),
                ..Default::default()
            })
        };
        match op {
            Op::Override(.., to) => {
                let measure = to.into();
                let request = v1::OverrideRequest {
                    borrower,
                    measure,
                    until,
                    ..Default::default()
                };
                let command = format!(
                    "review override --measure {} --until {end}",
                    measure_name(to)
                );
                (command, Action::Override(request))
            }
            Op::Exempt(.., to) => {
                let greatest = to.into();
                let request = v1::ExemptRequest {
                    borrower,
                    greatest,
                    until,
                    ..Default::default()
                };
                let command = format!(
                    "review exempt --greatest {} --until {end}",
                    measure_name(to)
                );
                (command, Action::Exempt(request))
            }
            Op::LiftOverride(..) => (
                "review lift override".to_owned(),
                lift(borrower, ActKind::Override),
            ),
            Op::LiftExemption(..) => (
                "review lift exemption".to_owned(),
                lift(borrower, ActKind::Exemption),
            ),
            _ => unreachable!("{op:?} is not a manual action"),
        }
    }

    /// Names a person as [`Self::options`] does.
    fn named_by_options(&self, lender: Lender, person: Person) -> v1::Borrower {
        let identifiers = if self.is_customer(lender, person) {
            vec![self.document(lender, person).message()]
        } else {
            person
                .documents(self.model.spelling(lender))
                .map(Identifier::message)
                .into()
        };
        v1::Borrower {
            identifiers,
            customer: String::new(),
        }
    }
}
