//! What a member knows when it acts alone.

use super::*;

fn by(member: &str) -> Position {
    Position::last(member.parse().expect("a name"), Time::MIN)
}

/// A flag and a cure by each issuer. A third member has disputed each flag, and its issuer has answered.
fn evidence(issuers: &[&str], hold: &Hold) -> Evidence {
    let mut all = Evidence::default();
    for (flag, issuer) in issuers.iter().enumerate() {
        let position = by(issuer);
        all.flags.push(Flag {
            position,
            id_type: IdType::IdNumber,
            reason: Reason::Overdue,
            case: None,
            severity: Severity::High,
            confidence: 100,
            applied_measure: Measure::Lock,
            observed_at: position.time,
            expires_at: None,
            origin: Origin::FirstHand,
            hold: hold.clone(),
            withdrawn_at: None,
            retracted_at: None,
            repaid_at: None,
        });
        all.cures.push(Cure {
            position,
            kind: CureKind::Repaid,
            case: None,
            withdrawn_at: None,
        });
        all.disputes.push(Dispute {
            position: by("cato"),
            flag,
            ground: None,
        });
        all.resolves.push(Resolve {
            position,
            flag,
            outcome: Outcome::Upheld,
        });
    }
    all
}

#[test]
fn a_member_alone_has_its_own_flags_unheld_and_everyones_disputes_of_them() {
    let mut all = evidence(&["acme", "bolt"], &Hold::Held(Vec::new()));
    all.receipts.push(Receipt {
        position: by("acme"),
        measure: Measure::Lock,
        ground: ReceiptBasis::Unnamed,
    });
    assert_eq!(
        all.alone(by("bolt").member),
        evidence(&["bolt"], &Hold::Free)
    );
    assert_eq!(all.alone(by("cato").member), Evidence::default());
}
