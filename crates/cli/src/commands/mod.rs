//! The commands, in a folder for each group of people who use them.

mod examples;
mod governance;
mod help;
mod operator;
mod platform;
mod program;
mod review;
mod simulation;
#[cfg(test)]
mod tests;

pub(crate) use examples::with_whole_lines;
pub(crate) use governance::GovernanceCommand;
pub(crate) use help::{short_template, template, with_group_of};
pub(crate) use operator::OperatorCommand;
pub(crate) use platform::PlatformCommand;
pub(crate) use program::ProgramCommand;
pub(crate) use review::ReviewerCommand;
pub(crate) use simulation::SimulationCommand;
