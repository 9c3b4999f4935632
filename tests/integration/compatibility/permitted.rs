//! The only differences from the newest release that programs may see, apart from new JSON fields.

/// Each entry corrects a wrong result, and belongs in the changelog too. A release empties the table.
///
/// Copy the fields from the failure, and replace what varies with `*`.
pub(super) const PERMITTED: &[Permitted] = &[
    Permitted {
        corrects: "A lender was not told how to report new arrears after an upheld dispute.",
        run: "*",
        call: "*",
        path: "/*/why",
        released: "*a dispute was upheld at *",
        today: "*a dispute was upheld at *--new-facts*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A letter promised an end of the measure, although the lender's own stricter one stays.",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/text",
        released: "*Separately, a milder measure*unless new reports arrive*",
        today: "*This is our own decision*Separately, a milder measure*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A Chinese letter promised an end of the measure, although the lender's own stricter one stays.",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/text",
        released: "*另有一项较轻的措施*如无新的报送记录*",
        today: "*本机构自行作出的决定*另有一项较轻的措施*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A letter announced a milder measure without saying that the lender's own stays.",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/text",
        released: "*unless new reports arrive*",
        today: "*unless new reports arrive*our own decision stays in force*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A Chinese letter announced a milder measure without saying that the lender's own stays.",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/text",
        released: "*如无新的报送记录*",
        today: "*如无新的报送记录*在变更前仍然有效*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A letter gave the result of a dispute near its end.",
        run: "*",
        call: "*",
        path: "/body*/text",
        released: "*What applies* dispute of *",
        today: "* dispute of *What applies*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A Chinese letter gave the result of a dispute near its end.",
        run: "*",
        call: "*",
        path: "/body*/text",
        released: "*借款服务状态*异议*",
        today: "*异议*借款服务状态*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "The approval of a dispute was listed as a result to tell the borrower.",
        run: "*",
        call: "* ListUntold *",
        path: "/body/results*",
        released: r#"*"APPROVAL_GRANTED"*"requested":"DISPUTE"*"#,
        today: "(nothing)",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "The decision on an answer was listed beside the result of its dispute.",
        run: "*",
        call: "* ListUntold *",
        path: "/body/results*",
        released: r#"*"requested":"RESOLVE"*"#,
        today: "(nothing)",
        extent: Extent::Value,
    },
];

/// A permitted difference. All five patterns must match in full; `*` matches any text.
#[derive(Clone, Copy)]
pub(super) struct Permitted {
    /// The release's wrong result.
    pub(super) corrects: &'static str,
    /// The script and its mode, such as `loans.strict`.
    pub(super) run: &'static str,
    /// The caller, and the call or command.
    pub(super) call: &'static str,
    /// The place in the answer.
    pub(super) path: &'static str,
    /// The release's value, as JSON.
    pub(super) released: &'static str,
    /// Today's value, as JSON.
    pub(super) today: &'static str,
    pub(super) extent: Extent,
}

/// How much may differ once an entry matches.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Extent {
    /// Only that value.
    Value,
    /// The whole answer, as when a call is now refused.
    Answer,
    /// All later answers too, because the nodes now hold different data. Put such a call last in its script.
    RestOfRun,
}

#[test]
fn every_entry_names_the_wrong_result_and_a_place() {
    for entry in PERMITTED {
        assert!(
            !entry.corrects.is_empty(),
            "{}: which result was wrong?",
            entry.call
        );
        assert!(entry.path.starts_with('/'), "too broad: {}", entry.corrects);
    }
}
