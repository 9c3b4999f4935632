//! Reading decisions, flags and customers.

use std::collections::BTreeSet;

use interlock_i18n::Language;
use interlock_record::Time;
use interlock_types::proof::MAX_BUNDLE_BYTES;
use interlock_wire::{timestamp, v1};

use crate::view::{
    ApplicationView, CustomerPage, ExplanationView, FlagPage, FlagView, LookupView, Notice,
};
use crate::{Borrower, Client, Error, Paged as _};

/// The page size when reading all customers.
const CUSTOMERS_PER_PAGE: u32 = 10_000;

impl Client {
    /// Looks up the measure to enforce for each subject and applicant.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn lookup(&self, request: v1::LookupRequest) -> Result<LookupView, Error> {
        self.call(&request).await.map(Into::into)
    }

    /// Looks up an applicant and records the application.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn check_application(
        &self,
        request: v1::CheckApplicationRequest,
    ) -> Result<ApplicationView, Error> {
        self.call(&request).await.map(Into::into)
    }

    /// Checks the borrower of a running, shared loan before a further drawdown. It counts as no application.
    ///
    /// # Errors
    /// When the node refuses or is unavailable. After `NO_SUCH_ENTRY`, check an application instead.
    pub async fn check_drawdown(
        &self,
        request: v1::CheckDrawdownRequest,
    ) -> Result<ApplicationView, Error> {
        self.call(&request).await.map(Into::into)
    }

    /// Explains a subject's decision at an instant, or now, with all of its flags.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn explain(
        &self,
        borrower: impl Into<Borrower>,
        at: Option<Time>,
    ) -> Result<ExplanationView, Error> {
        let (subject, borrower) = borrower.into().into_fields();
        let request = v1::ExplainRequest {
            subject,
            borrower,
            at: at.map(timestamp),
            ..Default::default()
        };
        self.explain_request(request).await
    }

    /// As [`Self::explain`], for a request that may have a purpose and a consent reference.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn explain_request(
        &self,
        request: v1::ExplainRequest,
    ) -> Result<ExplanationView, Error> {
        let mut response = self.call(&request).await?;
        if let Some(rest) = request.after(&response) {
            let mut pages = self.pages(rest);
            while let Some(page) = pages.next().await? {
                response.flags.extend(page.flags);
            }
        }
        Ok(response.into())
    }

    /// The notice for a borrower about the decision at an instant, or now.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn notice(
        &self,
        borrower: impl Into<Borrower>,
        language: Language,
        at: Option<Time>,
    ) -> Result<Notice, Error> {
        let (subject, borrower) = borrower.into().into_fields();
        let language = language.code().to_owned();
        let at = at.map(timestamp);
        let request = v1::GetNoticeRequest {
            subject,
            borrower,
            language,
            at,
            ..Default::default()
        };
        self.call(&request).await.map(Into::into)
    }

    /// Downloads the proof of a decision, without verifying it.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn export_decision(
        &self,
        request: v1::ExportDecisionRequest,
    ) -> Result<Vec<u8>, Error> {
        let mut chunks = self.call(&request).await?;
        let mut bytes = Vec::new();
        while let Some(message) = chunks
            .message()
            .await
            .map_err(|status| self.error(&status))?
        {
            bytes.extend(message.chunk);
            if bytes.len() > MAX_BUNDLE_BYTES {
                let what = "the node's file is larger than any bundle";
                return Err(Error::InvalidResponse(what.to_owned()));
            }
        }
        Ok(bytes)
    }

    /// Finds this member's flags by id, case or subject, across all pages.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn find_flags(&self, request: v1::GetFlagsRequest) -> Result<Vec<FlagView>, Error> {
        let mut pages = self.pages(request);
        let mut flags = Vec::new();
        while let Some(page) = pages.next().await? {
            flags.extend(page.flags.into_iter().map(FlagView::from));
        }
        Ok(flags)
    }

    /// Lists one page of this member's flags.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn list_flags(&self, request: v1::ListFlagsRequest) -> Result<FlagPage, Error> {
        self.full_page(request).await.map(Into::into)
    }

    /// Lists one page of this member's customers.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn list_customers(
        &self,
        request: v1::ListCustomersRequest,
    ) -> Result<CustomerPage, Error> {
        self.call(&request).await.map(Into::into)
    }

    /// The references of all of this member's customers.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn customer_references(&self) -> Result<BTreeSet<String>, Error> {
        let request = v1::ListCustomersRequest {
            page_size: CUSTOMERS_PER_PAGE,
            ..Default::default()
        };
        let mut pages = self.pages(request);
        let mut references = BTreeSet::new();
        while let Some(page) = pages.next().await? {
            references.extend(
                page.customers
                    .into_iter()
                    .map(|customer| customer.reference),
            );
        }
        Ok(references)
    }
}
