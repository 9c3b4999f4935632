//! Chooses which of an identifier's tags a statement is written to.
//!
//! Points are never summed across tags, so from rules 3 all members keep a borrower's evidence on the
//! oldest tag that is still in use. Under earlier rules, all members write to the current tag.

use interlock_record::{Flag, Statement, SubjectTag};
use interlock_rules::timeline::DisputeState;

use crate::ledger::Result;
use crate::local::IdentifierTags;
use crate::replica::evidence::known::{EvidenceReader, History, TagHistory};
use crate::replica::step::interface::SaltedDraft;

/// The rules version from which statements follow existing evidence.
const FOLLOWS_FROM_RULES: u32 = 3;

/// Sets the subject of each draft whose identifier has several tags.
pub(super) fn route(drafts: &mut [SaltedDraft], reader: EvidenceReader<'_>) -> Result<()> {
    drafts
        .iter_mut()
        .try_for_each(|draft| route_one(draft, reader))
}

fn route_one(draft: &mut SaltedDraft, reader: EvidenceReader<'_>) -> Result<()> {
    let identifier = draft
        .statement
        .subject()
        .and_then(|tag| draft.identifier_of(tag));
    let Some(identifier) = identifier.filter(|it| it.all.len() > 1).cloned() else {
        return Ok(());
    };

    let history = reader.history(identifier.all.iter().copied())?;
    match &mut draft.statement {
        Statement::Flag(flag) => flag.subject = history.tag_for_flag(&identifier, flag),
        Statement::Cure(cure) => {
            let flagged = history.oldest(&identifier, |on| {
                on.flags().any(|it| it.is_covered_by(cure))
            });
            cure.subject = flagged.unwrap_or(identifier.current);
        }
        Statement::Receipt(receipt) => {
            let is_cause = |id| receipt.caused_by.contains(id);
            let caused = history
                .tags
                .iter()
                .find(|on| on.known.ids.flags.iter().any(is_cause));
            receipt.subject = caused.map_or_else(|| history.tag_in_use(&identifier), |on| on.tag);
        }
        _ => {}
    }
    Ok(())
}

impl History<'_> {
    pub(crate) fn tag_for_flag(&self, identifier: &IdentifierTags, flag: &Flag) -> SubjectTag {
        // This holds under all rules versions: a flag on another tag would escape the dispute.
        let disputed = |on: &TagHistory<'_>| on.disputes_binding(flag).0 != DisputeState::Quiet;
        let holds_case = |on: &TagHistory<'_>| {
            self.follows_evidence()
                && on.flags().any(|it| it.is_replaced_by(flag))
                && on.flags().any(|it| it.is_live())
        };
        self.oldest(identifier, disputed)
            .or_else(|| self.oldest(identifier, holds_case))
            .unwrap_or_else(|| self.tag_in_use(identifier))
    }

    fn tag_in_use(&self, identifier: &IdentifierTags) -> SubjectTag {
        let in_use = |on: &TagHistory<'_>| {
            self.follows_evidence()
                && (on.flags().any(|it| it.is_live())
                    || on.flags().any(|it| it.dispute() != DisputeState::Quiet))
        };
        self.oldest(identifier, in_use)
            .unwrap_or(identifier.current)
    }

    fn oldest(
        &self,
        identifier: &IdentifierTags,
        matches: impl Fn(&TagHistory<'_>) -> bool,
    ) -> Option<SubjectTag> {
        identifier
            .all
            .iter()
            .copied()
            .find(|tag| self.tag(*tag).is_some_and(&matches))
    }

    fn follows_evidence(&self) -> bool {
        self.reader.charters.rules_at(self.reader.now) >= FOLLOWS_FROM_RULES
    }
}
