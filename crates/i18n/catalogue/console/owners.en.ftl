## Who owns a dispute or a request

ui_owner_title = Change owner
ui_owner_assign = Assign
ui_owner_name = Owner: { $name }
ui_owner_none = Unassigned
ui_owner_partly = Partly unassigned
ui_owner_former = { $name } no longer has access
ui_owner_handover = From { $name }: { $reason }
ui_owner_hint = Owning an item does not approve it, and colleagues can still decide it. “Work through the list” leaves it to its owner.
ui_owner_colleague = Colleague
ui_owner_choose = Choose…
ui_owner_colleagues_hint = Only colleagues who can decide this item are offered. Those who use single sign-on appear once they have opened the work list.
ui_owner_changed = A colleague owns this item now, so nothing was changed. Check the owner below, and choose again.
ui_owner_incomplete = Some owners may be missing. Reload the page in a moment.
ui_owner_choice =
    { $choice ->
        [TAKE] Take
        [TAKE_OVER] Take over
        [HAND_OVER] Hand over
       *[RELEASE] Release
    }
ui_owner_done =
    { $choice ->
        [TAKE] Assigned to you.
        [HAND_OVER] Handed over to { $name }.
       *[RELEASE] Released. It has no owner now.
    }
ui_owner_reason =
    { $reason ->
        [ABSENCE] Absence
        [WORKLOAD] Workload
        [EXPERTISE] Expertise
        [CONFLICT_OF_INTEREST] Conflict of interest
       *[OTHER] Another reason
    }
ui_owner_empty =
    { $whose ->
        [ASSIGNED] Nothing is assigned to you.
       *[UNASSIGNED] No dispute or request is waiting for an owner.
    }
