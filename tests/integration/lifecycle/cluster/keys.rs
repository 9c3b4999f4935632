//! Moving a node to a new feed key.

use interlock_wire::v1::Severity;
use serde_json::Value;
use tonic::Status;

use super::{Cluster, Lender, QUOTA, QUOTA_WINDOW, timestamp};
use crate::eventually;
use crate::support::calls::{flag, raising, tag};
use crate::support::hostile::reason;

impl Cluster<'_> {
    /// The lines of a node's configuration that a rotation changes.
    pub(super) fn key_settings(&self, lender: Lender) -> String {
        let path = self.nodes[lender as usize].path("node.toml");
        if !path.exists() || self.siblings_of(lender).is_some() {
            return "charter = '../charter.toml'\nfeed = 1\nfeed_key = 'feed.key'\n".to_owned();
        }
        let keys = ["charter =", "feed =", "feed_key =", "last_signed ="];
        let text = std::fs::read_to_string(path).expect("the configuration is readable");
        text.split_inclusive('\n')
            .filter(|it| keys.iter().any(|key| it.starts_with(key)))
            .collect()
    }

    pub(in super::super) async fn rotate_key(&mut self, lender: Lender) -> tonic::Result<()> {
        let has_begun = self.is_rotating(lender);
        let step = self.rotation_step(lender).await?;
        if has_begun {
            self.adopt(step["file"].as_str().expect("a draft awaits signatures"))
                .await;
            if self.rotation_step(lender).await?["step"] == "RESTART" {
                self.restart(&[lender], 1).await;
                self.rotation_step(lender).await?;
            }
        }
        Ok(())
    }

    fn is_rotating(&self, lender: Lender) -> bool {
        self.nodes[lender as usize]
            .path("key-rotation.toml")
            .exists()
    }

    async fn rotation_step(&self, lender: Lender) -> tonic::Result<Value> {
        let (name, from) = (lender.name(), timestamp(self.now + 1));
        let command = format!("key rotate --config {name}/node.toml --effective-from {from}");
        eventually("the rotation can continue", async || {
            match self.cli(lender, &command) {
                Ok(step) if step["step"] == "WAIT" => Err(step.to_string()),
                step => Ok(step),
            }
        })
        .await
    }

    /// During a rotation, this advances the rotation instead.
    pub(in super::super) async fn retire_feed(&mut self, lender: Lender) -> tonic::Result<()> {
        if self.is_rotating(lender) {
            return self.rotate_key(lender).await;
        }
        let (name, old) = (lender.name(), self.status(lender).await?.feed);
        let new = old + 1;
        let key = self.operate(&format!("key generate --out {name}/new.{new}"));
        let quota = format!("quota={QUOTA}/{QUOTA_WINDOW}s");
        self.amend(&format!(
            "--retire {name}/{old} --add-feed {name}/{new}={key},{quota}"
        ))
        .await;
        let node = &self.nodes[lender as usize];
        match node
            .platform()
            .await
            .raise_flags(raising(flag(tag(1), Severity::High)))
            .await
        {
            Err(status) if reason(&status) == "NOT_SIGNING" => {}
            other => {
                return Err(Status::unknown(format!(
                    "a retired node answered {other:?}"
                )));
            }
        }
        let settings = format!(
            "charter = '../charter.toml'\nfeed = {new}\nfeed_key = 'new.{new}/feed.key'\nlast_signed = 'last-signed'\n"
        );
        self.write(&format!("{name}/node.toml"), settings);
        self.restart(&[lender], 1).await;
        Ok(())
    }
}
