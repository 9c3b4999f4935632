//! Restarts with other settings change no stored state, and nor does an import that is refused.

use interlock_wire::v1;
use interlock_wire::v1::imports_client::ImportsClient;
use interlock_wire::v1::loans_client::LoansClient;

use super::books::time;
use super::loans::status_fields;
use super::writes::cause;
use super::{Answer, Check, Driver, Lender, Loan, Op, PEOPLE, Spelling};
use crate::lifecycle::cluster::{RENEW_ALWAYS, timestamp};
use crate::lifecycle::model::RENEW_EVERY;

impl Driver<'_> {
    /// Restarts a node with the settings that it has in the model.
    pub(super) async fn change_settings(&mut self, lender: Lender) -> tonic::Result<()> {
        let renewal = if self.model.renewing.contains(&lender) {
            &format!("loans.renew_every = '{RENEW_EVERY}s'\n")
        } else {
            RENEW_ALWAYS
        };
        let four_eyes = self.model.has_four_eyes(lender) || self.op == Op::ActAlone(lender);
        let settings = format!("{renewal}local.strict_four_eyes = {four_eyes}\n");
        let before = self.states(&loans_of(lender)).await?;
        self.cluster.restart_with(lender, settings).await;
        if self.op == Op::RenewAlways(lender) {
            self.check_packed_states(lender).await?;
        }
        let after = self.states(&loans_of(lender)).await?;
        self.compare(
            Check::Loans,
            format!("the loan states at {lender:?}"),
            &after,
            &before,
        );
        Ok(())
    }

    /// Repeated reports are stored packed, and must read back one by one.
    async fn check_packed_states(&mut self, lender: Lender) -> tonic::Result<()> {
        // The scan of loans runs when the clock ticks, and must change no state.
        self.cluster.settle(self.model.now + 1).await?;
        let Some((loan, run)) = self.before.packed_run(lender) else {
            return Ok(());
        };
        let states = self.states(&[loan]).await?.into_iter().flat_map(|it| it.1);
        let got = states.map(|it| (time(it.as_of), (it.status(), it.days_overdue)));
        let got: Vec<_> = got.filter(|it| it.0 >= run[0].as_of).collect();
        let expected = run.map(|it| (it.as_of, status_fields(it.status))).to_vec();
        self.compare(
            Check::Loans,
            format!("the packed states of {loan:?}"),
            &got,
            &expected,
        );
        Ok(())
    }

    pub(super) async fn import_guessed(&self, lender: Lender) -> tonic::Result<Answer> {
        let loans = loans_of(lender);
        let row = |loan: &Loan| {
            let borrower = self.model.borrower(*loan).documents(Spelling::Canonical)[0].1;
            let status = if self.model.account(*loan).flag.is_some() {
                "结清"
            } else {
                "核销"
            };
            format!("{},{borrower},{status}", loan.number())
        };
        let rows = loans.iter().map(row).collect::<Vec<_>>().join("\n");
        self.cluster
            .write("guessed.csv", format!("借据号,身份证号,贷款状态\n{rows}\n"));
        let stored = async || {
            tonic::Result::<_>::Ok((
                self.states(&loans).await?,
                self.cluster.cli(lender, "imports list")?,
            ))
        };
        let (before, as_of) = (stored().await?, timestamp(self.model.now));
        let command =
            format!("loan import guessed.csv --as-of {as_of} --applied-measure LOCK --yes");
        let answer = match self.cluster.cli(lender, &command) {
            Err(status) if status.message().contains("--confirm-map") => Answer::Refused,
            result => result.map(|_| Answer::Done)?,
        };
        self.check_start_is_refused(lender).await;
        self.compare(
            Check::Loans,
            "the loan states and imports",
            &stored().await?,
            &before,
        );
        Ok(answer)
    }

    /// The command stops by itself, but that of 0.6.0 relies on the node. The call has no preview.
    async fn check_start_is_refused(&self, lender: Lender) {
        let file = Some(v1::ImportFile {
            kind: v1::ImportKind::Loans.into(),
            name: "guessed.csv".to_owned(),
            digest: vec![1; 32],
            items: 1,
            changes: 1,
            ..Default::default()
        });
        let request = v1::StartImportRequest {
            file,
            items_root: vec![1; 32],
            ..Default::default()
        };
        let started = ImportsClient::new(self.cluster.channel(lender))
            .start_import(request)
            .await;
        let got = started.err().as_ref().map(cause);
        self.compare(
            Check::Answer,
            "the refusal",
            &got.as_deref(),
            &Some("IMPORT_REFUSED"),
        );
    }

    /// The number and all states of each of one lender's loans that its node knows.
    async fn states(&self, loans: &[Loan]) -> tonic::Result<Vec<(String, Vec<v1::LoanState>)>> {
        let request = v1::GetLoansRequest {
            loans: loans.iter().map(|it| it.number()).collect(),
        };
        let response = LoansClient::new(self.channel(loans[0].0))
            .get_loans(request)
            .await?;
        Ok(response
            .into_inner()
            .loans
            .into_iter()
            .map(|it| (it.loan, it.history))
            .collect())
    }
}

/// Every loan that a lender can have.
fn loans_of(lender: Lender) -> Vec<Loan> {
    PEOPLE
        .map(|person| [1, 2, 3].map(|number| Loan(lender, person, number)))
        .concat()
}
