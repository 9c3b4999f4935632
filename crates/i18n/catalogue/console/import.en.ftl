## Import: choosing a file

ui_import_title = Import
ui_import_lead = Nothing changes until you have checked the columns, seen the plan and applied it.
ui_import_kind_question = What does the file list?
ui_import_kind =
    { $kind ->
        [LOANS] Loan book or overdue list
        [CUSTOMERS] Customer list
        [ACTIVITY] Applications or payouts
       *[other] { $kind }
    }
ui_import_kind_hint =
    { $kind ->
        [LOANS] The state of your loans on one date. Overdue loans are flagged, repaid ones are cleared, and all are monitored for trouble elsewhere. Needs a loan number, an identifier, and days overdue or a status.
        [CUSTOMERS] Your customers, so that staff can find them by reference. Needs a customer reference and an identifier.
        [ACTIVITY] Who has applied or borrowed, so that borrowing from many lenders is noticed. These loans are not monitored. Needs a number, an identifier and a date.
       *[other] { $kind }
    }
ui_import_file = File
ui_import_file_hint = CSV, XLSX or XLS, up to { $mib } MB and { $rows } rows. It stays in memory only, until you sign out.
ui_import_map = Map (optional)
ui_import_map_hint = The map that you confirmed and saved for an earlier file of this kind. Without one, the next page drafts it.
ui_import_upload = Upload and check
ui_import_uploads = Your uploads
ui_import_state =
    { $state ->
        [CHECK] To be checked
        [PLANNED] Ready to apply
        [WORKING] In progress
        [DONE] Imported
        [PARTLY] Not finished
        [UNUSABLE] Unreadable
       *[other] { $state }
    }
ui_import_resume_title = If an import was interrupted
ui_import_resume_hint = Upload the same file again, and give the same answers. The plan shows what remains, and nothing is imported twice.
ui_import_discard = Discard file
ui_import_refusal_missing = Choose what the file lists, and a file that is not empty.
ui_import_refusal_too_large = The file is larger than { $mib } MB. Split it, and import the parts one after another.
ui_import_refusal_too_many = You already have { $most } unfinished uploads. Discard one first.
ui_import_refusal_busy = The console has no room for this file at the moment. Discard files that you no longer need, or try again later.
ui_import_refusal_broken = The upload did not arrive completely. Try again.
ui_import_refusal_bad_map = The map is not valid. Choose one that an import saved, or leave the field empty.
ui_import_refusal_gone = That upload is no longer here: it was discarded, you signed out, or the console restarted. Rows that were already imported are kept. Upload the file again with the same answers, and the plan will show what remains.

## Import: checking the columns

ui_import_steps = Steps
ui_import_step_check = Check
ui_import_step_plan = Plan
ui_import_step_apply = Apply
ui_import_encoding = The file was read as { $encoding }.
ui_import_rows =
    { $count ->
        [one] { $count } row
       *[other] { $count } rows
    }
ui_import_sheets = Sheets to read
ui_import_sheets_button = Read only these sheets
ui_import_columns = Columns
ui_import_columns_hint = Check what each column is read as. Identifiers are masked here, and imported in full.
ui_import_column_title = Column in the file
ui_import_column_samples = First values
ui_import_column_read_as = Read as
ui_import_choose = Choose…
ui_import_not_read = Do not read
ui_import_field =
    { $field ->
        [LOAN] Loan number
        [CASE_REF] Loan number
        [CONTRACT_NO] Contract number
        [APPLICATION] Number of the checked application
        [APPLICATION_NO] Application number
        [STATUS] Loan status
        [DAYS_OVERDUE] Days overdue
        [APPLIED_MEASURE] Measure you applied
        [CLOSED_AT] Repayment date
        [GRANTED_AT] Loan date
        [OBSERVED_AT] Loan date
        [APPLICATION_DATE] Application date
        [AS_OF] Date of the list
        [NOTICE_REF] Notice reference
        [KIND] Application or loan
        [REFERENCE] Customer reference
        [GROUP] Customer group
        [ID_NUMBER] ID number
        [PHONE] Phone
        [BANK_CARD] Bank card
        [DEVICE] Device
        [PASSPORT] Passport
        [PASSPORT_COUNTRY] Passport country
        [TRAVEL_PERMIT] Travel permit
        [RESIDENCE_PERMIT] Residence permit
        [DOCUMENT_TYPE] Document type
        [OTHER_DAYS_OVERDUE] Days overdue of principal or interest
        [OVERDUE_AMOUNT] Overdue amount
        [BALANCE] Balance
        [ARREARS] Other sign of arrears
        [CLASSIFICATION] Classification or second status
        [SETTLED] Whether repaid
        [SOLD] Whether sold
        [WRITTEN_OFF] Whether written off
        [RECOVERED] Recovery of a write-off
        [BUYER] Buyer of the loan
        [OVERDUE_SINCE] Start of the arrears
        [MATURES_AT] Maturity date
        [ROLE] Role of the person
        [OWED] Amount that may be overdue
        [INTEREST] Unpaid interest
        [REMAINING] Other unpaid amount
        [UNPAID_SINCE] Earliest unpaid due date
        [EXTENDED] Whether extended
        [NOT_GRANTED] Whether the payout failed
        [PAID_BY_OTHER] Whether somebody else paid
        [ENFORCED] Whether in a lawsuit
        [IMPERSONATED] Whether the identity was stolen
        [INSTALMENT] Instalment number
        [CURRENCY] Currency or unit
        [LIST_DAY] Day of the list
        [LIST_MONTH] Month of the data, as a check
        [REPORT_DATE] Date of the report, as a check
        [REMARK] Remark
       *[other] { $field }
    }
ui_import_concern = Looks like: { $field }. Choose what it is, or not to read it.
ui_import_code_value = In the file
ui_import_code_meaning = Means
ui_import_status =
    { $status ->
        [RUNNING] Active: flagged only if late
        [CURRENT] Nothing overdue: ends its flag
        [OVERDUE] Overdue: gets a flag
        [SETTLED] Repaid in full: ends its flag
        [WRITTEN_OFF] Written off unpaid: gets a flag
        [SOLD] Sold: owed to somebody else
        [REPORTED_IN_ERROR] Our mistake: withdraws its flag
        [SKIP] Not a loan: skip the row
       *[other] { $status }
    }
ui_import_questions = About this file
ui_import_as_of = Date of the list
ui_import_as_of_hint = The day on which the loans were in this state. To continue an import, give the same date.
ui_import_as_of_time = Time of day (optional)
ui_import_as_of_time_hint = Needed only if you have already reported some of the loans on that day.
ui_import_measure = Measure that you applied to overdue loans
ui_import_measure_hint = What you do because of the loan alone, not because of Interlock. If you would lend nothing more, that is a lock. It holds for rows that name none.
ui_import_measure_in_file = As stated in each row
ui_import_wrong_identifiers = The earlier identifiers of these customers were wrong: release them from manual actions
ui_import_correction = This list corrects an earlier one with the same date
ui_import_backfill = This is a past list: load it as history, without changing any measure
ui_import_trust_as_of = The date that I entered is right, even if the file's caption gives another
ui_import_sharing = Running loans in this list
ui_import_sharing_by_map = As the map says
ui_import_others = Is this your complete customer list?
ui_import_others_keep = No: add and update these customers, and keep all others
ui_import_others_remove = Yes: also remove customers who are not in the file
ui_import_removals_confirm = Yes, up to { $count } customers may be removed
ui_import_activity_kind = What are the rows, unless a column says so?
ui_import_hidden_rows = Also read hidden and filtered rows
ui_import_activity =
    { $kind ->
        [GRANTED] Loans that were granted
        [APPLIED] Applications
       *[other] { $kind }
    }
ui_import_or = { " or " }
ui_import_more = More options (time zone { $zone })
ui_import_zone = Time zone of the dates
ui_import_zone_hint = A name such as Asia/Jakarta, or an offset such as +07:00.
ui_import_label = Label for the flags
ui_import_label_hint = Optional. Flags with the same label can be recalled together.
ui_import_show_plan = Show the plan
ui_import_problem =
    { $problem ->
        [UNDECIDED] Some entries could change what the rows mean. Decide on the highlighted ones.
        [MAP_OUTDATED] The file does not fit its map. Check the columns, codes and formats.
        [MAP_REQUIRED] This file needs a confirmed map. Upload it again, and confirm how it is read.
        [DATE] Enter the date of the list.
        [BACKFILL_ACTIVITY] Other members cannot count the loans of a past list as running. Clear one of the two options.
        [INVALID_DATE] The date of the list is not accepted. It cannot be in the future.
        [MEASURE] The file has overdue loans. Choose the measure that you applied to them.
        [OTHERS] Say whether this is your complete customer list.
        [KIND] Say whether the rows are loans or applications.
        [DAYS] Enter the days as a whole number, such as 31.
        [ZONE] Enter the time zone as a name such as Asia/Jakarta, or as an offset such as +07:00.
        [SHEETS] Choose at least one sheet.
        [OUTDATED] The plan was out of date, so nothing was applied. Check this page before you go on.
        [UNAVAILABLE] The node became unavailable.
        [FAILED] The file could not be processed.
       *[other] { $problem }
    }
ui_import_too_many_removals = { $missing } of your { $known } customers are not in the file, and their measures would be lifted. If that is right, confirm it below.
ui_import_unusable = This file cannot be imported
ui_import_another = Import another file

## Import: confirming the map

ui_import_map_state =
    { $state ->
        [DRAFT] Confirm how this file is read
        [EDITED] Confirm your changes to the map
        [CHANGED] The file differs from its map
        [FITS] The file fits its confirmed map
        [NEEDLESS] This file needs no map
       *[other] { $state }
    }
ui_import_map_state_hint =
    { $state ->
        [DRAFT] A map says what each column and code means. This draft is guessed from the titles. Correct it, read a few example rows, and confirm it once for all files of this kind.
        [EDITED] Read a few example rows, and confirm the map again.
        [CHANGED] Nothing has been imported. Check what is new, read a few example rows, and confirm the map again.
        [FITS] It has no new columns or codes.
        [NEEDLESS] It has only Interlock's own titles and codes.
       *[other] { $state }
    }
ui_import_gone =
    { KNOWN($field) ->
        [yes] The column “{ $title }” is no longer in the file. It was read as: { $field }.
       *[no] The column “{ $title }” is no longer in the file. It was not read.
    }
ui_import_show_entries = Show or change how it is read
ui_import_show_other_entries = Show the rest of the map
ui_import_form = Which column has each field?
ui_import_form_accept = Accept the fields
ui_import_form_change = Change the fields
ui_import_form_none = None
ui_import_form_more = More columns
ui_import_form_number = ID number ({ $number })
ui_import_form_agreed = Choose the number that the members have agreed on, or they will not find your borrowers.
ui_import_form_hint =
    { $field ->
        [LOAN] No two of your loans may share it.
        [ID_NUMBER] The borrower's national ID number.
        [BVN] Only if the members have agreed on the BVN. If they use the NIN, choose none.
        [DOCUMENT_TYPE] Needed if some of the numbers belong to passports or other documents.
        [ROLE] Needed if some rows are about guarantors or other people.
        [PHONE] The borrower's own.
        [DAYS_OVERDUE] A count of days, the oldest unpaid due date, or the date when the arrears began.
        [STATUS] Such as active, repaid or written off. Its codes come next.
        [OVERDUE_AMOUNT] Without it, even trivial arrears are flagged. Several columns are added up.
        [BALANCE] All that is still owed. A loan with a balance does not count as repaid.
        [GRANTED_AT] When the loan was paid out. Other members can count a loan only with it.
        [CLOSED_AT] When the loan was repaid in full.
        [NOTICE_REF] The reference of your notice to the borrower. By default, a flag needs one.
        [APPLIED_MEASURE] Needed if it differs between loans. It must follow from the loan alone, not from the account.
        [SOLD] A mark, a date or an amount.
        [BUYER] A sold loan keeps its flag unless this is the id of a member, which may be your own.
        [WRITTEN_OFF] A mark, a date or, best, the amount. Such a loan is unpaid, even with 0 days overdue.
        [RECOVERED] A mark or date of the recovery in full, or the amount recovered. Without it, a write-off stays flagged even after it is paid.
        [LIST_DAY] The day or month that the rows describe. It is checked against the date that you give, so that an old list changes nothing.
        [CURRENCY] Needed if some amounts are in another currency or unit than your node's. Those are not sent.
       *[ARREARS] Such as unpaid interest or a risk grade. A row that shows a debt there ends no flag.
    }
ui_import_caution =
    { $caution ->
        [NO_DAYS] No days overdue are read. Every loan with a current or repaid status loses its flag, however late it is.
        [NO_AMOUNT] No overdue amount is read, so even trivial arrears are flagged.
       *[UNREAD] Check that these unread columns show no debt, write-off, repayment or guarantor, or flags will be wrong: { $columns }
    }
ui_import_example_days = { $row } ({ $days } overdue)
ui_import_upload_again = The console does not keep uploads after you sign out. Approval does not start an import. To start an approved one, upload “{ $file }” again, with the same options and any map.
ui_import_caption = The file says: “{ $caption }”
ui_import_unread = Columns that are not read
ui_import_unread_hint = These have no effect. Check that none of them changes what a row means.
ui_import_owner = “{ $other }” suggests that it is not the borrower's. Choose what it is, or not to read it.
ui_import_doubt =
    { $doubt ->
        [NEW] The map does not have this column.
        [MISSPELT] Its title may be misspelt.
        [KEY] Several columns could be the loan number. Choose the one that no two loans share.
        [QUALIFIES] Its values may give the currency of the amounts, or the kind of document.
        [CONTRADICTS] It seems to show a debt on current or repaid loans. If it is read, those rows are refused, except for remainders below your minimum.
        [UNCLEAR_CHECK] It may show that a loan is unpaid, written off or sold.
       *[other] { $doubt }
    }
ui_import_codes = Codes in “{ $title }”
ui_import_code_days = Days, at least
ui_import_code_needs_days = No column has the days overdue. Enter the fewest that this status stands for.
ui_import_code =
    { $code ->
        [APPLIED] Application
        [GRANTED] Granted loan
        [BORROWER] The borrower
        [OTHER_PERSON] Somebody else: skip the row
        [COMPANY] A company: refuse the row
        [NORMAL] Performing
        [NEUTRAL] Says nothing about arrears
        [IMPAIRED] Impaired
        [LOSS] Loss
        [YES] Yes
        [NO] No
        [PENDING] Pending
        [ID_NUMBER] ID card
        [PASSPORT] Passport
        [TRAVEL_PERMIT] Travel permit
        [RESIDENCE_PERMIT] Residence permit
        [SAME_UNIT] Our currency and unit
        [OTHER_UNIT] Another: send no amounts
        [REFUSE] Refuse such rows
       *[other] { $code }
    }
ui_import_qualifiers = What exactly it holds
ui_import_qualifier =
    { $qualifier ->
        [DAYS] A number of days
        [COUNT] A number of instalments or extensions
        [MARK] Yes or no
        [OVERDUE] Whether the loan is overdue
        [AMOUNT] A sum, which means yes if it is above zero
        [PRINCIPAL] Of the principal
        [INTEREST] Covers the interest
        [PENALTY] Penalties or fees
        [TOTAL] A total
        [SUBTOTAL] The sum of other columns
        [PART] One part of a sum
        [CURRENT] The present count
        [OR_AGE] Perhaps the loan's age
        [UNPAID] Due and unpaid
        [FUTURE] Not due yet
        [MATURITY] The new maturity date
        [OR_CUSTOMER] Perhaps the customer's name
        [OF_LOAN] About a whole, granted loan
        [SIGNED] Negative if the loan is not due yet
       *[other] { $qualifier }
    }
ui_import_code_blank = (empty cell)
ui_import_terms = Captions, months and symbols
ui_import_term_text = In the file
ui_import_month = Month { $month }
ui_import_term_meaning =
    { $meaning ->
        [NONE] Not a month
        [NEUTRAL] Nothing about their status or persons
        [SETTLED] They are repaid
        [WRITTEN_OFF] They are written off, sold or paid by others
        [OTHER_PERSON] They are not about borrowers
        [SAME_UNIT] Our currency, or days
        [OTHER_UNIT] Another unit: send no such numbers
       *[other] { $meaning }
    }
ui_import_formats = Formats
ui_import_format = Setting
ui_import_unit_of = Unit of “{ $title }”
ui_import_unit = Multiplied by { $factor }
ui_import_setting =
    { $setting ->
        [DATE_FORMAT] Order of dates
        [DECIMAL_MARK] Decimal mark
        [AMOUNT_UNIT] Unit of amounts
        [DAYS_APPLY_TO] Days overdue apply to
        [RUNNING_LOANS] Running loans
        [COMPLETE_LIST] Has every outstanding loan
        [APPLIED_MEASURE] Measure you applied
        [DAYS_SINCE] Days overdue are counted from
        [ZERO_DAYS] An overdue amount with 0 days
        [CAPTION_DATE] The list's date in the caption
       *[other] { $setting }
    }
ui_import_setting_value =
    { $value ->
        [YMD] Year, month, day
        [DMY] Day, month, year
        [MDY] Month, day, year
        [POINT] Point: 1,234.50
        [COMMA] Comma: 1.234,50
        [COMMON] Like the other amounts
        [CENTS] In cents: divided by 100
        [AS_WRITTEN] As written
        [THOUSANDS] In thousands
        [TEN_THOUSANDS] In ten thousands
        [LAKHS] In lakhs (100,000)
        [MILLIONS] In millions
        [CRORES] In crores (10,000,000)
        [UNKNOWN] Unknown: send no amounts
        [ALL] All loans
        [RUNNING] Running loans only
        [SHARED] Shared: other members count them (needs consent and loan dates)
        [PRIVATE] Private: only arrears reach other members
        [PER_IMPORT] Chosen at each import
        [DUE_DATE] The oldest unpaid due date, which may be in the future
        [FIRST_DAY] The first day of the arrears
        [DUE_TODAY] An instalment is due that day, and the loan is current
        [REFUSE] Something is wrong: refuse such rows
        [NONE] None of these
       *[other] { $value }
    }
ui_import_show_examples = Show example rows
ui_import_examples = With this map
ui_import_examples_hint = Your node has previewed these rows. If a sentence is wrong, correct the entries above.
ui_import_examples_link = Read the example rows below, and confirm the map.
ui_import_example =
    { $state ->
        [CURRENT] Loan { $key } is current
        [OVERDUE] Loan { $key } is { $days } overdue
        [SETTLED] Loan { $key } is repaid
        [WRITTEN_OFF] Loan { $key } is written off
        [SOLD] Loan { $key } is sold
        [REPORTED_IN_ERROR] Loan { $key } was reported in error
        [RUNNING] Loan { $key } is running
        [APPLIED] { $key } is an application
        [CUSTOMER] { $key } is a customer
       *[other] { $state }
    }
ui_import_example_effect =
    { $effect ->
        [FLAGGED] { $row }, and is flagged.
        [RENEWED] { $row }, and its flag is renewed.
        [FLAG_ENDS] { $row }, and its flag ends.
        [FLAG_STAYS] { $row }, and any flag stays unless the row names a member as the buyer.
        [EXEMPT] { $row }, and is not flagged.
        [SOLD] { $row }, and its flag becomes history.
        [NO_FLAG] { $row }, and gets no new flag.
        [RECORDED] { $row }, and is recorded.
        [UNCHANGED] { $row }, and nothing changes.
       *[other] { $effect }
    }
ui_import_example_amount = { $row } with { $amount } in arrears
ui_import_example_refused = Line { $line } is refused.
ui_import_example_skipped = Line { $line } is skipped.
ui_import_confirm = Confirm the map
ui_import_confirm_hint = The plan comes next. Nothing is imported yet.
ui_import_map_confirmed = The map is confirmed

## Import: progress, plan and result

ui_import_stage =
    { $stage ->
        [READING] Reading the file…
        [PLANNING] Working out what would change…
        [APPLYING] Importing…
       *[other] { $stage }
    }
ui_import_stage_hint = You can leave this page. The work goes on as long as you stay signed in.
ui_import_refresh = Refresh
ui_import_plan_title = What will change
ui_import_plan_empty = There is nothing to change
ui_import_all_refused = No row of this file can be imported
ui_import_plan_hint = Nothing has been changed yet.
ui_import_done_title = Import finished
ui_import_done_refused = Import finished, with refused rows
ui_import_partly_title = The import is not finished
ui_import_figure =
    { $figure ->
        [CHANGES] New or changed flags
        [RENEWALS] Renewed flags
        [REPAYMENTS] Repayments
        [OTHERS] Recorded without a flag
        [HISTORY] Flagged as history
        [STILL_FLAGGED] Flags that stay as they are
        [BLOCKED] Blocked by a lost dispute
        [EXEMPT] Below the minimum amount
        [SOLD] Sold to a member
        [ABSENT] Absent from the list
        [ENDED] Ended as absent
        [ADDED] New customers
        [CHANGED] Updated customers
        [UNCHANGED] Unchanged customers
        [REMOVED] Removed customers
        [RECORDED] Newly recorded
        [KNOWN] Recorded before
        [CLOSED] Ended
        [TOO_OLD] Too old to count
       *[other] { $figure }
    }
ui_import_counts = Rows: { $total }. { $applied } with changes, { $unchanged } unchanged, { $skipped } skipped or waiting, { $refused } refused.
ui_import_effect = Effect on borrowers
ui_import_effect_unknown = The effect on measures cannot be shown: your role may not look borrowers up.
ui_import_effect_summary = Borrowers with a stricter measure: { $rise }. With a milder one: { $fall }.
ui_import_quota_label = Quota
ui_import_quota = { $used } of { $flags } flags per { $window } are used. Imports stop at { $share }, to leave room for urgent flags.
ui_import_will_remain =
    { $count ->
        [one] { $count } loan does not fit into the quota now, and will have to wait.
       *[other] { $count } loans do not fit into the quota now, and will have to wait.
    }
ui_import_remains =
    { $count ->
        [one] { $count } loan remains, because the quota or the daily limit is used up.
       *[other] { $count } loans remain, because the quota or the daily limit is used up.
    }
ui_import_room = There will be room for more by { $next }, and for all of them by { $done }.
ui_import_slow = At this quota, the list takes more than a day. Ask your administrator to propose a quota of { $flags } flags per hour.
ui_import_interrupted =
    { $count ->
        [one] { $count } entry remains to be sent. What was sent before is kept.
       *[other] { $count } entries remain to be sent. What was sent before is kept.
    }
ui_import_interrupted_kept = What was sent before is kept.
ui_import_option = Option
ui_import_complete = Complete list
ui_import_how_to_continue = Continue here, or upload the same file later with the same answers. Nothing is imported twice.
ui_import_continue = Continue
ui_import_not_in_effect =
    { $count ->
        [one] { $count } loan is recorded, but its flag or repayment does not count.
       *[other] { $count } loans are recorded, but their flags or repayments do not count.
    }
ui_import_withheld =
    { $count ->
        [one] The arrears of { $count } loan are withheld, because this list dates from before the node lost data. The next list flags them. To flag them now, check that they are true, and import this list again as a correction.
       *[other] The arrears of { $count } loans are withheld, because this list dates from before the node lost data. The next list flags them. To flag them now, check that they are true, and import this list again as a correction.
    }
ui_import_partial = This file has only some loans of the list “{ $name }”
ui_import_absent =
    { $count ->
        [one] { $count } overdue loan has left the list. Report its true status: otherwise it ends once the list has lacked it for seven days.
       *[other] { $count } overdue loans have left the list. Report their true status: otherwise each ends once the list has lacked it for seven days.
    }
ui_import_ended =
    { $count ->
        [one] { $count } overdue loan ends with this list, which has lacked it for seven days.
       *[other] { $count } overdue loans end with this list, which has lacked them for seven days.
    }
ui_import_missing =
    { $count ->
        [one] { $count } flagged loan is missing from this list. Its flag counts for now, but loses weight and expires unless you list the loan again with its current status.
       *[other] { $count } flagged loans are missing from this list. Their flags count for now, but lose weight and expire unless you list the loans again with their current status.
    }
ui_import_and_more = { $items } and { $count } more
ui_import_not_removed =
    { $count ->
        [one] { $count } customer is not in the file but stays, because some rows were refused or not read.
       *[other] { $count } customers are not in the file but stay, because some rows were refused or not read.
    }
ui_import_group_without_limit = No limit is configured for these customer groups: { $groups }
ui_import_remarks = Refused and skipped rows, and warnings
ui_import_remark_fate = Result
ui_import_remark_cause = Reason
ui_import_remark_count = Rows
ui_import_remark_lines = Lines
ui_import_fate =
    { $fate ->
        [REFUSED] Refused
        [SKIPPED] Skipped
        [WAITING] Waiting
        [WARNING] Warning
       *[other] { $fate }
    }
ui_import_remarks_cut = Rows with other reasons: { $count }.
ui_import_download_refused = Download refused rows
ui_import_download_hint = Correct them in a spreadsheet, and import that file. It contains unmasked identifiers.
ui_import_download_map = Save the map
ui_import_download_map_hint = Save it now, because the console does not keep it. Upload it with your next file, and you are asked only about what has changed.
ui_import_settings = How the file was read
ui_import_pair = { $name }: { $value }
ui_import_apply = Apply
ui_import_back = Change columns or answers

## Import: why a file or a row is not accepted

ui_import_remark_example = For example, line { $line }: { $cause }
ui_import_contradiction = “{ $one }” and “{ $other }” contradict each other.
