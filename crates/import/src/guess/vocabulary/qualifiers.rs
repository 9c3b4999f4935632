//! Values that say what a number in another column is: a currency, or a kind of document.

use interlock_tables::{document_type, has_digit, has_word, is_currency_sign};

use crate::map::Field;
use crate::read::prose::caption::unit_note;

/// Codes of ISO 4217, and the usual abbreviations and names of currencies and their units.
const CURRENCIES: &str = "aed ars aud bdt bif bob brl bwp cad cdf chf clp cnh cny cop crc czk dkk dop egp etb eur \
    gbp ghs gtq hkd huf idr ils inr jpy kes khr krw kzt lak lkr mad mmk mop mwk mxn myr mzn ngn nok npr nzd pen \
    php pkr pln pyg qar ron rub rwf sar sek sgd ssp thb try twd tzs uah udi ugx usd uyu uzs vnd xaf xof zar zmw \
    rmb ksh kshs ush tsh rp rs rm fcfa lcy fcy dollar dolar dólar dolares dólares euro pound sterling shilling \
    rupee rupiah naira peso real reais yuan yen cedi rand baht dong ringgit franc cent kobo centavo paise \
    thousand lakh million ribu juta 人民币 元 美元 美金 港元 港币 欧元 日元 英镑 外币 本币";
/// Words in the names of documents, besides those that [`document_type`] knows.
const DOCUMENTS: &str = "id identity identification alien foreigner refugee military huduma maisha voter voters \
    permit visa certificate tin pin ktp nik kitas kitap npwp paspor pan aadhaar aadhar nin bvn cpf cnpj rg rne \
    passaporte curp ine rfc dni cedula cédula pasaporte nric cnic";
/// Longer values are names or remarks.
const MAX_WORDS: usize = 4;

/// The field of a column whose values are like this one, under any title.
pub(crate) fn qualifier(text: &str) -> Option<Field> {
    let text = text.to_lowercase();
    let words = text.split(|it: char| !it.is_alphanumeric());
    let words: Vec<_> = words.filter(|it| !it.is_empty()).collect();
    if words.len() > MAX_WORDS || has_digit(&text) {
        return None;
    }

    let is_among = |list: &str| {
        list.split(' ').any(|known| {
            let is_known = |word: &&str| [*word, word.trim_end_matches('s')].contains(&known);
            words.iter().any(is_known)
        })
    };
    if text.contains(is_currency_sign) || is_among(CURRENCIES) || unit_note(&text).is_some() {
        Some(Field::Currency)
    } else if is_among(DOCUMENTS)
        || document_type(&text).flatten().is_some()
        || (has_word(&text, "证") && !has_word(&text, "保证 认证 验证"))
    {
        Some(Field::DocumentType)
    } else {
        None
    }
}

/// The same for a column with codes of its own, such as 1 and 2, by its folded title.
pub(crate) fn titled_qualifier(title: &str) -> Option<Field> {
    const CURRENCY: &str = "currency ccy moneda moeda matauang valuta 币种 币别";
    const DOCUMENT: &str =
        "idtype typeofid doctype documenttype kycdoc tipodoc tipodedoc jenisid 证件种类";
    let titles = [(Field::Currency, CURRENCY), (Field::DocumentType, DOCUMENT)];
    let found = titles.iter().find(|it| has_word(title, it.1));
    found.map(|it| it.0)
}
