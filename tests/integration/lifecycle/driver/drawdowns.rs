//! Drawdown checks follow each operation. They change nothing in the model, so all other views must ignore them.

use interlock_wire::v1;
use interlock_wire::v1::activities_client::ActivitiesClient;

use super::Driver;
use crate::lifecycle::cast::{Lender, Person};
use crate::lifecycle::model::Sharing;
use crate::lifecycle::violation::Check;
use crate::support::hostile::reason;

impl Driver<'_> {
    /// Names the operation's loan, whoever has borrowed it, or else one that runs.
    pub(super) async fn check_drawdowns(
        &self,
        lender: Lender,
        person: Person,
    ) -> tonic::Result<()> {
        if self.model.split.contains(&person) {
            return Ok(());
        }
        let Some(drawable) = self.model.drawable(lender, person) else {
            return Ok(());
        };
        let named = self.op.loan().filter(|it| it.0 == lender);
        let Some(loan) = named.or(drawable.first().copied()) else {
            return Ok(());
        };
        let request = v1::CheckDrawdownRequest {
            applicant: Some(self.applicant(lender, person)),
            loan: loan.number(),
            partial: true,
            purpose: "drawdown".to_owned(),
            consent: "K-1".to_owned(),
            ..Default::default()
        };
        let mut client = ActivitiesClient::new(self.channel(lender));
        let answer = Box::pin(client.check_drawdown(request)).await;
        let what = format!("a drawdown check of {person:?} with {loan:?}");
        let refusal = match self.model.sharing {
            Sharing::CounterDown => Some("COUNTER_UNAVAILABLE"),
            Sharing::Counter if !drawable.contains(&loan) => Some("NO_SUCH_ENTRY"),
            Sharing::Counter | Sharing::FlagsOnly => None,
        };
        self.compare(
            Check::Answer,
            &what,
            &answer.as_ref().err().map(reason).as_deref(),
            &refusal,
        );
        if refusal.is_none() {
            self.check_answer(&what, lender, person, answer?.get_ref());
        }
        Ok(())
    }
}
