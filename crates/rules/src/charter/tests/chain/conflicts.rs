//! Late siblings and superseding versions, under rules 3 and 4.

use super::*;

fn extended(charters: &Charters, secs: u32, edit: impl Fn(String) -> String) -> Charters {
    taken(charters, &sign(next(charters, secs, edit), "abc"))
}

fn with_rules(rules: u32) -> impl Fn(String) -> String {
    move |text| text.replace("rules = 1", &format!("rules = {rules}"))
}

fn resolving(ids: &[Digest]) -> impl Fn(String) -> String {
    let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
    move |text| format!("resolves = {ids:?}\n{text}")
}

/// Ends a member's first feed.
fn retiring(id: u8) -> impl Fn(String) -> String {
    let key = format!("\nkey = \"{}\"\n", signer(id - b'a' + 1).public());
    move |text| text.replace(&key, &format!("{key}last = {{ sequence = 0 }}\n"))
}

fn removing_d(text: String) -> String {
    retiring(b'd')(text).replace("id = \"d\"\n", "id = \"d\"\nstatus = \"removed\"\n")
}

fn replacing_key_of_c(text: String) -> String {
    let next = "[[member]]\nid = \"d\"";
    let key = signer(OTHER).public();
    retiring(b'c')(text).replace(
        next,
        &format!("[[member.feed]]\nnumber = 2\nkey = \"{key}\"\n{next}"),
    )
}

fn at(secs: i64) -> Time {
    Time::from_micros(secs * 1_000_000).expect("in range")
}

#[test]
fn a_late_sibling_discards_later_versions_only_before_rules_4() {
    let base = charters();
    let second = extended(&base, 10, same);
    let plain = sign(next(&base, 11, same), "abc");
    let ids = [second.newest().id(), Digest([9; 32])];
    let replacing = sign(next(&base, 11, resolving(&ids)), "abc");
    // The rules of version 3, the sibling of version 2, the version in force, and how many are unresolved.
    for (rules, late, version, unresolved) in [
        (3, &plain, 1, 3),
        (3, &replacing, 2, 2),
        (4, &plain, 3, 1),
        (4, &replacing, 3, 1),
    ] {
        let third = sign(next(&second, 20, with_rules(rules)), "abc");
        let before = taken(&second, &third);
        let after = taken(&before, late);
        assert_eq!(before.may_advance_to(&after), Err(NotASuccessor::Overtaken));
        assert_eq!(
            (after.newest().version, after.unresolved().len()),
            (version, unresolved)
        );
        let reordered = taken(&taken(&second, late), &third);
        assert_eq!(reordered.newest().id(), after.newest().id());
    }
}

#[test]
fn in_a_fork_an_operator_can_apply_only_the_version_that_resolves_it() {
    let base = charters();
    let branch = extended(&base, 10, same);
    let forked = taken(&branch, &sign(next(&base, 11, same), "abc"));
    for rules in [3, 4] {
        for parent in [&base, &branch] {
            let after = taken(&forked, &sign(next(parent, 12, with_rules(rules)), "abc"));
            assert_eq!(
                forked.may_advance_to(&after),
                Err(NotASuccessor::Unresolved)
            );
        }
        let ids = forked.next_resolves();
        let after = extended(&forked, 13, |text| resolving(&ids)(with_rules(rules)(text)));
        assert_eq!(
            (forked.may_advance_to(&after), after.unresolved().len()),
            (Ok(()), 0)
        );
    }
}

#[test]
fn under_rules_4_a_sibling_of_the_newest_version_does_not_undo_its_removal() {
    let base = extended(&charters(), 5, with_rules(4));
    let sibling = |secs, edit: &dyn Fn(String) -> String| sign(next(&base, secs, edit), "abc");
    let (removal, plain) = (sibling(10, &removing_d), sibling(11, &same));
    let rotation = sibling(10, &replacing_key_of_c);
    let ids = [&removal, &plain].map(|it| id_of(&it.document));
    // The first of each list stays in force.
    for mut versions in [
        vec![removal.clone(), plain.clone()],
        vec![removal.clone(), sibling(12, &resolving(&ids))],
        vec![
            removal.clone(),
            plain.clone(),
            sibling(12, &resolving(&ids)),
        ],
        vec![removal.clone(), sibling(11, &replacing_key_of_c)],
        vec![removal.clone(), sibling(9, &removing_d)],
        vec![
            removal.clone(),
            sibling(11, &|text| removing_d(text).replace("removed", "suspended")),
        ],
        vec![rotation, plain.clone()],
        vec![
            sibling(12, &|text| resolving(&ids)(removing_d(text))),
            removal,
            plain,
        ],
    ] {
        let winner = id_of(&versions[0].document);
        for _ in 0..versions.len() {
            versions.rotate_left(1);
            let known = base
                .clone()
                .with_all("c.toml", &versions)
                .expect("a quorum has signed");
            let open = known.unresolved();
            assert_eq!(
                (known.newest().id(), open.len()),
                (winner, versions.len() - 1)
            );
            assert_eq!(known.branch_point(open[0]).id(), base.newest().id());
            let after = extended(&known, 20, resolving(&known.next_resolves()));
            assert_eq!(
                (known.may_advance_to(&after), after.unresolved().len()),
                (Ok(()), 0)
            );
        }
    }
}

#[test]
fn only_a_sibling_with_older_rules_replaces_the_version_that_raises_them() {
    let base = charters();
    let raised = extended(&base, 10, |text| with_rules(4)(removing_d(text)));
    assert_eq!(
        taken(&raised, &sign(next(&base, 11, same), "abc"))
            .newest()
            .rules,
        4
    );
    let ids = [raised.newest().id(), base.newest().id()];
    for (rules, is_replaced) in [(3, true), (4, false)] {
        let sibling = next(&base, 11, |text| resolving(&ids)(with_rules(rules)(text)));
        let after = taken(&raised, &sign(sibling, "abc"));
        assert_eq!(
            (after.newest().id() != ids[0], after.unresolved().len()),
            (is_replaced, 1)
        );
    }
}

#[test]
fn a_late_version_that_raises_the_rules_displaces_neither_a_longer_branch_nor_a_removal() {
    let base = charters();
    let raising = sign(next(&base, 9, with_rules(4)), "abc");
    let plain = extended(&base, 10, same);
    assert_eq!(taken(&plain, &raising).newest().rules, 4);
    for before in [extended(&plain, 11, same), extended(&base, 10, removing_d)] {
        let known = taken(&before, &raising);
        assert_eq!(
            (known.newest().id(), known.unresolved().len()),
            (before.newest().id(), 1)
        );
        let after = extended(&known, 20, resolving(&known.next_resolves()));
        assert_eq!(
            (known.may_advance_to(&after), after.unresolved().len()),
            (Ok(()), 0)
        );
    }
}

#[test]
fn a_displaced_version_may_have_been_used_whenever_its_resolution_was_drafted() {
    let base = extended(&charters(), 5, with_rules(4));
    let known = taken(
        &extended(&base, 10, removing_d),
        &sign(next(&base, 30, same), "abc"),
    );
    assert_eq!(known.discarded().len(), 1);
    let resolved = [29, 30].map(|secs| extended(&known, secs, resolving(&known.next_resolves())));
    assert_eq!(resolved.map(|it| it.discarded().len()), [1, 1]);
}

#[test]
fn a_resolution_that_names_only_the_tip_of_a_branch_discards_all_of_it() {
    let base = extended(&charters(), 5, with_rules(4));
    let long = [10, 11, 12]
        .into_iter()
        .fold(base.clone(), |it, secs| extended(&it, secs, same));
    let root = sign(next(&base, 13, same), "abc");
    let tip = sign(next(&taken(&base, &root), 14, same), "abc");
    let known = taken(&taken(&long, &root), &tip);
    let resolved = extended(
        &known,
        20,
        resolving(&[id_of(&tip.document), long.newest().id()]),
    );
    assert_eq!(
        (resolved.unresolved().len(), resolved.discarded().len()),
        (0, 2)
    );
}

#[test]
fn a_fork_that_release_0_3_resolved_stays_resolved_with_its_longer_branch() {
    let base = charters();
    let long = [10, 11, 12]
        .into_iter()
        .fold(base.clone(), |it, secs| extended(&it, secs, same));
    let forked = taken(&long, &sign(next(&base, 13, same), "abc"));
    let rivals: Vec<Digest> = forked
        .rivals()
        .expect("a fork")
        .ids
        .iter()
        .copied()
        .collect();
    let resolved = extended(&forked, 14, resolving(&rivals));
    assert_eq!(
        (resolved.newest().version, resolved.unresolved().len()),
        (2, 0)
    );
    assert_eq!(
        taken(&resolved, &sign(next(&long, 15, same), "abc"))
            .unresolved()
            .len(),
        1
    );
    assert_eq!(resolved.discarded().len(), 4);
    let short = taken(
        &extended(&base, 10, same),
        &sign(next(&base, 13, same), "abc"),
    );
    let early = [9, 11].map(|secs| extended(&short, secs, resolving(&rivals)).discarded().len());
    assert_eq!(
        early,
        [0, 1],
        "only versions that had taken effect were used"
    );
    let raised = extended(&resolved, 15, with_rules(4));
    assert_eq!(
        (resolved.may_advance_to(&raised), raised.unresolved().len()),
        (Ok(()), 0)
    );
}

#[test]
fn the_terms_of_a_superseded_version_never_apply() {
    let issued_early = |text: String| text.replacen(&at(10).to_string(), &at(5).to_string(), 1);
    let wrong = extended(&charters(), 10, |text| {
        issued_early(text).replace("flags = 10,", "flags = 1,") + "issuer_cap = 77\n"
    });
    let correct = |text: String| {
        with_rules(4)(text)
            .replace("flags = 1,", "flags = 10,")
            .replace("issuer_cap = 77\n", "")
    };
    let feed = FeedId {
        member: "a".parse().expect("an id"),
        number: FeedNumber(1),
    };
    for from in [5, 10] {
        let after = extended(&wrong, from, correct);
        assert!(after.policies().all().all(|policy| policy.issuer_cap != 77));
        assert_eq!((after.chain().len(), after.pending(at(4)).len()), (3, 1));
        for secs in 0..12 {
            assert_eq!(
                after.at(at(secs)).version,
                if secs < i64::from(from) { 1 } else { 3 }
            );
            assert_eq!(
                after.quota_at(feed, at(secs)).map(|it| it.0.flags),
                Some(10)
            );
        }
    }
    let backdated = refused(&wrong, &sign(next(&wrong, 4, correct), "abc"));
    assert!(
        backdated.to_string().contains("issued_at of version 2"),
        "{backdated}"
    );
    let released = refused(&wrong, &sign(next(&wrong, 10, with_rules(3)), "abc"));
    assert!(
        released
            .to_string()
            .contains("later than that of version 2"),
        "{released}"
    );
}

#[test]
fn a_late_successor_of_a_resolved_version_is_reported_and_takes_over_only_with_rules_4() {
    let base = charters();
    let branch = extended(&base, 10, same);
    let forked = taken(&branch, &sign(next(&base, 11, same), "abc"));
    let resolved = extended(&forked, 12, resolving(&forked.next_resolves()));
    for (rules, version, unresolved) in [(3, 2, 1), (4, 3, 2)] {
        let after = taken(
            &resolved,
            &sign(next(&branch, 13, with_rules(rules)), "abc"),
        );
        assert_eq!(
            (after.newest().version, after.unresolved().len()),
            (version, unresolved)
        );
    }
}

#[test]
fn a_removal_survives_a_shorter_branch_and_the_removed_node_may_fetch_enough_to_see_that() {
    let base = extended(&charters(), 5, with_rules(4));
    let feed = FeedId {
        member: "d".parse().expect("an id"),
        number: FeedNumber(1),
    };
    let removed = extended(&base, 10, removing_d);
    let stale = sign(next(&base, 11, same), "abc");
    assert_eq!(
        removed.may_advance_to(&taken(&removed, &stale)),
        Err(NotASuccessor::Overtaken)
    );
    let longer = extended(&removed, 20, same);
    let after = taken(&longer, &stale);
    assert_eq!(after.newest().members[&feed.member].status, Status::Removed);
    let last = [&base, &longer, &after].map(|it| it.last_version_for(feed));
    assert_eq!(last, [None, Some(3), Some(4)]);
}

/// Raises the rules and the policy's version, and sets or removes the counter's starting time.
fn with_counter(from: Option<i64>) -> impl Fn(String) -> String {
    move |text| {
        let text = with_rules(4)(text).replace("[policy]\nversion = 1", "[policy]\nversion = 3");
        let rest = text.split("[counter]").next().unwrap_or_default();
        let table = from.map(|secs| {
            format!(
                "[counter]\nkey_check = \"{}\"\nfrom = \"{}\"\n",
                hex(&[6; 32]),
                at(secs)
            )
        });
        format!("{rest}{}", table.unwrap_or_default())
    }
}

#[test]
fn a_counter_needs_rules_4_and_policy_3() {
    let text = with_counter(Some(50))(first());
    for (from, to, expected) in [
        ("rules = 4", "rules = 3", "counter: needs rules = 4"),
        (
            "version = 3",
            "version = 2",
            "counter: needs a policy of version 3",
        ),
    ] {
        let error = Charter::parse("c.toml", &text.replace(from, to)).expect_err(expected);
        assert!(error.message.contains(expected), "{error}");
    }
}

#[test]
fn a_counter_can_be_moved_or_cancelled_only_before_it_starts() {
    let named = extended(&charters(), 10, with_counter(Some(50)));
    assert_eq!(
        [49, 50].map(|it| named.counter_at(at(it)).is_some()),
        [false, true]
    );
    for from in [None, Some(70)] {
        let changed = extended(&named, 49, with_counter(from));
        assert_eq!(changed.counter().map(|it| it.from), from.map(at));
        assert!(changed.counter_at(at(60)).is_none());
        let error = refused(&named, &sign(next(&named, 50, with_counter(from)), "abc"));
        assert!(matches!(
            error,
            BadCharter::NotASuccessor(NotASuccessor::CounterStarted)
        ));
    }
    let corrected = extended(&named, 60, |text| {
        text.replace(&hex(&[6; 32]), &hex(&[7; 32]))
    });
    assert_eq!(
        corrected.counter().map(|it| it.key_check),
        Some(Digest([7; 32]))
    );
    assert_eq!(
        extended(&named, 10, same).counter(),
        named.counter(),
        "superseding keeps it"
    );
}

#[test]
fn a_displaced_counter_applies_until_the_conflict_is_resolved() {
    let base = extended(&charters(), 5, with_counter(None));
    let naming = sign(next(&base, 10, with_counter(Some(50))), "abc");
    let winning = sign(next(&base, 11, same), "abc");
    for [one, other] in [[&naming, &winning], [&winning, &naming]] {
        let both = taken(&taken(&base, one), other);
        assert!(both.newest().counter.is_none() && both.counter().is_some());
        assert_eq!(
            extended(&both, 20, resolving(&both.next_resolves())).counter(),
            None
        );
    }
    // The same holds if a longer branch with older rules wins.
    let older = extended(&extended(&charters(), 11, same), 12, same);
    let both = taken(
        &older,
        &sign(next(&charters(), 10, with_counter(Some(50))), "abc"),
    );
    assert!(both.newest().rules == 1 && both.counter().is_some());
    // A displaced version that merely inherited the terms does not undo their cancellation.
    let named = taken(&base, &naming);
    let cancelled = extended(&named, 21, with_counter(None));
    assert_eq!(
        taken(&cancelled, &sign(next(&named, 20, same), "abc")).counter(),
        None
    );
}
