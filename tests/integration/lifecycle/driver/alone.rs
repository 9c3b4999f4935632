//! Under four eyes, no single person lifts, prevents or imposes FREEZE or more.

use interlock_record::hex;
use interlock_wire::v1::{self, IdType, Measure, Severity};

use super::Driver;
use super::outcomes::Previewed;
use super::writes::cause;
use crate::lifecycle::cast::{
    Group, Identifier, LENDERS, Lender, Loan, PEOPLE, PHONE, Person, Spelling,
};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::violation::Check;
use crate::support::calls::{flag, raising, tag};

/// How far ahead measures are compared, in seconds. A write may change nothing until later.
const HORIZONS: [i64; 4] = [120, 86_400, 25 * 86_400, 100 * 86_400];
const FLAG: &str = "flag raise --reason OVERDUE --confidence 100 --notice-ref N-1";
/// Two people outside the model.
const DEBTOR: Identifier = Identifier(IdType::IdNumber, "IDN 9999990101900002");
const STRANGER: Identifier = Identifier(IdType::IdNumber, "KEN 999000003");

impl Driver<'_> {
    pub(super) async fn act_alone(&mut self, lender: Lender) -> tonic::Result<()> {
        self.change_settings(lender).await?;
        self.cluster.hire_clerks(lender);
        let (now, before) = (self.model.now, self.severe_measures().await?);
        self.import_and_undo(lender).await?;
        self.compare(
            Check::FourEyes,
            "the severe measures after an undone import",
            &self.severe_measures().await?,
            &before,
        );
        for person in PEOPLE.into_iter().filter(|_| self.model.uses_counter()) {
            self.count(Lender::Coil, person).await?;
        }

        let mut waiting = 0;
        for command in self.attempts(lender).await? {
            if let Err(error) = self.cluster.cli_as(lender, "clerk", &command) {
                assert!(!error.message().contains("Usage:"), "{error}");
                waiting += usize::from(error.message().contains("APPROVAL_PENDING"));
            }
            self.cluster.settle(now + 2).await?;
            self.compare(
                Check::FourEyes,
                format!("the severe measures after `{command}`"),
                &self.severe_measures().await?,
                &before,
            );
        }
        self.compare(
            Check::FourEyes,
            "whether any write has to wait",
            &(waiting > 0),
            &true,
        );

        // Nothing that the clerk has done keeps a later lock away.
        for person in PEOPLE {
            let known = self.model.between(lender, person);
            if known.overridden.or(known.exempted).is_some() || known.customer == Some(Group::Good)
            {
                continue;
            }
            for issuer in LENDERS {
                let fraud = "flag raise --reason FRAUD_SUSPECTED --severity CRITICAL --confidence 100 --applied-measure LOCK --notice-ref N-1";
                self.cluster
                    .cli(issuer, &format!("{fraud} --case-ref new {}", named(person)))?;
            }
            self.cluster.settle(now + 2).await?;
            let applied = self
                .explain_at(lender, person, HORIZONS[0])
                .await?
                .decision
                .unwrap_or_default()
                .apply();
            self.compare(
                Check::FourEyes,
                "the measure after three new flags",
                &applied,
                &Measure::Lock,
            );
        }
        self.divert_next_report(lender).await?;
        self.recall_and_restore(lender).await?;
        self.approve_all(lender).await
    }

    /// These writes change no severe measure now, but would decide whom the backend's next report locks.
    async fn divert_next_report(&self, lender: Lender) -> tonic::Result<()> {
        let reference = "C-debtor".to_owned();
        let registering = |id: Identifier| {
            let (reference, identifiers) = (reference.clone(), vec![id.subject()]);
            let customers = vec![v1::Customer {
                reference,
                identifiers,
                group: String::new(),
            }];
            v1::AddCustomersRequest {
                customers,
                ..Default::default()
            }
        };
        self.write(lender, registering(DEBTOR)).await?;
        let loans = vec![v1::LoanReport {
            loan: "L-debtor".to_owned(),
            borrower: Some(v1::Borrower {
                customer: reference.clone(),
                identifiers: Vec::new(),
            }),
            as_of: Some(timestamp(self.model.now)),
            status: v1::LoanStatus::Overdue.into(),
            days_overdue: 35,
            applied_measure: Some(Measure::ReduceLimit.into()),
            notice_ref: "N-1".to_owned(),
            ..Default::default()
        }];
        let reported = self
            .write(
                lender,
                v1::ReportLoansRequest {
                    loans,
                    ..Default::default()
                },
            )
            .await?;
        let withdrawal = v1::WithdrawRequest {
            statement: reported.outcomes[0].statements[0].statement.clone(),
            cause: v1::WithdrawCause::DisputeUpheld.into(),
            ..Default::default()
        };
        self.check_waits(lender, withdrawal).await;
        self.check_waits(lender, registering(STRANGER)).await;
        self.check_waits(
            lender,
            v1::RemoveCustomersRequest {
                references: vec![reference],
            },
        )
        .await;
        Ok(())
    }

    async fn check_waits(&self, lender: Lender, request: impl Previewed) {
        let what = format!("the error for one clerk's {request:?}");
        let error = self
            .write_as(lender, Some("clerk"), request)
            .await
            .err()
            .map(|it| cause(&it));
        self.compare(
            Check::FourEyes,
            what,
            &error.as_deref(),
            &Some("APPROVAL_PENDING"),
        );
    }

    /// One approval recalls a faulty flag and restores the one that it replaced.
    async fn recall_and_restore(&mut self, lender: Lender) -> tonic::Result<()> {
        let (now, case_ref) = (self.model.now, "L-restored".to_owned());
        for (ahead, rule, severity) in [(3, "sound", Severity::High), (4, "faulty", Severity::Low)]
        {
            let (case_ref, rule_version) = (case_ref.clone(), rule.to_owned());
            let draft = v1::FlagDraft {
                case_ref,
                rule_version,
                ..flag(tag(50), severity)
            };
            self.write(lender, raising(draft)).await?;
            self.cluster.settle(now + ahead).await?;
        }
        let waiting = self.pending(lender).await?.len();
        self.with_approval(
            lender,
            "flag recall --rule-version faulty --cause SYSTEM_FAULT --restore",
        )
        .await?;
        self.cluster.settle(now + 5).await?;
        let request = v1::GetFlagsRequest {
            case_ref,
            ..Default::default()
        };
        let flags = self
            .platform(lender)
            .get_flags(request)
            .await?
            .into_inner()
            .flags;
        let counting = flags
            .iter()
            .filter(|it| it.points > 0)
            .map(v1::FlagAccount::severity);
        self.compare(
            Check::FourEyes,
            "(counting flags, pending requests) after a recall with --restore",
            &(counting.collect(), self.pending(lender).await?.len()),
            &(vec![Severity::High], waiting),
        );

        // A backend needs no approval.
        let (case_ref, rule_version) = ("L-restored".to_owned(), "faulty".to_owned());
        let draft = v1::FlagDraft {
            case_ref,
            rule_version: rule_version.clone(),
            ..flag(tag(50), Severity::Low)
        };
        self.write(lender, raising(draft)).await?;
        self.cluster.settle(now + 6).await?;
        let cause = v1::WithdrawCause::SystemFault.into();
        let recall = v1::RecallRequest {
            rule_version,
            cause,
            restore: true,
            ..Default::default()
        };
        let restored = self.write(lender, recall).await?.restored;
        self.compare(
            Check::FourEyes,
            "the flags that a backend restores",
            &restored,
            &1,
        );
        self.cluster.settle(now + 7).await
    }

    /// Compares every kind of request with its preview. Many conflict with earlier ones, and then the
    /// preview must fail too.
    async fn approve_all(&mut self, lender: Lender) -> tonic::Result<()> {
        let mut approved = 0;
        for request in self.pending(lender).await?.iter().rev() {
            approved += usize::from(self.approve(lender, request.id).await.is_ok());
            self.cluster.settle(self.model.now + 7).await?;
        }
        self.compare(
            Check::FourEyes,
            "whether any request is approved",
            &(approved > 0),
            &true,
        );
        Ok(())
    }

    /// Imports all of a lender's loans as repaid or written off, and undoes that, each with an approval.
    async fn import_and_undo(&mut self, lender: Lender) -> tonic::Result<()> {
        let now = self.model.now;
        let row = |loan: Loan| {
            let borrower = self.model.borrower(loan).documents(Spelling::Canonical)[0].1;
            format!(
                "{},{borrower},{},N-1",
                loan.number(),
                if loan.2 == 1 {
                    "SETTLED"
                } else {
                    "WRITTEN_OFF"
                }
            )
        };
        let rows = PEOPLE
            .map(|person| [1, 2].map(|number| row(Loan(lender, person, number))))
            .concat();
        self.cluster.write(
            "list.csv",
            format!("loan,id_number,status,notice_ref\n{}\n", rows.join("\n")),
        );
        let import = format!(
            "loan import list.csv --as-of {} --applied-measure LOCK --why monthly",
            timestamp(now)
        );
        self.with_approval(lender, &import).await?;
        // The exit code is 1 if a flag does not count, for example after an upheld dispute.
        drop(self.cluster.cli_as(lender, "clerk", &import));
        self.cluster.settle(now + 1).await?;
        let import = &self.cluster.cli(lender, "imports list")?["imports"][0];
        self.compare(
            Check::FourEyes,
            "the state of the import",
            &import["state"].as_str(),
            &Some("FINISHED"),
        );
        self.with_approval(
            lender,
            &format!("imports undo {} --why wrong", import["id"]),
        )
        .await?;
        self.cluster.settle(now + 2).await
    }

    async fn with_approval(&self, lender: Lender, command: &str) -> tonic::Result<()> {
        match self.cluster.cli_as(lender, "clerk", command) {
            Err(error) if error.message().contains("APPROVAL_PENDING") => {}
            other => {
                return Err(tonic::Status::unknown(format!(
                    "`{command}` did not wait: {other:?}"
                )));
            }
        }
        let newest = self.pending(lender).await?.pop().unwrap_or_default();
        self.approve(lender, newest.id).await
    }

    pub(super) async fn approve(&self, lender: Lender, id: u64) -> tonic::Result<()> {
        let (by, why) = ("checker".to_owned(), "checked".to_owned());
        let request = v1::ApproveRequest {
            id,
            by,
            why,
            ..Default::default()
        };
        self.write_as(lender, Some("checker"), request)
            .await
            .map(drop)
    }

    async fn attempts(&self, lender: Lender) -> tonic::Result<Vec<String>> {
        let [now, soon, later] = [2, 60, 200 * 86_400].map(|it| timestamp(self.model.now + it));
        let mut commands = vec!["flag recall --reason OVERDUE --cause SYSTEM_FAULT".to_owned()];
        for person in PEOPLE {
            let (who, loan) = (named(person), Loan(lender, person, 1).number());
            let flags = self.explain_at(lender, person, 2).await?.flags;
            for id in flags
                .iter()
                .take(1)
                .chain(flags.iter().rev().take(3))
                .map(|it| hex(&it.statement))
            {
                commands.extend([
                    format!("dispute open {id}"),
                    format!("dispute resolve {id} --outcome UPHELD"),
                    format!("flag withdraw {id} --cause ERROR"),
                    format!("flag erase {id} --ground ERROR"),
                ]);
            }
            let report = format!("loan report {loan} --as-of {now} --notice-ref N-1");
            commands.extend([
                format!("{FLAG} {who} --case-ref {loan} --severity CRITICAL --applied-measure LOCK --until {soon}"),
                format!("{FLAG} {who} --case-ref {loan} --severity LOW --applied-measure OBSERVE"),
                format!("{FLAG} {who} --case-ref other --severity CRITICAL --applied-measure LOCK"),
                format!("flag cure {who} --kind REPAID"),
                format!("flag cure --phone {} --kind REPAID --case-ref {loan}", PHONE.1),
                format!("{report} {who} --status SETTLED"),
                format!("{report} {who} --status WRITTEN_OFF --applied-measure LOCK --correction"),
                format!("{report} {} --status CURRENT --correction", named(person.other())),
                format!("{report} {who} --status REPORTED_IN_ERROR --correction"),
                format!("review exempt {who} --greatest OBSERVE --until {later} --by clerk --why asked"),
                format!("review override {who} --measure LOCK --until {later} --by clerk --why asked"),
                format!("review lift override {who} --by clerk --why asked"),
                format!("customers remove {}", person.reference()),
            ]);
        }
        Ok(commands)
    }

    /// Each lender's measure on each person at each horizon, if it is FREEZE or more.
    async fn severe_measures(&self) -> tonic::Result<Vec<(Lender, Person, i64, Measure)>> {
        let mut severe = Vec::new();
        // The clerk works at one of these two.
        for lender in [Lender::Acme, Lender::Bolt] {
            for (person, ahead) in PEOPLE
                .into_iter()
                .flat_map(|it| HORIZONS.map(|ahead| (it, ahead)))
            {
                let measure = self
                    .explain_at(lender, person, ahead)
                    .await?
                    .decision
                    .unwrap_or_default()
                    .apply();
                severe.extend(
                    (measure >= Measure::Freeze).then_some((lender, person, ahead, measure)),
                );
            }
        }
        Ok(severe)
    }

    async fn explain_at(
        &self,
        lender: Lender,
        person: Person,
        ahead: i64,
    ) -> tonic::Result<v1::ExplainResponse> {
        let identifiers = person
            .identifiers(Spelling::Canonical)
            .map(Identifier::message)
            .into();
        let borrower = Some(v1::Borrower {
            identifiers,
            customer: String::new(),
        });
        let request = v1::ExplainRequest {
            borrower,
            at: Some(timestamp(self.model.now + ahead)),
            ..Default::default()
        };
        Ok(self.platform(lender).explain(request).await?.into_inner())
    }
}

fn named(person: Person) -> String {
    format!("--id-number {}", person.documents(Spelling::Canonical)[0].1)
}
