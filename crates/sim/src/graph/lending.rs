//! Who lends to whom.

use itertools::Itertools as _;

use super::{Direction, Graph, GraphError, check_size};

/// The lenders of each borrower. Lenders and borrowers are numbered from 0 each.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lending {
    borrowers: Graph,
}

impl Lending {
    /// Who lends to whom, given as pairs of lender and borrower; a pair that is there twice counts once.
    ///
    /// # Errors
    /// [`GraphError`] for a pair that names nobody, or for too many.
    pub fn new(lenders: u32, borrowers: u32, loans: &[(u32, u32)]) -> Result<Self, GraphError> {
        check_size(
            u64::from(lenders) + u64::from(borrowers),
            loans.len() as u64,
        )?;
        for &(lender, borrower) in loans {
            for (node, nodes) in [(lender, lenders), (borrower, borrowers)] {
                if node >= nodes {
                    return Err(GraphError::NoSuchNode { node, nodes });
                }
            }
        }

        let edges = loans.iter().map(|&(lender, borrower)| (borrower, lender));
        let edges = edges.sorted_unstable().dedup().collect_vec();
        Ok(Self {
            borrowers: Graph::of_sorted(borrowers, &edges, Direction::OneWay),
        })
    }

    /// How many borrowers there are.
    pub fn borrowers(&self) -> u32 {
        self.borrowers.nodes()
    }

    /// The lenders of a borrower, ascending.
    ///
    /// # Panics
    /// If there is no such borrower.
    pub fn lenders_of(&self, borrower: u32) -> &[u32] {
        self.borrowers.neighbours(borrower)
    }
}
