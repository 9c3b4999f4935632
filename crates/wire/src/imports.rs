//! Binds an import to its items with a Merkle tree. The node keeps only the root, so an approval can
//! admit exactly one file's items although they arrive later, in any order and in batches of any size.

use interlock_record::Digest;
use prost::Message;
use sha2::{Digest as _, Sha256};

use crate::v1::send_import_batch_request::Batch;
use crate::v1::{Customer, ImportKind, LoanReport};

/// A SHA-256 hash.
pub type Hash = [u8; 32];

/// The tree over an import's items.
#[derive(Debug)]
pub struct ItemTree {
    /// The sorted leaves, then each level above them.
    levels: Vec<Vec<Hash>>,
}

impl Batch {
    /// The kind of import that may make this call.
    pub const fn kind(&self) -> ImportKind {
        match self {
            Self::ReportLoans(_) => ImportKind::Loans,
            Self::RecordActivity(_) | Self::CloseActivity(_) => ImportKind::Activity,
            Self::AddCustomers(_) | Self::RemoveCustomers(_) => ImportKind::Customers,
        }
    }

    /// A leaf for each item. Its label covers the options of the call that change the item's meaning.
    pub fn leaves(&self) -> Vec<Hash> {
        match self {
            Self::ReportLoans(it) => [
                loan_leaves("loan", &it.loans),
                loan_leaves("backfill", &it.backfill),
            ]
            .concat(),
            Self::RecordActivity(it) => leaves("activity", &it.activities),
            Self::CloseActivity(it) => leaves(&format!("close {}", it.cause), &it.activities),
            Self::AddCustomers(it) => customer_leaves(&it.customers, it.correction),
            Self::RemoveCustomers(it) => leaves("removal", &it.references),
        }
    }
}

impl ItemTree {
    /// Builds the tree. The order of the leaves does not matter.
    pub fn new(mut leaves: Vec<Hash>) -> Self {
        leaves.sort_unstable();
        let above = |level: &Vec<Hash>| {
            let pairs = level
                .chunks(2)
                .map(|pair| pair.get(1).map_or(pair[0], |other| parent(&pair[0], other)));
            (level.len() > 1).then(|| pairs.collect())
        };
        Self {
            levels: std::iter::successors(Some(leaves), above).collect(),
        }
    }

    /// How many items it covers.
    pub fn items(&self) -> u64 {
        self.levels[0].len() as u64
    }

    /// The root; zeros if there are no items.
    pub fn root(&self) -> Hash {
        self.levels
            .last()
            .and_then(|top| top.first())
            .copied()
            .unwrap_or_default()
    }

    /// The hashes that lead from a leaf to the root; empty for a leaf that is not in the tree.
    pub fn proof(&self, leaf: &Hash) -> Vec<u8> {
        let Ok(index) = self.levels[0].binary_search(leaf) else {
            return Vec::new();
        };
        let siblings = self
            .levels
            .iter()
            .enumerate()
            .filter_map(|(height, level)| level.get((index >> height) ^ 1));
        siblings.flatten().copied().collect()
    }
}

/// The root to which all of a batch's proofs lead, in a tree over `items` items.
pub fn proven_root(batch: &Batch, proofs: &[Vec<u8>], items: u64) -> Option<Hash> {
    let leaves = batch.leaves();
    let height = items.checked_next_power_of_two()?.ilog2() as usize;
    let mut roots = leaves.iter().zip(proofs).map(|(leaf, proof)| {
        let (siblings, rest) = proof.as_chunks();
        (rest.is_empty() && siblings.len() <= height)
            .then(|| siblings.iter().fold(*leaf, |hash, it| parent(&hash, it)))
    });
    let root = roots.next()??;
    let is_proven = leaves.len() == proofs.len() && roots.all(|other| other == Some(root));
    is_proven.then_some(root)
}

/// The leaves of customers to register.
pub fn customer_leaves(customers: &[Customer], is_correction: bool) -> Vec<Hash> {
    leaves(
        if is_correction {
            "correction"
        } else {
            "customer"
        },
        customers,
    )
}

/// Leaves out `application` and `keep_private`, which affect no measure: the hashes of stored imports
/// do not cover them. They must be the last fields that an import sets.
fn loan_leaves(label: &str, reports: &[LoanReport]) -> Vec<Hash> {
    let encodings = reports.iter().map(|report| {
        // A copy of the whole report would leave its raw identifiers in memory.
        let last_fields = LoanReport {
            application: report.application.clone(),
            keep_private: report.keep_private,
            ..LoanReport::default()
        };
        let mut bytes = report.encode_to_vec();
        let suffix = last_fields.encode_to_vec();
        if bytes.ends_with(&suffix) {
            bytes.truncate(bytes.len() - suffix.len());
        }
        bytes
    });
    hash_each(label, encodings)
}

fn leaves(label: &str, items: &[impl Message]) -> Vec<Hash> {
    hash_each(label, items.iter().map(Message::encode_to_vec))
}

fn hash_each(label: &str, encodings: impl Iterator<Item = Vec<u8>>) -> Vec<Hash> {
    let labelled = Sha256::new()
        .chain_update([0])
        .chain_update(label)
        .chain_update([0]);
    // The encoding contains raw identifiers.
    let leaf = |bytes| {
        labelled
            .clone()
            .chain_update(&*zeroize::Zeroizing::<Vec<u8>>::new(bytes))
            .finalize()
            .into()
    };
    encodings.map(leaf).collect()
}

fn parent(one: &Hash, other: &Hash) -> Hash {
    Digest::of(&[&[1], one.min(other), one.max(other)]).0
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::v1;

    fn customers(numbers: std::ops::Range<u64>, correction: bool) -> Batch {
        let customers = numbers.map(|it| v1::Customer {
            reference: format!("C-{it}"),
            ..Default::default()
        });
        Batch::AddCustomers(v1::AddCustomersRequest {
            customers: customers.collect(),
            correction,
            partial: true,
        })
    }

    #[test]
    fn a_node_that_drops_the_application_gets_the_same_leaf() {
        let plain = LoanReport {
            overdue_amount: "5".to_owned(),
            ..LoanReport::default()
        };
        let named = LoanReport {
            application: "A-1".to_owned(),
            ..plain.clone()
        };
        let request = v1::ReportLoansRequest {
            loans: vec![named],
            ..Default::default()
        };
        assert_eq!(
            Batch::ReportLoans(request).leaves(),
            leaves("loan", &[plain])
        );
    }

    #[test]
    fn only_the_items_of_the_tree_lead_to_its_root() {
        for count in 1..20 {
            let all = customers(0..count, false);
            let tree = ItemTree::new(all.leaves());
            let proofs: Vec<_> = all.leaves().iter().map(|leaf| tree.proof(leaf)).collect();
            let root = Some(tree.root());
            assert_eq!(proven_root(&all, &proofs, count), root);
            assert_ne!(
                proven_root(&customers(0..count, true), &proofs, count),
                root
            );
            assert_ne!(
                proven_root(&customers(1..count + 1, false), &proofs, count),
                root
            );
            assert_ne!(
                proven_root(&customers(0..count + 1, false), &proofs, count),
                root
            );
            assert_eq!(
                proven_root(&all, &proofs, 1) == root,
                count == 1,
                "an understated size"
            );
        }
    }
}
