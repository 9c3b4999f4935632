//! TOML that would take much memory is refused, and no valid charter is.

use std::fmt::Write as _;

use interlock_record::SigningKey;
use interlock_rules::charter::{Charter, MAX_CHARTER_BYTES};
use interlock_rules::text::check_toml_limits;

use super::run;
use crate::support::consortium::Consortium;

const TOO_DEEP: &str = "2: expected keys, tables and lists that are nested at most 16 deep";

fn too_deep() -> String {
    format!("version = 1\n{}a = 1\n", "a.".repeat(17))
}

#[test]
fn every_kind_of_nesting_counts_towards_the_depth() {
    let shapes: [fn(usize) -> String; 6] = [
        |depth| format!("{}a = 1", "a.".repeat(depth)),
        |depth| format!("[{}a]", "'a' . ".repeat(depth - 1)),
        |depth| format!("[[{}a]]", "a.".repeat(depth - 1)),
        |depth| format!("a = {}1{}", "[".repeat(depth), "]".repeat(depth)),
        |depth| format!("a = {}1{}", "{a = ".repeat(depth), "}".repeat(depth)),
        |depth| {
            format!(
                "c.d = [{{ e.f = 1 }}, {{ {}a = [] }}]",
                "a.".repeat(depth - 6)
            )
        },
    ];
    for (number, shape) in shapes.into_iter().enumerate() {
        let header = if number == 5 {
            "[a.b]"
        } else {
            "dots = '....[[[[{{{{'"
        };
        let check = |depth| check_toml_limits("file", &format!("{header}\n{}", shape(depth)));
        assert_eq!(check(16), Ok(()), "{}", shape(16));
        for depth in [17, 50_000] {
            let error = check(depth).expect_err("it is too deep");
            assert_eq!(error.to_string(), format!("file:{TOO_DEEP}"));
        }
    }
}

#[test]
fn many_shallow_tables_are_refused() {
    let lines: [fn(usize) -> String; 4] = [
        |number| format!("k{number}.a.a.a.a = 1\n"),
        |number| format!("[k{number}.a.a.a]\n"),
        |number| format!("k{number} = [{{a=[{{}}]}}]\n"),
        |_| "[[k]]\na.a.a.a = 1\n".to_owned(),
    ];
    for line in lines {
        let check = |count| check_toml_limits("file", &(0..count).map(line).collect::<String>());
        assert_eq!(check(10_000), Ok(()), "{}", line(0));
        let error = check(10_001).expect_err("there are too many");
        assert_eq!(error.message, "expected at most 40000 tables and lists");
    }
}

#[test]
fn the_densest_valid_charters_are_accepted() {
    let digest = "05".repeat(32);
    let start = format!(
        "format=1\nname='c'\nversion=1\nrules=1\nnonce='{digest}'\npepper_epoch=1\npepper_check='{digest}'\n\
         policy.version=1\npolicy.notice_delay='9s'\n"
    );
    let member = |number: u8, feeds: u8| {
        let mut text = format!("[[member]]\nid='m{number}'\naddress='a:1'\nfeed=[");
        for feed in 1..=feeds {
            let mut seed = [number; 32];
            seed[0] = feed;
            let key = SigningKey::from_seed(seed).public();
            let tables = "last={sequence=0},quota={flags=1,window='1d'}";
            write!(text, "{{number={feed},key='{key}',{tables}}},").expect("it is a string");
        }
        text + "]\n"
    };

    let feeds: String = (0..126).map(|number| member(number, 64)).collect();
    // A policy's trust has no limit of its own, and each of these keys names two tables.
    let trust = (0..48_000).fold(String::new(), |text, it| {
        text + &format!("policy.trust.m{it}=1\n")
    });
    for text in [start.clone() + &feeds, start + &trust + &member(0, 1)] {
        assert!(text.len() > MAX_CHARTER_BYTES / 100 * 95, "{}", text.len());
        Charter::parse("charter", &text).expect("it is valid");
    }
}

#[tokio::test]
async fn every_kind_of_file_is_checked() {
    let consortium = Consortium::found(&["acme"]);
    let acme = &consortium.nodes[0];
    let path = acme.path("deep.toml");
    std::fs::write(&path, too_deep()).expect("the directory is writable");
    let file = path.display().to_string();
    for line in [
        "charter show FILE",
        "policy check FILE",
        "node run --config FILE",
        "counter run --config FILE",
    ] {
        let words = line
            .split(' ')
            .map(|word| if word == "FILE" { file.as_str() } else { word });
        run(&words.collect::<Vec<_>>()).failed(3, TOO_DEEP);
    }

    let map = interlock_import::Map::parse("map", &too_deep());
    assert!(map.is_err_and(|error| error.to_string().contains(TOO_DEEP)));

    acme.set_mode("deep.toml", 0o600);
    acme.edit("node.toml", "[api]", "[api]\ntokens = 'deep.toml'");
    let refused = acme.refused().await;
    assert!(refused.stderr.contains(TOO_DEEP), "{refused:?}");
}
