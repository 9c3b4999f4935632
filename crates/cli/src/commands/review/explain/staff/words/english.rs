//! The words in English. Measures and reasons have their names of the API, which other commands take.

use std::iter;

use interlock_client::view::{ActivityView, Hint, SeenView};
use interlock_record::Span;
use jiff::tz::TimeZone;

use super::{Act, Next, Titles, Words, minute, number_and_unit};
use crate::output::{counted, listed};

#[derive(Debug)]
pub(super) struct English;

const TITLES: Titles = Titles {
    flags: "flags about this person",
    no_flags: "no flags about this person",
    flag_columns: ["FLAG", "LENDER", "REASON", "SEVERITY", "OBSERVED"],
    case: "CASE",
    points: "risk points of each flag (more points, more risk)",
    point_columns: ["FLAG", "UP TO", "POINTS", "HOW"],
    rules: "what each measure takes (so far/needed)",
    rule_columns: ["MEASURE", "POINTS", "LENDERS", "KEPT AT", "STILL MISSING"],
    peers: "PEERS",
    activity_columns: ["MEASURE", "COUNTED", "WITHIN", "LENDERS", "NEEDED", "UNTIL"],
    changes: "changes of the consortium's decision",
    no_changes: "the consortium has never decided about this person",
    change_columns: ["AT", "FROM", "TO", "", "BECAUSE OF"],
    planned: "planned",
    local: "what people did here",
    ids: "ids (for other commands, such as interlock dispute open)",
    borrower: "borrower",
};

impl Words for English {
    fn titles(&self) -> &'static Titles {
        &TITLES
    }

    fn measure<'a>(&self, name: &'a str) -> &'a str {
        name
    }

    fn reason<'a>(&self, name: &'a str) -> &'a str {
        name
    }

    fn severity<'a>(&self, name: &'a str) -> &'a str {
        name
    }

    fn applies(&self, measure: &str, at: Option<String>, how: Option<String>) -> String {
        let at = at.map(|at| format!(" at {at}")).unwrap_or_default();
        let meaning = match measure {
            "NONE" => ": no restriction",
            "OBSERVE" => ": watch more closely, restrict nothing",
            "REVIEW" => ": ask for more proof",
            "REDUCE_LIMIT" => ": a lower credit limit",
            "ZERO_LIMIT" => ": a credit limit of zero",
            "FREEZE" => ": no new drawdown",
            "LOCK" => ": no credit at all",
            "CLOSE" => ": close the account",
            _ => "",
        };
        let how = how.map(|how| format!(" ({how})")).unwrap_or_default();
        format!("{measure} here{at}{meaning}{how}")
    }

    fn because(&self, because: &str, decided: &str) -> Option<String> {
        Some(match because {
            "DECIDED" | "UNSPECIFIED" => return None,
            "CONFIRMED" => "approved by a person".to_owned(),
            "WAITS" => format!("{decided} awaits approval"),
            "REFUSED" => format!("{decided} was not approved"),
            "EXEMPTED" => "eased here only".to_owned(),
            "OVERRIDDEN" => "set by hand, here only".to_owned(),
            "SIMULATED" => "trial run, nothing is enforced".to_owned(),
            "GROUP" => "the most for this group of customers".to_owned(),
            newer => newer.to_owned(),
        })
    }

    fn period(&self, since: Option<String>, until: Option<(String, Next)>) -> String {
        let since = since.map(|since| format!("since {since}, ")).unwrap_or_default();
        let Some((until, next)) = until else { return format!("{since}no end date") };
        let next = match next {
            Next::Lifted => ", then no restriction".to_owned(),
            Next::To(measure) => format!(", then {measure}"),
            Next::RunsOut => String::new(),
            Next::Changes => ", when it changes".to_owned(),
        };
        format!("{since}until {until}{next}")
    }

    fn reported(&self, reason: &str, issuers: &[&str]) -> String {
        if issuers.is_empty() {
            return reason.to_owned();
        }
        format!("{reason} ({})", issuers.join(", "))
    }

    fn borrowing(&self, rule: &ActivityView) -> String {
        let (within, lenders) = (self.span(rule.within), counted(rule.counted, "lender"));
        match &*rule.kind.name() {
            "GRANTED" => format!("open loans from {lenders} within {within}"),
            _ => format!("applications to {lenders} within {within}"),
        }
    }

    fn reasons(&self, reasons: &[String]) -> String {
        let reasons: Vec<&str> = reasons.iter().map(String::as_str).collect();
        format!("because of {}", listed(&reasons))
    }

    fn caution(&self, reason: &str) -> Option<&'static str> {
        let is_suspicion = reason == "FRAUD_SUSPECTED";
        is_suspicion.then_some("FRAUD_SUSPECTED is a suspicious application to verify, not proof")
    }

    fn consortium(
        &self,
        announced: &str,
        since: Option<String>,
        in_force: Option<(&str, Option<String>)>,
    ) -> String {
        let Some((effective, until)) = in_force else {
            let since = since.map(|since| format!(" since {since}")).unwrap_or_default();
            return format!("consortium: {announced}{since}");
        };
        let until = until.map(|until| format!(" until {until}")).unwrap_or_default();
        format!("consortium: {announced}, not yet in force; {effective}{until}")
    }

    fn earlier(&self, measure: &str, since: Option<String>, until: &str, because: &str) -> String {
        let since = since.map(|since| format!(" from {since}")).unwrap_or_default();
        let why = match because {
            "RAN_OUT" => "its flags are too old",
            "REPLACED" => "a flag was updated",
            "CURED" => "what was missing has been verified",
            "REPAID" => "the debt was paid",
            "WITHDRAWN" | "UNSPECIFIED" => "a flag was taken back",
            "DISPUTED" => "an objection is being looked into",
            "UNANSWERED" => "an objection was not answered in time",
            "RECALLED" => "many flags were taken back at once",
            "MISTAKE" => "a flag was wrong and was taken back",
            "UPHELD" => "an objection was upheld",
            newer => newer,
        };
        format!("earlier: {measure}{since} to {until}; it ended because {why}")
    }

    fn hint(&self, hint: &Hint, zone: &TimeZone) -> Option<String> {
        Some(match hint {
            Hint::NotYetInForce { .. }
            | Hint::Waits { .. }
            | Hint::Refused { .. }
            | Hint::Exempted { .. }
            | Hint::Overridden { .. } => return None,
            Hint::OwnDecision { announced, effective } => {
                let in_force = if announced == effective {
                    String::new()
                } else {
                    format!(" ({effective} is in force)")
                };
                format!(
                    "our own decision is {announced}{in_force}: it also counts our flags that are not shared, and leaves us out of the peers"
                )
            }
            Hint::Simulated => "this node is on a trial run: it enforces nothing".to_owned(),
            Hint::WouldApply { measure } => format!("without the trial run, {measure} would apply"),
            Hint::Disputed { flag, issuer, deadline } => {
                let deadline = minute(*deadline, zone);
                format!(
                    "flag {flag} is disputed: {issuer} must answer before {deadline}, or the flag ends"
                )
            }
            Hint::CountOnce { issuer, reason, flags } => {
                format!(
                    "{issuer} has {flags} flags for {reason}: only the one with most points counts"
                )
            }
            Hint::Held { flags } => {
                let flags = counted(*flags, "flag");
                format!("{flags} over the quota held back, to count once enough lenders accept")
            }
            Hint::Unheard { members } => {
                let members = members.join(", ");
                format!("this answer may be out of date: no recent word from {members}")
            }
            Hint::UnreadableCharter(charter) => format!(
                "this node's program cannot read version {} of the charter: it gets nothing new before an upgrade",
                charter.version
            ),
            Hint::MissingStatements { count } => {
                let count = counted(*count, "record");
                format!("this node is still fetching {count}: it may count too few lenders")
            }
        })
    }

    fn note(&self, text: &str) -> String {
        format!("note: {text}")
    }

    fn product(&self, base: u64, percentages: [u32; 4]) -> String {
        // The names are those of the policy's manual, but for confidence: that is read as trust in the borrower.
        let factors = ["certainty", "trust", "decay", "cured"].into_iter().zip(percentages);
        let factors = factors.filter(|(_, percent)| *percent != 100);
        let factors = factors.map(|(name, percent)| format!("{name} {percent}%"));
        let product: Vec<String> = iter::once(format!("base {base}")).chain(factors).collect();
        product.join(" × ")
    }

    fn uncounted(&self, standing: &str) -> Option<String> {
        let why = match standing {
            "COUNTS" => return None,
            "NOT_YET" => "its time has not come",
            "EXPIRED" => "expired",
            "TAKEN_BACK" => "taken back",
            "REPLACED" => "replaced by a newer flag",
            "SETTLED" => "its dispute is settled",
            "ECHO" => "it repeats another flag",
            "HELD" => "held back, over the quota",
            "REASON_UNNAMED" => "the policy lacks this reason",
            "NOT_PROPAGATED" => "this reason is not shared",
            newer => newer,
        };
        Some(format!("not counted: {why}"))
    }

    fn result(&self, missing: Option<(u64, u64, Option<String>)>, is_kept: bool) -> String {
        let Some((points, issuers, peers)) = missing else { return "nothing".to_owned() };
        let missing = [
            (points > 0).then(|| counted(points, "point")),
            (issuers > 0).then(|| counted(issuers, "lender")),
            peers.map(|peers| format!("{peers} of peers")),
        ];
        let missing: Vec<String> = missing.into_iter().flatten().collect();
        let kept = if is_kept { " (kept if on)" } else { "" };
        format!("{}{kept}", missing.join(", "))
    }

    fn seen(&self, seen: &SeenView) -> String {
        let SeenView { lenders, within, loans } = *seen;
        let (lenders, loans) = (counted(lenders, "lender"), counted(loans, "open loan"));
        format!("borrowing: applied to {lenders} within {}, {loans}", self.span(within))
    }

    fn activity<'a>(&self, kind: &'a str) -> &'a str {
        match kind {
            "APPLIED" => "applications",
            "GRANTED" => "loans",
            newer => newer,
        }
    }

    fn span(&self, span: Span) -> String {
        let (number, unit) = number_and_unit(span);
        let unit = match unit.as_str() {
            "d" => "day",
            "h" => "hour",
            "m" => "minute",
            "s" => "second",
            finer => return format!("{number} {finer}"),
        };
        counted(number.parse::<u64>().unwrap_or(u64::MAX), unit)
    }

    fn flag(&self, number: usize) -> String {
        format!("flag {number}")
    }

    fn grounds(&self, mut flags: Vec<String>, activities: u32) -> String {
        match activities {
            0 => {}
            1 => flags.push("1 application or loan".to_owned()),
            count => flags.push(format!("{count} applications or loans")),
        }
        flags.join(", ")
    }

    fn act(&self, act: &Act<'_>) -> String {
        let Act { kind, measure, until, by, why, audit } = act;
        let what = match *kind {
            "EXEMPTION" => format!("eased here: {measure} at most"),
            "OVERRIDE" => format!("set by hand: {measure}"),
            "CONFIRMATION" => format!("approved: {measure}"),
            "REFUSAL" => format!("not approved: {measure}"),
            newer => format!("{newer}: {measure}"),
        };
        let until = until.as_ref().map(|until| format!(" until {until}")).unwrap_or_default();
        format!("{what}{until}; {by}: {why} (entry {audit} of the audit log)")
    }

    fn as_of(&self, at: &str, zone: Option<String>) -> String {
        let zone = zone.map(|zone| format!(" ({zone} time)")).unwrap_or_default();
        format!("as of {at}{zone}")
    }

    fn wrong_clock(&self, clock: &str) -> String {
        format!("this node's clock is wrong ({clock}): a measure may be missing, or may have ended")
    }
}
