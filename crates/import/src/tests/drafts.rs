//! Drafts as map files, and the helpers that answer and confirm a draft.

use super::{loan_list, now, options, source};
use crate::activity::Book;
use crate::customers::CustomerList;
use crate::guess::draft::ColumnDoubt;
use crate::loans::LoanList;
use crate::map::BLANK;
use crate::{Draft, Entry, EntryId, Error, Kind, Map, Setting, Source};

/// Each loan's number, state, days and overdue amount, then the refused rows; or the error.
pub(super) fn reports(file: Source, map: &Map) -> String {
    let list = match loan_list(file, map) {
        Ok(list) => list,
        Err(error) => return error.to_string(),
    };
    let loans = list.states().map(|it| {
        let amount = it.amounts.overdue.map_or_default(|it| format!(" {it}"));
        format!("{} {:?} {}{amount}", it.loan, it.status, it.days_overdue)
    });
    let refused = super::refused_lines(&list.input)
        .into_iter()
        .map(|it| format!("refused {it}"));
    loans.chain(refused).collect::<Vec<_>>().join(", ")
}

/// Gives exactly these answers, such as `Title=field` or `code=OVERDUE 61`, and confirms the map.
/// On the form, `field:Title` chooses a column, and other open fields get none.
pub(super) fn confirmed(text: &str, kind: Kind, map: &Map, answers: &[&str]) -> Map {
    let file = source(text);
    let mut draft = Draft::read(&file, kind, map).expect(text);
    let (fields, answers): (Vec<&str>, Vec<&str>) = answers.iter().partition(|it| it.contains(':'));
    super::form::fill(&mut draft, &fields);
    draft.refresh(&file).expect(text);
    for wanted in answers {
        assert!(
            draft.confirm().is_none(),
            "{wanted} is not asked for: {text}"
        );
        let (key, value) = wanted.split_once('=').expect("an answer");
        let questions = draft.questions();
        let mut answers = questions.iter().filter_map(|entry| {
            let choice = offered(&draft, entry, key, value)?;
            Some((entry.id, choice))
        });
        let (id, choice) = answers
            .next()
            .unwrap_or_else(|| panic!("{wanted}: {questions:?}"));
        let values: Vec<_> = choice.split(' ').collect();
        draft.choose(id, &values).expect(wanted);
        draft.refresh(&file).expect(text);
        // An answer can call for another field.
        super::form::fill(&mut draft, &[]);
    }
    let map = draft
        .confirm()
        .unwrap_or_else(|| panic!("{text}: {:?}", draft.questions()));
    let saved = map.save("map", "").expect("a map").text;
    assert_eq!(parsed(&saved), map, "{saved}");
    assert!(
        !Draft::read(&file, kind, &map).expect(text).has_changes(),
        "{saved}"
    );
    map
}

/// The values that answer `key=value` to an entry, if it is about that key and offers that value.
fn offered(draft: &Draft, entry: &Entry, key: &str, value: &str) -> Option<String> {
    let own_key: &str = match entry.id {
        EntryId::Missing(name) if name == value => {
            let column = draft.columns.iter().position(|it| it.title == key)?;
            return Some(column.to_string());
        }
        EntryId::Column(column) => &draft.columns[column].title,
        EntryId::Code(column, code) => &draft.columns[column].codes[code].value,
        EntryId::Setting(setting) => setting.name(),
        EntryId::Term(term) => &draft.terms[term].text,
        _ => return None,
    };
    let name = value.split(' ').next()?;
    let is_offered = entry
        .choices
        .iter()
        .any(|it| it.is_likely && it.value == name);
    (own_key == key && is_offered).then(|| value.to_owned())
}

/// The map of a person who accepts every guess, reads no doubtful identifier, and refuses unknown
/// codes. An empty status says nothing, and an unknown currency is another.
pub(super) fn accepted(file: &Source, kind: Kind, map: &Map) -> Map {
    const ROUNDS: usize = 10;
    if map.is_confirmed() {
        return map.clone();
    }
    let draft = Draft::read(file, kind, map).ok();
    let Some(mut draft) = draft.filter(|it| !it.needs_no_map) else {
        return map.clone();
    };
    for _ in 0..ROUNDS {
        if let Some(form) = &mut draft.form {
            for field in form.fields().into_iter().filter(|it| it.is_open) {
                form.choose(field.name, &field.columns);
            }
            draft.accept_form();
        } else if let Some(confirmed) = draft.confirm() {
            return confirmed;
        } else if let Some(entry) = draft.questions().first()
            && let Some(value) = guess(&draft, entry)
        {
            draft.choose(entry.id, &[value]).expect(value);
        }
        draft.refresh(file).expect("a table");
    }
    map.clone()
}

fn guess<'a>(draft: &Draft, entry: &'a Entry) -> Option<&'a str> {
    let field_of = |column: usize| {
        let column = &draft.columns[column];
        match column.doubt {
            Some(ColumnDoubt::Owner(_)) => "ignore",
            _ => column.read_as.unwrap_or("ignore"),
        }
    };
    let is_guess = |value: &&str| match entry.id {
        EntryId::Column(column) => *value == field_of(column),
        EntryId::Missing(name) => name == field_of(value.parse().expect("a position")),
        EntryId::Code(column, code) if draft.columns[column].codes[code].value == BLANK => {
            *value == "RUNNING"
        }
        EntryId::Code(..) => ["OTHER_UNIT", "REFUSE"].contains(value),
        EntryId::Setting(Setting::DaysApplyTo) => *value == "all",
        EntryId::Setting(Setting::DaysSince) => *value == "first_day",
        EntryId::Setting(Setting::CaptionDate) => *value == "none",
        _ => true,
    };
    let likely = entry.choices.iter().filter(|it| it.is_likely);
    likely.map(|it| it.value.as_str()).find(is_guess)
}

/// Reads a list as a script does.
pub(super) fn scripted(text: &str, map: &Map) -> Result<LoanList, Error> {
    LoanList::read(source(text), map, options(), &|_| ())
}

pub(super) fn parsed(text: &str) -> Map {
    Map::parse("map", text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

pub(super) fn written(text: &str, before: &str) -> String {
    let draft = Draft::read(&source(text), Kind::Loans, &parsed(before)).expect(text);
    draft
        .save(&source(text), "map", before)
        .expect("a map")
        .text
}

#[test]
fn an_edited_guess_is_an_answer() {
    let text = "loan,id_number,dpd,Queue\nA,ID,0,yes\n";
    let draft = written(&text.replace("yes", "Team One"), "");
    let edited = parsed(&draft.replace("Queue = \"ignore\"", "Queue = \"sold\""));
    assert_eq!(reports(source(text), &edited), "A Sold 0");
}

#[test]
fn drafting_again_replaces_old_guesses() {
    let draft = written("Loan No,Contract,id_number,dpd,Sisa\nA,K,ID,9,700\n", "");
    let next = "Folio,Contract,id_number,status,Sisa\nA1,K,ID,repaid,700\n";
    let again = written(next, &draft);
    assert!(
        !again.contains("dpd") && !again.contains("Sisa = \"ignore\""),
        "{again}"
    );
}

#[test]
fn a_map_of_version_1_is_the_start_of_a_draft() {
    let map = parsed(
        "[columns]\nWho = 'role'\n[status]\n2 = 'WRITTEN_OFF'\n-2 = 'SKIP'\n'Paid-up' = 'SETTLED'",
    );
    let text = "loan,id_number,status,Who\nA,ID,2.0,borrower\nB,ID,-2,\nC,ID,paid up,\nD,ID,2,1\n";
    assert!(matches!(
        scripted(text, &map),
        Err(Error::MapRequired { .. })
    ));
    let map = confirmed(text, Kind::Loans, &map, &["(blank)=BORROWER", "1=REFUSE"]);
    assert_eq!(
        reports(source(text), &map),
        "A WrittenOff 0, C Settled 0, refused 5"
    );

    let draft = written(text, "# Ours.\n[columns]\nWho = 'role'\n");
    assert!(
        [
            "version = 2",
            "confirmed = false",
            "# Ours.",
            "Who = 'role'"
        ]
        .iter()
        .all(|it| draft.contains(it)),
        "{draft}"
    );
}

#[test]
fn only_our_own_titles_and_codes_need_no_map() {
    for text in [
        "Loan,id_number,status,role\nA,ID,SOLD,OTHER_PERSON\n",
        "loan,id_number,status,days_overdue,buyer,paid_by_other\nA,ID,,9,bolt,NO\n",
        "Overdue loans\nloan,id_number,days_overdue,overdue_amount\nA,ID,9,2500\n",
    ] {
        scripted(text, &Map::default()).expect(text);
    }

    for (text, map) in [
        (
            "loan,id_number,status,Close Date\nA,ID,WRITTEN_OFF,2026-05-01\n",
            "",
        ),
        ("loan,id_number,status\nA,ID,Recovered\n", ""),
        (
            "loan,id_number,closed_at\nA,ID,17/05/2026\n",
            "date_format = 'DMY'",
        ),
        (
            "loan,id_number,days_overdue,balance\nA,ID,9,5\n",
            "amount_unit = 1000",
        ),
        (
            "loan,id_number,days_overdue,Name\nA,ID,9,x\n",
            "ignore = 'Name'",
        ),
        (
            "(en miles)\nloan,id_number,days_overdue,overdue_amount\nA,ID,9,2.5\n",
            "",
        ),
        (
            "loan,id_number,days_overdue\nA,ID,9\nHapus buku,,\nB,ID,0\n",
            "",
        ),
    ] {
        let read = scripted(text, &parsed(map));
        assert!(matches!(read, Err(Error::MapRequired { .. })), "{text}");
    }

    let refusal = scripted(
        "loan,id_number,status,dpd,Branch\nA,ID,late,9,x\n",
        &Map::default(),
    );
    let refusal = refusal.expect_err("it needs a map").to_string();
    let guesses = r#"read: "dpd" as days_overdue, "late" as OVERDUE; unknown columns: "Branch""#;
    assert!(
        refusal.starts_with("f.csv needs a confirmed map") && refusal.ends_with(guesses),
        "{refusal}"
    );
}

#[test]
fn books_and_customer_lists_have_maps_too() {
    let text = "Folio,id_number,date,type\nA,ID,02/05/2026,K\n";
    let map = confirmed(
        text,
        Kind::Activity,
        &Map::default(),
        &["Folio=case_ref", "K=GRANTED", "date_format=DMY"],
    );
    let read = |text: &str| Book::read(source(text), &map, None, now(), &|_| ());
    assert_eq!(read(text).expect("a table").input.rows.counts().applied, 1);
    assert!(matches!(
        read(&text.replace(",K", ",loan")),
        Err(Error::MapOutdated(_))
    ));

    let map = confirmed(
        "Socio,id_number\nC,ID\n",
        Kind::Customers,
        &Map::default(),
        &["Socio=reference"],
    );
    let read = |text| CustomerList::read(source(text), &map, &|_| ());
    assert_eq!(
        read("id_number,SOCIO\nID,C\n")
            .expect("a table")
            .input
            .rows
            .counts()
            .applied,
        1
    );
    assert!(matches!(
        read("reference,id_number\nC,ID\n"),
        Err(Error::MapOutdated(_))
    ));
}

#[test]
fn a_draft_without_a_known_title_lists_every_column() {
    let draft = written("Folio,Clave,Atraso,Castigo\nF-1,ID,9,\n", "");
    for title in ["Folio", "Clave", "Atraso", "Castigo"] {
        assert!(draft.contains(&format!("# {title:?} = ")), "{draft}");
    }
}
