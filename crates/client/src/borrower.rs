//! Naming a person in requests.

use interlock_wire::v1;

/// A person: one [`v1::Subject`], several, or a customer reference.
#[derive(Debug, Clone, PartialEq)]
pub struct Borrower(v1::Borrower);

impl Borrower {
    /// The person with these identifiers or tags, in any order.
    pub fn new(subjects: impl IntoIterator<Item = v1::Subject>) -> Self {
        use v1::identifier::By;
        let identifiers = subjects.into_iter().map(|subject| match subject.by {
            Some(v1::subject::By::Identifier(raw)) => v1::Identifier {
                id_type: raw.id_type,
                by: Some(By::Value(raw.value)),
            },
            Some(v1::subject::By::Tag(tag)) => v1::Identifier {
                id_type: 0,
                by: Some(By::Tag(tag)),
            },
            None => v1::Identifier::default(),
        });
        Self(v1::Borrower {
            identifiers: identifiers.collect(),
            customer: String::new(),
        })
    }

    /// The registered customer with this reference.
    pub fn customer(reference: impl Into<String>) -> Self {
        Self(v1::Borrower {
            identifiers: Vec::new(),
            customer: reference.into(),
        })
    }

    /// The values of a request's fields `subject` and `borrower`. A single identifier goes into
    /// `subject`. The choice must stay the same, because the node compares a retry with its first request.
    pub fn into_fields(self) -> (Option<v1::Subject>, Option<v1::Borrower>) {
        use v1::identifier::By;
        let by = match (&self.0.identifiers[..], self.0.customer.as_str()) {
            (
                [
                    v1::Identifier {
                        id_type,
                        by: Some(By::Value(value)),
                    },
                ],
                "",
            ) => v1::subject::By::Identifier(v1::RawIdentifier {
                id_type: *id_type,
                value: value.clone(),
            }),
            (
                [
                    v1::Identifier {
                        id_type: 0,
                        by: Some(By::Tag(tag)),
                    },
                ],
                "",
            ) => v1::subject::By::Tag(tag.clone()),
            _ => return (None, Some(self.0)),
        };
        (Some(v1::Subject { by: Some(by) }), None)
    }

    /// As [`Self::into_fields`], for a request whose `subject` can only be a tag: a manual action, or
    /// a search of actions or look-ups.
    pub fn into_tag_fields(self) -> (Vec<u8>, Option<v1::Borrower>) {
        let (subject, _) = self.clone().into_fields();
        match subject.and_then(|it| it.by) {
            Some(v1::subject::By::Tag(tag)) => (tag, None),
            _ => (Vec::new(), Some(self.0)),
        }
    }
}

impl From<v1::Subject> for Borrower {
    fn from(subject: v1::Subject) -> Self {
        Self::new([subject])
    }
}

impl From<v1::Borrower> for Borrower {
    fn from(borrower: v1::Borrower) -> Self {
        Self(borrower)
    }
}

impl From<Borrower> for v1::Borrower {
    fn from(borrower: Borrower) -> Self {
        borrower.0
    }
}
