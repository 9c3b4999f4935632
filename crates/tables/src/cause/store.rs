//! Numbers the causes of many rows, and keeps what they have in common only once.

use std::collections::HashMap;

use super::Cause;

/// How many different causes are looked up before they are stored, so that rows can share them.
const MAX_SHARED: usize = 10_000;

/// The causes of a table's rows. The number 0 stands for [`Cause::NONE`].
#[derive(Debug, Default)]
pub struct Causes {
    all: Vec<Cause>,
    /// The numbers of the first causes.
    numbers: HashMap<Cause, u32>,
    /// The first cause that has each [general](Cause::general) part.
    first_alike: HashMap<Cause, u32>,
}

impl Causes {
    /// Stores a cause unless it is known, and returns its number.
    ///
    /// # Panics
    /// With more than `u32::MAX` causes.
    pub fn add(&mut self, cause: &Cause) -> u32 {
        if cause.is_none() {
            return 0;
        }
        if let Some(known) = self.numbers.get(cause) {
            return *known;
        }

        let number = u32::try_from(self.all.len() + 1).expect("a row has only a few causes");
        let mut cause = cause.clone();
        let general = cause.general();
        if let Some(alike) = self.first_alike.get(&general).and_then(|it| self.get(*it)) {
            cause.clauses.clone_from(&alike.clauses);
        } else if self.first_alike.len() < MAX_SHARED {
            self.first_alike.insert(general, number);
        }
        if self.numbers.len() < MAX_SHARED {
            self.numbers.insert(cause.clone(), number);
        }
        self.all.push(cause);
        number
    }

    /// The cause with this number; `None` for 0.
    pub fn get(&self, number: u32) -> Option<&Cause> {
        self.all.get(number.checked_sub(1)? as usize)
    }
}
