//! Calls that only turn their response into a view.

use interlock_wire::v1;

use crate::view::{
    ApplicationView, ApprovalPage, CustomerPage, DisputePage, FlagPage, HeldPage, LocalPage,
    LookupView, QueuePage,
};
use crate::{Client, Error};

/// Each row ends with the method that sends its request.
macro_rules! reads {
    ($($(#[$doc:meta])* $method:ident($request:ident) -> $view:ident by $send:ident;)+) => {
        impl Client {$(
            $(#[$doc])*
            ///
            /// # Errors
            /// When the node refuses or is unavailable.
            pub async fn $method(&self, request: v1::$request) -> Result<$view, Error> {
                self.$send(&request).await.map(Into::into)
            }
        )+}
    };
}

reads! {
    /// Looks up the measure to enforce for each subject and applicant.
    lookup(LookupRequest) -> LookupView by call;
    /// Looks up an applicant and records the application.
    check_application(CheckApplicationRequest) -> ApplicationView by call;
    /// Checks the borrower of a running, shared loan before a further drawdown. It counts as no application.
    /// After `NO_SUCH_ENTRY`, check an application instead.
    check_drawdown(CheckDrawdownRequest) -> ApplicationView by call;
    /// Lists one page of this member's flags.
    list_flags(ListFlagsRequest) -> FlagPage by full_page;
    /// Lists one page of this member's customers.
    list_customers(ListCustomersRequest) -> CustomerPage by call;
    /// Lists one page of the records that the breaker holds.
    list_held(ListHeldRequest) -> HeldPage by call;
    /// Lists one page of the measures that await approval. Only the last page can be empty.
    list_queue(ListQueueRequest) -> QueuePage by full_page;
    /// Lists one page of the manual actions that wait for a second person.
    list_approvals(ListApprovalsRequest) -> ApprovalPage by call;
    /// Lists one page of the manual actions in force.
    list_local(ListLocalRequest) -> LocalPage by full_page;
    /// Lists one page of the open disputes. Only the last page can be empty.
    list_disputes(ListDisputesRequest) -> DisputePage by full_page;
}
