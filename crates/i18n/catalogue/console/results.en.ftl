## The lender's results

ui_results_lead = What other lenders' warnings have added, and whom they have troubled.
ui_results_window_days = Days observed
ui_results_bad_days = Bad from days overdue
ui_results_hint = Leave the dates empty to include all loans. The request is recorded in the audit log, with your name and reason.
ui_results_show = Show results
ui_results_print = Printable report
ui_results_details = All figures and assumptions
ui_results_settings = Period and definitions
