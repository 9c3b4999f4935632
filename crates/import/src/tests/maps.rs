//! The questions about a file, and the maps that answer them.

use super::drafts::{parsed, reports, written};
use super::{loans, source};
use crate::{CodeMeaning, Draft, Kind, Map};

/// The draft of a list of customers, and its text.
fn drafted(text: &str) -> (Draft, String) {
    let draft = Draft::read(&source(text), Kind::Customers, &Map::default()).expect("a table");
    let saved = draft.save(&source(text), "map", "").expect("a map");
    (draft, saved.text)
}

#[test]
fn the_answers_in_a_draft_last_into_the_next_month() {
    let list = "单据,身份证号,5月末违约时长,客户经理,电话,处理状态\n\
        L-1,ID,0,丙,13912345678,完结\nL-2,ID,5,丙,13912345678,逾期\n";
    let mut draft = written(list, "");
    assert!(draft.contains(r#"# "电话" = """#), "{draft}");
    let answers = "[columns]\n'电话' = 'ignore'\n'处理状态' = 'status'\n'单据' = 'loan'\n'5月末违约时长' = 'days_overdue'";
    draft = written(list, &draft.replacen("[columns]", answers, 1));
    draft = written(
        list,
        &draft.replace(r#"# "完结" = """#, r#""完结" = "SETTLED""#),
    );

    let map = parsed(&draft.replace("confirmed = false", "confirmed = true"));
    for list in [list.to_owned(), list.replace("5月", "6月")] {
        assert_eq!(
            reports(source(&list), &map),
            "L-1 Settled 0, L-2 Overdue 5",
            "{draft}"
        );
    }
}

#[test]
fn an_obstacle_does_not_hide_the_other_questions() {
    let (_, text) = drafted("身份证号,身份证号,号码\nID,ID,13912345678\n");
    for entry in [
        r#""TITLE" = "id_number""#,
        r#""号码" = """#,
        r#""TITLE" = "reference""#,
    ] {
        assert!(text.contains(entry), "{text}");
    }
}

#[test]
fn saving_keeps_a_persons_entries_and_comments() {
    let text =
        "# Agreed with the risk department.\nignore = '甲'\nstatus = { '完结' = 'SETTLED' }\n";
    assert_eq!(Map::default().save("map", text).expect("a map").text, text);
    let mut map = Map::default();
    map.assign("甲", "loan");
    map.assign("乙", "ignore");
    map.assign("丙", "phone");
    map.status.insert("代偿".into(), CodeMeaning::of("OVERDUE"));
    map.sheets = vec!["明细".into()];
    let merged = map.save("map", text).expect("a map");
    assert_eq!(merged.conflicts, ["甲"]);
    assert!(merged.text.starts_with("# Agreed"), "{}", merged.text);
    map.assign("甲", "ignore");
    map.status.insert("完结".into(), CodeMeaning::of("SETTLED"));
    map.ignore.reverse();
    assert_eq!(Map::parse("map", &merged.text).expect("a map"), map);
    assert!(map.save("map", "loan,dpd").is_err());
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
}

#[test]
fn a_draft_has_no_sample_values() {
    let (draft, text) = drafted("借据号,身份证号,dpd,进度\nA,ID,0,张三已结清\n");
    let open = draft.questions();
    let mut samples = open.iter().flat_map(|it| &it.samples);
    assert!(samples.any(|it| it.contains("张三")), "{open:?}");
    assert!(text.contains("进度") && !text.contains("张三"), "{text}");
}

#[test]
fn a_confirmed_map_may_have_an_old_and_a_renewed_passport() {
    let map = parsed(
        "version = 2\nconfirmed = true\n[columns]\nloan = 'loan'\ndays_overdue = 'days_overdue'\n\
        Old = 'passport'\nNew = 'passport'",
    );
    let text = "loan,days_overdue,Old,New\n\
        A,0,UTO:100000001,UTO:100000002\nB,0,UTO:100000003,\nC,0,,UTO:100000004\n";
    assert_eq!(
        reports(source(text), &map),
        "A Current 0, B Current 0, C Current 0"
    );
}
