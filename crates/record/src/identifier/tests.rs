//! Case tables of normalisation: raw text and what becomes of it. The persons do not exist.

mod countries;
mod documents;

use super::*;

/// The version of the rules that knows everything.
const RULES: u32 = 2;

fn outcome(id_type: IdType, raw: &str) -> String {
    match normalise(id_type, raw, RULES) {
        Ok(normalised) => normalised.reveal().to_owned(),
        Err(error) => match error {
            IdentifierError::Length { length, .. } => format!("length {length}"),
            IdentifierError::Character { position, .. } => format!("character {position}"),
            IdentifierError::CheckDigit { .. } => "check digit".to_owned(),
            IdentifierError::Date { .. } => "date".to_owned(),
            IdentifierError::Impossible { .. } => "impossible".to_owned(),
            IdentifierError::Country { .. } => "country".to_owned(),
            IdentifierError::Foreign { fault, .. } => format!("{fault:?}"),
            IdentifierError::Rules { .. } | IdentifierError::Placeholder { .. } => {
                unreachable!("these rules know all, and nothing is compared here")
            }
        },
    }
}

/// Runs a table of `raw -> outcome` lines; `\t` and the like in `raw` are written out.
fn run(id_type: IdType, table: &str) {
    for line in table.lines().map(str::trim).filter(|line| !line.is_empty()) {
        let (raw, wanted) = line.split_once("->").expect("a line is `|raw| -> outcome`");
        let raw = raw
            .trim()
            .trim_matches('|')
            .replace("\\t", "\t")
            .replace("\\0", "\0");
        assert_eq!(outcome(id_type, &raw), wanted.trim(), "{raw:?}");
    }
}

#[test]
fn identity_numbers() {
    run(
        IdType::IdNumber,
        "
        |11010519491231002X|       -> 11010519491231002X
        |11010519491231002x|       -> 11010519491231002X
        |  440524188001010014\\t|  -> 440524188001010014
        |110105491231002|          -> 11010519491231002X
        |11010519491231002Ｘ|      -> 11010519491231002X
        |１１0105 1949-1231—002x|  -> 11010519491231002X
        |11010519491231002Y|       -> character 18
        |1101051949123100X2|       -> character 17
        |1101054912310O2|          -> character 14
        |１10105491231002|         -> 11010519491231002X
        |110105 9491231002X|       -> length 17
        |110105194912310021|       -> check digit
        |110105194912310030|       -> check digit
        |110105194902290021|       -> date
        |110105194913010021|       -> date
        |110105194900010021|       -> date
        |110105194901320021|       -> date
        |110105490229002|          -> date
        ||                         -> length 0
        |11010549123100|           -> length 14
        |1101054912310021|         -> length 16
        |11010519491231002|        -> length 17
        |11010519491231002X1|      -> length 19
        ",
    );
}

#[test]
fn every_other_check_digit_is_wrong() {
    for digit in "0123456789".chars() {
        assert_eq!(
            outcome(IdType::IdNumber, &format!("11010519491231002{digit}")),
            "check digit"
        );
    }
}

#[test]
fn leap_days_exist_in_leap_years_only() {
    for (year, exists) in [(1900, false), (1996, true), (1997, false), (2000, true)] {
        let mut number = format!("110105{year}0229002");
        number.push(id_check_digit(&number));
        assert_eq!(
            normalise(IdType::IdNumber, &number, RULES).is_ok(),
            exists,
            "{year}"
        );
    }
}

#[test]
fn phones() {
    run(
        IdType::Phone,
        "
        |13800138000|              -> +8613800138000
        | 138-0013-8000 |          -> +8613800138000
        |138.0013.8000|            -> +8613800138000
        |8613800138000|            -> +8613800138000
        |+86 138 0013 8000|        -> +8613800138000
        |(+86) 13800138000|        -> +8613800138000
        |0086-13800138000|         -> +8613800138000
        |+86 21 6888 8888|         -> +862168888888
        |+86 10 6888 8888|         -> +861068888888
        |010-68888888|             -> +861068888888
        |（０１０）６８８８８８８８| -> +861068888888
        |021 6888 8888|            -> +862168888888
        |+86 (0)21 6888 8888|      -> +862168888888
        |0755-1234567|             -> +867551234567
        |013800138000|             -> +8613800138000
        |+86013800138000|          -> +8613800138000
        |１３８00138000|           -> +8613800138000
        |+1 (212) 555-0100|        -> +12125550100
        |001 212 555 0100|         -> +12125550100
        |+85223456789|             -> +85223456789
        |+12345678|                -> +12345678
        |+123456789012345|         -> +123456789012345
        |+1234567|                 -> length 7
        |+1234567890123456|        -> length 16
        |+|                        -> length 0
        |00|                       -> length 0
        ||                         -> length 0
        |1380013800|               -> length 10
        |138001380001|             -> length 12
        |12800138000|              -> impossible
        |23800138000|              -> impossible
        |8612800138000|            -> impossible
        |+8612800138000|           -> impossible
        |+86138001380000|          -> impossible
        |+861380013800|            -> impossible
        |+0213800138000|           -> impossible
        |+ 86+13800138000|         -> character 5
        |1380013800O|              -> character 11
        |010 6888 888|             -> length 10
        |+86 10 6888 888|          -> impossible
        |138\\t00138000|           -> character 4
        |tel:13800138000|          -> character 1
        ",
    );
}

#[test]
fn bank_cards() {
    run(
        IdType::BankCard,
        "
        |4111111111111111|         -> 4111111111111111
        | 4111 1111-1111 1111 |    -> 4111111111111111
        |6222021234567890128|      -> 6222021234567890128
        |6222021234567890129|      -> 6222021234567890129
        |501234567896|             -> 501234567896
        |4111111111111112|         -> check digit
        |4111111111111121|         -> check digit
        |0000000000000000|         -> impossible
        |50123456789|              -> length 11
        |62220212345678901289|     -> length 20
        ||                         -> length 0
        |4111.1111.1111.1111|      -> character 5
        |+4111111111111111|        -> character 1
        |４111111111111111|        -> 4111111111111111
        ",
    );
}

#[test]
fn devices() {
    run(
        IdType::Device,
        "
        |a|                        -> a
        | IMEI 35-209900-176148-1 |-> IMEI 35-209900-176148-1
        |设备甲|                   -> 设备甲
        |Dev-7|                    -> Dev-7
        |0E8400E2-9B41-41D4-A716-446655440000| -> 0e8400e2-9b41-41d4-a716-446655440000
        |{0E8400E2-9B41-41D4-A716-446655440000}| -> {0e8400e2-9b41-41d4-a716-446655440000}
        |02:AB:cd:00:00:01|        -> 02:ab:cd:00:00:01
        |9774D56D682E549D|         -> 9774d56d682e549d
        |9774D56D682E549G|         -> 9774D56D682E549G
        ||                         -> length 0
        |   |                      -> length 0
        |a\\0b|                    -> character 2
        |a\\tb|                    -> character 2
        ",
    );
    assert_eq!(outcome(IdType::Device, &"d".repeat(256)), "d".repeat(256));
    assert_eq!(outcome(IdType::Device, &"d".repeat(257)), "length 257");
    assert_eq!(outcome(IdType::Device, &"设".repeat(86)), "length 258");
}

#[test]
fn capitals_make_another_device_under_the_first_rules() {
    let device = |raw, rules| normalise(IdType::Device, raw, rules).expect("valid");
    let (capitals, small) = ("AB:CD:00:00:00:01", "ab:cd:00:00:00:01");
    assert_eq!(device(capitals, 1).reveal(), capitals);
    assert_eq!(device(capitals, 2), device(small, 1));
}

#[test]
fn normalising_twice_changes_nothing() {
    for (id_type, raw) in [
        (IdType::IdNumber, "110105491231002"),
        (IdType::Phone, "13800138000"),
        (IdType::BankCard, "4111 1111 1111 1111"),
        (IdType::Device, " d "),
    ] {
        let once = normalise(id_type, raw, RULES).expect("valid");
        assert_eq!(normalise(id_type, once.reveal(), RULES), Ok(once));
    }
}

#[test]
fn neither_errors_nor_debug_output_show_the_identifier() {
    for (id_type, raw) in [
        (IdType::IdNumber, "110105194912310021"),
        (IdType::IdNumber, "11010519491231002Y"),
        (IdType::Phone, "12800138000"),
        (IdType::Phone, "1380013800O"),
        (IdType::BankCard, "4111111111111112"),
        (IdType::Passport, "G48947646"),
        (IdType::TravelPermit, "H7654321"),
        (IdType::ResidencePermit, "KAZ110090123106"),
    ] {
        let error = normalise(id_type, raw, RULES).expect_err("invalid");
        assert!(!format!("{error} {error:?}").contains(&raw[..6]), "{error}");
        assert!(error.to_string().contains(id_type.name()), "{error}");
        assert_eq!(error.id_type(), id_type);
    }
    let phone = normalise(IdType::Phone, "13800138000", RULES).expect("valid");
    assert_eq!(format!("{phone:?}"), "Normalised(PHONE, redacted)");
}

proptest::proptest! {
    #[test]
    fn arbitrary_text_never_panics(raw in ".*") {
        for id_type in IdType::ALL {
            let _ = normalise(*id_type, &raw, RULES);
        }
    }

    #[test]
    fn what_looks_almost_right_never_panics(raw in "[-0-9xX+() .]{0,24}") {
        for id_type in IdType::ALL {
            let _ = normalise(*id_type, &raw, RULES);
        }
    }
}

#[test]
fn identifiers_are_found_in_other_text() {
    for (text, found) in [
        ("case of 110105194912310020", None),
        ("case of 11010519491231002X, urgent", Some(IdType::IdNumber)),
        ("id:11010519491231002x", Some(IdType::IdNumber)),
        ("tel 13800138000", Some(IdType::Phone)),
        ("+8613800138000", Some(IdType::Phone)),
        ("008613800138000/2", Some(IdType::Phone)),
        ("card 6222021234567890128", Some(IdType::BankCard)),
        ("order 6222021234567890129", None),
        ("card 4111111111111111", Some(IdType::BankCard)),
        ("C-2041/1", None),
        ("", None),
        ("2026-01-01T00:00:00Z", None),
        ("1380013800", None),
        ("138001380001", None),
        ("0e8400e2-9b41-41d4-a716-446655440000", None),
        ("a13800138000b", None),
        (
            "\u{8eab}\u{4efd}\u{8bc1}11010519491231002X",
            Some(IdType::IdNumber),
        ),
        ("xxxxxxxxxxxxxxxxxx", None),
        ("+++++++++++++++++++", None),
        ("1767225600000000", None),
    ] {
        assert_eq!(find_identifier(text), found, "{text}");
    }
}

#[test]
fn nobody_is_born_tomorrow() {
    let number = |date: &str| {
        let mut number = format!("110105{date}002");
        number.push(id_check_digit(&number));
        normalise(IdType::IdNumber, &number, RULES).expect("a day of the calendar")
    };
    let now: Time = "2026-12-22T20:00:00Z".parse().expect("a time");
    for (date, unborn) in [
        ("20261222", false),
        ("20261223", false),
        ("20261224", true),
        ("20300101", true),
    ] {
        assert_eq!(number(date).is_unborn(now), unborn, "{date}");
    }
    assert!(
        !normalise(IdType::Device, "d", RULES)
            .expect("valid")
            .is_unborn(now)
    );
}

#[test]
fn invisible_characters_are_no_part_of_a_number() {
    for raw in [
        "\u{feff}13800138001",
        "138\u{200b}0013\u{200b}8001",
        "138\u{a0}0013\u{a0}8001\u{202c}",
    ] {
        assert_eq!(outcome(IdType::Phone, raw), "+8613800138001", "{raw:?}");
    }
}
