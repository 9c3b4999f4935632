//! What an API token says about its holder.

use interlock_wire::v1;

/// Whether a person could request or approve a change with this token.
pub fn is_for_staff(token: &v1::Token) -> bool {
    !token.backend && (!token.person.is_empty() || token.roles().any(|it| it == v1::Role::Review))
}

/// The token's roles, as `token create --role` takes them.
pub fn role_names(token: &v1::Token) -> Vec<String> {
    let name = |role: v1::Role| {
        role.as_str_name()
            .trim_start_matches("ROLE_")
            .to_lowercase()
    };
    token.roles().map(name).collect()
}
