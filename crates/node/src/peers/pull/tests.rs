//! Which records a pull accepts.

use interlock_record::{
    ConsortiumId, FeedHead, FeedId, FeedNumber, SealContext, SigningKey, TAG_SCHEME, Time, seal,
};

use super::*;

fn feed(number: u32) -> FeedId {
    FeedId {
        member: "acme".parse().expect("a member id"),
        number: FeedNumber(number),
    }
}

/// The first records of a feed.
fn records(number: u32, count: i64) -> Vec<VerifiedRecord> {
    let key = SigningKey::from_seed([1; 32]);
    let mut head = FeedHead::empty();
    let sealed = (0..count).map(|n| {
        let context = SealContext {
            consortium: ConsortiumId([1; 32]),
            feed: feed(number),
            time: Time::from_micros(1_000_000 * (n + 1)).expect("in range"),
            charter_version: 1,
            tag_scheme: TAG_SCHEME,
            pepper_epoch: 1,
        };
        let record = seal(&key, &head, context, vec![([7; 16], vec![1, 2, 3])]).expect("sealed");
        head = head.next(&record).expect("it follows");
        record
    });
    sealed.collect()
}

#[test]
fn only_what_was_asked_for_is_taken_and_once() {
    let (one, two) = (records(1, 5), records(2, 5));
    let ranges = [
        PullRange {
            feed: feed(1),
            first: 2,
            last: 4,
            head: None,
        },
        PullRange {
            feed: feed(2),
            first: 1,
            last: 2,
            head: None,
        },
    ];
    let check = |chunks: &[&[VerifiedRecord]]| {
        let mut expected = ExpectedRecords::new(&ranges);
        chunks
            .iter()
            .try_for_each(|chunk| expected.check(chunk.to_vec()).map(drop))
    };
    let refused = |chunks: &[&[VerifiedRecord]]| check(chunks).expect_err("not asked for").code;
    assert_eq!(check(&[&one[1..4], &two[..2]]), Ok(()));
    assert_eq!(
        check(&[&one[1..2], &one[2..3], &two[..1], &two[1..2]]),
        Ok(())
    );
    // The peer may have fewer than it said.
    assert_eq!(check(&[&one[1..2], &two[1..2]]), Ok(()));
    assert_eq!(check(&[&two[..1]]), Ok(()));
    assert_eq!(refused(&[&one[..1]]), "NOT_ASKED");
    assert_eq!(refused(&[&one[1..5]]), "NOT_ASKED");
    assert_eq!(refused(&[&one[1..3], &one[1..3]]), "NOT_ASKED");
    assert_eq!(refused(&[&two[..1], &one[1..2]]), "NOT_ASKED");
    assert_eq!(refused(&[&two[..2], &two[2..3]]), "NOT_ASKED");
    assert_eq!(refused(&[&records(3, 1)]), "NOT_ASKED");
}
