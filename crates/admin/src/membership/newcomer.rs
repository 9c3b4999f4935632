//! A member on its way into a consortium: what its machine has, and what the other members tell it.

use std::path::Path;
use std::sync::Arc;

use anyhow::Result;
use interlock_node::Config;
use interlock_node::config::PepperFiles;
use interlock_node::peers::joining::{JoinResponse, NoAnswer, ask_members};
use interlock_node_transport::connection::Tcp;
use interlock_record::{FeedId, Signer};
use interlock_rules::charter::SignedCharter;
use itertools::Itertools as _;

use super::files::NodeFiles;
use super::level::level;
use super::received::{keep_peppers, secrets};
use super::request::JoinRequest;
use super::step::Step;
use crate::chain::{Chain, CharterFile, write_charters};
use crate::charter::{must_sign_beside, with_member};
use crate::config_edit::replace_owned_like;
use crate::exit::{Failure, bad_input};
use crate::fetch::counter_key::{fetch_counter_key, key_file};
use crate::manual;
use crate::secret::{read_public_half, write_secret};
use crate::times::LocalTime;
use crate::wording::{Say, Word, printable, quoted};

/// What the machine of the member has.
pub struct Newcomer<'a> {
    files: &'a NodeFiles,
    config: Config,
    /// The charter versions that are known here.
    known: Chain,
    feed: FeedId,
}

impl<'a> Newcomer<'a> {
    /// Reads the node's configuration and charter.
    ///
    /// # Errors
    /// When either is missing or invalid.
    pub fn read(files: &'a NodeFiles) -> Result<Self> {
        let config = Config::load(&files.config()).map_err(bad_input)?;
        let feed = FeedId::new(config.member, config.feed);
        if matches!(config.charter.try_exists(), Ok(false)) {
            let file = config.charter.display();
            let why = format!(
                "{file} is missing: save the consortium's charter there, and run this again"
            );
            return Err(Failure::bad_input(why).into());
        }
        let known = read_chain(&config.charter)?;
        Ok(Self {
            files,
            config,
            known,
            feed,
        })
    }

    /// Whether nothing has to be fetched any more.
    fn has_all(&self) -> bool {
        match &self.config.pepper {
            PepperFiles::One(pepper) => {
                self.known.charters.feed(self.feed).is_some() && pepper.exists()
            }
            PepperFiles::Epochs(_) => true,
        }
    }

    /// What proves to the other members who this is; none: they need not be asked.
    /// Call it outside the runtime, or Ctrl-C does not work at a passphrase prompt.
    ///
    /// # Errors
    /// When the feed key is lost, cannot be opened, or is not the one in the charter.
    pub fn signer(&self) -> Result<Option<Arc<dyn Signer>>> {
        if self.has_all() {
            return Ok(None);
        }
        self.check_key()?;
        self.config.joining_signer().map(Some).map_err(bad_input)
    }

    /// Takes the next step that can be taken; else says what is missing.
    ///
    /// # Errors
    /// When a member sends something invalid, or a file cannot be used.
    pub async fn next(
        self,
        signer: Option<Arc<dyn Signer>>,
        say: Say,
        word: Word,
    ) -> Result<Result<Step, String>> {
        let member = self.feed.member.to_string();
        let pepper = match &self.config.pepper {
            PepperFiles::One(pepper) if !self.has_all() => pepper,
            _ => return self.running(member, word).await.map(Ok),
        };
        let Some(signer) = signer else {
            return Ok(Err(format!(
                "{} has gone: run this again",
                pepper.display()
            )));
        };

        let public = signer.public();
        // During a rotation, some members lack the newest pepper.
        let is_enough = |response: &JoinResponse| {
            pepper.exists()
                || matches!(
                    self.chain_in(response)
                        .and_then(|chain| secrets(response, &chain)),
                    Ok(Some(_))
                )
        };
        let (mut responses, failed) = ask_members(
            self.known.charters.clone(),
            self.feed,
            signer.clone(),
            Tcp,
            is_enough,
        )
        .await?;
        let Some(welcome) = responses.pop() else {
            return Ok(Err(self.not_yet(&member, &failed)));
        };

        let from = welcome.from;
        let chain = self.chain_in(&welcome)?;
        let feed_in_charter = chain.charters.feed(self.feed);
        if feed_in_charter.is_none_or(|named| named.key != public) {
            return Ok(Err(format!(
                "{from} does not know yet that {member} is a member"
            )));
        }

        // An earlier run, or the operator, may have put it there.
        if !pepper.exists() {
            let Some(peppers) = secrets(&welcome, &chain)? else {
                return Ok(Err(
                    "no member that answers has the newest pepper yet".to_owned()
                ));
            };
            keep_peppers(self.files, pepper, &peppers)?;
        }

        replace_owned_like(&self.config.charter, &self.files.config(), |path| {
            write_charters(path, &chain.signed)
        })?;
        let key_file = key_file(&self.config, &self.files.config());
        if !key_file.exists()
            && let Some(key) = fetch_counter_key(&self.config, &chain.charters, signer, say).await?
        {
            replace_owned_like(&key_file, &self.files.config(), |path| {
                write_secret(path, &key)
            })?;
        }

        // The node may run already, where only the pepper was lost.
        let here = Self {
            known: chain,
            ..self
        };
        let mut step = here.running(member, word).await?;
        if let Step::Joined { is_new, .. } = &mut step {
            *is_new = true;
        }
        Ok(Ok(step))
    }

    /// Says what the node still needs for the charter's counter.
    pub fn warn_of_counter(&self, say: Say) {
        let Some(terms) = self.known.charters.counter() else {
            return;
        };
        let config = self.files.config();
        if !key_file(&self.config, &config).exists() {
            say(&format!(
                "warning: the counter key is missing. Run: interlock key fetch-counter-key --config {}",
                quoted(&config)
            ));
        }
        if self.config.counter.is_none() {
            say(&format!(
                "warning: the consortium uses a counter from {} on, and the node refuses application checks without its operator's table. Run: {} --counter-table FILE",
                LocalTime(terms.from),
                self.files.join_command()
            ));
        }
    }

    /// Verifies the versions that a member has sent.
    fn chain_in(&self, response: &JoinResponse) -> Result<Chain> {
        let mut signed = vec![self.known.signed[0].clone()];
        signed.extend(response.charters.iter().cloned());
        Chain::verify(response.from.as_str(), signed)
    }

    /// How the node of a member does, if it runs.
    async fn running(&self, member: String, word: Word) -> Result<Step> {
        let charter = self.known.charters.newest();
        let address = charter
            .members
            .get(&self.feed.member)
            .map(|member| member.address.as_str());
        if let Some(level) =
            level(&self.config, self.files, address.unwrap_or_default(), word).await?
        {
            return Ok(Step::Running { member, level });
        }
        // The node would not start without it.
        self.check_key()?;
        let files = self.files.clone();
        Ok(Step::Joined {
            member,
            config: files.config(),
            is_new: false,
            files,
        })
    }

    /// Whether the feed's key is here, and is the one that the charter names.
    fn check_key(&self) -> Result<()> {
        let Some(path) = &self.config.feed_key else {
            return Ok(());
        };

        let name = path.display();
        let feed = self.feed;
        let named = self.known.charters.feed(feed);
        if path.exists() {
            let has = read_public_half(path, self.config.secret_access())?;
            if named.is_none_or(|named| named.key == has) {
                return Ok(());
            }
            let error = format!("{name} is not the key that the charter names for feed {feed}");
            return Err(Failure::bad_input(error).into());
        }

        let member = feed.member;
        let Some(named) = self.known.charters.newest().members.get(&member) else {
            return Err(Failure::bad_input(format!(
                "the feed key {name} is lost. No charter names it yet: remove {} and join again",
                self.files.directory.display()
            ))
            .into());
        };
        let next = named
            .feeds
            .keys()
            .map(|number| number.0)
            .max()
            .unwrap_or_default()
            + 1;
        Err(Failure::bad_input(format!(
            "the feed key {name} is lost, and cannot be made again. If there is a copy, put it there. Else {member} needs a new feed: interlock key generate --out NEW makes a key, a member runs interlock charter propose --retire {feed} --add-feed {member}/{next}=KEY, and {member} sets feed = {next}, feed_key and another last_signed in {}. See {}",
            self.files.config().display(),
            manual::LOST_FEED_KEY
        ))
        .into())
    }

    /// Why no member has answered, and who has to do what.
    fn not_yet(&self, member: &str, failed: &[NoAnswer]) -> String {
        let refused = failed
            .iter()
            .filter(|it| it.is_refusal)
            .map(|it| it.member)
            .join(", ");
        if refused.is_empty() {
            let mut reasons = failed
                .iter()
                .map(|it| format!("{}: {}", it.member, printable(&it.why)));
            return format!("no member answers ({})", reasons.join("; "));
        }
        let request = self.files.request(member);
        let next = JoinRequest::read(&request, None)
            .and_then(|request| with_member(self.known.charters.newest(), &request.member));
        let others = next
            .ok()
            .and_then(|next| must_sign_beside(&next, self.feed.member));
        let signs = others.map_or_default(|others| {
            let sign = self.files.sign_command(member);
            format!(" ({member} too, unless there are more members by now than {others}: {sign})")
        });
        format!(
            "{member} is no member yet for {refused}: somebody proposes it (interlock charter propose --join {member}.join), a quorum signs{signs}, and one applies the version"
        )
    }
}

/// Every version that a file has, from the first on.
///
/// # Errors
/// When it is no valid chain, and no first version.
pub fn read_chain(file: &Path) -> Result<Chain> {
    match CharterFile::read(file)? {
        CharterFile::Chain(chain) => Ok(chain),
        CharterFile::Document(first) if first.version == 1 => {
            let first = SignedCharter {
                document: first.text,
                signatures: Vec::new(),
            };
            Chain::verify(&file.display().to_string(), vec![first])
        }
        CharterFile::Document(_) => Err(Failure::bad_input(format!(
            "{}: expected what `interlock charter export` writes, got a single later version",
            file.display()
        ))
        .into()),
    }
}
