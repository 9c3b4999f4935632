## Whose measures change

ui_moves_without = Without the change
ui_moves_with = With it
ui_moves_stays_at = Applied
ui_moves_instead_of = Otherwise
ui_moves_braked = Held by the brake
ui_moves_braked_hint = The stricter measure waits until our staff decide on it.
ui_moves_unconfirmed = Awaiting approval
ui_moves_unconfirmed_hint = The stricter measure needs a person’s approval here.
ui_moves_kept = Keep an existing measure below its threshold
ui_moves_kept_hint = Their risk points are too low to trigger this measure, but high enough to keep it (exit_percent). A new case with the same points gets the milder one.

## The list of drafts

ui_drafts_title = Charter drafts
ui_drafts_lead = A draft changes nothing until enough members have signed it and its proposer applies it.
ui_drafts_unavailable = Could not check for changes to the charter. { $why }
ui_drafts_unreadable = Our node cannot read a charter draft from { $members }. Ask your administrator whether it needs an upgrade.
ui_drafts_unreachable = Our node cannot reach { $members }, so their charter drafts and signatures may be missing.
ui_draft_title = Draft of charter version { $version } from { $proposer }
ui_draft_announcement = { $title } · { $stage }
ui_draft_overtaken = Our draft { $reference } of charter version { $version } was overtaken by another version. Propose its changes again, or withdraw it.
ui_draft_awaits_us = Awaiting our signature
ui_draft_sending = Our signature is on its way
ui_draft_awaits_others = Awaiting other members
ui_draft_ready = Ready for us to apply
ui_draft_awaits_proposer = Ready for its proposer to apply

## One draft

ui_draft_closed = This draft is not open. It may have been applied, withdrawn or overtaken by another version, or have expired. The Policy page lists the open drafts.
ui_draft_dates = Its policy, limits and quotas would take effect on { $from }. Changes of members and their keys take effect as soon as it is applied. The draft expires on { $until }.
ui_draft_late = Its effective date has passed, so all decisions since then would be revised. Ask for a new draft, or add --late when you sign and apply it.
ui_draft_early_pepper = It leaves less than two days to install a new pepper. From its effective date, calls will be refused until every lender has fetched the pepper, restarted its node and registered its customers again. Ask for a draft that is dated 14 days ahead.
ui_draft_supersedes = It replaces every version dated { $date } or later. Any of their changes that it keeps take effect at that time.
ui_draft_follows = Version { $version } still takes effect first, on { $date }. Measures that begin under it can outlast it. If it is wrong, ask for a draft that supersedes it.
ui_draft_resolves = It discards conflicting charter versions, whose changes are not shown here. Have your administrator list them with “interlock charter review”.
ui_draft_newer_rules = Every member’s node must support rules { $rules } before it is applied.
ui_draft_signed_rival = We or an affiliate have signed a competing draft. If both get enough signatures, the members can end up with conflicting charters.
ui_draft_changes_title = What would change
ui_draft_no_changes = It changes no member, limit or part of the policy.
ui_draft_base = Version { $version }
ui_draft_proposed = Draft
ui_draft_needs_role = You need the role review or govern to see the effect on our customers.
ui_draft_review_failed = The effect could not be calculated. { $why }
ui_draft_evaluated = Customer accounts evaluated: { $count }. The figures assume that no flag is raised or renewed meanwhile, and no other member sees them. For our customers they include what was eased or set by hand here.
ui_draft_customers_today = Our customers, if its policy took effect today
ui_draft_borrowers_today = All borrowers if its policy took effect today, counted per identifier
ui_draft_customers_now = Our customers, as soon as it is applied and before its policy takes effect
ui_draft_customers_then = Our customers, once it is fully in force on { $time }
ui_draft_borrowers_then = All borrowers on the effective date, counted per identifier
ui_draft_no_brake = We have no brake that limits how many customers are restricted at once.
ui_draft_brake_engages = Our brake would engage, because too many customers would be restricted at once.
ui_draft_brake_engaged_anyway = Our brake would be engaged with or without this draft.
ui_draft_brake_stays_off = Our brake would not engage.
ui_draft_voided = Records of feed { $feed } that would become void: { $records }. Repaid flags that would count again: { $flags }. Repaid loans that would count as running: { $loans }.
ui_draft_voided_partial = { $text } The true numbers may be higher.
ui_draft_signatures_title = Signatures
ui_draft_quorum =
    { $signed } signed, { $needed } needed{ KNOWN($version) ->
        [yes] , among the members of version { $version }
       *[no] { "" }
    }
ui_draft_signed = Signed
ui_draft_missing = Not signed
ui_draft_nobody = Nobody
ui_draft_signers_reported = As reported by the proposer, which collects the signatures.
ui_draft_next_title = Next steps for your administrator
ui_draft_step_save = If we agree, save the draft at our node:
ui_draft_step_sign = Sign it on the offline machine that has our governance key. Check that it prints the hash below:
ui_draft_step_vote = Back at the node, send the signature. It cannot be taken back:
ui_draft_step_apply = Apply it for all members:
ui_draft_step_withdraw = To withdraw our draft:
ui_draft_nothing_to_do = There is nothing for us to do.
ui_draft_hash = The draft’s hash: { $hash }

## Changes other than the policy

ui_charter_name = Name of the consortium
ui_charter_quorum = Signatures that a new version needs
ui_charter_pepper = Shared secret for identifiers (pepper)
ui_charter_epoch = Epoch { $epoch }
ui_charter_member =
    { KNOWN($name) ->
        [yes] { $name } ({ $id })
       *[no] { $id }
    }
ui_charter_status = Membership
ui_charter_active = Active
ui_charter_suspended = Suspended
ui_charter_removed = Removed permanently
ui_charter_member_name = Name
ui_charter_group = Group of affiliates
ui_charter_borrower_contact = Contact for borrowers
ui_charter_address = Node address
ui_charter_governance_key = Governance key
ui_charter_recovery_key = Recovery key
ui_charter_feed = Feed { $number }
ui_charter_feed_key = Key: { $key }
ui_charter_feed_ends = Ends at record { $sequence }; later ones are void
ui_charter_trustee = Trustee: { $member }
ui_charter_no_quota = No quota
ui_charter_quota = Flags allowed within { $period }: { $flags }
ui_charter_allowance = Extra flags from { $from } to { $until }: { $flags }
