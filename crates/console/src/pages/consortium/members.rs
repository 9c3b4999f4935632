//! The members' connections and flag quality, this member's quota, and the counter's state.

use std::collections::BTreeMap;

use askama::Template;
use interlock_client::explanation::{duration, percent};
use interlock_client::v1::{self, Role};
use interlock_client::view::{
    AbsenceView, CounterStatusView, PeerStanding, PeerView, QuotaView, StatusView, member_list,
    time,
};
use interlock_i18n::{Message, msg};

use crate::problem::Problem;
use crate::staff::Staff;
use crate::{filters, words};

/// A shorter lag is a record on its way.
const MIN_LAG_SECONDS: u64 = 5;
/// A longer table is divided by connection, and its longer sections start collapsed.
const MAX_OPEN_ROWS: usize = 12;

/// This node's connection to another member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Link {
    Connected,
    Lagging,
    OneWay,
    Withholding,
    Blocked,
    Unavailable,
    Left,
}

#[derive(Template)]
#[template(path = "consortium/members.html")]
pub(super) struct Members {
    sections: Vec<TableSection>,
    absence: Option<AbsenceNotice>,
    /// Whether the role may see connections and the quota.
    may_operate: bool,
    since: Option<String>,
    counting: bool,
    quota: Option<QuotaView>,
    counter: Option<CounterStatusView>,
}

struct AbsenceNotice {
    summary: Message,
    consequences: Vec<Message>,
    is_warning: bool,
}

/// A part of the table. Every part but the first can be collapsed.
struct TableSection {
    /// The connection that its members share, if the role may see it.
    link: Option<Link>,
    rows: Vec<Row>,
}

struct Row {
    name: String,
    is_own: bool,
    affiliates: Option<Message>,
    link: Option<Link>,
    lag: Vec<Message>,
    record: v1::MemberRecord,
}

impl Link {
    pub(super) fn of(peer: &PeerView) -> Self {
        match (peer.dialled, peer.heard) {
            _ if peer.has_left => Self::Left,
            _ if matches!(peer.standing, PeerStanding::Paused | PeerStanding::Shut) => {
                Self::Blocked
            }
            (false, false) => Self::Unavailable,
            (true, false) | (false, true) => Self::OneWay,
            _ if !peer.withholds.is_empty() => Self::Withholding,
            _ if peer.lag_seconds >= MIN_LAG_SECONDS => Self::Lagging,
            _ => Self::Connected,
        }
    }

    pub(super) fn title(self) -> Message {
        match self {
            Self::Connected => msg!(ui_members_connected),
            Self::Lagging => msg!(ui_members_lagging),
            Self::OneWay => msg!(ui_members_one_way),
            Self::Withholding => msg!(ui_members_withholding),
            Self::Blocked => msg!(ui_members_blocked),
            Self::Unavailable => msg!(ui_members_unavailable),
            Self::Left => msg!(ui_members_left),
        }
    }

    /// The class of its badge and line.
    pub(super) const fn tone(self) -> &'static str {
        match self {
            Self::Connected => "done",
            Self::Lagging | Self::OneWay | Self::Withholding => "warning",
            Self::Blocked | Self::Unavailable => "error",
            Self::Left => "",
        }
    }
}

impl Members {
    pub(super) async fn load(staff: &Staff) -> Result<Self, Problem> {
        let v1::ListMembersResponse {
            members,
            since,
            counting,
            ..
        } = staff.client.call(&v1::ListMembersRequest {}).await?;

        let may_operate = staff.may(&[Role::Operate]);
        let mut absence = None;
        let (quota, counter, peers) = if may_operate {
            let request = v1::GetStatusRequest {};
            let (mut status, peers) =
                tokio::try_join!(staff.client.call(&request), staff.client.peers())?;
            absence = status
                .absence
                .take()
                .and_then(|it| AbsenceNotice::new(staff, &it.into()));
            let status = StatusView::from(status);
            (status.quota, status.counter, peers.peers)
        } else {
            (None, None, Vec::new())
        };

        let row = |record: &v1::MemberRecord| {
            let peer = peers.iter().find(|peer| peer.member == record.member);
            let others = members
                .iter()
                .filter(|it| it.group == record.group && it.member != record.member);
            let others = member_list(others.map(|it| staff.member_name(&it.member)));
            Row {
                name: staff.member_name(&record.member).to_owned(),
                is_own: record.member == staff.source.member,
                affiliates: others.map(|members| msg!(ui_members_affiliates, members)),
                link: peer.map(Link::of),
                lag: peer.map_or_default(|peer| lag(staff, peer)),
                record: record.clone(),
            }
        };
        let mut rows: Vec<Row> = members.iter().map(row).collect();
        rows.sort_by_key(|row| !row.is_own);

        let since = time(since).map(|at| staff.locale.date(at));
        let sections = TableSection::divide(rows);
        Ok(Self {
            sections,
            absence,
            may_operate,
            since,
            counting,
            quota,
            counter,
        })
    }
}

impl AbsenceNotice {
    fn new(staff: &Staff, absence: &AbsenceView) -> Option<Self> {
        Some(Self {
            summary: absence.summary(|member| staff.member_name(member).to_owned())?,
            consequences: absence.consequences(),
            is_warning: absence.blocks_anything(),
        })
    }
}

impl TableSection {
    /// The first row, which is this member's own, stays in the first section.
    fn divide(mut rows: Vec<Row>) -> Vec<Self> {
        let mut by_link = BTreeMap::<_, Vec<Row>>::new();
        if rows.len() > MAX_OPEN_ROWS {
            for row in rows.split_off(1) {
                by_link.entry(row.link).or_default().push(row);
            }
        }
        let mut sections = vec![Self { link: None, rows }];
        sections.extend(by_link.into_iter().map(|(link, rows)| Self { link, rows }));
        sections
    }

    /// By this id, the page keeps the section open or collapsed during updates.
    fn id(&self) -> String {
        self.link.map_or_else(
            || "members-others".to_owned(),
            |link| format!("members-{link:?}"),
        )
    }

    const fn starts_open(&self) -> bool {
        self.rows.len() <= MAX_OPEN_ROWS
    }
}

impl Row {
    /// The labelled counts of mistakes and disputes, each with its share of the member's flags.
    fn faults(&self) -> [(Message, String); 3] {
        let v1::MemberRecord {
            flags,
            mistakes,
            disputes,
            upheld,
            ..
        } = self.record;
        // The share can exceed 100%, since a mistake may concern a flag from before the period.
        let figure = |count: u64| match (count * 1_000).checked_div(flags) {
            Some(share @ 1..=1_000) => {
                format!("{} ({})", words::number(count), percent(share))
            }
            _ => words::number(count),
        };
        [
            (msg!(ui_members_mistakes), figure(mistakes)),
            (msg!(ui_members_disputes), figure(disputes)),
            (msg!(ui_members_upheld), figure(upheld)),
        ]
    }
}

fn lag(staff: &Staff, peer: &PeerView) -> Vec<Message> {
    if peer.has_left {
        return Vec::new();
    }
    if !peer.heard {
        return vec![msg!(
            ui_members_last_heard,
            time = peer.heard_at.map(|at| staff.locale.time(at))
        )];
    }
    let count = peer.lag_records;
    let seconds = peer.lag_seconds;
    let lines = [
        (seconds >= MIN_LAG_SECONDS).then(|| msg!(ui_members_behind, count, seconds)),
        (peer.behind_records > 0).then(|| msg!(ui_members_ahead, count = peer.behind_records)),
    ];
    let lines: Vec<_> = lines.into_iter().flatten().collect();
    if lines.is_empty() {
        vec![msg!(ui_members_caught_up)]
    } else {
        lines
    }
}

fn quota_use(quota: &QuotaView) -> Message {
    let used = words::number(quota.used);
    let flags = words::number(quota.flags);
    msg!(ui_quota_used, used, flags, period = duration(quota.window))
}
