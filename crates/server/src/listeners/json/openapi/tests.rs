use std::collections::BTreeSet;

use super::*;

/// Every value of a document with the name under which it is.
fn values<'a>(name: &'a str, value: &'a Value, found: &mut Vec<(&'a str, &'a Value)>) {
    found.push((name, value));
    match value {
        Value::Object(fields) => fields
            .iter()
            .for_each(|(name, value)| values(name, value, found)),
        Value::Array(items) => items.iter().for_each(|item| values(name, item, found)),
        _ => {}
    }
}

#[test]
fn every_method_is_described_and_every_reference_leads_somewhere() {
    let document = document();
    let paths = document["paths"].as_object().expect("they are there");
    for service in DESCRIPTORS.services() {
        for method in service.methods() {
            let path = format!("/{}/{}", service.full_name(), method.name());
            let is_callable = callers(&path).is_some() && !method.is_client_streaming();
            assert_eq!(paths.contains_key(&path), is_callable, "{path}");
        }
    }
    let ids: BTreeSet<&str> = paths
        .values()
        .map(|path| path["post"]["operationId"].as_str().expect("a name"))
        .collect();
    assert_eq!(ids.len(), paths.len(), "each has its own");
    let mut found = Vec::new();
    values("", &document, &mut found);
    let references = found.iter().filter(|(name, _)| *name == "$ref");
    let mut count = 0;
    for (_, reference) in references {
        let place = reference
            .as_str()
            .and_then(|it| it.strip_prefix('#'))
            .expect("within it");
        assert!(
            document.pointer(place).is_some_and(Value::is_object),
            "{place}"
        );
        count += 1;
    }
    assert!(count > paths.len());
}

#[test]
fn values_are_described_as_the_api_has_them() {
    let document = document();
    let at = |place: &str| document.pointer(place).unwrap_or_else(|| panic!("{place}"));
    let draft = |field: &str| at(&format!("/components/schemas/FlagDraft/properties/{field}"));
    assert_eq!(draft("observedAt")["format"], "date-time");
    assert_eq!(draft("evidenceDigest")["contentEncoding"], "base64");
    assert_eq!(draft("severity")["$ref"], "#/components/schemas/Severity");
    assert_eq!(draft("derivedFrom")["type"], "array");
    let sequence = at("/components/schemas/PublishResponse/properties/sequence");
    assert_eq!(
        (&sequence["type"], &sequence["pattern"]),
        (&json!("string"), &json!("^[0-9]+$"))
    );
    let within = at("/components/schemas/ActivityCounts/properties/within");
    assert_eq!(within["type"], "string", "7 days are \"604800s\"");
    let measures = at("/components/schemas/Measure/enum")
        .as_array()
        .expect("names");
    assert!(measures.contains(&json!("MEASURE_FREEZE")));
    let codes = at("/components/schemas/DiagnosticCode");
    assert!(codes.get("enum").is_none(), "later releases add codes");
    let listed = codes["description"].as_str().expect("a text");
    assert!(listed.contains("DIAGNOSTIC_CODE_LOAN_FIELD_IGNORED"));

    let lookup = at("/paths/~1interlock.v1.Platform~1Lookup/post");
    assert_eq!(
        lookup["security"],
        json!([{ "token": ["lookup"] }, { "token": ["review"] }])
    );
    let about = lookup["description"].as_str().expect("a text");
    assert!(
        about.contains("1,000 subjects") && about.contains("role lookup or review"),
        "{about}"
    );
    let exposure = at("/paths/~1interlock.v1.Reports~1ExportExposure/post");
    assert_eq!(
        exposure["security"],
        json!([{ "token": ["review"] }, { "token": ["lookup", "flag"] }])
    );
    assert_eq!(
        at("/paths/~1grpc.health.v1.Health~1Check/post/security"),
        &json!([])
    );
}
