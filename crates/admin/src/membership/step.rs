//! The steps of joining, and what comes after each.

use std::fmt;
use std::path::PathBuf;

use serde::Serialize;

use super::files::NodeFiles;
use super::level::Level;

/// A step that was taken, and the next one.
#[derive(Debug, Serialize)]
#[serde(tag = "step", rename_all = "SCREAMING_SNAKE_CASE")]
pub enum Step {
    /// The members have to put the request into the charter.
    Requested {
        /// The member's id.
        member: String,
        /// The file to give to a member.
        request: PathBuf,
        /// See [`JoinRequest::fingerprint`](super::JoinRequest::fingerprint).
        fingerprint: String,
        /// The node's new directory.
        directory: PathBuf,
        /// Beside whom the member has to sign the charter that has it, as far as is known; none: it need not.
        signs_beside: Option<String>,
        /// Where the node's files are.
        #[serde(skip)]
        files: NodeFiles,
    },
    /// The charter names the member: its node can start.
    Joined {
        /// The member's id.
        member: String,
        /// The node's configuration.
        config: PathBuf,
        /// Whether this command has fetched what the node needs.
        #[serde(skip)]
        is_new: bool,
        /// Where the node's files are.
        #[serde(skip)]
        files: NodeFiles,
    },
    /// The node runs.
    Running {
        /// The member's id.
        member: String,
        /// What the node still lacks.
        level: Level,
    },
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Requested {
                member,
                request,
                fingerprint,
                directory,
                signs_beside,
                files,
            } => {
                let request_file = files.to_give(request);
                let request = request.display();
                let directory = directory.display();
                writeln!(
                    f,
                    "made {directory} with the keys of {member}, and the request {request}"
                )?;

                writeln!(f, "\nnext:")?;
                writeln!(
                    f,
                    "  give {request_file} to a member, and compare its fingerprint: {fingerprint}"
                )?;
                writeln!(
                    f,
                    "  the members put {member} into the charter (interlock charter propose --join)"
                )?;
                if let Some(others) = signs_beside {
                    writeln!(
                        f,
                        "  {member} has to sign that version too, unless there are more members by now than {others}:"
                    )?;
                    writeln!(f, "    {}", files.sign_command(member))?;
                }
                write!(f, "  then run: {}", files.join_command())
            }
            Self::Joined { member, files, .. } => {
                writeln!(
                    f,
                    "{member} is a member: the charter and the pepper are here"
                )?;
                let governance = files.governance();
                if governance.exists() {
                    writeln!(
                        f,
                        "move {} to a machine that runs no node: it signs charters for {member}",
                        governance.display()
                    )?;
                }

                writeln!(f, "\nnext:\n  {}", files.start_command())?;
                writeln!(
                    f,
                    "  {} --wait 10m    # until the node has caught up",
                    files.join_command()
                )?;
                write!(
                    f,
                    "  {}\n  {}",
                    files.token_command(),
                    files.doctor_command()
                )
            }
            Self::Running { member, level } => write!(f, "{member} {level}"),
        }
    }
}
