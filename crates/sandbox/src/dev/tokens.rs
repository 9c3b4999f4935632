//! The tokens that the sandbox prints. Each is created at the first start, and kept in a file.

use std::io::Write as _;

use interlock_admin::secret::create_private_file;
use interlock_console::Console;
use interlock_wire::v1::{self, Role};

use super::home::{Home, OWN_MEMBER};
use super::nodes::connect;
use super::report::Person;

/// Two people, so that one can approve the other's changes.
const PEOPLE: [&str; 2] = ["li.na", "wang.fang"];
const BACKEND_ROLES: &[Role] = &[Role::Lookup, Role::Apply, Role::Flag, Role::Watch];

/// The tokens of the developer's node.
pub(super) struct Tokens {
    pub backend: String,
    pub people: Vec<Person>,
}

impl Tokens {
    /// Reads the tokens of an earlier start, or creates them.
    ///
    /// # Errors
    /// When the node refuses a token, or its file cannot be used.
    pub(super) async fn of(home: &Home, console: &Console) -> anyhow::Result<Self> {
        let all_roles: Vec<Role> = (1..)
            .map_while(|number| Role::try_from(number).ok())
            .collect();
        let backend = v1::CreateTokenRequest {
            backend: true,
            ..request("backend", BACKEND_ROLES)
        };
        // Without a counter, the file `token` holds an unmarked token, which cannot write.
        let file = if home.has_counter {
            "token"
        } else {
            "backend.token"
        };
        let backend = read_or_create(home, file, &backend).await?;
        let mut people = Vec::new();
        for name in PEOPLE {
            let person = v1::CreateTokenRequest {
                person: name.to_owned(),
                ..request(name, &all_roles)
            };
            let token = read_or_create(home, &format!("{name}.token"), &person).await?;
            people.push(Person {
                name,
                console: console.sign_in_link(&token),
                token,
            });
        }
        Ok(Self { backend, people })
    }
}

fn request(name: &str, roles: &[Role]) -> v1::CreateTokenRequest {
    let roles = roles.iter().copied().map(i32::from).collect();
    v1::CreateTokenRequest {
        name: name.to_owned(),
        roles,
        ..Default::default()
    }
}

async fn read_or_create(
    home: &Home,
    file: &str,
    request: &v1::CreateTokenRequest,
) -> anyhow::Result<String> {
    let path = home.path(file);
    if path.exists() {
        return Ok(interlock_files::read_to_string(&path)?.trim().to_owned());
    }
    let node = connect(home, OWN_MEMBER).await?;
    // The sandbox may have been killed between creating this token and saving it.
    let _ = node
        .call(&v1::RevokeTokenRequest {
            name: request.name.clone(),
        })
        .await;
    let text = node.call(request).await?.text;
    writeln!(create_private_file(&path)?, "{text}")?;
    Ok(text)
}
