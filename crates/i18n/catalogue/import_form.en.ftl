## The questions of an import's form, for the terminal, the console and the comments in a draft map

ui_import_ask_field = { $field }: which column has it?
ui_import_ask_column = What is column "{ $title }"?
ui_import_ask_qualifiers = What exactly does column "{ $title }" hold?
ui_import_ask_status = What does the status "{ $value }" mean?
ui_import_ask_code = What does "{ $value }" mean in column "{ $title }"?
ui_import_ask_unit = What unit is column "{ $title }" in?
ui_import_ask_sheets = Which sheets have the list?
ui_import_ask_zone = Which time zone are the dates in?
ui_import_ask_hidden_rows = Should hidden and filtered rows be read?
ui_import_ask_term =
    { $kind ->
        [MONTHS] Which month is "{ $text }"?
        [SYMBOLS] What does "{ $text }" beside a number mean?
       *[CAPTIONS] What does the caption "{ $text }" say about the rows below it?
    }
ui_import_ask_setting =
    { $setting ->
        [DATE_FORMAT] In which order do dates have the day, the month and the year?
        [DECIMAL_MARK] Is the decimal mark a point or a comma?
        [AMOUNT_UNIT] What unit are the amounts in?
        [DAYS_APPLY_TO] Some repaid loans have days overdue. To which loans do the days apply?
        [DAYS_SINCE] The days overdue are counted from a date. Which date is it?
        [ZERO_DAYS] Some loans have an overdue amount, but 0 days overdue. What does that mean?
        [RUNNING_LOANS] Should other lenders count the running loans? That needs each borrower's consent.
        [COMPLETE_LIST] Will each file have every outstanding loan of its kind, late or not? A loan that it then lacks for seven days ends, so each such list needs its own map.
        [APPLIED_MEASURE] What do you do because of an overdue loan alone? If you would lend the borrower nothing more, that is a lock.
       *[CAPTION_DATE] Which date above the header, counted from 1, is the date of the list?
    }
ui_import_complete_list =
    { KNOWN($name) ->
        [yes] Yes: it is the complete list “{ $name }”
       *[no] No: it may have only some loans
    }
ui_import_missing_fields = Fields without a column
ui_import_missing_field = Field
ui_import_missing_hint =
    { KNOWN($others) ->
        [yes] None of the titles is known for it. A column with one of these would also do: { $others }.
       *[no] None of the titles is known for it.
    }
ui_import_rivals_hint = Several titles stand for it, and only one column can be read.
ui_import_hidden = Hidden rows
ui_import_hidden_skipped = Skip them
ui_import_with_samples = { $label } ({ $samples })
ui_import_term_words = Words
ui_import_invalid_choice = Choose one of the answers that are offered.
