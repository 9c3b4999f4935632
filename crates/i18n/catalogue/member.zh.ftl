## One lender's gain in a back-test

member_note_loans = 全部贷款均视为该机构的贷款，好坏以贷款文件为准。
member_note_alone = 单独行动指对该机构自己的记录适用同一套规则，共享指对所提供的全部记录适用该规则。两者都只依据申请时已报送的记录。
member_note_other_sources = 未考虑该机构的评分卡和征信数据。如果它们已给出同样的预警，共享带来的增益会更小。
member_note_first_policy = 单独行动与共享的对比只使用当前规则，不使用对比规则。
member_lenders = 提供记录的机构数
member_no_others = 只提供了该机构自己的记录，因此共享不会带来增益。
member_ranking = 全部记录区分风险的能力
member_shorter_lists = 该机构的台账覆盖的月份少于其他机构。缺失月份中它已掌握的情况未计入，增益可能被高估。
member_note_unshared = 对比中还计入了该机构按规则不予共享的标记。区分风险能力的各表不含这些标记，因此笔数可能不同。
