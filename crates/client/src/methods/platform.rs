//! Explanations, notices, proofs and flags.

use interlock_i18n::Language;
use interlock_record::Time;
use interlock_types::proof::MAX_BUNDLE_BYTES;
use interlock_wire::{timestamp, v1};

use crate::view::{ExplanationView, FlagView, Notice, views};
use crate::{Borrower, Client, Error, Paged as _};

impl Client {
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
            response
                .flags
                .extend(self.all(rest, |page| page.flags).await?);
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

        let request = v1::GetNoticeRequest {
            subject,
            borrower,
            language: language.code().to_owned(),
            at: at.map(timestamp),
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
        self.all(request, |page| page.flags).await.map(views)
    }
}
