//! Which units and qualifiers a draft offers to change.

use super::{Draft, DraftColumn};
use crate::Setting;
use crate::map::{Field, Qualifier};

impl Draft {
    /// The positions of the columns that have a unit of their own, or may need one because
    /// `amount_unit` applies to several.
    pub(super) fn unit_columns(&self) -> Vec<usize> {
        let shares_unit = |it: &DraftColumn| {
            it.unit.is_none()
                && it
                    .settled_field()
                    .is_some_and(|field| field.is_sum(it.qualifiers))
        };
        let is_shared = self.positions(shares_unit).len() > 1
            && self
                .settings
                .iter()
                .any(|it| it.setting == Setting::AmountUnit);
        self.positions(|it| it.unit.is_some() || (is_shared && shares_unit(it)))
    }

    pub(super) fn positions(&self, filter: impl Fn(&DraftColumn) -> bool) -> Vec<usize> {
        (0..self.columns.len())
            .filter(|it| filter(&self.columns[*it]))
            .collect()
    }
}

impl DraftColumn {
    /// The qualifiers that it has and those that its field often needs, each with whether it has it.
    pub(super) fn qualifier_choices(&self) -> Vec<(&'static str, bool)> {
        use Qualifier as Is;
        let usual: &[Qualifier] = match self.settled_field() {
            None | Some(Field::Remark) => return Vec::new(),
            Some(Field::Arrears | Field::Owed) => &[
                Is::Days,
                Is::Count,
                Is::Mark,
                Is::Principal,
                Is::Interest,
                Is::Penalty,
            ],
            Some(Field::OverdueAmount) => &[Is::Total, Is::Interest, Is::Part],
            Some(Field::Days) => &[Is::Signed],
            Some(Field::OtherDays) => &[Is::Interest, Is::Signed],
            Some(Field::Interest) => &[Is::Unpaid, Is::Future],
            Some(Field::Extended) => &[Is::Amount, Is::Count, Is::Maturity],
            Some(field) if field.is_event() => &[Is::Amount],
            Some(_) => &[],
        };
        let offered = Is::ALL
            .iter()
            .filter(|it| usual.contains(it) || self.qualifiers.has(**it));
        offered
            .map(|it| (it.name(), self.qualifiers.has(*it)))
            .collect()
    }

    pub(super) fn settled_field(&self) -> Option<Field> {
        if self.doubt.is_some() {
            return None;
        }
        self.read_as.and_then(Field::named)
    }
}
