## Disputes between lenders

ui_record_reference = Record reference
ui_record_note = Reference { $reference }
ui_search_record = This is the reference of a record. Check that it is about the right person.
ui_subject_of_record =
    { KNOWN($case) ->
        [yes] { $subject }, case { $case }
       *[no] { $subject }
    }
ui_no_contact = None is published. Ask your administrator.
ui_dispute_forwarder = Forwarded by
ui_dispute_similar = This lender has several such flags on the person. If you are unsure which one is meant, give the lender the record reference: it can look up the loan.
ui_dispute_evidence =
    { $task ->
        [DISPUTE] Interlock passes on only the option that you choose below. It sends neither evidence nor the reason that you type. Send any documents to the lender directly, and quote the record reference.
        [ANSWER] Interlock sends neither evidence nor the reason that you type. To get the borrower’s documents or to explain your answer, contact the lender that forwarded the dispute, and quote the record reference.
        [ANSWER_AT_COUNTER] Interlock sends neither evidence nor the reason that you type. To get the borrower’s documents, contact the lender that forwarded the dispute, and say when it was opened: they cannot look up our record reference. Contacting them reveals that we hold such a record.
       *[DISPUTE_ACTIVITY] Interlock sends neither evidence nor the reason that you type. The other lenders are not shown, but they see that we forwarded the dispute, and how to reach us. Keep the documents in case they ask.
    }
ui_dispute_covers =
    { $kind ->
        [APPLIED] Applications
       *[GRANTED] Loans
    }
ui_dispute_counts = { $own } here, { $others } at other lenders
ui_dispute_scope =
    { $kind ->
        [APPLIED] Dispute only the applications
        [GRANTED] Dispute only the loans
       *[BOTH] Dispute both
    }

## Telling the borrower

ui_purpose_told = Telling the borrower a result
ui_told_how = How was the borrower told, or why is that not needed?

## Lists

ui_purpose_list = List of restricted customers

## Cautions

ui_action_distant_end = { $date } is more than a year away, so nothing was sent yet. If the date is right, submit again.
ui_flag_not_adverse = Not an adverse record
ui_members_out_of_contact = No recent contact with { $names }. Their latest reports may be missing.

## The head of a printed letter

ui_letter_reference = Our reference: { $reference }
ui_letter_date = Date: { $date }
ui_letter_addressee = To: ____________________ ({ $subject })
