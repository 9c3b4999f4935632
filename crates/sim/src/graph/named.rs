//! A graph whose nodes have names, as files have them.

use std::collections::HashMap;

use interlock_record::saturating_u32;

use super::{Direction, Graph, GraphError, check_size};

/// A graph whose nodes have names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NamedGraph {
    /// The graph.
    pub graph: Graph,
    /// The name of each node.
    pub names: Vec<String>,
}

/// A graph that is being read.
#[derive(Debug, Default)]
pub(super) struct Draft {
    numbers: HashMap<String, u32>,
    names: Vec<String>,
    edges: Vec<(u32, u32)>,
}

impl Draft {
    /// The number of a node; nodes are numbered as they come.
    pub(super) fn node(&mut self, name: &str) -> Result<u32, GraphError> {
        if let Some(number) = self.known(name) {
            return Ok(number);
        }
        check_size(self.names.len() as u64 + 1, 0)?;
        let number = saturating_u32(self.names.len());
        self.numbers.insert(name.to_owned(), number);
        self.names.push(name.to_owned());
        Ok(number)
    }

    /// The number of a node that is there already.
    pub(super) fn known(&self, name: &str) -> Option<u32> {
        self.numbers.get(name).copied()
    }

    pub(super) fn edge(&mut self, from: &str, to: &str) -> Result<(), GraphError> {
        let edge = (self.node(from)?, self.node(to)?);
        check_size(0, self.edges.len() as u64 + 1)?;
        self.edges.push(edge);
        Ok(())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.names.is_empty()
    }

    pub(super) fn finish(self, direction: Direction) -> Result<NamedGraph, GraphError> {
        let nodes = saturating_u32(self.names.len());
        let graph = Graph::new(nodes, self.edges, direction)?;
        Ok(NamedGraph {
            graph,
            names: self.names,
        })
    }
}
