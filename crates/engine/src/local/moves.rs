//! Counts who goes from one measure to another, for previews and reviews.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::Measure;

use super::Profile;
use crate::ledger::{Ledger, Result};

/// The most names that are kept for each pair of measures.
pub const MAX_MOVE_EXAMPLES: usize = 100;

/// Borrowers, grouped by a pair of measures.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MeasureMoves {
    /// The groups that are not empty.
    pub groups: BTreeMap<(Measure, Measure), MoveGroup>,
    /// The people with several accounts who are in a group already.
    counted: BTreeSet<(String, (Measure, Measure))>,
}

/// The borrowers with the same pair of measures.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MoveGroup {
    /// How many they are.
    pub count: u64,
    /// The first tags or customer references.
    pub examples: Vec<String>,
}

/// A customer's account.
pub(crate) struct Account<'a> {
    reference: &'a str,
    pub profile: Profile,
    /// If identity documents link it to other accounts, the first of all their references.
    person: Option<String>,
}

impl MeasureMoves {
    /// Counts one borrower.
    pub fn add(&mut self, measures: (Measure, Measure), name: &impl ToString) {
        let group = self.groups.entry(measures).or_default();
        group.count += 1;
        if group.examples.len() < MAX_MOVE_EXAMPLES {
            group.examples.push(name.to_string());
        }
    }

    /// Counts an account's holder, unless another of their accounts has the same measures.
    pub(crate) fn add_holder(&mut self, measures: (Measure, Measure), account: &Account<'_>) {
        if account
            .person
            .clone()
            .is_none_or(|person| self.counted.insert((person, measures)))
        {
            self.add(measures, &account.reference);
        }
    }
}

impl<'a> Account<'a> {
    /// `epoch` is the current pepper's.
    pub(crate) fn read(ledger: &dyn Ledger, reference: &'a str, epoch: u32) -> Result<Self> {
        let profile = Profile::read(ledger, &[], Some(reference), epoch)?;
        let person = if profile.customers.len() > 1 {
            Profile::read(ledger, &profile.identifiers, None, epoch)?
                .customers
                .into_keys()
                .next()
        } else {
            None
        };
        Ok(Self {
            reference,
            profile,
            person,
        })
    }
}
