#![allow(clippy::unwrap_used)]

use interlock_engine::replica::OBSERVED_WHEN_SIGNED;
use interlock_node::custody::peppers::Peppers;
use interlock_record::{
    ConsortiumId, Country, FeedHead, FeedId, FeedNumber, Flag, IdType, Pepper, SealContext,
    SigningKey, Span, Time, normalise, seal, tag,
};
use interlock_wire::v1::subject::By;
use interlock_wire::{peer, timestamp, v1};
use prost_types::Timestamp;

use super::flags::{FlagRules, MAX_FLAGS, flags};
use super::idempotency::digest;
use super::*;
use crate::borrower::{MAX_SUBJECTS, Names, Resolver};

const ID_NUMBER: &str = "11010519491231002X";

fn pepper() -> Pepper {
    Pepper::from_bytes([7; 32])
}

/// A resolver for requests that may name a tag.
fn resolver(rules: u32) -> Resolver {
    Resolver::for_test(
        Peppers::new([(1, pepper())].into()),
        rules,
        now(),
        Names::of(Some(&by_tag()), None),
    )
}

fn raw(value: &str) -> v1::Subject {
    named(v1::IdType::IdNumber, value)
}

fn named(id_type: v1::IdType, value: &str) -> v1::Subject {
    let identifier = v1::RawIdentifier {
        id_type: id_type.into(),
        value: value.to_owned(),
    };
    v1::Subject {
        by: Some(By::Identifier(identifier)),
    }
}

fn by_tag() -> v1::Subject {
    let id = normalise(IdType::IdNumber, ID_NUMBER, 1).unwrap();
    v1::Subject {
        by: Some(By::Tag(tag(&pepper(), &id).0.to_vec())),
    }
}

fn raising(subject: v1::Subject) -> v1::RaiseFlagsRequest {
    let flag = v1::FlagDraft {
        subject: Some(subject),
        id_type: v1::IdType::IdNumber.into(),
        reason: v1::Reason::Overdue.into(),
        severity: v1::Severity::High.into(),
        confidence: 100,
        applied_measure: Some(v1::Measure::Lock.into()),
        ..Default::default()
    };
    v1::RaiseFlagsRequest {
        flags: vec![flag],
        idempotency_key: "k".into(),
        ..Default::default()
    }
}

fn now() -> Time {
    Time::from_micros(1_767_225_600_000_000).unwrap()
}

/// Whether a request, as it would be hashed, has an identifier in it.
fn has_identifier(request: &impl prost::Message) -> bool {
    let bytes = request.encode_to_vec();
    bytes
        .windows(17)
        .any(|window| window == &ID_NUMBER.as_bytes()[..17])
}

/// Flags whose ground was observed up to then.
fn until(latest: Time) -> FlagRules {
    FlagRules {
        latest,
        needs_notice: false,
    }
}

#[test]
fn what_is_hashed_has_the_tag_and_not_the_identifier() {
    let digest_of = |subject: fn() -> v1::Subject| {
        let mut raise = raising(subject());
        flags(&resolver(1), &mut raise, until(now())).unwrap();
        let mut better = v1::RaiseCureRequest {
            subject: Some(subject()),
            kind: v1::CureKind::Repaid.into(),
            ..Default::default()
        };
        cure(&resolver(1), &mut better).unwrap();
        let mut done = v1::ReportReceiptRequest {
            subject: Some(subject()),
            measure: v1::Measure::Lock.into(),
            ..Default::default()
        };
        receipt(&resolver(1), &mut done).unwrap();
        assert!(!has_identifier(&raise) && !has_identifier(&better) && !has_identifier(&done));
        [
            digest("RaiseFlags", &raise),
            digest("RaiseCure", &better),
            digest("ReportReceipt", &done),
        ]
    };
    // A second try by tag is the same write: the hash can hold nothing of the identifier.
    assert_eq!(digest_of(|| raw(ID_NUMBER)), digest_of(by_tag));
    assert_eq!(digest_of(|| raw("11010519491231002x ")), digest_of(by_tag));
}

#[test]
fn a_request_that_is_refused_forgets_its_identifiers_too() {
    let wrong = "110105194912310020";
    let mut bad = raising(raw(wrong));
    bad.flags[0].confidence = 0;
    let refused = flags(&resolver(1), &mut bad, until(now())).unwrap_err();
    assert!(!refused.message().contains(wrong));
    assert!(
        !refused
            .details()
            .windows(17)
            .any(|window| window == &wrong.as_bytes()[..17])
    );
    assert!(!has_identifier(&bad));

    let mut many = v1::RaiseFlagsRequest {
        flags: vec![raising(raw(ID_NUMBER)).flags.remove(0); MAX_FLAGS + 1],
        ..Default::default()
    };
    assert!(flags(&resolver(1), &mut many, until(now())).is_err());
    assert!(!has_identifier(&many));

    let mut subjects_asked = vec![raw(ID_NUMBER); MAX_SUBJECTS + 1];
    assert!(resolver(1).subjects(&mut subjects_asked).is_err());
    assert!(!subjects_asked.iter().any(has_identifier));
}

#[test]
fn an_identifier_in_other_text_is_refused_and_not_repeated() {
    let refused = |change: fn(&mut v1::RaiseFlagsRequest)| {
        let mut request = raising(by_tag());
        change(&mut request);
        flags(&resolver(1), &mut request, until(now())).unwrap_err()
    };
    for refused in [
        refused(|it| it.idempotency_key = format!("case {ID_NUMBER}")),
        refused(|it| it.flags[0].case_ref = ID_NUMBER.to_owned()),
        refused(|it| it.flags[0].rule_version = format!("v1 {ID_NUMBER}")),
    ] {
        assert!(refused.message().contains("ID_NUMBER"), "{refused}");
        assert!(!refused.message().contains(ID_NUMBER), "{refused}");
    }
    let mut recalling = v1::RecallRequest {
        rule_version: ID_NUMBER.to_owned(),
        cause: v1::WithdrawCause::Error.into(),
        ..Default::default()
    };
    assert!(recall(&recalling, Country::CHINA).is_err());
    recalling.rule_version = "v1".to_owned();
    assert!(recall(&recalling, Country::CHINA).is_ok());
}

/// What goes to other members is encrypted on the wire; this is what is encrypted there.
#[test]
fn the_frames_that_peers_get_have_the_tag_and_not_the_identifier() {
    let statements = flags(&resolver(1), &mut raising(raw(ID_NUMBER)), until(now())).unwrap();
    let body = statements
        .statements
        .iter()
        .map(|Draft { statement, .. }| ([7; 16], statement.encode().unwrap()));
    let context = SealContext {
        consortium: ConsortiumId([1; 32]),
        feed: FeedId {
            member: "acme".parse().unwrap(),
            number: FeedNumber(1),
        },
        time: now(),
        charter_version: 1,
        tag_scheme: 1,
        pepper_epoch: 1,
    };
    let key = SigningKey::from_seed([5; 32]);
    let record = seal(&key, &FeedHead::empty(), context, body.collect()).unwrap();
    let records = peer::Records {
        records: vec![record.signed().encode()],
    };
    let frame = peer::PushFrame {
        kind: Some(peer::push_frame::Kind::Records(records)),
    };
    assert!(!has_identifier(&frame));
    let id = normalise(IdType::IdNumber, ID_NUMBER, 1).unwrap();
    let sent = prost::Message::encode_to_vec(&frame);
    assert!(
        sent.windows(32)
            .any(|window| window == tag(&pepper(), &id).0)
    );
}

#[test]
fn a_placeholder_is_nobody_to_flag() {
    let mut request = raising(raw("111111111111111"));
    request.flags.push(raising(raw(ID_NUMBER)).flags.remove(0));
    let refused = flags(&resolver(1), &mut request, until(now())).unwrap_err();
    assert!(
        refused
            .message()
            .contains("flags[0].subject.identifier.value"),
        "{refused}"
    );
    assert!(refused.message().contains("placeholder"), "{refused}");
}

/// The flag that a request raises under these rules, or why it is refused.
fn raised(rules: u32, id_type: v1::IdType, subject: v1::Subject) -> Result<Flag, String> {
    let mut request = raising(subject);
    request.flags[0].id_type = id_type.into();
    let flags = flags(&resolver(rules), &mut request, until(now()));
    match flags
        .map_err(|refused| refused.message().to_owned())?
        .statements
        .remove(0)
        .statement
    {
        Statement::Flag(flag) => Ok(flag),
        other => panic!("{other:?}"),
    }
}

#[test]
fn passports_and_permits_need_newer_rules() {
    use v1::IdType::{Passport, ResidencePermit, TravelPermit, Unspecified};
    for (id_type, value) in [
        (Passport, "USA 910239248"),
        (TravelPermit, "H76543210"),
        (ResidencePermit, "KAZ110090123105"),
    ] {
        let refused = raised(1, Unspecified, named(id_type, value)).unwrap_err();
        assert!(
            refused.contains("flags[0].subject.identifier.id_type"),
            "{refused}"
        );
        assert!(
            refused.contains("rules = 2") && !refused.contains(value),
            "{refused}"
        );
        assert_eq!(
            raised(1, id_type, named(id_type, value)),
            Err(refused),
            "it is said once"
        );
        let refused = raised(1, id_type, by_tag()).unwrap_err();
        assert!(refused.contains("flags[0].id_type"), "{refused}");

        let flag = raised(2, Unspecified, named(id_type, value)).unwrap();
        assert_eq!(v1::IdType::from(flag.id_type), id_type);
        assert_eq!(raised(2, id_type, by_tag()).unwrap().id_type, flag.id_type);
    }
}

#[test]
fn a_permit_with_an_identity_number_is_flagged_as_one() {
    use v1::IdType::{IdNumber, Phone, ResidencePermit, Unspecified};
    let expected = raised(1, IdNumber, raw("932682198501010017")).unwrap();
    let permit = || named(ResidencePermit, "932682198501010017");
    for id_type in [Unspecified, ResidencePermit, IdNumber] {
        assert_eq!(
            raised(2, id_type, permit()),
            Ok(expected.clone()),
            "{id_type:?}"
        );
    }
    let refused = raised(2, Phone, permit()).unwrap_err();
    assert!(
        refused.contains("expected the identifier's, ID_NUMBER"),
        "{refused}"
    );
}

#[test]
fn the_clock_of_a_backend_may_be_a_little_ahead() {
    let latest = now().plus(Span::from_millis(500));
    let observed = |ahead: Option<i64>| {
        let mut request = raising(by_tag());
        let at = |micros| timestamp(Time::from_micros(now().micros() + micros).unwrap());
        // Some clocks have nanoseconds.
        request.flags[0].observed_at = ahead.map(at).map(|at| Timestamp {
            nanos: at.nanos + 999,
            ..at
        });
        match flags(&resolver(1), &mut request, until(latest))
            .map(|mut it| it.statements.remove(0).statement)
        {
            Ok(Statement::Flag(flag)) => Some(flag.observed_at),
            Ok(other) => panic!("{other:?}"),
            Err(_) => None,
        }
    };
    assert_eq!(observed(None), Some(OBSERVED_WHEN_SIGNED));
    assert_eq!(observed(Some(0)), Some(now()));
    assert_eq!(
        observed(Some(2_000)),
        Some(now().plus(Span::from_millis(2)))
    );
    assert_eq!(observed(Some(500_001)), None);
}
