//! The short path gives the answers of the full one, with less work.

use std::pin::pin;
use std::task::{Context, Poll, Waker};

use interlock_engine::ledger::{Column, Draft};
use interlock_engine::local::{LocalSettings, Mode};
use interlock_node::access::Caller;
use interlock_node::custody::peppers::Peppers;
use interlock_record::Pepper;
use interlock_store::{Store, TagFilterBuilder, count_reads};
use interlock_wire::v1::IdType::{Device, IdNumber, Phone};

use super::*;
use crate::ReadState;
use crate::tests::StoppedNode;

fn node(mode: Mode, peppers: u8) -> (tempfile::TempDir, ReadContext) {
    let directory = tempfile::tempdir().expect("a directory");
    let store = Store::open(&directory.path().join("data"), [1; 8]).expect("it opens");
    // The charter names the first one.
    let peppers = (1..=peppers).map(|epoch| (epoch.into(), Pepper::from_bytes([7 * epoch; 32])));
    let state = ReadState {
        peppers: Peppers::new(peppers.collect()).into(),
        settings: LocalSettings {
            mode,
            ..LocalSettings::default()
        }
        .into(),
        ..ReadState::clone(&StoppedNode::new(store, directory.path()).handles.read)
    };
    (directory, state.into())
}

fn build_filter(node: &ReadContext) {
    let mut builder = TagFilterBuilder::new(node.store.clone());
    while builder.has_work() {
        builder.step().expect("the store is readable");
    }
}

fn raw(id_type: v1::IdType, value: &str) -> v1::Subject {
    let identifier = v1::RawIdentifier {
        id_type: id_type.into(),
        value: value.to_owned(),
    };
    v1::Subject {
        by: Some(v1::subject::By::Identifier(identifier)),
    }
}

fn answer(
    node: &ReadContext,
    request: v1::LookupRequest,
    point: &OnceLock<ReadPoint>,
) -> v1::LookupResponse {
    let answer = pin!(Caller::Owner.scope(answer_lookup(node, request, point)));
    let Poll::Ready(answer) = answer.poll(&mut Context::from_waker(Waker::noop())) else {
        panic!("nothing waits on a single thread");
    };
    answer.expect("it is answered")
}

#[tokio::test]
async fn the_filter_changes_no_answer() {
    let subjects = vec![
        raw(Phone, "13800138077"),
        raw(IdNumber, "11010519491231002X"),
        raw(IdNumber, "malformed"),
        raw(Device, "00000000"),
        v1::Subject {
            by: Some(v1::subject::By::Tag(vec![7; 32])),
        },
    ];
    let pairs = subjects.iter().flat_map(|one| {
        subjects
            .iter()
            .map(|other| vec![one.clone(), other.clone()])
    });
    let applicants = pairs.map(|identifiers| v1::Applicant {
        identifiers,
        ..Default::default()
    });
    let unknown = v1::Applicant {
        customer: "C-1".to_owned(),
        ..Default::default()
    };
    let applicants = applicants.chain([unknown]).collect();
    let request = v1::LookupRequest {
        subjects,
        applicants,
        partial: true,
        ..Default::default()
    };
    for (mode, peppers) in [(Mode::Real, 1), (Mode::Real, 2), (Mode::Simulated, 1)] {
        let ((_directory, node), point) = (node(mode, peppers), OnceLock::new());
        let answers = || {
            [(false, false), (true, false), (false, true)].map(|(brief, attributes)| {
                answer(
                    &node,
                    v1::LookupRequest {
                        brief,
                        attributes,
                        ..request.clone()
                    },
                    &point,
                )
            })
        };
        let full = answers();
        build_filter(&node);
        assert_eq!(answers(), full);
    }
}

#[tokio::test]
async fn a_lookup_that_finds_nothing_allocates_little() {
    let ((_directory, node), point) = (node(Mode::Real, 1), OnceLock::new());
    build_filter(&node);
    let subjects = vec![raw(IdNumber, "11010519491231002X")];
    let request = v1::LookupRequest {
        subjects,
        brief: true,
        ..Default::default()
    };
    answer(&node, request.clone(), &point);
    let allocations =
        allocation_counter::measure(|| _ = answer(&node, request, &point)).count_total;
    assert!((1..=17).contains(&allocations), "{allocations}");
}

#[tokio::test]
async fn a_lookup_reads_two_rows_or_none() {
    let ((_directory, node), point) = (node(Mode::Real, 1), OnceLock::new());
    let mut draft = Draft::new(&node.store);
    // Reads are counted only in columns that have a row.
    for column in Column::ALL {
        draft.put_key(*column, vec![9; 32]);
    }
    draft.put_key(Column::Decisions, vec![7; 32]);
    node.store
        .commit(&draft.into_changes())
        .expect("the store is writable");
    let reads = |tag| {
        let subjects = vec![v1::Subject {
            by: Some(v1::subject::By::Tag(vec![tag; 32])),
        }];
        let request = v1::LookupRequest {
            subjects,
            ..Default::default()
        };
        answer(&node, request.clone(), &point);
        count_reads(|| _ = answer(&node, request, &point))
    };
    assert_eq!([7, 8].map(reads), [2, 2]);
    build_filter(&node);
    assert_eq!([7, 8].map(reads), [2, 0]);
}
