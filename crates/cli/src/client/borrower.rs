//! One person on the command line: any number of their identifiers, or a customer reference.

use clap::Args;
use clap::builder::NonEmptyStringValueParser;
use interlock_client::Borrower;
use interlock_wire::v1;

use super::SubjectArgs;
use super::subjects::EXPECTED;
use crate::exit::Failure;

/// The person that a command is about.
#[derive(Debug, Clone, Args)]
pub(crate) struct BorrowerArgs {
    #[command(flatten)]
    pub subjects: SubjectArgs,
    /// A registered customer's reference, in place of the person's identifiers.
    #[arg(long, value_name = "REF", conflicts_with = "SubjectArgs", help_heading = "Subject",
        value_parser = NonEmptyStringValueParser::new())]
    pub customer: Option<String>,
}

impl BorrowerArgs {
    /// The person, if one is named.
    ///
    /// # Errors
    /// [`Failure`] when stdin cannot be read, or the identifiers look like a list of people.
    pub(crate) fn optional(&self) -> anyhow::Result<Option<v1::Borrower>> {
        if let Some(reference) = &self.customer {
            return Ok(Some(Borrower::customer(reference).into()));
        }
        let named = self.subjects.of_one_person()?;
        Ok((!named.is_empty())
            .then(|| Borrower::new(named.into_iter().map(|it| it.subject)).into()))
    }

    /// The person.
    ///
    /// # Errors
    /// As [`Self::optional`], and when nobody is named.
    pub(crate) fn required(&self) -> anyhow::Result<v1::Borrower> {
        self.optional()?
            .ok_or_else(|| Failure::usage(format!("{EXPECTED}, or else --customer")).into())
    }

    /// The person as a request's fields `subject` and `borrower`.
    ///
    /// # Errors
    /// As [`Self::required`].
    pub(crate) fn fields(&self) -> anyhow::Result<(Option<v1::Subject>, Option<v1::Borrower>)> {
        Ok(Borrower::from(self.required()?).into_fields())
    }
}
