# The causes of `interlock-tables` and `interlock-import`. Each entry `cause_foo_bar` is the kind `CauseKind::FooBar`.
#
# An entry is a lower-case clause without a full stop. Options, commands and keys of a map belong in .advice.
# A cell's value is never an argument, because pages omit it: add it to the cause as a detail.

## The parts around a cause

labelled = { $label }: { $text }
detail_cells = { $one } contradicts { $other }: { $text }
detail_customer = customer { $reference }: { $text }
detail_sheet = sheet { $name }: { $text }
detail_value = { $text }, got { $value }
named_line = line { $lines }
named_lines = lines { $lines }
named_lines_and_more = lines { $lines } and { $more } more
separator_and = { " and " }
separator_or = { " or " }

## Text from elsewhere

cause_other = { $text }
cause_node = { $sentence }
cause_identifier = { $fault }
cause_not_chinese_id = { $fault }

## Files and sheets

cause_unreadable = cannot read the file
    .advice = { $error }
cause_damaged = this XLSX or zip file is damaged, incomplete or encrypted
    .advice = { $error }
    .staff = save it again as XLSX or CSV
cause_damaged_workbook = cannot read this { $format } workbook
    .advice = { $error }
    .staff = it is damaged, encrypted or too old, so save it again as XLSX or CSV
cause_password = the workbook has a password: save it without one
cause_other_format = expected CSV, XLSX or XLS
    .staff = save or export the table in one of these formats
advice_other_format = save or export the table as XLSX or CSV
cause_other_archive = expected one table, got a zip archive that holds something else or several files: unpack it
cause_too_large = expected at most { $size }: split the file
cause_too_large_unpacked = expected at most { $size } after unpacking: save the table as CSV, or split it
cause_too_large_workbook = expected a workbook of at most { $cells ->
        [one] one cell
       *[other] { $cells } cells
    } and { $size } of text: save the table as CSV, or split it
cause_too_many_values = the file has more than 4 GiB of values: split it
cause_too_many_rows = expected at most { $count ->
        [one] one row
       *[other] { $count } rows
    }: split the file
cause_too_many_columns = expected at most { $count } columns
    .staff = delete the cells to the right of the data
cause_stray_cell = sheet { $sheet }: cell { $cell } is beyond the first { $count } columns: delete it
cause_no_table = expected a table, got no visible sheet with anything in it
cause_no_rows = expected rows below the header, got none
cause_no_such_sheet = expected a sheet { $name }, got { $names }
    .staff = choose the sheets to read
cause_which_sheet = expected one sheet with this table, but { $names } have it
    .advice = save the one that counts in a file of its own
    .staff = choose the ones to read
advice_map_sheets = or choose sheets in a map file with sheets = ["NAME"]
cause_other_sheet = sheet { $name } may hold rows of the table, but does not have its header: move them to the table's sheet, or choose the sheets to read
cause_missed_sheet = sheet { $name } is not read, and may hold rows of the table
cause_unmapped_sheet = sheet { $name } is not in the map, and may hold rows of the table
cause_similar_sheet = sheet { $name } is not read, and may be the same list for another date: check the choice of sheets
cause_file_changed = the file changed during the import

## Headers and captions

cause_no_header = expected a header with titles such as { $examples }
    .staff = choose what each column is
cause_missing_title = expected a header with { $names }; { $name } is missing{ KNOWN($synonym) ->
        [yes] { " " }(or { $synonym })
       *[no] { "" }
    }
    .staff = choose what each column is
cause_no_mapped_header = expected a header with the titles of the map
    .staff = choose what each column is
cause_absent_title = expected a column { $title } to read as { $name }, and there is none
    .staff = choose what each column is
cause_missing_column = expected a column for { $names }
    .staff = choose what each column is
cause_misspelt = column { $title }: did you mean { $name }? Rename it, or remove it
cause_duplicate_column = expected one column { $name }, got { $titles }{ KNOWN($letters) ->
        [yes] { " " }(columns { $letters })
       *[no] { "" }
    }: keep one of them
cause_unknown_field = cannot read { $title } as { $name }
    .advice = expected one of { $names }
cause_several_identifier_columns = expected one column of these identifiers, got { $first } and { $second }
cause_unused_column = column { $title } would not be used: what it says is taken from the options, for all lines alike. Remove it, or split the file
cause_no_selecting_column = expected a column { $title } to select rows by, and there is none
cause_by_position = this column is matched by its position
    .advice = name it { $name } in the map
    .staff = check that the columns have not moved
cause_too_many_headings = expected at most { $count } different headings and notes: remove them, or split the file
cause_new_caption = this caption is not in the map, so it has no effect
    .advice = check whose loans it lists, their state, the unit and the date, and add { $key } under [captions]
cause_list_date = { $caption } is not the date given for this import
    .advice = use the list's own date, or add --trust-as-of if the caption is wrong
    .staff = enter the list’s own date, or confirm yours under “More options”
cause_caption_date = { $caption } differs from the date given for this import, which is used
cause_no_caption_date = the map expects the list's date above the header, but there is none to check
    .staff = check the date that you entered
cause_other_unit = { $caption }: amounts in such a unit are checked, but not sent

## Rows that are not data

cause_skipped_above_header = above the header
cause_skipped_header = the header
cause_skipped_total = a total
cause_skipped_note = a note
cause_skipped_heading = a heading
cause_skipped_hidden = hidden or filtered out
cause_skipped_sheet = on a sheet that is not read
cause_hidden = this row is hidden or filtered out: show it, or delete it
cause_above_header = this row holds an identifier, but is above the header on line { $line }
cause_one_page = this is one page of several, so rows may be missing
cause_other_table = another table with other columns begins on line { $line }: move it to a file of its own
cause_fields = expected { $expected } fields as in the header, got { $count }
advice_quote_separator = put quotation marks around a cell that contains the separator
cause_refused_rows = { $count ->
        [one] 1 row is
       *[other] { $count } rows are
    } refused
cause_hidden_rows = { $count ->
        [one] 1 row is
       *[other] { $count } rows are
    } hidden or filtered out
cause_only_refused = it has only the refused rows of another file

## Cells

cause_empty = expected a value, got an empty cell
cause_no_value = expected a value, got an empty cell or a placeholder
cause_too_long = expected at most { $most } bytes, got { $length }
cause_line_too_long = expected a line of at most 1 MiB
cause_quote = expected one line: is a quotation mark not closed?
cause_unclosed_quote = a quotation mark opens a cell and is not closed on this line: close it or remove it
cause_not_calculated = this formula has never been calculated: open the workbook in a spreadsheet, recalculate it and save it
cause_formula = a spreadsheet shows an error or a cell that is too narrow here, not a value
cause_broken_text = a character is cut off or in another encoding: correct this cell
cause_encoding = the file was read as { $encoding }: if that garbles its text, save it again as UTF-8 with a byte-order mark (Excel: CSV UTF-8)
cause_guessed_encoding = the file was read as { $encoding }, but another encoding would give another value here: save it again as UTF-8 with a byte-order mark (Excel: CSV UTF-8)
cause_not_text = the file is not text in { $encoding }, and may be UTF-16 without a byte-order mark: save it again as UTF-8 (Excel: CSV UTF-8)
cause_space_before_quote = a space precedes the quotation mark that opens a cell: remove it
cause_rounded = a spreadsheet has rounded this number, and the rest of it is lost: format the column as text, and take the numbers from their source again
cause_rounded_card = a spreadsheet has rounded this number after 15 digits: format the column as text, and take the numbers from their source again
cause_rounded_column = { $count } of { $all } numbers end in { $zeros }: a spreadsheet has rounded them after 15 digits. Format the column as text, and take the numbers from their source again
cause_probably_rounded = a spreadsheet has rounded numbers in this column after 15 digits, probably this one too: format the column as text, and take the numbers from their source again
cause_bad_date = expected a time like 2026-01-05T09:00:00Z, 2026-01-05 09:00 or 2026/1/5 (year, month, day)
cause_bad_day_first_date = expected a time like 31/01/2026 or 31/01/2026 09:00
cause_bad_month_first_date = expected a time like 01/31/2026 or 01/31/2026 09:00
cause_year_last = expected the year first, as in 2026-01-05 (countries differ in the order of day and month)
cause_impossible_date = expected a day and a time that exist
cause_has_identifier = expected a date, got an identifier: are the columns shifted?
cause_unreadable_check = this cell cannot be read, so the row cannot be checked
cause_not_checked = this is not understood, so it was not checked
cause_not_needed = this unusable value is not needed, and is left out
cause_refused_code = the map refuses this value
cause_not_a_code = this cannot be a code
    .advice = list it under [codes] in the map if it is one; are the columns shifted?
    .staff = check the cell, and what the column is read as
cause_bad_mark = expected yes or no (是 or 否)
    .advice = correct it, or ignore the column in a map
cause_bad_recovery = expected yes, no or a date

## Borrowers and customers

cause_no_identifier = expected an identity number, or another identifier
cause_masked = this value is masked, and the whole identifier is needed: export it without masking
cause_hashed = this value is hashed or encrypted, and the identifier itself is needed: export it as plain text
cause_document_type = this document type is not supported, so { $title } does not identify a borrower
cause_other_document_type = expected { $expected }, but the document type is { $found }
cause_country = it is not clear which country issued it: write { $home } or { KNOWN($other) ->
        [yes] { $other }
       *[no] another country's code
    } before the number, or ignore the column of countries if all numbers are from { $home }
cause_left_out = this cell is left out, because it is not one valid identifier
cause_misplaced_number = this looks like an amount or a mobile number. Check it, because nearly any digits are somebody's identity number
cause_foreign_row = expected a number in { $home }, but the row seems to be from { $country }
    .advice = set `country` on the node, or write + and the calling code
    .staff = write + and the calling code, or ask your administrator to set the node’s country
cause_foreign_phone = this is read as a landline in China
    .advice = if it is from another country, set `country` on the node, or write + and the calling code
    .staff = if it is from another country, write + and the calling code, or ask your administrator to set the node’s country
cause_other_role = the row is not about the borrower
cause_not_a_person = the borrower is not a person
cause_bad_role = expected a role such as 借款人 (borrower) or 保证人 (guarantor)
    .advice = correct it, or give its meaning under [codes] in a map
cause_many_loans = { $count } or more loans have this borrower's number: check that it is not a placeholder for different people
cause_customer_in_doubt = another row of this customer is refused or hidden
cause_groups = { $lines } give different groups
cause_too_many_identifiers = { $lines } have too many identifiers for one person
cause_nobody_removed = nobody is removed, because the file was not read completely: { $gap }. Customers not found in it: { $missing }

## The state of a loan

cause_no_number = expected the number of the loan (借据号)
cause_repeated = it repeats an earlier row
cause_disagree = { $lines } disagree on this loan's state or borrower: keep one row per loan
cause_in_doubt = a row that was not read may be about the same loan
cause_bad_status = this status is unknown
    .advice = give its meaning under [status] in a map file
    .staff = choose its meaning
cause_not_a_loan = its status says that it is not a loan
cause_no_days = expected the days overdue (days_overdue, 逾期天数)
cause_no_start_of_arrears = expected the date when the arrears began, or an overdue amount of 0
cause_bad_days = expected a whole number of days
advice_signed_days = if that means not due yet, add the qualifier signed in the map
cause_negative_days = no count of days is above zero: check that a negative one still means not due yet
cause_future_arrears = the arrears cannot begin after the date of this import
    .advice = if these are due dates, set days_since = "due_date" in the map
    .staff = if these are due dates, choose that under “Days overdue are counted from”
cause_loan_age = this is read as the age of the loan, not of its arrears
cause_other_date = the row is dated more than a day away from the date of this import
cause_own_day = { $count ->
        [one] one row is
       *[other] { $count } rows are
    } reported as of the day before, because the file gives that day
    .advice = to use --as-of for all rows, add --trust-as-of
cause_scaled_twice = the number format { $format } only shows these amounts divided, so the column's unit would make them too large
    .advice = give the column the unit 1 under [units] in the map, or store the amounts as they are shown
    .staff = set this column’s unit to “As written”, or store the amounts as they are shown
cause_other_month = the row is dated more than a month away from the date of this import
cause_no_loan_date = expected the loan date, to record the activity
cause_unread_grant = this loan date is unclear and is left out
    .advice = correct it, or set date_format in a map
cause_future_grant = this loan date is left out, because it is after the date of this import
cause_grants_differ = this loan date is left out, because the loan's rows differ
cause_bad_measure = expected a measure such as REVIEW, FREEZE or LOCK
cause_no_measure = required for an overdue or written-off loan
cause_bad_application = this is not one usable application number, so it is not sent
cause_in_collection = the loan is in collection, although nothing is overdue
cause_one_instalment = the row may be about one instalment, but the whole loan is reported as repaid
cause_unsold_buyer = the loan has a buyer, but is not reported as sold
cause_not_written_off = it shows a recovery, but the loan is not written off

## Amounts

cause_not_zero = this is not zero, although nothing is overdue
cause_negative_debts = this list writes debts as negative amounts, so money is still owed
cause_stale_arrears = the loan is repaid and its balance is 0, so this amount is taken for a waived one, and is left out
cause_small_arrears = this column is only checked, so even trivial arrears are flagged
    .advice = to apply min_overdue_amount, assign overdue_amount in a map
    .staff = to apply your minimum, choose the columns of the overdue amount
cause_charges_added = interest and penalties from other columns are added, because this may not include them
cause_doubtful_unit = this may be in another currency or unit, so the amounts are not sent
    .staff = put the unit in the column’s title
cause_partial_amount = this is unclear or may not be all that is overdue, so it is not sent
cause_unclear_amount = this amount is unclear and is left out
    .advice = write it like 1234.50, or confirm a map with its decimal_mark and symbols
    .staff = check the cell and the decimal mark
cause_amount_of_damaged_row = this amount is left out, because a cell is damaged
cause_amount_in_other_unit = this amount is left out, because it may be in another currency or unit
cause_amount_in_several_columns = this amount is left out, because several columns give it
    .advice = ignore all but one in a map
    .staff = choose one of them
cause_negative_amount = this amount is left out, because it is negative
cause_amount_without_unit = this amount is left out, because its unit is not stated
    .advice = set amount_unit in the map
    .staff = choose the unit of the amounts
cause_amounts_of_rows = the loan has several rows, so its amounts are left out
cause_no_written_off_sum = there is no clear written-off sum to compare this with, so the loan stays flagged

## Two cells that disagree

cause_contradiction = { $why }
    .staff = correct one of them, or choose not to read a column that does not matter
advice_map_recovered = if the column says that a write-off was paid after all, map it as recovered
contradiction_impersonated = the person may not be the real borrower
contradiction_in_arrears = the loan is still in arrears
contradiction_balance = a repaid loan has no balance
contradiction_pending_write_off = the loan is about to be written off
contradiction_not_performing = the loan is not classified as performing
contradiction_owed = money is still owed
contradiction_disposed = a sale, write-off or payment by a guarantor is not a repayment
contradiction_matured = the loan has matured, and still has a balance
contradiction_repaid = they disagree on whether the loan has been repaid
contradiction_normal = the loan is classified as normal
contradiction_not_overdue = the loan is marked as not overdue
contradiction_nothing_owed = nothing is owed
contradiction_days = they disagree on the days overdue
contradiction_older_than_loan = the arrears are older than the loan
contradiction_began_later = the arrears began later than that
contradiction_enforced = the lender is enforcing the debt
contradiction_recovered = they disagree on whether all was recovered
    .advice = map only the one that shows it
contradiction_sold = they disagree on whether the loan has been sold
contradiction_not_granted = the loan was not paid out
contradiction_current_write_off = a current loan is not written off
contradiction_ending = they disagree on how the loan has ended
contradiction_repaid_before_loan = the repayment date is before the loan date
contradiction_running_but_closed = the status says that the loan runs, but it has a repayment date
contradiction_repaid_but_open = the status says that the loan is repaid, but its repayment date has not been reached
contradiction_overdue_without_days = the status says overdue, but the days overdue are 0
contradiction_current_with_days = the loan is current or repaid, but has days overdue

## A list of loans at the node

cause_waiting = waiting for room in the quota or the daily limit
cause_relief = its withdrawals and cures do not wait
cause_history_added = added to the loan's history
advice_later_as_of = if this row is newer, import it with a later --as-of
advice_due_today = if your system shows an instalment as overdue on its due date, set zero_days = "due_today" in a map
advice_time_of_day = if both are true, add a time of day to --as-of
cause_borrower_changed = this loan was reported for another borrower before: sending it withdraws everything about that person's loan as a mistake. If this is the same person with a new document, send both documents once instead
cause_moves_loan = this loan number is somebody else's
    .advice = check the column of loan numbers, because a loan moves to another person only with --correction. If this is the same person with a new document, send both documents once instead, because a correction withdraws the earlier reports
    .staff = check the loan number. If this is the same person with a new document, list both documents once, each in a column of its own. Only if the earlier reports were wrong, mark the list as a correction, which withdraws them
cause_no_sharing = nothing says whether other lenders may count this new running loan
    .advice = add --record-activity if its borrower has consented, and otherwise --keep-private. A map remembers that as running_loans = "shared" or "private"
    .staff = under “Running loans in this list”, choose “Shared” if its borrower has consented, and otherwise “Private”
cause_unidentified = nothing in this row identifies the loan's borrower: add the identity number
cause_no_match = it is repaid, but matches no flag or running loan of this borrower
cause_flagged_elsewhere = it is repaid, but this number is flagged for another borrower or identifier, where the flag stays
cause_details_differ = its amounts and buyer are not sent, because the stored report with this date has others or none
    .advice = --correction replaces it
    .staff = to replace it, mark the list as a correction
cause_bad_buyer = its amounts and buyer are not sent, because the buyer is not accepted
    .staff = it is too long, or contains an identifier
cause_same_day = it would change a flag or end a running loan, but a report from later on the same day is stored
    .advice = if this row is newer, give --as-of the row’s day, and add a time of day such as T18:00
    .staff = if this row is newer, go back and add a time of day to the date of the list
cause_still_counts = its status says that it is not a loan, but you have reported this loan, and it still counts
    .advice = to end it, map this status to SETTLED if it was paid back, or to REPORTED_IN_ERROR if it was never paid out
    .staff = if it was paid back, choose “Repaid in full” for this status. If it was never paid out, choose “Our mistake”
cause_skipped_loans_count = a skipped loan still counts until you end it ({ $lines })
cause_lost_zeros = loan { $listed } is flagged as { $flagged }, so a spreadsheet has probably removed leading zeros: format the column as text, and export the list again
    .advice = if { $flagged } was wrong, report it as REPORTED_IN_ERROR
    .staff = if the earlier number was wrong, report that loan as reported in error
cause_past_list = this looks like a past list
    .advice = --backfill loads it as history, without changing any current flag
    .staff = to load it without changing any current flag, go back and mark it as one
cause_flags_not_listed = missing loans are not shown, and renewals count as changes, because listing your flags failed
    .advice = { $error }
cause_list_not_read = too many rows were not read to tell which loans this complete list lacks, so it makes none absent
cause_unnamed_flags = this node lacks the loan numbers of some of your flags ({ $count }), so it cannot tell whether they are missing from the list: after a restore, resend the earlier reports first
cause_unknown_quota = the node does not tell its quota, so the import may use all of it

## Applications and running loans

cause_bad_kind = expected APPLIED or GRANTED
cause_no_date = expected the day of the loan or application (observed_at, 放款日期)
cause_too_old = too old to count
cause_disagree_on_end = { $lines } disagree on whether this loan has ended: keep one row per loan
cause_end_in_doubt = not ended, because a row that was not read may be about the same loan
cause_no_counter = applications and loans are shared only through a counter, and this node uses none
    .advice = see the guide "Switch to a counter"
cause_simulated = a node in simulated mode records no activity
cause_unmatched_end = it has ended, but matches no loan recorded for this borrower under this number
cause_not_closed = it has ended, but matches no loan recorded for this borrower under this number, or was closed before
cause_other_borrower = its number also stands under another borrower or identifier in this file
cause_counts_elsewhere = its number also stands under another borrower or identifier, where it keeps counting
advice_close_activity = if that is a mistake, run `interlock activity close --tag { $tag } --case-ref { $number } --cause ERROR`
cause_stays_ended = it was repaid or successfully disputed before, and stays ended
    .advice = if a repaid loan runs again, use `interlock loan report` with --status CURRENT, a current --as-of and --record-activity
cause_not_recorded = it is not recorded
cause_recorded_elsewhere = another import or call recorded it
    .advice = to withdraw it too, add --since { $since }

## Lists of identifiers on stdin

advice_list_sheet = --sheet NAME chooses a sheet
advice_list_column = --column TITLE chooses the column to read, and --ignore-column TITLE leaves one out
