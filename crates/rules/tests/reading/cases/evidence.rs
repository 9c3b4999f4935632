//! Random evidence files.

use serde_json::{Value, json};

use super::random::Random;
use super::{CURES, MEASURES, REASONS, VICTIM};
use crate::instant::Time;

/// Members and one that is none.
const OUTSIDER: &str = "nobody";
const SUBJECTS: [&str; 6] = ["s1", "s1", "s1", "s1", "s1", "s2"];

/// What other lines can name.
struct Named {
    id: String,
    issuer: String,
    time: Time,
}

/// Writes lines one after the other, and knows what the next can name.
struct Writer {
    random: Random,
    members: &'static [&'static str],
    /// Who flags for what: in some cases one member for one reason, so that one flag meets the next.
    flaggers: &'static [&'static str],
    reasons: &'static [&'static str],
    flags: Vec<Named>,
    activities: Vec<Named>,
    cures: Vec<Named>,
    lines: Vec<Value>,
}

/// What can happen beside flags and activities. Each case has some of it.
const EVENTS: [fn(&mut Writer); 6] = [
    Writer::cure,
    Writer::receipt,
    Writer::withdraw,
    Writer::recall,
    Writer::objection,
    Writer::release,
];

pub(super) fn lines(mut random: Random, members: &'static [&'static str]) -> Vec<String> {
    let events = random.some(&EVENTS);
    let count = random.between(4, 24);
    let one_identity = random.one_in(3);
    let mut writer = Writer {
        random,
        members,
        flaggers: if one_identity { &members[..1] } else { members },
        reasons: &REASONS[..if one_identity { 1 } else { 2 }],
        flags: Vec::new(),
        activities: Vec::new(),
        cures: Vec::new(),
        lines: Vec::new(),
    };
    writer.flag();
    for _ in 0..count {
        if !events.is_empty() && writer.random.one_in(2) {
            writer.random.pick(&events)(&mut writer);
        } else if writer.random.one_in(2) {
            writer.activity();
        } else {
            writer.flag();
        }
    }
    // The order of lines matters only where issuer and time are equal.
    let Writer {
        mut random,
        mut lines,
        ..
    } = writer;
    for last in (1..lines.len()).rev() {
        let other = random.between(0, last);
        if random.one_in(2) {
            lines.swap(last, other);
        }
    }
    lines.iter().map(Value::to_string).collect()
}

impl Writer {
    fn issuer(&mut self) -> String {
        self.one_of(self.members)
    }

    fn one_of(&mut self, members: &[&str]) -> String {
        let issuer = if self.random.one_in(30) {
            OUTSIDER
        } else {
            self.random.pick(members)
        };
        issuer.to_owned()
    }

    /// The issuer of what a line names, or now and then somebody who may not speak of it.
    fn issuer_of(&mut self, named: &str) -> String {
        if self.random.one_in(10) {
            self.issuer()
        } else {
            named.to_owned()
        }
    }

    /// Some earlier flag or, for a third of those who may name one, an activity.
    fn flag_or_activity(&mut self) -> (String, String, Time) {
        let activity = !self.activities.is_empty() && self.random.one_in(3);
        let list = if activity {
            &self.activities
        } else {
            &self.flags
        };
        let named = &list[self.random.between(0, list.len() - 1)];
        (named.id.clone(), named.issuer.clone(), named.time)
    }

    fn id_type(&mut self) -> &'static str {
        self.random
            .pick(&["ID_NUMBER", "ID_NUMBER", "ID_NUMBER", "PHONE"])
    }

    fn flag(&mut self) {
        let (id, issuer) = (
            format!("f{}", self.flags.len() + 1),
            self.one_of(self.flaggers),
        );
        let time = self.random.instant();
        let random = &mut self.random;
        let mut flag = json!({
            "kind": "flag", "id": id, "issuer": issuer, "subject": random.pick(&SUBJECTS),
            "reason": if random.one_in(10) { random.pick(&["OTHER", VICTIM]) } else { random.pick(self.reasons) },
            "severity": random.pick(&["LOW", "MEDIUM", "HIGH", "CRITICAL", "CRITICAL"]),
            "confidence": random.pick(&[100, 100, 100, 99, 50, 1]),
            "applied_measure": random.pick(&["CLOSE", "CLOSE", "LOCK", "FREEZE", "OBSERVE", "NONE"]),
            "time": time.to_string(),
        });
        if random.one_in(4) {
            let observed_at = random.instant().min(time);
            flag["observed_at"] = observed_at.to_string().into();
        }
        if random.one_in(8) {
            flag["expires_at"] = random.after(time).to_string().into();
        }
        if random.one_in(3) {
            flag["rule_version"] = random.pick(&["v1", "v2"]).into();
        }
        if random.one_in(10) {
            flag["derived_from"] = json!([random.pick(&["f1", "elsewhere"])]);
        }
        if random.one_in(6) {
            flag["held"] = true.into();
        }
        if random.one_in(2) {
            flag["case"] = random.pick(&["", "loan 1", "loan 2"]).into();
        }
        flag["id_type"] = self.id_type().into();
        self.flags.push(Named { id, issuer, time });
        self.lines.push(flag);
    }

    fn activity(&mut self) {
        let (id, issuer) = (format!("a{}", self.activities.len() + 1), self.issuer());
        let time = self.random.instant();
        let random = &mut self.random;
        let mut activity = json!({
            "kind": "activity", "id": id, "issuer": issuer, "subject": random.pick(&SUBJECTS),
            "activity": random.pick(&["APPLIED", "APPLIED", "GRANTED"]), "time": time.to_string(),
        });
        if random.one_in(4) {
            activity["observed_at"] = random.instant().min(time).to_string().into();
        }
        if random.one_in(3) {
            activity["journey"] = random.pick(&["tap 1", "tap 2", "acme"]).into();
        }
        activity["id_type"] = self.id_type().into();
        self.activities.push(Named { id, issuer, time });
        self.lines.push(activity);
    }

    fn cure(&mut self) {
        let (id, issuer) = (format!("c{}", self.cures.len() + 1), self.issuer());
        let time = self.random.instant();
        let mut cure = json!({
            "kind": "cure", "id": id, "issuer": issuer, "subject": self.random.pick(&SUBJECTS),
            "cure": self.random.pick(&CURES), "time": time.to_string(),
        });
        if self.random.one_in(3) {
            cure["case"] = self.random.pick(&["", "loan 1", "loan 2"]).into();
        }
        self.cures.push(Named { id, issuer, time });
        self.lines.push(cure);
    }

    fn receipt(&mut self) {
        let issuer = self.issuer();
        let mut caused_by = Vec::new();
        for _ in 0..self.random.pick(&[0, 0, 1, 2]) {
            let id = if self.random.one_in(6) {
                "elsewhere".into()
            } else {
                self.flag_or_activity().0
            };
            if !caused_by.contains(&id) {
                caused_by.push(id);
            }
        }
        let random = &mut self.random;
        self.lines.push(json!({
            "kind": "receipt", "issuer": issuer, "subject": random.pick(&SUBJECTS),
            "measure": if random.one_in(5) { "NONE" } else { random.pick(&MEASURES) },
            "caused_by": caused_by, "time": random.instant().to_string(),
        }));
    }

    fn withdraw(&mut self) {
        let (target, issuer, time) = if !self.cures.is_empty() && self.random.one_in(3) {
            let cure = &self.cures[self.random.between(0, self.cures.len() - 1)];
            (cure.id.clone(), cure.issuer.clone(), cure.time)
        } else {
            self.flag_or_activity()
        };
        let (issuer, time) = (self.issuer_of(&issuer), self.random.after(time));
        self.lines.push(json!({
            "kind": "withdraw", "target": target, "issuer": issuer,
            "cause": self.random.pick(&["ERROR", "REPAID"]), "time": time.to_string(),
        }));
    }

    fn recall(&mut self) {
        let issuer = self.issuer();
        let random = &mut self.random;
        let mut line = json!({
            "kind": "recall", "issuer": issuer, "from": null, "to": null, "reason": null,
            "rule_version": null, "cause": "ERROR", "time": random.instant().to_string(),
        });
        let (from, to) = (random.instant(), random.instant());
        match random.between(0, 3) {
            0 => line["from"] = from.to_string().into(),
            1 => line["to"] = to.to_string().into(),
            2 if from < to => {
                line["from"] = from.to_string().into();
                line["to"] = to.to_string().into();
            }
            _ => line["reason"] = random.pick(&REASONS).into(),
        }
        if random.one_in(3) {
            line["rule_version"] = random.pick(&["v1", "v2"]).into();
        }
        self.lines.push(line);
    }

    /// A dispute, an answer, or both and perhaps another dispute.
    fn objection(&mut self) {
        let (flag, issuer, time) = self.flag_or_activity();
        let mut time = self.random.after(time);
        if !self.random.one_in(4) {
            self.dispute(&flag, time);
            time = self.random.after(time);
        }
        if !self.random.one_in(4) {
            self.resolve(&flag, &issuer, time);
            time = self.random.after(time);
        }
        if self.random.one_in(3) {
            self.dispute(&flag, time);
        }
    }

    fn dispute(&mut self, flag: &str, time: Time) {
        let (id, issuer) = (format!("d{}", self.lines.len()), self.issuer());
        let mut dispute = json!({
            "kind": "dispute", "id": id, "flag": flag, "issuer": issuer, "time": time.to_string(),
        });
        if self.random.one_in(2) {
            dispute["ground"] = self
                .random
                .pick(&["NOT_MINE", "REPAID", "WRONG_DETAILS", "OTHER"])
                .into();
        }
        self.lines.push(dispute);
    }

    fn resolve(&mut self, flag: &str, issuer: &str, time: Time) {
        let issuer = self.issuer_of(issuer);
        let outcomes = ["UPHELD", "REJECTED", "CORRECTED"];
        let outcome = self.random.pick(&outcomes);
        self.lines.push(json!({
            "kind": "resolve", "flag": flag, "issuer": issuer, "outcome": outcome,
            "time": time.to_string(),
        }));
    }

    fn release(&mut self) {
        let held: Vec<usize> = (0..self.flags.len())
            .filter(|index| {
                self.lines
                    .iter()
                    .any(|it| it["id"] == *self.flags[*index].id && it["held"] == true)
            })
            .collect();
        if held.is_empty() {
            return;
        }
        let flag = &self.flags[self.random.pick(&held)];
        let (id, time) = (flag.id.clone(), flag.time);
        let (issuer, time) = (self.issuer(), self.random.after(time));
        self.lines.push(json!({
            "kind": "release", "issuer": issuer, "flag": id, "time": time.to_string(),
        }));
    }
}
