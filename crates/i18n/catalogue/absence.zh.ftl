## Absent members

absence_more_members = { $names } 及另外 { $count } 家机构
absence_summary = 其他 { $total } 家机构中有 { $count } 家离线：{ $names }
absence_blocks_nothing = 在线机构数量足够，删除、表决和重启后的签署均不受影响。
absence_blocks_erasures = 删除受阻：被删除的内容不再计入，但暂时无法销毁（待销毁 { $count } 条）。
absence_blocks_signing = 重启后无法签署：在更多机构上线之前，重启的节点将拒绝报送标记和还款。
absence_blocks_votes = 表决受阻：在线机构未达到修改章程或共同删除所需的法定数量。离线机构仍可通过文件签署章程。

## Doctor: membership and the charter's history

doctor_absent_fix =
    { $command }
    可查看各连接失败的原因；{ $see }
doctor_no_trustee = { $member } 已退出或被暂停，且没有受托机构，但仍有 { $count } 条标记有效
doctor_no_trustee_why = 无人能撤回其标记或报送还款，已向其还款的借款人可能继续受限
doctor_no_trustee_fix = 请指定受托机构；{ $see }
doctor_charter_versions = 章程已有 { $count } 个版本，上限为 { $limit } 个
doctor_charter_versions_why = 达到上限后，章程将无法再修改，也无法停用被盗的密钥
doctor_charter_size = 章程各版本共占 { $size } MiB，上限为 { $limit } MiB
doctor_charter_size_why = 证明包含章程的历史版本，超过上限后将无法导出证明
doctor_charter_limit_fix = 请将多项变更合并到一个版本，并成批接纳新成员
