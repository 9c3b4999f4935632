//! The input from which evidence is assembled.

use interlock_record::{Position, Statement, StatementId};

/// A decoded statement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PositionedStatement {
    /// Its position among all statements.
    pub position: Position,
    /// Its id.
    pub id: StatementId,
    /// Its content.
    pub statement: Statement,
    /// Whether the breaker holds its record.
    pub held: bool,
}
