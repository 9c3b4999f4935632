//! The usual titles of the columns that are reported.

use interlock_tables::Column;

/// The titles of a loan's number. Each table's own name for the column ranks before them.
const LOAN_NUMBER_TITLES: &[&str] = &[
    "caseref",
    "loanno",
    "loannumber",
    "loanid",
    "借据号",
    "借据编号",
    "贷款编号",
    "借款编号",
    "loan",
    "caseno",
    "case",
    "ordernumber",
    "orderno",
    "订单号",
];

/// The titles of a loan's date, then [`VAGUE_DATE_TITLES`] titles that could be any date.
const DATE_TITLES: &[&str] = &[
    "grantedat",
    "granteddate",
    "disbursedat",
    "disbursementdate",
    "loandate",
    "放款日期",
    "放款日",
    "放款时间",
    "发放日期",
    "贷款发放日",
    "借款日期",
    "贷款日期",
    "起息日",
    "startdate",
    "observedat",
    "date",
    "日期",
    "time",
    "时间",
];
const VAGUE_DATE_TITLES: usize = 4;
/// In a list of loans, a bare "date" is more likely the date of the list.
const LOAN_DATE_TITLES: &[&str] = DATE_TITLES
    .split_at(DATE_TITLES.len() - VAGUE_DATE_TITLES)
    .0;

/// One contract may have several loans, so its number only stands in for a missing loan number.
const CONTRACT_COLUMN: Column = optional(
    "contract_no",
    &[
        "contractnumber",
        "贷款合同号",
        "合同号",
        "合同编号",
        "contract",
        "借款合同号",
        "借款合同编号",
        "贷款合同编号",
    ],
);

pub(super) const STATUS_COLUMN: Column = optional(
    "status",
    &[
        "loanstatus",
        "借据状态",
        "贷款状态",
        "借款状态",
        "账户状态",
        "合同状态",
        "repaymentstatus",
        "还款状态",
        "逾期状态",
        "结清状态",
        "当前状态",
        "状态",
    ],
);

const CLOSED_AT_COLUMN: Column = optional(
    "closed_at",
    &[
        "实际结清日期",
        "repaidat",
        "repaiddate",
        "closedate",
        "closeddate",
        "settledat",
        "settlementdate",
        "payoffdate",
        "结清日期",
        "结清日",
        "结清时间",
        "还清日期",
    ],
);

pub(crate) const OF_LOANS: [Column; 9] = [
    optional("loan", LOAN_NUMBER_TITLES),
    STATUS_COLUMN,
    optional(
        "days_overdue",
        &[
            "当前逾期天数",
            "overduedays",
            "dayspastdue",
            "dpd",
            "dayslate",
            "daysinarrears",
            "逾期天数",
            "拖欠天数",
            "已逾期天数",
            "实际逾期天数",
            "连续逾期天数",
            "贷款逾期天数",
            "逾期日数",
            "逾期情况天数",
        ],
    ),
    optional(
        "applied_measure",
        &["measure", "已采取措施", "采取措施", "处置措施", "措施"],
    ),
    CLOSED_AT_COLUMN,
    optional("granted_at", LOAN_DATE_TITLES),
    CONTRACT_COLUMN,
    optional(
        "as_of",
        &[
            "asofdate",
            "数据日期",
            "统计日期",
            "数据截止日期",
            "统计截止日期",
            "快照日期",
        ],
    ),
    optional("notice_ref", &["告知编号", "通知编号"]),
];

pub(crate) const OF_ACTIVITY: [Column; 8] = [
    optional("case_ref", LOAN_NUMBER_TITLES),
    optional("kind", &["activity", "type", "类型"]),
    optional("observed_at", DATE_TITLES),
    CLOSED_AT_COLUMN,
    STATUS_COLUMN,
    CONTRACT_COLUMN,
    optional(
        "application_no",
        &[
            "applicationid",
            "applicationnumber",
            "申请编号",
            "申请号",
            "申请单号",
            "进件编号",
        ],
    ),
    optional(
        "application_date",
        &[
            "appliedat",
            "applieddate",
            "applicationtime",
            "申请日期",
            "申请时间",
            "进件日期",
            "进件时间",
        ],
    ),
];

pub(crate) const OF_CUSTOMERS: [Column; 2] = [
    Column {
        name: "reference",
        titles: &[
            "customerid",
            "customerno",
            "customernumber",
            "客户号",
            "客户编号",
            "客户id",
            "ref",
            "userid",
            "用户id",
            "用户编号",
            "customer",
        ],
        is_required: true,
    },
    optional(
        "group",
        &["customergroup", "客户分组", "分组", "segment", "客群"],
    ),
];

const fn optional(name: &'static str, titles: &'static [&'static str]) -> Column {
    Column {
        name,
        titles,
        is_required: false,
    }
}
