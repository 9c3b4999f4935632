//! Properties of numbers from other countries. The published vectors have the single cases.

use super::*;

const HOMES: [&str; 10] = ["CN", "ID", "IN", "KE", "MX", "BR", "NG", "GH", "IT", "AR"];

fn homes() -> impl Iterator<Item = Country> {
    HOMES
        .into_iter()
        .map(|code| code.parse().expect("a country"))
}

#[test]
fn a_number_with_its_country_is_the_same_at_every_node() {
    for (code, number, tagged) in [
        ("CHN", "110105491231002", "11010519491231002X"),
        ("IDN", "99.0101.550390.0001", "IDN 9901015503900001"),
        ("IND", "2341 2341 2346", "IND 234123412346"),
        ("IND", "zzzpz 0001 z", "IND ZZZPZ0001Z"),
        ("IND", "PANPZ0001Z", "IND PANPZ0001Z"),
        ("NGA", "bvn: 0990-000-0001", "NGA BVN 09900000001"),
        ("NGA", "NIN09900000001", "NGA 09900000001"),
        ("KEN", "990001", "KEN 00990001"),
        ("MEX", "boxw310820hnerxn09", "MEX BOXW310820HNERXN09"),
        ("BRA", "390.533.447-05", "BRA 39053344705"),
        ("NGA", "09900000001", "NGA 09900000001"),
        ("GHA", "GHA-990000001-2", "GHA 9900000012"),
        ("HKG", "Z990001(2)", "HKG Z9900012"),
    ] {
        let country = code.parse().expect("a country");
        let local = normalise_in(country, IdType::IdNumber, number, 1).expect(number);
        assert_eq!(local.reveal(), tagged);
        assert!(!local.is_unborn("2026-01-01T00:00:00Z".parse().expect("a time")));
        for home in homes() {
            let named = normalise_in(home, IdType::IdNumber, &format!("{code} {number}"), 1);
            assert_eq!(named.as_ref(), Ok(&local), "{code} in {home}");
        }
    }
}

#[test]
fn a_refusal_names_the_expected_country() {
    let names = [
        "China",
        "Indonesia",
        "India",
        "Kenya",
        "Mexico",
        "Brazil",
        "Nigeria",
        "GHA",
    ];
    for (home, name) in homes().zip(names) {
        let error = normalise_in(home, IdType::IdNumber, "987", 1).expect_err("too short");
        assert!(
            error.to_string().contains(name) && !error.to_string().contains("987"),
            "{error}"
        );
    }
    let labelled = normalise_in(Country::KENYA, IdType::IdNumber, "ID 99000002", 1);
    assert_eq!(
        labelled,
        Err(IdentifierError::Country {
            id_type: IdType::IdNumber
        })
    );
}

#[test]
fn spellings_that_would_get_another_tag_are_refused() {
    for (home, id_type, raw) in [
        (Country::KENYA, IdType::IdNumber, "9900002.0"),
        (Country::CHINA, IdType::IdNumber, "PHL 9900002,00"),
        (Country::INDONESIA, IdType::Phone, "8120000012.0"),
        (Country::INDONESIA, IdType::Phone, "6208120000012.0"),
        (Country::NIGERIA, IdType::Phone, "+234 0803 000 001"),
        (Country::KENYA, IdType::Phone, "2340803 000 0001"),
        (Country::KENYA, IdType::Phone, "+39 (0)347 000 0001"),
        (Country::BRAZIL, IdType::Phone, "+55 55 99300 00001"),
        (Country::NIGERIA, IdType::IdNumber, "BVN 990,000,001.25"),
        (Country::INDIA, IdType::IdNumber, "XXXXX0001X"),
    ] {
        assert!(normalise_in(home, id_type, raw, 1).is_err(), "{raw}");
    }
}

#[test]
fn a_prefix_after_the_calling_code_is_dropped() {
    for (home, raw, tagged) in [
        ("NG", "+234 0803 000 0001", "+2348030000001"),
        ("NG", "23408030000001", "+2348030000001"),
        ("NG", "00234 234 0803 000 0001", "+2348030000001"),
        ("KE", "+62 0812 0000 0012", "+6281200000012"),
        ("IN", "+91 91 91000 00001", "+919100000001"),
        ("MX", "+52 044 55 0000 0001", "+525500000001"),
        ("BR", "+55 021 11 90000-0001", "+5511900000001"),
        ("HU", "+36 06 20 000 0001", "+36200000001"),
        ("KZ", "+7 8 700 000 0001", "+77000000001"),
        // Stored tags may be made from these two as written.
        ("KE", "+44 07700 900001", "+4407700900001"),
        ("CN", "+234 0803 000 0001", "+23408030000001"),
    ] {
        let id = normalise_in(home.parse().expect("a country"), IdType::Phone, raw, 1);
        assert_eq!(id.expect(raw).reveal(), tagged);
    }
}

#[test]
fn a_misread_label_keeps_its_released_tag() {
    for (home, raw, tagged, is_misread) in [
        ("IN", "PAN ZZZPZ1234Z", "PAN ZZZPZ1234Z", true),
        ("GH", "BVN 99000000901", "GHA BVN99000000901", true),
        ("IN", "PAN 8-990-0001", "PAN 89900001", false),
        ("IN", "IND PAN ZZZPZ1234Z", "IND ZZZPZ1234Z", false),
        ("NG", "BVN 99000000901", "NGA BVN 99000000901", false),
    ] {
        let home = home.parse().expect("a country");
        assert_eq!(
            normalise_in(home, IdType::IdNumber, raw, 1)
                .expect(raw)
                .reveal(),
            tagged
        );
        assert_eq!(has_misread_label(raw, home), is_misread, "{raw}");
    }
}

#[test]
fn a_date_or_an_amount_is_nobodys_number() {
    let read = |code: &str, raw: &str| {
        let local = normalise_in(code.parse().expect("a country"), IdType::IdNumber, raw, 1).ok();
        assert_eq!(
            local,
            normalise(IdType::IdNumber, &format!("{code} {raw}"), 1).ok()
        );
        local
    };
    for raw in [
        "1990-03-12",
        "21/3/1990",
        "03.21.1990",
        "324567.81",
        "324.567,8",
        "990,000,001.25",
    ] {
        for code in ["KEN", "NGA", "PHL"] {
            assert_eq!(read(code, raw), None, "{code} {raw}");
        }
    }
    assert_eq!(read("KEN", "9900002/63"), None);
    for (code, raw) in [
        ("KEN", "1990 0312"),
        ("NGA", "9900-000-0001"),
        ("ARG", "99.000.001"),
        ("BEL", "90.03.12-001.99"),
        ("CHE", "756.9900.0000.01"),
        ("CHL", "99.000.001-2"),
        ("USA", "990-03-1990"),
    ] {
        assert!(read(code, raw).is_some(), "{code} {raw}");
    }
}

#[test]
fn a_phone_of_the_wrong_length_is_refused_outside_china() {
    let is_valid = |home, raw| normalise_in(home, IdType::Phone, raw, 1).is_ok();
    for raw in [
        "+25470000002",
        "+2547000000022",
        "+91910000001",
        "+6281200012",
        "+52550000001",
    ] {
        assert!(
            !is_valid(Country::KENYA, raw) && is_valid(Country::CHINA, raw),
            "{raw}"
        );
    }
    assert!(!is_valid(Country::KENYA, "070000002"));
    assert!(
        is_valid(Country::KENYA, "+254 20 990002"),
        "landlines can be shorter"
    );
}

#[test]
fn only_some_chinese_landlines_may_be_foreign_mobiles() {
    for raw in ["0812-0000-0012", "(0803) 000 0001", "09100000001"] {
        assert!(may_be_foreign_mobile(raw), "{raw}");
    }
    for raw in [
        "13912345678",
        "021-99000001",
        "+6281200000012",
        "006281200000012",
        "0700000002",
    ] {
        assert!(!may_be_foreign_mobile(raw), "{raw}");
    }
}

#[test]
fn local_numbers_in_free_text_are_not_taken_for_chinese_ones() {
    let nik = (10..20)
        .map(|it| format!("51990115039000{it}"))
        .find(|it| has_card_check_digit(it));
    for text in [nik.expect("one digit fits").as_str(), "Rp 15000000000"] {
        assert!(find_identifier(text).is_some(), "{text}");
        assert_eq!(find_identifier_in(Country::INDONESIA, text), None, "{text}");
    }
    for text in [
        "card 5555555555554444",
        "+8613912345678",
        "CHN 11010519491231002X",
    ] {
        assert!(
            homes().all(|home| find_identifier_in(home, text).is_some()),
            "{text}"
        );
    }
}

proptest::proptest! {
    /// Stored tags may be made with `id_number` alone.
    #[test]
    fn a_text_without_a_country_is_read_in_china_as_before(
        raw in "[-\u{200b}]?[0-9１]{6}[ -]?(19)?[0-9]{2}0[0-9][0-3][0-9]{4}[0-9xX]?|[0-9xX.+-]{0,20}",
    ) {
        let read = normalise(IdType::IdNumber, &raw, 1).map(|it| it.text);
        assert_eq!(read, id_number(IdType::IdNumber, &raw));
    }

    #[test]
    fn an_international_phone_without_a_prefix_has_one_tag(
        raw in "(\\+|00)(86|62|91|254|52|55|234|39)[3478][0-9]{7,11}",
    ) {
        for id in homes().filter_map(|home| normalise_in(home, IdType::Phone, &raw, 1).ok()) {
            assert_eq!(Ok(id.text), phone(&raw));
        }
    }

    #[test]
    fn the_tagged_text_is_its_own_spelling_at_a_node_without_a_country(
        raw in "(KE|ＫＥＮ|GHA|CHN|MEX|0|é)?[ :]?(GHA|[A-Z]{4})?[0-9]{0,16}",
    ) {
        for (home, id_type) in homes().flat_map(|it| [(it, IdType::IdNumber), (it, IdType::Phone)]) {
            if let Ok(id) = normalise_in(home, id_type, &raw, 1) {
                assert_eq!(normalise(id_type, id.reveal(), 1), Ok(id));
            }
        }
    }
}
