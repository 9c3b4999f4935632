//! One upload's state, and the background work that moves it on.
//!
//! Each task runs on a blocking thread, since planning also sorts and hashes whole files.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use interlock_client::{Client, Time};
use interlock_i18n::{Message, msg};
use interlock_import::loans::{Sharing, required_fields};
use interlock_import::{Draft, Error, Example, Input, Kind, Map, Progress, Source};
use interlock_record::{Span, saturating_usize};
use tokio::runtime::Handle;
use tokio::sync::watch;

use super::answers::{self, Edit, Fields, Trouble};
use super::plan::Plan;
use super::summary::Summary;
use super::{Shared, causes};
use crate::pages::download::Reservation;
use crate::session::{lock, secret};
use crate::staff::Staff;

/// An older plan is made again instead of being applied, since the node's state has moved on.
const MAX_PLAN_AGE: Duration = Duration::from_mins(15);

/// A file that a person has uploaded.
pub(super) struct Upload {
    pub id: String,
    pub kind: Kind,
    /// The file's name, with identifiers masked.
    pub name: String,
    source: Source,
    shared: Shared,
    state: watch::Sender<State>,
    /// The latest plan. A task holds the lock while it runs, so async code must not wait for it.
    plan: Mutex<Option<(Plan, Reservation)>>,
    /// Closed when the upload is discarded or its session ends.
    is_wanted: watch::Receiver<()>,
    _memory: Reservation,
}

/// What the pages show.
#[derive(Clone)]
pub(super) struct State {
    /// Counts the tasks. A form is accepted only with the version that it was rendered from.
    pub version: u64,
    pub stage: Stage,
    /// The map as it was uploaded, or last confirmed.
    pub map: Arc<Map>,
    pub map_status: MapStatus,
    /// How the file is read with that map and the person's corrections; `None` until it has been read.
    pub draft: Option<Arc<Draft>>,
    /// The form as it was last sent.
    pub answers: Arc<Fields>,
    /// The reason that was last given, for an import that has to continue.
    pub why: String,
}

/// What the person has done to the map.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MapStatus {
    Untouched,
    Edited,
    /// It was confirmed here, so the person has to download it.
    Confirmed,
}

#[derive(Clone)]
pub(super) enum Stage {
    Working(Progress),
    /// No map can make the file readable.
    Unusable(Vec<Message>),
    Checking(Option<Trouble>),
    /// The draft is complete, and waits for confirmation. With some rows from its preview.
    Confirming(Arc<[Example]>),
    /// With the time of the plan.
    Planned(Arc<Summary>, Instant),
    /// Completely, or until the quota or an error stopped it.
    Applied(Arc<Summary>),
}

pub(super) enum Task {
    Inspect,
    /// Takes the form of the check page, and then plans or inspects.
    Submit(Fields),
    /// Plans with the map and answers as they are.
    Plan,
    /// With the reason for the audit log.
    Apply(String),
}

/// The form was rendered from an earlier state, and was not carried out.
pub(super) struct Outdated;

/// What a task needs of the person, without keeping their session alive.
pub(super) struct Caller {
    pub client: Client,
    /// The node's time when the task began.
    began: (Time, Instant),
}

impl Upload {
    pub(super) fn new(
        shared: Shared,
        kind: Kind,
        name: String,
        (source, map): (Source, Map),
        memory: Reservation,
        is_wanted: watch::Receiver<()>,
    ) -> Arc<Self> {
        let state = watch::Sender::new(State {
            version: 0,
            stage: Stage::Checking(None),
            map: Arc::new(map),
            map_status: MapStatus::Untouched,
            draft: None,
            answers: Arc::default(),
            why: String::new(),
        });
        Arc::new(Self {
            id: secret(),
            kind,
            name,
            source,
            shared,
            state,
            plan: Mutex::default(),
            is_wanted,
            _memory: memory,
        })
    }

    pub(super) fn path(&self) -> String {
        format!("/import/{}", self.id)
    }

    pub(super) fn state(&self) -> State {
        self.state.borrow().clone()
    }

    /// Starts a task, unless another has started since `version`, as with a double click.
    pub(super) fn start(
        self: &Arc<Self>,
        staff: &Staff,
        version: u64,
        task: Task,
    ) -> Result<(), Outdated> {
        let mut started = None;
        let mut result = Ok(());
        self.state
            .send_modify(|state| (started, result) = state.begin(version, task));
        let Some(task) = started else { return result };
        let caller = Caller {
            client: staff.client.clone(),
            began: (staff.source.as_of, Instant::now()),
        };
        let upload = self.clone();
        let worker = self.clone();
        tokio::spawn(async move {
            let stage = tokio::task::spawn_blocking(move || worker.run(&task, &caller)).await;
            let stage = stage.ok().flatten().unwrap_or_else(|| {
                Stage::Unusable(vec![msg!(ui_import_problem, problem = "FAILED")])
            });
            upload.state.send_modify(|state| state.stage = stage);
        });
        result
    }

    /// Waits until no task runs, but no longer than `patience`.
    pub(super) async fn settle(&self, patience: Duration) {
        let mut state = self.state.subscribe();
        let idle = state.wait_for(|state| !matches!(state.stage, Stage::Working(_)));
        drop(tokio::time::timeout(patience, idle).await);
    }

    /// Reads the file of the latest plan; `None` if there is none, or a task is using it.
    pub(super) fn with_input<T>(&self, read: impl FnOnce(&Input) -> T) -> Option<T> {
        self.plan
            .try_lock()
            .ok()?
            .as_ref()
            .map(|(plan, _)| read(plan.input()))
    }

    /// The next stage, or `None` if nobody wants the upload any more.
    fn run(&self, task: &Task, caller: &Caller) -> Option<Stage> {
        let mut plan = lock(&self.plan);
        let mut is_wanted = self.is_wanted.clone();
        let work = async {
            if let (Task::Apply(why), Some((plan, _))) = (task, &mut *plan) {
                return self.apply(plan, caller, why).await;
            }
            *plan = None;
            match self.prepare(task, caller).await {
                Ok(new) => {
                    let summary = Summary::planned(&plan.insert(new).0);
                    Stage::Planned(Arc::new(summary), Instant::now())
                }
                Err(stage) => stage,
            }
        };
        Handle::current().block_on(async {
            tokio::select! {
                biased;
                _ = is_wanted.changed() => None,
                stage = work => Some(stage),
            }
        })
    }

    /// Goes as far towards a plan as the task, the map and the answers allow.
    async fn prepare(&self, task: &Task, caller: &Caller) -> Result<(Plan, Reservation), Stage> {
        let required = if self.kind == Kind::Loans {
            let sharing = self.state().answers.sharing();
            required_fields(&caller.client, sharing).await
        } else {
            Vec::new()
        };

        let parser = self.shared.parsers.acquire().await.ok();
        let draft = self
            .read_draft(&required)
            .map_err(|error| Stage::Unusable(causes::of_file(&error)))?;

        let state = self.state();
        let ask = |trouble| Stage::Checking(Some(trouble));
        let is_unconfirmed = state.needs_confirmation();
        let map = if is_unconfirmed {
            draft.confirm()
        } else {
            Some(draft.map.clone())
        };
        let map = match map {
            Some(map) if !matches!(task, Task::Inspect) => map,
            _ => return Err(Stage::Checking(None)),
        };
        let request = answers::request(self.kind, &state.answers, draft.zone()).map_err(ask)?;

        let bytes = saturating_usize(draft.plan_bytes);
        let memory = self
            .shared
            .memory
            .reserve(bytes)
            .ok_or_else(|| ask(Trouble::Other(msg!(ui_import_refusal_busy))))?;

        let progress = |progress| self.report(progress);
        let plan = request
            .plan(self.source.clone(), &map, parser, caller, &progress)
            .await;
        let plan = plan.map_err(|error| ask(error.into()))?;

        if is_unconfirmed {
            // The plan is dropped, so that nothing can apply it.
            return Err(Stage::Confirming(plan.examples().into()));
        }
        Ok((plan, memory))
    }

    fn read_draft(&self, required: &[&'static str]) -> Result<Arc<Draft>, Error> {
        let State {
            map,
            draft,
            answers,
            ..
        } = self.state();
        let mut draft = match draft.map(Arc::unwrap_or_clone) {
            Some(mut draft) => {
                draft.refresh(&self.source)?;
                if answers.has("open_form") {
                    draft.open_form();
                }
                draft
            }
            None => Draft::read(&self.source, self.kind, &map)?,
        };
        draft.require(required);

        let draft = Arc::new(draft);
        self.state
            .send_modify(|state| state.draft = Some(draft.clone()));
        Ok(draft)
    }

    async fn apply(&self, plan: &mut Plan, caller: &Caller, why: &str) -> Stage {
        let result = plan
            .apply(&caller.client.with_reason(why), caller.now(), &|it| {
                self.report(it);
            })
            .await;
        if let Err(Error::ApprovalPending { import, .. } | Error::EffectExceeded { import, .. }) =
            &result
        {
            self.shared.keep_map(*import, self.state().map);
        }
        // Once batches have been sent, continuing needs a new plan.
        if plan.input().import_id().is_none()
            && let Err(error @ (Error::ApprovalPending { .. } | Error::EffectExceeded { .. })) =
                result
        {
            return Stage::Planned(
                Arc::new(Summary::pending(plan, &error.into())),
                Instant::now(),
            );
        }
        let (done, total) = match self.state.borrow().stage {
            Stage::Working(Progress { done, total, .. }) => (done, total),
            _ => (0, 0),
        };
        Stage::Applied(Arc::new(match result {
            Ok(()) => Summary::applied(plan),
            Err(error) => {
                tracing::warn!(%error, done, total, "an import was interrupted");
                Summary::interrupted(plan, &error.into(), done, total)
            }
        }))
    }

    fn report(&self, progress: Progress) {
        self.state
            .send_modify(|state| state.stage = Stage::Working(progress));
    }
}

impl State {
    /// Whether the person has to confirm the draft before there is a plan.
    pub(super) fn needs_confirmation(&self) -> bool {
        self.map_status == MapStatus::Edited
            || !self.draft.as_deref().is_some_and(Draft::is_settled)
    }

    /// Takes the form of the check page, and returns the task that it asks for.
    fn submit(&mut self, fields: Fields) -> Result<Task, Trouble> {
        let is_shared = |fields: &Fields| fields.sharing() == Some(Sharing::Shared);
        let starts_sharing = is_shared(&fields) && !is_shared(&self.answers);
        self.answers = Arc::new(fields);
        let Some(draft) = self.draft.as_mut().map(Arc::make_mut) else {
            return Ok(Task::Inspect);
        };
        let edit = answers::correct(draft, &self.answers)?;
        match edit {
            // A person confirms only a map whose rows they have seen.
            Edit::Nothing => {
                let needs_loan_date = starts_sharing && !draft.reads("granted_at");
                if matches!(self.stage, Stage::Confirming(_))
                    && !needs_loan_date
                    && self.answers.has("confirm")
                    && let Some(mut map) = draft.confirm()
                {
                    if let Ok(measure) = self.answers.get("measure").parse() {
                        map.set_applied_measure(measure);
                    }
                    self.map = Arc::new(map);
                    self.map_status = MapStatus::Confirmed;
                    self.draft = None;
                }
            }
            Edit::Options | Edit::Sheets if !self.map.is_confirmed() => {}
            _ => self.map_status = MapStatus::Edited,
        }
        let is_reread = edit == Edit::Sheets || self.answers.has("reread");
        Ok(if is_reread { Task::Inspect } else { Task::Plan })
    }

    /// Returns the task to run, if any, and whether the person gets what they asked for.
    fn begin(&mut self, version: u64, task: Task) -> (Option<Task>, Result<(), Outdated>) {
        if let Task::Apply(why) = &task {
            self.why.clone_from(why);
        }
        let (task, result) = match (task, &self.stage) {
            (Task::Apply(_), Stage::Applied(_)) | (_, Stage::Working(_)) => {
                return (None, Ok(()));
            }
            _ if version != self.version => return (None, Err(Outdated)),
            (task @ Task::Apply(_), Stage::Planned(_, at)) if at.elapsed() < MAX_PLAN_AGE => {
                (task, Ok(()))
            }
            (Task::Apply(_), _) => (Task::Plan, Err(Outdated)),
            (Task::Submit(fields), _) => match self.submit(fields) {
                Ok(task) => (task, Ok(())),
                Err(trouble) => {
                    self.stage = Stage::Checking(Some(trouble));
                    return (None, Ok(()));
                }
            },
            (task, _) => (task, Ok(())),
        };

        let stage = match task {
            Task::Apply(_) => interlock_import::Stage::Applying,
            _ => interlock_import::Stage::Reading,
        };
        self.stage = Stage::Working(Progress {
            stage,
            done: 0,
            total: 0,
        });
        self.version += 1;
        (Some(task), result)
    }
}

impl Caller {
    pub(super) fn now(&self) -> Time {
        let elapsed = i64::try_from(self.began.1.elapsed().as_micros()).ok();
        self.began
            .0
            .plus(elapsed.and_then(Span::from_micros).unwrap_or(Span::MAX))
    }
}
