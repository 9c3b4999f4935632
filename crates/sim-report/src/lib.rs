//! Says what simulated policies came to: in sentences and tables ([`answer()`]), and as a page that draws the
//! cascade ([`html()`]). It prints nothing and reads no environment.
#![expect(
    clippy::cast_precision_loss,
    reason = "counts are only averaged and drawn"
)]

mod answer;
mod assumptions;
mod cascade;
mod circle;
mod figure;
mod html;
mod net;
mod outcome;
mod policies;
mod samples;
pub mod story;
mod tables;

pub use answer::{answer, headline};
pub use assumptions::all_assumptions;
pub use html::{Inputs, html};
pub use outcome::{Outcome, SimulationScope};
pub use samples::{COMPARED, FigureMean, HEADLINE, PairedRuns};
