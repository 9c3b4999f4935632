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
const CONTRACT_COLUMN: Column = Column {
    name: "contract_no",
    titles: &[
        "contractnumber",
        "贷款合同号",
        "合同号",
        "合同编号",
        "contract",
        "借款合同号",
        "借款合同编号",
        "贷款合同编号",
    ],
    is_required: false,
};

pub(super) const STATUS_COLUMN: Column = Column {
    name: "status",
    titles: &[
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
    is_required: false,
};

const CLOSED_AT_COLUMN: Column = Column {
    name: "closed_at",
    titles: &[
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
    is_required: false,
};

pub(crate) const OF_LOANS: [Column; 9] = [
    Column {
        name: "loan",
        titles: LOAN_NUMBER_TITLES,
        is_required: false,
    },
    STATUS_COLUMN,
    Column {
        name: "days_overdue",
        titles: &[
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
        is_required: false,
    },
    Column {
        name: "applied_measure",
        titles: &["measure", "已采取措施", "采取措施", "处置措施", "措施"],
        is_required: false,
    },
    CLOSED_AT_COLUMN,
    Column {
        name: "granted_at",
        titles: LOAN_DATE_TITLES,
        is_required: false,
    },
    CONTRACT_COLUMN,
    Column {
        name: "as_of",
        titles: &[
            "asofdate",
            "数据日期",
            "统计日期",
            "数据截止日期",
            "统计截止日期",
            "快照日期",
        ],
        is_required: false,
    },
    Column {
        name: "notice_ref",
        titles: &["告知编号", "通知编号"],
        is_required: false,
    },
];

pub(crate) const OF_ACTIVITY: [Column; 8] = [
    Column {
        name: "case_ref",
        titles: LOAN_NUMBER_TITLES,
        is_required: false,
    },
    Column {
        name: "kind",
        titles: &["activity", "type", "类型"],
        is_required: false,
    },
    Column {
        name: "observed_at",
        titles: DATE_TITLES,
        is_required: false,
    },
    CLOSED_AT_COLUMN,
    STATUS_COLUMN,
    CONTRACT_COLUMN,
    Column {
        name: "application_no",
        titles: &[
            "applicationid",
            "applicationnumber",
            "申请编号",
            "申请号",
            "申请单号",
            "进件编号",
        ],
        is_required: false,
    },
    Column {
        name: "application_date",
        titles: &[
            "appliedat",
            "applieddate",
            "applicationtime",
            "申请日期",
            "申请时间",
            "进件日期",
            "进件时间",
        ],
        is_required: false,
    },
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
    Column {
        name: "group",
        titles: &["customergroup", "客户分组", "分组", "segment", "客群"],
        is_required: false,
    },
];
