//! Words the policy parser's errors for staff.

use interlock_i18n::{Message, msg};
use interlock_rules::text::{FileError, SettingFault};

pub(super) fn describe(FileError { setting, fault, .. }: &FileError) -> Message {
    match fault {
        SettingFault::NotInRange { min, max } => msg!(ui_policy_mistake_range, setting, min, max),
        SettingFault::Syntax => msg!(ui_policy_mistake_syntax),
        SettingFault::Missing => msg!(ui_policy_mistake_missing, setting),
        SettingFault::UnknownKey => msg!(ui_policy_mistake_unknown, setting),
        SettingFault::NotBoolean => msg!(ui_policy_mistake_boolean, setting),
        SettingFault::NotText => msg!(ui_policy_mistake_text, setting),
        SettingFault::NotList => msg!(ui_policy_mistake_list, setting),
        SettingFault::NotDuration => msg!(ui_policy_mistake_duration, setting),
        SettingFault::OverLimit => msg!(ui_policy_mistake_too_much, setting),
        SettingFault::RepeatedEntry => msg!(ui_policy_mistake_repeated, setting),
        SettingFault::NeedsNewerVersion => msg!(ui_policy_mistake_version, setting),
        SettingFault::DaysNotRising => msg!(ui_policy_mistake_days, setting),
        SettingFault::StepsOutOfOrder => msg!(ui_policy_mistake_steps, setting),
        SettingFault::EmptyRule => msg!(ui_policy_mistake_empty_rule, setting),
        SettingFault::Other => msg!(ui_policy_mistake_other, setting),
    }
}

#[cfg(test)]
mod tests {
    use interlock_i18n::Language;
    use interlock_rules::policy::Policy;

    use super::*;

    #[test]
    fn the_type_decides_whatever_the_sentence_says() {
        for (line, expected) in [
            ("x =", "格式有误"),
            ("colour = 1", "无法识别设置项 colour"),
            ("[reason.OVERDUE]", "缺少设置项 reason.OVERDUE.points"),
            ("exit_percent = 0", "exit_percent 须为 1–100"),
            ("skin_in_game = 1", "skin_in_game 只能填"),
            ("dispute_rest = 1", "dispute_rest 的值须加"),
            ("dispute_rest = 'soon'", "dispute_rest 须为时长"),
            ("peers = 1", "peers 须为用方括号"),
            ("activity = []", "activity 需要更高"),
            (
                "cure.REPAID.reasons = ['OVERDUE', 'OVERDUE']",
                "cure.REPAID.reasons[1] 中有重复项",
            ),
            ("[[measure.LOCK.rule]]", "measure.LOCK.rule[0] 未设任何条件"),
            ("[measure.NONE]", "measure.NONE 不能使用"),
        ] {
            let error = Policy::from_toml("p", &format!("version = 1\n{line}\n")).expect_err(line);
            let reworded = FileError {
                message: String::new(),
                ..error
            };
            let text = describe(&reworded).text(Language::Chinese);
            assert!(text.starts_with(expected), "{line}: {text}");
        }
    }
}
