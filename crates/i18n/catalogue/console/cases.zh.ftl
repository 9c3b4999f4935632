## Disputes between lenders

ui_record_reference = 记录编号
ui_record_note = 记录编号 { $reference }
ui_search_record = 这是一条记录的编号，请核对是否为要查询的人。
ui_subject_of_record =
    { KNOWN($case) ->
        [yes] { $subject }，业务编号 { $case }
       *[no] { $subject }
    }
ui_no_contact = 未公布，请询问管理员。
ui_dispute_forwarder = 转交机构
ui_dispute_similar = 该机构对此人有多条同类标记。如无法确定是哪一笔，请将记录编号告知该机构，由其查出对应的借款。
ui_dispute_evidence =
    { $task ->
        [DISPUTE] Interlock 只转交下方所选的一项，不传递证明材料和您填写的理由。请将材料另行发给报送机构，并注明记录编号。
        [ANSWER] Interlock 不传递证明材料和您填写的理由。如需索取材料或说明答复依据，请直接联系转交机构，并注明记录编号。
        [ANSWER_AT_COUNTER] Interlock 不传递证明材料和您填写的理由。如需索取材料，请联系转交机构，并说明异议的提出时间，对方无法按本机构的记录编号查找。联系后，对方即会得知本机构有相关记录。
       *[DISPUTE_ACTIVITY] Interlock 不传递证明材料和您填写的理由。此处不显示其他机构的名称，但对方能看到异议由本机构转交，以及本机构的联系方式。请保留材料备查。
    }
ui_dispute_covers =
    { $kind ->
        [APPLIED] 申请记录
       *[GRANTED] 借款记录
    }
ui_dispute_counts = 本机构 { $own } 条，其他机构 { $others } 条
ui_dispute_scope =
    { $kind ->
        [APPLIED] 仅针对申请记录
        [GRANTED] 仅针对借款记录
       *[BOTH] 针对申请和借款记录
    }

## Telling the borrower

ui_purpose_told = 告知处理结果
ui_told_how = 告知方式（或无需告知的理由）

## Lists

ui_purpose_list = 查看受限客户名单

## Cautions

ui_action_distant_end = { $date }距今超过一年，尚未提交。如日期无误，请再次提交。
ui_flag_not_adverse = 不属于不良记录
ui_members_out_of_contact = 暂时联系不上{ $names }，可能缺少其最新报送。

## The head of a printed letter

ui_letter_reference = 函件编号：{ $reference }
ui_letter_date = 出具日期：{ $date }
ui_letter_addressee = 致：____________（{ $subject }）
