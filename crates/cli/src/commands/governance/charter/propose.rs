//! `interlock charter propose`.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::Result;
use clap::Args;
use interlock_admin::chain::{Chain, CharterFile};
use interlock_admin::charter::{
    MemberLine, NewerRules, NextDocument, RulesSupport, check_next_policy, inline, last_head,
    last_item, note_default_date, note_departure, quota_item, replaced_by, schedule,
    warn_of_early_pepper, warn_of_other_versions, warn_of_policy, with_hints,
};
use interlock_admin::clock::now;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::read_policy_text;
use interlock_admin::membership::JoinRequest;
use interlock_admin::public_key::check_new_keys;
use interlock_admin::secret::{read_secret, write_public};
use interlock_admin::times::Moment;
use interlock_record::{FeedId, MemberId, Pepper, PublicKey};
use interlock_rules::charter::{Charter, Charters, LastHead, Status};
use interlock_rules::policy::Policy;
use interlock_wire::v1;
use toml_edit::{Array, Item, value};

use super::changes::{
    FeedAllowance, FeedQuota, LimitChange, NewFeed, Of, Retirement, Trusteeship, of_key, of_text,
};
use super::counter::CounterChanges;
use super::exceptions::OutdatedArgs;
use super::proposed::Proposed;
use super::publish::publish;
use crate::client::NodeArgs;
use crate::exit::say;
use crate::output::Output;
use crate::times::{self, TypedTime};

/// Draft the next charter version for the members to review and sign.
///
/// Starts from the newest version, taken from the node or --base, and applies the requested
/// changes. With no changes, it writes a draft for manual editing. The file must not change once
/// anyone has signed it. A retired feed ends at the head known to the node, unless you specify its
/// last record. To replace a key that is still in use, run `interlock key rotate` instead.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter propose --policy policy-2.toml --effective-from +48h --publish
  interlock charter propose --retire acme/1 --add-feed acme/2=$(cat new/feed.pub) --out v3.toml
  interlock charter propose --base chain.json --allow acme/1=20000:+1h:+25h --out v4.toml
  interlock charter propose --rules 4 --effective-from +24h --out v5.toml")]
pub(crate) struct Propose {
    /// The charter or chain to start from. Default: the node's.
    #[arg(long = "base", value_name = "FILE")]
    from: Option<PathBuf>,
    /// The record time at which the policy and limits take effect: a future time such as +24h,
    /// 2026-12-24 or "2026-12-24 18:30". Allow time for signing, and for the version to reach every
    /// member. Default: +1h, or just after the previous version if that takes effect later.
    #[arg(long, value_name = "TIME", value_parser = times::from_then)]
    effective_from: Option<TypedTime>,
    #[command(flatten)]
    members: MemberChanges,
    #[command(flatten)]
    counter: CounterChanges,
    #[command(flatten)]
    common: CommonChanges,
    #[command(flatten)]
    outdated: OutdatedArgs,
    /// Resolve a charter conflict: discard all conflicting versions. Repeat those of their changes
    /// that you want to keep.
    #[arg(long)]
    resolves: bool,
    /// Correct a pending version: take effect at its date, or at an earlier --effective-from, so
    /// that its policy and limits never apply. Requires rules 4.
    #[arg(long)]
    supersede: bool,
    /// Send the draft to all members, and collect their signatures at this node.
    #[arg(long)]
    publish: bool,
    /// Output file; must not exist. Required without --publish.
    #[arg(long, value_name = "FILE", required_unless_present = "publish")]
    out: Option<PathBuf>,
    #[command(flatten)]
    node: NodeArgs,
}

/// Changes of members and feeds. All may be repeated.
#[derive(Debug, Args)]
#[command(next_help_heading = "Members and feeds (may be repeated)")]
struct MemberChanges {
    /// Add a member, in the format of `charter init`.
    #[arg(long, value_name = "MEMBER")]
    add_member: Vec<MemberLine>,
    /// Add members from their `interlock join` requests. Verify each fingerprint with its member.
    #[arg(long, value_name = "FILE", num_args = 1..)]
    join: Vec<PathBuf>,
    /// Add a feed: MEMBER/FEED=KEY, optionally followed by ,quota=FLAGS/WINDOW or ,quota=none.
    /// Default: 500/1h.
    #[arg(long, value_name = "FEED")]
    add_feed: Vec<NewFeed>,
    /// Retire a feed: MEMBER/FEED, optionally followed by =SEQUENCE:RECORD-ID of the last valid
    /// record (=0 for none).
    #[arg(long, value_name = "FEED")]
    retire: Vec<Retirement>,
    /// Suspend a member and retire its feeds. Undo with --reinstate and --add-feed.
    #[arg(long, value_name = "MEMBER")]
    suspend: Vec<MemberId>,
    /// Remove a member permanently and retire its feeds. Its flags go on counting.
    #[arg(long, value_name = "MEMBER")]
    remove: Vec<MemberId>,
    /// Reinstate a suspended member.
    #[arg(long, value_name = "MEMBER")]
    reinstate: Vec<MemberId>,
    /// Let a trustee sign for a former member: GONE/FEED=TRUSTEE:KEY.
    #[arg(long, value_name = "FEED")]
    trustee: Vec<Trusteeship>,
    /// Change a quota: MEMBER/FEED=FLAGS/WINDOW, or =none.
    #[arg(long)]
    quota: Vec<FeedQuota>,
    /// Grant a one-time allowance on top of the quota: MEMBER/FEED=FLAGS:FROM:UNTIL, where FROM and
    /// UNTIL are times or +DURATION.
    #[arg(long, value_name = "ALLOWANCE")]
    allow: Vec<FeedAllowance>,
    /// Change a member's group: MEMBER=GROUP.
    #[arg(long, value_parser = of_text)]
    group: Vec<Of<String>>,
    /// Change a member's address: MEMBER=HOST:PORT.
    #[arg(long = "address", value_name = "ADDRESS", value_parser = of_text)]
    member_address: Vec<Of<String>>,
    /// Set the contact that all members' notices give to borrowers: MEMBER=TEXT. Requires rules 3.
    #[arg(long, value_name = "CONTACT", value_parser = of_text)]
    borrower_contact: Vec<Of<String>>,
    /// Replace a governance key: MEMBER=KEY.
    #[arg(long, value_name = "KEY", value_parser = of_key)]
    governance_key: Vec<Of<PublicKey>>,
    /// Replace a recovery key: MEMBER=KEY.
    #[arg(long, value_name = "KEY", value_parser = of_key)]
    recovery_key: Vec<Of<PublicKey>>,
}

/// Changes of what holds for all.
#[derive(Debug, Args)]
#[command(next_help_heading = "Consortium-wide settings")]
struct CommonChanges {
    /// Raise the version of the rules for interpreting statements. Every member's node must support
    /// it: see `node peers`.
    #[arg(long, value_name = "VERSION")]
    rules: Option<u32>,
    /// Replace the policy.
    #[arg(long, value_name = "FILE")]
    policy: Option<PathBuf>,
    /// Change a limit: `max_clock_skew`, `min_keep`, `retention` (durations), `statements_a_day`,
    /// `disputes_a_day` (counts); may be repeated.
    #[arg(long, value_name = "KEY=VALUE")]
    limit: Vec<LimitChange>,
    /// A new pepper for the next epoch. Add --effective-from +14d, so that all can install it.
    #[arg(long, value_name = "FILE")]
    pepper: Option<PathBuf>,
    /// How many groups must sign a new version.
    #[arg(long, value_name = "GROUPS")]
    quorum: Option<u32>,
    /// How many groups must accept a held record before its flags count.
    #[arg(long, value_name = "GROUPS")]
    release_k: Option<u32>,
}

impl Propose {
    pub(super) async fn run(self, output: &mut Output) -> Result<Exit> {
        let known = match &self.from {
            Some(file) => CharterFile::read(file)?,
            None => CharterFile::Chain(Chain::fetch(&self.node.connect().await?).await?),
        };
        let previous = known.newest().clone();
        let requests = self
            .members
            .join
            .iter()
            .map(|file| JoinRequest::read(file, known.consortium()));
        let requests = requests.collect::<Result<Vec<_>>>()?;
        let charter = self.draft(&known, &requests).await?;

        let charters = known.charters();
        let replaced = charters.map_or(&previous, |it| replaced_by(it, &charter));
        let charter = with_hints(charter, &previous, replaced)?;

        schedule::check_pepper(&known, &charter, say)?;
        warn_of_early_pepper(
            charters,
            &charter,
            self.common.pepper.as_deref(),
            &self.node.option(),
            say,
        );

        let ask = async || RulesSupport::ask(&self.node.connect().await?).await;
        let newer_rules = NewerRules::of(&previous, &charter, known.consortium(), ask).await;
        self.outdated.check(newer_rules.as_ref())?;

        let node = if self.publish {
            Some(self.node.connect().await?)
        } else {
            None
        };
        if let Some(file) = &self.out {
            write_public(file, &charter.text)?;
        }
        self.warn(&known, &charter);

        let mut proposed = Proposed::new(&previous, &charter, newer_rules);
        for request in &requests {
            proposed
                .joining
                .insert(request.member.id, request.fingerprint()?);
        }
        if let Some(node) = &node {
            let published = publish(node, &self.node, &previous, &charter).await;
            proposed.published = Some(published.map_err(|error| match &self.out {
                Some(file) => {
                    error.context(format!("wrote {}, but cannot publish it", file.display()))
                }
                None => error,
            })?);
        }

        output.finish(&Proposed {
            file: self.out,
            ..proposed
        })
    }

    /// The next version, with the requested changes and these new members.
    async fn draft(&self, known: &CharterFile, requests: &[JoinRequest]) -> Result<Charter> {
        let previous = known.newest();
        let mut next = NextDocument::after(previous)?;

        let asked_from = self.optional_moment(self.effective_from).await?;
        let counter_from = self.optional_moment(self.counter.counter_from).await?;
        let issued_at = now();
        let rules = self.common.rules.unwrap_or(previous.rules);
        let effective_from = if self.supersede {
            schedule::superseding(asked_from, known, rules, issued_at)?
        } else {
            schedule::choose(asked_from, previous, issued_at, say)?
        };
        next.set_dates(issued_at, effective_from);
        if self.resolves {
            next.set("resolves", rivals(known)?);
        }

        let ends = self.ends(previous).await?;
        for request in requests {
            next.add_member(&request.member)?;
        }
        self.members.apply(&mut next, &ends)?;
        for allowance in &self.members.allow {
            let item = self.allowance_item(allowance).await?;
            next.set_feed(allowance.feed, "allowance", Some(item))?;
        }
        self.common.apply(known, &mut next)?;
        self.counter
            .apply(known, counter_from, issued_at, &mut next)?;

        let charter = next.parse()?;
        charter.may_follow(previous).map_err(|error| {
            Failure::bad_input(format!("the version would be refused: {error}"))
        })?;
        check_new_keys(&charter, Some(previous))?;
        check_next_policy(known, &charter)?;
        Ok(charter)
    }

    /// Reads a time in the node's time zone, or in this machine's if the command uses no node.
    async fn moment(&self, time: TypedTime) -> Result<Moment, Failure> {
        if self.from.is_some() && !self.publish && !self.node.is_named() {
            return time.without_node();
        }
        time.at(&self.node).await
    }

    async fn optional_moment(&self, time: Option<TypedTime>) -> Result<Option<Moment>, Failure> {
        match time {
            Some(time) => self.moment(time).await.map(Some),
            None => Ok(None),
        }
    }

    async fn allowance_item(&self, allowance: &FeedAllowance) -> Result<Item, Failure> {
        let flags = i64::try_from(allowance.flags)
            .map_err(|_| Failure::usage("--allow: expected fewer flags"))?;
        let from = self.moment(allowance.from).await?;
        let until = self.moment(allowance.until).await?;
        let now = now();
        Ok(inline([
            ("flags", flags.into()),
            ("from", from.from(now).to_string().into()),
            ("until", until.from(now).to_string().into()),
        ]))
    }

    fn warn(&self, known: &CharterFile, draft: &Charter) {
        warn_of_policy(draft, say);
        warn_of_other_versions(known, draft, say);
        if self.effective_from.is_some() {
            schedule::warn_if_distant(draft, say);
        } else if self.publish && !self.supersede {
            note_default_date(known.newest(), draft, say);
        }
        for member in self.members.remove.iter().chain(&self.members.suspend) {
            note_departure(*member, say);
        }
    }

    /// The last records that count of all feeds that end; those not given are asked of the node.
    async fn ends(&self, previous: &Charter) -> Result<BTreeMap<FeedId, LastHead>> {
        let mut ends = BTreeMap::new();
        let mut open = Vec::new();
        for end in &self.members.retire {
            match end.last {
                Some(last) => drop(ends.insert(end.feed, last)),
                None => open.push(end.feed),
            }
        }

        for member in self.members.suspend.iter().chain(&self.members.remove) {
            let named = previous.members.get(member).ok_or_else(|| {
                Failure::bad_input(format!("the charter does not name member {member}"))
            })?;
            let alive = named.feeds.iter().filter(|(_, feed)| feed.last.is_none());
            let feeds = alive.filter(|(_, feed)| feed.trustee.is_none());
            open.extend(feeds.map(|(number, _)| FeedId {
                member: *member,
                number: *number,
            }));
        }

        open.retain(|feed| !ends.contains_key(feed));
        if open.is_empty() {
            return Ok(ends);
        }

        let heads = self
            .node
            .connect()
            .await?
            .call(&v1::GetStatusRequest {})
            .await?
            .frontier;
        for feed in open {
            ends.insert(feed, last_head(&heads, feed));
        }
        Ok(ends)
    }
}

impl MemberChanges {
    fn apply(&self, next: &mut NextDocument, ends: &BTreeMap<FeedId, LastHead>) -> Result<()> {
        for member in &self.add_member {
            next.add_member(member)?;
        }

        for (feed, last) in ends {
            next.set_feed(*feed, "last", Some(last_item(*last)?))?;
        }
        for end in self.retire.iter().filter(|end| end.last.is_some()) {
            next.mark_deliberate_end(end.feed)?;
        }

        for (members, status) in [
            (&self.suspend, Status::Suspended),
            (&self.remove, Status::Removed),
            (&self.reinstate, Status::Active),
        ] {
            for member in members {
                next.set_member(*member, "status", status.name())?;
            }
        }

        for new in &self.add_feed {
            let mut keys = vec![("key", value(new.key.to_string()))];
            if let Some(quota) = &new.quota {
                keys.push(("quota", quota_item(quota)?));
            }
            next.add_feed(new.feed, &keys)?;
        }
        for Trusteeship { feed, trustee, key } in &self.trustee {
            let keys = [
                ("key", value(key.to_string())),
                ("trustee", value(trustee.as_str())),
            ];
            next.add_feed(*feed, &keys)?;
        }

        for FeedQuota { feed, quota } in &self.quota {
            let quota = quota.as_ref().map(quota_item).transpose()?;
            next.set_feed(*feed, "quota", quota)?;
        }

        for (key, texts) in [
            ("group", &self.group),
            ("address", &self.member_address),
            ("borrower_contact", &self.borrower_contact),
        ] {
            for text in texts {
                next.set_member(text.member, key, text.what.as_str())?;
            }
        }
        for (key, keys) in [
            ("governance_key", &self.governance_key),
            ("recovery_key", &self.recovery_key),
        ] {
            for new in keys {
                next.set_member(new.member, key, new.what.to_string())?;
            }
        }
        Ok(())
    }
}

impl CommonChanges {
    fn apply(&self, known: &CharterFile, next: &mut NextDocument) -> Result<()> {
        if let Some(file) = &self.policy {
            let text = read_policy_text(file)?;
            // Read as a policy first: its errors have the lines of its own file.
            Policy::from_toml(&file.display().to_string(), &text)?;
            next.set_policy(&text)?;
        }
        for limit in &self.limit {
            next.set_limit(&limit.key, limit.item()?)?;
        }
        if let Some(file) = &self.pepper {
            let pepper = Pepper::from_bytes(*read_secret(file)?);
            next.set(
                "pepper_epoch",
                schedule::next_pepper_epoch(known, pepper.check()),
            );
            next.set("pepper_check", pepper.check().to_string());
        }
        let numbers = [
            ("rules", self.rules),
            ("quorum", self.quorum),
            ("release_k", self.release_k),
        ];
        for (key, number) in numbers {
            if let Some(number) = number {
                next.set(key, i64::from(number));
            }
        }
        Ok(())
    }
}

/// The hashes of the versions that are in conflict.
fn rivals(known: &CharterFile) -> Result<Array, Failure> {
    let rivals = known.charters().map(Charters::next_resolves);
    let rivals = rivals.filter(|ids| !ids.is_empty()).ok_or_else(|| {
        Failure::bad_input("--resolves: there are no conflicting versions to resolve")
    })?;
    Ok(rivals.iter().map(ToString::to_string).collect())
}
