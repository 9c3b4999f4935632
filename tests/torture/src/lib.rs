//! Real nodes under load, with faults: processes are killed, machines lose their power, clocks are wrong,
//! disks are full, bytes change. In the end what callers saw is held against what every node knows.
//! `scripts/torture` runs it.

pub mod clock;
pub mod disk;

pub mod consent;
pub mod consortium;
pub mod counter;
pub mod node;

pub mod history;

pub mod callers;
pub mod follow;

pub mod faults;
pub mod upgrade;

pub mod check;
pub mod compare;
pub mod figures;
pub mod round;

pub mod cluster;

pub mod command;
