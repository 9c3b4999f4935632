//! Reads a long list page by page.

use interlock_record::saturating_u32;
use interlock_wire::v1;

use crate::{Client, Error, Rpc};

const SMALLEST_DEFAULT_PAGE: u32 = 50;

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

    /// The `items` of all pages of a list.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn all<Q: Paged, T>(
        &self,
        request: Q,
        items: fn(Q::Response) -> Vec<T>,
    ) -> Result<Vec<T>, Error> {
        let mut all = Vec::new();
        let mut pages = self.pages(request);
        while let Some(page) = pages.next().await? {
            all.extend(items(page));
        }
        Ok(all)
    }
}

/// A list whose pages may be short or empty, because the node reads only so many rows for each.
pub(crate) trait Sparse: Paged {
    fn limit(&mut self) -> &mut u32;
    fn count(page: &Self::Response) -> usize;
    /// Puts the items of `earlier` before those of `page`.
    fn prepend(page: &mut Self::Response, earlier: Self::Response);
}

impl Client {
    /// One page, which is short only if the list ends with it.
    pub(crate) async fn full_page<Q: Sparse>(&self, request: &Q) -> Result<Q::Response, Error> {
        let wanted = match *request.clone().limit() {
            0 => SMALLEST_DEFAULT_PAGE,
            limit => limit,
        };
        let mut page = self.call(request).await?;
        while let Some(mut next) = request.after(&page) {
            let count = saturating_u32(Q::count(&page));
            if count >= wanted {
                break;
            }
            *next.limit() = wanted - count;
            let earlier = std::mem::replace(&mut page, self.call(&next).await?);
            Q::prepend(&mut page, earlier);
        }
        Ok(page)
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
                (!page.$next.is_empty()).then(|| {
                    let mut next = self.clone();
                    next.$token.clone_from(&page.$next);
                    next
                })
            }
        }
    )+};
}

paged!(page_token = next_page_token: GetFlagsRequest, ListFlagsRequest, ListCustomersRequest, ListHeldRequest, ListActivityRequest);
paged!(page = next_page: ListApprovalsRequest, ListImportsRequest, ListQueueRequest, ListLocalRequest, ListDisputesRequest);

macro_rules! sparse {
    ($($request:ident.$items:ident),+) => {$(
        impl Sparse for v1::$request {
            fn limit(&mut self) -> &mut u32 {
                &mut self.limit
            }

            fn count(page: &Self::Response) -> usize {
                page.$items.len()
            }

            fn prepend(page: &mut Self::Response, earlier: Self::Response) {
                page.$items.splice(..0, earlier.$items);
            }
        }
    )+};
}

sparse!(
    ListQueueRequest.items,
    ListLocalRequest.subjects,
    ListDisputesRequest.disputes,
    ListFlagsRequest.flags
);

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
