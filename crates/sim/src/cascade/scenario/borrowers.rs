//! The borrowers, and who lends to whom.

use interlock_rules::text::{Item, Table};

use super::MAX_BORROWERS;
use super::read::{Files, Read};
use super::read_parts::{graph, platform, platform_range, small, weighted};
use crate::graph::{Lending, MAX_GRAPH_FILE_BYTES, NamedGraph};

/// The borrowers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Borrowers {
    /// How many there are.
    pub count: u32,
    /// Who lends to them.
    pub lenders: Lenders,
}

/// Who lends to a borrower.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Lenders {
    /// So many platforms, drawn anew in each run: the number, and its weight.
    Drawn(Vec<(u64, u64)>),
    /// Those of a file.
    Given(Lending),
}

impl Borrowers {
    /// The most lenders that a borrower has.
    pub(super) fn most_lenders(&self) -> u64 {
        match &self.lenders {
            Lenders::Drawn(numbers) => numbers.iter().map(|(count, _)| *count).max(),
            Lenders::Given(lending) => (0..self.count)
                .map(|borrower| lending.lenders_of(borrower).len() as u64)
                .max(),
        }
        .unwrap_or(0)
    }
}

pub(super) fn borrowers(
    table: &mut Table<'_>,
    platforms: u32,
    files: &Files<'_>,
) -> Read<Borrowers> {
    if let Some(item) = table.take("loans") {
        let lending = loans(&item, platforms, files)?;
        return Ok(Borrowers {
            count: lending.borrowers(),
            lenders: Lenders::Given(lending),
        });
    }
    let count = small(&table.require("count")?, 1..=MAX_BORROWERS)?;
    let list = table.require("lenders")?;
    let numbers = weighted(&list, platforms.into())?;
    if numbers.is_empty() {
        return Err(list.error("expected at least one entry like { count = 1, weight = 1 }"));
    }
    Ok(Borrowers {
        count,
        lenders: Lenders::Drawn(numbers),
    })
}

/// Who lends to whom, from a file: each edge goes from a platform to a borrower. Borrowers have any names,
/// and are numbered as they come.
fn loans(item: &Item<'_>, platforms: u32, files: &Files<'_>) -> Read<Lending> {
    let (file, text) = files.text(item, MAX_GRAPH_FILE_BYTES, &[])?;
    let NamedGraph { graph, names } = graph(&file, &text)?;
    let mut borrowers = 0;
    let numbers: Vec<(Option<u32>, u32)> = names
        .iter()
        .map(|name| {
            let platform = platform(name, platforms);
            let borrower = borrowers;
            borrowers += u32::from(platform.is_none());
            (platform, borrower)
        })
        .collect();
    let mut loans = Vec::new();
    for (lender, from) in (0u32..).zip(&numbers) {
        for to in graph.neighbours(lender) {
            let (Some(platform), (None, borrower)) = (from.0, numbers[*to as usize]) else {
                let all = platform_range(platforms);
                let names = (&names[lender as usize], &names[*to as usize]);
                return Err(item.error(format!(
                    "expected loans from platforms {all} to borrowers, got one from {:?} to {:?}",
                    names.0, names.1
                )));
            };
            loans.push((platform, borrower));
        }
    }
    Lending::new(platforms, borrowers, &loans).map_err(|error| item.error(error))
}
