//! Who can own a dispute or a request. A person has one name, however many credentials they hold.

use std::collections::{BTreeMap, BTreeSet};

use interlock_node::access::{Caller, SSO_PREFIX};
use interlock_record::Time;
use interlock_wire::v1::{self, Role};

use crate::CaseworkService;
use crate::responses::instant;

/// The most entries of [`SsoUsers`]. Further people are not offered as owners.
const MAX_SSO_USERS: usize = 10_000;

/// When each user of single sign-on was last seen with a role. The node has no list of these people.
#[derive(Debug, Default)]
pub(super) struct SsoUsers(BTreeMap<(Role, String), Time>);

impl SsoUsers {
    /// Takes the next entry of the audit log.
    pub(super) fn add(&mut self, entry: &v1::AuditEntry) {
        let is_by_user = entry.by.starts_with(SSO_PREFIX);
        let (role, name) = match (&entry.assignment, entry.act.as_str()) {
            (Some(it), _) if it.single_sign_on => (deciding_role(&it.approvals), &it.owner),
            (_, "DISPUTE" | "RESOLVE") if is_by_user => (Role::Dispute, &entry.person),
            (_, "APPROVAL_GRANTED") if is_by_user => (Role::Review, &entry.person),
            _ => return,
        };
        if let Some(at) = instant(entry.at) {
            self.insert(role, name, at);
        }
    }

    /// Notes the caller's current roles.
    pub(super) fn add_caller(&mut self, caller: &Caller, now: Time) {
        let is_user = caller.name().is_some_and(|it| it.starts_with(SSO_PREFIX));
        if is_user && let Some(name) = caller.person() {
            for role in [Role::Dispute, Role::Review] {
                self.0.remove(&(role, name.to_owned()));
                if caller.has_any(&[role]) {
                    self.insert(role, name, now);
                }
            }
        }
    }

    pub(super) fn forget_before(&mut self, start: Time) {
        self.0.retain(|_, seen| *seen >= start);
    }

    pub(super) fn with(&self, role: Role) -> BTreeSet<String> {
        let users = self.0.keys().filter(|(held, _)| *held == role);
        users.map(|(_, name)| name.clone()).collect()
    }

    fn insert(&mut self, role: Role, name: &str, at: Time) {
        let key = (role, name.to_owned());
        if self.0.len() < MAX_SSO_USERS || self.0.contains_key(&key) {
            self.0.insert(key, at);
        }
    }
}

impl CaseworkService {
    /// The names of those who have a role.
    pub(super) fn colleagues(&self, role: Role, sso_users: &SsoUsers) -> BTreeSet<String> {
        let mut names = sso_users.with(role);
        for token in self.tokens.list() {
            let expires_at = instant(token.expires_at);
            let is_valid = expires_at.is_none_or(|at| self.now() < at);
            // Under four eyes, an unmarked token can decide nothing.
            let is_staff = !token.person.is_empty() || !(token.backend || self.settings.four_eyes);
            if is_valid && is_staff && token.roles().any(|it| it == role) {
                names.insert(name_of(&token).to_owned());
            }
        }
        names
    }
}

/// The role that decides these requests, or disputes if there are none.
pub(super) const fn deciding_role(approvals: &[u64]) -> Role {
    if approvals.is_empty() {
        Role::Dispute
    } else {
        Role::Review
    }
}

/// Empty without a token.
pub(super) fn caller_name(caller: &Caller) -> &str {
    caller.token().map_or("", |token| name_of(&token.shown))
}

/// The name of an entry's author, without the unverified part of `by`.
pub(super) fn author(entry: &v1::AuditEntry) -> &str {
    match entry.person.as_str() {
        "" => entry.by.split(": ").next().unwrap_or_default(),
        person => person,
    }
}

fn name_of(token: &v1::Token) -> &str {
    match token.person.as_str() {
        "" => &token.name,
        person => person,
    }
}
