//! Who publishes a statement is told what became of it, and nothing is written that would only do harm.

use interlock_engine::replica::{
    IdempotencyKey, Input, NoEffect, PublishOptions, PublishRefused, Published, SaltedDraft,
    StatementOutcome,
};
use interlock_record::{
    Cure, CureKind, Digest, NEWEST_RULES, Outcome, Resolve, Span, Statement, StatementId, Withdraw,
    WithdrawCause,
};
use interlock_trials::checks::records;
use interlock_trials::consortium::{Consortium, Shape, feed};
use interlock_trials::random_statements::subject;

use crate::network::support::world::{Lone, RawSigner, at, drafts, flag, flag_of, withdraw};
use crate::network::writes::publication::{answers, done};

fn lone(quota: Option<(u64, &str)>) -> Lone {
    Lone::new(
        Consortium::new(&Shape {
            members: 2,
            quota,
            ..Shape::default()
        }),
        feed(0, 1),
    )
}

fn publish(lone: &mut Lone, ms: i64, drafts: Vec<SaltedDraft>) -> Published {
    let ask = Input::publish(1, drafts, None);
    done(&lone.step(at(ms), vec![ask]), 1).clone()
}

fn one(lone: &mut Lone, ms: i64, statement: Statement) -> (StatementId, StatementOutcome) {
    let published = publish(lone, ms, drafts(vec![statement]));
    (published.statements[0], published.outcomes[0])
}

fn no_effect(why: NoEffect, stands: StatementId) -> StatementOutcome {
    StatementOutcome::NoEffect {
        why,
        stands: Some(stands),
    }
}

#[test]
fn a_withdrawal_of_what_was_replaced_names_what_stands() {
    let mut lone = lone(None);
    let (first, outcome) = one(&mut lone, 0, flag(1, at(0)));
    assert_eq!(outcome, StatementOutcome::InEffect);
    let (second, _) = one(&mut lone, 10, flag(1, at(10)));
    let before = records(&lone.ledger).len();
    let repaid = Statement::Withdraw(Withdraw {
        statement: first,
        cause: WithdrawCause::Repaid,
    });
    assert_eq!(
        one(&mut lone, 20, repaid),
        (first, no_effect(NoEffect::Replaced, second))
    );
    assert_eq!(records(&lone.ledger).len(), before, "nothing is written");
    assert_eq!(
        one(&mut lone, 30, withdraw(second)).1,
        StatementOutcome::InEffect
    );
    let again = StatementOutcome::NoEffect {
        why: NoEffect::TakenBack,
        stands: None,
    };
    assert_eq!(one(&mut lone, 40, withdraw(second)), (second, again));
}

#[test]
fn a_flag_that_is_over_does_not_end_the_one_that_stands() {
    let mut lone = lone(None);
    let now = 100_000;
    let surely = |confidence, ms| flag_of(|flag| flag.confidence = confidence, 1, at(ms));
    let (stands, _) = one(&mut lone, now, surely(90, now));
    let expired = flag_of(|flag| flag.expires_at = Some(at(now)), 1, at(now));
    // Flags for this reason live for 60 s.
    let old = flag(1, at(now - 60_000));
    for over in [expired, old] {
        assert_eq!(
            one(&mut lone, now + 10, over),
            (stands, no_effect(NoEffect::Expired, stands))
        );
    }
    // An earlier observation changes nothing, unless it weighs more.
    let older = one(&mut lone, now + 20, surely(90, now - 1_000));
    assert_eq!(older, (stands, no_effect(NoEffect::Older, stands)));
    let graver = one(&mut lone, now + 20, surely(91, now - 1_000));
    assert_eq!(graver.1, StatementOutcome::InEffect);
    // Of somebody else there is nothing that it could harm.
    assert_eq!(
        one(&mut lone, now + 30, flag(2, at(0))).1,
        StatementOutcome::InEffect
    );
}

#[test]
fn a_repaid_loan_that_is_reported_again_locks_nobody() {
    let case = |name: &str, ms| flag_of(|flag| flag.case_ref = Some(name.to_owned()), 1, at(ms));
    let cure = Statement::Cure(Cure {
        subject: subject(1),
        kind: CureKind::Repaid,
        case_ref: None,
    });
    for repaid_by_cure in [true, false] {
        let mut lone = lone(None);
        let (raised, _) = one(&mut lone, 1_000, case("L-1", 500));
        let repaid = Statement::Withdraw(Withdraw {
            statement: raised,
            cause: WithdrawCause::Repaid,
        });
        let (settled, outcome) = one(
            &mut lone,
            2_000,
            if repaid_by_cure { cure.clone() } else { repaid },
        );
        assert_eq!(outcome, StatementOutcome::InEffect);
        // Last night's batch, which was made before.
        let again = one(&mut lone, 3_000, case("L-1", 500));
        assert_eq!(
            again,
            (raised, no_effect(NoEffect::Repaid, settled)),
            "by cure: {repaid_by_cure}"
        );
        let mut new = drafts(vec![case("L-1", 500)]);
        new[0].terms = PublishOptions {
            is_new: true,
            ..PublishOptions::default()
        };
        assert_eq!(
            publish(&mut lone, 3_500, new).outcomes,
            [StatementOutcome::InEffect]
        );
        assert_eq!(
            one(&mut lone, 4_000, case("L-2", 500)).1,
            StatementOutcome::InEffect
        );
        assert_eq!(
            one(&mut lone, 5_000, case("L-1", 2_500)).1,
            StatementOutcome::InEffect
        );
    }
    // What was a mistake is corrected.
    let mut lone = lone(None);
    let (raised, _) = one(&mut lone, 1_000, case("L-1", 500));
    one(&mut lone, 2_000, withdraw(raised));
    assert_eq!(
        one(&mut lone, 3_000, case("L-1", 500)).1,
        StatementOutcome::InEffect
    );
}

#[test]
fn an_upheld_objection_settles_what_was_observed_before() {
    let mut lone = lone(None);
    let (raised, _) = one(&mut lone, 1_000, flag(1, at(500)));
    let mut other = RawSigner::new(&lone.consortium, feed(1, 1));
    let dispute = Statement::Dispute(interlock_record::Dispute {
        flag: raised,
        ground: None,
    });
    lone.take(at(2_000), &[&other.sign(at(2_000), &[dispute])]);
    let upheld = Statement::Resolve(Resolve {
        flag: raised,
        outcome: Outcome::Upheld,
    });
    let (settled, _) = one(&mut lone, 3_000, upheld);
    let mut again = drafts(vec![flag(1, at(500))]);
    again[0].terms = PublishOptions {
        is_new: true,
        ..PublishOptions::default()
    };
    let again = publish(&mut lone, 4_000, again);
    assert_eq!(
        (again.statements[0], again.outcomes[0]),
        (raised, no_effect(NoEffect::Upheld, settled))
    );
    assert_eq!(
        one(&mut lone, 5_000, flag(1, at(4_500))).1,
        StatementOutcome::InEffect
    );
}

#[test]
fn of_one_flag_twice_in_a_request_the_last_counts() {
    let mut lone = lone(None);
    let confident = |confidence| flag_of(|flag| flag.confidence = confidence, 1, at(0));
    let asked = vec![confident(10), flag(2, at(0)), confident(90)];
    let request = Some(IdempotencyKey::new("k".to_owned(), Digest([1; 32])));
    let ask = |ticket| Input::publish(ticket, drafts(asked.clone()), request.clone());
    let first = done(&lone.step(at(0), vec![ask(1)]), 1).clone();
    let [other, _, last] = first.statements[..] else {
        panic!("{first:?}")
    };
    assert_eq!(other, last);
    assert_eq!(first.outcomes[0], no_effect(NoEffect::Repeated, last));
    let flags = records(&lone.ledger)
        .iter()
        .map(|record| record.header().flags)
        .sum::<u32>();
    assert_eq!(flags, 2);
    // Who tries again is told the same.
    let again = done(&lone.step(at(10), vec![ask(2)]), 2).clone();
    assert_eq!(
        (again.statements, again.outcomes),
        (first.statements, first.outcomes)
    );
}

#[test]
fn flags_over_the_quota_are_held_and_hold_no_others() {
    let mut lone = lone(Some((3, "10s")));
    let flags = |subjects: std::ops::Range<u8>| subjects.map(|it| flag(it, at(0))).collect();
    let ask = |ticket, statements| Input::publish(ticket, drafts(statements), None);
    let step = lone.step(
        at(0),
        vec![
            ask(1, flags(0..2)),
            ask(2, flags(2..5)),
            ask(3, flags(5..6)),
        ],
    );
    let outcomes = |ticket| done(&step, ticket).outcomes.clone();
    assert_eq!(outcomes(1), [StatementOutcome::InEffect; 2]);
    assert_eq!(outcomes(2), [StatementOutcome::Held; 3]);
    assert_eq!(outcomes(3), [StatementOutcome::Held]);
    let used = lone.replica.quota_use(at(0)).expect("it has a quota");
    assert_eq!((used.flags, used.used), (3, 6));
}

#[test]
fn who_wants_no_held_flags_is_told_when_there_is_room() {
    let mut lone = lone(Some((3, "10s")));
    let ask = |subjects: std::ops::Range<u8>| {
        let mut drafts = drafts(subjects.map(|it| flag(it, at(0))).collect());
        for draft in &mut drafts {
            draft.terms.within_quota = true;
        }
        Input::publish(1, drafts, None)
    };
    let step = lone.step(at(0), vec![ask(0..4)]);
    let room_at = Some(at(10_000));
    let refused = StatementOutcome::OverQuota { room_at };
    let fits = StatementOutcome::InEffect;
    assert_eq!(done(&step, 1).outcomes, [fits, fits, fits, refused]);
    let step = lone.step(at(5_000), vec![ask(4..6)]);
    let [(_, Err(error))] = &answers(&step)[..] else {
        panic!("{step:?}")
    };
    assert_eq!(*error, PublishRefused::OverQuota { room_at });
    let step = lone.step(at(10_000).plus(Span::from_millis(1)), vec![ask(4..6)]);
    assert_eq!(done(&step, 1).outcomes, [fits, fits]);
}

/// The case of the last flag that was signed.
fn signed_case(lone: &Lone) -> String {
    let record = records(&lone.ledger).pop().expect("it is written");
    let (_, _, statement) = record
        .statements(NEWEST_RULES)
        .next()
        .expect("it has the flag");
    let Ok(Statement::Flag(flag)) = statement else {
        panic!("{statement:?}")
    };
    flag.case_ref.expect("it has a case")
}

#[test]
fn others_get_a_digest_of_a_case_number() {
    let mut lone = lone(None);
    let case =
        |name: &str, subject| flag_of(|flag| flag.case_ref = Some(name.to_owned()), subject, at(0));
    one(&mut lone, 0, case("13800138001", 1));
    let digest = signed_case(&lone);
    assert!(
        digest.starts_with("sha256:") && digest.len() == 71,
        "{digest}"
    );
    one(&mut lone, 10, case("13800138001", 2));
    assert_ne!(
        signed_case(&lone),
        digest,
        "nobody sees that two borrowers have one case"
    );
    one(&mut lone, 20, case("13800138001", 1));
    assert_eq!(signed_case(&lone), digest);
}

#[test]
fn a_case_that_was_signed_in_clear_text_stays_the_same_case() {
    let mut lone = lone(None);
    let case = flag_of(|flag| flag.case_ref = Some("L-1".to_owned()), 1, at(0));
    // An earlier version of this node has signed it.
    let earlier =
        RawSigner::new(&lone.consortium, lone.feed).sign(at(0), std::slice::from_ref(&case));
    lone.take(at(1), &[&earlier]);
    one(&mut lone, 10, case);
    assert_eq!(signed_case(&lone), "L-1");
}
