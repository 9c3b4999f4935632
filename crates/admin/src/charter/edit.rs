//! A charter's document as text that is changed in place: what is not touched stays as people wrote
//! it, comments and all.

use anyhow::Result;
use interlock_record::{FeedId, MemberId, Time};
use interlock_rules::charter::{Charter, LastHead};
use toml_edit::{ArrayOfTables, DocumentMut, InlineTable, Item, Table, Value, value};

use super::hints::without_admission_hint;
use super::member::{MemberLine, QuotaLine};
use crate::config_edit::set;
use crate::exit::Failure;

/// Marks the end of a feed that its proposer chose. It is a comment because the charter's format
/// has no key for it; the signatures cover it all the same.
const DELIBERATE_END: &str = "# later records are deliberately voided";

/// The next version's document.
#[derive(Debug)]
pub struct NextDocument(DocumentMut);

impl NextDocument {
    /// Begins with what `previous` says.
    ///
    /// # Errors
    /// When its text is not TOML.
    pub fn after(previous: &Charter) -> Result<Self> {
        let mut this = Self(without_admission_hint(previous).parse()?);
        this.0.remove("resolves");
        this.set("version", i64::from(previous.version) + 1);
        this.set("previous", previous.id().to_string());
        Ok(this)
    }

    /// Sets a key of the document itself.
    pub fn set(&mut self, key: &str, item: impl Into<Item>) {
        set(&mut self.0, key, item);
    }

    /// Sets when the version is issued, and when it takes effect.
    pub fn set_dates(&mut self, issued_at: Time, effective_from: Time) {
        self.set("issued_at", issued_at.to_string());
        self.set("effective_from", effective_from.to_string());
    }

    /// Sets one of the limits.
    ///
    /// # Errors
    /// When `limits` is not a table.
    pub fn set_limit(&mut self, key: &str, item: Item) -> Result<(), Failure> {
        let limits = self.0.entry("limits").or_insert_with(toml_edit::table);
        let limits = limits
            .as_table_like_mut()
            .ok_or_else(|| not("limits", "a table"))?;
        limits.insert(key, item);
        Ok(())
    }

    /// Whether it discards conflicting versions.
    pub fn resolves_conflict(&self) -> bool {
        self.0.contains_key("resolves")
    }

    /// Replaces `[counter]` with these keys and values, or removes it.
    pub fn set_counter(&mut self, keys: Option<[(&str, String); 2]>) {
        self.0.remove("counter");
        if let Some(keys) = keys {
            let mut table = Table::new();
            for (key, text) in keys {
                table.insert(key, value(text));
            }
            apart(&mut table);
            self.set("counter", table);
        }
    }

    /// Puts another policy in the place of the one there is.
    ///
    /// # Errors
    /// When `policy` is not TOML.
    pub fn set_policy(&mut self, policy: &str) -> Result<()> {
        let policy: DocumentMut = policy.parse()?;
        self.set("policy", policy.into_table());
        Ok(())
    }

    /// Adds a member.
    ///
    /// # Errors
    /// When `member` in the document is not a list of tables.
    pub fn add_member(&mut self, member: &MemberLine) -> Result<()> {
        let member: DocumentMut = toml::to_string(member)?.parse()?;
        let mut member = member.into_table();
        apart(&mut member);
        tables(&mut self.0, "member")?.push(member);
        Ok(())
    }

    /// Sets a key of a member.
    ///
    /// # Errors
    /// When the charter does not name the member.
    pub fn set_member(
        &mut self,
        id: MemberId,
        key: &str,
        item: impl Into<Item>,
    ) -> Result<(), Failure> {
        set(self.member(id)?, key, item);
        Ok(())
    }

    /// Adds a feed.
    ///
    /// # Errors
    /// When the charter does not name the feed's member.
    pub fn add_feed(&mut self, feed: FeedId, keys: &[(&str, Item)]) -> Result<(), Failure> {
        let mut table = Table::new();
        table.insert("number", value(i64::from(feed.number.0)));
        for (key, item) in keys {
            table.insert(key, item.clone());
        }
        apart(&mut table);
        tables(self.member(feed.member)?, "feed")?.push(table);
        Ok(())
    }

    /// Sets a key of a feed, or takes it away.
    ///
    /// # Errors
    /// When the charter does not name the feed.
    pub fn set_feed(&mut self, feed: FeedId, key: &str, item: Option<Item>) -> Result<(), Failure> {
        let table = self.feed(feed)?;
        match item {
            Some(item) => set(table, key, item),
            None => drop(table.remove(key)),
        }
        Ok(())
    }

    /// Records that a feed's end is meant to void any later records.
    ///
    /// # Errors
    /// When the charter does not name the feed, or its end.
    pub fn mark_deliberate_end(&mut self, feed: FeedId) -> Result<(), Failure> {
        let last = self
            .feed(feed)?
            .get_mut("last")
            .and_then(Item::as_value_mut);
        let last = last.ok_or_else(|| not("last", "an inline table"))?;
        last.decor_mut().set_suffix(format!(" {DELIBERATE_END}"));
        Ok(())
    }

    fn feed(&mut self, feed: FeedId) -> Result<&mut Table, Failure> {
        let number = i64::from(feed.number.0);
        let mut feeds = tables(self.member(feed.member)?, "feed")?.iter_mut();
        let named =
            |table: &&mut Table| table.get("number").and_then(Item::as_integer) == Some(number);
        feeds
            .find(named)
            .ok_or_else(|| unnamed(&format!("feed {feed}")))
    }

    fn member(&mut self, id: MemberId) -> Result<&mut Table, Failure> {
        let mut members = tables(&mut self.0, "member")?.iter_mut();
        let named =
            |table: &&mut Table| table.get("id").and_then(Item::as_str) == Some(id.as_str());
        members
            .find(named)
            .ok_or_else(|| unnamed(&format!("member {id}")))
    }

    /// The version that it has become.
    ///
    /// # Errors
    /// When nodes would refuse it.
    pub fn parse(self) -> Result<Charter, Failure> {
        Charter::parse("the draft", &self.text()).map_err(|error| {
            Failure::bad_input(format!("the version would be refused: {}", error.message))
        })
    }

    /// The text.
    pub fn text(mut self) -> String {
        // Tables come in the order in which they stand in the document, added ones in their place.
        unplaced(&mut self.0);
        self.0.to_string()
    }
}

/// Whether a feed's end is meant to void any later records.
///
/// # Errors
/// When the charter does not name the feed.
pub fn is_deliberate_end(charter: &Charter, feed: FeedId) -> Result<bool> {
    let mut document = NextDocument(charter.text.parse()?);
    let last = document.feed(feed)?.get("last").and_then(Item::as_value);
    let comment = last.and_then(|last| last.decor().suffix()?.as_str());
    Ok(comment.is_some_and(|comment| comment.trim() == DELIBERATE_END))
}

fn unnamed(what: &str) -> Failure {
    Failure::bad_input(format!("the charter does not name {what}"))
}

fn not(key: &str, what: &str) -> Failure {
    Failure::bad_input(format!("{key}: expected {what}"))
}

/// A list of tables, however it was written.
fn tables<'a>(table: &'a mut Table, key: &str) -> Result<&'a mut ArrayOfTables, Failure> {
    let item = table
        .get_mut(key)
        .ok_or_else(|| not(key, "a list of tables"))?;
    if !item.is_array_of_tables() {
        let list = std::mem::take(item).into_array_of_tables();
        *item = list.map_or_else(|item| item, Item::ArrayOfTables);
    }
    item.as_array_of_tables_mut()
        .ok_or_else(|| not(key, "a list of tables"))
}

/// An empty line before a table that is added.
fn apart(table: &mut Table) {
    table.decor_mut().set_prefix("\n");
}

fn unplaced(table: &mut Table) {
    table.set_position(None);
    for (_, item) in table.iter_mut() {
        match item {
            Item::Table(table) => unplaced(table),
            Item::ArrayOfTables(list) => list.iter_mut().for_each(unplaced),
            Item::None | Item::Value(_) => {}
        }
    }
}

/// A quota in the document.
///
/// # Errors
/// When the number is too large for TOML.
pub fn quota_item(quota: &QuotaLine) -> Result<Item, Failure> {
    let flags = i64::try_from(quota.flags).map_err(|_| not("quota", "fewer flags"))?;
    Ok(inline([
        ("flags", flags.into()),
        ("window", quota.window.to_string().into()),
    ]))
}

/// The end of a feed in the document.
///
/// # Errors
/// When the number is too large for TOML.
pub fn last_item(last: LastHead) -> Result<Item, Failure> {
    let sequence = i64::try_from(last.sequence).map_err(|_| not("last", "a sequence number"))?;
    let id = last.id.map(|id| ("id", id.to_string().into()));
    Ok(inline(
        [("sequence", sequence.into())].into_iter().chain(id),
    ))
}

/// A table in one line.
pub fn inline(keys: impl IntoIterator<Item = (&'static str, Value)>) -> Item {
    let table: InlineTable = keys.into_iter().collect();
    value(table)
}

#[cfg(test)]
mod tests {
    use interlock_record::{FeedNumber, SigningKey, hex};

    use super::*;

    fn charter(members: &str) -> Charter {
        let digest = hex(&[5; 32]);
        let text = format!(
            "# ours\nformat = 1\nname = \"n\" # north\nversion = 1\nrules = 1\nnonce = \"{digest}\"\n\
             pepper_epoch = 1\npepper_check = \"{digest}\"\n{members}\n[policy]\nversion = 1\n"
        );
        Charter::parse("c.toml", &text).expect("no mistake")
    }

    fn key(number: u8) -> String {
        SigningKey::from_seed([number; 32]).public().to_string()
    }

    fn feed(member: &str, number: u32) -> FeedId {
        FeedId {
            member: member.parse().expect("an id"),
            number: FeedNumber(number),
        }
    }

    fn two() -> String {
        format!(
            "[[member]]\nid = \"a\" # the eldest\naddress = \"h:1\"\n[[member.feed]]\nnumber = 1\nkey = \"{}\"\n\
             [[member]]\nid = \"b\"\naddress = \"h:2\"\n[[member.feed]]\nnumber = 1\nkey = \"{}\"\n",
            key(1),
            key(2)
        )
    }

    fn finished(mut next: NextDocument, previous: &Charter) -> Charter {
        next.set("issued_at", value("2026-01-01T00:00:00Z"));
        next.set("effective_from", value("2026-01-01T00:00:00Z"));
        let text = next.text();
        let charter =
            Charter::parse("next.toml", &text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        charter
            .may_follow(previous)
            .unwrap_or_else(|error| panic!("{error}\n{text}"));
        charter
    }

    #[test]
    fn what_is_not_touched_stays_as_it_was_written() {
        let previous = charter(&two());
        let mut next = NextDocument::after(&previous).expect("a document");
        next.set("name", value("m"));
        let after = finished(next, &previous);
        for kept in ["# ours\n", "# north\n", "id = \"a\" # the eldest\n"] {
            assert!(after.text.contains(kept), "{kept:?} in {}", after.text);
        }
        assert_eq!((after.version, after.name.as_str()), (2, "m"));
    }

    #[test]
    fn what_is_added_belongs_to_its_member() {
        let previous = charter(&two());
        let mut next = NextDocument::after(&previous).expect("a document");
        let last = LastHead {
            sequence: 0,
            id: None,
        };
        next.set_feed(feed("a", 1), "last", Some(last_item(last).expect("small")))
            .expect("named");
        next.add_feed(feed("a", 2), &[("key", value(key(3)))])
            .expect("named");
        let line = format!("c=h:3={},quota=5/1h", key(4));
        next.add_member(&line.parse().expect("a member"))
            .expect("a document");
        next.set_limit("retention", value("10d")).expect("a table");
        let after = finished(next, &previous);
        let feeds = |member: &str| after.members[&member.parse().expect("an id")].feeds.len();
        assert_eq!((feeds("a"), feeds("b"), feeds("c")), (2, 1, 1));
        assert!(
            after
                .feed(feed("a", 1))
                .is_some_and(|feed| feed.last.is_some())
        );
        assert_eq!(after.limits.retention.to_string(), "10d");
        // And once more, from what was written.
        let next = NextDocument::after(&after).expect("a document");
        assert_eq!(next.text().matches("[[member]]").count(), 3);
    }

    #[test]
    fn members_written_in_one_line_can_be_changed_too() {
        let inline = format!(
            "member = [{{ id = \"a\", address = \"h:1\", feed = [{{ number = 1, key = \"{}\" }}] }}]\n",
            key(1)
        );
        let previous = charter(&inline);
        let mut next = NextDocument::after(&previous).expect("a document");
        next.add_feed(feed("a", 2), &[("key", value(key(3)))])
            .expect("named");
        next.set_member("a".parse().expect("an id"), "group", value("g"))
            .expect("named");
        let after = finished(next, &previous);
        let member = &after.members[&"a".parse().expect("an id")];
        assert_eq!((member.feeds.len(), member.group.as_str()), (2, "g"));
    }

    #[test]
    fn another_policy_takes_the_place_of_the_old_one() {
        let previous = charter(&two());
        let mut next = NextDocument::after(&previous).expect("a document");
        let policy = "# new\nversion = 1\nnotice_delay = \"9s\"\n[reason.OVERDUE]\npoints = { LOW = 1, MEDIUM = 2, HIGH = 3, CRITICAL = 4 }\nmax_life = \"5d\"\nceiling = \"LOCK\"\n";
        next.set_policy(policy).expect("a document");
        let after = finished(next, &previous);
        assert_eq!(after.policy.notice_delay.to_string(), "9s");
        assert!(after.text.contains("# new\n") && after.text.contains("[policy.reason.OVERDUE]"));
    }

    #[test]
    fn who_is_not_named_cannot_be_changed() {
        let mut next = NextDocument::after(&charter(&two())).expect("a document");
        let error = next
            .set_feed(feed("a", 9), "quota", None)
            .expect_err("no such feed");
        assert_eq!(error.to_string(), "the charter does not name feed a/9");
    }
}
