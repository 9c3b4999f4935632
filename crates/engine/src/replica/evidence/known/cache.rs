//! Shares a borrower's evidence among their loans. It grows with them, so reading and evaluating it for each
//! would take quadratic time.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use interlock_record::{Position, SubjectTag};
use interlock_rules::timeline::FlagScore;

use super::{EvidenceReader, History, TagHistory};
use crate::ledger::Result;
use crate::replica::evidence::index::SubjectEvidence;

/// What the rules make of one tag's evidence. Each part is computed when it is first needed.
#[derive(Default)]
pub(super) struct Evaluation {
    pub accounts: OnceCell<Vec<FlagScore>>,
    /// The flags that are in the history of arrears.
    pub scored: OnceCell<BTreeSet<Position>>,
}

type Cached = (Rc<SubjectEvidence>, Rc<Evaluation>);

/// The tags with evidence that have been read. Neither their evidence nor the time may change while it is in use.
#[derive(Default)]
pub(crate) struct EvidenceCache(RefCell<BTreeMap<SubjectTag, Cached>>);

impl EvidenceCache {
    /// Like [`EvidenceReader::history`].
    pub(crate) fn history<'a>(
        &self,
        reader: EvidenceReader<'a>,
        tags: impl IntoIterator<Item = SubjectTag>,
    ) -> Result<History<'a>> {
        let mut history = reader.history([])?;
        for tag in tags {
            if history.tag(tag).is_none() {
                history.tags.push(self.tag(reader, tag)?);
            }
        }
        Ok(history)
    }

    fn tag<'a>(&self, reader: EvidenceReader<'a>, tag: SubjectTag) -> Result<TagHistory<'a>> {
        let mut cached = self.0.borrow_mut();
        if let Some((known, evaluation)) = cached.get(&tag) {
            return Ok(TagHistory::evaluated(
                reader,
                tag,
                known.clone(),
                evaluation.clone(),
            ));
        }

        let on = reader.tag(tag)?;
        if !on.known.statements.is_empty() {
            cached.insert(tag, (on.known.clone(), on.evaluation.clone()));
        }
        Ok(on)
    }
}
