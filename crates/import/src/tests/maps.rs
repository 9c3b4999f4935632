//! The questions about a file, and the maps that answer them.

use super::{loans, source};
use crate::{Answer, CodeMeaning, Kind, Map, Question, Questions};

const LIST: &str = "单据,身份证号,5月末违约时长,客户经理,电话,处理状态,产品\n\
    L-1,ID,0,丙,13912345678,完结,A\nL-2,ID,5,丙,13912345678,逾期,A\n";

fn questions(text: &str, kind: Kind, map: &Map) -> Vec<Question> {
    Questions::find(&source(text), kind, map)
        .expect("a table")
        .list
}

fn entries(questions: &[Question]) -> Vec<&str> {
    questions.iter().map(|it| it.entry.line.as_str()).collect()
}

fn saved(map: &Map, text: &str, questions: &[Question]) -> String {
    map.save("map", text, questions).expect("a map").text
}

#[test]
fn one_draft_lists_everything_and_its_answers_last_into_the_next_month() {
    let open = questions(LIST, Kind::Loans, &Map::default());
    let expected = [
        r#""电话" = """#,
        r#""处理状态" = """#,
        r#""TITLE" = "loan""#,
        r#""TITLE" = "days_overdue""#,
        r#""完结" = """#,
    ];
    assert_eq!(entries(&open), expected);
    assert!(
        open[0].text.contains("(13****78)") && open[0].text.contains("客户经理"),
        "{open:?}"
    );
    let draft = saved(&Map::default(), "", &open);
    let unanswered = Map::parse("map", &draft).expect("the draft is a map");
    assert_eq!(
        entries(&questions(LIST, Kind::Loans, &unanswered)),
        expected
    );
    assert_eq!(saved(&unanswered, &draft, &open), draft);

    let answers = [
        r#""电话" = "ignore""#,
        r#""处理状态" = "status""#,
        r#""单据" = "loan""#,
        r#""5月末违约时长" = "days_overdue""#,
        r#""完结" = "SETTLED""#,
    ];
    let edit = |text: String, (gap, answer)| text.replace(&format!("# {gap}"), answer);
    let edited = expected.into_iter().zip(answers).fold(draft, edit);
    let map = Map::parse("map", &edited).expect("a map");
    for list in [LIST.to_owned(), LIST.replace("5月", "6月")] {
        let input = loans(&list, &map).expect("a table");
        assert_eq!(
            (input.has_questions(), input.rows.counts().applied),
            (false, 2)
        );
    }
    assert!(!saved(&map, &edited, &[]).contains('#'));
}

#[test]
fn an_obstacle_does_not_hide_the_other_questions() {
    let twice = "身份证号,身份证号,号码\nID,ID,13912345678\n";
    let open = questions(twice, Kind::Customers, &Map::default());
    let expected = [
        r#""TITLE" = "id_number""#,
        r#""号码" = """#,
        r#""TITLE" = "reference""#,
    ];
    assert_eq!(entries(&open), expected);
    let open = questions(
        "借据号,身份证号,状态\nA,ID,逾期\n",
        Kind::Loans,
        &Map::default(),
    );
    assert_eq!(
        (entries(&open), open[0].is_required),
        (vec![r#""TITLE" = "days_overdue""#], false)
    );
}

#[test]
fn saving_keeps_a_persons_entries_and_comments() {
    let text =
        "# Agreed with the risk department.\nignore = '甲'\nstatus = { '完结' = 'SETTLED' }\n";
    assert_eq!(saved(&Map::default(), text, &[]), text);
    let mut map = Map::default();
    map.answer(&Answer::Columns(vec![
        ("甲".into(), "loan"),
        ("乙".into(), "ignore"),
        ("丙".into(), "phone"),
    ]));
    map.status.insert("代偿".into(), CodeMeaning::of("OVERDUE"));
    map.answer(&Answer::Sheets(vec!["明细".into()]));
    let merged = map.save("map", text, &[]).expect("a map");
    assert_eq!(merged.conflicts, ["甲"]);
    assert!(merged.text.starts_with("# Agreed"), "{}", merged.text);
    map.answer(&Answer::Columns(vec![("甲".into(), "ignore")]));
    map.status.insert("完结".into(), CodeMeaning::of("SETTLED"));
    map.ignore.reverse();
    assert_eq!(Map::parse("map", &merged.text).expect("a map"), map);
    assert!(map.save("map", "loan,dpd", &[]).is_err());
}

#[test]
fn a_map_that_names_a_title_without_its_group_still_applies() {
    let text = "单据,dpd,借款人,,抵押人\n单据,dpd,手机号,身份证号,身份证号\nA,40,13912345678,ID,932682198501010017\n";
    let map = "ignore = ['身份证号']\n[columns]\n'单据' = 'loan'\n'手机号' = 'phone'";
    let input = loans(text, &Map::parse("map", map).expect("a map")).expect("a table");
    let read: Vec<_> = input.layout.sheets[0]
        .columns
        .iter()
        .map(|it| it.0.as_str())
        .collect();
    assert_eq!(read, ["单据", "dpd", "借款人 手机号", "借款人 身份证号"]);
    assert_eq!(input.unread_columns().count(), 0);
}

#[test]
fn a_draft_has_no_sample_values() {
    let open = questions(
        "借据号,身份证号,dpd,进度\nA,ID,0,张三已结清\n",
        Kind::Customers,
        &Map::default(),
    );
    assert!(open.iter().any(|it| it.text.contains("张三")), "{open:?}");
    let draft = saved(&Map::default(), "", &open);
    assert!(draft.contains("进度") && !draft.contains("张三"), "{draft}");
}

#[test]
fn a_confirmed_map_may_have_an_old_and_a_renewed_passport() {
    let map = super::drafts::parsed(
        "version = 2\nconfirmed = true\n[columns]\nloan = 'loan'\ndays_overdue = 'days_overdue'\n\
        Old = 'passport'\nNew = 'passport'",
    );
    let text = "loan,days_overdue,Old,New\n\
        A,0,UTO:100000001,UTO:100000002\nB,0,UTO:100000003,\nC,0,,UTO:100000004\n";
    assert_eq!(
        super::drafts::reports(source(text), &map),
        "A Current 0, B Current 0, C Current 0"
    );
}
