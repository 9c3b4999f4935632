//! Divides a backend's call into parts, so that application checks do not wait for all of its loans.
//! Reports on the same loan stay in one part, and so do reports on the same borrower in arrears.

use std::collections::{HashMap, VecDeque};

use interlock_engine::replica::{
    LoanBatch, LoanReport, LoansReported, Oversight, QuotaUse, Write, WriteOutcome, WriteRequest,
    WriteResponse,
};
use interlock_node::writer::DivisibleWrite;
use interlock_record::SubjectTag;

/// The minimum number of reports in each part but the last. Each part costs a commit and a signature,
/// and occupies the writer for a few milliseconds.
const PART_REPORTS: usize = 128;

/// A divided call: the reports that are still to be written, and the outcomes of the finished parts.
#[derive(Debug)]
pub(crate) struct LoanParts {
    /// The request and its batch, both without reports.
    request: WriteRequest,
    batch: LoanBatch,
    /// The number of reports in the whole call.
    items: usize,
    parts: VecDeque<Vec<LoanReport>>,
    reported: LoansReported,
}

impl LoanParts {
    /// Takes the reports out of a request that can be divided, and leaves any other as it is.
    /// Previews, people's calls and an import's batches stay whole: their total effect is needed.
    pub(crate) fn take(request: &mut WriteRequest) -> Option<Box<Self>> {
        let is_routine = !request.is_interactive()
            && request.oversight == Oversight::None
            && request.author.person.is_none()
            && request.author.import.is_none();
        let Write::Loans(batch) = &mut request.write else {
            return None;
        };
        let items = batch.reports.len();
        if !is_routine || items <= PART_REPORTS {
            return None;
        }

        let lengths = part_lengths(&batch.reports).into_iter();
        let mut reports = std::mem::take(&mut batch.reports).into_iter();
        Some(Box::new(Self {
            batch: batch.clone(),
            request: request.clone(),
            items,
            parts: lengths
                .map(|length| reports.by_ref().take(length).collect())
                .collect(),
            reported: LoansReported {
                outcomes: Vec::with_capacity(items),
                sequence: 0,
            },
        }))
    }
}

impl DivisibleWrite for LoanParts {
    fn items(&self) -> usize {
        self.items
    }

    fn next_part(&mut self, quota: Option<QuotaUse>) -> WriteRequest {
        let mut reports = self
            .parts
            .pop_front()
            .expect("the last part ends the write");

        // Flags over the quota are held until other members release them, record by record. Send all
        // remaining reports in this part, so that there are as few held records as possible.
        if quota.is_some_and(|quota| may_exceed(quota, &reports)) {
            reports.extend(self.parts.drain(..).flatten());
        }

        let batch = LoanBatch {
            reports,
            seed: self.batch.seed.split(),
            ..self.batch.clone()
        };
        WriteRequest {
            write: Write::Loans(batch),
            ..self.request.clone()
        }
    }

    fn finish_part(&mut self, mut response: WriteResponse) -> Option<WriteResponse> {
        // A refusal ends the call. Earlier parts stay committed, and a retry reports them as unchanged.
        let Ok(WriteOutcome::Loans(part)) = &mut response.result else {
            return Some(response);
        };

        self.reported.outcomes.append(&mut part.outcomes);
        self.reported.sequence = self.reported.sequence.max(part.sequence);
        if !self.parts.is_empty() {
            return None;
        }

        std::mem::swap(part, &mut self.reported);
        Some(response)
    }
}

/// Whether flags for all arrears in these reports would exceed the quota. This is an estimate: the loans'
/// stored states may add flags. If those use up the quota, the call has one more held record.
fn may_exceed(quota: QuotaUse, reports: &[LoanReport]) -> bool {
    let flags = reports
        .iter()
        .filter(|it| is_in_arrears(it))
        .flat_map(flagged_tags)
        .count();
    flags as u64 > quota.flags.saturating_sub(quota.used)
}

/// The lengths of consecutive parts. The reports on one loan stay together, because they are merged.
/// So do those on a borrower in arrears, whose measure must not end between two loans.
fn part_lengths(reports: &[LoanReport]) -> Vec<usize> {
    let indexed = || reports.iter().enumerate();
    let last_of_loan: HashMap<_, _> = indexed().map(|(index, it)| (&it.loan, index)).collect();
    let in_arrears = reports
        .iter()
        .filter(|it| is_in_arrears(it))
        .flat_map(|it| &it.borrower);
    let mut last_of_borrower: HashMap<_, _> = in_arrears.map(|it| (it.current, 0)).collect();
    for (index, report) in indexed() {
        for tag in report.borrower.iter().map(|it| it.current) {
            last_of_borrower.entry(tag).and_modify(|last| *last = index);
        }
    }

    // End a part only where none of its reports is related to a later one.
    let mut lengths = Vec::new();
    let mut length = 0;
    let mut last_related = 0;
    for (index, report) in indexed() {
        let related = report
            .borrower
            .iter()
            .filter_map(|it| last_of_borrower.get(&it.current).copied());
        last_related = related.fold(last_related.max(last_of_loan[&report.loan]), usize::max);
        length += 1;
        if (length >= PART_REPORTS && last_related == index) || index + 1 == reports.len() {
            lengths.push(std::mem::take(&mut length));
        }
    }
    lengths
}

fn is_in_arrears(report: &LoanReport) -> bool {
    report.state.status().is_in_arrears()
}

/// The tags on which arrears are flagged: those of the preferred identifier and of every document.
fn flagged_tags(report: &LoanReport) -> impl Iterator<Item = SubjectTag> {
    let identifiers = report.borrower.iter().enumerate();
    identifiers
        .filter(|(index, it)| *index == 0 || it.is_document())
        .map(|(_, it)| it.current)
}

#[cfg(test)]
mod tests {
    use interlock_engine::local::{ActionError, Actor, IdentifierTags};
    use interlock_engine::replica::{CounterEntry, Seed, WriteMode};
    use interlock_record::IdType;
    use interlock_types::loans::{LoanState, LoanStatus};

    use super::*;

    fn request() -> WriteRequest {
        let report = |number| LoanReport {
            loan: format!("L-{number}"),
            borrower: Vec::new(),
            epochs: Vec::new(),
            state: LoanState::default(),
            correction: false,
            new_facts: false,
            keep_private: false,
            granted_at: None,
            application: None,
            entry: CounterEntry::Unknown,
            reinstated_at: None,
            placeholders: Vec::new(),
        };
        let author = Actor::account("backend".to_owned(), None);
        LoanBatch::new((0..300).map(report).collect(), Seed::new([1; 32]), author).into()
    }

    #[test]
    fn a_write_that_is_judged_by_its_effect_stays_whole() {
        let changes: [fn(&mut WriteRequest); 4] = [
            |it| it.mode = WriteMode::Preview,
            |it| it.oversight = Oversight::Bypass,
            |it| it.author.person = Some("Li".to_owned()),
            |it| it.author.import = Some(1),
        ];
        for change in changes {
            let mut request = request();
            change(&mut request);
            assert!(LoanParts::take(&mut request).is_none());
            assert_eq!(request.write.items(), 300);
        }
    }

    #[test]
    fn a_report_by_phone_stays_with_the_arrears_of_its_owner() {
        let Write::Loans(LoanBatch { mut reports, .. }) = request().write else {
            unreachable!()
        };
        let identifiers = [(1, IdType::IdNumber), (2, IdType::Phone)]
            .map(|(tag, it)| IdentifierTags::of_tag(SubjectTag([tag; 32]), Some(it)));
        (reports[0].borrower, reports[199].borrower) =
            (identifiers[1..].into(), identifiers.into());
        reports[199].state.status = LoanStatus::Overdue.into();
        assert_eq!(part_lengths(&reports), [200, 100]);
    }

    #[test]
    fn parts_have_different_salts_and_a_refusal_ends_the_call() {
        let mut parts = LoanParts::take(&mut request()).expect("a backend's call is divided");
        let [first, second] = [(); 2].map(|()| match parts.next_part(None).write {
            Write::Loans(mut batch) => batch.seed.bytes::<16>(),
            other => panic!("expected loans, got {other:?}"),
        });
        assert_ne!(first, second);
        let result = Err(ActionError::Incomplete);
        let refusal = WriteResponse {
            result,
            effect: None,
            preview: None,
            unfinished: None,
        };
        assert!(
            parts
                .finish_part(refusal)
                .is_some_and(|it| it.result.is_err())
        );
    }
}
