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
ui_import_file_hint = CSV (UTF-8, GBK or UTF-16), XLSX or XLS, up to { $mib } MB and { $rows } rows. It stays in memory only, until you sign out.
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
ui_import_measure_hint = It is shared with each flag, and holds for rows that name none.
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
        [APPLIED_MEASURE] Needed if it differs between loans.
        [SOLD] A mark, a date or an amount.
        [BUYER] A sold loan keeps its flag unless this is the id of a member, which may be your own.
        [WRITTEN_OFF] A mark, a date or, best, the amount. Such a loan is unpaid, even with 0 days overdue.
        [RECOVERED] A mark or date of the recovery in full, or the amount recovered. Without it, a write-off stays flagged even after it is paid.
        [LIST_DAY] The day or month that the rows describe. It is checked against the date that you give, so that an old list changes nothing.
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
        [DAYS_SINCE] Days overdue are counted from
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
        [EXEMPT] Below the minimum amount
        [SOLD] Sold to a member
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

ui_import_waiting =
    { KNOWN($warning) ->
        [yes] Waiting for room in the quota or the daily limit. { $warning }
       *[no] Waiting for room in the quota or the daily limit.
    }
ui_import_contradiction = “{ $one }” and “{ $other }” contradict each other. Correct one of them, or choose not to read a column that does not matter.
ui_cause_new_caption = A caption is not in the map, so it has no effect.
ui_cause_too_many_headings = The table has too many headings and notes. Remove them, or split the file.
ui_cause_negative_days = No count of days is above zero. Check that a negative one still means not due yet.
ui_cause_by_position = A column is recognised only by its position. Check that the columns have not moved.
ui_cause_unreadable_check = This cell cannot be read, so the row cannot be checked.
ui_cause_negative_debts = This list writes debts as negative amounts, so the loan may not be repaid.
ui_cause_unidentified = Nothing in this row identifies the loan's borrower. Add their identity number.
ui_cause_too_large = The table is too large once unpacked. Split it, or save it as CSV.
ui_cause_too_many_rows = The table has too many rows. Split it.
ui_cause_other_format = This is not a CSV, XLSX or XLS file. Save or export the table in one of these formats.
ui_cause_password = The workbook has a password. Save it without one.
ui_cause_damaged = The file is damaged, encrypted or too old. Save it again as XLSX or CSV.
ui_cause_encoding = The text encoding is unclear. Save the file again as “CSV UTF-8”.
ui_cause_no_rows = There are no rows below the column titles.
ui_cause_which_sheet = Several sheets could hold this table. Choose the ones to read.
ui_cause_duplicate_column = Two columns are read as the same thing. Keep one of them.
ui_cause_no_header = The column titles were not recognised. The table needs a row of titles; choose what each column is.
ui_cause_misspelt = A column title may be misspelt. Choose what that column is.
ui_cause_rounded = A spreadsheet has rounded the number. Format the column as text, and copy the numbers from their source again.
ui_cause_masked = The value is masked. Export it in full.
ui_cause_hashed = The value is hashed or encrypted. Export it as plain text.
ui_cause_formula = The cell holds an error or an uncalculated formula.
ui_cause_check_digit = The check digit is wrong, so at least one digit is mistyped.
ui_cause_length = The number has the wrong length.
ui_cause_character = The number contains an invalid character.
ui_cause_birth_date = The birth date in the number is impossible.
ui_cause_impossible = No such number can exist.
ui_cause_country = The issuing country is missing. Write it before the number, as in USA 123456789.
ui_cause_chinese_length = The number has the wrong length for China. For another country, write its code before the number, or ask your administrator to set the node's country.
ui_cause_misplaced_number = This ID number looks like an amount or a mobile number. Please check it.
ui_cause_foreign_phone = This phone may be from another country, but this node reads it as a local one. Write + and the calling code, or ask your administrator to set the node's country.
ui_cause_phone_form = Write the phone as +, the calling code and the current number, without a dialling prefix such as 0.
ui_cause_placeholder = This is a placeholder, not a real number. Leave the cell empty.
ui_cause_has_identifier = This column must not contain an ID, phone or card number.
ui_cause_no_identifier = The ID number or another identifier is missing.
ui_cause_no_number = The loan number is missing.
ui_cause_empty = The value is missing.
ui_cause_lost_zeros = Leading zeros differ from those of loans that you have flagged, probably because a spreadsheet removed them. Format the loan numbers as text, and export the list again. If the earlier numbers were wrong, report those loans as reported in error.
ui_cause_many_loans = Many loans have this borrower's number. Check that it is not a placeholder that staff enter for different people.
ui_cause_not_needed = This value cannot be used. The row is imported without it, because it reports no arrears.
ui_cause_small_arrears = This column is only checked. No overdue amount is sent, so even trivial arrears are flagged. To apply your minimum, choose the columns of the overdue amount.
ui_cause_no_days = The days overdue are missing.
ui_cause_bad_days = This must be a whole number of days.
ui_cause_no_date = The date of the loan or application is missing.
ui_cause_bad_date = This is not a valid date. Write it like 2026-01-05.
ui_cause_other_date = The row is dated more than a day away from the date that you gave.
ui_cause_bad_status = The meaning of this status has not been chosen.
ui_cause_bad_kind = This must say “application” or “loan”.
ui_cause_bad_measure = An overdue loan needs a known measure, such as FREEZE or LOCK.
ui_cause_left_out = The cell is not one valid identifier, and is left out. The row's valid identifiers are used.
ui_cause_other_role = The row is not about the borrower.
ui_cause_not_a_person = The borrower is not a person.
ui_cause_not_zero = This is not zero, although nothing is overdue.
ui_cause_doubtful_unit = The amounts may not be in yuan, so they are not sent. Put the unit in the column's title.
ui_cause_charges_added = This may not include interest and penalties, so those in other columns are added.
ui_cause_loan_age = This is read as the age of the loan, not of its arrears.
ui_cause_other_month = This is more than a month away from the date that you entered.
ui_cause_unsold_buyer = The loan has a buyer, but is not reported as sold.
ui_cause_unclear_amount = This amount cannot be read, so it is not sent. Check the cell and the decimal mark.
ui_cause_omitted_amount = This amount is not sent. It is negative, in another unit or in several columns, or the row has a damaged cell.
ui_cause_amounts_of_rows = The loan has several rows, which may be instalments, so its amounts are not sent.
ui_cause_partial_amount = This amount is unclear or may not be all that is overdue, so it is not sent.
ui_cause_in_collection = The loan is in collection, although nothing is overdue.
ui_cause_one_instalment = The row may be about one instalment, but the whole loan is reported as repaid.
ui_cause_after_sale = This loan was sold to a member, so the debt may count twice. Unless you have bought it back, correct the row to sold, with its buyer.
ui_cause_history_incomplete = Earlier arrears do not count under all of this borrower's documents. Import the past lists to add them.
ui_cause_flag_waits = The renewed or milder flag waits for room in the quota. The node then sends it automatically.
ui_cause_borrower_assumed = This row has none of the borrower's known identifiers, but the loan keeps its borrower. To change the borrower, give an identity document.
ui_cause_unconfirmed_borrower = The loan's earlier reports name another borrower. If this is the same person with a new document, list both documents once, each in a column of its own. Only if those reports were wrong, mark the list as a correction, which withdraws them.
ui_cause_unconfirmed_buy_back = This loan was sold to a member. If you have bought it back, mark the list as a correction.
ui_cause_correction_matched = This row corrects the only report with the same date.
ui_cause_nothing_corrected = This correction matches no report, and is stored as a new one. Check the date of the list.
ui_cause_no_loan_to_correct = This correction matches no report, and is stored as the loan's first. Check the loan number.
ui_cause_not_a_repayment = A trustee can only report that a loan is settled or no longer overdue.
ui_cause_loan_erased = The loan is not shared, because it was erased at the counter, for withdrawn consent or on another ground.
ui_cause_repayment_unmatched = No flag is withdrawn, because this borrower has none with this loan number.
ui_cause_before_restore = Not flagged: this report dates from before the node lost data, and may have been corrected or erased since. If the arrears are true, mark the list as a correction, or use today's list.
ui_cause_recall_incomplete = This node has lost data since, so the recall may miss loan flags that waited for the quota and were sent after its period. Recall by rule version alone, or correct those loans.
ui_cause_repayment_left = A loan stays cleared by a repayment or sale from a separate entry, or from a report that this node has lost. If that is wrong too, report the arrears with a later date.
ui_cause_repeat_left = This import may have been incomplete, and its list was imported again after a restore. The loans that the later import added stay until you undo that import too.
ui_cause_returned_flags_left = Flags and repayments of this date that other members returned after a loss of data may stay. If the list was not imported again in full, import it and undo that import too.
ui_cause_flag_left = A loan stays flagged by a separate entry, or by a report that this node has lost. If that flag is wrong too, report the loan as reported in error.
ui_cause_dispute_moot = The disputed reports no longer count. The dispute stays open until you answer it or its deadline passes.
ui_cause_moves_loan = This loan was reported for another person. Check the loan number. If this is the same person with a new document, list both documents once, each in a column of its own. Only if the earlier reports were wrong, mark the list as a correction, which withdraws them.
ui_cause_refused_code = The map says to refuse rows with this value.
ui_cause_not_a_code = This value cannot be a code. Check the cell, and what the column is read as.
ui_cause_no_caption_date = The map expects the list's date in a caption, but the file has none. Check the date that you entered.
ui_cause_bad_role = The role is unknown. It must say borrower or, for example, guarantor.
ui_cause_bad_mark = This must say yes or no.
ui_cause_not_checked = The value is not understood, so the row was not checked against it.
ui_cause_document_type = This type of document does not identify a borrower.
ui_cause_broken_text = A character is cut off, or in another encoding.
ui_cause_list_date = The list gives itself another date. Enter that date, or confirm yours under “More options”.
ui_cause_caption_date = This differs from the date that you entered, which is used.
ui_cause_similar_sheet = A sheet that is not read may be the same list for another date. Check the choice of sheets.
ui_cause_disagree = Several rows about this loan disagree. Keep one row per loan.
ui_cause_in_doubt = A refused or unread row may be about the same loan or customer.
ui_cause_groups = This customer's rows name different groups.
ui_cause_fields = The row has more or fewer cells than there are titles.
ui_cause_quote = A cell has a line break, or a quotation mark that is not closed.
ui_cause_other_sheet = A sheet that is not read may hold rows of the table.
ui_cause_repeated = It repeats an earlier row.
ui_cause_not_a_loan = Its status says that it is not a loan.
ui_cause_still_counts = Its status says that it is not a loan, but you have reported this loan, and it still counts. If it was paid back, choose “Repaid in full” for this status. If it was never paid out, choose “Our mistake”.
ui_cause_same_day = This row would end a flag or a running loan, but a report from later on the same day exists. If the row is newer, go back and add a time of day to the date of the list.
ui_cause_stale_arrears = The loan is repaid and its balance is 0, so this amount is taken for a waived one, and is left out.
ui_cause_future_arrears = Arrears cannot begin after the date of the list. If these are due dates, choose that under “Days overdue are counted from”.
ui_cause_not_data = A title, total or note.
ui_cause_hidden = Hidden or filtered out.
ui_cause_unread_sheet = On a sheet that is not read.
ui_cause_too_old = Too long ago to count.
ui_cause_no_match = It has ended, but nothing is recorded for this borrower under this number.
ui_cause_flagged_elsewhere = It is repaid, but this number is flagged for another borrower or identifier, and that flag stays.
ui_cause_borrower_changed = This loan was reported for another borrower before. That report is withdrawn as a mistake. If this is the same person with a new document, list both documents instead.
ui_cause_other_borrower = The same number is also recorded for another borrower or identifier.
ui_cause_stays_ended = It was repaid or successfully disputed before, and stays ended.
ui_cause_conflict = A different report with the same date exists. If both are true, use a later date or time of day. If that report was wrong, mark the list as a correction.
ui_cause_superseded = A report with a later date exists. If this row is newer, give a later date.
ui_cause_upheld = Not flagged, because a dispute about this loan was upheld. If the arrears are true, reinstate the loan from the work list or the borrower’s page.
ui_cause_lapsed = Not flagged, because a dispute about this loan went unanswered. If the arrears are true, reinstate the loan from the work list or the borrower’s page.
ui_cause_flagged_after_dispute = Flagged again after the loan lost a dispute, although nobody has reinstated it. Check the arrears, and notify the borrower.
ui_cause_uncounted = The loan does not count as running, because it lost a dispute. The work list and the borrower’s page say what you can do.
ui_cause_reopened = The loan was reported as settled, and now runs again. If this list is outdated, undo the import.
ui_cause_field_ignored = The report is accepted without an invalid value that it does not need, such as a phone, loan date or balance.
ui_cause_not_shared = This list does not share the new loan with the counter. To share it, choose “Shared” for the running loans.
ui_cause_no_sharing = Nothing says whether other members may count this new loan. Under “Running loans in this list”, choose “Shared” if its borrower has consented, and otherwise “Private”.
ui_cause_stays_shared = The loan is already shared with the counter, and stays shared.
ui_cause_no_counter = Applications and loans are shared only through a counter, and your node uses none.
ui_cause_flag_ended = Not flagged again, because its flag was withdrawn or has lapsed. Use a later date if it is still overdue.
ui_cause_repaid_later = Not flagged, because it was reported as repaid later.
ui_cause_no_weight = The flag supports no measure, because the policy gives it no weight or you applied none.
ui_cause_simulated = The node is in simulated mode, so this is not shared.
ui_cause_only_refused = The file holds only the refused rows of another file.
ui_cause_documents_replaced = None of this customer's earlier documents is kept, so flags under those no longer count for the customer, and a loan report by reference would withdraw them. After a renewal, list the old document too.
ui_cause_action_kept = The measure that was set by hand stays with this customer, and with the earlier documents.
ui_cause_action_left = A manual action no longer applies to this customer. Set it again if it should.
ui_cause_relief = What it withdraws or repays takes effect at once.
ui_cause_details_differ = The amounts and the buyer are not sent, because the stored report with this date has others or none. To replace it, mark the list as a correction.
ui_cause_bad_application = The application number is not sent, because it is unreadable, ambiguous or too long, or contains an identifier.
ui_cause_unread_grant = This date is not sent. It is unclear, later than the list, or differs between the loan's rows.
ui_cause_bad_buyer = The amounts and the buyer are not sent, because the buyer is too long or contains an identifier.
ui_cause_other_unit = A caption gives the amounts in thousands or more. They are checked, but not sent.
ui_cause_past_list = This looks like a past list. To load it without changing any current flag, go back and mark it as one.
ui_cause_below_minimum = Not flagged, because the overdue amount is below the minimum. An earlier flag ends.
ui_cause_sold_to_member = The buyer is a member, so your flags stay only as history. The debt is unflagged until the buyer reports it.
ui_cause_flag_continues = The flag stays in force, because the buyer is not given as the id of an active member.
ui_cause_history_waits = Past arrears have to wait for room in the quota or the daily limit.
ui_cause_not_past = A past list does not change the loan's current state. Import the latest list as usual.
ui_cause_history_added = A report with a later date exists, so this one joins the loan's history.
ui_cause_voided = Not part of the history, because the loan was later reported in error or for another borrower. If the row is true, mark the list as a correction.
ui_cause_document_kept = A document that this correction omits stays flagged, because another report names it.
ui_cause_document_removed = This correction omits a document, so the loan's flags under it are withdrawn as mistakes.
ui_cause_document_waits = A new document is not flagged while the loan is disputed, or soon after a dispute was rejected.
ui_cause_several_ids = Several ID numbers are treated as one person's. Give each joint borrower a row and a number of their own.
ui_cause_wrong_document_flagged = Your flags still count under a document that this correction omits. Correct those loans, or withdraw the flags.
ui_cause_approval_dropped = A request for approval is dropped, because the customer's documents changed. Make it again if it still applies.
ui_cause_action_eases = A manual action now eases a freeze or lock on an added document. Check that the document is this customer's.
ui_cause_action_yields = A manual action does not ease a freeze or lock on an added document, because no second person has approved that.
ui_cause_past_mismatch = The loan's other reports name another borrower.
ui_cause_above_header = This row holds an identifier, but is above the header.
ui_cause_one_page = This is one page of several, so rows may be missing.
ui_cause_too_many_columns = The table has too many columns. Delete the cells to the right of the data.
ui_cause_too_long = A cell or a line is too long.
ui_cause_unknown_field = The map reads this column as a field that this import does not have.
ui_cause_other_table = This row belongs to another table with other columns. Move that table to a file of its own.
ui_cause_too_many_identifiers = This customer’s rows have too many identifiers for one person.
ui_cause_flags_not_listed = Listing your flags timed out, so missing loans are not shown, and renewals count as changes.
ui_cause_unnamed_flags = This node lacks the loan numbers of some of your flags, so it cannot tell whether they are missing from the list. After a restore, import the earlier lists first.
ui_cause_unknown_quota = The node does not report its quota, so the import may use all of it.
ui_cause_file_changed = The file changed during the import.
ui_cause_unreadable = The file could not be read.
ui_cause_corrected_since = This correction was stored before, and has been corrected since. Use a later date.
