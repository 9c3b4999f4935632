//! The back-test as a self-contained page with charts.

use askama::Template;
use interlock_i18n::{Language, Message, msg};
use interlock_report::chart::{Axis, Figures, Plot, Series};

use crate::{Band, Ranking, Summary};

/// The colours of the policy, the blacklists and the second policy. They differ in lightness too.
const COLOURS: [&str; 4] = ["#0b5cad", "#57606a", "#a8b1ba", "#d9730d"];
/// The length of the longest bar.
const SIDE: f64 = 300.0;

#[derive(Template)]
#[template(path = "backtest.html")]
struct Body {
    /// Set if the body follows a member's comparison.
    subtitle: Option<String>,
    /// Labels and values.
    tiles: Vec<(String, String)>,
    inputs: Vec<(String, String)>,
    bars: Vec<Bar>,
    bars_caption: String,
    curves: Plot,
    /// Each with its heading.
    tables: Vec<(String, Figures)>,
    notes: Vec<String>,
}

struct Bar {
    label: String,
    length: f64,
    value: String,
}

/// The report. `policies` name the policy and the one compared with it.
pub fn html(summary: &Summary, policies: (&str, Option<&str>), language: Language) -> String {
    let text = |message: Message| message.text(language);
    let mut rankings = vec![
        (text(msg!(backtest_policy)), &summary.policy),
        (
            text(msg!(backtest_ever_flagged)),
            &summary.blacklist_ever_flagged,
        ),
        (
            text(msg!(backtest_uncured_flag)),
            &summary.blacklist_uncured_flag,
        ),
    ];
    rankings.extend(
        summary
            .compare
            .as_ref()
            .map(|it| (text(msg!(backtest_compared)), it)),
    );
    let mut inputs = vec![(text(msg!(backtest_policy)), policies.0.to_owned())];
    inputs.extend(
        policies
            .1
            .map(|name| (text(msg!(backtest_compared)), name.to_owned())),
    );

    let mut tables: Vec<_> = rankings
        .iter()
        .map(|(name, it)| bands(name, it, language))
        .collect();
    tables[1..].rotate_right(summary.compare.is_some().into());
    if !summary.moves.is_empty() {
        tables.insert(2, moves(summary, language));
    }

    let highest = summary
        .policy
        .by_measure
        .iter()
        .map(|it| it.bad_rate)
        .fold(f64::EPSILON, f64::max);
    let bar = |band: &Band| Bar {
        label: measure(band.measure, language),
        length: (band.bad_rate / highest * SIDE).round(),
        value: percent(Some(band.bad_rate)),
    };

    let body = Body {
        subtitle: summary.member.is_some().then(|| text(msg!(member_ranking))),
        tiles: vec![
            (text(msg!(backtest_loans)), summary.loans.to_string()),
            (
                text(msg!(backtest_with_evidence)),
                summary.loans_with_evidence.to_string(),
            ),
            (
                text(msg!(backtest_bad_rate)),
                percent(Some(summary.bad_rate)),
            ),
            ("AUC".to_owned(), decimal(summary.policy.auc)),
            ("KS".to_owned(), decimal(summary.policy.ks)),
        ],
        inputs,
        bars: summary.policy.by_measure.iter().map(bar).collect(),
        bars_caption: text(msg!(backtest_bars)),
        curves: Plot {
            caption: text(msg!(backtest_curves)),
            axes: [msg!(backtest_good_hit), msg!(backtest_bad_caught)]
                .map(text)
                .map(Axis::percent),
            has_diagonal: true,
            series: rankings
                .iter()
                .zip(COLOURS)
                .map(|((name, it), colour)| curve(name, it, colour))
                .collect(),
        },
        tables,
        notes: vec![
            text(msg!(backtest_note_columns)),
            text(msg!(backtest_note_bias)),
        ],
    };

    let body = summary
        .member_report()
        .map_or_else(|| body.to_string(), |it| it.body(language, &body));
    interlock_report::page(language, &text(msg!(backtest_title)), &body)
}

fn curve(name: &str, ranking: &Ranking, colour: &'static str) -> Series {
    let point = |band: &Band| band.good_share_at_or_above.zip(band.bad_share_at_or_above);
    let points = ranking
        .by_measure
        .iter()
        .filter_map(point)
        .chain([(0.0, 0.0)])
        .collect();
    Series {
        label: format!("{name} (AUC {})", decimal(ranking.auc)),
        colour,
        points,
        mean: None,
    }
}

fn bands(name: &str, ranking: &Ranking, language: Language) -> (String, Figures) {
    let titles = [
        msg!(backtest_measure),
        msg!(backtest_loans),
        msg!(backtest_bad_rate),
        msg!(backtest_lift),
        msg!(backtest_bad_caught),
        msg!(backtest_bad_amount),
        msg!(backtest_good_hit),
        msg!(backtest_good_amount),
    ];
    let row = |it: &Band| {
        let mut cells = it.cells().to_vec();
        cells[0] = measure(it.measure, language);
        cells
    };
    (
        format!(
            "{name} (AUC {}, KS {})",
            decimal(ranking.auc),
            decimal(ranking.ks)
        ),
        Figures {
            titles: titles.map(|it| it.text(language)).into(),
            rows: ranking.by_measure.iter().map(row).collect(),
        },
    )
}

fn moves(summary: &Summary, language: Language) -> (String, Figures) {
    let titles = [
        msg!(backtest_measure),
        msg!(backtest_loans),
        msg!(backtest_bad),
        msg!(backtest_bad_amount),
        msg!(backtest_good_amount),
    ];
    let rows = summary.moves.iter().map(|it| {
        let [from, to] = [it.from, it.to].map(|it| measure(it.name(), language));
        let loans = it.loans.to_string();
        let bad = it.bad.to_string();
        vec![
            format!("{from} → {to}"),
            loans,
            bad,
            it.bad_amount.grouped(),
            it.good_amount.grouped(),
        ]
    });
    (
        msg!(backtest_moves).text(language),
        Figures {
            titles: titles.map(|it| it.text(language)).into(),
            rows: rows.collect(),
        },
    )
}

fn measure(name: &str, language: Language) -> String {
    if name == "LISTED" {
        msg!(backtest_listed)
    } else {
        msg!(measure, measure = name)
    }
    .text(language)
}

fn percent(share: Option<f64>) -> String {
    share.map_or_else(|| "-".to_owned(), |it| format!("{:.1}%", it * 100.0))
}

fn decimal(number: Option<f64>) -> String {
    number.map_or_else(|| "-".to_owned(), |it| format!("{it:.3}"))
}

impl Band {
    /// Its measure, loans, bad rate and lift, then the bad loans caught and the good ones affected at or
    /// above it, each followed by their amount.
    pub fn cells(&self) -> [String; 8] {
        let mut cells = [
            self.measure.to_owned(),
            self.loans.to_string(),
            percent(Some(self.bad_rate)),
            self.lift
                .map_or_else(|| "-".to_owned(), |it| format!("{it:.2}")),
            format!(
                "{} ({})",
                self.bad_caught_at_or_above,
                percent(self.bad_share_at_or_above)
            ),
            self.bad_amount_at_or_above.grouped(),
            format!(
                "{} ({})",
                self.good_hit_at_or_above,
                percent(self.good_share_at_or_above)
            ),
            self.good_amount_at_or_above.grouped(),
        ];
        // Nobody acts at NONE.
        if self.measure == "NONE" {
            cells[4..].fill("-".to_owned());
        }
        cells
    }
}
