## One lender's gain in a back-test

member_note_loans = 全部贷款均视为该机构的贷款，好坏以贷款文件为准。
member_note_alone = 单独行动指对该机构自己的记录适用同一套规则，共享指对所提供的全部记录适用该规则。两者都只依据申请时已报送的记录。
member_note_other_sources = 未考虑该机构的评分卡和征信数据。如果它们已给出同样的预警，共享带来的增益会更小。
member_note_first_policy = 单独行动与共享的对比只使用当前规则，不使用对比规则。
member_lenders = 提供记录的机构数
member_no_others = 只提供了该机构自己的记录，因此共享不会带来增益。
member_ranking = 全部记录区分风险的能力
