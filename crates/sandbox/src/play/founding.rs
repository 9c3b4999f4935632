//! The consortium of a play: keys, pepper, charter and a configuration for each node.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use interlock_admin::charter::FirstCharter;
use interlock_record::Country;
use interlock_sim::cascade::{Play, Scenario};

use super::policies::{Governors, without_activity};
use crate::founding;

/// How often nodes do of themselves what would put records of its own between those of the play.
const NEVER: &str = "36500d";

/// One member of the consortium, whose node is not started yet.
#[derive(Debug)]
pub(super) struct Member {
    /// Its name.
    pub name: String,
    /// Where its node lives.
    pub home: PathBuf,
}

/// Makes everything that the nodes need, in a new directory.
///
/// # Errors
/// When it cannot be written, or the scenario's policy is none for a charter.
pub(super) fn found(
    scenario: &Scenario,
    play: &Play,
    directory: &Path,
    ports: Option<RangeInclusive<u16>>,
) -> anyhow::Result<Vec<Member>> {
    std::fs::create_dir_all(directory)
        .with_context(|| format!("cannot make the directory {}", directory.display()))?;

    let breaker = scenario.platforms.breaker.as_ref();
    let first = FirstCharter {
        release_k: breaker.map(|breaker| breaker.release_k),
        ..FirstCharter::named("play")
    };

    let quota = breaker.map_or_else(
        || "none".to_owned(),
        |it| format!("{}/{}", it.quota.flags, it.quota.window),
    );
    let governed = scenario.later_policies().next().is_some();
    let mut governors = Governors::default();
    let ids: Vec<_> = (0..scenario.platforms.count)
        .map(|it| scenario.member(it))
        .collect();
    let mut entries = Vec::new();
    for id in &ids {
        let governance = if governed {
            format!(",governance={}", governors.add(*id)?)
        } else {
            String::new()
        };
        entries.push((id.as_str(), format!(",quota={quota}{governance}")));
    }

    let policy = without_activity(scenario.policy_text())?;
    founding::found(directory, ports, first, &policy, &entries)?;
    if governed {
        governors.follow_up(scenario, &directory.join("charter.toml"))?;
    }

    let mut members = Vec::new();
    for (id, overlay) in ids.iter().zip(&play.overlays) {
        let member = Member {
            name: id.to_string(),
            home: directory.join(id.as_str()),
        };
        let mut settings = format!(
            "seen_every = \"{NEVER}\"\nretention_every = \"{NEVER}\"\n\
             [clock]\nstands_at = \"{}\"\n",
            scenario.start
        );
        if let Some(overlay) = overlay {
            std::fs::write(member.home.join("overlay.toml"), overlay)?;
            settings.push_str("[local]\noverlay = \"overlay.toml\"\n");
        }
        founding::configure(directory, &member.name, Country::CHINA, "UTC", &settings)?;
        members.push(member);
    }
    Ok(members)
}
