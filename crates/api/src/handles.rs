//! Builds the gRPC services from the shared parts of a running node.

use std::sync::Arc;

use interlock_node::access::Access;
use interlock_node::config::LoansConfig;
use interlock_node::counter::CounterState;
use interlock_node::custody::salts::Salts;
use interlock_node::peers::Links;
use interlock_node::readiness::disk_space::DiskWatch;
use interlock_node::writer::{WriterHandle, WriterSide, WriterView};
use interlock_record::Time;
use interlock_store::ContentKeys;
use interlock_wire::v1;
use interlock_wire::v1::access_server::AccessServer;
use interlock_wire::v1::activities_server::ActivitiesServer;
use interlock_wire::v1::approvals_server::ApprovalsServer;
use interlock_wire::v1::backup_server::BackupServer;
use interlock_wire::v1::casework_server::CaseworkServer;
use interlock_wire::v1::customers_server::CustomersServer;
use interlock_wire::v1::governance_server::GovernanceServer;
use interlock_wire::v1::imports_server::ImportsServer;
use interlock_wire::v1::loans_server::LoansServer;
use interlock_wire::v1::operator_server::{Operator as _, OperatorServer};
use interlock_wire::v1::platform_server::PlatformServer;
use interlock_wire::v1::proof_server::ProofServer;
use interlock_wire::v1::reports_server::ReportsServer;
use interlock_wire::v1::review_server::ReviewServer;
use interlock_wire::v1::stepping_server::SteppingServer;
use tokio_util::sync::CancellationToken;
use tonic::Request;
use tonic::service::{Routes, RoutesBuilder};

use crate::{
    AccessService, ActivitiesService, ApprovalsService, BackupService, CaseworkService,
    CustomersService, GovernanceService, ImportsService, LoansService, OperatorService,
    PlatformService, ProofService, ProtectionMonitor, ReadContext, ReadState, Reply,
    ReportsService, ReviewService, SteppingService, WriteContext,
};

/// The parts of a node from which the services are built. No handler gets all of them.
#[derive(Clone)]
pub struct ServiceHandles {
    /// What every service reads through.
    pub read: ReadContext,
    /// The way to the node's writer.
    pub writer: WriterHandle,
    /// Who may call.
    pub access: Access,
    /// How much disk space is left.
    pub disk: DiskWatch,
    /// The salts of new statements.
    pub salts: Salts,
    /// The keys of stored content, which a backup needs.
    pub content_keys: ContentKeys,
    /// The connections to peers.
    pub links: Arc<Links>,
    /// Whether a flag needs the reference of a notice to its borrower.
    pub needs_notice: bool,
    /// The settings of loan reports.
    pub loans: LoansConfig,
    /// What leaves the lender unprotected.
    pub protection: Arc<ProtectionMonitor>,
    /// When the node started.
    pub started_at: Time,
}

impl ServiceHandles {
    /// The handles for one term as the leader of a cluster, which has a writer of its own.
    #[must_use]
    pub fn for_term(&self, side: WriterSide, shutdown: CancellationToken) -> Self {
        let WriterSide {
            writer,
            links,
            charters,
        } = side;
        let counter = CounterState {
            writer: WriterView::clone(&writer),
            charters: charters.clone(),
            shutdown: shutdown.clone(),
            ..CounterState::clone(&self.read.counter_context)
        };
        let read = ReadState {
            counter_context: counter.into(),
            writer: WriterView::clone(&writer),
            charters,
            // These follow one writer's charters.
            views: Arc::default(),
            shutdown,
            ..ReadState::clone(&self.read)
        };
        Self {
            read: read.into(),
            writer,
            links,
            ..self.clone()
        }
    }

    /// The services that work on the member's data.
    pub fn member_routes(&self) -> RoutesBuilder {
        let write = || WriteContext::new(self);
        let needs_notice = self.needs_notice;
        let summaries = Arc::default();
        let content_keys = self.content_keys.clone();
        let loans = LoansService {
            write: write(),
            needs_notice,
            min_overdue_amount: self.loans.minimum(),
            arrears: self.protection.arrears.clone(),
        };
        let reports = ReportsService {
            write: write(),
            summaries: Arc::clone(&summaries),
            arrears: Arc::clone(&self.protection.arrears),
        };

        let mut routes = Routes::builder();
        if let Some(clock) = self.read.clock.stepped() {
            routes.add_service(SteppingServer::new(SteppingService {
                clock: clock.clone().into(),
                writer: self.read.writer.clone(),
                has_standbys: self.read.cluster.is_some(),
            }));
        }

        routes
            .add_service(PlatformServer::new(self.platform_service()))
            .add_service(OperatorServer::new(self.operator_service()))
            .add_service(ActivitiesServer::new(ActivitiesService { write: write() }))
            .add_service(ApprovalsServer::new(ApprovalsService { write: write() }))
            .add_service(BackupServer::new(BackupService {
                write: write(),
                content_keys,
            }))
            .add_service(CaseworkServer::new(CaseworkService {
                write: write(),
                summaries,
                needs_notice,
                tokens: self.access.tokens().clone(),
            }))
            .add_service(CustomersServer::new(CustomersService { write: write() }))
            .add_service(GovernanceServer::new(GovernanceService {
                write: write(),
                links: self.links.clone(),
            }))
            .add_service(ImportsServer::new(ImportsService(loans.clone())))
            .add_service(LoansServer::new(loans))
            .add_service(ProofServer::new(ProofService { write: write() }))
            .add_service(ReportsServer::new(reports))
            .add_service(ReviewServer::new(ReviewService { write: write() }))
            .add_service(AccessServer::new(AccessService {
                access: self.access.clone(),
                write: write(),
            }));
        routes
    }

    pub(crate) fn platform_service(&self) -> PlatformService {
        PlatformService {
            write: WriteContext::new(self),
            needs_notice: self.needs_notice,
        }
    }

    /// The node's status, for a cluster's leader to read without a call.
    ///
    /// # Errors
    /// As `Operator.GetStatus`.
    pub async fn status(
        &self,
        request: Request<v1::GetStatusRequest>,
    ) -> Reply<v1::GetStatusResponse> {
        self.operator_service().get_status(request).await
    }

    pub(crate) fn operator_service(&self) -> OperatorService {
        let Self {
            disk,
            links,
            protection,
            started_at,
            ..
        } = self.clone();
        OperatorService {
            write: WriteContext::new(self),
            disk,
            links,
            protection,
            started_at,
        }
    }
}
