//! `interlock charter init`.

use std::path::PathBuf;

use clap::Args;
use interlock_admin::charter::{
    FirstCharter, MemberLine, check_first_policy, read_key_check, warn_founders,
};
use interlock_admin::clock::now;
use interlock_admin::exit::Exit;
use interlock_admin::file::read_policy_text;
use interlock_admin::manual;
use interlock_admin::public_key::check_new_keys;
use interlock_admin::secret::{read_secret, write_public};
use interlock_admin::wording::quoted;
use interlock_node::CounterKey;
use interlock_record::Span;
use interlock_rules::charter::{Charter, CounterTerms};
use serde::Serialize;

use crate::exit::say;
use crate::output::Output;

/// Create a consortium's first charter: its members, their quotas and the policy.
///
/// The charter's hash is the consortium's id, so every member needs an identical copy. Members of
/// one group (affiliated companies) count as one witness; a member without a group forms its own.
/// Only members with a governance key can sign later versions: if too few have one, the charter can
/// never be changed.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter init --name north --policy policy.toml --pepper acme/pepper.key \\
      --counter-key acme/counter.key --out acme/charter.json \\
      --member-file acme.member bolt.member coin.member")]
pub(crate) struct Init {
    /// The consortium's name.
    #[arg(long)]
    name: String,
    /// The policy that all members use. It can have activity rules only with --counter-key.
    #[arg(long, value_name = "FILE")]
    policy: PathBuf,
    /// The consortium's pepper; the charter contains only its hash.
    #[arg(long, value_name = "FILE")]
    pepper: PathBuf,
    /// Make all members use the counter with this key from the start. The charter contains only its
    /// check value.
    #[arg(long, value_name = "FILE")]
    counter_key: Option<PathBuf>,
    /// A member: ID=HOST:PORT=PUBLICKEY, followed by any of these, separated by commas:
    /// group=GROUP, name=NAME, contact=TEXT, `borrower_contact=TEXT`, quota=FLAGS/WINDOW or
    /// quota=none (default: 500/1h), governance=KEY, recovery=KEY; may be repeated.
    #[arg(
        long = "member",
        value_name = "MEMBER",
        required_unless_present = "member_files"
    )]
    members: Vec<MemberLine>,
    /// Members, each as the .member file that its `interlock init` wrote.
    #[arg(long = "member-file", value_name = "FILE", num_args = 1..)]
    member_files: Vec<PathBuf>,
    /// How many groups must sign a new version. Default: two thirds, rounded up.
    #[arg(long, value_name = "GROUPS")]
    quorum: Option<u32>,
    /// How many groups must accept a held record before its flags count.
    #[arg(long, value_name = "GROUPS")]
    release_k: Option<u32>,
    /// How far a record's timestamp may be ahead of a node's clock.
    #[arg(long, value_name = "DURATION")]
    max_clock_skew: Option<Span>,
    /// Output file; must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Serialize)]
struct Written {
    file: PathBuf,
    consortium: String,
    members: usize,
}

impl Init {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let out = self.out.clone();
        let charter = self.charter()?;
        check_new_keys(&charter, None)?;
        write_public(&out, &charter.text)?;
        warn_founders(&charter, say);
        output.result_as(
            &Written {
                file: out.clone(),
                consortium: charter.id().to_string(),
                members: charter.members.len(),
            },
            charter.id(),
        )?;
        if charter.counter.is_some() {
            output.next_step(&format!(
                "send {} to every member, and compare this hash with theirs (interlock charter show FILE)",
                quoted(&out)
            ))?;
            output.next_step(&format!(
                "send it to the counter's operator, who runs `interlock counter init`: see {}",
                manual::COUNTER_SETUP
            ))?;
            output.next_step(
                "pass the operator's table to `interlock join --counter-table FILE`, and start your node, so that the others can do the same",
            )?;
        } else {
            output.hint(&format!(
                "this charter names no counter, so members share flags, but no applications or loans. For the recommended set-up, see {}",
                manual::PRODUCTION
            ))?;
        }
        Ok(Exit::Done)
    }

    fn charter(self) -> anyhow::Result<Charter> {
        let policy_file = self.policy.display().to_string();
        let policy = read_policy_text(&self.policy)?;
        check_first_policy((&policy_file, &policy), self.counter_key.is_some())?;
        let pepper = read_secret(&self.pepper)?;

        let key_check = self
            .counter_key
            .as_deref()
            .map(read_key_check)
            .transpose()?;
        if key_check == Some(CounterKey::new(&pepper).check()) {
            say(
                "warning: --pepper and --counter-key are the same secret. Generate a separate key with `interlock counter key`",
            );
        }
        let counter = key_check.map(|key_check| CounterTerms {
            key_check,
            from: now(),
        });

        let mut members = self.members;
        for file in &self.member_files {
            members.push(MemberLine::read(file)?);
        }

        FirstCharter {
            name: self.name,
            counter,
            members,
            quorum: self.quorum,
            release_k: self.release_k,
            max_clock_skew: self.max_clock_skew,
        }
        .with_policy(&policy, &pepper)
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use interlock_admin::secret::{Secret, new_secret, write_secret};
    use interlock_record::SigningKey;
    use interlock_rules::charter::NEWEST_CHARTER_RULES;

    use super::*;
    use interlock_admin::samples;

    const POLICY: &str = "version = 1\n[reason.OVERDUE]\npoints = { LOW = 1, MEDIUM = 2, HIGH = 3, CRITICAL = 4 }\nmax_life = \"180d\"\nceiling = \"LOCK\"\n[[measure.LOCK.rule]]\npoints = 3\nissuers = 2\n";

    fn init(dir: &std::path::Path, policy: &str, members: &[&str]) -> anyhow::Result<Charter> {
        let (policy_file, pepper) = (dir.join("policy.toml"), dir.join("pepper"));
        fs::write(&policy_file, policy)?;
        if !pepper.exists() {
            write_secret(&pepper, &new_secret()?)?;
        }
        let member = |(seed, member): (u8, &&str)| {
            let key = SigningKey::from_seed([seed; 32]).public();
            member
                .replace('K', &key.to_string())
                .parse()
                .expect("a member")
        };
        Init {
            name: "north".to_owned(),
            policy: policy_file,
            pepper,
            counter_key: Some(dir.join("counter.key")).filter(|it| it.exists()),
            members: (1..).zip(members).map(member).collect(),
            member_files: Vec::new(),
            quorum: None,
            release_k: Some(1),
            max_clock_skew: None,
            out: dir.join("charter.toml"),
        }
        .charter()
    }

    #[test]
    fn what_is_written_is_a_charter() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let members = ["a=h:1=K,group=g,quota=5/1h", "b=h:2=K,group=g", "c=h:3=K"];
        let policy = samples::flags_only(samples::CAUTIOUS);
        let charter = init(dir.path(), &policy, &members).expect("all is well");
        assert_eq!((charter.members.len(), charter.release_k), (3, 1));
        assert_eq!(charter.rules, NEWEST_CHARTER_RULES);
        let again = init(dir.path(), &policy, &members).expect("all is well");
        assert_ne!(
            charter.id(),
            again.id(),
            "two consortia with the same members have ids of their own"
        );
    }

    #[test]
    fn a_first_charter_can_name_the_counter() {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let key = dir.path().join("counter.key");
        write_secret(&key, &Secret::new([7; 32])).expect("the directory is writable");
        let policy = samples::CAUTIOUS;
        let charter = init(dir.path(), policy, &["a=h:1=K"]).expect("a valid policy");
        assert_eq!(
            charter.counter.map(|it| it.key_check),
            read_key_check(&key).ok()
        );
    }

    #[test]
    fn a_mistake_in_the_policy_is_shown_in_its_own_file() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let policy = POLICY.replace("points = 3", "points = -3");
        let error = init(dir.path(), &policy, &["a=h:1=K"]).expect_err("a wrong policy");
        assert!(
            format!("{error:#}").contains("policy.toml:7: "),
            "{error:#}"
        );
    }
}
