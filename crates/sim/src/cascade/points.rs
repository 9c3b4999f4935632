//! The points of a sweep: rows with the same settings, taken together.

use itertools::Itertools as _;

use super::output::Row;
use super::row::Column;
use super::scenario::Setting;
use super::stats::Summary;

/// A point of a sweep.
#[derive(Debug, Clone, PartialEq)]
pub struct Point {
    /// Its settings.
    pub settings: Vec<Setting>,
    /// How many runs it has.
    pub runs: usize,
    /// The columns of its rows.
    pub columns: Vec<&'static Column>,
    /// What its runs say of each column, where any has a value.
    pub summaries: Vec<Option<Summary>>,
}

impl Point {
    /// What its runs say of a column.
    pub fn summary(&self, column: &str) -> Option<&Summary> {
        let index = self.columns.iter().position(|other| other.name == column)?;
        self.summaries.get(index)?.as_ref()
    }

    /// The mean of a column.
    pub fn mean(&self, column: &str) -> Option<f64> {
        Some(self.summary(column)?.mean.value)
    }

    /// The value of one of its settings.
    pub fn setting(&self, key: &str) -> Option<&str> {
        Some(&self.settings.iter().find(|it| it.key == key)?.value)
    }

    /// Its settings in one line, those whose key `is_told`.
    pub fn label(&self, is_told: impl Fn(&str) -> bool) -> String {
        let mut settings = self
            .settings
            .iter()
            .filter(|setting| is_told(&setting.key))
            .map(|setting| {
                let short = setting.key.rsplit('.').next().unwrap_or(&setting.key);
                format!("{short} {}", setting.value)
            });
        match settings.join(", ") {
            text if text.is_empty() => "as written".to_owned(),
            text => text,
        }
    }
}

/// The points of rows, in the order in which they come first.
pub fn points(rows: &[Row]) -> Vec<Point> {
    let mut groups: Vec<Vec<&Row>> = Vec::new();
    for row in rows {
        // A point's rows usually follow one another.
        match groups.iter_mut().rfind(|it| it[0].settings == row.settings) {
            Some(group) => group.push(row),
            None => groups.push(vec![row]),
        }
    }
    groups
        .into_iter()
        .map(|group| {
            let column = |index: usize| {
                let values: Vec<f64> = group
                    .iter()
                    .filter_map(|row| row.values.get(index)?.number())
                    .collect();
                Summary::of(&values)
            };
            let columns = group[0].columns.clone();
            let summaries = (0..columns.len()).map(column).collect();
            Point {
                settings: group[0].settings.clone(),
                runs: group.len(),
                columns,
                summaries,
            }
        })
        .collect()
}

/// Which points are best: no other contains at least as much at no more cost, and is better in one.
/// `contained` and `wrongful` are the columns that are compared, by their means.
pub fn best(points: &[Point], contained: &str, wrongful: &str) -> Vec<usize> {
    let place = |point: &Point| point.mean(contained).zip(point.mean(wrongful));
    let places = points.iter().map(place).collect_vec();
    let beaten = |(contained, wrongful): (f64, f64)| {
        places.iter().flatten().any(|(more, less)| {
            *more >= contained && *less <= wrongful && (*more > contained || *less < wrongful)
        })
    };
    places
        .iter()
        .positions(|place| place.is_some_and(|it| !beaten(it)))
        .collect()
}
