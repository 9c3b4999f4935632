//! `interlock flag protect`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::Client;
use interlock_client::view::ExplanationView;
use interlock_record::{IdType, Reason};
use interlock_wire::v1;

use crate::client::{BorrowerArgs, OptionalPersonArgs, WriteArgs};
use crate::exit::say;
use crate::output::Output;
use crate::term::{term, wire};
use crate::view::time_or_dash;

/// Protect a victim of identity theft, at their request.
///
/// Raises a victim marker on each of the person's identity documents, or on the other identifiers
/// if there is none. Look-ups at every member then say that identity must be verified. The marker
/// accuses nobody and never counts towards more than REVIEW. Run the command again to renew it.
///
/// It lifts no existing flag: the command lists those that can be disputed. Requires a charter with
/// rules = 3 and a policy that names `IDENTITY_THEFT_VICTIM`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock flag protect --id-number 11010519491231002X --by li --why 'police report seen'
  interlock flag protect --id-number 11010519491231002X --end")]
pub(crate) struct Protect {
    /// End this member's markers, also on documents that were marked or registered together with these.
    #[arg(long)]
    end: bool,
    /// The type of identifier behind the tag; only with --tag.
    #[arg(long, value_name = "TYPE", requires = "tag", ignore_case = true, value_parser = term::<IdType>())]
    id_type: Option<IdType>,
    #[command(flatten)]
    borrower: BorrowerArgs,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    write: WriteArgs,
}

impl Protect {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let mut borrower = self.borrower.required()?;
        for tag in borrower.identifiers.iter_mut().filter(|it| it.id_type == 0) {
            tag.id_type = self.id_type.map_or(0, wire);
        }
        let (by, why) = self.person.fields(&self.write.node).await?;
        let request = |idempotency_key| v1::ProtectRequest {
            borrower: Some(borrower.clone()),
            end: self.end,
            idempotency_key,
            by,
            why,
        };
        let exit = self.write.publish(output, request, Client::protect).await?;
        output.flush()?;
        // The write has succeeded, also if this caller may not look borrowers up.
        let account =
            async { anyhow::Ok(self.write.connect().await?.explain(borrower, None).await?) };
        let notes = match account.await {
            Ok(account) if self.end => remaining_markers(&account),
            Ok(account) => next_steps(&account),
            Err(error) => vec![format!("cannot list this person's other flags: {error}")],
        };
        for note in notes {
            say(&note);
        }
        Ok(exit)
    }
}

fn remaining_markers(account: &ExplanationView) -> Vec<String> {
    let markers = account
        .flags
        .iter()
        .filter(|flag| flag.reason == Reason::IdentityTheftVictim && flag.points > 0);
    markers
        .map(|flag| {
            format!(
                "still protected: only {} can end its own marker",
                flag.issuer
            )
        })
        .collect()
}

fn next_steps(
    ExplanationView {
        borrower,
        flags,
        counter,
        ..
    }: &ExplanationView,
) -> Vec<String> {
    let protection = borrower.protection.iter();
    let mut notes: Vec<String> = protection
        .map(|it| format!("protected until {}", time_or_dash(it.until)))
        .collect();

    for flag in flags
        .iter()
        .filter(|flag| flag.reason != Reason::IdentityTheftVictim && flag.points > 0)
    {
        let advice = if borrower.disputable_flags.contains(&flag.statement) {
            format!(
                "If an impostor caused it: interlock dispute open {} --ground NOT_MINE",
                flag.statement
            )
        } else if borrower.disputes_resume_at.is_some() {
            format!(
                "The daily limit of disputes is used up until {}",
                time_or_dash(borrower.disputes_resume_at)
            )
        } else {
            "It has already been disputed".to_owned()
        };
        notes.push(format!(
            "{}'s {} flag still counts. {advice}",
            flag.issuer, flag.reason
        ));
    }

    if counter.is_some() {
        notes.push(
            "applications and loans in this name: unknown. If an impostor may have made any, run interlock activity dispute --ground NOT_MINE with the same identifiers".to_owned(),
        );
    } else if borrower.disputable_activities > 0 {
        notes.push(format!(
            "applications and loans in this name: {}. If an impostor made any, run interlock activity dispute --ground NOT_MINE with the same identifiers",
            borrower.disputable_activities
        ));
    }
    notes
}
