//! A refused report is listed among what leaves a lender unprotected, and so are the refused rows of its latest list.

use interlock_wire::v1;
use interlock_wire::v1::imports_client::ImportsClient;
use interlock_wire::v1::operator_client::OperatorClient;

use super::{Check, Driver, Lender};

impl Driver<'_> {
    pub(super) async fn check_warns_of_refusal(&self, lender: Lender) -> tonic::Result<()> {
        let reports = self.listed_refusals(lender).await?;
        let what = format!("whether {lender:?} is warned of the refusal");
        self.compare(Check::UnreportedArrears, what, &(reports > 0), &true);

        // The second list replaces the first.
        for rows in [2, 0] {
            let request = v1::NoteRefusedRowsRequest {
                rows,
                ..Default::default()
            };
            let mut imports = ImportsClient::new(self.channel(lender));
            imports.note_refused_rows(request).await?;

            let listed = self.listed_refusals(lender).await?;
            let what = format!("the refusals at {lender:?} after a list with {rows} refused rows");
            self.compare(Check::UnreportedArrears, what, &listed, &(reports + rows));
        }
        Ok(())
    }

    async fn listed_refusals(&self, lender: Lender) -> tonic::Result<u64> {
        let mut operator = OperatorClient::new(self.channel(lender));
        let list = operator.get_protection(v1::GetProtectionRequest {}).await?;
        let mut conditions = list.into_inner().conditions.into_iter();
        let refusals = conditions.find(|it| it.code == "REFUSED_REPORTS");
        Ok(refusals.map_or(0, |it| it.count))
    }
}
