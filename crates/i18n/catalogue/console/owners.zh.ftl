## Who owns a dispute or a request

ui_owner_title = 变更负责人
ui_owner_assign = 分配
ui_owner_name = 负责人：{ $name }
ui_owner_none = 未分配
ui_owner_partly = 部分未分配
ui_owner_former = { $name } 已无权限
ui_owner_handover = 由 { $name } 转交：{ $reason }
ui_owner_hint = 认领不等于批准，其他同事仍可处理此项。“开始逐项处理”会跳过由他人负责的事项。
ui_owner_colleague = 同事
ui_owner_choose = 请选择
ui_owner_colleagues_hint = 仅列出有权处理此项的同事。使用单点登录的同事打开过“待办”后才会列出。
ui_owner_changed = 此项现已由同事负责，本次未作更改。请核对下方的负责人，再作选择。
ui_owner_incomplete = 负责人信息可能不完整，请稍后刷新页面。
ui_owner_choice =
    { $choice ->
        [TAKE] 认领
        [TAKE_OVER] 接手
        [HAND_OVER] 转交
       *[RELEASE] 取消分配
    }
ui_owner_done =
    { $choice ->
        [TAKE] 已由您负责。
        [HAND_OVER] 已转交给 { $name }。
       *[RELEASE] 已取消分配，现无负责人。
    }
ui_owner_reason =
    { $reason ->
        [ABSENCE] 休假或外出
        [WORKLOAD] 调配工作量
        [EXPERTISE] 业务专长
        [CONFLICT_OF_INTEREST] 利益冲突回避
       *[OTHER] 其他原因
    }
ui_owner_empty =
    { $whose ->
        [ASSIGNED] 没有由您负责的事项。
       *[UNASSIGNED] 没有待分配的异议或申请。
    }
