//! How a plan moves borrowers between measures.

use std::collections::BTreeMap;

use interlock_client::term::Term;
use interlock_record::Measure;
use interlock_wire::v1;
use serde::ser::SerializeStruct as _;
use serde::{Serialize, Serializer};

/// How many borrowers move from each measure to each other.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Measures(BTreeMap<(i32, i32), u64>);

#[derive(Serialize)]
struct Move {
    from: Term<Measure>,
    to: Term<Measure>,
    borrowers: u64,
}

impl Measures {
    /// How many borrowers get a more severe measure.
    pub fn rise(&self) -> u64 {
        self.0
            .iter()
            .filter(|((from, to), _)| from < to)
            .map(|(_, count)| count)
            .sum()
    }

    /// How many borrowers get a milder measure.
    pub fn fall(&self) -> u64 {
        self.0.values().sum::<u64>() - self.rise()
    }

    /// Each move as the measure before, the measure after and the number of borrowers.
    pub fn moves(&self) -> impl Iterator<Item = (Term<Measure>, Term<Measure>, u64)> {
        self.0
            .iter()
            .map(|((from, to), n)| (Term::from_wire(*from), Term::from_wire(*to), *n))
    }

    pub(crate) fn to_wire(&self) -> Vec<v1::MeasureChange> {
        self.0
            .iter()
            .map(|(&(from, to), &subjects)| v1::MeasureChange { from, to, subjects })
            .collect()
    }

    /// Adds the changes that one preview has counted.
    pub(crate) fn add_all(&mut self, changes: &[v1::MeasureMove]) {
        for change in changes.iter().filter(|it| it.from != it.to) {
            *self.0.entry((change.from, change.to)).or_default() += change.people;
        }
    }
}

impl Serialize for Measures {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let moves = self.moves().map(|(from, to, borrowers)| Move {
            from,
            to,
            borrowers,
        });
        let mut fields = serializer.serialize_struct("Measures", 3)?;
        fields.serialize_field("rise", &self.rise())?;
        fields.serialize_field("fall", &self.fall())?;
        fields.serialize_field("moves", &moves.collect::<Vec<_>>())?;
        fields.end()
    }
}
