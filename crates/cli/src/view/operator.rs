//! A node's status as text.

use std::fmt;

use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, people, printable, short};
use interlock_client::view::{BrakeView, CounterStatusView, CustomersView, StatusView};
use interlock_node::custody::peppers::FETCH_ADVICE;
use itertools::Itertools as _;

use super::{Render, remark, time_or_dash};
use crate::table::Table;

impl Render for CustomersView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.count)?;
        match (self.without_newest_tag, self.newest_from.map(LocalTime)) {
            (0, _) => Ok(()),
            (behind, Some(from)) => write!(
                f,
                ", IMPORT AGAIN: {behind} have no tag for the pepper that holds from {from} (interlock customers import)"
            ),
            (behind, None) => write!(
                f,
                ", IMPORT AGAIN: {behind} have no tag for a pepper that is in use (interlock customers import)"
            ),
        }
    }
}

impl Render for CounterStatusView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(problem) = &self.problem {
            write!(f, "UNUSABLE: {}; ", printable(problem))?;
        }
        if let (Some(used), Some(budget), Some(groups)) = (self.used, self.budget, self.groups) {
            write!(
                f,
                "{used} of {budget} identifiers used today, {}, ",
                counted(groups, "group")
            )?;
        }
        f.write_str(&counted(self.unsent, "unsent write"))
    }
}

fn fmt_missing(status: &StatusView, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    if status.missing_statements > 0 {
        let source = match status.unavailable_statements {
            0 => "it fetches from other members",
            _ => "no reachable member has",
        };
        writeln!(
            f,
            "missing      {}, which {source}: its counts of lenders may be too low",
            counted(status.missing_statements, "statement")
        )?;
    }
    Ok(())
}

impl Render for StatusView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt_alarms(self, f)?;
        writeln!(f, "member       {} (feed {})", self.member, self.feed)?;
        writeln!(
            f,
            "consortium   {} ({}), charter version {}",
            self.consortium_name,
            short(&self.consortium),
            self.charter_version
        )?;

        if let Some(cluster) = &self.cluster {
            super::cluster::write_summary(cluster, f)?;
        }
        if let Some(counter) = &self.counter {
            writeln!(f, "counter      {}", counter.shown())?;
        }
        writeln!(f, "readiness    {}", self.readiness)?;

        if self.api_is_open {
            writeln!(
                f,
                "api          open: whoever reaches it may call all of it (interlock token)"
            )?;
        }
        if let Some(epoch) = self.missing_pepper {
            writeln!(
                f,
                "pepper       MISSING: that of epoch {epoch}; identifiers get no tag here once that epoch begins: {FETCH_ADVICE}"
            )?;
        }
        for epoch in &self.missing_old_peppers {
            writeln!(
                f,
                "pepper       MISSING: that of the earlier epoch {epoch}; look-ups and cures miss all flags under it: {FETCH_ADVICE}"
            )?;
        }
        if let Some(why) = &self.not_listening {
            let why = remark(why, self.not_listening_diagnostic.as_ref());
            writeln!(f, "address      NOT REACHABLE: {why}")?;
        }

        writeln!(
            f,
            "program      {}, knows charter rules up to {}, up since {}",
            self.version,
            self.newest_rules,
            time_or_dash(self.started_at)
        )?;

        match &self.not_signing {
            Some(why) => {
                let why = remark(why, self.not_signing_diagnostic.as_ref());
                writeln!(f, "signing      no: {why}")?;
            }
            None => writeln!(f, "signing      yes")?,
        }
        if !self.awaited_members.is_empty() {
            writeln!(f, "waiting for  {}", self.awaited_members.join(", "))?;
        }

        let is_standby = self
            .cluster
            .as_ref()
            .is_some_and(|cluster| !cluster.is_leader);
        let whose = if is_standby {
            " (reported by the leader)"
        } else {
            ""
        };
        writeln!(f, "clock        {}{whose}", self.clock.shown())?;

        writeln!(
            f,
            "records      {} accepted, {} held by the breaker, {} known",
            self.records,
            self.held_records,
            counted(self.equivocations, "equivocation")
        )?;
        fmt_missing(self, f)?;
        if let Some(quota) = &self.quota {
            writeln!(f, "quota        {}", quota.shown())?;
        }
        fmt_customers(self, f)?;

        let late = counted(self.late_records, "record");
        write!(
            f,
            "late         {late}, {}",
            counted(self.late_bursts, "burst")
        )?;
        match self.late_feeds.as_slice() {
            [] => writeln!(f)?,
            feeds => writeln!(f, ", ALARM for {}", feeds.join(", "))?,
        }

        let entries = counted(self.journal, "entry");
        writeln!(f, "journal      {entries}, cursor {}", self.cursor)?;
        if let Some(disk) = &self.disk {
            writeln!(f, "disk         {}", disk.shown())?;
        }

        let subjects = self
            .subjects
            .iter()
            .rev()
            .filter(|at| at.subjects > 0)
            .map(|at| format!("{} at {}", at.subjects, at.measure))
            .join(", ");
        let subjects = if subjects.is_empty() {
            "none"
        } else {
            &subjects
        };
        write!(f, "subjects     {subjects}")?;

        if self.cluster.is_some() && self.frontier.is_empty() {
            // Only the leader knows the heads.
            return Ok(());
        }
        writeln!(f, "\nfrontier     {}", short(&self.frontier_digest))?;
        let mut table = Table::new(&["MEMBER", "FEED", "SEQUENCE", "HEAD", "TIME"])
            .right(&["FEED", "SEQUENCE"])
            .indented(2);
        for head in &self.frontier {
            table.add(&[
                &head.member,
                &head.feed,
                &head.sequence,
                &short(&head.head),
                &time_or_dash(head.time),
            ]);
        }
        write!(f, "{table}")
    }
}

/// The lines that come first: somebody has to act on them.
fn fmt_alarms(status: &StatusView, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    if !status.charter_rivals.is_empty() {
        writeln!(
            f,
            "CHARTER FORK {} follow version {}, which stays in force until a version that names them all is signed (charter propose --resolves)",
            counted(status.charter_rivals.len(), "rival"),
            status.charter_version
        )?;
    }
    if let Some(charter) = &status.unreadable_charter {
        writeln!(f, "UPGRADE      this node is behind {}", charter.shown())?;
    }

    if let since @ Some(_) = status.clock.unconfirmed_since {
        writeln!(
            f,
            "CLOCK        unconfirmed since {}, after a jump or downtime: expired data is kept (interlock node clock confirm)",
            time_or_dash(since)
        )?;
    }
    if status.stepped_clock {
        writeln!(
            f,
            "CLOCK        stands still until it is stepped: a node for plays and tests"
        )?;
    }

    if let Some(loss) = &status.loss {
        writeln!(
            f,
            "STORE        has lost {} (interlock store acknowledge)",
            loss.shown()
        )?;
        if let Some(data) = super::lost_data(loss) {
            writeln!(f, "             {data}")?;
        }
    }
    Ok(())
}

/// The lines about this platform's own customers.
fn fmt_customers(status: &StatusView, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    if let Some(customers) = &status.customers {
        writeln!(f, "customers    {}", customers.shown())?;
    }
    if let Some(BrakeView {
        engaged_at: Some(since),
        waiting,
        ..
    }) = &status.brake
    {
        writeln!(
            f,
            "brake        ENGAGED since {}: {} waiting (interlock review brake)",
            LocalTime(*since),
            people(*waiting)
        )?;
    }
    Ok(())
}
