## Acting alone and sharing: the simulator, the back-test and a lender's results

gain_loss_prevented = Loss prevented
gain_applications_warned = Applications with a warning
gain_bad_warned = Bad loans warned of
gain_good_troubled = Good borrowers troubled
gain_good_questioned = Good borrowers questioned
gain_wrongful_measures = Wrongful measures
gain_induced_defaults = Defaults caused by restrictions
gain_comparison = Acting alone and sharing
gain_item = Item
gain_alone = Acting alone
gain_sharing = Sharing
gain_only_sharing = Only with sharing
gain_assumptions = Assumptions
gain_labelled = { $label }: { $value }
gain_share = { $count } of { $of }, { $percent }% ({ $low }–{ $high }%)
gain_few_events = { $value } †
gain_no_cases = no cases
gain_note_terms = Acting alone means the same policy with only the lender's own evidence. A warning is REVIEW (ask for proof) or a more severe measure. A borrower is troubled by any warning, and questioned at REVIEW.
gain_note_shares = Brackets give 95% confidence intervals. The last column counts cases that occur with sharing and not alone, so it can exceed the difference.
gain_note_few_events = † marks a figure that rests on fewer than { $events } events.
gain_note_refused = Refused applications have no outcome, so the loss prevented cannot be measured.
gain_note_per_loan = A borrower counts once per loan, and the intervals treat loans as independent.
