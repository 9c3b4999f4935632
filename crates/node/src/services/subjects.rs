//! Borrowers as requests name them: by identifier, which becomes a tag here and is wiped, or by tag.

use interlock_record::{
    IdType, IdentifierError, Normalised, Placeholders, SubjectTag, Time, normalise, tag,
};
use interlock_wire::Violations;
use interlock_wire::v1::{self, subject::By};
use zeroize::Zeroize as _;

use super::diagnostics::SubjectError;
use super::requests::Validated;
use crate::peppers::Peppers;

/// The most subjects of one request.
pub(super) const MAX_SUBJECTS: usize = 1_000;

/// Makes tags of identifiers.
#[derive(Clone, Copy)]
pub(super) struct Tagger<'a> {
    pub peppers: &'a Peppers,
    /// The pepper's epoch now. `Services::tagger` has made sure that the pepper is there if it is needed.
    pub epoch: u32,
    /// The version of the charter's rules now, which says what kinds of identifiers there are, and how they are written.
    pub rules: u32,
    /// What is nobody's identifier.
    pub placeholders: &'a Placeholders,
    pub now: Time,
}

/// A subject that was named.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct NamedSubject {
    pub tag: SubjectTag,
    /// What kind of identifier it is, unless it was a tag. It may have been given as another: see [`normalise`].
    pub id_type: Option<IdType>,
    /// Why the identifier is nobody's.
    pub placeholder: Option<IdentifierError>,
    /// The tags in other epochs, if they were asked for.
    pub other_tags: Vec<SubjectTag>,
}

/// Which tags are made of an identifier.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TagEpochs {
    Current,
    All,
}

impl Tagger<'_> {
    /// The kind of identifier that a request names, if the consortium's rules know it.
    pub(super) fn id_type(&self, given: v1::IdType) -> Result<IdType, SubjectError> {
        let id_type = IdType::try_from(given)?;
        let rules = self.rules;
        if rules < id_type.since_rules() {
            return Err(IdentifierError::Rules { id_type, rules }.into());
        }
        Ok(id_type)
    }

    /// Reads a subject. The identifier is wiped, and replaced by the tag in the request too, so that the request's digest
    /// does not depend on it.
    ///
    /// # Errors
    /// The field below `subject` that is wrong, and what is wrong with it.
    pub(super) fn named(
        &self,
        subject: Option<&mut v1::Subject>,
        epochs: TagEpochs,
    ) -> Result<NamedSubject, (&'static str, SubjectError)> {
        let Some(by) = subject.and_then(|subject| subject.by.as_mut()) else {
            return Err(("", SubjectError::Missing));
        };
        let raw = match by {
            By::Tag(bytes) => {
                let tag = SubjectTag::from_slice(bytes)
                    .ok_or((".tag", SubjectError::Tag { length: bytes.len() }))?;
                return Ok(NamedSubject {
                    tag,
                    id_type: None,
                    placeholder: None,
                    other_tags: Vec::new(),
                });
            }
            By::Identifier(raw) => raw,
        };
        let id_type = self.id_type(raw.id_type());
        let id = id_type.as_ref().ok().map(|id_type| self.normalised(*id_type, &raw.value));
        raw.value.zeroize();
        let id_type = id_type.map_err(|error| (".identifier.id_type", error))?;
        let id = id.unwrap_or(Err(IdentifierError::Impossible { id_type }));
        let id = id.map_err(|error| (".identifier.value", error.into()))?;
        let pepper = self.peppers.of(self.epoch);
        let pepper = pepper.ok_or(("", SubjectError::NoPepper))?;
        let tag = tag(pepper, &id);
        *by = By::Tag(tag.0.to_vec());
        let is_nobody = self.placeholders.contains(&id);
        Ok(NamedSubject {
            tag,
            id_type: Some(id.id_type()),
            placeholder: is_nobody.then_some(IdentifierError::Placeholder { id_type }),
            other_tags: match epochs {
                TagEpochs::Current => Vec::new(),
                TagEpochs::All => self.peppers.other_tags(self.epoch, &id),
            },
        })
    }

    fn normalised(&self, id_type: IdType, value: &str) -> Result<Normalised, IdentifierError> {
        let id = normalise(id_type, value, self.rules)?;
        if id.is_unborn(self.now) { Err(IdentifierError::Date { id_type }) } else { Ok(id) }
    }

    /// The tag of a subject that is asked about, which may have got flags before its identifier was known for a placeholder.
    pub(super) fn anybody(
        &self,
        field: &str,
        subject: Option<&mut v1::Subject>,
        violations: &mut Violations,
    ) -> Option<SubjectTag> {
        let named = self.named(subject, TagEpochs::Current);
        let named = named
            .map_err(|(below, message)| violations.add_coded(format!("{field}{below}"), &message));
        named.ok().map(|named| named.tag)
    }

    /// The tag of somebody, for statements and filters: there, a placeholder is a mistake.
    pub(super) fn somebody(
        &self,
        field: &str,
        subject: Option<&mut v1::Subject>,
        violations: &mut Violations,
    ) -> Option<(SubjectTag, Option<IdType>)> {
        let (below, message) = match self.named(subject, TagEpochs::Current) {
            Ok(NamedSubject { tag, id_type, placeholder: None, .. }) => {
                return Some((tag, id_type));
            }
            Ok(NamedSubject { placeholder: Some(error), .. }) => {
                (".identifier.value", error.into())
            }
            Err(wrong) => wrong,
        };
        violations.add_coded(format!("{field}{below}"), &message);
        None
    }

    /// The tags of at most [`MAX_SUBJECTS`] subjects.
    pub(super) fn all(&self, subjects: &mut [v1::Subject]) -> Validated<Vec<SubjectTag>> {
        let mut violations = Violations::default();
        let count = subjects.len();
        if count > MAX_SUBJECTS {
            let message = format!("expected at most {MAX_SUBJECTS} subjects, got {count}");
            violations.add("subjects", message);
            wipe_identifiers(subjects.iter_mut());
            return violations.finish(None);
        }
        let tags: Vec<Option<SubjectTag>> = subjects
            .iter_mut()
            .enumerate()
            .map(|(index, given)| {
                let field = format!("subjects[{index}]");
                self.somebody(&field, Some(given), &mut violations).map(|(tag, _)| tag)
            })
            .collect();
        violations.finish(tags.into_iter().collect())
    }
}

/// Wipes the identifiers of a request that is refused without a look at its subjects.
pub(super) fn wipe_identifiers<'a>(subjects: impl Iterator<Item = &'a mut v1::Subject>) {
    for subject in subjects {
        if let Some(By::Identifier(raw)) = &mut subject.by {
            raw.value.zeroize();
        }
    }
}
