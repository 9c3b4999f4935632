//! One person on the command line: any number of their identifiers, or a customer reference.

use anyhow::Result;
use clap::Args;
use clap::builder::NonEmptyStringValueParser;
use interlock_admin::exit::Failure;
use interlock_client::Borrower;
use interlock_client::view::SubjectView;
use interlock_wire::v1;

use super::connect::warn_once;
use super::subjects::EXPECTED;
use super::{Named, SubjectArgs};
use crate::exit::say;
use crate::view::remark;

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
    pub(crate) fn optional(&self) -> Result<Option<v1::Borrower>> {
        self.read(SubjectArgs::of_one_person)
    }

    /// The person.
    ///
    /// # Errors
    /// As [`Self::optional`], and when nobody is named.
    pub(crate) fn required(&self) -> Result<v1::Borrower> {
        self.optional()?.ok_or_else(nobody)
    }

    /// A loan's borrower. Several ID numbers are left to the node, which warns of them.
    ///
    /// # Errors
    /// [`Failure`] when stdin cannot be read or has a list, or nobody is named.
    pub(crate) fn of_loan(&self) -> Result<v1::Borrower> {
        self.read(SubjectArgs::without_list)?.ok_or_else(nobody)
    }

    fn read(
        &self,
        identifiers: fn(&SubjectArgs) -> Result<Vec<Named>>,
    ) -> Result<Option<v1::Borrower>> {
        if let Some(reference) = &self.customer {
            return Ok(Some(Borrower::customer(reference).into()));
        }
        let named = identifiers(&self.subjects)?;
        Ok((!named.is_empty())
            .then(|| Borrower::new(named.into_iter().map(|it| it.subject)).into()))
    }

    /// The person as a request's fields `subject` and `borrower`.
    ///
    /// # Errors
    /// As [`Self::required`].
    pub(crate) fn fields(&self) -> Result<(Option<v1::Subject>, Option<v1::Borrower>)> {
        Ok(Borrower::from(self.required()?).into_fields())
    }

    /// The person as an applicant, with a label for each identifier given.
    ///
    /// # Errors
    /// [`Failure`] when stdin cannot be read, or nobody is named.
    pub(crate) fn applicant(&self) -> Result<(v1::Applicant, Vec<String>)> {
        let named = if self.customer.is_some() {
            Vec::new()
        } else {
            self.subjects.some()?
        };
        Ok(self.applicant_of(&named))
    }

    /// The same for identifiers that have been read.
    pub(crate) fn applicant_of(&self, named: &[Named]) -> (v1::Applicant, Vec<String>) {
        let (identifiers, labels) = named
            .iter()
            .map(|it| (it.subject.clone(), it.label.clone()))
            .unzip();
        (
            v1::Applicant {
                identifiers,
                customer: self.customer.clone().unwrap_or_default(),
            },
            labels,
        )
    }
}

fn nobody() -> anyhow::Error {
    Failure::usage(format!("{EXPECTED}, or else --customer")).into()
}

/// The label of an answer's identifier. Those of a customer are not among the arguments.
pub(crate) fn label(labels: &[String], index: usize) -> String {
    labels
        .get(index)
        .cloned()
        .unwrap_or_else(|| format!("identifier {}", index + 1))
}

/// Prints on stderr why identifiers were not looked up, and returns whether all were well-formed.
pub(crate) fn report_problems(labels: &[String], decisions: &[SubjectView]) -> bool {
    let mut is_well_formed = true;
    for (index, decision) in decisions.iter().enumerate() {
        if !decision.problem.is_empty() && decision.problem != decision.warning {
            let problem = remark(&decision.problem, decision.problem_diagnostic.as_ref());
            say(&format!("{}: {problem}", label(labels, index)));
            is_well_formed &= !decision.subject.is_empty();
        }
    }
    warn_of_gap(decisions);
    is_well_formed
}

/// Warns on stderr, once, if the node could not read all of someone's tags.
pub(crate) fn warn_of_gap<'a>(decisions: impl IntoIterator<Item = &'a SubjectView>) {
    if let Some(decision) = decisions.into_iter().find(|it| !it.warning.is_empty()) {
        warn_once(&decision.warning);
    }
}
