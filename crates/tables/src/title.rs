//! What the title of a column says.

use interlock_record::IdType;

use crate::cell::{clean, composed};
use crate::digits::has_digit;
use crate::owner::OTHER_PEOPLE;
use crate::survey::Concern;

/// Longer titles are cut.
const MAX_TITLE_CHARS: usize = 100;

/// Words for something that has not happened yet.
const PLANNED: &[&str] = &[
    "应还", "应结", "计划", "预计", "约定", "到期", "下次", "下一", "下期", "每月", "due", "next",
    "plan", "schedul", "expect", "maturity",
];
/// Words for the end of a loan.
const ENDED: &[&str] = &[
    "结清", "还清", "还款", "已还", "实还", "清偿", "清贷", "核销", "销户", "注销", "结案", "终止",
    "结束", "关闭", "repa", "settle", "payoff", "paid", "clos", "cleared", "terminat", "writeoff",
];
/// Words for another period, an extreme or another unit.
const OTHER_MEASURES: &[&str] = &[
    "历史", "最高", "最大", "最长", "累计", "上月", "上期", "max", "worst", "histor", "last",
    "previous", "cumul", "month", "week", "上季", "上年", "年初", "月初", "期初",
];
/// What a note may say without changing the meaning of a title.
const HARMLESS: &str = "必填项 必填 选填 可选 可为空 必须 唯一 主键 文本 格式 数字 整数 年月日 例如 示例 如 \
    借款人 本人 客户 当前 自然日 天 日 位 元 required optional mandatory unique format text digits \
    borrower customer current days day yyyy mm dd hh ss utc eg";
const DATE: &[&str] = &["日", "时间", "date", "time"];
const STATUS: &[&str] = &[
    "状态",
    "五级分类",
    "还款情况",
    "结清情况",
    "是否逾期",
    "status",
    "loanstate",
];
/// Words for a quantity or a property, so not the thing itself.
const PROPERTIES: &[&str] = &[
    "金额",
    "本金",
    "利息",
    "余额",
    "期数",
    "次数",
    "天数",
    "方式",
    "类型",
    "型号",
    "品牌",
    "地址",
    "有效",
    "归属",
    "系统",
    "婚姻",
    "就业",
    "居住",
    "amount",
    "amt",
    "balance",
    "principal",
    "interest",
    "method",
    "type",
    "model",
    "brand",
    "address",
    "expir",
    "marital",
    "employment",
];
/// Words for dates that are often empty and do not end a loan.
const OTHER_DATES: &[&str] = &[
    "生", "申请", "放款", "逾期", "更新", "修改", "创建", "注册", "登录", "审", "催", "birth",
    "appl", "updat", "modif", "creat", "regist", "login", "approv",
];
/// Words for what happens around a loan without ending it.
const SIDE_TOPICS: &str = "催 诉 法务 立案 判决 开庭 执行 仲裁 保全 委外 外访 联系 联络 跟进 通知 送达 短信 \
    抵押 质押 担保 保险 展期 额度 签 开户 分类 认定 最近 上次 末次 首次 首期 承诺 collect litigat legal court \
    contact collateral latest last first promise";
/// Words for the accounts through which a loan is paid out and repaid.
const ACCOUNTS: &str = "还款 放款 收款 扣款 代扣 结算 入账 贷款账 repay disburs settlement debit";
const IDENTIFIERS: [(IdType, &[&str]); 7] = [
    (
        IdType::ResidencePermit,
        &["永居证", "永久居留", "residencepermit"],
    ),
    (
        IdType::IdNumber,
        &[
            "身份证",
            "身份号",
            "证件号",
            "idcard",
            "idnumber",
            "nationalid",
            "certno",
            "sfzh",
        ],
    ),
    (IdType::Phone, &["手机", "电话", "phone", "mobile"]),
    (
        IdType::BankCard,
        &["卡号", "银行卡", "bankcard", "cardno", "cardnumber"],
    ),
    (
        IdType::Device,
        &[
            "设备号",
            "设备id",
            "设备指纹",
            "设备标识",
            "deviceid",
            "imei",
            "oaid",
            "idfa",
        ],
    ),
    (IdType::Passport, &["护照", "passport"]),
    (
        IdType::TravelPermit,
        &["通行证", "回乡证", "台胞证", "travelpermit"],
    ),
];

/// A title, and the plainer titles that it may stand for.
#[derive(Debug, Clone, Default)]
pub(crate) struct Title {
    /// As it is shown.
    pub text: String,
    /// Folded: the whole title first, then the title without its notes.
    pub readings: Vec<String>,
    /// In a header of two rows, the upper title as it is shown; else empty.
    pub group: String,
    /// The whole title without its group, folded.
    pub own: String,
}

impl Title {
    /// A title with any stars, bracketed notes, or a translation after a slash or a line break.
    pub(crate) fn new(cell: &str) -> Self {
        let text: String = clean(cell).chars().take(MAX_TITLE_CHARS).collect();

        let mut base = String::new();
        let mut note = String::new();
        let mut depth = 0_u32;
        let mut is_past_base = false;
        for letter in text.chars() {
            depth += u32::from("([【<".contains(letter));
            is_past_base |= depth == 0 && (letter == '\n' || (letter == '/' && !text.is_ascii()));
            if depth > 0 || is_past_base {
                &mut note
            } else {
                &mut base
            }
            .push(letter);
            depth = depth.saturating_sub(u32::from(")]】>".contains(letter)));
        }

        let base = folded(&base);
        let note = folded(&note);
        let mut readings = vec![folded(&text)];
        // A value such as "imei(861)" is not a title with a note.
        let is_code = text.bytes().all(|byte| byte.is_ascii_graphic()) && has_digit(&note);
        if !note.is_empty() && !is_code {
            readings.push(format!("{note}{base}"));
            readings.extend(
                (is_harmless(&note, &base) && !changes_meaning(&note, &base)).then_some(base),
            );
        }

        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        Self {
            text,
            own: readings[0].clone(),
            readings,
            group: String::new(),
        }
    }

    /// This title below another in a header of two rows.
    pub(crate) fn below(&self, group: &Self) -> Self {
        let mut readings = vec![format!("{}{}", group.whole(), self.whole())];
        if !changes_meaning(group.whole(), self.whole()) {
            readings.extend(self.readings.iter().cloned());
        }
        let text = format!("{} {}", group.text, self.text);
        Self {
            text,
            readings,
            group: group.text.clone(),
            own: self.own.clone(),
        }
    }

    /// The whole title, folded.
    pub(crate) fn whole(&self) -> &str {
        self.readings.first().map_or("", String::as_str)
    }

    /// Whether it is about somebody other than the borrower.
    pub(crate) fn is_about_others(&self) -> bool {
        has(self.whole(), OTHER_PEOPLE)
    }
}

/// The titles of a header of two rows. An upper title spans both rows, or heads a group.
pub(crate) fn stacked(upper: &[Title], lower: &[Title]) -> Vec<Title> {
    let blank = Title::default();
    let mut group = None;
    let titles = (0..upper.len().max(lower.len())).map(|place| {
        let [above, below] = [upper, lower].map(|row| row.get(place).unwrap_or(&blank));
        if below.text.is_empty() || below.text == above.text {
            group = None;
            return above.clone();
        }
        group = Some(above).filter(|above| !above.text.is_empty()).or(group);
        group.map_or_else(|| below.clone(), |group| below.below(group))
    });
    titles.collect()
}

/// A title in lower case, without spaces and punctuation.
pub fn folded(title: &str) -> String {
    composed(&clean(title))
        .chars()
        .filter(|letter| letter.is_alphanumeric())
        .flat_map(char::to_lowercase)
        .collect()
}

/// What a column that is not read seems to hold, by its title.
pub(crate) fn concern(title: &str) -> Option<Concern> {
    let title = folded(title);
    if has(&title, PROPERTIES) {
        return None;
    }
    if has(&title, STATUS) {
        return Some(Concern::Status);
    }
    if has(&title, ENDED) && !has(&title, PLANNED) {
        if is_date(&title) {
            return Some(Concern::RepaymentDate);
        }
        let is_yes_or_no =
            has(&title, &["是否", "标志", "标识", "标记", "flag"]) || title.starts_with("is");
        let is_bare = [
            "结清",
            "已结清",
            "还清",
            "已还清",
            "repaid",
            "settled",
            "closed",
            "paid",
            "paidoff",
        ];
        if is_yes_or_no || is_bare.contains(&title.as_str()) {
            return Some(Concern::Status);
        }
    }
    identifier(&title).map(Concern::Identifier)
}

/// The type of identifier that a folded title mentions.
pub(crate) fn identifier(title: &str) -> Option<IdType> {
    IDENTIFIERS
        .iter()
        .find(|(_, words)| has(title, words))
        .map(|(id_type, _)| *id_type)
}

/// Whether a title shows that its column is about something else than the concern suggests.
pub(crate) fn is_routine(title: &str, concern: Concern) -> bool {
    let title = folded(title);
    match concern {
        Concern::Identifier(IdType::BankCard) => has_word(&title, ACCOUNTS),
        Concern::Identifier(_) => false,
        Concern::Status | Concern::RepaymentDate => {
            has_word(&title, SIDE_TOPICS) && !has_word(&title, "结清 还清 清偿 核销 settle payoff")
        }
    }
}

/// Whether a text has any of the words, which are separated by spaces.
pub fn has_word(text: &str, words: &str) -> bool {
    words.split(' ').any(|word| text.contains(word))
}

/// Whether a folded title consists only of these words, which are separated by spaces.
pub fn consists_of(title: &str, words: &str) -> bool {
    // Which prefixes of the title consist of the words.
    let mut is_reached = vec![false; title.len() + 1];
    is_reached[0] = true;
    for (at, _) in title.char_indices() {
        if is_reached[at] {
            for word in words
                .split(' ')
                .filter(|word| title[at..].starts_with(word))
            {
                is_reached[at + word.len()] = true;
            }
        }
    }
    is_reached[title.len()]
}

/// Whether the dates under a title are known not to be those of repayments.
pub(crate) fn names_other_date(title: &str) -> bool {
    let title = folded(title);
    has(&title, OTHER_DATES) || has(&title, PLANNED) || has(&title, PROPERTIES)
}

/// Whether a title is that of days overdue or of an amount owed.
pub(crate) fn names_arrears(title: &str) -> bool {
    let words = [
        "逾期",
        "欠",
        "余额",
        "剩余",
        "dpd",
        "pastdue",
        "arrears",
        "balance",
        "outstanding",
    ];
    let title = folded(title);
    has(&title, &words) && !has(&title, &["息", "费", "interest", "fee"])
}

/// Whether a note makes another column of a title: "phone (spouse)", "date (repaid)".
fn changes_meaning(note: &str, base: &str) -> bool {
    let is_added = |words| has(note, words) && !has(base, words);
    is_added(OTHER_PEOPLE)
        || is_added(OTHER_MEASURES)
        || (is_date(base) && (is_added(PLANNED) || is_added(ENDED)))
}

/// Whether a note only says how to fill the column in, or is in another script, as a translation is.
fn is_harmless(note: &str, base: &str) -> bool {
    let mut rest = HARMLESS
        .split(' ')
        .fold(note.to_owned(), |rest, word| rest.replace(word, ""));
    rest.retain(char::is_alphabetic);
    rest.chars()
        .all(|letter| letter.is_ascii() != base.is_ascii())
}

fn is_date(title: &str) -> bool {
    has(title, DATE)
        || ["edat", "idat", "edon", "idon", "dt"]
            .iter()
            .any(|end| title.ends_with(end))
}

pub(crate) fn has(title: &str, words: &[&str]) -> bool {
    // "overdue" is not "due".
    let title = title.replace("overdue", "逾期");
    words.iter().any(|word| title.contains(word))
}
