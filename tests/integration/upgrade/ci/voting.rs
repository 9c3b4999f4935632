//! Votes among members that run different versions.

use crate::support::governed::all_at;
use crate::upgrade::mixed_consortium::MixedConsortium;
use crate::voting::company::Company;

fn companies(consortium: &MixedConsortium) -> [Company; 4] {
    consortium.nodes.each_ref().map(|it| {
        let key = consortium
            .path("governance")
            .join(&it.node.name)
            .join("governance.key");
        Company::with_key(&it.node, &key)
    })
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the released program"]
async fn each_version_collects_the_votes_of_the_other() {
    let Some(consortium) = MixedConsortium::start().await else {
        return;
    };
    let nodes = consortium.nodes.each_ref().map(|it| &it.node);
    let [acme, bolt, coil, dune] = &companies(&consortium);

    let hash = coil.propose("--rules 4");
    coil.adopt(&hash, &[acme, bolt, dune]).await;
    all_at(&nodes, 2).await;

    let hash = acme.propose("--limit disputes_a_day=7");
    acme.adopt(&hash, &[bolt, coil, dune]).await;
    all_at(&nodes, 3).await;
}
