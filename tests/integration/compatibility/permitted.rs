//! The only differences from the newest release that programs may see, apart from new JSON fields.

/// Each entry corrects a wrong result, and belongs in the changelog too. A release empties the table.
///
/// Copy the fields from the failure, and replace what varies with `*`.
pub(super) const PERMITTED: &[Permitted] = &[
    Permitted {
        corrects: "an English letter said that disputed information no longer counts, although the lender can report it again",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/text",
        released: "*no longer counts*",
        today: "*the lender report* again*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "a Chinese letter said that disputed information no longer counts, although the lender can report it again",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/text",
        released: "*",
        today: "*再次报送*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "a report on a blocked loan named the wrong remedy, or did not mention the block",
        run: "*",
        call: "*",
        path: "/body/*",
        released: "*",
        today: "*interlock loan reinstate*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "new facts that reinstated nothing did not say so",
        run: "*",
        call: "*",
        path: "/body/*/warnings/*",
        released: "*",
        today: "*not reinstated*",
        // The new warning moves those that follow it.
        extent: Extent::Answer,
    },
    Permitted {
        corrects: "a settled loan that was reported as running again gave no warning",
        run: "*",
        call: "*",
        path: "/body/*",
        released: "*",
        today: "*the loan runs again, although it was*settled*",
        // The warning also sets the outcome's diagnostic.
        extent: Extent::Answer,
    },
    Permitted {
        corrects: "loan show did not say that a dispute blocks the loan, or keeps it from counting",
        run: "*",
        call: "* loan show *",
        path: "/stdout/*",
        released: "(nothing)",
        today: "*A dispute *",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "loan show named no remedy for such a loan",
        run: "*",
        call: "* loan show *",
        path: "/stdout/*",
        released: "(nothing)",
        today: "\"remedy  *",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "loan show did not name the command that reinstates such a loan",
        run: "*",
        call: "* loan show *",
        path: "/stdout/*",
        released: "(nothing)",
        today: "*interlock loan reinstate*",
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
