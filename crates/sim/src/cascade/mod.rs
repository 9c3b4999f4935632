//! Cascades: what a policy does to a whole industry. Platforms flag borrowers, rightly and by mistake;
//! each decides with the engine and its policy file; and where a policy counts receipts, what one
//! platform did is evidence for the next.
//!
//! `scenario` is what is simulated, `plan` what is said whatever anybody decides, `live` and `feedback`
//! what is decided, `enforcement` what platforms make of it, `circle` the arrears that this causes, and
//! `tally`, `gain` and `row` what it came to.
//!
//! In other scenarios people ask for money: `applications` is who asks whom, `lending` what lenders answer.

mod applications;
mod circle;
mod circle_tally;
mod crowd;
mod draw;
mod enforcement;
mod events;
mod feedback;
mod gain;
mod graphs;
mod harm;
mod held;
mod lending;
mod live;
mod loan_tally;
pub mod output;
mod plan;
mod play;
mod points;
mod row;
mod run;
pub mod scenario;
mod shipped;
mod stats;
mod stories;
pub mod sweep;
mod tally;
mod trace;
mod world;

pub use circle_tally::{CircleTally, GENERATIONS};
pub use draw::seed_of_run;
pub use enforcement::Change;
pub use events::{Log, MAX_LOGGED_LINES};
pub use feedback::{MAX_RECEIPTS_PER_PLATFORM, NoConvergence};
pub use gain::GainTally;
pub use harm::{Example, Harm};
pub use loan_tally::{LoanTally, RegularTally};
pub use plan::{Act, Arrears, Draw, FlagTruth, Plan, Truth, tag};
pub use play::{Announced, Answer, Decided, Line, Play};
pub use points::{Point, best, points};
pub use row::{
    Column, NET, Value, all_columns, column, columns, known_columns, row_columns, scenario_columns,
};

pub use run::{Logged, Run, RunError, Runs, SweepError, SweepRows, sweep as run_sweep};
pub use scenario::{Scenario, Topic};
pub(crate) use shipped::SAMPLE_POLICY;
pub use shipped::{SHIPPED, Shipped};
pub use stats::{CONFIDENCE, Estimate, QUANTILES, Summary, quantile};
pub use tally::Tally;
pub use trace::Trace;
