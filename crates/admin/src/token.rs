//! What an API token says about its holder.

use interlock_wire::v1;

/// Whether a person could request or approve a change with this token.
pub fn is_for_staff(token: &v1::Token) -> bool {
    !token.backend && (!token.person.is_empty() || token.roles().any(|it| it == v1::Role::Review))
}
