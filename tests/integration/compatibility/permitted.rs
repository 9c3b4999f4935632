//! The only differences from the newest release that programs may see, apart from new JSON fields.

/// Each entry corrects a wrong result, and belongs in the changelog too. A release empties the table.
///
/// Copy the fields from the failure, and replace what varies with `*`.
pub(super) const PERMITTED: &[Permitted] = &[
    Permitted {
        corrects: "A preview refused a call with several flags, which the call itself accepts.",
        run: "*",
        call: "* PreviewAction *",
        path: "/error*",
        released: "*expected one flag in a preview*",
        today: "*",
        extent: Extent::Answer,
    },
    Permitted {
        corrects: "The refusal of an identity number did not say which country it expects.",
        run: "*",
        call: "*",
        path: "/*",
        released: "*expected 18 digits (the last may be X), or 15 digits of the old form*",
        today: "*expected 18 digits (the last may be X) or the old 15 for China*",
        extent: Extent::Value,
    },
    reworded("*CLOSE is only ever confirmed*", "*CLOSE can only be confirmed*"),
    reworded("*does not wait for a person here*", "*is not awaiting confirmation*"),
    reworded("*expected a time that has come*", "*expected a time that is not in the future*"),
    reworded("*the brake makes nobody wait*", "*no measure is waiting at the brake*"),
    reworded("*this token does not hold*", "*this token is not valid*"),
    Permitted {
        corrects: "An import did not warn that it had guessed what its columns mean.",
        run: "imports.*",
        call: "* loan import guessed.csv *",
        path: "/stderr/*",
        released: "*",
        today: "*o confirm *",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "The question about a missing column did not list the titles to choose from.",
        run: "*",
        call: "* import *",
        path: "/stderr/*",
        released: "*replace TITLE with the column's title.*",
        today: "*replace TITLE with the column's title, one of *",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "An import advised a terminal, but did not say that --yes suppresses its questions.",
        run: "*",
        call: "* import *",
        path: "/stderr/*",
        released: "*run the command in a terminal to be asked*",
        today: "*run the command in a terminal with --confirm-map and without --yes*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "The audit entries of an approved write did not name its request.",
        run: "*",
        call: "*",
        path: "/body/entries/*/approval",
        released: r#""0""#,
        today: "*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "The preview of an approval showed a recall as changing nothing.",
        run: "recalls.strict",
        call: r#"* PreviewAction *"approve"*"#,
        path: "/body/after/*",
        released: "*",
        today: "*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "The preview of an approval showed the brake's measures as still waiting.",
        run: "brake.strict",
        call: r#"* PreviewAction *"approve"*"#,
        path: "/body/after/appliedBecause",
        released: "*_WAITS*",
        today: "*_REFUSED*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "Justified locks ended between the approvals of a recall and of its restore.",
        run: "recalls.strict",
        call: "* flag recall * --restore *",
        path: "/stderr/*",
        released: "(nothing)",
        today: "*the request also restores*",
        extent: Extent::RestOfRun,
    },
    Permitted {
        corrects: "Justified locks ended between the records of a recall and of its restore.",
        run: "recalls.*",
        call: "* flag recall * --restore *",
        path: "/stdout/*",
        released: "*<flag *.000001Z*",
        today: "*<flag *",
        extent: Extent::RestOfRun,
    },
    Permitted {
        corrects: "A borrower's second activity was previewed with another measure than its write returns.",
        run: "activity.*",
        call: "* PreviewActivity *",
        path: "/body/previews/1/before",
        released: "*",
        today: "*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A dry run omitted the warning that the import gives.",
        run: "customers.*",
        call: "* customers import * --dry-run",
        path: "/std*",
        released: "(nothing)",
        today: "*your flags still count under a document*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "The plan for two customers who swap documents had a measure that the import does not give.",
        run: "customers.*",
        call: "* customers import swapped.csv *",
        path: "/stdout/*",
        released: "*ZERO_LIMIT*",
        today: "*NONE*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "One person could give a customer a stranger's ID number.",
        run: "customers.strict",
        call: r#"li AddCustomers *"C-4"*"#,
        path: "/error",
        released: "null",
        today: "*APPROVAL_PENDING*",
        extent: Extent::RestOfRun,
    },
    // Only for seeds with an override below FREEZE. The others compare the rest of the script.
    Permitted {
        corrects: "One person could add a stranger's passport to a customer.",
        run: "customers.strict",
        call: r#"li AddCustomers *"C-2"*ID_TYPE_PASSPORT*"#,
        path: "/error",
        released: "null",
        today: "*APPROVAL_PENDING*",
        extent: Extent::RestOfRun,
    },
    Permitted {
        corrects: "One person could prevent a lock by withdrawing a mild flag as DISPUTE_UPHELD.",
        run: "flags.strict",
        call: "li PreviewAction *DISPUTE_UPHELD*",
        path: "/body/needsApproval",
        released: "false",
        today: "true",
        extent: Extent::RestOfRun,
    },
    Permitted {
        corrects: "One person could link a stranger to a debtor with a new customer.",
        run: "*.strict",
        call: "li AddCustomers *JOINT*",
        path: "/error",
        released: "null",
        today: "*APPROVAL_PENDING*",
        extent: Extent::RestOfRun,
    },
    Permitted {
        corrects: "A request that no longer did anything was reported as a conflict.",
        run: "approvals.*",
        call: "wang Approve *duplicate*",
        path: "/error*",
        released: "*ACTION_CONFLICT*",
        today: "*",
        extent: Extent::RestOfRun,
    },
    Permitted {
        corrects: "The preview of an undo counted a borrower once for each document.",
        run: "imports.*",
        call: "backend PreviewUndo *",
        path: "/body/measures/0/subjects",
        released: "*2*",
        today: "*1*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "One person could overturn two people's refusal.",
        run: "review.strict",
        call: r#"li PreviewAction *"confirm"*"#,
        path: "/body/needsApproval",
        released: "false",
        today: "true",
        extent: Extent::RestOfRun,
    },
    Permitted {
        corrects: "The brake did not count the FREEZE that stands in for a manual LOCK.",
        run: "brake.*",
        call: "* ListQueue *",
        path: "/body/items/*/braked",
        released: "false",
        today: "true",
        extent: Extent::RestOfRun,
    },
    Permitted {
        corrects: "A letter did not say how long a loan was overdue.",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/text",
        released: "*",
        today: "*Late payments reported in your name*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A Chinese letter gave the first report as the start of the arrears.",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/text",
        released: "* 起，*",
        today: "*首次记录日*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A Chinese letter did not say how long a loan was overdue.",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/text",
        released: "*",
        today: "*被报送的逾期记录*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A letter advised a victim of identity theft to repay.",
        run: "*",
        call: "* GetCase *",
        path: "/body/notice/borrower/repaymentHelps",
        released: "true",
        today: "false",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "An approver was not shown the effect of a request.",
        run: "*",
        call: "* review approv*",
        path: "/stderr/*",
        released: "(nothing)",
        today: "*effect*: *",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A recall's dry run counted identifiers, and not the people whom its approval covers.",
        run: "*",
        call: "* flag recall *--dry-run*",
        path: "/stderr/*",
        released: "(nothing)",
        today: "*effect: *",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "The audit log's borrower filter missed imports and requests.",
        run: "*",
        call: r#"* SearchAudit *"borrower"*"#,
        path: "/body/entries/*",
        released: "(nothing)",
        today: r#"{"act":*"#,
        extent: Extent::Value,
    },
    Permitted {
        corrects: "Nothing warned that a token and an account can count as two people.",
        run: "*",
        call: "* token *",
        path: "/stderr/*",
        released: "(nothing)",
        today: "*they count as two people*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A write that could never be approved was stored as a request.",
        run: "invalid.strict",
        call: "li RaiseFlags *",
        path: "/error/details/0/debug/reason",
        released: "*APPROVAL_PENDING*",
        today: "*SIMULATED_APART*",
        extent: Extent::RestOfRun,
    },
    Permitted {
        corrects: "A report moved a loan to another borrower without a warning.",
        run: "loans.*",
        call: r#"* *Loans *"L-2"*"correction":false*"#,
        path: "/body/outcomes/0/why",
        released: r#""""#,
        today: "*was reported for another borrower before*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A report moved a loan to another borrower without a warning.",
        run: "loans.*",
        call: r#"* *Loans *"L-2"*"correction":false*"#,
        path: "/body/outcomes/0/whyDiagnostic",
        released: "null",
        today: "*LOAN_BORROWER_CHANGED*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "A history flag over the quota was never signed unless its report was sent again.",
        run: "quota.*",
        call: r#"* *Loans {"backfill"*"#,
        path: "/body/outcomes/0/why",
        released: "*send the report again when there is room*",
        today: "*the node signs it when there is room*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "An import said that loans missing from its list stay flagged, although their flags decay.",
        run: "*",
        call: "* loan import *",
        path: "/stdout/*",
        released: "*They stay flagged until you list them*",
        today: "*decay and expire unless you list them again*",
        extent: Extent::Value,
    },
    Permitted {
        corrects: "The quota refused an easing, and so kept the more severe flag in force.",
        run: "quota.*",
        call: r#"* PreviewLoans *"daysOverdue":31,*"#,
        path: "/body/outcomes/0/whyDiagnostic/code",
        released: "*OVER_QUOTA_REFUSED*",
        today: "*LOAN_FLAG_WAITS*",
        extent: Extent::RestOfRun,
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

/// An error with new wording. Its code, reason and exit code must still be equal.
const fn reworded(released: &'static str, today: &'static str) -> Permitted {
    Permitted {
        corrects: "An error message was hard to understand.",
        run: "*",
        call: "*",
        path: "/*",
        released,
        today,
        extent: Extent::Value,
    }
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
        assert!(!entry.corrects.is_empty(), "{}: which result was wrong?", entry.call);
        assert!(entry.path.starts_with('/'), "too broad: {}", entry.corrects);
    }
}
