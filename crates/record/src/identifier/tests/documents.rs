//! Passports and permits, as people write them.

use proptest::prelude::*;

use super::*;

#[test]
fn passports() {
    run(
        IdType::Passport,
        "
        |USA 910239248|            -> USA 910239248
        |us 910239248|             -> USA 910239248
        |USA910239248|             -> USA 910239248
        |US910239248|              -> USA 910239248
        |USA-910 239 248|          -> USA 910239248
        |USA910 239 248|           -> USA 910239248
        |ＵＳＡ／９１０２３９２４８| -> USA 910239248
        |(USA) 91023924O|          -> USA 910239240
        |D<<C01X00T47|             -> DEU C01X00T47
        |DE C01XOOT47|             -> DEU C01X00T47
        |DEU:CFGHJKLMN|            -> DEU CFGHJKLMN
        |UK 107185703|             -> GBR 107185703
        |GBN_107185703|            -> GBR 107185703
        |CN G48947646|             -> CHN G48947646
        |CHNG48947646|             -> CHN G48947646
        |HK K25345719|             -> CHN K25345719
        |RUS 75 № 1234567|         -> RUS 751234567
        |K0R M123A4567|            -> KOR M123A4567
        |JP TK1234567|             -> JPN TK1234567
        |IND P1234567|             -> IND P1234567
        |INDP1234567|              -> country
        |USA12345678|              -> country
        |G48947646|                -> country
        |C01X00T478|               -> country
        |PA12345674|               -> country
        |DE1234567|                -> country
        |DE 1234567|               -> country
        |D 1234567|                -> country
        |DEU 1234567|              -> DEU 1234567
        |XYZ 910239248|            -> country
        |910239248 USA|            -> country
        |USA|                      -> country
        |USA 12345|                -> length 5
        |USA 9102392481|           -> length 10
        |USA unknown|              -> impossible
        |USA 91023924?|            -> character 13
        |美国 910239248|           -> country
        |<<<|                      -> length 0
        ||                         -> length 0
        ",
    );
}

#[test]
fn travel_permits() {
    run(
        IdType::TravelPermit,
        "
        |H76543210|                -> H76543210
        |h 7654-3210|              -> H76543210
        |H7654321000|              -> H76543210
        |H7654321003|              -> H76543210
        |H7654321O(03)|            -> H76543210
        |Ｍ７６５４３２１０|       -> M76543210
        |HA7654321|                -> HA7654321
        |ma7654321|                -> MA7654321
        |07654321|                 -> 07654321
        |O7654321|                 -> 07654321
        |0765432102|               -> 07654321
        |0765432102(B)|            -> 07654321
        |0765432102（1）|          -> 07654321
        |7654321|                  -> length 7
        |H7654321|                 -> length 8
        |H765432100|               -> length 10
        |HA76543210|               -> length 10
        |A123456(7)|               -> character 1
        |C76543210|                -> character 1
        |HB7654321|                -> character 2
        |7A654321|                 -> impossible
        ||                         -> length 0
        ",
    );
}

#[test]
fn residence_permits() {
    run(
        IdType::ResidencePermit,
        "
        |KAZ110090123105|          -> KAZ110090123105
        |kaz 1100-901231-05|       -> KAZ110090123105
        |KAZ11OO9O1231O5|          -> KAZ110090123105
        |KAZ110090123106|          -> check digit
        |KAZ110190123105|          -> check digit
        |KAZ110090133105|          -> date
        |KAZ110000022906|          -> KAZ110000022906
        |KAZ110001022905|          -> date
        |KA1110090123105|          -> character 3
        |KAZ11009012310|           -> length 14
        |932682198501010017|       -> 932682198501010017
        |932682198501010018|       -> check digit
        |93268219850101OO17|       -> character 15
        |110105491231002|          -> character 1
        ",
    );
}

#[test]
fn what_has_an_identity_number_is_one_person() {
    // Permanent residence cards since 2023, and residence permits of Hong Kong, Macao and Taiwan residents.
    for raw in [
        "932682198501010017",
        "810000199408230021",
        "830000199901010018",
    ] {
        let known = normalise(IdType::IdNumber, raw, 1);
        assert!(known.is_ok(), "{raw}");
        for id_type in [
            IdType::ResidencePermit,
            IdType::TravelPermit,
            IdType::Passport,
        ] {
            assert_eq!(normalise(id_type, raw, RULES), known, "{id_type} {raw}");
        }
    }
}

#[test]
fn rules_that_do_not_know_a_document_say_what_it_takes() {
    for (id_type, raw) in [
        (IdType::Passport, "USA 910239248"),
        (IdType::TravelPermit, "H76543210"),
        (IdType::ResidencePermit, "932682198501010017"),
    ] {
        let error = normalise(id_type, raw, 1).expect_err("rules 1 do not know it");
        assert_eq!(error, IdentifierError::Rules { id_type, rules: 1 });
        assert!(error.to_string().contains("rules = 2"), "{error}");
    }
}

/// A country, as two and three letters.
fn country() -> impl Strategy<Value = (&'static str, &'static str)> {
    prop::sample::select(vec![
        ("USA", "US"),
        ("IND", "IN"),
        ("GBR", "UK"),
        ("CHN", "CN"),
        ("KAZ", "KZ"),
    ])
}

proptest! {
    #[test]
    fn a_passport_is_one_however_it_is_written(
        (three, two) in country(),
        number in "[A-Z]{0,2}[0-9]{7}",
        separator in prop::sample::select(vec![" ", "-", "/", " - ", "<<", ": ", "　"]),
        letter_for_digit in any::<bool>(),
        small in any::<bool>(),
    ) {
        let plain = format!("{three} {number}");
        let id = normalise(IdType::Passport, &plain, RULES).expect("three letters and a blank are clear");
        let mut number = number;
        if letter_for_digit {
            number = number.replace('0', "O");
        }
        if small {
            number.make_ascii_lowercase();
        }
        let written = |country: &str, separator: &str| {
            normalise(IdType::Passport, &format!("{country}{separator}{number}"), RULES)
        };
        prop_assert_eq!(written(three, separator), Ok(id.clone()));
        // What is less clear is the same person, or nobody.
        for unclear in [written(two, separator), written(three, ""), written(two, "")] {
            match unclear {
                Ok(other) => prop_assert_eq!(&other, &id),
                Err(error) => {
                    prop_assert_eq!(error, IdentifierError::Country { id_type: IdType::Passport });
                }
            }
        }
    }

    #[test]
    fn what_a_passport_becomes_stays_that(raw in "[A-Za-z]{0,3}[ -]?[A-Z0-9O]{0,12}") {
        if let Ok(id) = normalise(IdType::Passport, &raw, RULES) {
            prop_assert_eq!(normalise(IdType::Passport, id.reveal(), RULES), Ok(id));
        }
    }

    #[test]
    fn a_permit_that_is_issued_anew_stays_one(own in "(H|M|HA|MA|)[0-9]{8}", issues in "[0-9]{2}") {
        let own = &own[..if own.starts_with(['H', 'M']) { 9 } else { 8 }];
        let permit = |raw: &str| normalise(IdType::TravelPermit, raw, RULES).expect("valid");
        let first = permit(own);
        prop_assert_eq!(first.reveal(), own);
        prop_assert_eq!(&permit(&format!("{own}{issues}")), &first);
        prop_assert_eq!(&permit(&format!("{own}({issues})")), &first);
    }
}
