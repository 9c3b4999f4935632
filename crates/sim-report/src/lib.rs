//! Says what simulated policies came to: in sentences and a table ([`Answer`]), and as a page that draws the
//! cascade ([`html`]). It prints nothing and reads no environment.
#![expect(clippy::cast_precision_loss, reason = "counts are only averaged and drawn")]

mod answer;
mod assumptions;
mod cascade;
mod figure;
mod html;
mod outcome;
mod policies;
pub mod story;

pub use answer::Answer;
pub use html::{Inputs, html};
pub use outcome::Outcome;
