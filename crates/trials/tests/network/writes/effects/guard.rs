//! Writes that change nothing today, but decide what a backend's next report or a colleague's refusal does.

use interlock_engine::local::{Actor, ManualAction};
use interlock_engine::replica::{Action, CustomersChange, Write};
use interlock_record::IdType::{IdNumber, Phone};
use interlock_record::Measure::{Freeze, Lock, Review};
use interlock_record::{Reason, Statement, Withdraw, WithdrawCause};
use interlock_trials::random_statements::subject;

use super::{by_li, customer, office, register};
use crate::network::support::lender::{day, overdue};
use crate::network::support::world::flag_of;

#[test]
fn a_registration_waits_if_it_changes_whom_or_how_far_a_report_by_reference_restricts() {
    let mut lender = office(None);
    let known = vec![
        customer("C-1", "", &[(IdNumber, 1)]),
        customer("C-2", "", &[(Phone, 2)]),
        customer("C-3", "capped", &[(IdNumber, 3)]),
    ];
    lender.unsupervised(register(known), Actor::node());
    for (reference, identifiers, waits) in [
        ("C-1", &[(IdNumber, 7)][..], true),
        ("C-1", &[(IdNumber, 1), (IdNumber, 7)], true),
        ("C-1", &[(Phone, 8)], false),
        ("C-2", &[(Phone, 8)], true),
        ("C-2", &[(IdNumber, 7), (Phone, 2)], true),
        ("C-3", &[(IdNumber, 3)], true),
        ("C-4", &[(IdNumber, 3)], true),
        ("C-1", &[(IdNumber, 1), (Phone, 8)], false),
        ("C-1", &[(IdNumber, 1), (Phone, 9)], false),
        ("C-5", &[(IdNumber, 1), (IdNumber, 5)], true),
        ("C-5", &[(IdNumber, 5)], false),
    ] {
        let write = register(vec![customer(reference, "", identifiers)]);
        assert_eq!(
            lender.waits(by_li(write)).is_some(),
            waits,
            "{reference}: {identifiers:?}"
        );
    }
    for reference in ["C-5", "C-6"] {
        let mut with_tag = customer(reference, "", &[(IdNumber, 5), (IdNumber, 1)]);
        with_tag.identifiers[1].id_type = None;
        assert!(
            lender.waits(by_li(register(vec![with_tag]))).is_some(),
            "{reference}"
        );
    }
    for (reference, waits) in [("C-1", true), ("unknown", false)] {
        let removal = CustomersChange::Remove(vec![reference.to_owned()], Actor::node());
        assert_eq!(
            lender.waits(by_li(Write::Customers(removal))).is_some(),
            waits,
            "{reference}"
        );
    }
}

#[test]
fn one_person_cannot_close_a_fraud_case_ahead_of_its_severe_flag() {
    let mut lender = office(None);
    let case = Some("F-1".to_owned());
    let mild = flag_of(
        |it| (it.reason, it.applied_measure, it.case_ref) = (Reason::FraudSuspected, Review, case),
        1,
        day(19),
    );
    let statement = lender.publish(mild.clone()).statements[0];
    for write in [
        mild,
        Statement::Withdraw(Withdraw {
            statement,
            cause: WithdrawCause::Repaid,
        }),
    ] {
        assert!(
            lender.waits(lender.by_li(write.clone())).is_some(),
            "{write:?}"
        );
    }
}

#[test]
fn overturning_a_refusal_takes_two_people() {
    let mut lender = office(None);
    lender.report(overdue(95, 19));
    lender.settle();
    let (measure, seen_since) = (Lock, None);
    for (act, expected) in [
        (
            ManualAction::Refuse {
                measure,
                seen_since,
            },
            vec![],
        ),
        (
            ManualAction::Confirm {
                measure,
                seen_since,
            },
            vec![(Freeze, Lock, 1)],
        ),
    ] {
        let action = Action::Take {
            target: subject(1).into(),
            act,
            unchanged_since: None,
        };
        let id = lender.waits(by_li(Write::Action {
            action,
            token: Some("li".to_owned()),
            entries: Vec::new(),
        }));
        assert_eq!(lender.applied_to(1), Freeze);
        assert_eq!(lender.approve_as_shown(id.expect("it waits")), expected);
    }
    assert_eq!(lender.applied_to(1), Lock);
}
