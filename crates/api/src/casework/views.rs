//! The cases that were logged a moment ago. A form previews each of its choices, and those previews
//! belong to the look-up that opened it.

use std::collections::VecDeque;
use std::iter::once;
use std::sync::Mutex;

use interlock_node::access::Caller;
use interlock_node::storage::lookup_log::PendingLookup;
use interlock_record::{Span, SubjectTag, Time};

use crate::borrower::Borrower;
use crate::lock;

/// How long an entry of the look-up log covers previews.
const COVERED_FOR: Span = Span::from_secs(60);
/// The most views that are remembered. Forgetting one only causes another entry.
const MAX_VIEWS: usize = 256;

/// Who looks at whom, and why.
#[derive(PartialEq, Eq)]
pub(crate) struct View {
    caller: Option<String>,
    /// The purpose and the consent reference.
    texts: (String, String),
    tags: Vec<SubjectTag>,
}

/// Logged views, each with the measure shown and its time, newest first.
#[derive(Default)]
pub(crate) struct RecentViews(Mutex<VecDeque<(View, i32, Time)>>);

impl View {
    pub(crate) fn new(caller: &Caller, texts: &(String, String), borrower: &Borrower) -> Self {
        Self {
            caller: caller.name().map(str::to_owned),
            texts: texts.clone(),
            tags: borrower.tags().collect(),
        }
    }
}

impl RecentViews {
    /// Whether the log already has an entry that differs only slightly in time.
    pub(crate) fn covers(&self, view: &View, apply: i32, now: Time) -> bool {
        let views = lock(&self.0);
        views.iter().any(|(logged, shown, at)| {
            logged == view && *shown == apply && (*at..at.plus(COVERED_FOR)).contains(&now)
        })
    }

    /// Writes a view to the log, and remembers it unless its caller has no name to be recognised by.
    pub(crate) fn log(&self, pending: PendingLookup, view: View, apply: i32, at: Time) {
        if pending.will_be_logged() && view.caller.is_some() {
            let mut views = lock(&self.0);
            views.push_front((view, apply, at));
            views.truncate(MAX_VIEWS);
        }
        pending.answered(at, once(apply));
    }
}
