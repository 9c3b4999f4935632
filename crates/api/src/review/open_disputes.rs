//! Lists open disputes.

use interlock_engine::ledger::rows::DisputeRow;
use interlock_engine::ledger::{Column, DisputeOf, KEYS_END, Result};
use interlock_engine::replica::{counter_disputes, subject_of};
use interlock_record::{Reason, StatementId, Time};
use interlock_rules::timeline::Disputes;
use interlock_wire::{Violations, timestamp, v1};
use tonic::Status;

use super::pages::{ANY_PAGE, filtered_page, page};
use crate::approvals::add_pending_answers;
use crate::{ReadContext, ReviewService, decode_row, read_store};

/// The key at which the disputes that other members must answer begin.
const OF_OTHERS: &[u8] = &[DisputeOf::Others as u8];

/// The validated filters of a request.
struct Filter {
    whose: Option<DisputeOf>,
    reason: Option<Reason>,
    flag: Option<StatementId>,
}

impl Filter {
    fn read(request: &v1::ListDisputesRequest) -> Result<Self, Status> {
        let mut violations = Violations::default();
        if request.own_only && request.others_only {
            violations.add("others_only", "expected own_only or others_only, got both");
        }
        let own = request.own_only.then_some(DisputeOf::Own);
        let whose = own.or(request.others_only.then_some(DisputeOf::Others));
        let reason = u32::try_from(request.reason)
            .ok()
            .and_then(Reason::from_number);
        if reason.is_none() && request.reason != 0 {
            violations.add(
                "reason",
                format!("expected a reason, got {}", request.reason),
            );
        }
        let flag = StatementId::from_slice(&request.flag);
        if flag.is_none() && !request.flag.is_empty() {
            violations.add("flag", "expected an id of 32 bytes");
        }
        violations.finish(Some(Self {
            whose,
            reason,
            flag,
        }))
    }

    fn matches(&self, row: &DisputeRow, context: &ReadContext) -> bool {
        let is_own = row.issuer == context.me.as_str();
        self.whose
            .is_none_or(|whose| is_own == (whose == DisputeOf::Own))
            && self
                .reason
                .is_none_or(|reason| row.reason == u32::from(reason.number()))
    }
}

impl ReviewService {
    pub(super) async fn disputes(
        &self,
        request: &v1::ListDisputesRequest,
    ) -> Result<v1::ListDisputesResponse, Status> {
        let (limit, from) = page(request.limit, &request.page, ANY_PAGE)?;
        let filter = Filter::read(request)?;
        read_store(self, move |this| {
            this.dispute_page(&filter, limit, &from, this.now())
        })
        .await
    }

    fn dispute_page(
        &self,
        filter: &Filter,
        limit: usize,
        from: &[u8],
        at: Time,
    ) -> Result<v1::ListDisputesResponse> {
        let keep = |row: Option<DisputeRow>| {
            let row = row.filter(|row| filter.matches(row, self));
            row.map(|row| self.evaluate_dispute(row)).transpose()
        };
        let (rows, next_page) = if let Some(flag) = filter.flag {
            let rows: Vec<_> = keep(self.dispute_row_of(flag, at)?)?.into_iter().collect();
            (rows, String::new())
        } else {
            let (from, to) = match filter.whose {
                None => (from, &KEYS_END[..]),
                Some(DisputeOf::Own) => (from, OF_OTHERS),
                Some(DisputeOf::Others) => (from.max(OF_OTHERS), &KEYS_END[..]),
            };
            let select = |_: &[u8], value: &[u8]| {
                Ok(keep(Some(decode_row(value)?))?.filter(|it| !it.role.is_copy))
            };
            filtered_page(&self.store, (Column::Disputes, from, to), limit, select)?
        };

        let mut disputes: Vec<_> = rows.iter().map(|it| it.listed(at)).collect();
        // What lapses at this very moment is taken out by a timer a moment later.
        disputes.retain(|dispute| dispute.left_seconds >= 0);
        add_pending_answers(self, &mut disputes, at)?;

        let as_of = Some(timestamp(at));
        Ok(v1::ListDisputesResponse {
            disputes,
            next_page,
            as_of,
            knows_filters: true,
        })
    }
}

impl ReadContext {
    /// The open dispute that covers a statement. Its row may name a renewal of the flag.
    pub(crate) fn dispute_row_of(&self, id: StatementId, at: Time) -> Result<Option<DisputeRow>> {
        if id.is_of_counter() {
            return Ok(counter_disputes(&self.store)?
                .into_values()
                .find(|it| it.flag == id.0));
        }
        let Some(subject) = subject_of(&self.store, id)? else {
            return Ok(None);
        };

        let known = self.evidence_with(id)?;
        let charters = self.charters.now();
        let disputes = Disputes::new(charters.policies(), &known.evidence);
        // Another member's clock may be slightly ahead.
        let at = known
            .statements
            .last()
            .map_or(at, |placed| placed.position.time.max(at));
        let covering = |id: &[u8]| {
            let index = known.ids.flags.iter().position(|flag| flag.0 == id)?;
            let dispute = disputes.open_for(&known.evidence.flags[index], at)?;
            Some(dispute.opened_by.position)
        };
        let wanted = covering(&id.0);

        let mut rows = self.local_row(subject)?.disputes.into_iter();
        let is_wanted = |row: &DisputeRow| {
            row.flag == id.0 || (wanted.is_some() && covering(&row.flag) == wanted)
        };
        Ok(rows.find(is_wanted))
    }
}
