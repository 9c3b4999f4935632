use interlock_client::Time;
use interlock_client::view::CharterReviewView;
use interlock_i18n::Language;
use interlock_record::{SigningKey, Span};
use interlock_rules::charter::{Allowance, Charter, Feed, LastHead, Member, Quota, Status};
use jiff::tz::TimeZone;

use super::*;
use crate::locale::Locale;
use crate::pages::policy::tests::charter;

fn english() -> Locale {
    Locale {
        language: Language::English,
        zone: TimeZone::UTC,
    }
}

fn day(number: i64) -> Time {
    Time::from_micros(number * 86_400_000_000).expect("the day is in range")
}

fn acme(charter: &mut Charter) -> &mut Member {
    charter
        .members
        .values_mut()
        .next()
        .expect("acme is the first member")
}

fn feed(charter: &mut Charter) -> &mut Feed {
    acme(charter)
        .feeds
        .values_mut()
        .next()
        .expect("acme has a feed")
}

/// A draft with one signature, and so many needed in each quorum.
fn draft(needed: [u32; 2]) -> v1::CharterDraft {
    let signed_groups = vec!["bolt".to_owned()];
    let quorum = v1::CharterQuorum {
        signed_groups,
        ..Default::default()
    };
    let quorums = needed
        .map(|needed| v1::CharterQuorum {
            needed,
            ..quorum.clone()
        })
        .into();
    v1::CharterDraft {
        quorums,
        ..Default::default()
    }
}

#[test]
fn the_next_commands_follow_from_the_signatures() {
    let sent = v1::CharterDraft {
        vote_undelivered: true,
        ..draft([2, 2])
    };
    for (draft, expected, verbs) in [
        // That vote may have been another member's.
        (
            v1::CharterDraft {
                awaits_signature: true,
                ..sent.clone()
            },
            Stage::AwaitsOurSignature,
            "review sign vote",
        ),
        (sent, Stage::SendingSignature, ""),
        (
            v1::CharterDraft {
                own: true,
                ..draft([1, 2])
            },
            Stage::AwaitsOthers,
            "withdraw",
        ),
        (
            v1::CharterDraft {
                own: true,
                ..draft([1, 1])
            },
            Stage::ReadyToApply,
            "apply withdraw",
        ),
        (draft([1, 1]), Stage::AwaitsProposer, ""),
    ] {
        let commands = stage::commands(&draft, "acme", " --late");
        for (_, command) in &commands {
            let takes_late = command.contains(" sign ") || command.contains(" apply ");
            assert_eq!(command.ends_with(" --late"), takes_late, "{command}");
        }
        let got: Vec<_> = commands
            .iter()
            .filter_map(|it| it.1.split(' ').nth(2))
            .collect();
        assert_eq!(
            (Stage::of(&draft), got.join(" ").as_str()),
            (expected, verbs)
        );
    }
}

#[test]
fn every_change_outside_the_policy_is_listed_once_and_as_text() {
    let edits: [fn(&mut Charter); 15] = [
        |it| it.name.push_str("<img>"),
        |it| it.quorum += 1,
        |it| it.pepper_epoch += 1,
        |it| acme(it).name.push_str("<img>"),
        |it| acme(it).group.push_str("<img>"),
        |it| acme(it).contact.push_str("<img>"),
        |it| acme(it).address.push_str("<img>"),
        |it| acme(it).borrower_contact = Some("<img>".to_owned()),
        |it| acme(it).status = Status::Removed,
        |it| acme(it).governance_key = Some(SigningKey::from_seed([9; 32]).public()),
        |it| acme(it).recovery_key = Some(SigningKey::from_seed([9; 32]).public()),
        |it| {
            feed(it).quota = Some(Quota {
                flags: 7,
                window: Span::from_days(1),
            });
        },
        |it| {
            feed(it).allowance = Some(Allowance {
                flags: 7,
                from: day(1),
                until: day(2),
            });
        },
        |it| {
            feed(it).last = Some(LastHead {
                sequence: 0,
                id: None,
            });
        },
        |it| feed(it).trustee = "bolt".parse().ok(),
    ];
    let base = charter();
    for (index, edit) in edits.into_iter().enumerate() {
        let mut next = base.clone();
        edit(&mut next);
        let changes = review::changes(&base, &next, &english());
        assert_eq!(
            changes.changes.len(),
            1,
            "edit {index}: {:?}",
            changes.changes
        );
        assert!(!english().render(&changes).contains("<img"), "edit {index}");
    }
}

#[test]
fn cautions_name_what_the_changes_do_not_show() {
    let (mut base, mut next, locale) = (charter(), charter(), english());
    base.effective_from = Some(day(5));
    let date = locale.time(day(5));
    for (now, from, expected) in [
        (6, 7, vec![]),
        (8, 7, vec![msg!(ui_draft_late)]),
        (
            4,
            7,
            vec![msg!(ui_draft_follows, version = base.version, date)],
        ),
        (4, 5, vec![msg!(ui_draft_supersedes, date)]),
    ] {
        next.effective_from = Some(day(from));
        assert_eq!(review::cautions(&base, &next, day(now), &locale), expected);
    }
    let mut rotation = next.clone();
    rotation.pepper_epoch += 1;
    rotation.effective_from = Some(day(8));
    assert!(review::cautions(&base, &rotation, day(6), &locale).is_empty());
    assert_eq!(
        review::cautions(&base, &rotation, day(7), &locale),
        [msg!(ui_draft_early_pepper)]
    );
    (next.effective_from, next.rules, next.resolves) = (Some(day(7)), 4, [base.id()].into());
    assert_eq!(
        review::cautions(&base, &next, day(6), &locale),
        [
            msg!(ui_draft_resolves),
            msg!(ui_draft_newer_rules, rules = next.rules)
        ]
    );
}

#[test]
fn a_review_says_what_it_cannot_tell_and_whether_the_draft_engages_the_brake() {
    let mut review = CharterReviewView::from(v1::CharterReview::default());
    review.readiness.ready = true;
    assert!(effect::notices(&review, &TimeZone::UTC).is_empty());
    review.accounts = 1;
    assert_eq!(
        effect::notices(&review, &TimeZone::UTC),
        [("", msg!(ui_draft_no_brake))]
    );
    review.has_brake = true;
    assert_eq!(
        effect::notices(&review, &TimeZone::UTC),
        [("", msg!(ui_draft_brake_stays_off))]
    );
    review.now.brake_engaged = true;
    assert_eq!(
        effect::notices(&review, &TimeZone::UTC),
        [("error", msg!(ui_draft_brake_engages))]
    );
    review.now.brake_engaged_without = true;
    assert_eq!(
        effect::notices(&review, &TimeZone::UTC),
        [("warning", msg!(ui_draft_brake_engaged_anyway))]
    );

    let (member, message) = ("bolt".to_owned(), "a caveat of a newer node".to_owned());
    let mut review = CharterReviewView::from(v1::CharterReview {
        voided: vec![v1::VoidedFeed {
            member,
            feed: 1,
            partial: true,
            ..Default::default()
        }],
        caveats: vec![v1::ReviewCaveat {
            message,
            message_diagnostic: None,
        }],
        ..Default::default()
    });
    review.readiness.ready = false;
    let notices = effect::notices(&review, &TimeZone::UTC);
    assert_eq!(notices[0], ("error", msg!(ui_degraded)));
    let voided = notices[1].1.text(Language::English);
    assert!(
        voided.contains("bolt/1") && voided.ends_with("may be higher."),
        "{voided}"
    );
    assert_eq!(
        notices[2].1.text(Language::English),
        "A caveat of a newer node."
    );
}
