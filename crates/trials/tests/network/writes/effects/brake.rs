//! The brake counts every measure that no person chose.

use interlock_engine::local::Actor;
use interlock_engine::replica::Write;
use interlock_record::IdType::IdNumber;
use interlock_record::Measure::{Freeze, Review};

use super::{by_li, customer, moves, of, office, register};
use crate::network::support::lender::{Lender, overdue};

fn add_debtor(lender: &mut Lender, person: u8, group: &str, days: u32) {
    let debtor = customer(&format!("C-{person}"), group, &[(IdNumber, person)]);
    lender.unsupervised(register(vec![debtor]), Actor::node());
    lender.report(of(person, overdue(days, 18)));
    lender.settle();
}

#[test]
fn it_holds_the_freeze_that_stands_in_for_a_lock() {
    for group in ["", "capped"] {
        let mut lender = office(Some(2));
        (1..=10).for_each(|person| add_debtor(&mut lender, person, group, 95));
        let frozen = |lender: &Lender| {
            (1..=10)
                .filter(|it| lender.applied_to(*it) == Freeze)
                .count()
        };
        assert_eq!(
            (frozen(&lender), lender.lone.replica.brake().waiting),
            (2, 8),
            "{group}"
        );

        assert_eq!(
            moves(&lender.effect_of(by_li(Write::ReleaseBrake)).people),
            [(Review, Freeze, 8)]
        );
        assert_eq!(lender.waits(by_li(Write::ReleaseBrake)), None);
        lender.settle();
        assert_eq!(
            (frozen(&lender), lender.lone.replica.brake().waiting),
            (10, 0),
            "{group}"
        );
    }
}

#[test]
fn releasing_it_does_not_overturn_an_earlier_refusal() {
    let mut lender = office(Some(1));
    (1..=2).for_each(|person| add_debtor(&mut lender, person, "", 65));
    let id = lender.waits(by_li(Write::KeepBraked)).expect("it waits");
    lender.approve_as_shown(id);
    add_debtor(&mut lender, 3, "", 65);
    assert_eq!(lender.waits(by_li(Write::ReleaseBrake)), None);
    lender.settle();
    lender.report(of(2, overdue(66, 19)));
    lender.settle();
    assert_eq!(
        [1, 2, 3].map(|it| lender.applied_to(it)),
        [Freeze, Review, Freeze]
    );
}
