//! An identifier as the engine sees it: its type, and its tag under each pepper.

use std::collections::BTreeSet;

use interlock_record::{IdType, Normalised, SubjectTag};
use interlock_types::identifiers::ID_PREFERENCE;

/// All tags of one identifier.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IdentifierTags {
    /// The identifier's type; `None` for a tag that was given without one.
    pub id_type: Option<IdType>,
    /// The tag under the pepper in force.
    pub current: SubjectTag,
    /// Every tag, `current` included, from the oldest epoch to the newest.
    pub all: Vec<SubjectTag>,
}

impl IdentifierTags {
    /// Drops phones, cards and devices if there is a document: what is stored under them may be a stranger's.
    pub fn retain_personal(identifiers: &mut Vec<Self>) {
        if identifiers.iter().any(Self::is_document) {
            identifiers.retain(Self::may_be_document);
        }
    }

    /// An identifier of which only one tag is known.
    pub fn of_tag(tag: SubjectTag, id_type: Option<IdType>) -> Self {
        Self {
            id_type,
            current: tag,
            all: vec![tag],
        }
    }

    /// Whether it is known to be an identity document. Other identifiers can be shared by several people.
    pub fn is_document(&self) -> bool {
        self.id_type.is_some_and(IdType::is_document)
    }

    /// Whether it is an identity document, or a tag that may be one's.
    pub fn may_be_document(&self) -> bool {
        self.id_type.is_none_or(IdType::is_document)
    }

    /// Whether one of its tags is among these.
    pub(crate) fn is_in(&self, tags: &BTreeSet<SubjectTag>) -> bool {
        self.all.iter().any(|tag| tags.contains(tag))
    }

    /// The position of the type in [`ID_PREFERENCE`]; an unknown type comes last.
    pub fn rank(&self) -> usize {
        rank(self.id_type)
    }
}

/// The sort key of a borrower's identifiers, the preferred one first. It does not depend on the pepper.
pub fn preference_key(value: &Normalised) -> (usize, &[u8]) {
    (rank(Some(value.id_type())), value.reveal().as_bytes())
}

/// Tags in the form in which rows list them.
pub(crate) fn tag_bytes<'a>(tags: impl IntoIterator<Item = &'a SubjectTag>) -> Vec<Vec<u8>> {
    tags.into_iter().map(|tag| tag.to_vec()).collect()
}

/// The tags that a row lists.
pub(crate) fn read_tags(stored: &[Vec<u8>]) -> BTreeSet<SubjectTag> {
    stored
        .iter()
        .filter_map(|bytes| SubjectTag::from_slice(bytes))
        .collect()
}

fn rank(id_type: Option<IdType>) -> usize {
    ID_PREFERENCE
        .iter()
        .position(|it| Some(*it) == id_type)
        .unwrap_or(ID_PREFERENCE.len())
}
