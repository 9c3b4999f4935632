//! Finds the columns that a person should be asked about, by the shape of their values.
//!
//! These doubts keep a map from being confirmed.

use interlock_record::IdType;
use interlock_tables::{
    Concern, column_id_type, folded, identifier_column, names_borrower, names_party, names_staff,
    usual_name,
};
use itertools::Itertools as _;

use super::profile::{Profile, Profiles, RowGroup};
use super::{ColumnDoubt, Draft, DraftColumn};
use crate::Kind;
use crate::guess::vocabulary::hints::Hints;
use crate::map::{Field, IGNORE};
use crate::read::{Column, Mapping};

/// The most characters of a number that may count a customer's loans.
const MAX_COUNT_CHARS: usize = 3;
/// The fewest characters of an identity number.
const MIN_DOCUMENT_CHARS: usize = 7;
/// What is offered first for a new column whose title says nothing.
const SIGNS_OF_DEBT: [Field; 5] = [
    Field::Balance,
    Field::Arrears,
    Field::WrittenOff,
    Field::Sold,
    Field::Classification,
];

impl Draft {
    pub(super) fn add_doubts(&mut self, mapping: &Mapping, profiles: &Profiles) {
        let all: Vec<_> = mapping.columns().map(|it| (it, profiles.of(it))).collect();
        let hints = Hints::of_columns(mapping);
        let keys = rival_keys(&all);
        let names = self.kind.column_names();
        let has_document = all
            .iter()
            .filter_map(|it| column_id_type(it.0.read_as()?))
            .any(IdType::is_document);
        let lacks_status = self.kind == Kind::Activity && !mapping.has(Field::Status);
        self.may_end_flags = all
            .iter()
            .any(|(_, it)| it.current.rows + it.repaid.rows + it.unknown.rows > 0);
        self.has_repaid_arrears = all
            .iter()
            .any(|(column, it)| column.field() == Some(Field::OverdueAmount) && it.repaid.set > 0);

        for (index, &(column, profile)) in all.iter().enumerate() {
            let is_own =
                self.needs_no_map || column.read_as().is_some_and(|it| it == column.place.title);
            let shown = self
                .columns
                .iter_mut()
                .find(|it| it.title == column.place.name);
            let Some(shown) = shown.filter(|it| it.key.is_none() && it.doubt.is_none() && !is_own)
            else {
                continue;
            };

            let check = check_of(&hints[index], profile).filter(|it| names.contains(&it.0.name()));
            let title = folded(&column.place.title);
            let qualifier = profile.qualifier(&title).filter(|it| {
                names.contains(&it.name()) && !mapping.has(*it) && !names_party(&title)
            });
            shown.doubt = if keys.contains(&index) {
                Some(ColumnDoubt::Key)
            } else if let Some(name) = column.read_as() {
                let owner = column_id_type(name).and_then(|_| other_person(&all[..index], column));
                owner
                    .or(has_free_text(column, shown).then_some(ColumnDoubt::UnclearCheck))
                    .or(contradicts(column, profile).then_some(ColumnDoubt::Contradicts))
            } else if let Some(field) = qualifier.filter(|_| !check.is_some_and(|it| it.1)) {
                shown.read_as = Some(field.name());
                Some(ColumnDoubt::Qualifies)
            } else if let Some((field, is_clear)) = check {
                shown.proposal = is_clear.then_some(field);
                shown.read_as = (!is_clear).then(|| field.name());
                (!is_clear).then_some(ColumnDoubt::UnclearCheck)
            } else if names_party(&title) || names_staff(&title) {
                None
            } else if !has_document
                && profile.has_serials()
                && profile.longest >= MIN_DOCUMENT_CHARS
            {
                Some(ColumnDoubt::LooksLike(Concern::Identifier(
                    IdType::IdNumber,
                )))
            } else {
                // A first book often has only running loans, so its status tells no rows apart yet.
                let may_be_status = lacks_status
                    && profile.may_be_status()
                    && usual_name(&column.place.title, &self.kind.columns(), None).is_none();
                may_be_status.then_some(ColumnDoubt::LooksLike(Concern::Status))
            };
        }
    }

    /// The most likely answers about a column.
    pub(super) fn likely(&self, column: &DraftColumn) -> Vec<&'static str> {
        use Field::{CaseRef, Classification, ClosedAt, Contract, Loan, Remark, Settled, Status};
        let names = |fields: &[Field]| fields.iter().map(|it| it.name()).collect();
        let Some(doubt) = &column.doubt else {
            return Vec::new();
        };
        let concern = if let ColumnDoubt::LooksLike(it) = doubt {
            Some(*it)
        } else {
            column.concern
        };
        let others: Vec<_> = match (concern, doubt) {
            (Some(Concern::Identifier(id_type)), _) => vec![identifier_column(id_type).name],
            (Some(Concern::Status), _) if self.reads(Status.name()) => {
                names(&[Classification, Status])
            }
            (Some(Concern::Status), _) => names(&[Status, Settled, Remark]),
            (Some(Concern::RepaymentDate), _) => names(&[ClosedAt]),
            (None, ColumnDoubt::Misspelt) => self
                .kind
                .columns()
                .iter()
                .map(|it| it.name)
                .filter(|it| !self.reads(it))
                .collect(),
            (None, ColumnDoubt::Key) => names(&[Loan, CaseRef, Contract]),
            (None, _) => Vec::new(),
        };
        self.choices(column.read_as.into_iter().chain(others))
    }

    /// A new column most likely replaces one that is gone, or is what its title says.
    pub(super) fn suggest_for_new_columns(&mut self) {
        let lost: Vec<_> = self.gone.iter().map(|it| it.1).collect();
        let is_renamed = lost.len() == 1 && self.columns.iter().filter(|it| it.is_new).count() == 1;
        for index in 0..self.columns.len() {
            let column = &self.columns[index];
            if column.doubt != Some(ColumnDoubt::New) {
                continue;
            }
            let usual = usual_name(&column.title, &self.kind.columns(), self.kind.checks());
            let mut likely = self.choices(
                lost.iter()
                    .copied()
                    .chain(usual)
                    .chain(column.likely.clone()),
            );
            if likely == [IGNORE] {
                likely = self.choices(SIGNS_OF_DEBT.iter().map(|it| it.name()));
            }
            let column = &mut self.columns[index];
            column.read_as = if is_renamed { Some(lost[0]) } else { usual }
                .filter(|it| likely[1..].contains(it));
            column.likely = likely;
        }
    }

    /// `ignore`, and then each of these fields that this kind of list has.
    fn choices(&self, names: impl Iterator<Item = &'static str>) -> Vec<&'static str> {
        let known = self.kind.column_names();
        let names = names.filter(|it| known.contains(it));
        [IGNORE].into_iter().chain(names).unique().collect()
    }
}

/// The check that an unread column serves, and whether it can be drafted without a question.
fn check_of(hints: &Hints, profile: &Profile) -> Option<(Field, bool)> {
    match hints.fields.first() {
        Some(Field::Relationship) => Some((Field::Role, !hints.is_beside_phone)),
        // The other values may be free text, which must not reach the map as codes.
        None => profile.field.or(hints.coded_field()).map(|it| {
            let is_clear = matches!(it, Field::Owed | Field::Interest | Field::Arrears);
            (
                it,
                is_clear || (it == Field::Extended && !profile.has_names()),
            )
        }),
        Some(field) => Some((*field, true)),
    }
}

/// The loan number and the unread columns that tell the rows apart better; none if there is no doubt.
fn rival_keys(all: &[(&Column, &Profile)]) -> Vec<usize> {
    const MAX_RIVALS: usize = 3;
    let own = all
        .iter()
        .position(|it| it.0.field().is_some_and(Field::is_loan_number));
    let key = own.or_else(|| {
        all.iter()
            .position(|it| it.0.field() == Some(Field::Contract))
    });
    let Some(key) = key.filter(|it| all[*it].0.place.named_by.is_none()) else {
        return Vec::new();
    };
    let numbers = all[key].1;
    let is_count = numbers.longest <= MAX_COUNT_CHARS
        && numbers.samples.iter().all(|it| it.parse::<f32>().is_ok());
    let is_weak = own.is_none() || is_count || !numbers.is_unique();
    let is_rival = |index: &usize| {
        let (column, profile) = all[*index];
        is_weak
            && column.is_unread()
            && !names_party(&folded(&column.place.title))
            && profile.has_serials()
            && profile.longest > MAX_COUNT_CHARS
    };
    let mut rivals: Vec<_> = (0..all.len()).filter(is_rival).take(MAX_RIVALS).collect();
    if is_count || (own.is_some() && !rivals.is_empty()) {
        rivals.push(key);
    }
    rivals
}

/// The column of names that an identifier follows, if somebody else was named or identified before it.
fn other_person(before: &[(&Column, &Profile)], column: &Column) -> Option<ColumnDoubt> {
    let is_names = |(column, profile): &(&Column, &Profile)| {
        column.read_as().is_none()
            && profile.has_names()
            && !names_staff(&folded(&column.place.title))
    };
    let last = before.iter().rposition(is_names)?;
    let is_person = |it: &(&Column, &Profile)| {
        is_names(it) || it.0.read_as().and_then(column_id_type).is_some()
    };
    let titles = [before[last].0, column].map(|it| folded(&it.place.title));
    // The table reader has already judged the people whom it knows.
    let is_known = titles
        .iter()
        .any(|it| names_borrower(it) || names_party(it));
    (!is_known && before[..last].iter().any(is_person))
        .then(|| ColumnDoubt::Owner(before[last].0.place.name.clone()))
}

/// Whether a column's supposed codes may be names or notes, which must not reach the map unasked.
fn has_free_text(column: &Column, shown: &DraftColumn) -> bool {
    const MAX_UNKNOWN_CODES: usize = 12;
    let unknown = shown.codes.iter().filter(|it| it.meaning.is_none()).count();
    match column.field() {
        Some(Field::Status) => false,
        Some(field) if field.is_event() && shown.has_sums && !column.is_sum() => true,
        // One word anywhere in a title suggests this field.
        Some(Field::Arrears) => unknown > 0,
        _ => unknown > MAX_UNKNOWN_CODES,
    }
}

/// Whether a check refuses repayments that may well be true.
fn contradicts(
    column: &Column,
    Profile {
        current, repaid, ..
    }: &Profile,
) -> bool {
    let is_always = |it: &RowGroup| it.set > 0 && it.set == it.rows;
    match column.field() {
        Some(Field::Arrears) => current.set + repaid.set > 0,
        Some(Field::Remaining) => repaid.set > 0,
        Some(Field::OverdueAmount) => is_always(current) || is_always(repaid),
        Some(Field::Balance) => is_always(repaid),
        _ => false,
    }
}
