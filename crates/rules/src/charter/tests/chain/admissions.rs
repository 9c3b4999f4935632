//! Which versions can be adopted after their date without revising a decision.

use super::{Charter, OTHER, Time, first, follow, same, signer};

fn parse(text: &str) -> Charter {
    Charter::parse("c.toml", text).expect("the charter is valid")
}

/// Admits e, and d's affiliate f.
fn admission(previous: &Charter) -> String {
    let members = [("e", "e", OTHER), ("f", "d", OTHER + 1)].map(|(id, group, key)| {
        format!(
            "[[member]]\nid = '{id}'\ngroup = '{group}'\naddress = 'h:1'\n\
             [[member.feed]]\nnumber = 1\nkey = '{}'\n",
            signer(key).public()
        )
    });
    follow(previous, 10, same) + &members.concat()
}

#[test]
fn an_admission_is_late_only_with_another_change_that_depends_on_its_date() {
    let previous = parse(&first());
    for (old, new, is_late) in [
        ("rules = 1", "rules = 1\nquorum = 3", false),
        ("h:1", "h:2", false),
        ("rules = 1", "rules = 2", true),
        ("rules = 1", "rules = 1\nrelease_k = 3", true),
        ("pepper_epoch = 1", "pepper_epoch = 2", true),
        ("flags = 10", "flags = 11", true),
        ("id = \"a\"", "id = \"a\"\ngroup = 'b'", true),
        ("number = 1", "number = 1\nlast = { sequence = 0 }", true),
        ("[policy]", "[policy]\nexit_percent = 51", true),
        ("[policy]", "[limits]\ndisputes_a_day = 7\n[policy]", true),
    ] {
        let draft = parse(&admission(&previous).replacen(old, new, 1));
        assert_eq!(draft.is_late(&previous, Time::MAX), is_late, "{new}");
        assert!(!draft.is_late(&previous, draft.effective_from.expect("it has a date")));
    }
}

#[test]
fn an_admission_is_late_if_it_adds_counted_peers_or_brings_a_version_forward() {
    for (previous, is_late) in [
        (first() + "peer_receipts = 'count'\n", true),
        (
            first() + "peer_receipts = 'count'\npeers = ['a', 'b']\n",
            false,
        ),
        (follow(&parse(&first()), 20, same), true),
    ] {
        let previous = parse(&previous);
        assert_eq!(
            parse(&admission(&previous)).is_late(&previous, Time::MAX),
            is_late
        );
    }
}
