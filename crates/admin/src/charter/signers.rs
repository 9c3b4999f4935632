//! Who has to sign a charter version: a quorum of the groups of the version before it, and one of its own.

use std::borrow::Borrow;
use std::collections::BTreeSet;
use std::fmt;

use interlock_record::MemberId;
use interlock_rules::charter::Charter;

use super::edit::NextDocument;
use super::member::MemberLine;
use crate::clock::now;
use crate::exit::Failure;
use crate::times::terminal_zone;
use crate::wording::counted;

/// The longest list of members or groups that a terminal shows in full.
const MAX_NAMES: usize = 10;

/// A list of members or groups. Other programs always get all of it.
pub(super) fn abridged(names: &[impl Borrow<str>]) -> String {
    match names {
        [first, rest @ ..] if names.len() > MAX_NAMES && terminal_zone().is_some() => {
            format!("{} and {} others", Borrow::<str>::borrow(first), rest.len())
        }
        _ => names.join(", "),
    }
}

/// The groups that can sign for a version: one of their members has a governance key.
fn able(charter: &Charter) -> BTreeSet<&str> {
    let members = charter
        .active()
        .filter(|(_, member)| member.governance_key.is_some());
    members.map(|(_, member)| member.group.as_str()).collect()
}

/// Whose signatures a version takes, in words.
pub fn needed(previous: &Charter, next: &Charter) -> String {
    let of = |charter: &Charter| {
        let groups: Vec<&str> = able(charter).into_iter().collect();
        (counted(charter.quorum, "group"), abridged(&groups))
    };
    let before = of(previous);
    let own = of(next);
    if before == own {
        return format!("{} of: {}", own.0, own.1);
    }
    format!(
        "{} of version {} ({}) and {} of version {} ({})",
        before.0, previous.version, before.1, own.0, next.version, own.1
    )
}

/// The version by which a new member would join.
///
/// # Errors
/// When the members would have to refuse it.
pub fn with_member(previous: &Charter, member: &MemberLine) -> anyhow::Result<Charter> {
    let mut next = NextDocument::after(previous)?;
    let now = now();
    next.set_dates(now, now);
    next.add_member(member)?;
    // The members will have to raise a fixed quorum that is no longer a majority.
    let mut groups = previous.groups();
    groups.insert(member.group.as_deref().unwrap_or(member.id.as_str()));
    let majority = i64::try_from(groups.len() / 2 + 1)?;
    if i64::from(previous.quorum) < majority {
        next.set("quorum", majority);
    }
    Charter::parse("the charter", &next.text()).map_err(|error| {
        Failure::bad_input(format!(
            "the members would have to refuse this: {}",
            error.message
        ))
        .into()
    })
}

/// Whether a version cannot hold without the signature of this member's group. Says beside whom; none: it can.
pub fn must_sign_beside(charter: &Charter, member: MemberId) -> Option<String> {
    let own = charter.group_of(member)?;
    let groups = able(charter);
    let must = groups.contains(own) && (2..=charter.quorum as usize).contains(&groups.len());
    let others: Vec<&str> = groups.into_iter().filter(|group| *group != own).collect();
    must.then(|| others.join(", "))
}

/// Says how to get the draft in a file signed and applied. `late` and `node` are empty, or those
/// options with a leading space.
///
/// # Errors
/// When `f` fails.
pub fn file_steps(
    f: &mut fmt::Formatter<'_>,
    file: &str,
    version: u32,
    signers: &str,
    late: &str,
    node: &str,
) -> fmt::Result {
    let signature = format!("ID.v{version}.sig");
    writeln!(f, "\nnext:\n  {signers} sign it. Send it to their nodes:")?;
    writeln!(f, "    interlock charter publish {file}{node}")?;
    writeln!(f, "  or send them the file. Each reads it, and runs:")?;
    writeln!(
        f,
        "    interlock charter sign {file} --member ID --key GOVERNANCE.KEY --out {signature}{late}"
    )?;
    writeln!(f, "  then apply it, with one --signature for each:")?;
    write!(
        f,
        "    interlock charter apply {file} --signature {signature}{late}{node}"
    )
}
