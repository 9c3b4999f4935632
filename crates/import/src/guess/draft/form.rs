//! The form on which a person says which column has each field of a loan list.
//!
//! Filling it in does not read the file. Whether a field needs an answer depends on what was found,
//! and not on how many other columns the list has.

use std::collections::BTreeSet;

use interlock_i18n::{Message, msg};
use interlock_record::{Country, IdType};
use interlock_tables::{Concern, usual_name};

use super::profile::ValueType;
use super::wording::shown;
use super::{ColumnDoubt, Draft, DraftColumn, DraftSetting};
use crate::map::{IGNORE, Qualifier, Sharing};
use crate::{Kind, Setting, Status};

const LOAN: &str = "loan";
const ID_NUMBER: &str = "id_number";
const BVN: &str = "bvn";
pub(super) const DAYS: &str = "days_overdue";
const STATUS: &str = "status";
pub(super) const AMOUNT: &str = "overdue_amount";
const BALANCE: &str = "balance";
const GRANTED_AT: &str = "granted_at";
const MEASURE: &str = "applied_measure";
const SOLD: &str = "sold";
const BUYER: &str = "buyer";
const WRITTEN_OFF: &str = "written_off";
const OTHER_DEBT: &str = "arrears";
pub(super) const OVERDUE_SINCE: &str = "overdue_since";
const RECOVERED: &str = "recovered";
pub(super) const LIST_DAY: &str = "list_day";
const FIELDS: [&str; 21] = [
    LOAN,
    BVN,
    ID_NUMBER,
    "document_type",
    "role",
    "phone",
    DAYS,
    STATUS,
    AMOUNT,
    BALANCE,
    GRANTED_AT,
    "closed_at",
    "notice_ref",
    MEASURE,
    SOLD,
    BUYER,
    WRITTEN_OFF,
    OTHER_DEBT,
    RECOVERED,
    LIST_DAY,
    "currency",
];

/// The guesses and answers so far. Columns are named by their positions in [`Draft::columns`].
#[derive(Debug, Clone)]
pub(crate) struct Form {
    /// The country whose identity numbers are expected.
    country: Country,
    /// What each column is read as, or `ignore`.
    names: Vec<&'static str>,
    value_types: Vec<ValueType>,
    /// The columns that may have the day of the list.
    dated_columns: Vec<usize>,
    answered_columns: BTreeSet<usize>,
    pub(super) open_fields: BTreeSet<&'static str>,
}

/// One line of a [`Form`].
#[derive(Debug, Clone)]
pub(crate) struct FormField {
    /// Its name in a map, or `bvn`.
    pub name: &'static str,
    /// The columns that have it.
    pub columns: Vec<usize>,
    /// Whether several columns can.
    pub takes_several: bool,
    /// Whether there is no safe guess, so that a person has to choose a column or none.
    pub is_open: bool,
}

impl Form {
    /// The fields, in the order in which to show them.
    pub(crate) fn fields(&self) -> Vec<FormField> {
        let names = FIELDS
            .into_iter()
            .filter(|it| *it != BVN || self.country == Country::NIGERIA);
        names.map(|name| self.field(name)).collect()
    }

    fn field(&self, name: &'static str) -> FormField {
        let takes_several = [
            "phone",
            DAYS,
            AMOUNT,
            SOLD,
            WRITTEN_OFF,
            OTHER_DEBT,
            RECOVERED,
            LIST_DAY,
        ]
        .contains(&name);
        FormField {
            name,
            columns: self.columns(name),
            takes_several,
            is_open: self.open_fields.contains(name),
        }
    }

    /// Whether the form shows the columns that a map reads under this name.
    pub(super) fn shows(name: &str) -> bool {
        name == IGNORE || FIELDS.contains(&form_field(name))
    }

    /// The columns that are not read.
    pub(super) fn unread_columns(&self) -> Vec<usize> {
        self.columns(IGNORE)
    }

    /// Gives a field exactly these columns. A field that loses its last column to it needs a new answer.
    pub(crate) fn choose(&mut self, field: &'static str, columns: &[usize]) {
        let before = self.fields();
        let is_number = |name: &str| [ID_NUMBER, BVN].contains(&name);
        // A row has only one identity number.
        let is_replaced = |name: &str| {
            name == field || (is_number(name) && is_number(field) && !columns.is_empty())
        };

        let former = self.columns(field);
        for (column, name) in self.names.iter_mut().enumerate() {
            if columns.contains(&column) {
                *name = match (field, self.value_types[column]) {
                    _ if former.contains(&column) => *name,
                    (DAYS, ValueType::Dates) => OVERDUE_SINCE,
                    (OTHER_DEBT, ValueType::Dates) => "unpaid_since",
                    (OTHER_DEBT, ValueType::Codes) => "classification",
                    (LIST_DAY, ValueType::Months) => "list_month",
                    _ => field,
                };
            } else if is_replaced(form_field(name))
                || (columns.is_empty() && former.contains(&column))
            {
                *name = IGNORE;
            } else {
                continue;
            }
            self.answered_columns.insert(column);
        }

        for other in before
            .iter()
            .filter(|it| it.name != OTHER_DEBT && !it.columns.is_empty())
        {
            if self.columns(other.name).is_empty() {
                self.open_fields.insert(other.name);
            }
        }
        self.open_fields.retain(|it| !is_replaced(it));

        if columns.iter().any(|it| self.dated_columns.contains(it)) && !self.may_lack_list_day() {
            self.open_fields.remove(LIST_DAY);
        }
    }

    /// Whether a column may have the day of the list, and has no field that explains its dates.
    fn may_lack_list_day(&self) -> bool {
        self.dated_columns
            .iter()
            .any(|it| !self.answered_columns.contains(it) || self.names[*it] == IGNORE)
    }

    fn columns(&self, field: &str) -> Vec<usize> {
        let own: Vec<_> = (0..self.names.len())
            .filter(|it| form_field(self.names[*it]) == field)
            .collect();
        match field {
            LOAN if own.is_empty() => self.columns("contract_no"),
            DAYS if own.is_empty() => self.columns(OVERDUE_SINCE),
            _ => own,
        }
    }
}

impl Draft {
    /// Whether it is a loan list whose columns are known.
    pub fn has_fields(&self) -> bool {
        self.kind == Kind::Loans && !self.columns.is_empty()
    }

    /// Whether the form is open, so that its fields are the entries.
    pub const fn has_form(&self) -> bool {
        self.form.is_some()
    }

    /// Opens the form with the columns as they are read now.
    pub fn open_form(&mut self) {
        let known = self.kind.columns();
        let name = |column: &DraftColumn| match column.read_as {
            _ if matches!(column.doubt, Some(ColumnDoubt::New | ColumnDoubt::Owner(_))) => None,
            Some(ID_NUMBER) if column.qualifiers.has(Qualifier::Bvn) => Some(BVN),
            // A table that does not open has no checks yet.
            None if self.problem.is_some() && column.key.is_none() => {
                usual_name(&column.title, &known, self.kind.checks())
                    .filter(|name| known.iter().all(|it| it.name != *name))
            }
            name => name,
        };
        self.form = self.has_fields().then(|| Form {
            country: self.node.country,
            names: self
                .columns
                .iter()
                .map(|it| name(it).unwrap_or(IGNORE))
                .collect(),
            value_types: self.columns.iter().map(|it| it.value_type).collect(),
            dated_columns: self.positions(DraftColumn::may_date_list),
            answered_columns: BTreeSet::new(),
            open_fields: BTreeSet::new(),
        });
    }

    /// Opens the form for the first time, with a question wherever a guess could do harm.
    pub(super) fn guess_form(&mut self) {
        self.open_form();
        let Some(mut form) = self.form.take() else {
            return;
        };
        let open = form
            .fields()
            .into_iter()
            .filter(|it| self.needs_answer(it, &form));
        form.open_fields = open.map(|it| it.name).collect();
        self.asked.clone_from(&form.open_fields);
        self.form = Some(form);
    }

    fn needs_answer(&self, field: &FormField, form: &Form) -> bool {
        let lacks = |name| form.columns(name).is_empty();
        let is_mapped = |name| {
            form.columns(name)
                .iter()
                .any(|it| self.columns[*it].key.is_some())
        };
        let has_owner_question = self.columns.iter().any(|column| {
            matches!(column.doubt, Some(ColumnDoubt::Owner(_)))
                && (column.read_as == Some(ID_NUMBER)
                    || column.concern == Some(Concern::Identifier(IdType::IdNumber)))
        });

        let may_qualify = |it: &usize| self.columns[*it].doubt == Some(ColumnDoubt::Qualifies);

        match field.name {
            _ if field.columns.len() > 1 && !field.takes_several => true,
            name if is_mapped(name) => false,
            _ if field.columns.iter().any(may_qualify) => true,
            LOAN => {
                lacks(LOAN)
                    || self
                        .columns
                        .iter()
                        .any(|it| it.doubt == Some(ColumnDoubt::Key))
            }
            // These countries have two numbers, and the members must use the same one.
            ID_NUMBER | BVN if [Country::INDIA, Country::NIGERIA].contains(&self.node.country) => {
                !is_mapped(ID_NUMBER) && !is_mapped(BVN)
            }
            ID_NUMBER => lacks(ID_NUMBER) && !has_owner_question,
            DAYS => field
                .columns
                .iter()
                .all(|it| form.names[*it] == OVERDUE_SINCE),
            AMOUNT => field.columns.len() != 1,
            _ if !field.columns.is_empty() => false,
            // A write-off or a sale may have 0 days overdue, in this list or in a later one.
            STATUS => true,
            LIST_DAY => form.may_lack_list_day(),
            // Otherwise one cell would end a flag, with no amount to check it against.
            BALANCE => self.may_end_flags && lacks(AMOUNT) && !lacks(STATUS),
            // A write-off zeroes the overdue amount too, so that cannot show it.
            WRITTEN_OFF => self.may_end_flags && lacks(STATUS),
            _ => false,
        }
    }

    /// Makes the form of a new map ask for these fields, which the import needs, unless columns have them.
    pub fn require(&mut self, fields: &[&'static str]) {
        self.required.extend(fields);
        self.ask_for_needed_fields();
    }

    /// Asks once for each field that the import or the answers so far call for, if need be by
    /// opening the form again.
    pub(super) fn ask_for_needed_fields(&mut self) {
        if !self.has_fields() || self.map.is_confirmed() || self.needs_no_map {
            return;
        }

        let mut needed = self.required.clone();
        needed.extend((self.map.sharing() == Some(Sharing::Shared)).then_some(GRANTED_AT));
        needed.retain(|it| !self.reads(it));
        // Without a column, the map remembers one measure for all rows.
        if needed.contains(MEASURE)
            && self
                .settings
                .iter()
                .all(|it| it.setting != Setting::AppliedMeasure)
        {
            self.settings.push(DraftSetting::open_measure());
        }
        needed.extend(self.fields_of_ended_loans());
        needed.retain(|it| !self.asked.contains(it));
        if needed.is_empty() {
            return;
        }

        if self.form.is_none() {
            self.open_form();
        }
        if let Some(form) = &mut self.form {
            form.open_fields.extend(&needed);
        }
        self.asked.extend(needed);
    }

    /// The fields that would decide the flags of the list's repaid, sold and written-off loans, and
    /// that an unread column could have.
    fn fields_of_ended_loans(&self) -> Vec<&'static str> {
        let has_sales = self.reads(SOLD) || self.has_status(Status::Sold);
        let has_write_offs = self.reads(WRITTEN_OFF) || self.has_status(Status::WrittenOff);

        let unread = || {
            self.columns
                .iter()
                .filter(|it| it.read_as.is_none() && it.key.is_none())
        };
        let has_unread = unread().next().is_some();
        let has_unread_sum = unread().any(|it| it.has_sums);

        let mut fields = Vec::new();
        if self.has_repaid_arrears && has_unread && !self.reads(BALANCE) {
            fields.push(BALANCE);
        }
        if has_sales && has_unread && !self.reads(BUYER) {
            fields.push(BUYER);
        }
        if has_write_offs && has_unread_sum && !self.reads(WRITTEN_OFF) {
            fields.push(WRITTEN_OFF);
        }
        if has_write_offs && has_unread && !self.reads(RECOVERED) {
            fields.push(RECOVERED);
        }
        fields
    }

    /// Closes the form unless a field is open. Its answers show after [`Self::refresh`].
    pub fn accept_form(&mut self) {
        let Some(form) = self.form.take_if(|it| it.open_fields.is_empty()) else {
            return;
        };
        self.drop_doubts_about_unread_columns();
        for &column in &form.answered_columns {
            let key = self.key(column);
            match form.names[column] {
                ID_NUMBER => self.map.assign(&key, ID_NUMBER),
                BVN => self.map.assign(&key, "id_number, bvn"),
                AMOUNT if form.columns(AMOUNT).len() > 1 => {
                    self.assign(column, AMOUNT);
                    self.map.assign(&key, "overdue_amount, part");
                }
                name => self.assign(column, name),
            }
        }
    }

    /// The person has seen these columns on the form.
    pub(super) fn drop_doubts_about_unread_columns(&mut self) {
        for column in &mut self.columns {
            column
                .doubt
                .take_if(|it| matches!(it, ColumnDoubt::LooksLike(_)));
        }
    }

    /// What a person should know before confirming a new map for loans.
    pub fn cautions(&self) -> Vec<Message> {
        if !self.has_fields() || self.map.is_confirmed() {
            return Vec::new();
        }
        let unread: Vec<_> = self.telling_columns().map(|it| shown(&it.title)).collect();
        let has_days = [DAYS, "other_days_overdue", OVERDUE_SINCE]
            .iter()
            .any(|it| self.reads(it));
        let cautions = [
            ("NO_DAYS", !has_days),
            ("NO_AMOUNT", !self.reads(AMOUNT)),
            ("UNREAD", !unread.is_empty()),
        ];
        let message = |caution: &str| msg!(ui_import_caution, caution, columns = unread.join(", "));
        cautions
            .into_iter()
            .filter(|it| it.1)
            .map(|it| message(it.0))
            .collect()
    }

    /// The unread columns that may give some loans another state.
    pub(crate) fn telling_columns(&self) -> impl Iterator<Item = &DraftColumn> {
        self.columns
            .iter()
            .filter(|it| it.is_telling && it.read_as.is_none())
    }
}

impl DraftColumn {
    /// Whether it may have the day of the list, and is not checked as such.
    pub(super) fn may_date_list(&self) -> bool {
        let is_unchecked = self.key.is_none() && matches!(self.read_as, None | Some("report_date"));
        let has_one_value = self.samples.len() == 1;
        is_unchecked
            && match self.value_type {
                ValueType::Dates => has_one_value || !self.has_gaps,
                ValueType::Months => has_one_value,
                ValueType::Numbers | ValueType::Codes => false,
            }
    }
}

/// The field of the form under which a map's field is shown.
fn form_field(name: &str) -> &str {
    match name {
        "other_days_overdue" => DAYS,
        "as_of" | "list_month" => LIST_DAY,
        "classification" | "owed" | "interest" | "remaining" | "unpaid_since" | "enforced"
        | "paid_by_other" => OTHER_DEBT,
        name => name,
    }
}
