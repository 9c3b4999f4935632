## One lender's gain in a back-test

member_note_loans = All the loans are treated as this lender's, with the outcomes that their file gives.
member_note_alone = Acting alone applies the same policy to this lender's own evidence, and sharing applies it to all the evidence supplied. Both use only what had been reported at the time of the application.
member_note_other_sources = The lender's scorecards and credit bureaus are not considered. If they gave the same warnings, sharing adds less.
member_note_first_policy = Acting alone and sharing are compared under the first policy only.
member_lenders = Lenders with evidence
member_no_others = Only this lender's evidence was supplied, so sharing can add nothing.
member_ranking = How well all the evidence ranks risk
member_shorter_lists = This lender's lists cover fewer months than the others' lists. What it knew in the missing months is left out, which can overstate the gain.
member_note_unshared = The comparison also counts this lender's flags for reasons that the policy does not share. The ranking of risk leaves them out, so its counts can differ.
