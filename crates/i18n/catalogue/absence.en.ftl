## Absent members

absence_more_members = { $names } and { $count } more members
absence_summary =
    { $count } of { $total ->
        [one] { $total } other member
       *[other] { $total } other members
    } { $count ->
        [one] is
       *[other] are
    } absent: { $names }
absence_blocks_nothing = Enough members are connected for erasures, votes and signing after a restart.
absence_blocks_erasures = Erasures are blocked: erased statements stop counting, but are not destroyed ({ $count } pending).
absence_blocks_signing = Signing after a restart is blocked: a restarted node refuses flags and repayments until more members return.
absence_blocks_votes = Votes are blocked: the connected members are not a quorum for a charter change or a joint erasure. Absent members can still sign a charter as a file.

## Doctor: membership and the charter's history

doctor_absent_fix =
    { $command }
    shows why each connection fails; { $see }
doctor_no_trustee =
    { $member } is no longer active and has no trustee, but { $count ->
        [one] { $count } of its flags still counts
       *[other] { $count } of its flags still count
    }
doctor_no_trustee_why = nobody can withdraw its flags or report a repayment, so borrowers who repay it can stay restricted
doctor_no_trustee_fix = appoint a trustee; { $see }
doctor_charter_versions = the charter has { $count } of at most { $limit } versions
doctor_charter_versions_why = at the limit, the charter can never change again, not even to retire a stolen key
doctor_charter_size = the charter's versions take { $size } of at most { $limit } MiB
doctor_charter_size_why = a proof contains the charter's history, so no proof can be exported beyond the limit
doctor_charter_limit_fix = combine several changes in each version, and admit members in batches
