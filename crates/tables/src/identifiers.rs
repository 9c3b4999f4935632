//! The columns of identifiers: their titles, and their values.

use interlock_record::{
    Country, IdType, IdentifierError, has_card_check_digit, is_masked_pan, marked_as_bvn,
    normalise, normalise_in,
};

use crate::cell::{is_placeholder, plain_number};
use crate::country::qualified;
use crate::digits::is_digits;
use crate::header::{Column, column_named};
use crate::mask::mask_identifiers;
use crate::rounded::ends_in_zeros;
use crate::row::Row;
use crate::title::{folded, has_word};
use crate::{Cause, Detail, Place, cause};

const ID_NUMBER_TITLES: &[&str] = &[
    "身份证号",
    "身份证号码",
    "公民身份号码",
    "身份证",
    "身份证件号码",
    "idcard",
    "idcardno",
    "idcardnumber",
    "identitycard",
    "identitycardnumber",
    "identitynumber",
    "nationalid",
    "residentid",
    "citizenid",
    "idno",
    "证件号码",
    "证件号",
    "id",
];
const PHONE_TITLES: &[&str] = &[
    "mobile",
    "phonenumber",
    "phoneno",
    "mobileno",
    "mobilenumber",
    "mobilephone",
    "cellphone",
    "手机号",
    "手机号码",
    "手机",
    "移动电话",
    "联系电话",
    "电话号码",
    "电话",
    "telephone",
    "tel",
    "cell",
    "联系方式",
];
const BANK_CARD_TITLES: &[&str] = &[
    "银行卡号",
    "bankcardno",
    "bankcardnumber",
    "cardno",
    "cardnumber",
    "银行卡",
    "卡号",
    "银行账号",
    "card",
];
const DEVICE_TITLES: &[&str] = &[
    "deviceid",
    "deviceno",
    "devicefingerprint",
    "设备号",
    "设备编号",
    "设备id",
    "设备标识",
    "设备指纹",
    "imei",
    "oaid",
    "idfa",
    "设备",
];
const PASSPORT_TITLES: &[&str] = &[
    "passportno",
    "passportnumber",
    "护照号",
    "护照号码",
    "护照编号",
    "护照",
];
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

/// Titles that other columns have too. They count only on their own, and without a prefix.
const VAGUE_TITLES: &[&str] = &[
    "id",
    "cell",
    "联系方式",
    "card",
    "卡号",
    "银行卡",
    "银行账号",
    "设备",
];
/// Prefixes that say that an identifier is the borrower's own.
const OWNERS: &[&str] = &[
    "借款人",
    "主借人",
    "贷款人",
    "申请人",
    "持卡人",
    "客户",
    "用户",
    "本人",
    "borrowers",
    "borrower",
    "applicant",
    "customer",
    "cust",
    "client",
    "user",
];

/// The column of one type of identifier, as a required one.
pub const fn identifier_column(id_type: IdType) -> Column {
    let (name, titles): (_, &[_]) = match id_type {
        IdType::IdNumber => ("id_number", ID_NUMBER_TITLES),
        IdType::Phone => ("phone", PHONE_TITLES),
        IdType::BankCard => ("bank_card", BANK_CARD_TITLES),
        IdType::Device => ("device", DEVICE_TITLES),
        IdType::Passport => ("passport", PASSPORT_TITLES),
        IdType::TravelPermit => ("travel_permit", TRAVEL_PERMIT_TITLES),
        IdType::ResidencePermit => ("residence_permit", RESIDENCE_PERMIT_TITLES),
    };
    Column {
        name,
        titles,
        is_required: true,
    }
}

/// The country that issued a passport whose number is written without it.
pub const PASSPORT_COUNTRY_COLUMN: Column = Column {
    name: "passport_country",
    titles: &[
        "护照签发国",
        "countrycode",
        "国籍代码",
        "nationality",
        "国籍",
        "country",
        "国家",
    ],
    is_required: false,
};

/// The kind of document whose number is in the column of identity numbers.
pub(crate) const DOCUMENT_TYPE_COLUMN: Column = Column {
    name: "document_type",
    titles: &[
        "证件类型",
        "证件种类",
        "证件类别",
        "证件名称",
        "身份证件类型",
        "idtype",
        "certtype",
        "doctype",
    ],
    is_required: false,
};
/// Words in the names of documents, in the order in which they are tried. Other documents, such as
/// a business licence or a mainland resident's exit permit, identify no borrower.
const DOCUMENT_TYPES: [(Option<IdType>, &str); 5] = [
    (
        None,
        "执照 信用代码 机构 登记 税 军 兵 警 往来港澳 往来台湾 香港身份 澳门身份 台湾身份 licen business",
    ),
    (
        Some(IdType::ResidencePermit),
        "永久居留 永居 residencepermit permanentresid",
    ),
    (
        Some(IdType::TravelPermit),
        "通行证 回乡证 台胞证 travelpermit homereturn",
    ),
    (Some(IdType::Passport), "护照 passport"),
    (
        Some(IdType::IdNumber),
        "身份证 户口 居住证 idcard idnumber identity nationalid residentid",
    ),
];

/// A filled cell of an identifier column.
pub struct IdentifierCell {
    /// The type of identifier.
    pub id_type: IdType,
    /// Its column's position in the row.
    pub place: usize,
    /// The identifier, which may be invalid; or why the cell is unusable, with its title. Outside China, an identity
    /// number or phone names its country.
    pub value: Result<String, Cause>,
}

/// An optional column for each type of identifier, a passport's country and the document type.
pub fn identifier_columns() -> Vec<Column> {
    let optional = |id_type: &IdType| Column {
        is_required: false,
        ..identifier_column(*id_type)
    };
    IdType::ALL
        .iter()
        .map(optional)
        .chain([PASSPORT_COUNTRY_COLUMN, DOCUMENT_TYPE_COLUMN])
        .collect()
}

/// The type of identifier that the column with this name holds.
pub fn column_id_type(name: &str) -> Option<IdType> {
    IdType::ALL
        .iter()
        .copied()
        .find(|id_type| identifier_column(*id_type).name == name)
}

impl Column {
    /// The type of identifier that it holds, if any.
    pub(crate) fn id_type(&self) -> Option<IdType> {
        column_id_type(self.name)
    }

    /// Whether its title may begin with a word such as "borrower".
    pub(crate) fn is_personal(&self) -> bool {
        self.id_type().is_some() || self.name == DOCUMENT_TYPE_COLUMN.name
    }

    /// Whether a table may have several, because a person may have several such identifiers.
    pub(crate) fn is_repeatable(&self) -> bool {
        use IdType::{BankCard, Device, Phone, TravelPermit};
        matches!(
            self.id_type(),
            Some(Phone | BankCard | Device | TravelPermit)
        )
    }
}

/// What the name of a document stands for, if it is known: a type of identifier, or none.
pub fn document_type(name: &str) -> Option<Option<IdType>> {
    let name = folded(name);
    DOCUMENT_TYPES
        .iter()
        .find(|(_, words)| has_word(&name, words))
        .map(|it| it.0)
}

pub(crate) fn is_vague(title: &str) -> bool {
    VAGUE_TITLES.contains(&title)
}

/// A folded title without a prefix such as "borrower" and without a number as in "phone 2".
pub(crate) fn bare_title(title: &str) -> Option<&str> {
    let bare = OWNERS
        .iter()
        .find_map(|owner| title.strip_prefix(owner))
        .unwrap_or(title);
    // "device-1" is more likely a value than a title.
    let unnumbered = bare.strip_suffix(|letter: char| letter.is_ascii_digit());
    let is_phone = |title: &&str| *title == "phone" || PHONE_TITLES.contains(title);
    let bare = unnumbered.filter(is_phone).unwrap_or(bare);
    (bare != title && !is_vague(bare)).then_some(bare)
}

impl Row<'_> {
    /// The row's identifiers, in the order of [`IdType::ALL`]. They are not validated.
    ///
    /// # Errors
    /// When one is masked, hashed or rounded, and as for [`Self::text`].
    pub fn identifiers(&self) -> Result<Vec<(IdType, String)>, Cause> {
        let mut identifiers = Vec::new();
        for IdentifierCell { id_type, value, .. } in self.identifier_cells() {
            let identifier = (id_type, value?);
            if !identifiers.contains(&identifier) {
                identifiers.push(identifier);
            }
        }
        Ok(identifiers)
    }

    /// The same cell by cell, so that one unusable cell does not hide the others.
    pub fn identifier_cells(&self) -> impl Iterator<Item = IdentifierCell> {
        self.header
            .identifiers
            .iter()
            .filter_map(|&(id_type, place)| {
                let read = self.identifier_at(id_type, place).transpose()?;
                Some(IdentifierCell {
                    id_type: read.as_ref().map_or(id_type, |it| it.0),
                    place,
                    value: read.map(|it| it.1),
                })
            })
    }

    fn identifier_at(
        &self,
        column: IdType,
        place: usize,
    ) -> Result<Option<(IdType, String)>, Cause> {
        let Some(value) = self.key_at(place)?.filter(|it| !is_placeholder(it)) else {
            return Ok(None);
        };
        let value = if column == IdType::Device {
            value
        } else {
            with_final_x(plain_number(value))
        };

        // Exports write 0 where a number is missing.
        if value == "0" {
            return Ok(None);
        }
        if let Some(cause) = unusable(column, &value) {
            return Err(cause.under(self.header.name(place)));
        }

        let id_type = if column == IdType::IdNumber {
            self.document(place, &value)?
        } else {
            column
        };
        let value = if id_type == IdType::Passport {
            self.with_country(value)?
        } else {
            if id_type == IdType::IdNumber {
                self.check_nationality(&value)?;
            }
            let is_bvn = self.has_bvn && id_type == IdType::IdNumber;
            let value = if is_bvn { marked_as_bvn(&value) } else { value };
            qualified(id_type, value, self.country)?
        };
        Ok(Some((id_type, value)))
    }

    /// Whether a text is an identity number, and could hardly be that of another document.
    fn is_id_number(&self, text: &str) -> bool {
        if self.country == Country::CHINA {
            return text.len() >= 18;
        }
        self.country.has_distinctive_numbers()
            && normalise_in(self.country, IdType::IdNumber, text, 1).is_ok()
    }

    /// What the number in the column of identity numbers is, according to the document type.
    fn document(&self, place: usize, number: &str) -> Result<IdType, Cause> {
        if let Some(id_type) = self.document_type {
            return Ok(id_type);
        }
        let column = column_named(self.columns, DOCUMENT_TYPE_COLUMN.name);
        let Some(type_place) = column.and_then(|column| self.header.place(column)) else {
            return Ok(IdType::IdNumber);
        };
        let Some(text) = self.value_at(type_place)? else {
            return Ok(IdType::IdNumber);
        };
        match document_type(&text) {
            Some(Some(id_type)) => Ok(id_type),
            // Lenders have their own codes.
            None if self.is_id_number(number) => Ok(IdType::IdNumber),
            _ => {
                let title = self.header.name(type_place);
                let cell = format!("{title} {:?}", mask_identifiers(&text));
                Err(cause!(DocumentType, title = self.header.name(place))
                    .at(Place::Cell(title.into()))
                    .with(Detail::Cell(cell.into())))
            }
        }
    }

    /// The value under [`PASSPORT_COUNTRY_COLUMN`].
    pub(crate) fn nationality(&self) -> Result<Option<String>, Cause> {
        column_named(self.columns, PASSPORT_COUNTRY_COLUMN.name)
            .map_or(Ok(None), |it| self.value(it))
    }

    /// A passport with the country from its own column, if the number is written without it.
    fn with_country(&self, number: String) -> Result<String, Cause> {
        let id_type = IdType::Passport;
        let country = self.nationality()?;
        Ok(
            match (normalise(id_type, &number, id_type.since_rules()), country) {
                (Err(IdentifierError::Country { .. }), Some(country)) => {
                    format!("{country} {number}")
                }
                _ => number,
            },
        )
    }
}

/// An identity number whose final X was typed as a character that looks like it.
fn with_final_x(value: String) -> String {
    match value.strip_suffix(['Ⅹ', 'ⅹ', '×', '✕', 'Χ', 'χ', 'Х', 'х']) {
        Some(digits) if digits.len() == 17 && is_digits(digits) => {
            format!("{digits}X")
        }
        _ => value,
    }
}

/// Whether characters of a number have been replaced to hide it. A hash is not masked.
pub fn is_masked(value: &str) -> bool {
    if is_digits(value) {
        return false;
    }
    // A CURP has an X for each letter that a name lacks.
    let is_curp = || normalise_in(Country::MEXICO, IdType::IdNumber, value, 1).is_ok();
    value.contains(['*', '●', '•', '×'])
        || is_masked_pan(&value.trim_start_matches("IND ").to_ascii_uppercase())
        || (["xxxx", "XXXX", "####"].iter().any(|it| value.contains(it))
            && !is_hashed(value)
            && !is_curp())
}

fn is_hashed(value: &str) -> bool {
    /// MD5, SHA-1, SHA-256 or SM3, and SHA-512, in hexadecimal digits.
    const DIGEST_LENGTHS: [usize; 4] = [32, 40, 64, 128];
    let is_hex =
        DIGEST_LENGTHS.contains(&value.len()) && value.bytes().all(|it| it.is_ascii_hexdigit());
    is_hex || (value.len() >= 24 && value.ends_with('='))
}

/// Why a value is only what is left of an identifier.
fn unusable(id_type: IdType, value: &str) -> Option<Cause> {
    if id_type == IdType::Device {
        return value.contains("***").then(|| cause!(Masked));
    }
    // Shorter cards end in zeros by chance; they are judged as a column.
    let is_long_card = id_type == IdType::BankCard && value.len() >= 18;
    if is_hashed(value) {
        Some(cause!(Hashed))
    } else if is_masked(value) {
        Some(cause!(Masked))
    } else if is_long_card && ends_in_zeros(value) && !has_card_check_digit(value) {
        Some(cause!(RoundedCard))
    } else {
        None
    }
}
