//! Charter drafts that travel between the nodes, and the removal of a lender.

use interlock_wire::v1::governance_client::GovernanceClient;
use interlock_wire::v1::{self, LoanResult};
use tonic::transport::Channel;

use super::loans::reporting;
use super::writes::cause;
use super::{Answer, Check, Driver, Identifier, LENDERS, Lender, Loan, PEOPLE, Spelling};
use crate::eventually;
use crate::lifecycle::cluster::{Proposal, timestamp};
use crate::lifecycle::history::DraftStep;
use crate::lifecycle::model::policy::{NOTICE_DELAY, Thresholds};

impl Driver<'_> {
    pub(super) async fn take_draft_step(
        &mut self,
        proposer: Lender,
        step: DraftStep,
    ) -> tonic::Result<Answer> {
        match step {
            DraftStep::Publish(thresholds) => {
                let due = self.model.drafts[&proposer].due;
                let proposal = self.propose_policy(proposer, thresholds, "", due);
                self.publish(&proposal).await?;
                self.proposals.insert(proposer, proposal);
            }
            DraftStep::VoteBy(voter) => self.vote(&self.proposals[&proposer], voter).await?,
            DraftStep::Withdraw => {
                let hash = self.proposals[&proposer].hash.clone();
                self.governance(proposer)
                    .withdraw_draft(v1::WithdrawDraftRequest { hash })
                    .await?;
                self.check_last_audit_entry(proposer, "DRAFT_WITHDRAWN")
                    .await?;
            }
            DraftStep::Adopt => {
                let proposal = self.proposals[&proposer].clone();
                self.adopt_as_reviewed(&proposal).await?;
                for (lender, _) in self.before.open_drafts() {
                    self.check_overtaken(*lender).await;
                }
            }
            DraftStep::AdoptOvertaken => {
                self.check_refused(&self.proposals[&proposer]).await;
                return Ok(Answer::Refused);
            }
            DraftStep::Supersede => self.supersede(proposer).await?,
        }
        Ok(Answer::Done)
    }

    /// Every node must come to list the model's open drafts, and only the proposer's has signatures.
    pub(super) async fn check_drafts(&self, lender: Lender) {
        if self
            .before
            .open_drafts()
            .chain(self.model.open_drafts())
            .next()
            .is_none()
        {
            return;
        }
        let expected = self.model.open_drafts().map(|(proposer, draft)| {
            let signers: Vec<_> = draft
                .signers
                .iter()
                .map(|it| it.name().to_owned())
                .collect();
            let signatures = if *proposer == lender {
                signers.len()
            } else {
                0
            };
            (
                self.proposals[proposer].hash.clone(),
                signers,
                signatures,
                draft.awaits(lender),
            )
        });
        let expected: Vec<_> = expected.collect();
        let what = format!("{lender:?} lists {expected:?} after {:?}", self.op);
        eventually(&what, async || {
            let drafts = self.drafts(lender).await?.into_iter();
            let got: Vec<_> = drafts
                .map(|it| {
                    (
                        it.hash,
                        it.signers,
                        it.signatures.len(),
                        it.awaits_signature,
                    )
                })
                .collect();
            (got == expected)
                .then_some(())
                .ok_or_else(|| format!("{got:?}"))
        })
        .await;
    }

    pub(super) async fn repay_trustee(&mut self, loan: Loan) -> tonic::Result<()> {
        let (removed, now) = (loan.0, self.model.now);
        let proposal = self.cluster.propose_removal(removed.buyer(), removed);
        self.collect_quorum(&proposal).await?;
        self.adopt_as_reviewed(&proposal).await?;
        self.cluster.install_trustee(removed).await;

        let identifiers = self.model.borrower(loan).identifiers(Spelling::Canonical);
        let identifiers = identifiers.map(Identifier::message).into();
        let repayment = v1::LoanReport {
            loan: loan.number(),
            borrower: Some(v1::Borrower {
                identifiers,
                customer: String::new(),
            }),
            as_of: Some(timestamp(now)),
            status: v1::LoanStatus::Settled.into(),
            ..Default::default()
        };
        let result = self
            .write(removed, reporting(vec![repayment]))
            .await?
            .outcomes[0]
            .result();
        self.compare(
            Check::Answer,
            "the trustee's report",
            &result,
            &LoanResult::Applied,
        );
        self.cluster.settle(now + 3 * NOTICE_DELAY).await?;
        for lender in LENDERS.into_iter().filter(|it| *it != removed) {
            for (person, decision) in PEOPLE.into_iter().zip(self.look_up(lender).await?) {
                self.check_lookup(lender, person, &decision);
            }
        }
        Ok(())
    }

    /// Applies a draft with the signatures that its proposer has collected.
    pub(super) async fn adopt(&mut self, proposal: &Proposal) -> tonic::Result<()> {
        let v1::CharterDraft {
            document,
            signatures,
            ..
        } = self.await_draft(proposal.proposer, proposal, 2).await;
        let request = v1::ApplyCharterRequest {
            document,
            signatures,
        };
        self.governance(proposal.proposer)
            .apply_charter(request)
            .await?;
        self.cluster.await_next_version().await;
        Ok(())
    }

    /// These writes have no preview of their own.
    pub(super) fn governance(&self, lender: Lender) -> GovernanceClient<Channel> {
        GovernanceClient::new(self.cluster.channel(lender))
    }

    /// If the wrong policy applied even for a moment, every measure would get a new start date.
    async fn supersede(&mut self, proposer: Lender) -> tonic::Result<()> {
        let (now, thresholds) = (self.model.now, self.model.thresholds);
        let wrong = self.propose_policy(proposer, Thresholds::Unreachable, "", now);
        self.collect_quorum(&wrong).await?;
        self.adopt(&wrong).await?;
        self.cluster.restart(&[proposer], 1).await;
        // The counter may have been down since the node started.
        let options = "--supersede --rules 4 --allow-outdated";
        let correction = self.propose_policy(proposer, thresholds, options, now);
        self.collect_quorum(&correction).await?;
        self.adopt_as_reviewed(&correction).await
    }

    /// The draft that a lender had open before this operation is listed if it was overtaken.
    async fn check_overtaken(&self, lender: Lender) {
        let expected = self.model.has_overtaken_draft(lender);
        eventually(
            &format!("{lender:?} lists its draft as overtaken: {expected}"),
            async || {
                let listed = self
                    .governance(lender)
                    .list_drafts(v1::ListDraftsRequest {})
                    .await;
                let drafts = listed
                    .map_err(|status| status.to_string())?
                    .into_inner()
                    .overtaken_drafts;
                let is_listed = drafts
                    .iter()
                    .any(|it| it.hash == self.proposals[&lender].hash);
                (is_listed == expected)
                    .then_some(())
                    .ok_or_else(|| format!("{drafts:?}"))
            },
        )
        .await;
    }

    /// No call accepts an overtaken draft, even with a quorum of signatures.
    async fn check_refused(&self, proposal: &Proposal) {
        let (proposer, document) = (proposal.proposer, proposal.document.clone());
        let signatures =
            [proposer, proposer.buyer()].map(|it| self.cluster.signature(proposal, it));
        let request = v1::ApplyCharterRequest {
            document,
            signatures: signatures.into(),
        };
        let errors = [
            self.governance(proposer).apply_charter(request).await.err(),
            self.review(proposer, proposal).await.err(),
            self.publish(proposal).await.err(),
            self.vote(proposal, proposer).await.err(),
        ];
        let expected = [
            "NOT_A_SUCCESSOR",
            "NOT_A_SUCCESSOR",
            "NOT_A_SUCCESSOR",
            "NOT_PENDING",
        ];
        self.compare(
            Check::Answer,
            "the refusals to apply, review, publish and vote",
            &errors.map(|it| it.as_ref().map(cause)),
            &expected.map(|it| Some(it.to_owned())),
        );
    }

    fn propose_policy(
        &self,
        proposer: Lender,
        thresholds: Thresholds,
        options: &str,
        due: i64,
    ) -> Proposal {
        self.cluster
            .write("policy.toml", self.model.policy_text(thresholds));
        self.cluster
            .propose(proposer, &format!("--policy policy.toml {options}"), due)
    }

    async fn publish(&self, proposal: &Proposal) -> tonic::Result<()> {
        let request = v1::PublishDraftRequest {
            document: proposal.document.clone(),
        };
        self.governance(proposal.proposer)
            .publish_draft(request)
            .await?;
        self.check_last_audit_entry(proposal.proposer, "DRAFT_PUBLISHED")
            .await
    }

    async fn vote(&self, proposal: &Proposal, voter: Lender) -> tonic::Result<()> {
        let request = v1::VoteForDraftRequest {
            hash: proposal.hash.clone(),
            proposer: proposal.proposer.name().to_owned(),
            signature: Some(self.cluster.signature(proposal, voter)),
        };
        if self
            .governance(voter)
            .vote_for_draft(request)
            .await?
            .into_inner()
            .changed
        {
            self.check_last_audit_entry(voter, "DRAFT_VOTED").await?;
        }
        Ok(())
    }

    /// Publishes a draft, for which the proposer and the next lender vote.
    async fn collect_quorum(&self, proposal: &Proposal) -> tonic::Result<()> {
        self.publish(proposal).await?;
        for voter in [proposal.proposer, proposal.proposer.buyer()] {
            self.await_draft(voter, proposal, 0).await;
            self.vote(proposal, voter).await?;
        }
        Ok(())
    }

    /// Waits until a node lists a draft with at least so many signers.
    async fn await_draft(
        &self,
        lender: Lender,
        proposal: &Proposal,
        signers: usize,
    ) -> v1::CharterDraft {
        eventually(
            &format!("{lender:?} lists the draft with {signers} signers"),
            async || {
                let mut drafts = self.drafts(lender).await?.into_iter();
                let found =
                    drafts.find(|it| it.hash == proposal.hash && it.signers.len() >= signers);
                found.ok_or_else(|| "no such draft".to_owned())
            },
        )
        .await
    }

    async fn drafts(&self, lender: Lender) -> Result<Vec<v1::CharterDraft>, String> {
        let listed = self
            .governance(lender)
            .list_drafts(v1::ListDraftsRequest {})
            .await;
        listed
            .map(|it| it.into_inner().drafts)
            .map_err(|status| status.to_string())
    }
}
