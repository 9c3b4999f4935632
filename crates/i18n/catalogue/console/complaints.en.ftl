## The disputes of one complaint

ui_complaint = Disputes of one complaint
ui_complaint_disputes = { $count } disputes from one complaint
ui_complaint_answers = Answers to { $count } disputes from one complaint
ui_complaint_more = { $records } and { $count } more
ui_complaint_hidden = { $count } more will be listed once these are done.
ui_complaint_effect = Open it to see the effect of each.
ui_complaint_record =
    { $kind ->
        [APPLIED] Application
       *[GRANTED] Loan
    }
ui_complaint_numbered = { $record } { $case }
ui_complaint_dated =
    { $kind ->
        [APPLIED] Applied on { $date }
       *[GRANTED] Granted on { $date }
    }
ui_complaint_other_cases = Upholding it also ends { $cases }
ui_complaint_answer = To answer
ui_complaint_answer_hint = Select the records that get the same answer. The others stay open for another answer. Each effect is that of one answer alone, so together they may change more.
ui_complaint_corrected_hint = If you have corrected a flag, open its dispute and answer it alone.
ui_complaint_submit = Answer the selected disputes
ui_complaint_approve = Answers that await a second person
ui_complaint_approve_hint = Each answer is a request of its own. It stays open if it would now begin or end “No new drawdown” or a lock for more people than shown here.
ui_complaint_request = Answer
ui_complaint_all = Select all
ui_complaint_already_pending = Not answered again, because an answer already awaits a second person.
ui_complaint_not_sent = Not sent, because the node is unavailable.
ui_complaint_failed = Failed: { $count } of { $total }. What is still open is listed below, and it is safe to send it again.
