//! Callers of the JSON API, each with an HTTP/1.1 connection of its own.

use hyper::Request;
use interlock_torture::consent::{CONSENT, PURPOSE};

use crate::harness::borrowers::{Applicants, MEASURE, check_answer};
use crate::harness::callers::Caller;
use crate::harness::http::HttpClient;

/// Health checks.
pub(super) struct JsonEmptyCalls(pub HttpClient);

impl Caller for JsonEmptyCalls {
    async fn call(&mut self) -> anyhow::Result<u64> {
        self.0
            .json(
                Request::post("/grpc.health.v1.Health/Check"),
                "{}".to_owned(),
            )
            .await?;
        Ok(1)
    }
}

pub(super) struct JsonLookups {
    client: HttpClient,
    applicants: Applicants,
    /// What the answer for a flagged borrower contains.
    flagged: String,
}

impl JsonLookups {
    pub(super) fn new(client: HttpClient, applicants: Applicants) -> Self {
        Self {
            client,
            applicants,
            flagged: format!(r#""apply":"{}""#, MEASURE.as_str_name()),
        }
    }
}

impl Caller for JsonLookups {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let borrower = self.applicants.pick();
        let body = format!(
            r#"{{"subjects":[{{"identifier":{{"idType":"ID_TYPE_ID_NUMBER","value":"{}"}}}}],"purpose":"{PURPOSE}","consent":"{CONSENT}"}}"#,
            borrower.id_number()
        );
        let answer = self
            .client
            .json(Request::post("/interlock.v1.Platform/Lookup"), body)
            .await?;
        check_answer(borrower.is_flagged(), answer.contains(&self.flagged))?;
        Ok(1)
    }
}
