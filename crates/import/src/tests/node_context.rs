//! What a list takes from its node: the time zone, and whether to ask about sharing.

use interlock_record::Country;
use interlock_tables::moment;

use super::drafts::parsed;
use super::{ID, form, node, options, refused_lines};
use crate::loans::{LoanList, Options, Sharing};
use crate::{Draft, EntryId, Kind, Map, NodeContext, Setting, Source};

const CONFIRMED: &str = "version = 2\nconfirmed = true\n\
    columns = { a = 'loan', b = 'id_number', c = 'days_overdue', d = 'closed_at' }\n";

fn source(zone: &str, text: &str) -> Source {
    let node = NodeContext {
        country: Country::CHINA,
        zone: zone.parse().expect(zone),
        has_counter: true,
        keeps_lists: true,
    };
    Source::bytes("f", text.replace("ID", ID).into_bytes(), node)
}

/// The status of a loan with this repayment date, in a list as of an instant.
fn status(zone: &str, map: &str, closed_at: &str, as_of: &str) -> String {
    let file = source(zone, &format!("a,b,c,d\nA,ID,0,{closed_at}\n"));
    let options = Options {
        as_of: as_of.parse().expect(as_of),
        ..options()
    };
    let map = parsed(&format!("{CONFIRMED}{map}"));
    let list = LoanList::read(file, &map, options, &|_| ()).expect("a table");
    format!("{:?}", list.states().next().expect("a loan").status)
}

#[test]
fn dates_are_in_the_maps_zone_or_else_in_the_nodes() {
    // The list's day ends at midnight UTC, when 2 June has begun in China but not in Mexico.
    for (zone, map, expected) in [
        ("America/Mexico_City", "", "Current"),
        ("Asia/Shanghai", "", "Settled"),
        ("America/Mexico_City", "time_zone = '+08:00'", "Settled"),
        ("Asia/Shanghai", "time_zone = 'America/New_York'", "Current"),
    ] {
        let got = status(zone, map, "2026-06-02", "2026-06-01T00:00:00Z");
        assert_eq!(got, expected, "{zone} {map}");
    }
}

#[test]
fn the_day_of_a_list_ends_at_midnight_when_the_clocks_change() {
    for (closed_at, as_of, expected) in [
        ("2026-03-30", "2026-03-28T23:00:00Z", "Current"),
        ("2026-10-25 23:30", "2026-10-24T22:00:00Z", "Settled"),
    ] {
        assert_eq!(status("Europe/Berlin", "", closed_at, as_of), expected);
    }
}

#[test]
fn a_new_map_keeps_the_nodes_zone_with_its_summer_time() {
    let file = source("Europe/Berlin", "loan,id_number,dpd\nA,ID,9\n");
    let draft = Draft::read(&file, Kind::Loans, &Map::default()).expect("a table");
    let map = parsed(&draft.save(&file, "map", "").expect("a map").text);
    let elsewhere = source("UTC", "");
    let july = moment("2026-07-01", elsewhere.zone(&map)).expect("a date");
    assert_eq!(july.at.to_string(), "2026-06-30T22:00:00Z");
}

#[test]
fn only_a_new_map_must_say_whether_running_loans_are_shared() {
    let file = source("UTC", "loan,id_number,dpd\nA,ID,0\n");
    let mut draft = Draft::read(&file, Kind::Loans, &Map::default()).expect("a table");
    form::fill(&mut draft, &[]);
    assert!(draft.confirm().is_none());
    let id = EntryId::Setting(Setting::RunningLoans);
    assert_eq!(draft.questions()[0].id, id);

    draft.choose(id, &["shared"]).expect("it is offered");
    draft.refresh(&file).expect("a table");
    let fields = draft
        .form
        .as_ref()
        .expect("the form is open again")
        .fields();
    assert!(
        fields
            .iter()
            .any(|it| it.name == "granted_at" && it.is_open)
    );
    form::fill(&mut draft, &[]);
    let saved = draft.confirm().expect("a map").save("map", "");
    assert_eq!(
        parsed(&saved.expect("a map").text).sharing(),
        Some(Sharing::Shared)
    );

    for (text, map) in [
        ("a,b,c,d\nA,ID,0,\n", CONFIRMED),
        ("loan,id_number,days_overdue\nA,ID,0\n", ""),
    ] {
        let draft = Draft::read(&source("UTC", text), Kind::Loans, &parsed(map));
        assert!(draft.expect(text).is_settled(), "{text}");
    }
}

#[test]
fn a_new_map_remembers_a_complete_list_and_the_measure_of_an_import_without_one() {
    let file = source("UTC", "loan,id_number,dpd\nA,ID,9\n");
    let mut draft = Draft::read(&file, Kind::Loans, &Map::default()).expect("a table");
    draft.require(&["applied_measure"]);
    form::fill(&mut draft, &[]);
    draft.map.reopen(Setting::CompleteList);
    draft.refresh(&file).expect("a table");
    let questions = draft.questions();
    assert_eq!(questions.len(), 3);
    for question in &questions {
        let answer = match question.id {
            EntryId::Setting(Setting::CompleteList) => &question.choices[1].value,
            EntryId::Setting(Setting::AppliedMeasure) => "LOCK",
            _ => "private",
        };
        draft.choose(question.id, &[answer]).expect("it is offered");
    }
    draft.refresh(&file).expect("a table");

    let saved = draft.confirm().expect("a map").save("map", "");
    let map = parsed(&saved.expect("a map").text);
    assert_eq!(map.applied_measure(), Some(interlock_record::Measure::Lock));
    assert!(map.complete_list().is_some());
    assert_eq!(parsed(CONFIRMED).complete_list(), None);
    for answer in ["true", "'yes'", "''", "' a'"] {
        assert!(
            Map::parse("map", &format!("complete_list = {answer}")).is_err(),
            "{answer}"
        );
    }
}

#[test]
fn a_loan_number_is_refused_if_the_guess_of_the_encoding_could_change_it() {
    // "AÑO-1" in Windows-1252 and in UTF-8. A cut character makes UTF-8 look like Windows-1252.
    let cases: [(&[u8], &[u8], &[u32]); 3] = [
        (b"A\xd1O-1", b"L-2", &[]),
        (b"A\xc3\x91O-1", b"L-2", &[]),
        (b"A\xc3\x91O-1", b"L-\xc3", &[2, 3]),
    ];
    for (number, other, refused) in cases {
        let rest = format!(",CHN {ID},0,\n");
        let rest = rest.as_bytes();
        let bytes = [b"a,b,c,d\n", number, rest, other, rest].concat();
        let file = Source::bytes("f", bytes, node(Country::MEXICO));
        let list = LoanList::read(file, &parsed(CONFIRMED), options(), &|_| ()).expect("a list");
        assert_eq!(refused_lines(&list.input), refused);
    }
}
