//! Lists the records by which other members count one of this member's loans.

use interlock_engine::ledger::LedgerError;
use interlock_engine::replica::{activities_of_case, subject_evidence};
use interlock_record::{ActivityKind, SubjectTag};
use interlock_rules::timeline::disproved_at;
use interlock_wire::counter::time;
use interlock_wire::{timestamp, v1};
use tonic::Result;

use crate::activities::tags_of_loan;
use crate::requests::invalid;
use crate::{CaseworkService, read_store};

impl CaseworkService {
    pub(super) async fn loan_activity(&self, loan: String) -> Result<v1::ListLoanActivityResponse> {
        if loan.is_empty() {
            return Err(invalid("loan", "required, but not given"));
        }

        let number = loan.clone();
        let (tags, mut activities) = read_store(self, move |this| {
            let tags = tags_of_loan(&this, &number)?;
            let activities = this.activity_in_feeds(&number, &tags)?;
            Ok((tags, activities))
        })
        .await?;

        activities.extend(self.activity_at_counter(&loan, &tags).await?);
        Ok(v1::ListLoanActivityResponse { activities })
    }

    /// Blocks.
    fn activity_in_feeds(
        &self,
        number: &str,
        tags: &[SubjectTag],
    ) -> Result<Vec<v1::LoanActivity>, LedgerError> {
        let charters = self.charters.now();
        let mut found = Vec::new();
        for tag in tags {
            let known = subject_evidence(&self.store, &charters, *tag)?;
            let own = activities_of_case(&known, self.me, (*tag, number));
            let all = known.ids.activities.iter().zip(&known.evidence.activities);
            for (id, activity) in all.filter(|(id, _)| own.iter().any(|it| it.id == **id)) {
                found.push(v1::LoanActivity {
                    id: id.to_vec(),
                    kind: v1::ActivityKind::from(activity.kind).into(),
                    observed_at: Some(timestamp(activity.observed_at)),
                    closed: activity.withdrawn_at.is_some(),
                    disproved: disproved_at(charters.policies(), activity)
                        .is_some_and(|at| at <= self.now()),
                });
            }
        }
        Ok(found)
    }

    async fn activity_at_counter(
        &self,
        number: &str,
        tags: &[SubjectTag],
    ) -> Result<Vec<v1::LoanActivity>> {
        let Some(counter) = self.counter()? else {
            return Ok(Vec::new());
        };

        let ids_of = |kind: &ActivityKind| {
            counter
                .key
                .ids(self.me, *kind, number, tags.iter().copied())
        };
        let ids: Vec<_> = ActivityKind::ALL.iter().flat_map(ids_of).collect();
        let entries = counter.get(&self.counter_context, &ids).await?;
        let listed = entries.into_iter().map(|entry| v1::LoanActivity {
            kind: entry.kind,
            observed_at: Some(timestamp(time(entry.observed_at))),
            closed: entry.closed_at.is_some(),
            disproved: entry
                .disproved_at()
                .is_some_and(|at| at <= self.now().micros()),
            id: entry.id,
        });
        Ok(listed.collect())
    }
}
