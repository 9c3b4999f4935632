//! Statements that only refer to others, which are no longer in the subject's evidence.

use std::collections::BTreeSet;

use interlock_record::{Release, Statement};

use super::recalls;
use crate::evidence::PositionedStatement;

/// Those of a subject's statements that refer to none of the others. They count nowhere.
pub fn orphans(statements: &[PositionedStatement]) -> impl Iterator<Item = &PositionedStatement> {
    let ids: BTreeSet<_> = statements.iter().map(|it| it.id).collect();
    let flags = || {
        statements
            .iter()
            .filter_map(|placed| match &placed.statement {
                Statement::Flag(flag) => Some((placed.position, flag)),
                _ => None,
            })
    };
    statements
        .iter()
        .filter(move |placed| match &placed.statement {
            Statement::Recall(recall) => !flags().any(|(at, flag)| {
                (at.member == placed.position.member && at < placed.position)
                    && recalls(recall, at.time, flag.reason, flag.rule_version.as_deref())
            }),
            Statement::Release(Release { feed, sequence }) => !flags().any(|(at, _)| {
                (at.member, at.feed, at.sequence) == (feed.member, feed.number, *sequence)
            }),
            other => other.target().is_some_and(|target| !ids.contains(&target)),
        })
}
