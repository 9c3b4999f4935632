//! The shared parts of a running node, and the gRPC services that are built from them.

use std::sync::Arc;

use interlock_record::Time;
use interlock_store::ContentKeys;
use interlock_wire::v1::access_server::AccessServer;
use interlock_wire::v1::activities_server::ActivitiesServer;
use interlock_wire::v1::approvals_server::ApprovalsServer;
use interlock_wire::v1::backup_server::BackupServer;
use interlock_wire::v1::casework_server::CaseworkServer;
use interlock_wire::v1::customers_server::CustomersServer;
use interlock_wire::v1::governance_server::GovernanceServer;
use interlock_wire::v1::imports_server::ImportsServer;
use interlock_wire::v1::loans_server::LoansServer;
use interlock_wire::v1::operator_server::OperatorServer;
use interlock_wire::v1::platform_server::PlatformServer;
use interlock_wire::v1::proof_server::ProofServer;
use interlock_wire::v1::reports_server::ReportsServer;
use interlock_wire::v1::review_server::ReviewServer;
use interlock_wire::v1::stepping_server::SteppingServer;
use tokio_util::sync::CancellationToken;
use tonic::service::{Routes, RoutesBuilder};

use crate::access::Access;
use crate::cluster::Cluster;
use crate::config::LoansConfig;
use crate::counter::CounterState;
use crate::custody::salts::Salts;
use crate::peers::Links;
use crate::readiness::disk_space::DiskWatch;
use crate::services::{
    AccessService, ActivitiesService, ApprovalsService, BackupService, CaseworkService,
    CustomersService, GovernanceService, ImportsService, LoansService, OperatorService,
    PlatformService, ProofService, ProtectionMonitor, ReadContext, ReadState, ReportsService,
    ReviewService, SteppingService, WriteContext,
};
use crate::writer::{WriterHandle, WriterSide, WriterView};

/// Handles on a running node, for the code that starts its listeners and tasks. No handler gets them.
#[derive(Clone)]
pub struct NodeHandles {
    pub(crate) read: ReadContext,
    pub(crate) writer: WriterHandle,
    pub(crate) cluster: Option<Arc<Cluster>>,
    pub(crate) access: Access,
    pub(crate) disk: DiskWatch,
    pub(crate) salts: Salts,
    pub(crate) content_keys: ContentKeys,
    pub(crate) links: Arc<Links>,
    pub(crate) needs_notice: bool,
    pub(crate) loans: LoansConfig,
    pub(crate) protection: Arc<ProtectionMonitor>,
    pub(crate) started_at: Time,
}

impl NodeHandles {
    /// The handles for one term as the leader of a cluster, which has a writer of its own.
    pub(crate) fn for_term(&self, side: WriterSide, shutdown: CancellationToken) -> Self {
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
    pub(crate) fn member_routes(&self) -> RoutesBuilder {
        let read = || self.read.clone();
        let write = || self.write_context();
        let needs_notice = self.needs_notice;
        let summaries = Arc::default();
        let content_keys = self.content_keys.clone();
        let loans = LoansService {
            read: read(),
            write: write(),
            needs_notice,
            min_overdue_amount: self.loans.minimum(),
            report_interval: self.loans.report_interval,
        };
        let reports = ReportsService {
            read: read(),
            write: write(),
            summaries: Arc::clone(&summaries),
            arrears: Arc::clone(&self.protection.arrears),
        };

        let mut routes = Routes::builder();
        if let Some(clock) = self.read.clock.stepped() {
            let writer = self.read.writer.clone();
            let has_standbys = self.cluster.is_some();
            routes.add_service(SteppingServer::new(SteppingService::new(
                clock.clone(),
                writer,
                has_standbys,
            )));
        }

        routes
            .add_service(PlatformServer::new(self.platform_service()))
            .add_service(OperatorServer::new(self.operator_service()))
            .add_service(ActivitiesServer::new(ActivitiesService {
                read: read(),
                write: write(),
            }))
            .add_service(ApprovalsServer::new(ApprovalsService {
                read: read(),
                write: write(),
            }))
            .add_service(BackupServer::new(BackupService {
                read: read(),
                write: write(),
                content_keys,
            }))
            .add_service(CaseworkServer::new(CaseworkService {
                read: read(),
                write: write(),
                summaries,
                needs_notice,
                tokens: self.access.tokens().clone(),
            }))
            .add_service(CustomersServer::new(CustomersService {
                read: read(),
                write: write(),
            }))
            .add_service(GovernanceServer::new(GovernanceService {
                read: read(),
                write: write(),
                links: self.links.clone(),
            }))
            .add_service(ImportsServer::new(ImportsService(loans.clone())))
            .add_service(LoansServer::new(loans))
            .add_service(ProofServer::new(ProofService {
                read: read(),
                write: write(),
            }))
            .add_service(ReportsServer::new(reports))
            .add_service(ReviewServer::new(ReviewService {
                read: read(),
                write: write(),
            }))
            .add_service(AccessServer::new(AccessService {
                access: self.access.clone(),
                write: write(),
            }));
        routes
    }

    pub(crate) fn platform_service(&self) -> PlatformService {
        let read = self.read.clone();
        let write = self.write_context();
        PlatformService {
            read,
            write,
            needs_notice: self.needs_notice,
        }
    }

    pub(crate) fn operator_service(&self) -> OperatorService {
        let Self {
            read,
            disk,
            links,
            protection,
            started_at,
            ..
        } = self.clone();
        OperatorService {
            read,
            write: self.write_context(),
            disk,
            links,
            protection,
            started_at,
        }
    }

    pub(crate) fn write_context(&self) -> WriteContext {
        let Self {
            read,
            writer,
            links,
            disk,
            salts,
            ..
        } = self.clone();
        WriteContext::new(read, writer, links, disk, salts)
    }
}
