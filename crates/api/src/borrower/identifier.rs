//! Turns one identifier into its tags. The raw value is wiped, and the request gets the current tag
//! in its place, so that the request's digest reveals nothing.

use interlock_engine::local::{IdentifierTags, preference_key};
use interlock_engine::replica::CustomerIdentifier;
use interlock_record::{
    IdType, IdentifierError, NEWEST_RULES, Normalised, SubjectTag, normalise, normalise_in, tag,
};
use interlock_wire::v1;
use zeroize::Zeroizing;

use super::Resolver;
use crate::diagnostics::SubjectError;

/// The path of the invalid field below an identifier, and the problem.
pub(super) type Invalid = (&'static str, SubjectError);

/// A valid identifier of a request.
pub(super) struct Identifier {
    pub tags: IdentifierTags,
    /// Set if many people share the value.
    pub placeholder: Option<IdentifierError>,
    /// `None` if a tag was given.
    pub value: Option<Normalised>,
    /// Spellings that were other identifiers under rules 1.
    former: Vec<Normalised>,
}

impl Identifier {
    fn of_tag(bytes: &[u8], id_type: Option<IdType>) -> Result<Self, Invalid> {
        let tag = SubjectTag::from_slice(bytes).ok_or((
            ".tag",
            SubjectError::Tag {
                length: bytes.len(),
            },
        ))?;
        Ok(Self {
            tags: IdentifierTags::of_tag(tag, id_type),
            placeholder: None,
            value: None,
            former: Vec::new(),
        })
    }

    /// The sort key of preference. It depends neither on the request's order nor on the pepper.
    pub(super) fn preference(&self) -> (usize, bool, &[u8]) {
        let of_tag = || (self.tags.rank(), self.tags.current.0.as_slice());
        let (rank, bytes) = self.value.as_ref().map_or_else(of_tag, preference_key);
        (rank, self.value.is_none(), bytes)
    }
}

impl Resolver {
    /// The type that a request names, if the consortium's rules know it.
    pub(crate) fn id_type(&self, given: v1::IdType) -> Result<IdType, SubjectError> {
        let id_type = IdType::try_from(given)?;
        let rules = self.rules;
        if rules < id_type.since_rules() {
            return Err(IdentifierError::Rules { id_type, rules }.into());
        }
        Ok(id_type)
    }

    pub(super) fn read_subject(&self, subject: &mut v1::Subject) -> Result<Identifier, Invalid> {
        use v1::subject::By;
        let identifier = match &mut subject.by {
            None => return Err(("", SubjectError::Missing)),
            Some(By::Tag(bytes)) => return Identifier::of_tag(bytes, None),
            Some(By::Identifier(raw)) => {
                let value = Zeroizing::new(std::mem::take(&mut raw.value));
                let id_type = self
                    .id_type(raw.id_type())
                    .map_err(|error| (".identifier.id_type", error))?;
                self.read_raw(id_type, &value)
                    .map_err(|error| (".identifier.value", error))?
            }
        };
        subject.by = Some(By::Tag(identifier.tags.current.0.to_vec()));
        Ok(identifier)
    }

    pub(super) fn read_identifier(&self, given: v1::Identifier) -> Result<Identifier, Invalid> {
        use v1::identifier::By;
        let id_type = self
            .id_type(given.id_type())
            .map_err(|error| (".id_type", error));
        match given.by {
            None => Err(("", SubjectError::Missing)),
            Some(By::Tag(bytes)) if given.id_type == 0 => Identifier::of_tag(&bytes, None),
            Some(By::Tag(bytes)) => Identifier::of_tag(&bytes, Some(id_type?)),
            Some(By::Value(value)) => {
                let value = Zeroizing::new(value);
                self.read_raw(id_type?, &value)
                    .map_err(|error| (".value", error))
            }
        }
    }

    pub(super) fn read_raw(&self, id_type: IdType, raw: &str) -> Result<Identifier, SubjectError> {
        let value = normalise_in(self.country, id_type, raw, self.rules)?;
        if value.is_unborn(self.now) {
            return Err(IdentifierError::Date { id_type }.into());
        }

        let former = self.former_spellings(raw, &value);
        let mut all = Vec::new();
        let mut current = None;
        for (epoch, pepper) in self.peppers.all() {
            all.extend(
                former
                    .iter()
                    .chain([&value])
                    .map(|spelling| tag(pepper, spelling)),
            );
            if epoch == self.epoch {
                current = all.last().copied();
            }
        }
        let current = current.ok_or(SubjectError::NoPepper)?;

        Ok(Identifier {
            tags: IdentifierTags {
                id_type: Some(value.id_type()),
                current,
                all,
            },
            placeholder: self
                .placeholders
                .contains(&value)
                .then_some(IdentifierError::Placeholder { id_type }),
            value: Some(value),
            former,
        })
    }

    /// Under rules 1, a hexadecimal device in upper case had a tag of its own.
    fn former_spellings(&self, raw: &str, value: &Normalised) -> Vec<Normalised> {
        if value.id_type() != IdType::Device || self.first_rules == self.rules {
            return Vec::new();
        }
        let upper = Zeroizing::new(raw.to_ascii_uppercase());
        let mut former: Vec<Normalised> = [upper.as_str(), raw]
            .into_iter()
            .filter(|text| normalise(IdType::Device, text, self.rules).is_ok_and(|it| it == *value))
            .filter_map(|text| normalise(IdType::Device, text, self.first_rules).ok())
            .filter(|spelling| spelling != value)
            .collect();
        former.dedup();
        former
    }

    /// The tags to store for a customer. They include the spelling under future rules, because the
    /// raw value is gone by then.
    pub(super) fn registration(&self, identifier: &Identifier) -> CustomerIdentifier {
        let IdentifierTags {
            id_type, current, ..
        } = identifier.tags;
        let Some(value) = &identifier.value else {
            return CustomerIdentifier {
                id_type,
                tags: vec![(self.epoch, current)],
            };
        };

        let future = (self.rules < NEWEST_RULES)
            .then(|| normalise(value.id_type(), value.reveal(), NEWEST_RULES));
        let future = future.and_then(Result::ok).filter(|it| it != value);

        let by_pepper = identifier.tags.all.chunks(identifier.former.len() + 1);
        let tags = self
            .peppers
            .all()
            .zip(by_pepper)
            .flat_map(|((epoch, pepper), known)| {
                let future = future.as_ref().map(|it| tag(pepper, it));
                known
                    .iter()
                    .copied()
                    .chain(future)
                    .map(move |tag| (epoch, tag))
            });
        CustomerIdentifier {
            id_type,
            tags: tags.collect(),
        }
    }
}
