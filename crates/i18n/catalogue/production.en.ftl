## Doctor: the checks of --production

production_complete = { $config } has every production setting
production_turned_off = { $setting } turns a safeguard off
production_missing = { $setting } is not set for production
production_set = set { $line } at the top of { $config }, and restart the node
production_set_in_table = set { $line } under [{ $table }] in { $config }, and restart the node
production_keys = the charter has this member's governance and recovery keys
production_no_governance_key = the charter has no governance key for this member
production_no_recovery_key = the charter has no recovery key for this member
production_no_key_why = if too many members cannot sign or replace a lost key, the charter can never change
production_no_key_fix =
    run `interlock key generate --governance DIR` on another machine, and propose the key that it prints:
    { $command }
production_charter_unchecked = the recovery key and the contact for borrowers were not checked
production_charter_unchecked_why = they are in the current charter, which could not be read from the node
production_charter_unchecked_fix = run this command again as the node's user, while the node is running

production_risk_core_dumps = a core dump contains keys and identifiers
production_risk_journal = the journal keeps traces of erased borrowers permanently
production_risk_idempotency_keys = idempotency keys accumulate without limit
production_risk_report_interval = if your reporting job stops, nothing warns you until its flags decay
production_risk_simulated = the node enforces no measure and sends no flag
production_risk_require_notice = a borrower can be flagged without a record that they were notified
production_risk_four_eyes = one employee can impose or lift a lock at every lender
production_risk_brake = one wrong list or policy can cut off all of your customers at once
production_risk_keep_lookups = logged look-ups are personal data, and are never deleted
production_risk_consent = a borrower can be looked up without a purpose or their consent
production_risk_metrics = without metrics, no alert can fire

## Doctor: whether the lender is protected

protection_stacking = the consortium has enough lenders for an activity rule to reach REVIEW
protection_no_stacking_rule = no activity rule of the policy reaches REVIEW
protection_too_few_lenders = too few lenders for any activity rule to reach REVIEW for a new applicant: that takes { $needed } independent lenders, and the charter has { $lenders }
protection_stacking_why = a loan stacker can borrow from every member without being questioned
protection_stacking_fix = admit more lenders, or use a counter with a policy such as `fast` or `cautious`, which need three: { $see }
protection_unshared = running loans that are not shared with the counter: { $count } of { $running }
protection_unshared_why = no lender's application check counts them, so their borrowers can stack loans
protection_unshared_fix = where you have the borrower's consent, report them with record_activity and granted_at, or import them with --record-activity; mark the others with keep_private
protection_shared = running loans that you have asked to share with the counter: { $running } of { $running }
protection_no_loans = you have reported no running loan
protection_no_loans_why = application checks count only the loans that lenders share
protection_unshared_skipped = running loans were not checked for being shared with the counter
protection_held = flags of { $member } in held records: { $count }
protection_held_total = records that have been held, including any accepted since: { $count }
protection_held_why = they exceeded the quota, and protect nobody until other members accept them
protection_held_fix =
    have them accepted or recalled, and raise the quota if it is too small: { $see }
    { $command }
protection_lone_node = this member runs a lone node
protection_lone_node_why = if its disk fails, you lose the loan reports, customers and manual actions since the last backup, and the stored checks
protection_lone_node_fix = add a second node: { $see }
protection_why =
    { KNOWN($since) ->
        [yes] you have not been fully protected since { $since }
       *[no] you are not fully protected
    }
