use interlock_i18n::Language;
use interlock_record::SigningKey;
use toml_edit::{DocumentMut, Item};

use super::*;

const SAMPLE: &str = include_str!("../../../../../node-config/policy.toml");

pub(super) fn charter() -> Charter {
    let member = |(seed, id): (u8, &str)| {
        let key = SigningKey::from_seed([seed; 32]).public();
        format!(
            "[[member]]\nid = \"{id}\"\nname = \"{id}\"\naddress = \"127.0.0.1:{seed}\"\n[[member.feed]]\nnumber = 1\nkey = \"{key}\"\n"
        )
    };
    let members = [(1, "acme"), (2, "bolt"), (3, "cedar")]
        .map(member)
        .concat();
    let mut document: DocumentMut = format!(
        "format = 1\nname = \"test\"\nversion = 1\nrules = 3\nnonce = \"{0}\"\npepper_epoch = 1\npepper_check = \"{0}\"\n{members}",
        "0".repeat(64)
    ).parse().expect("valid TOML");
    document["policy"] = Item::Table(
        SAMPLE
            .parse::<DocumentMut>()
            .expect("valid TOML")
            .into_table(),
    );
    Charter::parse("charter", &document.to_string()).expect("a valid charter")
}

/// The changes that replacing the first `old` in the sample by `new` causes.
fn changes(old: &str, new: &str) -> Vec<String> {
    assert!(SAMPLE.contains(old), "{old}");
    let charter = charter();
    let proposed = charter.adopt(preview::parse(&SAMPLE.replacen(old, new, 1)).expect(new));
    let (before, after) = (
        wording::tables(&charter.policy, &charter),
        wording::tables(&proposed, &charter),
    );
    let text = |lines: &[Message]| {
        lines
            .iter()
            .map(|line| line.text(Language::English))
            .collect::<Vec<_>>()
            .join("; ")
    };
    let line =
        |Change {
             topic,
             before,
             after,
         }| { format!("{}: {} -> {}", text(&[topic]), text(&before), text(&after)) };
    table::changes(&before, &after)
        .into_iter()
        .map(line)
        .collect()
}

#[test]
fn the_editor_starts_with_the_policy_in_force_and_its_comments() {
    let charter = charter();
    let text = preview::policy_text(&charter);
    assert_eq!(
        charter.adopt(preview::parse(&text).expect("a valid policy")),
        charter.policy
    );
    assert!(
        text.contains("# one MEDIUM flag") && !text.contains("member.feed"),
        "{text}"
    );
}

#[test]
fn a_change_names_only_what_differs() {
    assert_eq!(changes("version = 3", "version = 3 # a comment"), [""; 0]);
    assert_eq!(
        changes("HIGH = 50", "HIGH = 55"),
        ["Overdue payment · Risk points (High): 50 -> 55"]
    );
}

#[test]
fn every_setting_changes_the_wording() {
    for (old, new) in [
        ("notice_delay = \"2s\"", "notice_delay = \"2500ms\""),
        ("issuer_cap = 100", "issuer_cap = 101"),
        ("witness_points = 20", "witness_points = 21"),
        ("exit_percent = 80", "exit_percent = 79"),
        ("skin_in_game = true", "skin_in_game = false"),
        ("peer_receipts = \"ignore\"", "peer_receipts = \"count\""),
        ("dispute_deadline = \"20d\"", "dispute_deadline = \"21d\""),
        ("dispute_rest = \"90d\"", "dispute_rest = \"91d\""),
        ("version = 3", "version = 3\ntrust = { default = 90 }"),
        ("version = 3", "version = 3\ntrust = { bolt = 90 }"),
        ("max_life = \"180d\"", "max_life = \"181d\""),
        (
            "max_life = \"180d\"",
            "max_life = \"180d\"\npropagates = false",
        ),
        ("percent = 25", "percent = 24"),
        ("ceiling = \"LOCK\"", "ceiling = \"FREEZE\""),
        (
            "disputed_ceiling = \"FREEZE\"",
            "disputed_ceiling = \"REVIEW\"",
        ),
        ("MEDIUM = 30", "MEDIUM = 31"),
        ("a paper has expired", "an expired paper"),
        ("[id_type.PHONE]", "[id_type.PASSPORT]"),
        ("points = 120", "points = 121"),
        ("points = 120", "points = 120\npeer_permille = 1"),
        ("issuers = 2", "issuers = 3"),
        (
            "[[measure.OBSERVE",
            "[measure.OBSERVE]\nconfirm = \"manual\"\n[[measure.OBSERVE",
        ),
        ("within = \"7d\"", "within = \"8d\""),
        ("lenders = 6", "lenders = 7"),
        ("kind = \"GRANTED\"", "kind = \"APPLIED\""),
        ("scope = \"own\"", "scope = \"any\""),
        ("percent = 0", "percent = 1"),
        ("[cure.REPAID]", "[cure.OTHER]"),
    ] {
        assert!(!changes(old, new).is_empty(), "{new}");
    }
}

#[test]
fn a_mistake_has_its_line() {
    for text in [
        "version = 3\n\nissuer_cap = -1",
        "version = 3\n\ngroups = [[\"a\", \"b\"]]",
        "\n\n=",
    ] {
        let mistake = preview::parse(text).expect_err(text);
        assert_eq!((mistake.line, mistake.excerpt.len()), (3, 3), "{text}");
    }
}
