//! The times in frames between nodes, by which each node compares its clock with those of its peers.
//! What follows from that is decided by the replica.

use std::collections::BTreeMap;

use interlock_engine::replica::{ClockSample, Input, LastFrames};
use interlock_node_transport::system::Mutex;
use interlock_node_transport::system::clock::Clock;
use interlock_record::{FeedId, FeedNumber};
use interlock_wire::peer::{self, push_frame};

/// Puts times into frames, and reads those of peers.
#[derive(Debug)]
pub struct FrameClock {
    clock: Clock,
    /// By feed number, because each of a member's nodes has its own clock.
    last: Mutex<BTreeMap<FeedNumber, LastFrames>>,
}

impl FrameClock {
    /// By this node's clock.
    pub fn new(clock: Clock) -> Self {
        Self {
            clock,
            last: Mutex::default(),
        }
    }

    /// The times in a frame that is sent to a peer now.
    pub(super) fn times(&self, to: FeedId) -> peer::FrameTimes {
        self.last
            .lock()
            .entry(to.number)
            .or_default()
            .times(to.member, self.clock.now())
            .into()
    }

    /// Puts the times into a frame that leaves its queue for a peer. Frames without heads have none.
    pub(super) fn stamp(&self, to: FeedId, mut frame: peer::PushFrame) -> peer::PushFrame {
        match &mut frame.kind {
            Some(push_frame::Kind::Hello(hello)) => hello.times = Some(self.times(to)),
            Some(push_frame::Kind::Frontier(frontier)) => frontier.times = Some(self.times(to)),
            Some(push_frame::Kind::Records(_) | push_frame::Kind::Forks(_)) | None => {}
        }
        frame
    }

    /// Compares the clocks by the times in a frame that a peer has just sent.
    pub(super) fn compare(&self, with: FeedId, times: Option<&peer::FrameTimes>) -> Option<Input> {
        let times = interlock_wire::frame_times(times?)?;
        let sample: ClockSample = self.last.lock().entry(with.number).or_default().note(
            with.member,
            times,
            self.clock.now(),
        )?;
        Some(Input::ClockCompared {
            with: with.member,
            sample,
        })
    }

    /// The same for a frame on a stream that the peer has opened.
    pub(super) fn compare_by(&self, with: FeedId, frame: &peer::PushFrame) -> Option<Input> {
        match &frame.kind {
            Some(push_frame::Kind::Frontier(frontier)) => {
                self.compare(with, frontier.times.as_ref())
            }
            _ => None,
        }
    }
}
