//! A chart and a table of figures, for pages that compare policies.

use askama::Template;

/// The side of a plot's square.
const SIDE: f64 = 300.0;

/// Points in a square with two axes that start at 0.
#[derive(Debug, Template)]
#[template(path = "plot.html")]
pub struct Plot {
    /// What it shows.
    pub caption: String,
    /// The horizontal and the vertical axis.
    pub axes: [Axis; 2],
    /// Whether a dashed line marks equal values.
    pub has_diagonal: bool,
    /// The first is drawn on top.
    pub series: Vec<Series>,
}

/// An axis of a [`Plot`].
#[derive(Debug)]
pub struct Axis {
    /// What it measures.
    pub label: String,
    /// The values at its middle and at its end.
    pub ticks: [String; 2],
}

/// The points of one colour. Coordinates are shares of their axes.
#[derive(Debug)]
pub struct Series {
    /// Its name in the legend.
    pub label: String,
    /// A CSS colour.
    pub colour: &'static str,
    /// Small points, which a line joins unless there is a mean.
    pub points: Vec<(f64, f64)>,
    /// A large point.
    pub mean: Option<(f64, f64)>,
}

/// A table with labels in its first column, and figures in the others.
#[derive(Debug, Template)]
#[template(path = "figures.html")]
pub struct Figures {
    /// The titles of the columns.
    pub titles: Vec<String>,
    /// A row with only a label is the heading of the following ones.
    pub rows: Vec<Vec<String>>,
}

impl Axis {
    /// An axis from 0 to 100%.
    pub fn percent(label: String) -> Self {
        Self {
            label,
            ticks: ["50%", "100%"].map(str::to_owned),
        }
    }
}

impl Series {
    fn pixels<'a>(points: impl IntoIterator<Item = &'a (f64, f64)>) -> Vec<(f64, f64)> {
        points
            .into_iter()
            .map(|(x, y)| ((x * SIDE).round(), ((1.0 - y) * SIDE).round()))
            .collect()
    }
}
