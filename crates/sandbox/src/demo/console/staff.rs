//! The people who can sign in, and their tokens.

use interlock_i18n::{Message, msg};
use interlock_wire::v1::{self, Role};

use crate::demo::consortium::Members;

const ALL_STAFF_ROLES: &[Role] = &[
    Role::Lookup,
    Role::Watch,
    Role::Flag,
    Role::Dispute,
    Role::Review,
    Role::Govern,
    Role::Operate,
    Role::Apply,
];

/// A member of staff.
pub(super) struct Account {
    pub name: &'static str,
    pub lender: usize,
    pub about: Message,
    pub token: String,
}

/// All accounts.
pub(super) struct Staff {
    pub reviewer: Account,
    /// Has taken the manual actions of the past, so that `reviewer` can approve those that wait.
    pub colleague: Account,
    pub clerk: Account,
    /// Works at the second lender.
    pub outsider: Account,
}

impl Staff {
    pub(super) async fn create(members: &Members) -> anyhow::Result<Self> {
        let create = async |name: &'static str, lender: usize, roles: &[Role], about| {
            let request = v1::CreateTokenRequest {
                name: name.to_owned(),
                person: name.to_owned(),
                roles: roles.iter().copied().map(i32::from).collect(),
                ..Default::default()
            };
            let token = members.clients[lender].call(&request).await?.text;
            anyhow::Ok(Account {
                name,
                lender,
                about,
                token,
            })
        };
        let all = ALL_STAFF_ROLES;
        Ok(Self {
            reviewer: create("li.na", 0, all, msg!(demo_staff_reviewer)).await?,
            colleague: create("wang.lei", 0, all, msg!(demo_staff_colleague)).await?,
            clerk: create("chen.jing", 0, &[Role::Lookup], msg!(demo_staff_clerk)).await?,
            outsider: create("zhao.min", 1, all, msg!(demo_staff_outsider)).await?,
        })
    }

    pub(super) const fn accounts(&self) -> [&Account; 4] {
        [&self.reviewer, &self.colleague, &self.clerk, &self.outsider]
    }
}
