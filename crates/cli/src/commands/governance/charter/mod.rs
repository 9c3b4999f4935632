//! `interlock charter`: the document that says who the members are and by which policy all decide,
//! and how its next version comes about.

mod apply;
mod changes;
mod counter;
mod diff;
mod draft_check;
mod draft_effect;
mod draft_name;
mod edit;
mod export;
mod feed_version;
mod hints;
mod init;
mod late;
mod member;
mod new_policy;
mod newer_rules;
mod open_drafts;
mod pepper_notice;
mod propose;
mod proposed;
mod publish;
mod review;
mod schedule;
mod show;
mod sign;
mod signature_file;
mod signed_draft;
mod signers;
mod voided;
mod vote;
mod warnings;
mod withdraw;

use clap::Subcommand;

pub(in crate::commands) use edit::NextDocument;
pub(in crate::commands) use feed_version::with_feed;
pub(crate) use init::FirstCharter;
pub(in crate::commands) use member::{MemberLine, QuotaLine};
pub(in crate::commands) use new_policy::{check_complete, check_first_policy};
pub(in crate::commands) use proposed::file_steps;
pub(in crate::commands) use signers::{must_sign_beside, needed, with_member};
pub(in crate::commands) use warnings::warn_founders;

use interlock_admin::exit::Exit;

use crate::output::Output;

/// What can be done with a charter.
#[derive(Debug, Subcommand)]
pub(crate) enum CharterCommand {
    Init(init::Init),
    Propose(Box<propose::Propose>),
    Publish(publish::Publish),
    Review(review::Review),
    Sign(sign::Sign),
    Vote(vote::Vote),
    Apply(apply::Apply),
    Withdraw(withdraw::Withdraw),
    Show(show::Show),
    Diff(diff::Diff),
    Export(export::Export),
    Voided(voided::Voided),
}

impl CharterCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Init(command) => command.run(output),
            Self::Propose(command) => command.run(output).await,
            Self::Publish(command) => command.run(output).await,
            Self::Review(command) => command.run(output).await,
            Self::Sign(command) => command.run(output),
            Self::Vote(command) => command.run(output).await,
            Self::Apply(command) => command.run(output).await,
            Self::Withdraw(command) => command.run(output).await,
            Self::Show(command) => command.run(output).await,
            Self::Voided(command) => command.run(output).await,
            Self::Diff(command) => command.run(output),
            Self::Export(command) => command.run(output).await,
        }
    }
}
