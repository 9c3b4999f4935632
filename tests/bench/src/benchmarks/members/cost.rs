//! A node's CPU time and memory while the whole consortium raises one flag a second.

use std::time::{Duration, Instant};

use interlock_torture::node::Node;
use tokio::time::{interval, sleep};

use super::mesh;
use crate::harness::borrowers::Borrower;
use crate::harness::cpu::{Processes, resident_bytes};
use crate::harness::own_node::process_id;
use crate::harness::samples::Row;

const FLAGS: usize = 20;
/// Lets the work of connecting end.
const WARM_UP: Duration = Duration::from_secs(3);

/// The means over all nodes.
pub(super) struct Cost {
    members: usize,
    cpu_ms_per_second: f64,
    memory_mib: f64,
}

impl Cost {
    pub(super) async fn measure(nodes: &[Node]) -> anyhow::Result<Self> {
        let ids: Vec<u32> = nodes.iter().map(process_id).collect::<Result<_, _>>()?;
        let processes = Processes::These(ids.clone());
        sleep(WARM_UP).await;
        let mut seconds = interval(Duration::from_secs(1));
        seconds.tick().await;
        let before = processes.cpu_time()?;
        let begun = Instant::now();
        for node in nodes.iter().cycle().take(FLAGS) {
            mesh::raise(node, Borrower::next().flag()).await?;
            seconds.tick().await;
        }
        let cores = processes
            .cpu_time()?
            .saturating_sub(before)
            .div_duration_f64(begun.elapsed());
        let memory = ids
            .into_iter()
            .map(resident_bytes)
            .sum::<anyhow::Result<u64>>()?;
        mesh::have_records(nodes, FLAGS as u64).await?;
        let members = nodes.len();
        Ok(Self {
            members,
            cpu_ms_per_second: cores * 1_000.0 / members as f64,
            memory_mib: memory as f64 / 1_048_576.0 / members as f64,
        })
    }

    pub(super) fn rows(&self, floor: &Self) -> anyhow::Result<[Row; 3]> {
        let sizes = format!("{} members beside {}", self.members, floor.members);
        let cores = std::thread::available_parallelism()?.get() as f64;
        // Near 100%, the machine limits the CPU time, and the ratio is too low.
        let percent = self.cpu_ms_per_second * self.members as f64 / cores / 10.0;
        Ok([
            Row::of(
                format!("a node's CPU, {sizes}"),
                self.cpu_ms_per_second,
                "ms/s",
            )
            .over(floor.cpu_ms_per_second)
            .aim("<= 3"),
            Row::of("  all nodes' share of this machine", percent, "%"),
            Row::of(format!("a node's memory, {sizes}"), self.memory_mib, "MiB")
                .over(floor.memory_mib)
                .aim("<= 1.5"),
        ])
    }
}
