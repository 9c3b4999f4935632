## One entry for each code of diagnostic.proto, which documents the arguments. Those of loans are in diagnostic_loans.
##
## An entry is a lower-case clause without a full stop. Options, commands, API fields and settings belong in .advice.

with_remedy = { $text }: { $remedy }
full_stop = { "." }
clock_ahead = { $seconds } s ahead of
clock_behind = { $seconds } s behind
case_without_number = a flag without a case number
manual_action_kind =
    { $kind ->
        [EXEMPTION] exemption
       *[OVERRIDE] override
    }

## Statements

diagnostic_over_quota_held =
    { KNOWN($sequence) ->
        [yes] over the quota: the breaker holds it until { $groups ->
            [one] another group accepts
           *[other] { $groups } other groups accept
        } record { $sequence }
       *[no] over the quota: the breaker would hold the flag
    }
    .advice =
        { KNOWN($sequence) ->
            [yes] ask for `interlock breaker accept`
           *[no] { "" }
        }
    .staff =
        { KNOWN($sequence) ->
            [yes] { "" }
           *[no] it counts only once other lenders accept it
        }
diagnostic_over_quota_refused = the quota has no room for it
diagnostic_over_daily_limit =
    { KNOWN($of) ->
        [yes] it would exceed a daily limit on statements: report it again tomorrow (UTC)
       *[no] this node has made more statements today (UTC) than the charter allows
    }
diagnostic_duplicate_in_request = a later one of this request is about the same
diagnostic_would_end_live_flag = it is over already, and would end the flag that stands
diagnostic_case_repaid = its case was repaid after its ground was observed: say that it is new if it is
diagnostic_dispute_upheld =
    { KNOWN($at) ->
        [yes] not flagged: a dispute that covers this loan was upheld at { TIME($at) }
       *[no] a dispute was upheld after its ground was observed
    }
    .advice =
        { KNOWN($at) ->
            [yes] report a later as_of
           *[no] { "" }
        }
    .staff =
        { KNOWN($at) ->
            [yes] if the arrears are true, report them with a later date
           *[no] { "" }
        }
diagnostic_already_recorded = it was recorded before, with the same case number or, without one, for the same day
diagnostic_flag_replaced = a later flag has replaced it: withdraw that one
diagnostic_already_withdrawn = it was taken back before
diagnostic_newer_flag_exists = the flag that stands was observed later: say that it is new if it is
diagnostic_flag_expired =
    { KNOWN($of) ->
        [yes] not flagged: the report is dated too long ago
       *[no] it is over already: it has expired, or was observed too long ago
    }
diagnostic_no_applied_measure = it supports no measure, because you applied none
    .advice = applied_measure is NONE, and no flag supports more than its member did itself
diagnostic_no_weight =
    { KNOWN($of) ->
        [yes] the policy gives these arrears no weight
       *[no] it supports no measure: the policy gives flags like this one no weight
    }
diagnostic_case_blocked = not flagged: this case has lost a dispute, so only a person with a new notice can flag its borrower again
    .advice = take the case out of the job; if you have new facts, notify the borrower, and raise the flag with a person's token and that notice (--notice-ref)
    .staff = if you have new facts, send the borrower a new notice, and enter its reference
diagnostic_no_flag_to_cure = nothing matched: this member has no open case on this borrower that the policy lets this kind of cure lower
diagnostic_no_matching_case = nothing matched this case number, so nothing was lifted; still open: { CASES($cases) }
diagnostic_no_cure_rule = nothing was lifted: the policy gives this cure no effect
diagnostic_still_flagged = withdrawn, but a later flag had replaced it
diagnostic_applied_measure_missing = the measure that you have applied is missing, so the flag would restrict nobody
    .advice = send applied_measure, or an explicit NONE, with a new idempotency key
diagnostic_would_lower_flag = without a case number, it would replace a more severe flag
    .advice = send a case_ref, or withdraw that flag first
    .staff = enter a case number, or withdraw that flag first
# The cases come last, because a long description is truncated.
diagnostic_case_required = several cases are open
    .advice = name one, or set all_cases{ KNOWN($unnumbered) ->
            [yes] { " " }(to end only the flag without a number, withdraw it)
           *[no] { "" }
        }{ KNOWN($cases) ->
            [yes] : { CASES($cases) }
           *[no] { "" }
        }
    .staff = name one of them
diagnostic_write_refused = { $error }

## Invalid input

diagnostic_invalid_field = { $description }
diagnostic_contains_identifier =
    { KNOWN($accepted) ->
        [yes] a reference or key contains the borrower's { $id_type }, and may be stored as clear text: use one that identifies nobody
       *[no] expected no identifier of a borrower
    }
    .advice =
        { KNOWN($accepted) ->
            [yes] { "" }
           *[no] a part of it is a valid { $id_type }
        }
    .staff =
        { KNOWN($accepted) ->
            [yes] { "" }
           *[no] this field must not contain an ID, phone or card number
        }
diagnostic_identifier_length =
    { KNOWN($country) ->
        [yes] the number has the wrong length
       *[no] { $id_type ->
            [ID_NUMBER] the number has the wrong length for China: for another country, write its code before the number, or ask your administrator to set the node's country
           *[other] the number has the wrong length
        }
    }
diagnostic_identifier_character = the number contains an invalid character
diagnostic_identifier_check_digit = the check digit is wrong, so at least one digit is mistyped
diagnostic_identifier_date = the birth date in the number is impossible
diagnostic_identifier_impossible =
    { KNOWN($fault) ->
        [yes] write the phone as +, the calling code and the current number, without a dialling prefix such as 0
       *[no] no such number can exist
    }
diagnostic_identifier_country =
    { KNOWN($fault) ->
        [yes] { $fault ->
            [LABEL] an identity number that starts with PAN or BVN is read as another country's (PAN is Panama): write IND before an Indian PAN, and NGA BVN before a BVN
           *[AMBIGUOUS] write the phone as +, the calling code and the current number, without a dialling prefix such as 0
        }
       *[no] the issuing country is missing: write it before the number, as in USA 123456789
    }
diagnostic_identifier_rules = this kind of identifier needs version { $required } of the charter's rules, and the consortium has version { $rules }
diagnostic_identifier_placeholder = this is a placeholder, not a real number: leave it empty
diagnostic_device_not_counted = a device id is a default value or the hash of one, so its other users are not counted: leave out the device if its id is unknown
diagnostic_subject_missing = expected identifier or tag, got neither
diagnostic_id_type_missing = required, but not given
diagnostic_tag_length = expected a tag of 32 bytes, got { $length }
    .advice =
        { KNOWN($encoding) ->
            [yes] JSON has bytes in base64, not in hexadecimal digits
           *[no] { "" }
        }
diagnostic_pepper_missing = there is no pepper to make a tag

## The clock

diagnostic_clock_uncertain = this node's clock is { OFFSET($ahead_micros) } those of the reachable members, which are too few to tell which clock is wrong
diagnostic_clock_skewed = this node's clock is { OFFSET($ahead_micros) } those of more than half of the other groups: correct it
diagnostic_clock_behind_records = this node's clock is at least { OFFSET($ahead_micros) } records of more than half of the other groups: correct it
diagnostic_clock_unconfirmed = this node's clock is { OFFSET($ahead_micros) } the time that it was using before, and no other member's clock confirms it yet
diagnostic_clock_jumped = this node's clock is { OFFSET($ahead_micros) } its last trusted time, and no other group confirms it
    .advice = correct it, or run `interlock node clock confirm`

## Why a node does not sign

diagnostic_feed_retired = charter version { $charter_version } has ended feed { $feed }: it needs a new one
diagnostic_feed_forked = feed { $feed } has two records { $sequence } and neither is final: its statements no longer count from there on, so the member needs a new feed
diagnostic_key_in_use = another process signs with this node's key: it has signed record { $sequence } of this node's feed ({ ID($record) }) since this process signed its last one. Stop one of the two, then restart the other
diagnostic_own_record_replaced = this node signed record { $sequence } of its feed as { ID($record) }, but its store has a different record with that number: its key is in use elsewhere, or the store belongs to another node. It does not sign until an operator has resolved this
diagnostic_own_records_missing = this node has signed record { $sequence } of its feed, but its store ends at record { $stored }, as after the loss of a store or the restore of an old backup: it signs again once it has got the records between from the other members (record { $sequence } is { ID($record) }: { KNOWN($peer) ->
        [yes] { $peer } has shown it with this node's signature)
       *[no] the file last-signed names it). If every other member is connected and none has them, they are lost
    }
    .advice =
        { KNOWN($peer) ->
            [yes] { "" }
           *[no] start once with --force-sign
        }
diagnostic_own_records_claimed = others know record { $sequence } of this node's feed, it has only { $stored }: catching up ({ $peer } says so without a signature, which counts until { TIME($until) } unless more records arrive)
diagnostic_awaiting_peers = after its start this node asks the others for the head of its own feed: { $needed ->
        [one] no group has answered
       *[other] { $answered } of the { $needed } groups needed have answered
    }, not yet: { NAMES($groups) }{ KNOWN($wait_seconds) ->
        [yes] { KNOWN($more_groups) ->
           *[yes] ; otherwise it signs { $more_groups ->
                [0] in { $wait_seconds } s
                [one] { $wait_seconds } s after all members of 1 more group have answered
               *[other] { $wait_seconds } s after all members of { $more_groups } more groups have answered
            }
        }
       *[no] { "" }
    }
diagnostic_awaiting_all_members = last-signed was missing and this feed has signed before, so this node asks every active member for its last record: waiting for { NAMES($members) }{ KNOWN($wait_seconds) ->
        [yes] { KNOWN($more_groups) ->
           *[yes] ; otherwise it signs { $more_groups ->
                [0] in { $wait_seconds } s
                [one] { $wait_seconds } s after all members of 1 more group have answered
               *[other] { $wait_seconds } s after all members of { $more_groups } more groups have answered
            }
        }
       *[no] { "" }
    }
diagnostic_last_record_in_future = this node's clock says { TIME($now) }, but its last record is dated { TIME($until) }, because the clock was ahead: it signs again from then on
diagnostic_signer_failed = cannot use the external signer: { $error }
diagnostic_charter_file_outdated = the store is empty, and feeds that the charter file does not name are connecting
    .advice = install a peer's `interlock charter export` and restart, or use --force-sign if the consortium is new
diagnostic_no_leader = this node reaches no leader
    .advice = see `interlock cluster status`

## Connections

diagnostic_cannot_listen = the charter says that this node is at { $address }, and it cannot listen there: { $error }
    .advice = set `listen` in its configuration if that address leads to it, and restart it
diagnostic_peer_unreachable = { $reason }: { $error }
diagnostic_peer_error = { $reason }: { $error }
diagnostic_peer_left = the charter has ended its feeds
diagnostic_peer_feed_retired = FEED_ENDED: the charter has ended the peer's feed
diagnostic_peer_moved = the peer answers at its new address
diagnostic_peer_closed = the peer closed the stream
diagnostic_peer_no_hello = the peer answered without a hello
diagnostic_peer_timeout = the peer did not answer the hello in time
diagnostic_shutting_down = the node is shutting down

## Replaying the log

diagnostic_record_invalid = record with arrival number { $arrival }: { $error }
diagnostic_head_differs = feed { $feed }: #{ $stored } is kept as its head, the log leads to #{ $recomputed }
diagnostic_evidence_differs = subject { $subject }: other statements are kept than the log has
diagnostic_decision_differs = subject { $subject }: kept is { $stored }; the log makes { $recomputed }

## Borrowers and customers

diagnostic_customer_unknown = no customer is registered with this reference
diagnostic_customer_outdated = the customer was registered without a pepper that is in use, so some flags are not covered: register the customer again with all their documents, or as a correction
diagnostic_customer_untyped = the types of this customer's identifiers are unknown: register the customer again, with raw identifiers
diagnostic_old_pepper_missing = this node lacks the pepper of epoch { $epoch }, so flags under that pepper are not covered
diagnostic_borrower_mismatch = the flag is on another identifier, not this borrower's: check the flag id and the borrower
diagnostic_shared_identifier = flags on an identifier that someone else also uses were not cured: name the case, or that identifier alone
diagnostic_cured_on_shared_identifier = without a case number, this lowered flags on a phone, card or device that may be another person's{ KNOWN($cases) ->
        [yes] { " " }({ CASES($cases) })
       *[no] { "" }
    }: if so, withdraw the cure and name the case
diagnostic_time_unset = the time looks like an unset value, and was accepted as given
diagnostic_documents_replaced = no earlier identity document is kept, so flags under those no longer count for this customer, and a loan report by reference would withdraw them as errors: after a renewal, list the old document too
diagnostic_wrong_document_flagged = your flags still count under a document that this correction omits: correct the loans that were reported with it, or withdraw the flags as errors
diagnostic_customer_several_id_numbers = several ID numbers are registered as one person's, so each gets the other's measures and manual actions: register each joint borrower under a reference of their own
diagnostic_approval_dropped = request { $request } for approval is dropped, because the person's documents changed: make it again if it still applies
diagnostic_action_kept = the { ACTION($kind) } of { $measure } (audit entry { $audit }) stays with this customer, and with the earlier identifiers: if those were wrong, register the customer as a correction
diagnostic_action_left_behind = the { ACTION($kind) } of { $measure } (audit entry { $audit }) no longer applies to this customer: set it again if it should
diagnostic_action_released = the { ACTION($kind) } of { $measure } (audit entry { $audit }) no longer applies to the identifiers that were wrong
diagnostic_action_not_released = the { ACTION($kind) } of { $measure } (audit entry { $audit }) still applies to the wrong identifier, because lifting it takes two people or it may be another customer's: lift it on that identifier, or, if its real holder has an override too, set theirs again
diagnostic_action_eases_document = the { ACTION($kind) } of { $measure } (audit entry { $audit }) now eases FREEZE or more on an added document: check that the document is this customer's
diagnostic_action_gives_way = the { ACTION($kind) } of { $measure } (audit entry { $audit }) gives way to FREEZE or more on an added document, for which no second person has approved it: set it again if it should apply
diagnostic_notice_incomplete = the notice omits { $omitted ->
        [DISPUTES] disputes of applications and loans
       *[CHECK] the last application check
    }, because { $error }

## Disputes

diagnostic_dispute_already_open = nothing changed: a dispute that covers it is already open, until { TIME($deadline) }
diagnostic_dispute_over_limit = no dispute was opened: this member's daily limit of { $limit } is used up; dispute again after midnight UTC
diagnostic_dispute_not_opened = no dispute was opened: another dispute or an answer came first
diagnostic_other_cases_ended = the dispute covered all cases, so the answer also ended { $cases }; flag again those that are still true
diagnostic_borrower_unverified = the dispute is open, but what it disputes is on none of the identifiers given: check that it is this borrower's
diagnostic_nothing_corrected = the dispute is closed, but nothing was corrected, so the flag counts again as it was, if only as history: withdraw or replace it if it is wrong
diagnostic_dispute_moot =
    { KNOWN($deadline) ->
        [yes] nothing that the dispute covers counts any more, even as history, but it stays open until { TIME($deadline) } unless the issuer answers it
       *[no] nothing that the dispute covers counts any more, but it stays open until the reporting lender answers it
    }

## Reviews of a draft

diagnostic_review_no_customers = no customers are registered, so only the figures for all borrowers show the effect
diagnostic_review_unjudged_applicants = applicants whose stored counts do not show whether the activity rules are met, so that only their flags count: { $count }
diagnostic_review_changed_checks = in your application checks of the last 30 days, the activity rules would have been stricter for { $stricter } and milder for { $milder }
diagnostic_review_simulated = this node applies nothing in simulated mode, so only the figures for all borrowers show the effect
diagnostic_review_new_pepper = flags under the new pepper will reach only the customers that you import after installing it
diagnostic_review_new_counter = once the counter starts, only application checks count new applications and loans: look-ups, their attributes, explanations and watchers lose them. Checks then fail in simulated mode and without a working counter, and no member can switch back. Counts are partial until every member has moved its earlier activity
diagnostic_review_counter = with a counter, the figures cover applications and loans only for your own applicants, as counted at their last check
diagnostic_review_records_missing = the draft may make records count that this node has not accepted yet, and the figures leave those out

## Incomplete answers

diagnostic_answer_may_be_stale = this node cannot confirm that it has the latest writes, so the answer may be out of date
diagnostic_counter_disputes_missing = the counter is unavailable, so new disputes of applications and loans may be missing

## Effects of a write

diagnostic_import_removes_customer = a customer who is not in the file is removed
diagnostic_import_moves_loan = a loan was reported for another borrower before, and those reports are withdrawn as mistakes
diagnostic_measure_interrupted = a measure ends and is announced again, so its notice delay restarts, and a manual measure must be confirmed again
diagnostic_flag_not_restored = an earlier flag is not restored, because it has ended or a newer flag has superseded it
