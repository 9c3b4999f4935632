//! How people call the columns of identifiers in their tables.

use interlock_client::identifier;
use interlock_record::{IdType, IdentifierError, normalise};
use interlock_tables::{Column, RoundedNumbers, Row, plain_number};
use interlock_wire::v1;

const ID_NUMBER_TITLES: &[&str] = &[
    "id",
    "idcard",
    "idno",
    "idno.",
    "idcardno",
    "idcardnumber",
    "identitycard",
    "identitycardnumber",
    "nationalid",
    "residentid",
    "citizenid",
    "身份证号",
    "身份证号码",
    "身份证",
    "身份证件号码",
    "证件号码",
    "证件号",
    "公民身份号码",
    "客户身份证号",
];
const PHONE_TITLES: &[&str] = &[
    "mobile",
    "phonenumber",
    "mobileno",
    "mobilenumber",
    "mobilephone",
    "cell",
    "cellphone",
    "联系方式",
    "tel",
    "telephone",
    "手机号",
    "手机号码",
    "手机",
    "电话",
    "电话号码",
    "联系电话",
    "移动电话",
];
const BANK_CARD_TITLES: &[&str] =
    &["card", "cardno", "cardnumber", "银行卡号", "银行卡", "卡号", "银行账号"];
const DEVICE_TITLES: &[&str] = &[
    "deviceid",
    "imei",
    "oaid",
    "idfa",
    "设备号",
    "设备",
    "设备编号",
    "设备id",
    "设备标识",
    "设备指纹",
];

const PASSPORT_TITLES: &[&str] =
    &["passportno", "passportnumber", "护照", "护照号", "护照号码", "护照编号"];
/// Those of Hong Kong and Macao residents, and then those of Taiwan residents.
const TRAVEL_PERMIT_TITLES: &[&str] = &[
    "travelpermitno",
    "travelpermitnumber",
    "homereturnpermit",
    "通行证",
    "通行证号",
    "通行证号码",
    "港澳台通行证",
    "回乡证",
    "回乡证号",
    "回乡证号码",
    "港澳居民来往内地通行证",
    "台胞证",
    "台胞证号",
    "台胞证号码",
    "台湾居民来往大陆通行证",
];
/// How many of them are not about Taiwan residents only.
const HONG_KONG_TITLES: usize = 11;
const RESIDENCE_PERMIT_TITLES: &[&str] = &[
    "residencepermitno",
    "residencepermitnumber",
    "permanentresidencecard",
    "永居证",
    "永居证号",
    "永居证号码",
    "永久居留证",
    "永久居留身份证",
    "外国人永久居留证",
    "外国人永久居留身份证",
];

/// How the column of these identifiers is called in a table.
pub(crate) const fn identifier_column(id_type: IdType) -> Column {
    let (name, titles): (_, &[_]) = match id_type {
        IdType::IdNumber => ("id_number", ID_NUMBER_TITLES),
        IdType::Phone => ("phone", PHONE_TITLES),
        IdType::BankCard => ("bank_card", BANK_CARD_TITLES),
        IdType::Device => ("device", DEVICE_TITLES),
        IdType::Passport => ("passport", PASSPORT_TITLES),
        IdType::TravelPermit => ("travel_permit", TRAVEL_PERMIT_TITLES),
        IdType::ResidencePermit => ("residence_permit", RESIDENCE_PERMIT_TITLES),
    };
    Column { name, titles, is_required: true }
}

/// The columns of a table that may have every kind. Those of travel permits may be two.
pub(crate) fn identifier_columns() -> Vec<(IdType, Column)> {
    let (hong_kong, taiwan) = TRAVEL_PERMIT_TITLES.split_at(HONG_KONG_TITLES);
    let all = IdType::ALL.iter().flat_map(|id_type| {
        let column = Column { is_required: false, ..identifier_column(*id_type) };
        let columns = match id_type {
            IdType::TravelPermit => vec![
                Column { titles: hong_kong, ..column },
                Column { name: "taiwan_travel_permit", titles: taiwan, ..column },
            ],
            _ => vec![column],
        };
        columns.into_iter().map(|column| (*id_type, column))
    });
    all.collect()
}

/// The country that issued a passport, where the number stands without it.
pub(crate) const PASSPORT_COUNTRY_COLUMN: Column = Column {
    name: "passport_country",
    titles: &["nationality", "country", "countrycode", "国籍", "国家", "国籍代码", "护照签发国"],
    is_required: false,
};

/// The identifiers of a row, whose columns for them begin at the first of two places; the other has the country of a
/// passport.
///
/// # Errors
/// When a cell cannot be read.
pub(crate) fn row_identifiers(
    row: &Row<'_>,
    (first, passport_country): (usize, usize),
    id_types: &[IdType],
    rounded: &mut RoundedNumbers,
) -> Result<Vec<v1::Subject>, String> {
    let mut identifiers = Vec::new();
    for (place, id_type) in (first..).zip(id_types.iter().copied()) {
        let Some(value) = row.text(place)? else { continue };
        if id_type == IdType::IdNumber {
            rounded.count(row.line, &value);
        }
        let value = match id_type {
            IdType::Device => value,
            IdType::Passport => passport(plain_number(value), row.text(passport_country)?),
            _ => plain_number(value),
        };
        identifiers.push(identifier(id_type, value));
    }
    Ok(identifiers)
}

/// A passport with the country from its own column, if the number stands without it.
fn passport(number: String, country: Option<String>) -> String {
    let id_type = IdType::Passport;
    match (normalise(id_type, &number, id_type.since_rules()), country) {
        (Err(IdentifierError::Country { .. }), Some(country)) => format!("{country} {number}"),
        _ => number,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn permits_of_taiwan_residents_have_titles_of_their_own() {
        let (hong_kong, taiwan) = TRAVEL_PERMIT_TITLES.split_at(HONG_KONG_TITLES);
        assert!(taiwan.iter().all(|title| title.starts_with('台')), "{taiwan:?}");
        assert!(!hong_kong.iter().any(|title| title.starts_with('台')), "{hong_kong:?}");
    }
}
