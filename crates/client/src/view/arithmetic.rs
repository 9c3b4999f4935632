//! The arithmetic behind a decision: what each flag weighs, what the rules take, how the measure
//! changed. `explain` has it from a node and `decision verify` from a file; both show it with this.

use interlock_record::{IdType, Measure, Reason, Severity, Time, hex};
use interlock_wire::v1;
use serde::Serialize;

use super::{Standing, Term, time};

/// One flag and what it weighs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct FlagView {
    /// The flag's id.
    pub statement: String,
    /// The member that reported it.
    pub issuer: String,
    /// The subject's tag.
    pub subject: String,
    /// The type of identifier behind the tag.
    pub id_type: Term<IdType>,
    /// The reported reason.
    pub reason: Term<Reason>,
    /// The reported severity.
    pub severity: Term<Severity>,
    /// The issuer's certainty, in percent.
    pub confidence: u32,
    /// The measure that the issuer applied itself.
    pub applied_measure: Term<Measure>,
    /// The time of its record.
    pub time: Option<Time>,
    /// When the issuer observed it.
    pub observed_at: Option<Time>,
    /// When it expires.
    pub expires_at: Option<Time>,
    /// Whether it counts, or why not.
    pub standing: Standing,
    /// The policy's points for this reason and severity.
    pub base: u64,
    /// The issuer's weight, in percent.
    pub trust: u32,
    /// The share left after ageing, in percent.
    pub decay: u32,
    /// The share left after cures, in percent.
    pub cured: u32,
    /// When it was first cured, if it was.
    #[serde(skip)]
    pub cured_at: Option<Time>,
    /// Risk points.
    pub points: u64,
    /// The most severe measure that it supports.
    pub supports: Term<Measure>,
    /// The issuer's case number, or its digest.
    pub case_ref: String,
    /// When the open dispute began.
    pub disputed_since: Option<Time>,
    /// When the issuer must have answered the dispute.
    pub dispute_deadline: Option<Time>,
}

impl FlagView {
    /// The case number, if there is one in clear text. Other members' flags carry only a digest.
    pub fn case_number(&self) -> Option<&str> {
        Some(self.case_ref.as_str()).filter(|it| !it.is_empty() && !it.starts_with("sha256:"))
    }

    /// Whether it has expired, or was taken back, replaced or settled.
    pub const fn has_ended(&self) -> bool {
        matches!(
            self.standing,
            Standing::Expired | Standing::Replaced | Standing::Settled | Standing::TakenBack
        )
    }

    /// Whether it reports a loan's past arrears, which count for attributes but support no measure.
    pub fn is_history(&self) -> bool {
        self.reason == Reason::Overdue
            && self.expires_at.is_some()
            && self.expires_at == self.observed_at
            && matches!(self.standing, Standing::Expired | Standing::Replaced)
    }

    /// Whether both say the same about one loan under different identity documents, and count alike.
    /// Without case numbers, they must have been signed together.
    pub fn is_copy_of(&self, other: &Self) -> bool {
        let is_document = |it: &Self| matches!(it.id_type, Term::Known(it) if it.is_document());
        let facts = |it: &Self| (it.reason, it.severity, it.observed_at, it.expires_at);
        let state = |it: &Self| (it.standing, it.points, it.disputed_since.is_some());
        self.reason == Reason::Overdue
            && is_document(self)
            && is_document(other)
            && self.subject != other.subject
            && (&self.issuer, self.case_number()) == (&other.issuer, other.case_number())
            && (facts(self), state(self)) == (facts(other), state(other))
            && (self.case_number().is_some() || self.time == other.time)
    }
}

/// Groups items whose flags are [copies](FlagView::is_copy_of) of each other, in their order.
pub fn group_copies<T>(
    items: impl IntoIterator<Item = T>,
    flag: impl Fn(&T) -> &FlagView,
) -> Vec<Vec<T>> {
    let mut groups: Vec<Vec<T>> = Vec::new();
    for item in items {
        let is_copy = |group: &&mut Vec<T>| group.iter().all(|it| flag(it).is_copy_of(flag(&item)));
        match groups.iter_mut().find(is_copy) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups
}

/// What comes together for one measure.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct MeasureView {
    /// The measure concerned.
    pub measure: Term<Measure>,
    /// The totals of the flags that support it.
    #[serde(flatten)]
    pub sums: Amounts,
    /// Whether one of its rules is met.
    pub entered: bool,
    /// The rules that trigger it.
    pub rules: Vec<RuleView>,
}

/// Whether one rule is met.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct RuleView {
    /// The rule's thresholds.
    #[serde(flatten)]
    pub needs: Amounts,
    /// The points needed to keep the measure.
    pub exit_points: u64,
    /// Whether the thresholds are met.
    pub entered: bool,
    /// Whether there is enough to keep the measure.
    pub kept: bool,
    /// What it takes beyond what there is, to be entered.
    pub missing: Amounts,
}

/// What a rule asks for, and what there is of it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Amounts {
    /// Risk points.
    pub points: u64,
    /// Independent issuers.
    pub issuers: u64,
    /// The share of peers that apply the measure, in thousandths.
    pub peer_permille: u64,
}

impl Amounts {
    const fn new(points: u64, issuers: u64, peer_permille: u64) -> Self {
        Self {
            points,
            issuers,
            peer_permille,
        }
    }

    /// What is left of it when `sums` are taken off.
    const fn beyond(self, sums: Self) -> Self {
        Self::new(
            self.points.saturating_sub(sums.points),
            self.issuers.saturating_sub(sums.issuers),
            self.peer_permille.saturating_sub(sums.peer_permille),
        )
    }
}

impl From<v1::FlagAccount> for FlagView {
    fn from(flag: v1::FlagAccount) -> Self {
        Self {
            standing: flag.standing().into(),
            statement: hex(&flag.statement),
            issuer: flag.issuer,
            subject: hex(&flag.subject),
            id_type: Term::from_wire(flag.id_type),
            reason: Term::from_wire(flag.reason),
            severity: Term::from_wire(flag.severity),
            confidence: flag.confidence,
            applied_measure: Term::from_wire(flag.applied_measure),
            time: time(flag.time),
            observed_at: time(flag.observed_at),
            expires_at: time(flag.expires_at),
            base: flag.base,
            trust: flag.trust,
            decay: flag.decay,
            cured: flag.cured,
            cured_at: time(flag.cured_at),
            points: flag.points,
            supports: Term::from_wire(flag.supports),
            case_ref: flag.case_ref,
            disputed_since: time(flag.disputed_since),
            dispute_deadline: time(flag.dispute_deadline),
        }
    }
}

impl From<v1::MeasureAccount> for MeasureView {
    fn from(account: v1::MeasureAccount) -> Self {
        let sums = Amounts::new(account.points, account.issuers, account.peer_permille);

        let rule = |rule: &v1::RuleAccount| {
            let needs = Amounts::new(rule.points, rule.issuers, rule.peer_permille);
            RuleView {
                needs,
                exit_points: rule.exit_points,
                entered: rule.entered,
                kept: rule.kept,
                missing: needs.beyond(sums),
            }
        };

        Self {
            measure: Term::from_wire(account.measure),
            sums,
            entered: account.rules.iter().any(|rule| rule.entered),
            rules: account.rules.iter().map(rule).collect(),
        }
    }
}
