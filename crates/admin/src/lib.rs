//! The administration of a consortium and its nodes: charters, keys, joining, rotation and diagnosis.
//!
//! Functions here take values and return values. Arguments, questions and output belong to the
//! command line. An error that decides the exit code is an [`exit::Failure`].

pub mod exit;
pub mod manual;
pub mod samples;
pub mod service;
pub mod times;
pub mod token;
pub mod wording;

pub mod clock;
pub mod connection;
pub mod file;
pub mod follow;
pub mod public_key;
pub mod refusal;
pub mod secret;

pub mod chain;
pub mod charter;
pub mod draft_file;

mod config_edit;
pub mod fetch;
pub mod membership;
pub mod rotate;

pub mod doctor;
pub mod support_bundle;
