//! A platform's own customers at its own node: decisions come with the platform's references, groups limit what is
//! applied, a brake stops what comes to many at once, and strangers stay out of the review queue.

use std::path::PathBuf;

use interlock_client::{IdType, identifier};
use interlock_wire::v1::customers_client::CustomersClient;
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{self, AppliedBecause, Measure, Severity, subject::By};
use tonic::{Code, Streaming};

use crate::support::calls::{check_request, flag, lookup_request, raising};
use crate::support::consortium::{Consortium, POLICY};
use crate::support::governed::{said, say, word};
use crate::support::hostile::reason;
use crate::support::node::Node;
use crate::{eventually, soon};

/// What is added to the tests' policy so that locks wait for a person.
const REVIEWED: &str = "[measure.LOCK]\nconfirm = \"manual\"\n";

fn device(name: &str) -> v1::Subject {
    let id_type = v1::IdType::Device.into();
    let identifier = v1::RawIdentifier {
        id_type,
        value: name.to_owned(),
    };
    v1::Subject {
        by: Some(By::Identifier(identifier)),
    }
}

/// Two members flag a device, which locks it.
async fn lock(consortium: &Consortium, name: &str) -> Vec<u8> {
    let mut last = Vec::new();
    for node in &consortium.nodes[..2] {
        let subject = Some(device(name));
        let draft = flag(crate::support::calls::tag(0), Severity::Critical);
        let notice_ref = "letter 1".to_owned();
        let draft = v1::FlagDraft {
            subject,
            id_type: 0,
            notice_ref,
            ..draft
        };
        let raised = node
            .platform()
            .await
            .raise_flags(raising(draft))
            .await
            .expect("a flag");
        last.clone_from(&raised.into_inner().statements[0]);
    }
    last
}

async fn look_up(node: &Node, name: &str) -> v1::SubjectDecision {
    let request = v1::LookupRequest {
        subjects: vec![device(name)],
        ..lookup_request()
    };
    let answer = node
        .platform()
        .await
        .lookup(request)
        .await
        .expect("it answers")
        .into_inner();
    answer.decisions[0].clone()
}

/// Waits until this is applied to a device.
async fn applies(node: &Node, name: &str, measure: Measure) -> v1::SubjectDecision {
    eventually(&format!("{measure:?} applies to {name}"), async || {
        let found = look_up(node, name).await;
        if found.apply() == measure {
            Ok(found)
        } else {
            Err(format!("{found:?}"))
        }
    })
    .await
}

fn import(node: &Node, name: &str, text: &str, more: &[&str]) -> serde_json::Value {
    let path: PathBuf = node.path(name);
    std::fs::write(&path, text).expect("it is ours");
    let api = node.api();
    said(&[&["customers", "import", word(&path), "--node", &api], more].concat())
}

/// Follows decisions on the node's customers.
struct Following(Streaming<v1::WatchDecisionsResponse>);

impl Following {
    async fn begin(node: &Node, cursor: &str) -> Self {
        let request = v1::WatchDecisionsRequest {
            cursor: cursor.to_owned(),
            changes: vec![v1::DecisionChange::Applied.into()],
            customers: true,
            ..Default::default()
        };
        Self(
            node.platform()
                .await
                .watch_decisions(request)
                .await
                .expect("it may")
                .into_inner(),
        )
    }

    /// What the next state or event says of customers; none: it has caught up.
    async fn next(&mut self) -> Option<Vec<(String, Measure, bool)>> {
        let message = soon("a message", self.0.message()).await;
        let message = message
            .expect("the stream goes on")
            .expect("the stream goes on");
        let customers = match message.kind.expect("one is given") {
            Kind::State(state) => state.customers,
            Kind::Event(event) => event.customers,
            Kind::CaughtUp(_) => return None,
        };
        Some(
            customers
                .iter()
                .map(|it| (it.reference.clone(), it.apply(), it.removed))
                .collect(),
        )
    }

    /// The next event.
    async fn event(&mut self) -> Vec<(String, Measure, bool)> {
        loop {
            if let Some(customers) = self.next().await {
                return customers;
            }
        }
    }
}

fn one(reference: &str, apply: Measure) -> Vec<(String, Measure, bool)> {
    vec![(reference.to_owned(), apply, false)]
}

#[tokio::test]
async fn a_late_follower_learns_of_a_lift_although_the_identifier_has_left_the_customer() {
    let consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        "before.csv",
        "reference,device\nC-1,d-1\nC-2,d-2\n",
        &[],
    );
    for name in ["d-1", "d-2"] {
        lock(&consortium, name).await;
        applies(acme, name, Measure::Lock).await;
    }
    let status = said(&["node", "status", "--node", &acme.api()]);
    for node in &consortium.nodes {
        let why = [
            "--by",
            "operator",
            "--why",
            "a faulty batch",
            "--node",
            &node.api(),
        ];
        said(
            &[
                &["flag", "recall", "--since", "1h", "--cause", "ERROR"],
                &why[..],
            ]
            .concat(),
        );
    }
    for name in ["d-1", "d-2"] {
        applies(acme, name, Measure::None).await;
    }
    import(
        acme,
        "after.csv",
        "reference,device\nC-2,d-3\n",
        &["--remove-others"],
    );

    let mut following = Following::begin(acme, status["cursor"].as_str().expect("a cursor")).await;
    let mut told = [following.event().await, following.event().await].concat();
    told.sort();
    let [removed, changed] = ["C-1", "C-2"].map(str::to_owned);
    assert_eq!(
        told,
        [
            (removed, Measure::None, true),
            (changed, Measure::None, false)
        ]
    );
}

#[tokio::test]
async fn decisions_come_with_the_references_of_customers_and_of_nobody_else() {
    let consortium = Consortium::start(&["acme", "bolt", "coil"], 3).await;
    let coil = &consortium.nodes[2];
    let imported = import(
        coil,
        "customers.csv",
        "reference,device,phone\nC-1,d-1,13912345678\nC-2,d-2,\n",
        &[],
    );
    assert_eq!(
        (&imported["added"], &imported["refused"]),
        (&2.into(), &0.into())
    );
    let mut following = Following::begin(coil, "").await;
    assert_eq!(following.next().await, None, "nothing applies to them");

    lock(&consortium, "stranger").await;
    applies(coil, "stranger", Measure::Lock).await;
    let last = lock(&consortium, "d-1").await;
    // The first flag alone announces a REVIEW.
    loop {
        let customers = following.event().await;
        assert_eq!(customers[0].0, "C-1", "{customers:?}");
        if customers == one("C-1", Measure::Lock) {
            break;
        }
    }
    assert_eq!(
        look_up(coil, "d-1").await.customers,
        [],
        "a look-up needs no reference"
    );

    // Who becomes a customer today gets the state of today.
    import(coil, "more.csv", "reference,device\nC-9,stranger\n", &[]);
    // An event comes with what applies when it is sent, so that C-1 may be told of his LOCK twice.
    while following.event().await != one("C-9", Measure::Lock) {}
    let mut from_now = Following::begin(coil, "").await;
    let state = [
        from_now.next().await.expect("two are locked"),
        from_now.event().await,
    ];
    assert_eq!(
        state,
        [one("C-1", Measure::Lock), one("C-9", Measure::Lock)]
    );

    let id = interlock_record::StatementId::from_slice(&last).expect("an id");
    consortium.nodes[1].withdraw(id).await;
    while following.event().await != one("C-1", Measure::Review) {}

    // What the file no longer has is removed.
    let imported = import(
        coil,
        "all.csv",
        "reference,device\nC-1,d-1\n",
        &["--remove-others"],
    );
    assert_eq!(
        (&imported["changed"], &imported["removed"]),
        (&1.into(), &2.into())
    );
    let removed = vec![("C-9".to_owned(), Measure::None, true)];
    while following.event().await != removed {}
    let listed = said(&["customers", "list", "--node", &coil.api()]);
    assert_eq!(listed["customers"].as_array().expect("a list").len(), 1);
    assert_eq!(
        said(&["node", "status", "--node", &coil.api()])["customers"]["count"],
        1
    );
}

#[tokio::test]
async fn a_malformed_customer_costs_only_himself_and_is_named_by_line() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    let path = acme.path("customers.csv");
    let text = "reference,id_number,device\nC-1,11010519491231002X,\nC-2,110105194912310021,\nC-3,,00000000-0000-0000-0000-000000000000\n";
    std::fs::write(&path, text).expect("it is ours");
    let done = say(&["customers", "import", word(&path), "--node", &acme.api()]);
    assert_eq!(
        (done.code, &done.json["added"], &done.json["refused"]),
        (Some(5), &1.into(), &2.into())
    );
    for expected in [
        "customers.csv:3: ",
        "customers.csv:4: ",
        "placeholders only",
    ] {
        assert!(done.stderr.contains(expected), "{}", done.stderr);
    }
    assert!(
        !done.stderr.contains("110105"),
        "no identifier is repeated: {}",
        done.stderr
    );
    std::fs::write(&path, "reference,group,device\n王小明,钻石客户,d-1\n").expect("it is ours");
    let done = say(&["customers", "import", word(&path), "--node", &acme.api()]);
    let (expected, got) = (
        "customers.csv:2: customer 王小明: group: expected",
        "got \"钻石客户\"",
    );
    assert!(
        done.stderr.contains(expected) && done.stderr.contains(got),
        "{}",
        done.stderr
    );

    let mut client = CustomersClient::new(acme.channel().await.expect("it answers"));
    let customer = |reference: &str| v1::Customer {
        reference: reference.to_owned(),
        identifiers: vec![
            device("d-1"),
            identifier(IdType::IdNumber, "11010519491231002X"),
        ],
        group: String::new(),
    };
    for wrong in ["", "11010519491231002X", &"c".repeat(129)] {
        let customers = vec![customer("C-7"), customer(wrong)];
        let request = v1::AddCustomersRequest {
            customers,
            ..Default::default()
        };
        let refused = client.add_customers(request).await.expect_err(wrong);
        assert_eq!(
            (refused.code(), reason(&refused).as_str()),
            (Code::InvalidArgument, "BAD_REQUEST")
        );
        assert!(
            refused.message().starts_with("customers[1].reference"),
            "{refused:?}"
        );
    }
    let request = v1::ListCustomersRequest {
        page_size: 1,
        ..Default::default()
    };
    let listed = client
        .list_customers(request.clone())
        .await
        .expect("it answers")
        .into_inner();
    let references: Vec<_> = listed
        .customers
        .iter()
        .map(|it| it.reference.as_str())
        .collect();
    assert_eq!(references, ["C-1"]);
    let next = v1::ListCustomersRequest {
        page_token: listed.next_page_token,
        ..request
    };
    let listed = client
        .list_customers(next)
        .await
        .expect("it answers")
        .into_inner();
    assert_eq!(
        (listed.customers, listed.next_page_token),
        (Vec::new(), String::new())
    );
}

#[tokio::test]
async fn a_group_limits_what_is_applied_to_its_customers_at_this_node_alone() {
    let mut consortium = Consortium::found(&["acme", "bolt", "coil"]);
    let settings = "[local.groups]\ngood = \"REVIEW\"\n[api]\n";
    consortium.nodes[2].edit("node.toml", "[api]\n", settings);
    consortium = consortium.run(3).await;
    let coil = &consortium.nodes[2];
    import(
        coil,
        "customers.csv",
        "reference,group,device\nC-1,good,d-1\nC-2,,d-2\n",
        &[],
    );
    for name in ["d-1", "d-2"] {
        lock(&consortium, name).await;
    }
    applies(coil, "d-2", Measure::Lock).await;
    let limited = applies(coil, "d-1", Measure::Review).await;
    assert_eq!(limited.applied_because(), AppliedBecause::Group);
    applies(&consortium.nodes[0], "d-1", Measure::Lock).await;
    // He pays late from now on.
    import(
        coil,
        "customers.csv",
        "reference,group,device\nC-1,,d-1\n",
        &[],
    );
    applies(coil, "d-1", Measure::Lock).await;
    // A limit that changes with the settings takes effect at the next start.
    import(
        coil,
        "customers.csv",
        "reference,group,device\nC-1,good,d-1\n",
        &[],
    );
    applies(coil, "d-1", Measure::Review).await;
    let coil = &mut consortium.nodes[2];
    assert!(coil.terminate().await.success());
    coil.edit("node.toml", "good = \"REVIEW\"", "good = \"ZERO_LIMIT\"");
    coil.start();
    coil.answers().await;
    applies(coil, "d-1", Measure::ZeroLimit).await;
}

#[tokio::test]
async fn the_brake_makes_further_customers_wait_until_a_person_answers() {
    let mut consortium = Consortium::found(&["acme", "bolt", "coil"]);
    let settings = "[brake]\ncustomers = 2\nwithin = \"1h\"\n[api]\n";
    consortium.nodes[2].edit("node.toml", "[api]\n", settings);
    consortium = consortium.run(3).await;
    let coil = &consortium.nodes[2];
    let lines: Vec<String> = (1..=6)
        .map(|number| format!("C-{number},d-{number}"))
        .collect();
    let text = format!("reference,device\n{}\n", lines.join("\n"));
    import(coil, "customers.csv", &text, &[]);
    let status = || said(&["node", "status", "--node", &coil.api()])["brake"].clone();
    for name in ["d-1", "d-2"] {
        lock(&consortium, name).await;
        applies(coil, name, Measure::Lock).await;
    }
    // A stranger does not count.
    lock(&consortium, "stranger").await;
    applies(coil, "stranger", Measure::Lock).await;
    assert_eq!(
        (&status()["waiting"], &status()["engaged_at"]),
        (&0.into(), &serde_json::Value::Null)
    );
    for name in ["d-3", "d-4"] {
        lock(&consortium, name).await;
        applies(&consortium.nodes[0], name, Measure::Lock).await;
    }
    eventually("two wait", async || match status() {
        brake if brake["waiting"] == 2 => Ok(()),
        brake => Err(brake.to_string()),
    })
    .await;
    let held = look_up(coil, "d-3").await;
    assert_eq!(
        (held.apply(), held.applied_because()),
        (Measure::Review, AppliedBecause::Waits)
    );
    let queue = said(&["review", "list", "--node", &coil.api()]);
    let items = queue["items"].as_array().expect("a list");
    let waiting: Vec<_> = items
        .iter()
        .map(|it| (&it["customers"][0], &it["braked"]))
        .collect();
    assert_eq!(
        waiting,
        [(&"C-3".into(), &true.into()), (&"C-4".into(), &true.into())]
    );

    let person = [
        "--by",
        "li",
        "--why",
        "a mistake of bolt",
        "--node",
        &coil.api(),
    ];
    let answer = |answer: &str| said(&[&["review", "brake", answer], &person[..]].concat());
    assert_eq!(answer("keep-back")["subjects"], 2);
    eventually("nobody waits", async || match status() {
        brake if brake["waiting"] == 0 => Ok(()),
        brake => Err(brake.to_string()),
    })
    .await;
    let kept = look_up(coil, "d-3").await;
    assert_eq!(
        (kept.apply(), kept.applied_because()),
        (Measure::Review, AppliedBecause::Refused)
    );

    lock(&consortium, "d-5").await;
    eventually("one waits", async || match status() {
        brake if brake["waiting"] == 1 => Ok(()),
        brake => Err(brake.to_string()),
    })
    .await;
    assert_eq!(answer("let-through")["subjects"], 1);
    applies(coil, "d-5", Measure::Lock).await;
    // So do those who come next.
    lock(&consortium, "d-6").await;
    applies(coil, "d-6", Measure::Lock).await;
    let refused = say(&[&["review", "brake", "let-through"], &person[..]].concat());
    assert!(
        refused.code == Some(5) && refused.stderr.contains("NOT_BRAKED"),
        "{refused:?}"
    );
    let audit = said(&["audit", "--node", &coil.api()]).to_string();
    assert!(
        audit.contains("BRAKE_KEPT_BACK") && audit.contains("BRAKE_LET_THROUGH"),
        "{audit}"
    );
}

#[tokio::test]
async fn the_review_queue_is_for_customers_and_applicants() {
    let policy = format!("{POLICY}{REVIEWED}");
    let consortium = Consortium::found_with(&["acme", "bolt", "coil"], &policy)
        .run(3)
        .await;
    let coil = &consortium.nodes[2];
    let queue = async || {
        let request = v1::ListQueueRequest::default();
        let items = coil
            .review()
            .await
            .list_queue(request)
            .await
            .expect("it answers");
        items.into_inner().items.len()
    };
    let has = async |expected: usize| {
        eventually(
            &format!("{expected} are in the queue"),
            async || match queue().await {
                found if found == expected => Ok(()),
                found => Err(format!("{found}")),
            },
        )
        .await;
    };
    for name in ["d-1", "stranger", "applicant"] {
        lock(&consortium, name).await;
    }
    has(3).await;
    import(coil, "customers.csv", "reference,device\nC-1,d-1\n", &[]);
    has(1).await;
    eventually("who applies is in the queue", async || {
        look_up(coil, "applicant").await;
        match queue().await {
            2 => Ok(()),
            found => Err(format!("{found}")),
        }
    })
    .await;
    // The others have not named their customers.
    let request = v1::ListQueueRequest::default();
    let others = consortium.nodes[0].review().await.list_queue(request).await;
    assert_eq!(others.expect("it answers").into_inner().items.len(), 3);
    said(&["customers", "remove", "C-1", "--node", &coil.api()]);
    has(3).await;
}

#[tokio::test]
async fn whose_application_is_checked_is_in_the_review_queue() {
    let policy = format!("{POLICY}{REVIEWED}");
    let consortium = Consortium::found_with(&["acme", "bolt", "coil"], &policy)
        .run(3)
        .await;
    let coil = &consortium.nodes[2];
    let has = async |expected: usize| {
        eventually(
            &format!("{expected} are in the queue"),
            async || match queued(coil).await {
                found if found == expected => Ok(()),
                found => Err(format!("{found}")),
            },
        )
        .await;
    };
    lock(&consortium, "applicant").await;
    has(1).await;
    import(coil, "customers.csv", "reference,device\nC-1,d-1\n", &[]);
    has(0).await;
    let id_type = v1::IdType::IdNumber.into();
    let number = v1::RawIdentifier {
        id_type,
        value: "11010519491231002X".to_owned(),
    };
    let number = v1::Subject {
        by: Some(By::Identifier(number)),
    };
    let request = v1::CheckApplicationRequest {
        // It is recorded under the number, and the device is locked.
        applicant: Some(v1::Applicant {
            identifiers: vec![number, device("applicant")],
            customer: String::new(),
        }),
        case_ref: "A-1".to_owned(),
        ..check_request()
    };
    eventually("the applicant is in the queue", async || {
        let checked = coil
            .activities()
            .await
            .check_application(request.clone())
            .await;
        let checked = checked.expect("it answers").into_inner();
        if queued(coil).await == 1 {
            Ok(())
        } else {
            Err(format!("{:?}", checked.identifiers))
        }
    })
    .await;
}

async fn queued(node: &Node) -> usize {
    let queue = node
        .review()
        .await
        .list_queue(v1::ListQueueRequest::default())
        .await;
    queue.expect("it answers").into_inner().items.len()
}

#[tokio::test]
async fn a_notice_names_who_reported_and_a_flag_keeps_the_reference_of_one() {
    let consortium = Consortium::found(&["acme", "bolt"]);
    for node in &consortium.nodes {
        node.set("time_zone", "Asia/Shanghai");
    }
    let consortium = consortium.run(2).await;
    lock(&consortium, "d-1").await;
    let acme = &consortium.nodes[0];
    applies(acme, "d-1", Measure::Lock).await;
    let api = acme.api();
    let told = said(&[
        "explain",
        "--device",
        "d-1",
        "--borrower",
        "--lang",
        "en",
        "--node",
        &api,
    ]);
    let text = told["text"].as_str().expect("text");
    assert!(
        text.contains("we cannot offer you credit at present"),
        "{text}"
    );
    assert!(
        text.contains("reported by acme") && text.contains("bolt"),
        "{text}"
    );
    assert_eq!(told["time_zone"], "Asia/Shanghai");

    let draft = flag(crate::support::calls::tag(5), Severity::High);
    let draft = v1::FlagDraft {
        notice_ref: "letter 13800138000/7".to_owned(),
        ..draft
    };
    let (id, _) = acme.raise(draft.clone()).await;
    let asked = v1::GetFlagsRequest {
        statements: vec![id.0.to_vec()],
        ..Default::default()
    };
    let found = acme
        .platform()
        .await
        .get_flags(asked.clone())
        .await
        .expect("it answers");
    assert_eq!(found.into_inner().flags[0].notice_ref, draft.notice_ref);
    for wrong in ["11010519491231002X", ""] {
        let wrong = v1::FlagDraft {
            notice_ref: wrong.to_owned(),
            ..draft.clone()
        };
        let refused = acme.platform().await.raise_flags(raising(wrong)).await;
        let refused = refused.expect_err("it names a person, or no notice");
        assert!(refused.message().contains("notice_ref"), "{refused:?}");
    }
}
