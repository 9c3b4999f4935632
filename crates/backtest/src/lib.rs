//! Back-tests: what a policy would have said about past loans, each at the time of its application.
//!
//! Read the [`Loans`], create a [`Backtest`], and add each subject's evidence, from an evidence file or
//! from [`MonthlyLists`]. No node is involved.

mod html;
mod identifiers;
mod lists;
mod loans;
mod member;
mod money;
mod ranking;
mod replay;
mod rows;
mod score;

pub use html::html;
pub use lists::{ListsBuilder, MonthlyLists};
pub use loans::Loans;
pub use member::MemberGain;
pub use money::Money;
pub use ranking::{Band, Ranking};
pub use replay::ListWarnings;
pub use rows::SubjectFormat;
pub use score::{Backtest, Move, Summary};
