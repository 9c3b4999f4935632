//! Drafting and signing charter versions, and adopting them from files.

use interlock_rules::charter::{Charter, CharterSignature};
use interlock_wire::v1;

use super::{Cluster, LENDERS, Lender, timestamp};
use crate::support::governed::{alike, all_at};

/// A number that no key rotation reaches.
const TRUSTEE_FEED: u32 = 99;

/// A version that has been drafted.
#[derive(Clone)]
pub(crate) struct Proposal {
    pub(crate) proposer: Lender,
    pub(crate) document: Vec<u8>,
    pub(crate) hash: Vec<u8>,
    file: String,
}

impl Cluster<'_> {
    /// Distributes a new pepper, which takes effect when the clocks next move.
    pub(in super::super) async fn rotate_pepper(&mut self) {
        self.newest_epoch += 1;
        let file = format!("pepper.{}", self.newest_epoch);
        self.write_pepper(&file);
        self.restart(&LENDERS, 1).await;
        self.amend(&format!("--pepper {file}")).await;
    }

    pub(in super::super) async fn switch_to_rules_3(&mut self, policy: String) {
        self.write("policy.toml", policy);
        self.amend("--rules 3 --policy policy.toml").await;
    }

    /// Starts a counter, and votes for it and for this policy. Both start when the clocks next move.
    pub(in super::super) async fn vote_for_counter(&mut self, policy: String) {
        self.add_counter().await;
        self.restart(&LENDERS, 1).await;
        self.write("policy.toml", policy);
        let from = timestamp(self.now + 1);
        let counter = format!("--counter-key counter.key --counter-from {from}");
        self.amend(&format!("--rules 4 --policy policy.toml {counter}"))
            .await;
    }

    /// Drafts a version that takes effect a second after `due`.
    pub(in super::super) fn propose(&self, proposer: Lender, change: &str, due: i64) -> Proposal {
        let file = format!("charter.{}.{}", self.charter_version + 1, self.now);
        let from = timestamp(due + 1);
        let command = format!("charter propose {change} --effective-from {from} --out {file}");
        self.run(proposer, None, &command)
            .expect("the change is valid");
        let charter = Charter::parse(&file, &self.read(&file)).expect("the draft is a charter");
        let hash = charter.id().0.to_vec();
        Proposal {
            proposer,
            document: charter.text.into_bytes(),
            hash,
            file,
        }
    }

    pub(in super::super) fn signature(&self, of: &Proposal, by: Lender) -> v1::CharterSignature {
        let text = self.read(&self.sign(&of.file, by));
        let signature: CharterSignature =
            serde_json::from_str(&text).expect("the file is a signature");
        v1::CharterSignature::from(&signature)
    }

    pub(in super::super) async fn await_next_version(&mut self) {
        self.charter_version += 1;
        all_at(&self.nodes.each_ref(), self.charter_version).await;
    }

    /// Drafts the removal of a lender, with the proposer as its trustee.
    pub(in super::super) fn propose_removal(&self, proposer: Lender, lender: Lender) -> Proposal {
        let (name, key) = (lender.name(), self.operate("key generate --out trustee"));
        let trustee = format!("{name}/{TRUSTEE_FEED}={}:{key}", proposer.name());
        self.propose(
            proposer,
            &format!("--remove {name} --trustee {trustee}"),
            self.now,
        )
    }

    /// Replaces a removed lender's node with its trustee's, which starts with an empty store.
    pub(in super::super) async fn install_trustee(&mut self, lender: Lender) {
        self.operate("charter export --out chain.json");
        self.kill(lender);
        let home = &self.nodes[lender as usize].home;
        std::fs::remove_dir_all(home).expect("the directory exists");
        std::fs::rename(self.dir.path().join("trustee"), home).expect("the trustee has a key");
        let settings =
            format!("charter = '../chain.json'\nfeed = {TRUSTEE_FEED}\nfeed_key = 'feed.key'\n");
        self.write(&format!("{}/node.toml", lender.name()), settings);
        self.start_nodes(&[lender], 1).await;
        self.nodes[lender as usize].signs().await;
        alike(&self.nodes.each_ref()).await;
    }

    pub(super) async fn amend(&mut self, change: &str) {
        let proposal = self.propose(Lender::Acme, change, self.now);
        self.adopt(&proposal.file).await;
    }

    /// Signs and applies the next charter version.
    pub(super) async fn adopt(&mut self, file: &str) {
        let [one, other] = [Lender::Acme, Lender::Bolt].map(|it| self.sign(file, it));
        self.operate(&format!(
            "charter apply {file} --signature {one} --signature {other}"
        ));
        self.await_next_version().await;
    }

    /// Returns the file with the signature.
    fn sign(&self, file: &str, lender: Lender) -> String {
        let name = lender.name();
        let signature = format!("{file}.{name}");
        if !self.dir.path().join(&signature).exists() {
            let signer = format!("--member {name} --key governance/{name}/governance.key");
            self.operate(&format!("charter sign {file} {signer} --out {signature}"));
        }
        signature
    }

    fn read(&self, file: &str) -> String {
        std::fs::read_to_string(self.dir.path().join(file)).expect("the file was written")
    }
}
