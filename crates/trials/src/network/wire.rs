//! Frames and pulls between members, and how they are sent and received.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_engine::replica::{
    ContentAnswer, Input, PullEnd, PullReader, Replica, signed_charters,
};
use interlock_record::{
    FeedId, MemberId, SignedHeader, SignedRecord, VerifiedHeader, VerifiedRecord,
};
use interlock_rules::charter::{Charters, SignedCharter};
use interlock_types::claims::{CharterClaim, FrontierCompleteness, HeadClaim, RequestedRange};
use interlock_types::clock::FrameTimes;

use super::host::Power;
use super::in_flight::{RecordInFlight, Rejected};
use super::omission::stripped;
use super::{Network, Omission};

/// The most records of one answer to a pull.
const CHUNK: usize = 8;
/// The most records of one range that are answered.
const MAX_RANGE: u64 = 4_096;

/// What is pushed.
#[derive(Debug)]
pub(super) enum Frame {
    Records(Vec<RecordInFlight>),
    Frontier {
        heads: Vec<HeadClaim>,
        charters: CharterClaim,
        extent: FrontierCompleteness,
        /// The signed headers of the receiver's own feeds.
        signed: BTreeMap<FeedId, SignedHeader>,
    },
    Forks(Vec<Arc<Vec<u8>>>),
}

/// What arrives at a member. Who sent it is named by its seat.
#[derive(Debug)]
pub(super) enum Arrival {
    Tick,
    /// The disk has written what it was given.
    Committed,
    /// A frame got through to a peer after others were lost.
    Reconnected {
        peer: usize,
    },
    Pushed {
        from: usize,
        frame: Arc<Frame>,
        /// The times in it, by which clocks are compared.
        times: FrameTimes,
    },
    /// Another member asks for records.
    Asked {
        by: usize,
        /// Set for a pull of missing content.
        ticket: Option<u64>,
        ranges: Vec<RequestedRange>,
    },
    /// Some of what was asked for.
    Pulled {
        from: usize,
        records: Vec<RecordInFlight>,
    },
    /// Records that came out of band.
    OutOfBand {
        from: usize,
        records: Vec<RecordInFlight>,
    },
    PullEnded {
        from: usize,
        ticket: Option<u64>,
        ended: PullEnd,
        confirmed: Vec<(FeedId, u64)>,
    },
    /// Another member asks for charter versions from this one on.
    ChartersAsked {
        by: usize,
        version: u32,
    },
    /// What was answered.
    Charters {
        from: usize,
        charters: Vec<SignedCharter>,
    },
}

impl Arrival {
    pub(super) const fn failed_pull(from: usize, ticket: Option<u64>) -> Self {
        Self::PullEnded {
            from,
            ticket,
            ended: PullEnd::Failed,
            confirmed: Vec::new(),
        }
    }

    /// Whether a node steps at once for it. Heads that tell it nothing new wait for whatever comes next.
    pub(super) fn wakes(&self, node: &Replica) -> bool {
        let Self::Pushed { frame, .. } = self else {
            return true;
        };
        let Frame::Frontier {
            heads,
            charters,
            extent: FrontierCompleteness::Changes,
            ..
        } = &**frame
        else {
            return true;
        };
        if charters.known != node.charters().known_digest() {
            return true;
        }
        heads.iter().any(|claim| {
            let own = node.heads().get(&claim.feed);
            own.is_none_or(|own| {
                own.sequence < claim.sequence
                    || (own.sequence == claim.sequence && own.id != Some(claim.id))
            })
        })
    }

    pub(super) const fn from(&self) -> Option<usize> {
        match self {
            Self::Tick | Self::Committed | Self::Reconnected { .. } => None,
            Self::Pushed { from, .. }
            | Self::Asked { by: from, .. }
            | Self::ChartersAsked { by: from, .. }
            | Self::Charters { from, .. }
            | Self::Pulled { from, .. }
            | Self::OutOfBand { from, .. }
            | Self::PullEnded { from, .. } => Some(*from),
        }
    }
}

impl Network {
    /// Sends a frame over the member's links.
    pub(super) fn push(&mut self, seat: usize, to: Option<usize>, frame: Frame) {
        let frame = Arc::new(frame);
        let peers = to.map_or(0..self.hosts.len(), |to| to..to + 1);
        for peer in peers {
            if !self.hosts[seat].links[peer].up {
                continue;
            }

            let faults = self.faults;
            let chance = |permille| permille > 0 && self.dice.permille(permille);
            let [lost, twice, overtakes] = [
                faults.lost_permille,
                faults.twice_permille,
                faults.overtaking_permille,
            ]
            .map(chance);
            let now = self.now_ms();
            let times = self.hosts[seat].frame_times(self.hosts[peer].member, self.now);
            let link = &mut self.hosts[seat].links[peer];
            if lost {
                link.lost = true;
                continue;
            }

            let made_good = std::mem::take(&mut link.lost);
            let delay = faults.delay(&mut self.dice);
            let sooner = now + delay;
            let at = if overtakes {
                sooner
            } else {
                sooner.max(link.last)
            };
            link.last = at.max(link.last);

            let pushed = || Arrival::Pushed {
                from: seat,
                frame: frame.clone(),
                times,
            };
            self.send(at, peer, pushed());
            if twice {
                self.send(at + delay, peer, pushed());
            }
            if made_good {
                self.send(now + 1, seat, Arrival::Reconnected { peer });
            }
        }
    }

    pub(super) fn after_delay(&mut self) -> u64 {
        self.now_ms() + self.faults.delay(&mut self.dice)
    }

    pub(super) fn pull(
        &mut self,
        seat: usize,
        from: usize,
        ticket: Option<u64>,
        ranges: Vec<RequestedRange>,
    ) {
        let at = self.after_delay();
        if self.reaches(seat, from) {
            self.send(
                at,
                from,
                Arrival::Asked {
                    by: seat,
                    ticket,
                    ranges,
                },
            );
        } else {
            self.send(at, seat, Arrival::failed_pull(from, ticket));
        }
    }

    pub(super) fn fetch_charters(&mut self, seat: usize, from: usize, version: u32) {
        if self.reaches(seat, from) {
            let at = self.after_delay();
            self.send(at, from, Arrival::ChartersAsked { by: seat, version });
        }
    }

    pub(super) fn offer_charters(&mut self, seat: usize, to: usize, version: u32) {
        if self.reaches(seat, to) {
            let charters = signed_charters(&self.hosts[seat].ledger, version);
            let charters = charters.expect("memory does not fail");
            let at = self.after_delay();
            self.send(
                at,
                to,
                Arrival::Charters {
                    from: seat,
                    charters,
                },
            );
        }
    }

    pub(super) fn reaches(&self, seat: usize, peer: usize) -> bool {
        let host = &self.hosts[seat];
        let peer = &self.hosts[peer];
        host.side == peer.side && host.power == Power::On && peer.power == Power::On
    }

    /// Compares the clocks by a frontier that arrives, as a node does.
    pub(super) fn compare_clocks(&mut self, seat: usize, arrival: &Arrival) -> Option<Input> {
        let Arrival::Pushed { from, frame, times } = arrival else {
            return None;
        };
        if !matches!(**frame, Frame::Frontier { .. }) || !self.reaches(seat, *from) {
            return None;
        }
        let sender = self.hosts[*from].member;
        self.hosts[seat].compare_clock(sender, *times, self.now)
    }

    /// What an arrival is to the replica.
    pub(super) fn receive(&mut self, seat: usize, arrival: Arrival) -> Option<Input> {
        if let Arrival::Reconnected { peer } = arrival {
            let up = self.hosts[seat].links[peer].up;
            return up.then(|| Input::Dialled(self.hosts[peer].member));
        }
        let from = arrival.from()?;
        let sender = self.hosts[from].member;
        if let Arrival::OutOfBand { records, .. } = &arrival {
            return Some(self.opened(seat, from, records));
        }

        if !self.reaches(seat, from) {
            // It was under way when the network parted.
            return match arrival {
                Arrival::PullEnded { ticket, .. } => {
                    Some(pull_ended(sender, ticket, PullEnd::Failed, Vec::new()))
                }
                Arrival::Asked { by, ticket, .. } => {
                    self.send(self.now_ms(), by, Arrival::failed_pull(seat, ticket));
                    None
                }
                _ => None,
            };
        }

        match arrival {
            Arrival::Tick
            | Arrival::Committed
            | Arrival::Reconnected { .. }
            | Arrival::OutOfBand { .. } => None,
            Arrival::Pushed { frame, .. } => match &*frame {
                Frame::Records(records) => Some(self.opened(seat, from, records)),
                Frame::Frontier {
                    heads,
                    charters,
                    extent,
                    signed,
                } => Some(Input::Frontier {
                    from: sender,
                    heads: heads.clone(),
                    charters: *charters,
                    extent: *extent,
                    signed: verified_headers(signed, self.hosts[seat].replica.charters()),
                }),
                Frame::Forks(proofs) => {
                    let host = &mut self.hosts[seat];
                    let charters = host.replica.charters();
                    let opened: Vec<_> = proofs
                        .iter()
                        .map(|bytes| self.proven.open(charters, bytes))
                        .collect();
                    host.forged += count_forged(&opened);
                    let forks = opened.into_iter().flatten().collect();
                    Some(Input::Forks {
                        from: sender,
                        forks,
                    })
                }
            },
            Arrival::Pulled { records, .. } => Some(self.opened(seat, from, &records)),
            Arrival::Charters { charters, .. } => Some(Input::Charters {
                from: sender,
                charters,
            }),
            Arrival::ChartersAsked { by, version } => {
                let charters = signed_charters(&self.hosts[seat].ledger, version);
                let charters = charters.expect("memory does not fail");
                let at = self.after_delay();
                self.send(
                    at,
                    by,
                    Arrival::Charters {
                        from: seat,
                        charters,
                    },
                );
                None
            }
            Arrival::PullEnded {
                ticket,
                ended,
                confirmed,
                ..
            } => Some(pull_ended(sender, ticket, ended, confirmed)),
            Arrival::Asked { by, ticket, ranges } => {
                let host = &self.hosts[seat];
                let ranges = match host.omission {
                    Some(omission) => omission.served(host.member, ranges),
                    None => ranges,
                };
                self.answer_pull(seat, (by, ticket), ranges);
                None
            }
        }
    }

    /// Records as the member's node takes them in; forged ones are rejected.
    fn opened(&mut self, seat: usize, from: usize, records: &[RecordInFlight]) -> Input {
        let from = self.hosts[from].member;
        let host = &mut self.hosts[seat];
        let charters = host.replica.charters();
        let opened: Vec<_> = records.iter().map(|parcel| parcel.open(charters)).collect();
        host.forged += count_forged(&opened);
        Input::Records {
            from,
            records: opened.into_iter().flatten().collect(),
        }
    }

    /// Answers a pull out of the ledger; perhaps only half of it.
    fn answer_pull(
        &mut self,
        seat: usize,
        (by, ticket): (usize, Option<u64>),
        mut ranges: Vec<RequestedRange>,
    ) {
        let host = &self.hosts[seat];
        for RequestedRange { range, .. } in &mut ranges {
            if range.head.is_none() && ticket.is_none() {
                range.last = range.last.min(range.first.saturating_add(MAX_RANGE));
            }
        }
        let ends: Vec<_> = ranges
            .iter()
            .map(|it| (it.range.feed, it.range.last))
            .collect();
        let Ok(mut reader) = PullReader::new(ranges, &self.consortium.limits) else {
            let at = self.after_delay();
            return self.send(at, by, Arrival::failed_pull(seat, ticket));
        };

        let mut records = Vec::new();
        while let Some(record) = reader.next(&host.ledger).expect("memory does not fail") {
            let strips =
                host.omission == Some(Omission::Strips) && issuer_of(&record) != host.member;
            let bytes = Arc::new(if strips { stripped(&record) } else { record });
            records.push(RecordInFlight::own(bytes, host.replica.charters()));
        }
        let confirmed = reader
            .take_confirmed()
            .into_iter()
            .map(|it| ends[it as usize])
            .collect();

        let broken = self.dice.permille(self.faults.broken_pulls_permille);
        if broken {
            records.truncate(records.len() / 2);
        }
        let mut at = self.now_ms();
        for chunk in records.chunks(CHUNK) {
            at += self.faults.delay(&mut self.dice);
            self.send(
                at,
                by,
                Arrival::Pulled {
                    from: seat,
                    records: chunk.to_vec(),
                },
            );
        }

        let ended = if broken {
            PullEnd::Failed
        } else {
            PullEnd::Complete
        };
        at += self.faults.delay(&mut self.dice);
        self.send(
            at,
            by,
            Arrival::PullEnded {
                from: seat,
                ticket,
                ended,
                confirmed,
            },
        );
    }
}

fn pull_ended(
    from: MemberId,
    ticket: Option<u64>,
    ended: PullEnd,
    confirmed: Vec<(FeedId, u64)>,
) -> Input {
    match ticket {
        Some(ticket) => Input::ContentPulled {
            from,
            answer: ContentAnswer {
                ticket,
                ended,
                confirmed,
            },
        },
        None => Input::PullEnded { from, ended },
    }
}

fn issuer_of(record: &[u8]) -> MemberId {
    let record = SignedRecord::decode(record).and_then(VerifiedRecord::from_trusted_store);
    record.expect("a record from a ledger").header().feed.member
}

/// Signed headers as a node with these charters takes them in.
fn verified_headers(
    signed: &BTreeMap<FeedId, SignedHeader>,
    charters: &Charters,
) -> Vec<VerifiedHeader> {
    let verify = |(feed, header): (&FeedId, &SignedHeader)| {
        let key = charters.feed(*feed)?.key;
        header.clone().verify(&charters.consortium(), &key).ok()
    };
    signed.iter().filter_map(verify).collect()
}

fn count_forged<T>(opened: &[Result<T, Rejected>]) -> u64 {
    let forged = |turned: &&Result<T, Rejected>| matches!(turned, Err(Rejected::Forged));
    opened.iter().filter(forged).count() as u64
}
