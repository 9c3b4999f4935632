//! Reads a long list page by page.

use interlock_wire::v1;

use crate::{Client, Error, Rpc};

/// A request whose response comes in pages.
pub trait Paged: Rpc {
    /// The request for the page after `page`, unless that was the last.
    fn after(&self, page: &Self::Response) -> Option<Self>;
}

/// The remaining pages of a list; see [`Client::pages`].
#[derive(Debug)]
pub struct Pages<Q> {
    client: Client,
    request: Option<Q>,
}

impl Client {
    /// The pages of a list, starting with the one that `request` asks for.
    pub fn pages<Q: Paged>(&self, request: Q) -> Pages<Q> {
        Pages {
            client: self.clone(),
            request: Some(request),
        }
    }
}

impl<Q: Paged> Pages<Q> {
    /// The next page, or `None` after the last. After an error it requests the same page again.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn next(&mut self) -> Result<Option<Q::Response>, Error> {
        let Some(request) = &self.request else {
            return Ok(None);
        };
        let page = self.client.call(request).await?;
        self.request = request.after(&page);
        Ok(Some(page))
    }
}

macro_rules! paged {
    ($token:ident = $next:ident: $($request:ident),+) => {$(
        impl Paged for v1::$request {
            fn after(&self, page: &Self::Response) -> Option<Self> {
                (!page.$next.is_empty()).then(|| Self { $token: page.$next.clone(), ..self.clone() })
            }
        }
    )+};
}

paged!(page_token = next_page_token: GetFlagsRequest, ListFlagsRequest, ListCustomersRequest, ListHeldRequest);
paged!(page = next_page: ListApprovalsRequest, ListImportsRequest, ListQueueRequest, ListLocalRequest, ListDisputesRequest);

impl Paged for v1::ListActivityRequest {
    fn after(&self, page: &v1::ListActivityResponse) -> Option<Self> {
        let page_token = page.next_page_token.clone();
        (!page_token.is_empty()).then_some(Self { page_token })
    }
}

impl Paged for v1::ExplainRequest {
    /// Pins the instant, so that all pages describe the same decision.
    fn after(&self, page: &v1::ExplainResponse) -> Option<Self> {
        let page_token = page.next_page_token.clone();
        (!page_token.is_empty()).then(|| Self {
            page_token,
            at: page.at,
            ..self.clone()
        })
    }
}
