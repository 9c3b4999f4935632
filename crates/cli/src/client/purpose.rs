//! What a borrower is looked up for.

use clap::Args;

/// What a look-up is for, and on what consent.
#[derive(Debug, Clone, Args)]
pub(crate) struct PurposeArgs {
    /// The purpose, such as "loan application". A node that logs look-ups may require it.
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    pub purpose: String,
    /// This platform's reference for the borrower's consent. A node that logs look-ups may require
    /// it.
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "",
        hide_default_value = true
    )]
    pub consent: String,
}
