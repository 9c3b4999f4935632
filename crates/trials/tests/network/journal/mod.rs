//! What the journal records, and when.

mod entries;
mod late_records;
mod returned_records;
mod wrongful_measures;
