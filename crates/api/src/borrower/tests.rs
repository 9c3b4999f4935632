use interlock_engine::replica::IdempotencyKey;
use interlock_node::custody::peppers::Peppers;
use interlock_record::Pepper;
use interlock_wire::Violations;
use interlock_wire::v1::IdType::{Device, Passport, Phone};

use super::*;

/// Resolves a borrower at a node whose peppers go up to `epoch`.
fn resolve(epoch: u8, rules: u32, given: &[(v1::IdType, &str)]) -> (Borrower, IdempotencyKey) {
    let identifiers = given.iter().map(|&(id_type, value)| v1::Identifier {
        id_type: id_type.into(),
        by: Some(v1::identifier::By::Value(value.to_owned())),
    });
    let mut request = v1::Borrower {
        identifiers: identifiers.collect(),
        ..Default::default()
    };
    let peppers = Peppers::new(
        (1..=epoch)
            .map(|it| (it.into(), Pepper::from_bytes([it; 32])))
            .collect(),
    );
    let now = "2026-01-01T00:00:00Z".parse().expect("a time");
    let resolver = Resolver::for_test(peppers, rules, now, Names::of(None, Some(&request)));
    let borrower = resolver.borrower(
        "borrower",
        Some(&mut request),
        Usage::Record,
        &mut Violations::default(),
    );
    (
        borrower.expect("valid identifiers"),
        resolver
            .idempotency("Call", "key".into(), &request)
            .expect("a key"),
    )
}

#[test]
fn order_spelling_and_pepper_change_neither_preference_nor_retries() {
    let (first, sent) = resolve(
        1,
        2,
        &[
            (Phone, "13912345678"),
            (Passport, "USA 910239248"),
            (Passport, "DEU C01X00T47"),
        ],
    );
    let again = [
        (Passport, "D<<C01X00T47"),
        (Passport, "US910239248"),
        (Phone, "+86 139 1234 5678"),
        (Phone, "13912345678"),
    ];
    for epoch in 1..8 {
        let (borrower, retry) = resolve(epoch, 2, &again);
        assert_eq!(borrower.preferred().all[0], first.preferred().current);
        assert!(retry.matches(&sent.digest.0));
        assert!(!resolve(epoch, 2, &again[1..]).1.matches(&sent.digest.0));
    }
}

#[test]
fn a_device_keeps_its_tag_of_rules_1() {
    let (old, sent) = resolve(1, 1, &[(Device, "AB:CD:EF:01:23:45")]);
    assert!(
        resolve(2, 2, &[(Device, "AB:CD:EF:01:23:45")])
            .1
            .matches(&sent.digest.0)
    );
    let (new, _) = resolve(2, 2, &[(Device, "ab:cd:ef:01:23:45")]);
    assert!(new.tags().any(|tag| tag == old.preferred().current));
    assert_eq!(resolve(1, 2, &[(Device, "dev-7")]).0.tags().count(), 1);
}
