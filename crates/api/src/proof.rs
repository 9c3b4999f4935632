//! The service for proofs of decisions: bundles for auditors, and a replay of the log.

use std::iter::once;

use interlock_engine::ledger::Result;
use interlock_engine::proof::{DecisionSelector, ExportError, export, verify};
use interlock_engine::replica::{journal_row, statement_names_lender};
use interlock_node::access::Caller;
use interlock_node::sentences::sentence_and_code;
use interlock_node::storage::audit::{ReplayError, replay_store};
use interlock_record::SubjectTag;
use interlock_rules::charter::Charter;
use interlock_types::proof::Difference;
use interlock_wire::v1::proof_server::Proof;
use interlock_wire::{ErrorReason, Violations, refusal, v1};
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tonic::codegen::BoxStream;
use tonic::{Request as Call, Response, Status};

use crate::borrower::Borrower;
use crate::requests::person;
use crate::write::{AuditEntry, Disclosure};
use crate::{Reply, WriteContext, deref_to_read_context, read_store, read_store_in, turn};

/// How much of a file goes into one message.
const CHUNK_BYTES: usize = 64 * 1024;
/// How often a bundle is tried, because the writer may change its sources meanwhile.
const MAX_ATTEMPTS: u32 = 3;
/// Replays run one after another: each needs a temporary copy of the store.
static REPLAYS: Semaphore = Semaphore::const_new(1);

/// The `Proof` service.
#[derive(Clone)]
pub(crate) struct ProofService {
    pub write: WriteContext,
}

deref_to_read_context!(ProofService);

#[tonic::async_trait]
impl Proof for ProofService {
    type ExportDecisionStream = BoxStream<v1::ExportDecisionResponse>;

    async fn export_decision(
        &self,
        call: Call<v1::ExportDecisionRequest>,
    ) -> Reply<Self::ExportDecisionStream> {
        let (origin, mut request) = self.accept(call)?;
        if request.names_lenders && !origin.has_role(v1::Role::Disclose) {
            let why = "a proof that names lenders needs a token with the role disclose";
            return Err(refusal(ErrorReason::MissingRole, why));
        }

        let person = person::or_account(&request.by, &request.why, &origin)?;
        let mut violations = Violations::default();
        let (resolver, borrower) = self
            .resolve(
                request.subject.as_mut(),
                request.borrower.as_mut(),
                &mut violations,
            )
            .await?;
        let borrower = violations.finish(borrower)?;
        resolver.check_audited(&origin, &[&request.why, &request.by])?;

        let texts = (request.purpose, request.consent);
        // Other proofs are logged like explanations, which need neither text.
        let required = if request.names_lenders {
            self.lookup_log.required()
        } else {
            &[]
        };
        resolver.check_lookup_texts(&texts, required)?;

        let (subject, apply) = read_store(self, move |this| {
            this.tag_to_prove(&borrower, request.event)
        })
        .await?;
        let logged = self
            .lookup_log
            .begin(&Caller::require()?, texts, once(Some(subject)))?;
        let made = read_store(self, move |this| {
            match this
                .bundle(subject, request.event)
                .and_then(|file| Ok((this.names_lenders(&file)?, file)))
            {
                Err(ExportError::Ledger(fault)) => Err(fault),
                made => Ok(made),
            }
        });
        let (names_lenders, file) = made.await?.map_err(|error| refused(&error))?;

        if names_lenders && !request.names_lenders {
            let why = "the file names the lenders at which this person has applied or has loans: ask for it with names_lenders (--names-lenders) if its recipient may see them";
            return Err(refusal(ErrorReason::NamesLenders, why));
        }

        let detail = if names_lenders {
            "proof that names lenders"
        } else {
            "proof"
        };
        let entry = AuditEntry {
            person,
            act: "EXPORT",
            subject: Some(subject),
            detail: detail.to_owned().into(),
        };
        // The export must be in the audit log before any of it is sent.
        self.write.submit(&origin, Disclosure(entry)).await?;
        logged.answered(self.now(), once(apply));

        let chunks: Vec<_> = file
            .chunks(CHUNK_BYTES)
            .map(|chunk| {
                Ok(v1::ExportDecisionResponse {
                    chunk: chunk.to_vec(),
                    audited: true,
                })
            })
            .collect();
        Ok(Response::new(Box::pin(tokio_stream::iter(chunks))))
    }

    async fn replay_log(&self, _: Call<v1::ReplayLogRequest>) -> Reply<v1::ReplayLogResponse> {
        Caller::require()?;
        let turn = turn(&REPLAYS).await;
        let store = self.store.clone();
        let first = Charter::clone(&self.charters.now().chain()[0]);
        let now = self.now();
        // Dropped with the call, which stops the replay.
        let cancel = CancellationToken::new();
        let _waiting = cancel.clone().drop_guard();
        let replay = move || match replay_store(&store, first, now, &cancel) {
            Err(ReplayError::Unreadable(fault)) => Err(fault),
            replayed => Ok(replayed),
        };
        let again = read_store_in(turn, replay)
            .await?
            .map_err(|error| match error {
                ReplayError::DiskFull(_) => refusal(ErrorReason::DiskFull, error),
                _ => refusal(ErrorReason::StoreFailed, error),
            })?;
        Ok(Response::new(v1::ReplayLogResponse {
            records: again.records,
            subjects: again.subjects,
            differ: again.differ,
            differences: again.differences.iter().map(difference).collect(),
        }))
    }
}

fn difference(difference: &Difference) -> v1::Difference {
    let subject = difference.subject().map_or_default(SubjectTag::to_vec);
    let (detail, detail_diagnostic) = sentence_and_code(Some(difference));
    v1::Difference {
        subject,
        detail,
        detail_diagnostic,
    }
}

impl ProofService {
    /// The borrower's tag that a journal entry is about, or else the deciding tag; and the measure to apply.
    fn tag_to_prove(&self, borrower: &Borrower, event: u64) -> Result<(SubjectTag, i32)> {
        let profile = self.profile(borrower)?;
        let entry = journal_row(&self.store, event)?;
        let of_entry = entry.and_then(|entry| SubjectTag::from_slice(&entry.subject));
        let evidence = self.evidence(&profile)?;
        let person = self.decide(borrower, &profile, self.now());
        let (deciding, decision) = self.result(&person, &evidence)?;
        Ok((
            of_entry
                .filter(|tag| profile.subjects().contains(tag))
                .unwrap_or(deciding),
            decision.result().into(),
        ))
    }

    /// Whether a bundle shows where someone has applied or has loans. It also holds statements that do
    /// not count, so the subject's evidence cannot tell.
    fn names_lenders(&self, bundle: &[u8]) -> Result<bool, ExportError> {
        for shown in verify(bundle, None)?.statements {
            if statement_names_lender(&self.store, &shown.statement)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn bundle(&self, subject: SubjectTag, event: u64) -> Result<Vec<u8>, ExportError> {
        let mut attempt = 1;
        loop {
            let wanted = if event == 0 {
                DecisionSelector::AsOf(self.now())
            } else {
                DecisionSelector::Entry(event)
            };
            match export(&self.store, &self.charters.now(), subject, wanted) {
                Err(ExportError::Unprovable(_)) if attempt < MAX_ATTEMPTS => attempt += 1,
                made => return made,
            }
        }
    }
}

fn refused(error: &ExportError) -> Status {
    let reason = match error {
        ExportError::Ledger(_) => ErrorReason::StoreFailed,
        ExportError::NothingKnown => ErrorReason::NothingKnown,
        ExportError::NoSuchEntry { .. } => ErrorReason::NoSuchEntry,
        ExportError::OwnDecision { .. } => ErrorReason::OwnDecision,
        ExportError::NotNoted { .. } => ErrorReason::NotNoted,
        ExportError::JournalCut { .. } => ErrorReason::JournalCut,
        ExportError::LineExchanged { .. } => ErrorReason::LineExchanged,
        ExportError::Unprovable(_) => ErrorReason::Unprovable,
    };
    refusal(reason, error)
}
