use interlock_i18n::{Language, msg};
use jiff::tz::TimeZone;

use super::*;

fn page(cause: &Cause) -> Vec<String> {
    let statements = cause.statements(&TimeZone::UTC);
    let sentence = |(_, message): &(_, Message)| message.sentence(Language::English);
    statements.iter().map(sentence).collect()
}

#[test]
fn the_command_line_has_details_and_advice_and_a_page_has_neither() {
    let cause = cause!(BadDays)
        .under("dpd")
        .got("\"-5\"")
        .advise(msg!(advice_signed_days))
        .with(Detail::Customer("C-1".into()));
    let entry = msg!(cause_bad_days);
    for language in Language::ALL {
        let text = cause.text(language, &TimeZone::UTC);
        let advice = msg!(advice_signed_days).text(language);
        for part in ["C-1", "dpd", &entry.text(language), "\"-5\"", &advice] {
            assert!(text.contains(part), "{text}");
        }
    }
    assert_eq!(page(&cause), [entry.sentence(Language::English)]);
}

#[test]
fn a_page_masks_an_identifier_in_an_argument_but_no_date() {
    let name = "999999199001010016";
    assert!(!page(&cause!(MissedSheet, name))[0].contains(name));
    let caption = "as of 2026-01-31";
    assert!(page(&cause!(CaptionDate, caption))[0].contains("2026-01-31"));
}

#[test]
fn a_class_ignores_values_but_not_the_kind_the_place_or_a_foreign_sentence() {
    let class = |cause: Cause| cause.class();
    assert_eq!(
        class(cause!(Disagree, lines = "2, 3").got("a")),
        class(cause!(Disagree, lines = "4, 5").got("b"))
    );
    for (one, other) in [
        (cause!(Masked), cause!(Hashed)),
        (cause!(Masked).under("a"), cause!(Masked).under("b")),
        (cause!(Waiting), cause!(Waiting).and(&cause!(Relief))),
        (cause!(Node, sentence = "a"), cause!(Node, sentence = "b")),
    ] {
        assert_ne!(class(one), class(other));
    }
}

#[test]
fn rows_share_equal_causes_and_the_general_part_of_similar_ones() {
    let mut causes = Causes::default();
    assert_eq!(causes.add(&Cause::NONE), 0);
    let numbers = ["a", "b", "a"].map(|value| causes.add(&cause!(BadDays).got(value)));
    assert_eq!(numbers, [1, 2, 1]);

    let [one, other] = [1, 2].map(|number| causes.get(number).expect("it was added"));
    assert_eq!(*other, cause!(BadDays).got("b"));
    assert!(std::ptr::eq(one.clauses(), other.clauses()));
}
