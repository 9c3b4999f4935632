//! Injects the faults of a schedule, and measures how long writes pause.

use std::fs::File;
use std::io::Write as _;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use interlock_test_support::relay::Link;
use interlock_wire::v1::review_client::ReviewClient;
use interlock_wire::v1::{DegradedReason, Measure};
use rustix::process::Signal;
use tokio::time::{Instant, sleep};
use tonic::Code;

use super::deployment::{Deployment, NODES};
use super::probes::{apply, look_up};
use super::requests::Fresh;
use super::rolling::rolling_restart;
use super::schedule::{Fault, Planned};
use super::timestamped;
use crate::callers::is_degraded;
use crate::consortium::settled;
use crate::figures::Figure;
use crate::history::History;

/// Injects faults into a cluster.
pub struct Injector<'a> {
    /// The cluster.
    pub deployment: &'a Deployment,
    /// Where it counts, and notes violations.
    pub history: &'a History,
    /// Gets a line for each fault and pause, to be read beside the nodes' logs.
    pub log: File,
    /// The node that led most recently.
    pub leader: usize,
}

impl Injector<'_> {
    /// Injects a fault and ends it. The cluster may still be recovering afterwards.
    ///
    /// # Errors
    /// When a node exits by itself, or the cluster does not recover.
    pub async fn inject(&mut self, planned: Planned) -> anyhow::Result<()> {
        let deployment = self.deployment;
        if planned.awaits_recovery {
            self.leader = deployment.recovered().await?;
        } else {
            self.history.add(Figure::Overlapping, 1);
        }
        let victim = (self.leader + planned.victim) % NODES;
        let node = &deployment.nodes()[victim];
        ensure!(
            !node.has_ended()?,
            "{} exited:\n{}",
            node.name,
            node.log_end()
        );

        self.note(format!("{}: {planned:?}", node.name))?;
        self.history.add(figure(planned.fault), 1);
        match planned.fault {
            Fault::Kill | Fault::LoseStore => {
                deployment.kill(victim);
                self.endure(planned).await?;
                if planned.fault == Fault::LoseStore {
                    std::fs::remove_dir_all(node.home.join("disk/data"))?;
                }
                deployment.start_node(victim)?;
                if planned.fault == Fault::LoseStore {
                    self.leader = deployment.recovered().await?;
                }
            }
            Fault::Freeze => {
                deployment.signal(victim, Signal::STOP)?;
                self.endure(planned).await?;
                deployment.signal(victim, Signal::CONT)?;
            }
            Fault::CutDatabase | Fault::CutSiblings | Fault::Isolate => {
                self.set_links(planned.fault, victim, planned.link);
                self.endure(planned).await?;
                self.set_links(planned.fault, victim, Link::Open);
            }
            Fault::Stop => {
                if victim == self.leader {
                    self.hand_over(deployment.stop(victim)).await?;
                } else {
                    deployment.stop(victim).await?;
                }
                deployment.start_node(victim)?;
            }
            Fault::StepDown => self.hand_over(deployment.step_down(victim, "")).await?,
            Fault::RollingRestart => rolling_restart(deployment, self.history).await?,
            Fault::RestartDatabase | Fault::Failover => self.interrupt_database(planned).await?,
        }

        self.note("the fault has ended")
    }

    fn set_links(&self, fault: Fault, victim: usize, link: Link) {
        let sites = &self.deployment.sites;
        let site = &sites[victim];
        let relays: Vec<_> = match fault {
            Fault::CutDatabase => site.to_database.iter().collect(),
            Fault::CutSiblings => sites.iter().flat_map(|site| &site.from_siblings).collect(),
            _ => site
                .to_database
                .iter()
                .chain(&site.from_siblings)
                .chain(&site.from_proxy)
                .collect(),
        };
        for relay in relays {
            relay.set(link);
        }
    }

    /// Lets a fault of one node last as planned.
    async fn endure(&mut self, planned: Planned) -> anyhow::Result<()> {
        if planned.awaits_effect && planned.victim == 0 && planned.fault != Fault::CutSiblings {
            let (pause, successor) = self.deployment.pause_of_writes(self.leader).await?;
            self.paused(
                Figure::Takeovers,
                Figure::LongestTakeoverMs,
                pause,
                successor,
            )?;
        }
        sleep(planned.duration).await;
        Ok(())
    }

    async fn hand_over(
        &mut self,
        request: impl Future<Output = anyhow::Result<()>>,
    ) -> anyhow::Result<()> {
        let pause = self.deployment.pause_of_writes(self.leader);
        let ((), (pause, successor)) = tokio::try_join!(request, pause)?;
        self.paused(
            Figure::Handovers,
            Figure::LongestHandoverMs,
            pause,
            successor,
        )
    }

    fn paused(
        &mut self,
        count: Figure,
        longest: Figure,
        pause: Duration,
        successor: usize,
    ) -> anyhow::Result<()> {
        self.history.count(count, longest, pause);
        self.leader = successor;
        let name = &self.deployment.nodes()[successor].name;
        self.note(format!(
            "writes paused for {} ms, and {name} leads",
            pause.as_millis()
        ))
    }

    async fn interrupt_database(&mut self, planned: Planned) -> anyhow::Result<()> {
        let is_failover = planned.fault == Fault::Failover;
        if is_failover || planned.link == Link::Dropping {
            self.deployment.database().primary().kill();
        } else {
            self.deployment.database().primary().stop();
        }
        if planned.awaits_effect {
            self.check_outage().await?;
        }
        sleep(planned.duration).await;
        if is_failover {
            self.deployment.database().fail_over()?;
        } else {
            self.deployment.database().primary().restart()?;
        }
        self.note("the database is up")?;
        let begun = Instant::now();
        self.leader = self.deployment.recovered().await?;
        self.history.count(
            Figure::Recoveries,
            Figure::LongestRecoveryMs,
            begun.elapsed(),
        );
        Ok(())
    }

    /// Without the database, every node refuses writes, marks its answers as degraded, and has applicants reviewed.
    async fn check_outage(&self) -> anyhow::Result<()> {
        for node in self.deployment.nodes() {
            let name = &node.name;
            let write = ReviewClient::new(node.connect().await?)
                .r#override(Fresh::next().overriding())
                .await;
            let is_unavailable = write
                .as_ref()
                .is_err_and(|it| it.code() == Code::Unavailable);
            ensure!(
                is_unavailable,
                "{name} answers a write without the database: {write:?}"
            );
            settled(
                &format!("{name} says that it has no database"),
                async || {
                    let readiness = look_up(node).await?.freshness.and_then(|it| it.readiness);
                    let readiness = readiness.context("the answer has no readiness")?;
                    let says_so = readiness
                        .reasons()
                        .any(|it| it == DegradedReason::NoDatabase);
                    ensure!(says_so, "{readiness:?}");
                    Ok(())
                },
            )
            .await?;
            let answer = apply(node).await?;
            let is_reviewed = answer.apply() == Measure::Review && !answer.complete;
            ensure!(
                is_reviewed && is_degraded(answer.freshness.as_ref()),
                "{name} answers an application without the database: {answer:?}"
            );
        }
        Ok(())
    }

    fn note(&mut self, what: impl std::fmt::Display) -> anyhow::Result<()> {
        Ok(writeln!(self.log, "{}", timestamped(what))?)
    }
}

const fn figure(fault: Fault) -> Figure {
    match fault {
        Fault::Kill => Figure::Kills,
        Fault::Freeze => Figure::Freezes,
        Fault::CutDatabase => Figure::DatabaseCuts,
        Fault::CutSiblings => Figure::SiblingCuts,
        Fault::Isolate => Figure::Isolations,
        Fault::Stop | Fault::StepDown => Figure::PlannedStops,
        Fault::LoseStore => Figure::LostStores,
        Fault::RestartDatabase => Figure::DatabaseRestarts,
        Fault::RollingRestart => Figure::RollingRestarts,
        Fault::Failover => Figure::Failovers,
    }
}
