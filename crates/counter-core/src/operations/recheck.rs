//! Checks bring no copies, so between a loss and the resend they meet outdated applications. Once the
//! copies are merged, this gives those checks the effect that they would have had without the loss.

use std::collections::BTreeMap;

use interlock_wire::counter::{Check, Draft, Entry, Identifier, RepeatedCheck};

use super::check::link;
use super::{Call, Found, identifiers};
use crate::transaction::Transaction;

/// How many checks of one application can be applied again.
const MAX_REPEATS: usize = 4;

/// One member's entries under a pseudonym, by id.
pub(super) type EntriesById = BTreeMap<Vec<u8>, Entry>;

impl Call {
    /// The repeated checks of an application, ending with this one.
    pub(super) fn repeats(
        &self,
        check: &Check,
        (subject, application): Found<'_>,
        rows: &Transaction,
    ) -> Vec<RepeatedCheck> {
        let person = identifiers(check.person.as_ref());
        let draft = check
            .application
            .as_ref()
            .expect("the request was validated");
        let links = self.entries_under(subject, rows).filter(|link| {
            let mut named = check.shared.iter().map(|index| &person[*index as usize]);
            link.applications.contains(&application.id)
                && named.any(|it| it.pseudonyms.contains(&link.linked))
        });

        let mut repeats = repeats_of(application).to_vec();
        repeats.push(RepeatedCheck {
            at: rows.now,
            observed_at: draft.observed_at.min(rows.now),
            journey: draft.journey.clone(),
            links: links.map(|it| it.id.clone()).collect(),
        });
        repeats.split_off(repeats.len().saturating_sub(MAX_REPEATS))
    }

    /// `before` has the entries that the checks have met.
    pub(super) fn apply_checks_again(
        &self,
        subject: &[u8],
        before: &EntriesById,
        rows: &mut Transaction,
    ) {
        for stale in before.values().filter(|it| it.answer.is_some()) {
            self.record_again(subject, stale, rows);
            let Some(application) = self.entry(subject, &stale.id, rows).cloned() else {
                continue;
            };
            self.date_new_links((subject, &application), stale, before, rows);

            for check in repeats_of(stale)
                .iter()
                .filter(|it| it.at >= application.recorded_at)
            {
                for old in check.links.iter().filter_map(|id| before.get(id)) {
                    if rows
                        .tombstone(self.member(), &old.id)
                        .is_some_and(|it| it.at >= check.at)
                    {
                        continue;
                    }

                    let id_type = old.id_type;
                    let pseudonyms = vec![old.linked.clone()];
                    let named = Identifier {
                        id_type,
                        pseudonyms,
                        is_counted: false,
                    };
                    let times = (check.observed_at, check.at);
                    rows.update(subject, |row| {
                        link(&mut row.entries, (subject, &application), &named, times);
                    });
                }
            }
        }
    }

    /// Records a case that was checked after its lost close or deletion.
    fn record_again(&self, subject: &[u8], stale: &Entry, rows: &mut Transaction) {
        let merged = self.entry(subject, &stale.id, rows).cloned();
        let ended_at = if let Some(entry) = &merged {
            if entry.stands_for(stale.id_type()) {
                None
            } else {
                entry.closed_at
            }
        } else {
            rows.tombstone(self.member(), &stale.id)
                .filter(|it| it.deletes(stale))
                .map(|it| it.at)
        };

        let first = ended_at.and_then(|end| repeats_of(stale).iter().find(|it| it.at > end));
        let Some(check) = first else { return };

        let draft = Draft {
            ids: vec![stale.id.clone()],
            subject: subject.to_vec(),
            id_type: stale.id_type,
            kind: stale.kind,
            observed_at: check.observed_at,
            journey: check.journey.clone(),
            sealed: stale.sealed.clone(),
            documents: stale.documents.clone(),
            ..Draft::default()
        };
        let same = merged.map(|it| (subject.to_vec(), it));
        let (_, recorded, _) = self.record(&draft, same.as_slice(), rows);
        let closed_at = stale.closed_at.filter(|at| *at >= check.at);

        let entry = Entry {
            recorded_at: check.at,
            closed_at,
            cause: closed_at.map_or(0, |_| stale.cause),
            dispute: stale.dispute.clone().filter(|it| it.since >= check.at),
            answer: stale.answer.clone(),
            ..recorded
        };
        rows.put(subject, &entry);
    }

    /// Corrects the links that a check has dated because it took the application for a new one.
    fn date_new_links(
        &self,
        (subject, application): Found<'_>,
        stale: &Entry,
        before: &EntriesById,
        rows: &mut Transaction,
    ) {
        let own = self.entries_under(subject, rows);
        let links: Vec<_> = own
            .filter(|it| it.applications.contains(&stale.id))
            .cloned()
            .collect();
        for link in &links {
            if before
                .get(&link.id)
                .is_none_or(|it| it.observed_at != stale.observed_at)
            {
                continue;
            }

            let observed_at = application.observed_at;
            let is_too_late = observed_at < stale.observed_at
                && link.observed_at == stale.observed_at
                && link.applications.len() == 1;
            // The application is new indeed, and the link of its predecessor has been restored.
            let is_too_early =
                application.recorded_at == stale.recorded_at && link.observed_at < observed_at;
            let is_new_identifier = link.recorded_at == stale.recorded_at
                && links
                    .iter()
                    .all(|it| it.id == link.id || it.linked != link.linked);

            if is_too_late && is_new_identifier {
                rows.put(
                    subject,
                    &Entry {
                        is_added: true,
                        ..link.clone()
                    },
                );
            } else if is_too_late || is_too_early {
                rows.put(
                    subject,
                    &Entry {
                        observed_at,
                        is_added: false,
                        ..link.clone()
                    },
                );
            }
        }
    }
}

fn repeats_of(application: &Entry) -> &[RepeatedCheck] {
    application.answer.as_ref().map_or(&[], |it| &it.repeats)
}
