//! A counter without a server, whose time the test sets.

use std::fmt::Write as _;
use std::sync::{Arc, LazyLock};

use interlock_counter_core::limits::Limits;
use interlock_counter_core::operations::Call;
use interlock_counter_core::store::{HISTORY_SCHEMA, Query, Settings, StampClock};
use interlock_counter_core::tables::Tables;
use interlock_counter_core::transaction::{Consortium, Transaction};
use interlock_counter_core::validate;
use interlock_record::{Digest, FeedId, FeedNumber, SigningKey, Span, hex};
use interlock_rules::charter::{Charter, Charters};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{CallResponse, Recovery};

const START: i64 = Span::from_days(20_000).micros();

static CONSORTIUM: LazyLock<Arc<Consortium>> = LazyLock::new(|| {
    let digest = hex(&[5; 32]);
    let mut file = format!(
        "format = 1\nname = 'test'\nversion = 1\nrules = 4\nnonce = '{digest}'\n\
         pepper_epoch = 1\npepper_check = '{digest}'\n[policy]\nversion = 3\ndispute_deadline = '2d'\n"
    );
    for (seed, id) in (1..).zip(["acme", "bolt"]) {
        let key = SigningKey::from_seed([seed; 32]).public();
        let feed = format!("[[member.feed]]\nnumber = 1\nkey = '{key}'");
        writeln!(file, "[[member]]\nid = '{id}'\naddress = 'host:1'\n{feed}")
            .expect("it is a string");
    }
    Arc::new(Consortium {
        schema: HISTORY_SCHEMA,
        revision: 1,
        created_at: START,
        charters: Charters::first(Charter::parse("charter", &file).expect("it is valid")),
        file,
        recovery: Recovery::default(),
    })
});

/// The counter of the members `acme` and `bolt`.
#[derive(Clone)]
pub(crate) struct Counter {
    pub tables: Tables,
    /// In microseconds.
    pub now: i64,
    stamps: StampClock,
}

impl Counter {
    pub(crate) fn new() -> Self {
        let mut tables = Tables::default();
        tables.initialise(Settings::default());
        Self {
            tables,
            now: START,
            stamps: StampClock::default(),
        }
    }

    /// Runs and commits one call, which must succeed.
    pub(crate) fn call(&mut self, member: &str, operation: Operation) -> CallResponse {
        validate::operation(&operation, member).expect("the call is valid");
        let feed = FeedId {
            member: member.parse().expect("a member"),
            number: FeedNumber(1),
        };
        let known = (CONSORTIUM.charters.newest().id().0.to_vec(), 1);
        let call = Call::new(feed, &Limits::default(), Digest([0; 32]), known, operation);
        let mut rows = Transaction::new(CONSORTIUM.clone());
        rows.stamps = self.stamps.clone();
        rows.now = self.now;
        loop {
            let mut query = Query::default();
            call.want(&rows, &mut query);
            rows.skip_loaded(&mut query);
            if query.subjects.is_empty() && query.ranges.is_empty() && query.histories.is_empty() {
                break;
            }
            let snapshot = self
                .tables
                .read(&query, self.now)
                .expect("the tables exist");
            rows.load(query, snapshot).expect("the rows are intact");
        }
        let response = call.run(&mut rows).expect("the call is accepted");
        if let Some(commit) = rows.finish(|| self.now.cast_unsigned()) {
            self.tables
                .commit(commit)
                .expect("no other call is running");
        }
        response
    }
}
