//! The machine's clock: by the clocks of the other members, or by its own synchronisation.

use interlock_i18n::{Message, msg};
use interlock_wire::v1;

use super::finding::Finding;
use super::users::Users;

/// From this offset on a clock is worth a look, µs: the alert `InterlockClockDrifts` has the same limit.
const DRIFTS_FROM: u64 = 200_000;
const MICROS_PER_MILLI: u64 = 1_000;

/// Whose clock a status describes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ClockOwner {
    ThisNode,
    /// Peers compare only the leader's clock, so a standby reports that one.
    Leader,
}

fn why() -> Message {
    msg!(doctor_clock_why)
}

/// Shows how the clock is kept, and sets it.
fn fix(users: &Users) -> Message {
    let step = users.as_root("chronyc makestep");
    let start = users.as_root("timedatectl set-ntp true");
    msg!(doctor_clock_fix, step, start)
}

/// What a running node says of its clock. Returns whether it is wrong: then the node does not sign for that reason.
pub(super) fn check_compared(
    clock: &v1::ClockStatus,
    owner: ClockOwner,
    users: &Users,
    findings: &mut Vec<Finding>,
) -> bool {
    let is_wrong = clock.state() == v1::ClockState::Wrong;
    let offset = clock.ahead_micros.map(|ahead| {
        let ms = ahead.unsigned_abs() / MICROS_PER_MILLI;
        let seconds = format!("{}.{:03}", ms / 1_000, ms % 1_000);
        if ahead < 0 {
            msg!(doctor_clock_behind, seconds)
        } else {
            msg!(doctor_clock_ahead, seconds)
        }
    });
    let drifts = clock
        .ahead_micros
        .is_some_and(|ahead| ahead.unsigned_abs() >= DRIFTS_FROM);

    if !is_wrong && !drifts && clock.problem.is_empty() {
        findings.push(match offset {
            _ if owner == ClockOwner::Leader => {
                Finding::skipped("CLOCK", msg!(doctor_clock_standby))
            }
            Some(offset) => Finding::good("CLOCK", offset),
            None => Finding::skipped("CLOCK", msg!(doctor_clock_not_compared)),
        });
        return false;
    }

    let (what, remedy) = match owner {
        ClockOwner::ThisNode => (
            offset.unwrap_or_else(|| msg!(doctor_clock_suspect)),
            fix(users),
        ),
        ClockOwner::Leader => (msg!(doctor_clock_leader), msg!(doctor_clock_leader_fix)),
    };
    let finding = if is_wrong {
        Finding::wrong("CLOCK", what, why(), remedy)
    } else {
        Finding::warning("CLOCK", what, msg!(doctor_clock_drift_why), remedy)
    };
    findings.push(finding.reported(&clock.problem, clock.problem_diagnostic.as_ref()));
    is_wrong
}

/// Asks systemd whether the clock is synchronised, where there is one and no node that compares it.
pub(super) fn check_synchronised(users: &Users, findings: &mut Vec<Finding>) {
    let words = ["show", "--property", "NTPSynchronized", "--value"];
    let output = std::process::Command::new("timedatectl")
        .args(words)
        .output();
    let answer = output.map_or_default(|it| it.stdout);
    match answer.trim_ascii() {
        b"yes" => findings.push(Finding::good("CLOCK", msg!(doctor_clock_synchronised))),
        b"no" => findings.push(Finding::wrong(
            "CLOCK",
            msg!(doctor_clock_not_synchronised),
            why(),
            fix(users),
        )),
        _ => findings.push(Finding::skipped("CLOCK", msg!(doctor_clock_skipped))),
    }
}

#[cfg(test)]
mod tests {
    use super::super::site::with_site;
    use super::*;
    use interlock_i18n::Language;
    use interlock_node::Config;

    #[test]
    fn an_offset_is_named_long_before_the_node_stops() {
        let directory = tempfile::tempdir().expect("a directory");
        let file = directory.path().join("node.toml");
        let text = "charter = \"c\"\nmember = \"acme\"\nfeed_key = \"f\"\npepper = \"p\"\ndata = \"d\"\ncountry = \"CN\"\ntime_zone = \"UTC\"\n";
        std::fs::write(&file, text).expect("it is ours");
        let users = Users::of(&Config::load(&file).expect("it is right"), false);
        let found = |state: v1::ClockState, ahead: Option<i64>, problem: &str| {
            let clock = v1::ClockStatus {
                state: state.into(),
                ahead_micros: ahead,
                problem: problem.to_owned(),
                ..Default::default()
            };
            let mut findings = Vec::new();
            let is_wrong = check_compared(&clock, ClockOwner::ThisNode, &users, &mut findings);
            assert_eq!(findings.len(), 1, "{clock:?}");
            (
                is_wrong,
                findings[0].text(Language::English),
                findings[0].text(Language::Chinese),
            )
        };
        let (_, text, _) = found(v1::ClockState::Good, None, "");
        assert!(text.starts_with("skip "), "{text}");
        let (is_wrong, text, _) = found(v1::ClockState::Good, Some(3_000), "");
        assert!(!is_wrong && text.starts_with("ok "), "{text}");
        let (is_wrong, text, zh) = found(v1::ClockState::Good, Some(-700_000), "");
        assert!(
            !is_wrong && text.starts_with("LOOK ") && text.contains("0.700 s behind"),
            "{text}"
        );
        assert!(text.contains("chronyc tracking"), "{text}");
        assert!(zh.contains("慢 0.700 秒"), "{zh}");
        let (is_wrong, text, zh) = found(v1::ClockState::Wrong, Some(90_000_000), "correct it");
        assert!(is_wrong && text.starts_with("WRONG ") && text.contains("said: correct it"));
        assert!(
            zh.starts_with("错误   本机时钟比其他机构快 90.000 秒\n"),
            "{zh}"
        );
    }

    #[test]
    fn a_standby_does_not_take_the_leaders_clock_for_its_own() {
        with_site("feed_key = 'f'", |site| {
            for (ahead, expected) in [(3_000, "skip "), (700_000, "LOOK   the leader's clock")] {
                let clock = v1::ClockStatus {
                    ahead_micros: Some(ahead),
                    ..Default::default()
                };
                let mut findings = Vec::new();
                check_compared(&clock, ClockOwner::Leader, &site.users, &mut findings);
                let text = findings[0].text(Language::English);
                assert!(text.starts_with(expected), "{text}");
            }
        });
    }
}
