//! What follows from a version that raises `rules`: a member whose program does not know them accepts
//! no record that is made under it.

use std::collections::BTreeMap;
use std::fmt;

use interlock_client::{Client, KnownRules};
use interlock_record::{ConsortiumId, MemberId};
use interlock_rules::charter::Charter;
use interlock_wire::v1;
use itertools::Itertools as _;
use serde::Serialize;

use super::counter;
use crate::exit::Failure;
use crate::times::LocalTime;
use crate::wording::or_dash;

/// The first rules under which a device's identifier may count in small letters.
const SMALL_LETTERS_FROM: u32 = 2;

/// A version that raises `rules`, and who can follow it.
#[derive(Debug, Default, Serialize)]
pub struct NewerRules {
    from: u32,
    to: u32,
    /// From which record time they hold.
    effective_from: Option<LocalTime>,
    /// Members whose programs do not know these rules, and the newest rules that they know.
    outdated: BTreeMap<MemberId, u32>,
    /// Members of which the node has not heard since its start.
    unheard: Vec<MemberId>,
    /// Why no node could be asked; none: one has answered.
    not_asked: Option<String>,
    /// Why the counter may fail under the version.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    counter_problems: Vec<String>,
}

/// What a node knows about the programs that read the charter.
pub struct RulesSupport {
    members: KnownRules,
    status: Box<v1::GetStatusResponse>,
}

impl RulesSupport {
    /// Asks a node.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn ask(node: &Client) -> Result<Self, Failure> {
        let members = node.known_rules().await?;
        Ok(Self {
            members,
            status: Box::new(node.call(&v1::GetStatusRequest {}).await?),
        })
    }
}

impl NewerRules {
    /// Who can follow `next`, as far as a node knows; none if `next` neither raises the rules nor
    /// names a new counter key.
    pub async fn of(
        previous: &Charter,
        next: &Charter,
        consortium: Option<ConsortiumId>,
        ask: impl AsyncFnOnce() -> Result<RulesSupport, Failure>,
    ) -> Option<Self> {
        if next.rules <= previous.rules && !counter::has_new_key(previous, next) {
            return None;
        }

        let mut this = Self {
            from: previous.rules,
            to: next.rules,
            effective_from: next.effective_from.map(LocalTime),
            ..Self::default()
        };
        let mut known = BTreeMap::new();
        match ask().await {
            Err(failure) => this.not_asked = Some(failure.to_string()),
            Ok(support) if consortium.is_some_and(|id| support.members.consortium != id.0) => {
                this.not_asked = Some("the node belongs to another consortium".to_owned());
            }
            Ok(support) => {
                known = support.members.newest;
                this.counter_problems = counter::problems(next, &support.status);
            }
        }
        for member in next
            .members
            .keys()
            .filter(|member| next.has_active_feed(**member))
        {
            match known.get(member.as_str()) {
                Some(newest) if *newest >= next.rules => {}
                Some(newest) => drop(this.outdated.insert(*member, *newest)),
                None => this.unheard.push(*member),
            }
        }
        Some(this)
    }

    /// Refuses to leave members behind.
    ///
    /// # Errors
    /// When a member or the counter may not support the version.
    pub fn check(&self) -> Result<(), Failure> {
        if !self.counter_problems.is_empty() {
            return Err(Failure::bad_input(format!(
                "{}. Application checks may fail under this version: fix that first, or use --allow-outdated",
                self.counter_problems.join("; ")
            )));
        }
        if self.outdated.is_empty() && self.unheard.is_empty() {
            return Ok(());
        }
        Err(Failure::bad_input(format!(
            "rules {}: {}. Such a member accepts no record that is made under this version: upgrade its program first, or pass --allow-outdated",
            self.to,
            self.left_behind().join("; ")
        )))
    }

    /// Who cannot follow, and of whom that is not known.
    fn left_behind(&self) -> Vec<String> {
        let mut parts = Vec::new();
        if !self.outdated.is_empty() {
            let mut members = self
                .outdated
                .iter()
                .map(|(member, newest)| format!("{member} (up to {newest})"));
            parts.push(format!(
                "these members' programs do not know them: {}",
                members.join(", ")
            ));
        }
        if !self.unheard.is_empty() {
            let mut members = self.unheard.iter();
            let why = self.not_asked.as_deref();
            let why = why.unwrap_or("the node has not heard them since its start");
            parts.push(format!(
                "cannot tell whether these members support the new rules: {} ({why})",
                members.join(", ")
            ));
        }
        parts
    }
}

impl fmt::Display for NewerRules {
    /// A line for each thing that follows, and the end of the last one.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let left_behind = self.left_behind();
        if left_behind.is_empty() {
            writeln!(f, "rules {}: every member's program knows them", self.to)?;
        }
        for part in left_behind.iter().chain(&self.counter_problems) {
            writeln!(f, "rules {}: {part}", self.to)?;
        }
        if (self.from + 1..=self.to).contains(&SMALL_LETTERS_FROM) {
            writeln!(
                f,
                "devices: from {} on, an identifier that is a UUID or hexadecimal counts in small letters. If you write some in capitals, raise live flags on them again after that, and import customers with such devices again",
                or_dash(self.effective_from)
            )?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use interlock_record::{SigningKey, hex};

    use super::*;

    /// Members a, b and c.
    fn charter() -> Charter {
        let digest = hex(&[5; 32]);
        let mut text = format!(
            "format = 1\nname = \"n\"\nversion = 1\nrules = 1\nnonce = \"{digest}\"\npepper_epoch = 1\npepper_check = \"{digest}\"\n"
        );
        for (seed, id) in (1..).zip(["a", "b", "c"]) {
            let key = SigningKey::from_seed([seed; 32]).public();
            let _ = writeln!(
                text,
                "[[member]]\nid = \"{id}\"\naddress = \"h:1\"\n[[member.feed]]\nnumber = 1\nkey = \"{key}\""
            );
        }
        Charter::parse("c.toml", &(text + "[policy]\nversion = 1\n")).expect("no mistake")
    }

    /// What follows from rules 2 where a node has heard this.
    async fn raised(heard: Result<&[(&str, u32)], &str>) -> NewerRules {
        let previous = charter();
        let mut next = previous.clone();
        next.rules = 2;
        let consortium = ConsortiumId(previous.id().0);
        let ask = async || {
            let heard = heard.map_err(Failure::bad_input)?;
            let newest = heard
                .iter()
                .map(|(member, newest)| ((*member).to_owned(), *newest));
            let members = KnownRules {
                consortium: consortium.0.to_vec(),
                newest: newest.collect(),
            };
            Ok(RulesSupport {
                members,
                status: Box::default(),
            })
        };
        let raised = NewerRules::of(&previous, &next, Some(consortium), ask).await;
        raised.expect("the rules are newer")
    }

    #[tokio::test]
    async fn whoever_cannot_follow_is_named() {
        let raised = raised(Ok(&[("a", 2), ("b", 1)])).await;
        let refused = raised.check().expect_err("two may not follow").to_string();
        for part in [
            "do not know them: b (up to 1);",
            "new rules: c (the node has not heard them since its start).",
            "--allow-outdated",
        ] {
            assert!(refused.contains(part), "{part} in {refused}");
        }
    }

    #[tokio::test]
    async fn members_that_know_the_rules_are_no_reason_to_refuse() {
        let raised = raised(Ok(&[("a", 2), ("b", 2), ("c", 3)])).await;
        assert!(raised.check().is_ok());
        let text = raised.to_string();
        assert!(
            text.starts_with("rules 2: every member's program knows them\ndevices: "),
            "{text}"
        );
    }

    #[tokio::test]
    async fn without_a_node_nothing_is_known_of_anybody() {
        let raised = raised(Err("no node there")).await;
        let refused = raised.check().expect_err("nobody knows").to_string();
        let expected =
            "cannot tell whether these members support the new rules: a, b, c (no node there)";
        assert!(refused.contains(expected), "{refused}");
    }

    #[tokio::test]
    async fn another_consortiums_node_says_nothing_of_these_members() {
        let previous = charter();
        let mut next = previous.clone();
        next.rules = 2;
        let members = KnownRules {
            consortium: vec![7; 32],
            ..KnownRules::default()
        };
        let other = async || {
            Ok(RulesSupport {
                members,
                status: Box::default(),
            })
        };
        let consortium = Some(ConsortiumId(previous.id().0));
        let raised = NewerRules::of(&previous, &next, consortium, other)
            .await
            .expect("newer");
        assert_eq!(raised.unheard.len(), 3);
        let why = raised.not_asked.as_deref();
        assert_eq!(why, Some("the node belongs to another consortium"));
    }

    #[test]
    fn an_outdated_counter_is_named_only_for_rules_that_it_lacks() {
        let instance = |address: &str, newest_rules| v1::CounterInstance {
            address: address.to_owned(),
            newest_rules,
            problem: String::new(),
        };
        let instances = vec![instance("new:1", 4), instance("old:1", 3)];
        let mut status = v1::GetStatusResponse {
            counter: Some(v1::CounterStatus::default()),
            configured_counter: Some(v1::ConfiguredCounter {
                key_check: Vec::new(),
                instances,
            }),
            ..Default::default()
        };
        let mut next = charter();
        assert_eq!(counter::problems(&next, &status).len(), 0);
        next.rules = 4;
        assert_eq!(
            counter::problems(&next, &status),
            ["the counter at old:1 knows only rules 3"]
        );
        // An instance that answered earlier may have been replaced since.
        status
            .configured_counter
            .as_mut()
            .expect("a counter")
            .instances[0]
            .problem
            .push_str("down");
        assert_eq!(
            counter::problems(&next, &status)[0],
            "the counter at new:1 cannot be checked (down)"
        );
    }

    #[tokio::test]
    async fn nobody_is_asked_where_the_rules_stay_the_same() {
        let charter = charter();
        let ask = async || panic!("there is nothing to ask");
        assert!(
            NewerRules::of(&charter, &charter, None, ask)
                .await
                .is_none()
        );
    }
}
