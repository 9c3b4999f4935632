### All translated text, in Fluent syntax (https://projectfluent.org). Every language has the same
### entries in the same order: letters to borrowers, shared terms, explanations for staff, node
### diagnostics, the demo.
###
### To review or change the wording:
### - Edit the text after "=" or after a [VARIANT]. Lines that start with "#" are comments.
### - { $name } is filled in by the program. It can be moved, but not renamed or removed.
### - "->" picks one of the variants below it; "*" marks the one used when no other matches.
### - KNOWN($name) is "yes" if that value exists, for example an end date.

## Letters to borrowers
##
## The text of GetNotice and `interlock explain --borrower`, in order. A letter never shows risk
## points. $lender is the member that sends it. Dates are YYYY-MM-DD in the node's time zone.

# $measure is notice_measure.
notice_applies =
    { KNOWN($since) ->
        [yes] What applies to you at { $lender } since { $since }: { $measure }.
       *[no] What applies to you at { $lender }: { $measure }.
    }
notice_measure =
    { $measure ->
        [OBSERVE] your account is watched more closely; nothing is restricted
        [REVIEW] we ask you for more proof before we decide on credit
        [REDUCE_LIMIT] your credit limit is reduced
        [ZERO_LIMIT] your credit limit is set to zero
        [FREEZE] you cannot draw on your credit
        [LOCK] you get no credit from us
        [CLOSE] your account is closed
       *[NONE] no restriction
    }
# Only if an earlier measure has ended. $cause is notice_end_cause.
notice_ended = What applied before ended on { $date }: { $cause }.
notice_end_cause =
    { $cause ->
        [RAN_OUT] what it rested on is too long ago
        [REPLACED] what was reported has changed
        [CURED] what was missing has been verified
        [REPAID] the debt was paid
        [DISPUTED] an objection was made and is being looked into
        [UNANSWERED] an objection was not answered in time
        [RECALLED] it rested on a mistake
        [MISTAKE] it rested on a mistake
        [UPHELD] an objection was upheld
       *[WITHDRAWN] it was taken back
    }
notice_reasons = The principal reasons, the weightiest first, and who has reported them:
# One of up to four numbered items. $reason is notice_reason; $reporters is a list of notice_contact.
notice_reason_item =
    { KNOWN($since) ->
        [yes]
            { KNOWN($reporters) ->
                [yes] { $reason }, observed from { $since } on; reported by { $reporters }
               *[no] { $reason }, observed from { $since } on
            }
       *[no]
            { KNOWN($reporters) ->
                [yes] { $reason }; reported by { $reporters }
               *[no] { $reason }
            }
    }
# FRAUD_SUSPECTED must not accuse the reader, who may be a victim of identity theft.
notice_reason =
    { $reason ->
        [OVERDUE] a payment is late
        [MULTI_PLATFORM_BORROWING] borrowing on many platforms within a short time
        [ABNORMAL_OPERATION] an account was operated in an abnormal way
        [FRAUD_SUSPECTED] fraud is suspected in an application made in your name, which has to be verified
        [IDENTITY_STALE] identity documents are out of date
        [INCOME_INSUFFICIENT] income does not carry the limit any longer
        [POLICY_CHANGE] a platform changed its own rules
        [SYSTEM_FAULT] a platform's own system was at fault
       *[OTHER] another ground
    }
# Counted applications and loans. $lenders says how many lenders, never which; see the shared terms.
notice_applications =
    { KNOWN($until) ->
        [yes] Credit was applied for at { $lenders } within { $period }. This counts until { $until }. If you did not apply, tell us: we object to it at all of them at once.
       *[no] Credit was applied for at { $lenders } within { $period }. If you did not apply, tell us: we object to it at all of them at once.
    }
notice_loans =
    { KNOWN($until) ->
        [yes] Within { $period }, { $lenders } gave you loans that are not repaid. This counts until { $until }. If one is not yours, tell us: we object to it at all of them at once.
       *[no] Within { $period }, { $lenders } gave you loans that are not repaid. If one is not yours, tell us: we object to it at all of them at once.
    }
notice_next_change =
    { KNOWN($date) ->
        [yes] It changes on { $date }, if nothing more comes.
       *[no] No day is known on which it changes by itself.
    }
# Discloses whether the decision was automated.
notice_decided_by =
    { $because ->
        [CONFIRMED] It was decided by a program and confirmed by a person.
        [OVERRIDDEN] A person decided it.
        [EXEMPTED] A person looked at it and limited what applies.
        [REFUSED] A person looked at it and limited what applies.
        [GROUP] It was decided by a program, which limits what applies to you.
        [WAITS] It was decided by a program. A graver measure waits for a person.
        [SIMULATED] The program is being tried out, and nothing is applied.
       *[DECIDED] It was decided by a program. You may ask for a person to look at it.
    }
# $contact is notice_contact.
notice_questions = Whom to ask: { $contact }
# A member's name and contact details, from the charter.
notice_contact =
    { KNOWN($contact) ->
        [yes] { $name }, { $contact }
       *[no] { $name }
    }
# $days is the policy's deadline for answering a dispute.
notice_how_to_dispute = How to object: tell { $lender } what is wrong, with whatever shows it. Your objection goes to whoever reported it and is known to every member at once; while it is open the report may count for less, and without an answer within { $days } days it counts for nothing any more. You may also ask whoever reported it to correct it.

## Shared terms: quantities and lists

lenders =
    { $count ->
        [one] { $count } lender
       *[other] { $count } lenders
    }
days =
    { $count ->
        [one] { $count } day
       *[other] { $count } days
    }
hours =
    { $count ->
        [one] { $count } hour
       *[other] { $count } hours
    }
separator_semicolon = { "; " }
