//! Where the next page of a list of statements begins: after the last statement that was listed.

use interlock_record::{FeedNumber, Position, Time};
use interlock_wire::Violations;

/// A position as text: time, feed, sequence number, index, member.
pub(super) fn token(
    Position {
        time,
        member,
        feed,
        sequence,
        index,
    }: Position,
) -> String {
    format!("{}.{}.{sequence}.{index}.{member}", time.micros(), feed.0)
}

/// Reads the token of a request; nothing for the first page.
#[expect(
    clippy::option_option,
    reason = "the outer is none for a wrong token, the inner for a missing one"
)]
pub(super) fn place(token: &str, violations: &mut Violations) -> Option<Option<Position>> {
    if token.is_empty() {
        return Some(None);
    }
    let read = || {
        let mut parts = token.splitn(5, '.');
        Some(Position {
            time: Time::from_micros(parts.next()?.parse().ok()?)?,
            feed: FeedNumber(parts.next()?.parse().ok()?),
            sequence: parts.next()?.parse().ok()?,
            index: parts.next()?.parse().ok()?,
            member: parts.next()?.parse().ok()?,
        })
    };
    violations
        .check(
            "page_token",
            read().ok_or("expected a token from the previous page"),
        )
        .map(Some)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_leads_back_to_its_place() {
        let member = "acme-1.north".parse().expect("an id");
        let time = Time::from_micros(-5).expect("a time");
        let at = Position {
            time,
            member,
            feed: FeedNumber(2),
            sequence: 17,
            index: 3,
        };
        let mut violations = Violations::default();
        assert_eq!(place(&token(at), &mut violations), Some(Some(at)));
        assert_eq!(place("", &mut violations), Some(None));
        for wrong in [
            "x",
            "1.1.1.1",
            "1.1.1.1.",
            "1.1.1.x.acme",
            "9999999999999999999.1.1.1.acme",
        ] {
            assert_eq!(place(wrong, &mut violations), None, "{wrong}");
        }
    }
}
