## The frame of every page

ui_language_tag = en
ui_language_name = English
# These two are strftime formats.
ui_format_date = %-d %b %Y
ui_format_time = %-d %b %Y, %H:%M
ui_skip = Skip to content
ui_nav = Main
ui_nav_today = Today
ui_nav_borrower = Borrower
ui_nav_work = Work list
ui_nav_import = Import
ui_nav_consortium = Consortium
ui_nav_policy = Policy
ui_nav_reports = Reports
ui_sign_out = Sign out
ui_footer = Interlock · Times are in { $zone }
ui_offline = The connection is lost, so this page may be out of date. Trying again…
ui_degraded = The node is degraded, so answers may be wrong.
ui_degraded_reason =
    { $reason ->
        [BEHIND] It has not caught up with the other members.
        [ISOLATED] It cannot reach any other member.
        [CLOCK] Its clock is wrong or unconfirmed.
        [DISK] Its disk is full.
        [MISSING_PEPPER] It lacks a key that it needs to recognise people.
        [MISSING_CONTENT] It is still fetching records.
        [UNREADABLE_CHARTER] It needs an upgrade.
        [REMOVED] Other members no longer serve it.
        [NO_DATABASE] It cannot reach its database.
        [REPLICATION_LAG] It may lack the latest changes.
        [NO_LEADER] Its cluster has no leader.
        [DIVERGED] It cannot follow its cluster's log.
        [CONFIGURATION] Its settings differ from those of its cluster's leader.
        [DATA_LOSS] It has lost data, and may lack customers and manual actions.
       *[other] Reason: { $reason }.
    }
ui_degraded_advice = Do not send letters, and tell your administrator.

## Shared terms

# A measure as an upper limit. $name is its ui_measure.
ui_ceiling =
    { $measure ->
        [NONE] No measure at all
       *[other] { $name }
    }
ui_measure =
    { $measure ->
        [NONE] No restriction
        [OBSERVE] Monitoring
        [REVIEW] Ask for proof
        [REDUCE_LIMIT] Reduced limit
        [ZERO_LIMIT] Zero limit
        [FREEZE] No new drawdown
        [LOCK] Locked
        [CLOSE] Account closed
       *[other] { $measure }
    }

## Signing in

ui_sign_in = Sign in
ui_sign_in_title = Sign in to Interlock
ui_sign_in_token = Access token
ui_sign_in_hint = Use the personal token from your administrator. Your look-ups and actions are recorded under its name.
ui_sign_in_ended = Your session has ended. Please sign in again.
ui_sign_in_refused = This token is not valid. It may be mistyped, expired or revoked.
ui_sign_in_backend = This token belongs to a backend system. Sign in with your own account or token.
ui_sign_in_too_many = Too many failed attempts. Try again in { $minutes } minutes.
ui_sso_sign_in = Sign in with your company account
ui_sso_use_token = Use an access token instead
ui_sso_signing_in = Signing in…
ui_sso_continue = Continue
ui_sso_not_completed = The sign-in was cancelled, refused or took too long. Please try again.
ui_sso_unavailable = Your company's sign-in service is not available. Try again shortly, or ask your administrator.
ui_sso_no_role = Your account has no access to Interlock. If you need it for your work, ask your administrator.
ui_sso_too_many_groups = Your account is in so many groups that your company's sign-in service sent none of them. Ask your administrator to limit the groups that it sends to Interlock.
ui_sso_not_accepted = Your sign-in could not be verified. Ask your administrator to check the console's log.
ui_sso_unconfirmed = Your company's sign-in service cannot confirm your account at the moment, so nothing was done. Reload this page shortly.
ui_error_sign_in_expired = Your sign-in expired before this was finished. Try again, and ask your administrator if it keeps happening.
ui_session_idle = You will soon be signed out because of inactivity.
ui_session_stay = Stay signed in
ui_session_age = Your session ends within two minutes. Submit your work now, and then sign in again.

## Errors

ui_wrong_host = The console does not answer under this address. Use its public URL.
ui_wrong_origin = This request did not come from the console, so nothing was done.
ui_problem = That did not work
ui_problem_forbidden = Your role does not allow this
ui_problem_forbidden_advice = Nothing was changed. If you need this for your work, ask your administrator.
ui_problem_not_found = This page is not available
ui_problem_not_found_advice = Links to borrowers work only in the session that opened them. Search again, or go back to the start.
ui_problem_too_large = What you sent is too large. Nothing was changed.
ui_problem_bad_request = The form was incomplete. Nothing was changed. Go back and try again.
ui_node_unreachable = The node is not answering
ui_retry = Try again
ui_home = Go to Today
ui_error_unavailable = The node is not available at the moment. Try again shortly, and tell your administrator if this continues.
ui_error_not_sent = The node is not available, so nothing was done. Reload this page shortly to send the form again.
ui_error_unconfirmed = The node did not confirm this action, so it may or may not have happened. Submit it again: it will not be done twice.
ui_error_old_node = The node is too old for the console. Ask your administrator to upgrade it.
# $reason is an API error reason, and $detail the node's message in English.
ui_error_refused =
    { $reason ->
        [MISSING_ROLE] Your role does not allow this.
        [ACTION_CONFLICT] Somebody else has acted on this borrower in the meantime. Nothing was changed. Check what applies now before you decide again.
        [OWN_REQUEST] A second person must approve your request.
        [NOT_A_PERSON] Only a personal account can approve a request.
        [ITEMS_REFUSED] Part of this change can no longer be applied, so nothing was changed. Reject the request, and make a new one.
        [IMPORT_REFUSED] This import has been closed or undone. See the import history.
        [APPROVAL_EXPIRED] This request has expired. Nothing was changed.
        [APPROVAL_REJECTED] This request was not approved. Nothing was changed.
        [TOO_MANY_APPROVALS] Too many requests await a second person. Decide some of them first.
        [IDEMPOTENCY_KEY_REUSED] This form has already been submitted. Open it again for a further action.
        [NOT_PROPOSED] This measure no longer awaits approval. Nothing was changed.
        [ANOTHER_PROPOSAL] The proposed measure has changed since you opened the page. Nothing was changed.
        [NO_SUCH_DISPUTE] This dispute is no longer open, or the flag cannot be disputed again yet. Nothing was changed.
        [NOTHING_TO_LIFT] There is nothing to end any more.
        [NOT_BRAKED] The brake no longer holds any measures.
        [UNTIL_PAST] The end date has already passed.
        [NEEDS_RULES] The consortium's charter does not allow this yet.
        [NOT_ENTITLED] Your institution is not entitled to do this to that record.
        [TOO_MANY_CALLS] You are going faster than your token allows. Try again in a moment.
        [OVERLOADED] The node is busy. Nothing was changed. Try again in a moment.
        [DISK_FULL] The node's disk is full. Nothing was changed. Tell your administrator.
        [LOOKUP_LOG_FULL] The look-up cannot be recorded, so it was not answered. Tell your administrator.
       *[other] The node refused: { $detail }
    }
