//! Trials of the protocol: a consortium in virtual time, everything that may go wrong, and what must hold
//! all the same.

mod same;
mod seeds;
