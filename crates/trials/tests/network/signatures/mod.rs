//! When a replica may sign: after a start, with a wrong clock, or after a lost answer of its signer.

mod absent_at_start;
mod after_start;
mod clock_jumps;
mod clocks;
mod lost_answers;
mod own_head;
