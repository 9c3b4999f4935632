//! How long things take, platform by platform.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::Span;
use interlock_rules::text::Table;

use super::read::Read;
use super::read_parts::{members, spread};
use super::{Spread, Topic};

/// The most groups of platforms whose delays differ.
const MAX_GROUPS: usize = 64;
const DEFAULT_GOSSIP: Span = Span::from_millis(200);
const DEFAULT_REACT: Span = Span::from_secs(5);

/// How long things take.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delays {
    /// With all platforms but those below.
    pub usual: Delay,
    /// With platforms that differ.
    pub differing: BTreeMap<u32, Delay>,
}

/// How long things take with one platform.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Delay {
    /// From a statement of the platform until everybody has it.
    pub gossip: Spread,
    /// From a decision's taking effect until the platform has put a graver measure in force.
    pub react: Spread,
    /// From a decision's taking effect until the platform has put a lesser measure in force.
    pub reopen: Spread,
}

impl Delays {
    /// Those of a platform.
    pub fn of(&self, platform: u32) -> &Delay {
        self.differing.get(&platform).unwrap_or(&self.usual)
    }
}

impl Default for Delays {
    fn default() -> Self {
        let react = Spread::fixed(DEFAULT_REACT);
        let usual = Delay {
            gossip: Spread::fixed(DEFAULT_GOSSIP),
            react,
            reopen: react,
        };
        Self {
            usual,
            differing: BTreeMap::new(),
        }
    }
}

/// The delays that matter to what the scenario is about; `topic` says which.
pub(super) fn delays(table: &mut Table<'_>, platforms: u32, topic: Topic) -> Read<Delays> {
    let usual = delay(table, &Delays::default().usual, topic)?;
    let mut taken = BTreeSet::new();
    let mut differing = BTreeMap::new();
    if let Some(item) = table.take("of") {
        for entry in item.list(MAX_GROUPS)? {
            let (some, delay) = entry.table(|table| {
                let some = members(table, platforms, &mut taken)?;
                Ok((some, delay(table, &usual, topic)?))
            })?;
            differing.extend(some.into_iter().map(|platform| (platform, delay)));
        }
    }
    Ok(Delays { usual, differing })
}

/// What a table says, and `usual` where it says nothing; who is slow to lock is as slow to open.
fn delay(table: &mut Table<'_>, usual: &Delay, topic: Topic) -> Read<Delay> {
    let gossip = table.optional("gossip", spread)?.unwrap_or(usual.gossip);
    if topic == Topic::Loans {
        // An application is answered at once.
        return Ok(Delay { gossip, ..*usual });
    }
    let react = table.optional("react", spread)?;
    let reopen = table.optional("reopen", spread)?;
    Ok(Delay {
        gossip,
        react: react.unwrap_or(usual.react),
        reopen: reopen.or(react).unwrap_or(usual.reopen),
    })
}
