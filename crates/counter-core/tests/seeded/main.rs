//! Random histories at a counter in memory. `PROPTEST_RNG_SEED` repeats them, and `PROPTEST_CASES` sets their number.

mod counter;
mod merging;
