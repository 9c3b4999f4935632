//! `interlock breaker accept`.

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::counted;
use interlock_client::Client;
use interlock_record::FeedId;
use interlock_wire::v1;

use crate::client::ReasonedWriteArgs;
use crate::consent::Consent;
use crate::output::Output;
use crate::term;
use crate::view::previewed;

/// Accept the flags of a held record: they count once enough groups have accepted them.
///
/// First check that the burst of flags is legitimate: `interlock breaker list` shows the held
/// records and their issuers. A member cannot accept records from its own group; it withdraws its
/// mistakes with `interlock flag recall`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock breaker accept acme/1 4711")]
pub(crate) struct Accept {
    /// The record's feed: MEMBER/FEED.
    #[arg(value_parser = term::feed)]
    feed: FeedId,
    /// The record's sequence number.
    #[arg(value_parser = clap::value_parser!(u64).range(1..))]
    sequence: u64,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    write: ReasonedWriteArgs,
}

impl Accept {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let request = |idempotency_key| v1::ReleaseRequest {
            member: self.feed.member.to_string(),
            feed: self.feed.number.0,
            sequence: self.sequence,
            idempotency_key,
        };
        self.consent
            .ask_about(async || self.preview(request(String::new())).await)
            .await?;
        self.write.publish(output, request, Client::release).await
    }

    /// What the record holds, how many groups have accepted it, and the effect of accepting it.
    async fn preview(&self, release: v1::ReleaseRequest) -> Result<String, Failure> {
        let node = self.write.connect().await?;
        let action = v1::PreviewActionRequest {
            release: Some(release),
            ..Default::default()
        };
        Ok(match node.held_record(self.feed, self.sequence).await? {
            Some(record) => format!(
                "Record {} of {} has {}. Of {} that must accept it, {} did.\neffect if no further group accepts it: {}",
                self.sequence,
                self.feed,
                counted(record.flags, "flag"),
                counted(record.needed, "group"),
                record.released_by.len(),
                previewed(&node.effect_of(&action).await)
            ),
            None => format!(
                "The breaker holds no record {} of {}.",
                self.sequence, self.feed
            ),
        })
    }
}
