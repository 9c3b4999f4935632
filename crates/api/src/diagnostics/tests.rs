//! Every diagnostic that the node can emit has the arguments that its entry in the catalogue needs.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::{LostActivity, LostDispute};
use interlock_engine::local::{ActKind, ActionFate, ActionMove, RegistrationWarning};
use interlock_engine::replica::LoanCaveat;
use interlock_node::peers::link_error::{LinkError, NotListening};
use interlock_node::readiness::SigningProblem;
use interlock_node::sentences::sentence;
use interlock_record::{
    Country, FeedId, FeedNumber, Measure, NumberFault, RecordId, StatementId, SubjectTag,
};
use interlock_types::claims::{MissingHead, SignedHead};
use interlock_types::clock::ClockProblem;
use interlock_types::drafts::ReviewCaveat;
use interlock_types::not_signing::{NotSigning, RemainingWait};
use interlock_types::proof::Difference;
use interlock_wire::Violations;
use jiff::tz::{TimeZone, offset};

use super::*;
use crate::{customers, loans};

const AT: Time = Time::MIN;
const TAG: SubjectTag = SubjectTag([1; 32]);
/// Larger than any code.
const CODE_LIMIT: i32 = 10_000;

/// An array of values of an enum. It compiles only if every variant is listed.
macro_rules! every {
    ($type:ident: $($variant:ident $(($($value:tt)*))? $({$($field:tt)*})?),* $(,)?) => {{
        #[allow(unreachable_patterns, reason = "a variant may have several samples")]
        let _is_exhaustive = |value: $type| match value {
            $($type::$variant { .. } => (),)*
        };
        [$($type::$variant $(($($value)*))? $({$($field)*})?),*]
    }};
}

#[test]
fn every_diagnostic_has_the_arguments_of_its_entry() {
    let samples = [
        of_statements(),
        of_input(),
        of_loans(),
        of_other_calls(),
        of_the_node(),
    ]
    .concat();
    // Times are parsed only in a zone other than UTC.
    let zone = TimeZone::fixed(offset(8));
    let has_sentence =
        |it: &Diagnostic| interlock_i18n::diagnostic(it.code, &it.args, &zone).is_some();
    for sample in &samples {
        assert!(
            has_sentence(sample),
            "{}: {:?}",
            sample.code().name(),
            sample.args
        );
    }

    let sampled: BTreeSet<Code> = samples.iter().map(Diagnostic::code).collect();
    for code in (1..CODE_LIMIT).filter_map(|number| Code::try_from(number).ok()) {
        assert!(
            has_sentence(&code.into()) || sampled.contains(&code),
            "{} needs arguments, but has no sample here",
            code.name()
        );
    }
}

#[test]
fn a_node_that_awaits_its_peers_says_when_it_signs() {
    let awaiting = |needed, more_groups| NotSigning::AwaitingPeers {
        answered: 0,
        needed,
        groups: (1..=6).map(|number| format!("g{number}")).collect(),
        fallback: Some(RemainingWait {
            more_groups,
            wait_seconds: 10,
        }),
    };
    for (reason, expected) in [
        (awaiting(1, 0), "no group has answered"),
        (awaiting(2, 0), "g5, ...; otherwise it signs in 10 s"),
        (awaiting(2, 1), "10 s after all members of 1 more group "),
        (awaiting(2, 2), "2 more groups"),
    ] {
        let text = sentence(&reason.diagnostic());
        assert!(text.contains(expected), "{text}");
    }
}

fn diagnose<T: Diagnose>(values: impl IntoIterator<Item = T>) -> Vec<Diagnostic> {
    values.into_iter().map(|it| it.diagnostic()).collect()
}

fn cases() -> Vec<String> {
    vec!["L-1".to_owned(), String::new()]
}

fn feed() -> FeedId {
    FeedId {
        member: "bolt".parse().expect("a member id"),
        number: FeedNumber(1),
    }
}

fn of_statements() -> Vec<Diagnostic> {
    let not_counted = every!(NotCounted:
        Held { groups: 1, sequence: 0 }, Held { groups: 2, sequence: 7 }, OverQuota,
        Refused(FlagRefusal::WouldLower), OverDailyLimit, NoEffect(NoEffect::Older), Expired,
        NoAppliedMeasure, NoWeight,
    );
    let refusals = every!(FlagRefusal: NoAppliedMeasure, WouldLower);
    let no_effect = every!(NoEffect:
        Repeated, Expired, Repaid, Upheld, Replaced, TakenBack, Older, Recorded, Erased, Blocked,
    );
    let shortfalls = every!(WriteWarning:
        NoCureRule, NothingMatched(Vec::new()), NothingMatched(cases()),
        SharedIdentifier { cases: cases(), nothing_matched: false },
        CuredOnShared(Vec::new()), CuredOnShared(cases()), StillFlagged(StatementId([1; 32])),
        MootDispute(AT),
    );
    let disputes = every!(DisputeWarning:
        AlreadyOpen { deadline: AT }, OverLimit { limit: 1 }, NotOpened,
        OtherCasesEnded { cases: cases() }, Unverified, NothingCorrected, Moot { deadline: AT },
    );
    [
        diagnose(not_counted),
        diagnose(refusals.map(NotCounted::Refused)),
        diagnose(no_effect.map(NotCounted::NoEffect)),
        shortfalls.each_ref().map(not_achieved).to_vec(),
        diagnose(disputes),
    ]
    .concat()
}

fn of_input() -> Vec<Diagnostic> {
    let id_type = IdType::Phone;
    let country = Country::default();
    let identifiers = every!(IdentifierError:
        Length { id_type, length: 1 }, Character { id_type, position: 1 }, CheckDigit { id_type },
        Date { id_type }, Impossible { id_type }, Country { id_type }, Rules { id_type, rules: 1 },
        Placeholder { id_type }, Foreign { id_type, country, fault: NumberFault::Date },
    );
    let faults = every!(NumberFault:
        Length(1), Character(1), CheckDigit, Date, Impossible, Ambiguous, Prefix,
    );
    let subjects = every!(SubjectError:
        Missing, Tag { length: 1 }, Tag { length: HEX_AS_BASE64_BYTES }, IdTypeMissing,
        Identifier(identifiers[0]), NoPepper, UnknownCustomer, UntypedCustomer, Mismatch,
    );
    let actors = every!(InvalidActor: Length { most: 1, got: 2 }, Control, Identifier(id_type));
    let problems = [
        diagnose(identifiers),
        diagnose(faults.map(|fault| IdentifierError::Foreign {
            id_type,
            country,
            fault,
        })),
        diagnose(subjects),
        diagnose(actors.map(|error| InvalidPerson { error, note: "" })),
        diagnose([ContainsIdentifier(id_type)]),
        vec![case_required(&cases())],
    ]
    .concat();

    // The diagnostic of an invalid item is read back from a status, which has fewer arguments.
    let items = problems.iter().map(|problem| {
        let mut violations = Violations::default();
        violations.add_diagnostic("flags[0]", problem.clone(), "wrong");
        InvalidItem(violations.into_status())
    });
    [
        diagnose(items),
        diagnose([InvalidItem(Status::invalid_argument("wrong"))]),
        diagnose(every!(Tolerated: Identifier(id_type), MisreadLabel, PlaceholderDevice)),
        problems,
    ]
    .concat()
}

fn of_loans() -> Vec<Diagnostic> {
    let caveats = every!(LoanCaveat:
        Conflict, AlreadyCorrected, EpochUnknown(1), LaterReport(AT), OverQuota(None),
        OverDailyLimit, Held(1), Blocked(LostDispute::default()),
        Blocked(LostDispute { is_lapse: true, ..LostDispute::default() }),
        Uncounted(LostActivity::default()), NothingToReinstate, ReinstatementNeedsPerson,
        ReinstatementNeedsNotice, ReinstatementTooEarly(AT), FlaggedAtNextReport, Reopened(AT),
        UpheldLater(AT), ChangedSince, NotCounted, FlagEnded, RepaidLater(AT), FlaggedLater(AT),
        TooOld, NoCureRule, NoAppliedMeasure, NoWeight, FraudFlagsKept, Simulated, BelowMinimum,
        SoldToMember, SoldWithoutBuyer, SoldToOutsider, SoldAfterDispute,
        HistoryOverQuota(None),
        HistoryOverDailyLimit, LaterFlagStands(AT), LaterReportsVoided(AT), OtherBorrower,
        Voided(AT), NotPast(AT), DocumentKept(AT), DocumentRemoved, DocumentWaits,
        LaterFlagEnded(AT), FlaggedAfterSale(AT), HistoryIncomplete(AT), DisputeMoot(AT),
        SeveralIdNumbers, FlagWaits(AT), BorrowerChanged, BorrowerAssumed, UnconfirmedBorrower,
        UnconfirmedBuyBack(AT), CorrectionMatched(AT), NothingCorrected(None), BeforeRestore,
        NotARepayment, UnmatchedRepayment, NotShared, StaysShared, Disowned, FlagsStay, Erased,
        FlagLeft(AT), RepaymentLeft(AT), ReturnedFlagsLeft(AT), RepeatLeft(1), RecallIncomplete,
    );
    let mut samples = caveats.map(|it| loans::diagnostic(it, 2)).to_vec();
    // Only stored warnings, and nodes of 0.6.0, have this code.
    samples.push(Code::LoanFlaggedAfterDispute.with("at", AT));
    samples.extend([
        Code::ListIncomplete.with("received", 1).with("size", 2),
        Code::ListAbandoned.with("count", 1).with("name", "cards"),
        Code::ListSuperseded.with("at", AT),
        Code::ListUnconfirmed.with("count", 5).with("name", "cards"),
        Code::ListEndsDelayed
            .with("count", 1)
            .with("cause", "DEGRADED"),
    ]);
    samples
}

fn of_other_calls() -> Vec<Diagnostic> {
    let action = |fate| ActionMove {
        fate,
        kind: ActKind::Override,
        measure: Measure::Lock,
        audit: 1,
        subject: TAG,
    };
    let fates = every!(ActionFate:
        Followed, Kept, LeftBehind, Released, NotReleased, Eases, GivesWay,
    );
    let actions = fates.map(|fate| RegistrationWarning::Action(action(fate)));
    let registrations = every!(RegistrationWarning:
        DocumentsReplaced, WrongDocumentFlagged, SeveralIdNumbers, RequestDropped(1),
        Action(action(ActionFate::Kept)),
    );
    let reviews = every!(ReviewCaveat:
        NoCustomers, UnjudgedApplicants(1), ChangedChecks { stricter: 1, milder: 2 }, Simulated,
        NewPepper, Counter, NewCounter, RecordsMissing,
    );
    let differences = every!(Difference:
        Record { arrival: 1, why: "wrong".to_owned() },
        Head { feed: feed(), kept: 1, recomputed: 2 },
        Evidence { subject: TAG },
        Decision { subject: TAG, kept: "LOCK".to_owned(), recomputed: "NONE".to_owned() },
    );
    let error = Status::unavailable("no answer");
    [
        diagnose(actions.map(customers::diagnostic)),
        diagnose(registrations.map(customers::diagnostic)),
        diagnose(reviews),
        diagnose(differences),
        diagnose(every!(Gap: OldPepper(1), OutdatedCustomer)),
        diagnose(
            every!(PartialFailure: Write(&error), NoticeCheck(&error), NoticeDisputes(&error)),
        ),
    ]
    .concat()
}

fn of_the_node() -> Vec<Diagnostic> {
    let feed = feed();
    let peer = feed.member;
    let head = SignedHead {
        sequence: 3,
        id: RecordId([7; 32]),
    };
    let fallback = Some(RemainingWait {
        more_groups: 1,
        wait_seconds: 10,
    });
    let text = || "text".to_owned();

    let not_signing = every!(NotSigning:
        FeedRetired { feed, charter_version: 2 }, FeedForked { feed, sequence: 3 },
        KeyInUse(head), OwnRecordReplaced(head),
        OwnRecordsMissing(MissingHead { head, shown_by: None, ledger_ends: 1 }),
        OwnRecordsClaimed { peer, sequence: 3, stored: 1, until: AT },
        AwaitingPeers { answered: 0, needed: 1, groups: Vec::new(), fallback: None },
        AwaitingAllMembers { members: vec![peer], fallback },
        Clock(ClockProblem::Apart(1)), LastRecordInFuture { now: AT, until: AT },
    );
    let clocks = every!(ClockProblem:
        Uncertain(1), Apart(-1), BehindRecords(-1), Unconfirmed(1), Jumped(1),
    );
    let signing = every!(SigningProblem:
        Signer(text()), Replica(NotSigning::KeyInUse(head)), OldCharter,
    );
    let links = every!(LinkError:
        Unreachable { reason: "UNREACHABLE", error: text() },
        Failed { reason: text(), error: text() },
        Left, FeedRetired, Moved, Closed, NoHello, Timeout, ShuttingDown,
    );
    [
        diagnose(not_signing),
        diagnose(clocks),
        diagnose(signing),
        diagnose(links),
        diagnose([NotListening {
            address: text(),
            error: text(),
        }]),
    ]
    .concat()
}
