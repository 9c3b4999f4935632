## The Consortium page

ui_consortium_summary =
    { $name } · { $count ->
        [one] { $count } member
       *[other] { $count } members
    }
ui_consortium_needs_operate = The live cascade, connections and the quota need the role “operate”.

## The cascade

ui_cascade_title = The cascade, live
ui_cascade_lead = How members’ flags become measures, as this node records it.
ui_cascade_live = Live
ui_cascade_paused = Not updating
# A strftime format.
ui_cascade_format_clock = %H:%M:%S
ui_cascade_map = Map of the members around this node. The table of members gives their connections.
ui_cascade_map_of = Who reported on borrower { $label }
ui_cascade_in_force = Decided for all members:
ui_cascade_ring_unconfirmed = Enforcement not confirmed
ui_cascade_ring_receipt = Has since reported what it enforces
ui_cascade_map_note = What other members enforce is known only from their receipts.
ui_cascade_map_more =
    { $count ->
        [one] One more member is in the table below.
       *[other] { $count } more members are in the table below.
    }
ui_cascade_all_members = All other members: { $connected } of { $total } connected
ui_cascade_receipts = Receipts: { $count }
ui_cascade_this_node = This node
ui_cascade_borrower = Borrower { $label }
ui_cascade_labels = Borrowers are numbered for this view only.
ui_cascade_enforced = Enforced here
ui_cascade_partial = earlier steps not shown
ui_cascade_more =
    { $count ->
        [one] At least one more borrower was affected recently.
       *[other] At least { $count } more borrowers were affected recently.
    }
ui_cascade_empty = No recent flags or measures
ui_cascade_empty_hint = When a member flags a borrower, each step appears here within seconds.
ui_cascade_burst = Too much has happened to show it all: { $count } events were skipped, and the steps below come from the latest { $most }. The totals are complete.
ui_cascade_totals = Announced across the consortium
ui_cascade_flagged = Flagged
ui_cascade_corroborated = Corroborated
ui_cascade_held = Flag held: over quota
ui_cascade_withdrawn = Withdrawn
ui_cascade_disputed = Disputed
ui_cascade_resolved = Dispute answered
ui_cascade_cured = Repaid or verified
ui_cascade_receipt = Receipt
ui_cascade_and_others = { $member } and { $count } more
ui_cascade_announced = announced { $time }
ui_cascade_effective = in force { $time }
ui_cascade_not_effective = not in force
ui_cascade_lock_lifted = Lock lifted
ui_cascade_lifted = Lifted
ui_cascade_eased = Eased
ui_cascade_revised = Corrected
ui_cascade_now = { $measure }
ui_cascade_here = { $measure }
ui_cascade_local =
    { $because ->
        [CONFIRMED] Approved here
        [WAITS] Awaiting approval
        [REFUSED] Not approved here
        [EXEMPTED] Eased here only
        [OVERRIDDEN] Set by hand
       *[other] Changed here
    }

## Members

ui_members_title = Members
ui_members_period = Flags and disputes that this node has seen since { $date }
ui_members_counting = The node is still counting, so these numbers are too low.
ui_members_member = Member
ui_members_own = Us
ui_members_others = Other members
ui_members_affiliates = Affiliated with { $members }
ui_members_connection = Connection
ui_members_lag = Lag
ui_members_flags = Flags
ui_members_mistakes = Mistakes
ui_members_disputes = Disputes
ui_members_upheld = Upheld
ui_members_note = Mistakes are flags that their reporter withdrew as wrong. A loan has a flag under each identity document, but its dispute counts once. Upheld disputes include corrections. Percentages are of the member’s flags.
ui_members_connected = Connected
ui_members_lagging = Lagging
ui_members_one_way = One way only
ui_members_withholding = May be withholding
ui_members_blocked = Blocked for now
ui_members_unavailable = Unreachable
ui_members_left = Has left
ui_members_caught_up = Up to date
ui_members_behind =
    { $count ->
        [one] One record
       *[other] { $count } records
    } behind us, for { $seconds } s
ui_members_ahead = We lack { $count } of its records
ui_members_last_heard =
    { KNOWN($time) ->
        [yes] Last heard { $time }
       *[no] Not heard since this node started
    }
ui_quota_title = Our quota
ui_quota_used = { $used } of { $flags } flags used within { $period }
ui_quota_full = Used up
ui_quota_hint = Flags over the quota are refused, or held until other members accept them.
ui_quota_none = The charter sets no quota for our flags.

## Held records

ui_held_title = Held flags
ui_held_lead = Flags over a member’s quota do not count until enough other members accept them.
ui_held_empty = No flags are held
ui_held_member = Reported by
ui_held_record = Record { $sequence }
ui_held_state = State
ui_held_accepted_by = Accepted by
ui_held_nobody = Nobody yet
ui_held_action = Action
ui_held_counts = Accepted: the flags count
ui_held_waits =
    { $count ->
        [one] Needs one more member
       *[other] Needs { $count } more members
    }
ui_held_own = Only independent members can accept our group’s flags.
ui_held_accepted_here = We or an affiliate have already accepted these flags.
ui_held_counts_already = Enough members have already accepted these flags.
ui_held_first_page = First page
ui_held_next_page = Next page
ui_held_accept = Accept held flags
ui_held_what =
    { $member } exceeded its quota, so { $count ->
        [one] one flag in this record is
       *[other] the { $count } flags in this record are
    } held.
ui_held_effect_title = What accepting does
ui_held_effect_last = Ours is the last acceptance needed. The flags will count at once at every member, and their borrowers may be restricted or locked.
ui_held_effect_waits =
    { $count ->
        [one] One more independent member
       *[other] { $count } more independent members
    } must also accept. The flags then count at every member, and their borrowers may be restricted or locked.
ui_held_effect_final = It frees no borrower, and cannot be undone. First check with { $member } that the flags are genuine.
ui_held_back = Back
ui_held_done_counts = The flags of { $member } are accepted and now count.
ui_held_done_waits =
    We have accepted the flags of { $member }. { $count ->
        [one] One more member
       *[other] { $count } more members
    } must do so before they count.
ui_held_customers = Our customers affected
