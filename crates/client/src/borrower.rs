//! Naming a person in requests, in a way that older nodes either understand or refuse.

use interlock_wire::v1;

use crate::{Client, Error, Messages};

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
    /// `subject`, which every node understands.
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

impl Client {
    /// Makes a call whose request has a tag in `subject`, or else a `borrower`: a manual action, or a
    /// search of actions or look-ups. For an older node, a single identifier is looked up and sent as a tag.
    ///
    /// # Errors
    /// Those of `call`; [`Error::Unsupported`] for several identifiers or a customer at an older node.
    pub async fn for_borrower<T>(
        &self,
        borrower: impl Into<Borrower>,
        call: impl AsyncFn(Vec<u8>, Option<v1::Borrower>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let borrower = borrower.into();
        let (single, _) = borrower.clone().into_fields();
        if let Some(v1::Subject {
            by: Some(v1::subject::By::Tag(tag)),
        }) = single
        {
            return call(tag, None).await;
        }
        match (call(Vec::new(), Some(borrower.0)).await, single) {
            (Err(Error::Unsupported { .. }), Some(subject)) => {
                call(self.tag_of(subject).await?, None).await
            }
            (result, _) => result,
        }
    }

    /// Reads the look-up log.
    ///
    /// # Errors
    /// When the node refuses, is unavailable, or is too old to filter by `borrower`.
    pub async fn list_lookups(
        &self,
        request: v1::ListLookupsRequest,
    ) -> Result<Messages<v1::ListLookupsResponse>, Error> {
        let mut messages = self.stream(&request).await?;
        if request.borrower.is_some()
            && !messages
                .peek()
                .await?
                .is_some_and(|first| first.filtered_by_borrower)
        {
            return Err(self.borrowers_unsupported());
        }
        Ok(messages)
    }

    pub(crate) fn borrowers_unsupported(&self) -> Error {
        Error::Unsupported {
            address: self.address().clone(),
            feature: "naming a borrower by several identifiers or by a customer reference",
        }
    }
}

/// Whether a refusal is that of an older node, which has dropped the borrower and so finds nobody named.
pub(crate) fn misses_subject(error: &Error) -> bool {
    let mut violations = error
        .refusal()
        .into_iter()
        .flat_map(|refusal| &refusal.violations);
    violations.any(|(field, _)| match field.rsplit('.').next() {
        Some("subject" | "statements") => true,
        Some("identifiers") => field.starts_with("applicant"),
        _ => false,
    })
}
