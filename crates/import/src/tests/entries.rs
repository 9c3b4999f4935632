//! The list of a draft's entries, and the answers that it takes.

use interlock_i18n::Language;

use super::drafts::{parsed, written};
use super::{ID, source};
use crate::{Draft, Entry, EntryId, Kind, Map, Setting};

/// The draft of a list whose form, if it has one, is accepted.
fn drafted(text: &str, kind: Kind, map: &str) -> Draft {
    let file = source(text);
    let mut draft = Draft::read(&file, kind, &parsed(map)).expect(text);
    super::form::fill(&mut draft, &[]);
    draft.refresh(&file).expect(text);
    draft
}

/// All that a display can show of an entry.
fn texts(entry: &Entry, language: Language) -> Vec<String> {
    let choices = entry.choices.iter().map(|it| it.text().text(language));
    let mut texts = vec![entry.label.text(language), entry.text().text(language)];
    texts.extend(choices.chain(entry.samples.iter().cloned()));
    texts
}

#[test]
fn every_question_and_choice_has_a_chinese_wording() {
    for kind in [Kind::Loans, Kind::Activity, Kind::Customers] {
        for name in kind.column_names() {
            let map = parsed(&format!("[columns]\nx = '{name}'"));
            let draft = Draft::read(&source("id_number,x\nID,q\n"), kind, &map);
            let mut draft = draft.expect("a table");
            draft.form = None;
            for entry in draft.entries() {
                let question = entry.question.text(Language::Chinese);
                assert!(!question.is_ascii(), "{name}: {question}");
                if matches!(entry.id, EntryId::Missing(_)) {
                    // Its choices are the file's titles.
                    continue;
                }
                for choice in entry.choices {
                    let label = choice.label.text(Language::Chinese);
                    assert!(!label.is_ascii(), "{name}: {}", choice.value);
                }
            }
        }
    }
}

#[test]
fn no_entry_shows_an_identifier() {
    let text =
        "Report for ID\nloan,id_number,dpd,Note of ID,Stage of ID\nA,ID,9,call 13912345678,3\n";
    let map = format!("[columns]\n'Stage of {ID}' = 'classification'");
    let mut draft = drafted(text, Kind::Loans, &map);
    let mut entries = draft.entries();
    assert!(entries.iter().any(|it| it.id == EntryId::Code(4, 0)));
    draft.open_form();
    entries.extend(draft.entries());

    for text in entries.iter().flat_map(|it| texts(it, Language::English)) {
        assert!(
            !text.contains(ID) && !text.contains("13912345678"),
            "{text}"
        );
    }
}

#[test]
fn an_answer_that_is_not_offered_is_refused_and_changes_nothing() {
    let mut draft = drafted("loan,id_number,status\nA,ID,Band C\n", Kind::Loans, "");
    let before = draft.map.clone();
    for (id, values) in [
        (EntryId::Column(2), &["reference"][..]),
        (EntryId::Missing("balance"), &["3"]),
        (EntryId::Code(2, 0), &["BORROWER"]),
        (EntryId::Code(2, 0), &["OVERDUE", "0"]),
        (EntryId::Code(2, 0), &["OVERDUE", "many"]),
        (EntryId::Setting(Setting::AmountUnit), &["0"]),
        (EntryId::TimeZone, &["Europe/Pari"]),
        (EntryId::Sheets, &[]),
    ] {
        assert!(draft.choose(id, values).is_err(), "{id}: {values:?}");
        assert_eq!(draft.map, before, "{id}");
    }
}

#[test]
fn the_encoding_is_named_even_if_no_title_is_known() {
    for text in ["loan,id_number,dpd\nA,ID,9\n", "Folio,Clave\nF-1,ID\n"] {
        let draft = Draft::read(&source(text), Kind::Loans, &Map::default()).expect(text);
        let description = draft.description().expect(text).text(Language::English);
        assert!(description.contains("UTF-8"), "{description}");
    }
}

#[test]
fn a_control_character_in_a_code_stays_within_its_comment() {
    let draft = written("loan,id_number,status\nA,ID,Band\u{1}C\n", "");
    assert!(draft.contains("# To do: What does the status"), "{draft}");
    assert!(!parsed(&draft).is_confirmed());
}
