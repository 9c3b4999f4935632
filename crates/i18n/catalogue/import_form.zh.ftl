## The questions of an import's form, for the terminal, the console and the comments in a draft map

ui_import_ask_field = { $field }在哪一列？
ui_import_ask_column = “{ $title }”列是什么？
ui_import_ask_qualifiers = “{ $title }”列的具体内容是什么？
ui_import_ask_status = 状态“{ $value }”表示什么？
ui_import_ask_code = “{ $title }”列中的“{ $value }”表示什么？
ui_import_ask_unit = “{ $title }”列的单位是什么？
ui_import_ask_sheets = 名单在哪些工作表中？
ui_import_ask_zone = 日期属于哪个时区？
ui_import_ask_hidden_rows = 是否读取隐藏和被筛选掉的行？
ui_import_ask_term =
    { $kind ->
        [MONTHS] “{ $text }”是几月？
        [SYMBOLS] 数字旁的“{ $text }”表示什么？
       *[CAPTIONS] 标题“{ $text }”对下方各行有何说明？
    }
ui_import_ask_setting =
    { $setting ->
        [DATE_FORMAT] 日期是日在前还是月在前？
        [DECIMAL_MARK] 小数点是圆点还是逗号？
        [AMOUNT_UNIT] 金额的单位是什么？
        [DAYS_APPLY_TO] 部分已结清的借款仍有逾期天数。逾期天数适用于哪些借款？
        [DAYS_SINCE] 逾期天数从某个日期起算。这是什么日期？
        [ZERO_DAYS] 部分借款有逾期金额，但逾期天数为 0。这表示什么？
        [RUNNING_LOANS] 是否让其他机构统计未结清的借款？这需要每位借款人的授权。
        [COMPLETE_LIST] 使用此映射的每个文件是否都包含该类全部未结清的借款（无论是否逾期）？如是，连续七天不在其中的借款即告终止。每份这样的清单须使用单独的映射。
        [APPLIED_MEASURE] 仅因一笔逾期借款本身，本机构会采取什么措施？如不再向借款人放款，即为锁定。
       *[CAPTION_DATE] 表头上方的第几个日期是数据日期？
    }
ui_import_complete_list =
    { KNOWN($name) ->
        [yes] 是：这是完整清单“{ $name }”
       *[no] 否：可能只包含部分借款
    }
ui_import_missing_fields = 尚未确定所在列的字段
ui_import_missing_field = 字段
ui_import_missing_hint =
    { KNOWN($others) ->
        [yes] 没有可识别为该字段的列名。也可以改为提供以下任一字段：{ $others }。
       *[no] 没有可识别为该字段的列名。
    }
ui_import_rivals_hint = 有多个列名表示该字段，但只能读取其中一列。
ui_import_hidden = 隐藏的行
ui_import_hidden_skipped = 跳过这些行
ui_import_with_samples = { $label }（{ $samples }）
ui_import_term_words = 词语
ui_import_invalid_choice = 请从提供的选项中选择。
