//! The columns that lists of loans and loan books share.

use interlock_tables::Column;

/// The titles of a loan's number. Each table's own name for the column ranks before them.
pub(crate) const LOAN_NUMBER_TITLES: &[&str] = &[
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
pub(crate) const DATE_TITLES: &[&str] = &[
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
pub(crate) const LOAN_DATE_TITLES: &[&str] =
    DATE_TITLES.split_at(DATE_TITLES.len() - VAGUE_DATE_TITLES).0;

/// One contract may have several loans, so its number only stands in for a missing loan number.
pub(crate) const CONTRACT_COLUMN: Column = Column {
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
