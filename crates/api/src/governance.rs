//! The service for what members decide together: charters, releases of held records, erasures and
//! forked feeds.

mod drafts;
mod preview_policy;
mod review_charter;
mod voided_effect;

use std::collections::BTreeSet;
use std::sync::Arc;

use interlock_engine::ledger::rows::{ForkRow, HeadRow, StatementRow};
use interlock_engine::ledger::{
    Column, Ledger as _, LedgerError, feed_key, feed_of_key, index_key, row, sequence_of_key,
};
use interlock_engine::replica::{flags_revived_by, latest_held, signed_charters, voided_records};
use interlock_node::peers::Links;
use interlock_record::{Erase, FeedId, MemberId, Statement, VerifiedRecord};
use interlock_rules::charter::{BadCharter, Charter, CharterSignature, SignedCharter};
use interlock_types::loss::MAX_VOIDED_RECORDS;
use interlock_wire::v1::governance_server::Governance;
use interlock_wire::{ErrorReason, Violations, refusal, timestamp, v1};
use tonic::codegen::BoxStream;
use tonic::{Request as Call, Response, Result, Status};

use self::preview_policy::policy_preview;
use self::review_charter::charter_review;
use self::voided_effect::read_voided_effect;
use crate::queries::journal_stream::Messages;
use crate::queries::records::last_sequence;
use crate::responses::saturated;
use crate::{
    ReadContext, Reply, WriteContext, decode_row, deref_to_read_context, read_store, requests,
};

/// How many held records a listing has by default, and at most.
const HELD_LISTED: requests::PageSize = (100, 1_000);
/// How many flags a refused erasure names at most.
const REVIVED_LISTED: usize = 10;

/// The `Governance` service.
#[derive(Clone)]
pub(crate) struct GovernanceService {
    pub write: WriteContext,
    /// The streams to and from peers, and the drafts that they exchange.
    pub links: Arc<Links>,
}

deref_to_read_context!(GovernanceService);

#[tonic::async_trait]
impl Governance for GovernanceService {
    async fn apply_charter(
        &self,
        call: Call<v1::ApplyCharterRequest>,
    ) -> Reply<v1::ApplyCharterResponse> {
        let (origin, request) = self.accept(call)?;
        let charter = signed(request)?;
        let applied = self.write.submit(&origin, charter).await?;
        let version = applied.map_err(|error| refused(&error))?;
        Ok(Response::new(v1::ApplyCharterResponse { version }))
    }

    type ListChartersStream = BoxStream<v1::SignedCharter>;

    async fn list_charters(
        &self,
        call: Call<v1::ListChartersRequest>,
    ) -> Reply<Self::ListChartersStream> {
        let from = call.into_inner().from_version;
        let charters = read_store(self, move |this| this.charters_from(from)).await?;
        Ok(Response::new(Box::pin(tokio_stream::iter(
            charters.into_iter().map(Ok),
        ))))
    }

    async fn publish_draft(
        &self,
        call: Call<v1::PublishDraftRequest>,
    ) -> Reply<v1::PublishDraftResponse> {
        let changed = self.change_drafts(call, drafts::publication).await?;
        Ok(Response::new(v1::PublishDraftResponse { changed }))
    }

    async fn list_drafts(&self, _: Call<v1::ListDraftsRequest>) -> Reply<v1::ListDraftsResponse> {
        self.drafts().map(Response::new)
    }

    async fn vote_for_draft(
        &self,
        call: Call<v1::VoteForDraftRequest>,
    ) -> Reply<v1::VoteForDraftResponse> {
        let changed = self.change_drafts(call, drafts::vote).await?;
        Ok(Response::new(v1::VoteForDraftResponse { changed }))
    }

    async fn withdraw_draft(
        &self,
        call: Call<v1::WithdrawDraftRequest>,
    ) -> Reply<v1::WithdrawDraftResponse> {
        let changed = self.change_drafts(call, drafts::withdrawal).await?;
        Ok(Response::new(v1::WithdrawDraftResponse { changed }))
    }

    async fn release(&self, call: Call<v1::ReleaseRequest>) -> Reply<v1::PublishResponse> {
        let (origin, mut request) = self.accept(call)?;
        let statement = requests::release(&request)?;
        let key = std::mem::take(&mut request.idempotency_key);
        self.write
            .publish(&origin, key, &request, statement, origin.account())
            .await
    }

    async fn list_held(&self, call: Call<v1::ListHeldRequest>) -> Reply<v1::ListHeldResponse> {
        let request = call.into_inner();
        let mut violations = Violations::default();
        let member = match request.member.as_str() {
            "" => Some(None),
            member => violations
                .check("member", member.parse::<MemberId>())
                .map(Some),
        };
        let limit = requests::page_limit(request.limit, HELD_LISTED, &mut violations);
        let after =
            held_place(&request.page_token).ok_or("expected a token from the previous page");
        let after = violations.check("page_token", after);
        let (member, after) = violations.finish(member.zip(after))?;
        let described = request.describe_sequence;
        let listed = read_store(self, move |this| this.held(member, after, limit, described));
        Ok(Response::new(listed.await?))
    }

    async fn erase(&self, call: Call<v1::EraseRequest>) -> Reply<v1::PublishResponse> {
        let (origin, mut request) = self.accept(call)?;
        let erase = requests::erase(&request)?;
        check_revives_nothing(self, &erase).await?;
        let statement = Statement::Erase(erase);
        let key = std::mem::take(&mut request.idempotency_key);
        self.write
            .publish(&origin, key, &request, statement, origin.account())
            .await
    }

    async fn list_voided_records(
        &self,
        call: Call<v1::ListVoidedRecordsRequest>,
    ) -> Reply<v1::ListVoidedRecordsResponse> {
        let v1::ListVoidedRecordsRequest {
            member,
            feed,
            after_sequence,
            with_effect,
        } = call.into_inner();
        let mut violations = Violations::default();
        let member = violations.check("member", member.parse::<MemberId>());
        if feed == 0 {
            violations.add("feed", "expected a feed number from 1");
        }
        let member = violations.finish(member)?;

        let feed = FeedId::new(member, feed);
        let records = read_store(&self.store, move |store| {
            voided_records(&store, feed, after_sequence)
        })
        .await?;
        let effect = if with_effect {
            Some(read_voided_effect(self, feed, after_sequence).await?)
        } else {
            None
        };

        let more = records.len() == MAX_VOIDED_RECORDS;
        let records = records.into_iter().map(|record| v1::VoidedRecord {
            sequence: record.sequence,
            time: Some(timestamp(record.time)),
            statements: record
                .statements
                .into_iter()
                .map(|(kind, n)| (kind.to_owned(), n))
                .collect(),
        });
        Ok(Response::new(v1::ListVoidedRecordsResponse {
            records: records.collect(),
            more,
            effect,
        }))
    }

    type PreviewPolicyStream = Messages<v1::PreviewPolicyResponse>;

    async fn preview_policy(
        &self,
        call: Call<v1::PreviewPolicyRequest>,
    ) -> Reply<Self::PreviewPolicyStream> {
        policy_preview(self, &call.get_ref().policy).map(Response::new)
    }

    type ReviewCharterStream = Messages<v1::ReviewCharterResponse>;

    async fn review_charter(
        &self,
        call: Call<v1::ReviewCharterRequest>,
    ) -> Reply<Self::ReviewCharterStream> {
        charter_review(self, call.into_inner().document)
            .await
            .map(Response::new)
    }

    async fn list_forks(&self, _: Call<v1::ListForksRequest>) -> Reply<v1::ListForksResponse> {
        let forks = read_store(self, |this| this.forks()).await?;
        Ok(Response::new(v1::ListForksResponse { forks }))
    }
}

/// The last record of a page of held ones; `None` for what is no token.
#[expect(
    clippy::option_option,
    reason = "the outer is none for a wrong token, the inner for a missing one"
)]
fn held_place(token: &str) -> Option<Option<(FeedId, u64)>> {
    if token.is_empty() {
        return Some(None);
    }
    let (feed, sequence) = token.rsplit_once('/')?;
    let (member, number) = feed.split_once('/')?;
    let feed = FeedId::new(member.parse().ok()?, number.parse().ok()?);
    Some(Some((
        feed,
        sequence.parse().ok().filter(|sequence| *sequence > 0)?,
    )))
}

fn parse_draft(document: Vec<u8>) -> Result<Charter> {
    let draft = Charter::parse("draft", &charter_text(document)?);
    draft.map_err(|error| refused(&error.into()))
}

fn charter_text(document: Vec<u8>) -> Result<String> {
    String::from_utf8(document).map_err(|_| {
        refusal(
            ErrorReason::BadRequest,
            "document: expected a charter in UTF-8",
        )
    })
}

/// The charter version of a request.
fn signed(request: v1::ApplyCharterRequest) -> Result<SignedCharter> {
    let bad = |detail: String| refusal(ErrorReason::BadRequest, detail);
    let document = charter_text(request.document)?;
    let signatures = request
        .signatures
        .iter()
        .enumerate()
        .map(|(index, signed)| {
            CharterSignature::try_from(signed)
                .map_err(|error| bad(format!("signatures[{index}]: {error}")))
        })
        .collect::<Result<_, _>>()?;
    Ok(SignedCharter {
        document,
        signatures,
    })
}

pub(super) fn refused(error: &BadCharter) -> Status {
    let reason = match error {
        BadCharter::Document(_) => ErrorReason::BadCharter,
        BadCharter::Unreadable(_) => ErrorReason::UnreadableCharter,
        BadCharter::UnknownPrevious(_) => ErrorReason::UnknownPrevious,
        BadCharter::NotASuccessor(_) => ErrorReason::NotASuccessor,
        BadCharter::Unsigned(_) => ErrorReason::Unsigned,
        BadCharter::TooMany { .. } => ErrorReason::TooMany,
    };
    refusal(reason, error)
}

/// Refuses an erasure that would make flags count again, or for more.
pub(super) async fn check_revives_nothing(context: &ReadContext, erase: &Erase) -> Result<()> {
    let erase = erase.clone();
    let revived = read_store(context, move |context| {
        flags_revived_by(
            &context.store,
            &context.charters.now(),
            &erase,
            context.me,
            context.now(),
        )
    })
    .await?;
    if revived.is_empty() {
        return Ok(());
    }

    let mut named: Vec<_> = revived
        .iter()
        .take(REVIVED_LISTED)
        .map(ToString::to_string)
        .collect();
    if revived.len() > REVIVED_LISTED {
        named.push(format!("and {} more", revived.len() - REVIVED_LISTED));
    }
    let message = format!(
        "this erasure would make flags count again, or for more: {}. Erase those first, in this \
         order. It is also enough to withdraw replaced flags with cause ERROR, or to close an \
         open dispute. To remove the effect of a false cure or dispute, use the ground ERROR",
        named.join(", ")
    );
    Err(refusal(ErrorReason::RevivesFlags, message))
}

impl GovernanceService {
    fn charters_from(&self, version: u32) -> Result<Vec<v1::SignedCharter>, LedgerError> {
        let charters = self.charters.now();
        let first = SignedCharter {
            document: charters.chain()[0].text.clone(),
            signatures: Vec::new(),
        };
        let later = signed_charters(&self.store, version.max(2))?;
        let all = (version <= 1).then_some(first).into_iter().chain(later);
        let named = all.filter_map(|signed| {
            let charter = charters
                .known()
                .find(|charter| charter.text == signed.document)?;
            Some(v1::SignedCharter {
                signatures: signed.signatures.iter().map(Into::into).collect(),
                document: signed.document.into_bytes(),
                version: charter.version,
                hash: charter.id().to_vec(),
                holds: charters
                    .chain()
                    .iter()
                    .any(|held| held.id() == charter.id()),
            })
        });
        Ok(named.collect())
    }

    /// A page of held records. Those with the sequence number `described` are also described.
    fn held(
        &self,
        member: Option<MemberId>,
        after: Option<(FeedId, u64)>,
        limit: usize,
        described: u64,
    ) -> Result<v1::ListHeldResponse, LedgerError> {
        let charters = self.charters.now();
        let mut listed = v1::ListHeldResponse::default();
        let feeds = charters.newest().feeds().filter(|feed| {
            member.is_none_or(|only| only == feed.member)
                && after.is_none_or(|(last, _)| *feed >= last)
                && charters.longest_reach(*feed).is_some()
        });

        for feed in feeds {
            let head = last_sequence(&self.store, feed)?;

            let next = after
                .filter(|(last, _)| *last == feed)
                .map(|(_, sequence)| sequence - 1);
            let mut last = next.unwrap_or(head).min(head);
            while let Some((sequence, row)) = latest_held(&self.store, feed, last)? {
                last = sequence - 1;
                if listed.records.len() == limit {
                    listed.more = true;
                    let last = listed.records.last();
                    let last = last.map(|it| format!("{}/{}/{}", it.member, it.feed, it.sequence));
                    listed.next_page_token = last.unwrap_or_default();
                    return Ok(listed);
                }
                let record = row.verified()?;
                let mut held = self.held_record(feed, sequence, &record)?;
                if sequence == described {
                    self.describe_held(&record, &mut held)?;
                }
                listed.records.push(held);
            }
        }
        Ok(listed)
    }

    fn held_record(
        &self,
        feed: FeedId,
        sequence: u64,
        record: &VerifiedRecord,
    ) -> Result<v1::HeldRecord, LedgerError> {
        let header = record.header();
        let from = index_key(feed, sequence);
        let to = index_key(feed, sequence + 1);
        let releases = self.store.range(Column::Releases, &from, &to, usize::MAX)?;
        let released_by: BTreeSet<_> = releases
            .iter()
            .filter_map(|(_, value)| StatementRow::from_bytes(Column::Releases, value).ok())
            .map(|release| release.position.member.to_string())
            .collect();

        Ok(v1::HeldRecord {
            member: feed.member.to_string(),
            feed: feed.number.0,
            sequence,
            flags: header.flags,
            released_by: released_by.into_iter().collect(),
            needed: self.charters.now().policy_at(header.time).release_k,
            ..Default::default()
        })
    }

    /// Counts a held record's flags by reason, and the customers that they are about.
    fn describe_held(
        &self,
        record: &VerifiedRecord,
        held: &mut v1::HeldRecord,
    ) -> Result<(), LedgerError> {
        let mut customers = BTreeSet::new();
        for (_, _, statement) in
            record.statements(self.charters.now().rules_at(record.header().time))
        {
            if let Ok(Statement::Flag(flag)) = statement {
                *held.reasons.entry(flag.reason.to_string()).or_default() += 1;
                customers.extend(self.references(flag.subject)?);
            }
        }
        held.customers = saturated(customers.len());
        Ok(())
    }

    fn forks(&self) -> Result<Vec<v1::Fork>, LedgerError> {
        let mut forks = Vec::new();
        for (key, value) in self.store.all(Column::Forks)? {
            let (Some(feed), Some(sequence)) = (feed_of_key(&key), sequence_of_key(&key)) else {
                continue;
            };
            let head = row::<HeadRow>(&self.store, &feed_key(feed))?;
            forks.push(v1::Fork {
                member: feed.member.to_string(),
                feed: feed.number.0,
                sequence,
                void_from: head.and_then(|head| head.void_from).unwrap_or(0),
                proof: decode_row::<ForkRow>(&value)?.proof,
            });
        }
        Ok(forks)
    }
}
