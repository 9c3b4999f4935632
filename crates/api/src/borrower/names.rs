//! Collects the names in a request before they are resolved and wiped.

use std::collections::BTreeSet;

use interlock_record::SubjectTag;
use interlock_wire::v1;
use zeroize::Zeroizing;

use super::MAX_SUBJECTS;

/// Everything by which a request names people. Raw identifiers are wiped on drop.
#[derive(Default)]
pub(crate) struct Names {
    pub(super) raw: Vec<(v1::IdType, Zeroizing<String>)>,
    pub(super) has_tag: bool,
    /// The well-formed ones of the given tags.
    pub(super) tags: Vec<SubjectTag>,
    pub(super) customers: BTreeSet<String>,
}

impl Names {
    /// The names of a request with the fields `subject` and `borrower`.
    pub(crate) fn of(subject: Option<&v1::Subject>, borrower: Option<&v1::Borrower>) -> Self {
        Self::default().subjects(subject).borrowers(borrower)
    }

    /// The same where `subject` is a tag.
    pub(crate) fn of_tag(tag: &[u8], borrower: Option<&v1::Borrower>) -> Self {
        let tags = SubjectTag::from_slice(tag).into_iter().collect();
        Self {
            has_tag: !tag.is_empty(),
            tags,
            ..Self::default()
        }
        .borrowers(borrower)
    }

    pub(crate) fn subjects<'a>(
        mut self,
        subjects: impl IntoIterator<Item = &'a v1::Subject>,
    ) -> Self {
        for by in subjects
            .into_iter()
            .filter_map(|subject| subject.by.as_ref())
        {
            match by {
                v1::subject::By::Identifier(raw) => {
                    self.raw.push((raw.id_type(), raw.value.clone().into()));
                }
                v1::subject::By::Tag(tag) => self.add_tag(tag),
            }
        }
        self
    }

    pub(crate) fn borrowers<'a>(
        mut self,
        borrowers: impl IntoIterator<Item = &'a v1::Borrower>,
    ) -> Self {
        for borrower in borrowers {
            self.add_customer(&borrower.customer);
            for given in &borrower.identifiers {
                match &given.by {
                    Some(v1::identifier::By::Value(value)) => {
                        self.raw.push((given.id_type(), value.clone().into()));
                    }
                    Some(v1::identifier::By::Tag(tag)) => self.add_tag(tag),
                    None => {}
                }
            }
        }
        self
    }

    pub(crate) fn applicants<'a>(
        self,
        applicants: impl IntoIterator<Item = &'a v1::Applicant>,
    ) -> Self {
        applicants.into_iter().fold(self, |mut names, applicant| {
            names.add_customer(&applicant.customer);
            names.subjects(&applicant.identifiers)
        })
    }

    fn add_tag(&mut self, tag: &[u8]) {
        self.has_tag = true;
        self.tags.extend(SubjectTag::from_slice(tag));
    }

    fn add_customer(&mut self, reference: &str) {
        // A request with more is refused for its size.
        if !reference.is_empty() && self.customers.len() < MAX_SUBJECTS {
            self.customers.insert(reference.to_owned());
        }
    }
}
