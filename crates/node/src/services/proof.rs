//! The service for proofs of decisions: bundles for auditors, and a replay of the log.

use std::pin::Pin;

use interlock_engine::charter::Charter;
use interlock_engine::ledger::rows::JournalRow;
use interlock_engine::ledger::{Column, Ledger as _, LedgerFault, number_key};
use interlock_engine::proof::{Difference, ExportError, Wanted, export, recompute};
use interlock_engine::replica::subject_evidence;
use interlock_record::SubjectTag;
use interlock_wire::v1::proof_server::Proof;
use interlock_wire::{Violations, refusal, sentence_and_code, v1};
use tokio_stream::Stream;
use tonic::{Code, Request as Call, Response, Status};

use super::borrower::{Borrower, Timing, Usage};
use super::{Reply, Services, decode_row, read_store};

/// How much of a file goes into one message.
const CHUNK_BYTES: usize = 64 * 1024;
/// How often a bundle is tried, because the writer may change its sources meanwhile.
const MAX_ATTEMPTS: u32 = 3;

#[tonic::async_trait]
impl Proof for Services {
    type ExportDecisionStream =
        Pin<Box<dyn Stream<Item = Result<v1::ExportDecisionResponse, Status>> + Send>>;

    async fn export_decision(
        &self,
        call: Call<v1::ExportDecisionRequest>,
    ) -> Reply<Self::ExportDecisionStream> {
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let fields = (request.subject.as_mut(), request.borrower.as_mut());
        let borrower = self.resolve(fields, Usage::Read, &mut violations).await?;
        let borrower = violations.finish(borrower).map_err(|e| *e)?;
        let this = self.clone();
        let subject = read_store(move || this.tag_to_prove(&borrower, request.event)).await?;
        if !request.names_lenders {
            self.refuse_to_name_lenders(subject).await?;
        }
        let this = self.clone();
        let made = read_store(move || match this.bundle(subject, request.event) {
            Err(ExportError::Ledger(fault)) => Err(fault),
            made => Ok(made),
        });
        let file = made.await?.map_err(|error| refused(&error))?;
        let chunks: Vec<_> = file
            .chunks(CHUNK_BYTES)
            .map(|chunk| Ok(v1::ExportDecisionResponse { chunk: chunk.to_vec() }))
            .collect();
        Ok(Response::new(Box::pin(tokio_stream::iter(chunks))))
    }

    async fn replay_log(&self, _: Call<v1::ReplayLogRequest>) -> Reply<v1::ReplayLogResponse> {
        let store = self.store.clone();
        let first = Charter::clone(&self.charters.now().chain()[0]);
        let now = self.now();
        let again = read_store(move || recompute(&store, first, now)).await?;
        Ok(Response::new(v1::ReplayLogResponse {
            records: again.records,
            subjects: again.subjects,
            differ: again.differ,
            differences: again.differences.iter().map(difference).collect(),
        }))
    }
}

fn difference(difference: &Difference) -> v1::Difference {
    let subject = difference.subject().map_or_else(Vec::new, |subject| subject.0.to_vec());
    let (detail, detail_diagnostic) = sentence_and_code(Some(difference));
    v1::Difference { subject, detail, detail_diagnostic }
}

impl Services {
    /// The borrower's tag that a journal entry is about, or else the deciding tag.
    fn tag_to_prove(&self, borrower: &Borrower, event: u64) -> Result<SubjectTag, LedgerFault> {
        let profile = self.profile(borrower)?;
        let entry = self.store.get(Column::Journal, &number_key(event))?;
        let entry = entry.map(|bytes| decode_row::<JournalRow>(&bytes)).transpose()?;
        let of_entry = entry.and_then(|entry| SubjectTag::from_slice(&entry.subject));
        if let Some(tag) = of_entry.filter(|tag| profile.subjects().contains(tag)) {
            return Ok(tag);
        }
        let evidence = self.evidence(&profile)?;
        Ok(self.decide(borrower, &profile, Timing::InForce, self.now()).overall(&evidence).0)
    }

    /// Refuses a file that would say at which lenders somebody has applied or has loans.
    async fn refuse_to_name_lenders(&self, subject: SubjectTag) -> Result<(), Status> {
        let this = self.clone();
        let known =
            read_store(move || subject_evidence(&this.store, &this.charters.now(), subject));
        if known.await?.evidence.activities.is_empty() {
            return Ok(());
        }
        let why = "the file names the lenders at which this person has applied or has loans: ask for it with names_lenders (--names-lenders) if whoever gets it may know";
        Err(refusal(Code::FailedPrecondition, "NAMES_LENDERS", why))
    }

    fn bundle(&self, subject: SubjectTag, event: u64) -> Result<Vec<u8>, ExportError> {
        let mut attempt = 1;
        loop {
            let wanted = if event == 0 { Wanted::AsOf(self.now()) } else { Wanted::Entry(event) };
            match export(&self.store, &self.charters.now(), subject, wanted) {
                Err(ExportError::Unprovable(_)) if attempt < MAX_ATTEMPTS => attempt += 1,
                made => return made,
            }
        }
    }
}

fn refused(error: &ExportError) -> Status {
    let (code, reason) = match error {
        ExportError::Ledger(_) => (Code::Internal, "STORE_FAILED"),
        ExportError::NothingKnown => (Code::NotFound, "NOTHING_KNOWN"),
        ExportError::NoSuchEntry { .. } => (Code::NotFound, "NO_SUCH_ENTRY"),
        ExportError::OwnDecision { .. } => (Code::FailedPrecondition, "OWN_DECISION"),
        ExportError::NotNoted { .. } => (Code::FailedPrecondition, "NOT_NOTED"),
        ExportError::JournalCut { .. } => (Code::FailedPrecondition, "JOURNAL_CUT"),
        ExportError::LineExchanged { .. } => (Code::FailedPrecondition, "LINE_EXCHANGED"),
        ExportError::Unprovable(_) => (Code::FailedPrecondition, "UNPROVABLE"),
    };
    refusal(code, reason, error)
}
