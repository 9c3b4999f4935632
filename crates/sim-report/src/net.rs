//! The net: what measures prevent, less what they cause. Every answer begins with it.

use interlock_i18n::{Message, msg};
use interlock_report::gain::{FEW_EVENTS, Table, marked};
use interlock_sim::cascade::{NET, Topic};

use crate::samples::{FELL_BEHIND, FigureSamples, LOCKED_ELSEWHERE};
use crate::tables::cell;
use crate::{FigureMean, HEADLINE, Outcome};

/// Whether sharing pays under one policy, or `None` if the losses that it causes are not modelled.
pub(crate) fn verdict(outcome: &Outcome) -> Option<Message> {
    let [_, net, difference] = outcome.stated.compare(NET)?;
    let policy = outcome.name();
    let signed = |value| Message::verbatim(difference.signed(value));
    let value = marked(signed(difference.value), difference.events);
    let (Some((low, high)), Some((lowest_net, _))) = (difference.interval, net.interval) else {
        return Some(msg!(sim_net_one_run, policy, value));
    };

    let amount = msg!(sim_interval, value, low = signed(low), high = signed(high));
    Some(if low > 0.0 && lowest_net > 0.0 {
        msg!(sim_net_gain, policy, amount)
    } else if low > 0.0 {
        msg!(sim_net_better, policy, amount)
    } else if high < 0.0 {
        msg!(sim_net_worse, policy, amount)
    } else if low < high {
        msg!(sim_net_unclear, policy, amount)
    } else {
        msg!(sim_net_same, policy)
    })
}

/// The net beside what it is made of, with a column for acting alone and one for each policy.
pub(crate) fn table(outcomes: &[Outcome]) -> Table {
    let scenario = &outcomes[0].scenario;
    let [prevented, caused, net, locks, outlasted] = HEADLINE;
    // The row without a column is the net's difference from acting alone.
    let mut figures = vec![
        (msg!(sim_losses_prevented), Some(prevented)),
        (msg!(sim_losses_caused), Some(caused)),
        (msg!(sim_net), Some(net)),
        (msg!(sim_net_difference), None),
    ];
    let mut notes = Vec::new();
    if scenario.cut_off.is_some() && scenario.topic() == Topic::Locks {
        figures.extend([
            (msg!(sim_wrongly_locked_elsewhere), Some(LOCKED_ELSEWHERE)),
            (msg!(sim_fell_behind), Some(FELL_BEHIND)),
            (msg!(sim_circle_locks), Some(locks)),
            (msg!(sim_circle_outlasted), Some(outlasted)),
        ]);
        notes.push(msg!(sim_note_circle));
    }

    let cells = |samples: &FigureSamples, difference: Message| -> Vec<Message> {
        let columns = figures.iter().map(|(_, column)| *column);
        columns
            .map(|it| it.map_or(difference.clone(), |it| cell(samples, it)))
            .collect()
    };
    let mut titles = Vec::new();
    let mut columns = Vec::new();
    for outcome in outcomes {
        // Lenders that act alone apply the policy to their own flags, which seldom makes a difference.
        let alone = cells(&outcome.stated.alone, Message::verbatim(""));
        if !columns.contains(&alone) {
            titles.push(if columns.is_empty() {
                msg!(gain_alone)
            } else {
                msg!(
                    gain_labelled,
                    label = msg!(gain_alone),
                    value = outcome.title()
                )
            });
            columns.push(alone);
        }

        let difference = outcome.stated.compare(NET).map(|it| it[2]);
        let difference =
            difference.map_or_else(|| msg!(sim_not_modelled), FigureMean::difference_cell);
        titles.push(match outcomes {
            [_] => msg!(gain_sharing),
            _ => outcome.title(),
        });
        columns.push(cells(&outcome.stated.sharing, difference));
    }

    let rows = figures
        .into_iter()
        .enumerate()
        .map(|(row, (label, _))| (label, columns.iter().map(|it| it[row].clone()).collect()));

    let runs = outcomes[0].runs;
    notes.extend((runs > 1).then(|| msg!(sim_note_runs, runs)));
    notes.push(msg!(gain_note_few_events, events = FEW_EVENTS));
    Table {
        heading: msg!(sim_net_heading),
        titles,
        rows: rows.collect(),
        notes,
    }
}
