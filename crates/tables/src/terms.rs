//! The protocol's terms as people write them in tables: in any case, or in Chinese.

use std::str::FromStr;

use interlock_record::{Measure, Reason, Severity, UnknownTerm};

/// A vocabulary with Chinese names.
pub trait ChineseTerms: FromStr<Err = UnknownTerm> + Copy + 'static {
    /// The accepted names. They are not read from the catalogue, so that rewording it cannot
    /// invalidate existing files.
    const SYNONYMS: &'static [(&'static str, Self)];
}

/// Reads a term: `REDUCE_LIMIT`, `reduce limit` or 降额.
///
/// # Errors
/// When it is none, with the terms that there are.
pub fn term<T: ChineseTerms>(text: &str) -> Result<T, UnknownTerm> {
    if let Some((_, term)) = T::SYNONYMS.iter().find(|(name, _)| *name == text) {
        return Ok(*term);
    }
    text.to_ascii_uppercase()
        .replace([' ', '-'], "_")
        .parse()
        .map_err(|error| UnknownTerm {
            got: text.to_owned(),
            ..error
        })
}

impl ChineseTerms for Reason {
    const SYNONYMS: &'static [(&'static str, Self)] = &[
        ("还款逾期", Self::Overdue),
        ("多头借贷", Self::MultiPlatformBorrowing),
        ("账户操作异常", Self::AbnormalOperation),
        ("可疑申请，需核实", Self::FraudSuspected),
        ("身份信息过期", Self::IdentityStale),
        ("收入不足", Self::IncomeInsufficient),
        ("规则调整", Self::PolicyChange),
        ("系统故障", Self::SystemFault),
        ("身份被冒用，已申请保护", Self::IdentityTheftVictim),
        ("其他原因", Self::Other),
        ("逾期", Self::Overdue),
        ("多平台借款", Self::MultiPlatformBorrowing),
        ("操作异常", Self::AbnormalOperation),
        ("可疑申请", Self::FraudSuspected),
        ("欺诈", Self::FraudSuspected),
        ("涉嫌欺诈", Self::FraudSuspected),
        ("疑似欺诈", Self::FraudSuspected),
        ("其他", Self::Other),
    ];
}

impl ChineseTerms for Severity {
    const SYNONYMS: &'static [(&'static str, Self)] = &[
        ("低", Self::Low),
        ("中", Self::Medium),
        ("高", Self::High),
        ("极高", Self::Critical),
    ];
}

impl ChineseTerms for Measure {
    const SYNONYMS: &'static [(&'static str, Self)] = &[
        ("无", Self::None),
        ("观察", Self::Observe),
        ("补充证明", Self::Review),
        ("降额", Self::ReduceLimit),
        ("额度清零", Self::ZeroLimit),
        ("暂停提款", Self::Freeze),
        ("锁定", Self::Lock),
        ("关闭", Self::Close),
        ("审核", Self::Review),
        ("冻结", Self::Freeze),
    ];
}

#[cfg(test)]
mod tests {
    use interlock_i18n::{Language, msg};

    use super::*;

    #[test]
    fn the_names_that_staff_see_are_accepted_as_input() {
        let chinese = |name: interlock_i18n::Message| {
            let name = name.text(Language::Chinese);
            assert!(!name.is_ascii(), "{name} is not translated");
            name
        };
        for &measure in Measure::ALL {
            assert_eq!(term(&chinese(msg!(measure, measure))), Ok(measure));
        }
        for &reason in Reason::ALL {
            assert_eq!(term(&chinese(msg!(reason, reason))), Ok(reason));
        }
        for &severity in Severity::ALL {
            assert_eq!(term(&chinese(msg!(severity, severity))), Ok(severity));
        }
    }

    #[test]
    fn terms_are_read_as_people_write_them() {
        for text in ["REDUCE_LIMIT", "reduce limit", "Reduce-Limit", "降额"] {
            assert_eq!(term(text), Ok(Measure::ReduceLimit), "{text}");
        }
        assert_eq!(term("低"), Ok(Severity::Low));
        for text in ["可疑申请，需核实", "可疑申请", "涉嫌欺诈"] {
            assert_eq!(term(text), Ok(Reason::FraudSuspected), "{text}");
        }
        let error = term::<Severity>("Severe").expect_err("none");
        assert!(error.to_string().ends_with("got \"Severe\""), "{error}");
    }
}
