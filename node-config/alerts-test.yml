# The cases of alerts.yml: promtool test rules node-config/alerts-test.yml
#
# Each rule has a time at which it must not fire yet, and a later one at which it is the only one that fires.

rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: an ordinary restart raises no alert
    interval: 1m
    input_series:
      - { series: 'up{job="interlock", instance="acme"}', values: '1x10 0x3 1x20' }
      - { series: 'interlock_not_signing{job="interlock", instance="acme"}', values: '0x10 _x3 1x2 0x18' }
      - { series: 'interlock_clock_wrong{job="interlock", instance="acme"}', values: '0x10 _x3 0x20' }
      - { series: 'interlock_held_records_total{job="interlock", instance="acme"}', values: '2x10 _x3 2x20' }
      - { series: 'interlock_equivocations_total{job="interlock", instance="acme"}', values: '1x10 _x3 1x20' }
      - { series: 'interlock_writer_refused_writes_total{job="interlock", instance="acme"}', values: '40x10 _x3 0x20' }
      - { series: 'interlock_timers_due{job="interlock", instance="acme"}', values: '0x10 _x3 3000x3 0x17' }
      - { series: 'interlock_last_backup_timestamp_seconds{job="interlock", instance="acme"}', values: '30x10 _x3 0x20' }
      - { series: 'interlock_peer_reached{job="interlock", instance="acme", peer="bolt"}', values: '1x10 _x3 0x2 1x18' }
      - { series: 'interlock_peer_heard{job="interlock", instance="acme", peer="bolt"}', values: '1x10 _x3 0x2 1x18' }
      - { series: 'interlock_peer_behind_records{job="interlock", instance="acme", peer="bolt"}', values: '0x10 _x3 5000x4 0x16' }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  # An upgrade takes less than five minutes.
  - name: InterlockNodeDown
    interval: 1m
    input_series:
      - { series: 'up{job="interlock", instance="acme"}', values: '1x10 0x10' }
    alert_rule_test:
      - { alertname: InterlockNodeDown, eval_time: 15m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ labels: '{alertname="InterlockNodeDown"}', value: 1 }]

  # Catching up takes a few minutes at most.
  - name: InterlockDegraded
    interval: 1m
    input_series:
      - { series: 'interlock_degraded{job="interlock", instance="acme", reason="BEHIND"}', values: '0x10 1x20' }
      - { series: 'interlock_degraded{job="interlock", instance="acme", reason="DISK"}', values: '1x30' }
    alert_rule_test:
      - { alertname: InterlockDegraded, eval_time: 20m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: [{ labels: '{alertname="InterlockDegraded"}', value: 1 }]

  # After a start, the node asks the others before it signs.
  - name: InterlockNotSigning
    interval: 1m
    input_series:
      - { series: 'interlock_not_signing{job="interlock", instance="acme"}', values: '0x10 1x10' }
      - { series: 'interlock_clock_wrong{job="interlock", instance="acme"}', values: '0x20' }
    alert_rule_test:
      - { alertname: InterlockNotSigning, eval_time: 15m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ labels: '{alertname="InterlockNotSigning"}', value: 1 }]

  # The node does not sign either, which is no second alert.
  - name: InterlockClockWrong
    interval: 1m
    input_series:
      - { series: 'interlock_clock_wrong{job="interlock", instance="acme"}', values: '0x10 1x10' }
      - { series: 'interlock_not_signing{job="interlock", instance="acme"}', values: '0x10 1x10' }
    alert_rule_test:
      - { alertname: InterlockClockWrong, eval_time: 11m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="InterlockClockWrong"}', value: 1 }]

  - name: InterlockClockDrifts
    interval: 1m
    input_series:
      - { series: 'interlock_clock_offset_seconds{job="interlock", instance="acme"}', values: '-0.1x10 -0.3x20' }
      - { series: 'interlock_clock_wrong{job="interlock", instance="acme"}', values: '0x30' }
    alert_rule_test:
      - { alertname: InterlockClockDrifts, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 27m
        exp_samples: [{ labels: '{alertname="InterlockClockDrifts"}', value: 1 }]

  - name: InterlockDiskFull
    interval: 1m
    input_series:
      - { series: 'interlock_disk_full{job="interlock", instance="acme"}', values: '0x10 1x10' }
    alert_rule_test:
      - { alertname: InterlockDiskFull, eval_time: 11m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ labels: '{alertname="InterlockDiskFull"}', value: 1 }]

  # First 9 % are free and stay so, then it gets less every minute.
  - name: InterlockDiskFilling
    interval: 1m
    input_series:
      - { series: 'interlock_disk_free_bytes{job="interlock", instance="acme"}', values: '90x120 90-0.1x180' }
      - { series: 'interlock_disk_bytes{job="interlock", instance="acme"}', values: '1000x300' }
      - { series: 'interlock_disk_full{job="interlock", instance="acme"}', values: '0x300' }
    alert_rule_test:
      - { alertname: InterlockDiskFilling, eval_time: 2h }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5h
        exp_samples: [{ labels: '{alertname="InterlockDiskFilling"}', value: 1 }]

  - name: InterlockLostCommits
    interval: 1m
    input_series:
      - { series: 'interlock_store_lost_commits{job="interlock", instance="acme"}', values: '0x10 1x10' }
    alert_rule_test:
      - { alertname: InterlockLostCommits, eval_time: 10m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="InterlockLostCommits"}', value: 1 }]

  - name: InterlockCharterConflict
    interval: 1m
    input_series:
      - { series: 'interlock_charter_unresolved_versions{job="interlock", instance="acme"}', values: '0x10 2x10' }
    alert_rule_test:
      - { alertname: InterlockCharterConflict, eval_time: 10m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="InterlockCharterConflict"}', value: 1 }]

  - name: InterlockCharterConflict that was resolved between two scrapes
    interval: 1m
    input_series:
      - { series: 'interlock_charter_displaced_versions{job="interlock", instance="acme"}', values: '0x10 2x70' }
    alert_rule_test:
      - { alertname: InterlockCharterConflict, eval_time: 75m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="InterlockCharterConflict"}', value: 1 }]

  - name: InterlockCharterDraft
    interval: 1m
    input_series:
      - { series: 'interlock_charter_drafts{job="interlock", instance="acme"}', values: '0x10 1x10' }
    alert_rule_test:
      - { alertname: InterlockCharterDraft, eval_time: 15m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ labels: '{alertname="InterlockCharterDraft"}', value: 1 }]

  - name: InterlockCharterPending
    interval: 1m
    input_series:
      - { series: 'interlock_charter_pending_versions{job="interlock", instance="acme"}', values: '1x130' }
    alert_rule_test:
      - { alertname: InterlockCharterPending, eval_time: 60m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 125m
        exp_samples: [{ labels: '{alertname="InterlockCharterPending"}', value: 1 }]

  - name: InterlockProgramOutdated
    interval: 1m
    input_series:
      - { series: 'interlock_program_outdated{job="interlock", instance="acme"}', values: '0x10 1x10' }
    alert_rule_test:
      - { alertname: InterlockProgramOutdated, eval_time: 15m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ labels: '{alertname="InterlockProgramOutdated"}', value: 1 }]

  # The single members are no further alerts.
  - name: InterlockNoPeerConnected
    interval: 1m
    input_series:
      - { series: 'interlock_peer_reached{job="interlock", instance="acme", peer="bolt"}', values: '1x10 0x30' }
      - { series: 'interlock_peer_heard{job="interlock", instance="acme", peer="bolt"}', values: '1x10 0x30' }
      - { series: 'interlock_peer_reached{job="interlock", instance="acme", peer="coil"}', values: '1x10 0x30' }
      - { series: 'interlock_peer_heard{job="interlock", instance="acme", peer="coil"}', values: '0x40' }
    alert_rule_test:
      - { alertname: InterlockNoPeerConnected, eval_time: 20m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{ labels: '{alertname="InterlockNoPeerConnected"}', value: 1 }]

  - name: InterlockAbsenceBlocks
    interval: 1m
    input_series:
      - { series: 'interlock_absence_blocks{job="interlock", instance="acme", kind="ERASURES"}', values: '0x10 1x30' }
      - { series: 'interlock_absence_blocks{job="interlock", instance="acme", kind="VOTES"}', values: '0x40' }
      - { series: 'interlock_peer_reached{job="interlock", instance="acme", peer="coil"}', values: '1x40' }
      - { series: 'interlock_peer_heard{job="interlock", instance="acme", peer="coil"}', values: '1x40' }
    alert_rule_test:
      - { alertname: InterlockAbsenceBlocks, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 26m
        exp_samples: [{ labels: '{alertname="InterlockAbsenceBlocks"}', value: 1 }]

  # The absent members raise no alerts of their own.
  - name: InterlockMembersAbsent
    interval: 1m
    input_series:
      - { series: 'interlock_absent_members{job="interlock", instance="acme"}', values: '0x10 33x30' }
      - { series: 'interlock_peer_reached{job="interlock", instance="acme", peer="bolt"}', values: '1x10 0x30' }
      - { series: 'interlock_peer_heard{job="interlock", instance="acme", peer="bolt"}', values: '1x10 0x30' }
      - { series: 'interlock_peer_reached{job="interlock", instance="acme", peer="coil"}', values: '1x40' }
      - { series: 'interlock_peer_heard{job="interlock", instance="acme", peer="coil"}', values: '1x40' }
    alert_rule_test:
      - { alertname: InterlockMembersAbsent, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 26m
        exp_samples: [{ labels: '{alertname="InterlockMembersAbsent"}', value: 1 }]

  # The other node is upgraded, which takes ten minutes; later it stays away. One that has left has no series.
  - name: InterlockPeerNotConnected
    interval: 1m
    input_series:
      - { series: 'interlock_peer_reached{job="interlock", instance="acme", peer="bolt"}', values: '1x10 0x10 1x10 0x20' }
      - { series: 'interlock_peer_heard{job="interlock", instance="acme", peer="bolt"}', values: '1x10 0x10 1x10 0x20' }
      - { series: 'interlock_peer_reached{job="interlock", instance="acme", peer="coil"}', values: '1x50' }
      - { series: 'interlock_peer_heard{job="interlock", instance="acme", peer="coil"}', values: '1x50' }
    alert_rule_test:
      - { alertname: InterlockPeerNotConnected, eval_time: 45m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 48m
        exp_samples: [{ labels: '{alertname="InterlockPeerNotConnected"}', value: 1 }]

  # After a long pause, a node needs some minutes to catch up.
  - name: InterlockRecordsMissing
    interval: 1m
    input_series:
      - { series: 'interlock_peer_behind_records{job="interlock", instance="acme", peer="bolt"}', values: '0x10 90000-9000x10 3x20' }
    alert_rule_test:
      - { alertname: InterlockRecordsMissing, eval_time: 20m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{ labels: '{alertname="InterlockRecordsMissing"}', value: 1 }]

  # An erasure that soon becomes final, and content that stays away.
  - name: InterlockContentUnavailable
    interval: 1m
    input_series:
      - { series: 'interlock_unavailable_statements{job="interlock", instance="acme"}', values: '0x5 1x3 0x10 40x20' }
    alert_rule_test:
      - { alertname: InterlockContentUnavailable, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{ labels: '{alertname="InterlockContentUnavailable"}', value: 1 }]

  # One short rush, and a load that lasts.
  - name: InterlockWritesRefused
    interval: 1m
    input_series:
      - { series: 'interlock_writer_refused_writes_total{job="interlock", instance="acme"}', values: '0x10 500x30 500+10x20' }
    alert_rule_test:
      - { alertname: InterlockWritesRefused, eval_time: 20m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples: [{ labels: '{alertname="InterlockWritesRefused"}', value: 1 }]

  # A busy node always has some that are just due.
  - name: InterlockDecisionsLate
    interval: 1m
    input_series:
      - { series: 'interlock_timers_due{job="interlock", instance="acme"}', values: '40x20 4000x20' }
    alert_rule_test:
      - { alertname: InterlockDecisionsLate, eval_time: 20m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 32m
        exp_samples: [{ labels: '{alertname="InterlockDecisionsLate"}', value: 1 }]

  - name: InterlockLookupLogFails
    interval: 1m
    input_series:
      - { series: 'interlock_lookup_log_waiting{job="interlock", instance="acme"}', values: '200x10 60000x10' }
      - { series: 'interlock_lookup_log_missing_total{job="interlock", instance="acme"}', values: '0x20' }
    alert_rule_test:
      - { alertname: InterlockLookupLogFails, eval_time: 11m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ labels: '{alertname="InterlockLookupLogFails"}', value: 1 }]

  - name: InterlockBrakeHolds
    interval: 1m
    input_series:
      - { series: 'interlock_brake_waiting{job="interlock", instance="acme"}', values: '0x10 7x10' }
    alert_rule_test:
      - { alertname: InterlockBrakeHolds, eval_time: 11m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ labels: '{alertname="InterlockBrakeHolds"}', value: 1 }]

  # Times are seconds from the start of the case: somebody came into the queue 23 hours and 50 minutes before.
  - name: InterlockReviewWaits
    interval: 1m
    input_series:
      - { series: 'interlock_review_oldest_timestamp_seconds{job="interlock", instance="acme"}', values: '-85800x20' }
    alert_rule_test:
      - { alertname: InterlockReviewWaits, eval_time: 9m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="InterlockReviewWaits"}', value: 1 }]

  # It takes effect in one day and ten minutes.
  - name: InterlockDisputeAwaitsApproval
    interval: 1m
    input_series:
      - { series: 'interlock_approval_timeout_timestamp_seconds{job="interlock", instance="acme"}', values: '87000x20' }
    alert_rule_test:
      - { alertname: InterlockDisputeAwaitsApproval, eval_time: 9m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="InterlockDisputeAwaitsApproval"}', value: 1 }]

  # The deadline is in three days and ten minutes.
  - name: InterlockDisputeDeadline
    interval: 1m
    input_series:
      - { series: 'interlock_dispute_deadline_timestamp_seconds{job="interlock", instance="acme"}', values: '259800x20' }
    alert_rule_test:
      - { alertname: InterlockDisputeDeadline, eval_time: 9m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="InterlockDisputeDeadline"}', value: 1 }]

  - name: InterlockQuotaNearlyUsed
    interval: 1m
    input_series:
      - { series: 'interlock_quota_used_flags{job="interlock", instance="acme"}', values: '300x10 410x10' }
      - { series: 'interlock_quota_flags{job="interlock", instance="acme"}', values: '500x20' }
    alert_rule_test:
      - { alertname: InterlockQuotaNearlyUsed, eval_time: 10m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="InterlockQuotaNearlyUsed"}', value: 1 }]

  # The node was restarted in between, which is no news.
  - name: InterlockLoansStale
    interval: 1m
    input_series:
      - { series: 'interlock_stale_loans{job="interlock", instance="acme"}', values: '3x60 0x10 3x130' }
    alert_rule_test:
      - { alertname: InterlockLoansStale, eval_time: 190m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 195m
        exp_samples: [{ labels: '{alertname="InterlockLoansStale"}', value: 1 }]

  - name: InterlockMemberNotReporting
    interval: 1m
    input_series:
      - { series: 'interlock_peer_unreported_flags{job="interlock", instance="acme", peer="bolt"}', values: '9x60 stale _x10 9x130' }
    alert_rule_test:
      - { alertname: InterlockMemberNotReporting, eval_time: 190m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 195m
        exp_samples: [{ labels: '{alertname="InterlockMemberNotReporting"}', value: 1 }]

  - name: InterlockRecordsHeld
    interval: 1m
    input_series:
      - { series: 'interlock_held_records_total{job="interlock", instance="acme"}', values: '4x10 _x5 4x10 5x10' }
    alert_rule_test:
      - { alertname: InterlockRecordsHeld, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{ labels: '{alertname="InterlockRecordsHeld"}', value: 1 }]

  - name: InterlockFeedForked
    interval: 1m
    input_series:
      - { series: 'interlock_equivocations_total{job="interlock", instance="acme"}', values: '1x10 _x5 1x10 2x10' }
    alert_rule_test:
      - { alertname: InterlockFeedForked, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{ labels: '{alertname="InterlockFeedForked"}', value: 1 }]

  - name: InterlockFeedForked, before the first scrape
    interval: 10m
    input_series:
      - { series: 'interlock_equivocations_total{job="interlock", instance="acme"}', values: '_x3 1x150' }
      - { series: 'interlock_last_equivocation_timestamp_seconds{job="interlock", instance="acme"}', values: '_x3 1500x150' }
    alert_rule_test:
      - { alertname: InterlockFeedForked, eval_time: 25h }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{ labels: '{alertname="InterlockFeedForked"}', value: 1 }]

  - name: InterlockLateFlags
    interval: 1m
    input_series:
      - { series: 'interlock_late_alarms{job="interlock", instance="acme"}', values: '0x10 1x10' }
    alert_rule_test:
      - { alertname: InterlockLateFlags, eval_time: 14m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ labels: '{alertname="InterlockLateFlags"}', value: 1 }]

  # It ends in fourteen days and ten minutes.
  - name: InterlockCertificateEnds
    interval: 1m
    input_series:
      - { series: 'interlock_api_certificate_end_timestamp_seconds{job="interlock", instance="acme"}', values: '1210200x100' }
    alert_rule_test:
      - { alertname: InterlockCertificateEnds, eval_time: 1h }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples: [{ labels: '{alertname="InterlockCertificateEnds"}', value: 1 }]

  # The last backup is an hour old. Then the node is restarted and forgets it: a node says 0, which is long ago.
  - name: InterlockNoBackup
    interval: 1h
    input_series:
      - { series: 'interlock_last_backup_timestamp_seconds{job="interlock", instance="acme"}', values: '-3600 -1000000000x50' }
    alert_rule_test:
      - { alertname: InterlockNoBackup, eval_time: 46h }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 48h
        exp_samples: [{ labels: '{alertname="InterlockNoBackup"}', value: 1 }]

  # Node b is backed up, and a is not. Another cluster has no backup at all.
  - name: a backup of any node is enough for a cluster
    interval: 1h
    input_series:
      - { series: 'interlock_last_backup_timestamp_seconds{job="interlock", instance="a"}', values: '-1000000000x30' }
      - { series: 'interlock_last_backup_timestamp_seconds{job="interlock", instance="b"}', values: '0+3600x30' }
      - { series: 'interlock_last_backup_timestamp_seconds{job="interlock", instance="x"}', values: '-1000000000x30' }
      - { series: 'interlock_cluster_info{job="interlock", instance="a", cluster="1", node="a"}', values: '1x30' }
      - { series: 'interlock_cluster_info{job="interlock", instance="b", cluster="1", node="b"}', values: '1x30' }
      - { series: 'interlock_cluster_info{job="interlock", instance="x", cluster="2", node="a"}', values: '1x30' }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertstate="firing"})
        eval_time: 26h
        exp_samples: [{ labels: '{instance="x"}', value: 1 }]

  # The leader's series move from a to b, and a is away for three minutes.
  - name: a takeover raises no alert
    interval: 1m
    input_series:
      - { series: 'interlock_cluster_is_leader{job="interlock", instance="a"}', values: '1x10 stale _x2 0x20' }
      - { series: 'interlock_cluster_is_leader{job="interlock", instance="b"}', values: '0x11 1x22' }
      - { series: 'interlock_cluster_has_leader{job="interlock", instance="b"}', values: '1x10 0 1x22' }
      - { series: 'interlock_cluster_elections_total{job="interlock", instance="b"}', values: '40x11 41x22' }
      - { series: 'interlock_cluster_eligible_standbys{job="interlock", instance="b"}', values: '1x11 0x3 1x18' }
      - { series: 'interlock_cluster_lag_seconds{job="interlock", instance="a"}', values: '0x10 stale _x2 90 0x19' }
      - { series: 'interlock_held_records_total{job="interlock", instance="a"}', values: '2x10 stale' }
      - { series: 'interlock_held_records_total{job="interlock", instance="b"}', values: '_x12 2x22' }
      - { series: 'interlock_not_signing{job="interlock", instance="b"}', values: '_x12 1 0x21' }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  # It has no leader and lags too, which are no further alerts.
  - name: InterlockClusterDiverged
    interval: 1m
    input_series:
      - { series: 'interlock_cluster_diverged{job="interlock", instance="a"}', values: '0x10 1x20' }
      - { series: 'interlock_cluster_has_leader{job="interlock", instance="a"}', values: '1x10 0x20' }
      - { series: 'interlock_cluster_lag_seconds{job="interlock", instance="a"}', values: '0x10 60+60x20' }
      - { series: 'interlock_degraded{job="interlock", instance="a", reason="DIVERGED"}', values: '0x10 1x20' }
    alert_rule_test:
      - { alertname: InterlockClusterDiverged, eval_time: 10m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{ labels: '{alertname="InterlockClusterDiverged"}', value: 1 }]

  # The same holds without a database.
  - name: InterlockClusterDatabaseDown
    interval: 1m
    input_series:
      - { series: 'interlock_cluster_database_up{job="interlock", instance="a"}', values: '1x10 0x20' }
      - { series: 'interlock_cluster_has_leader{job="interlock", instance="a"}', values: '1x10 0x20' }
      - { series: 'interlock_cluster_lag_seconds{job="interlock", instance="a"}', values: '0x10 60+60x20' }
      - { series: 'interlock_degraded{job="interlock", instance="a", reason="NO_DATABASE"}', values: '0x10 1x20' }
    alert_rule_test:
      - { alertname: InterlockClusterDatabaseDown, eval_time: 12m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{ labels: '{alertname="InterlockClusterDatabaseDown"}', value: 1 }]

  # A transaction pooler lets some statements through.
  - name: InterlockClusterDatabaseDown, with occasional successes
    interval: 1m
    input_series:
      - { series: 'interlock_cluster_database_up{job="interlock", instance="a"}', values: '1x9 0 0 1 0 0 1 0 0 1 0 0 1' }
      - { series: 'interlock_cluster_database_up{job="interlock", instance="b"}', values: '1x15 0 0 1x3' }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: [{ labels: '{alertname="InterlockClusterDatabaseDown", instance="a"}', value: 1 }]

  # An election takes seconds.
  - name: InterlockClusterNoLeader
    interval: 1m
    input_series:
      - { series: 'interlock_cluster_has_leader{job="interlock", instance="a"}', values: '1x10 0x20' }
      - { series: 'interlock_cluster_database_up{job="interlock", instance="a"}', values: '1x30' }
      - { series: 'interlock_degraded{job="interlock", instance="a", reason="NO_LEADER"}', values: '0x10 1x20' }
    alert_rule_test:
      - { alertname: InterlockClusterNoLeader, eval_time: 11m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{ labels: '{alertname="InterlockClusterNoLeader"}', value: 1 }]

  # A node may take some minutes to catch up after a start.
  - name: InterlockClusterLagging
    interval: 1m
    input_series:
      - { series: 'interlock_cluster_lag_seconds{job="interlock", instance="a"}', values: '0.05x10 30x20' }
      - { series: 'interlock_degraded{job="interlock", instance="a", reason="REPLICATION_LAG"}', values: '0x10 1x20' }
    alert_rule_test:
      - { alertname: InterlockClusterLagging, eval_time: 15m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{ labels: '{alertname="InterlockClusterLagging"}', value: 1 }]

  # A rolling upgrade of five nodes, then an election every minute.
  - name: InterlockClusterFrequentElections
    interval: 1m
    input_series:
      - { series: 'interlock_cluster_elections_total{job="interlock", instance="a"}', values: '1x30 2+1x4 6x5 7+1x10' }
    alert_rule_test:
      - { alertname: InterlockClusterFrequentElections, eval_time: 40m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: [{ labels: '{alertname="InterlockClusterFrequentElections"}', value: 1 }]

  # Only the leader alerts.
  - name: InterlockClusterNoStandby
    interval: 1m
    input_series:
      - { series: 'interlock_cluster_eligible_standbys{job="interlock", instance="a"}', values: '1x10 0x20' }
      - { series: 'interlock_cluster_eligible_standbys{job="interlock", instance="b"}', values: '1x10 0x20' }
      - { series: 'interlock_cluster_is_leader{job="interlock", instance="a"}', values: '1x30' }
      - { series: 'interlock_cluster_is_leader{job="interlock", instance="b"}', values: '0x30' }
    alert_rule_test:
      - { alertname: InterlockClusterNoStandby, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 27m
        exp_samples: [{ labels: '{alertname="InterlockClusterNoStandby"}', value: 1 }]

  # A standby of the database may be restarted.
  - name: InterlockClusterNotSynchronous
    interval: 1m
    input_series:
      - { series: 'interlock_cluster_database_synchronous{job="interlock", instance="a"}', values: '1x10 0x20' }
      - { series: 'interlock_cluster_database_synchronous{job="interlock", instance="b"}', values: '1x10 0x20' }
      - { series: 'interlock_cluster_is_leader{job="interlock", instance="a"}', values: '1x30' }
      - { series: 'interlock_cluster_is_leader{job="interlock", instance="b"}', values: '0x30' }
    alert_rule_test:
      - { alertname: InterlockClusterNotSynchronous, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 27m
        exp_samples: [{ labels: '{alertname="InterlockClusterNotSynchronous"}', value: 1 }]

  - name: InterlockCounterUnusable
    interval: 1m
    input_series:
      - { series: 'interlock_counter_up{job="interlock", instance="a"}', values: '1x10 0x40' }
      - { series: 'interlock_counter_unsent_writes{job="interlock", instance="a"}', values: '0x10 5x40' }
    alert_rule_test:
      - { alertname: InterlockCounterUnusable, eval_time: 12m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: [{ labels: '{alertname="InterlockCounterUnusable"}', value: 1 }]

  - name: InterlockCounterWritesUnsent
    interval: 1m
    input_series:
      - { series: 'interlock_counter_up{job="interlock", instance="a"}', values: '1x60' }
      - { series: 'interlock_counter_unsent_writes{job="interlock", instance="a"}', values: '900x10 0 5x40' }
    alert_rule_test:
      - { alertname: InterlockCounterWritesUnsent, eval_time: 40m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: [{ labels: '{alertname="InterlockCounterWritesUnsent"}', value: 1 }]

  - name: InterlockCounterBudgetLow
    interval: 1m
    input_series:
      - { series: 'interlock_counter_budget{job="interlock", instance="a"}', values: '100x20' }
      - { series: 'interlock_counter_budget_used{job="interlock", instance="a"}', values: '79x10 80x10' }
    alert_rule_test:
      - { alertname: InterlockCounterBudgetLow, eval_time: 10m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ labels: '{alertname="InterlockCounterBudgetLow"}', value: 1 }]

  - name: InterlockUnprotected
    interval: 1m
    input_series:
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="BACKUP"}', values: '0x30' }
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="NO_CUSTOMERS"}', values: '0x10 40x20' }
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="REFUSED_REPORTS"}', values: '0x10 3x20' }
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="MISSING_REPORTS"}', values: '0x10 90x20' }
    alert_rule_test:
      - { alertname: InterlockUnprotected, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 27m
        exp_samples: [{ labels: '{alertname="InterlockUnprotected"}', value: 3 }]

  - name: loans that are missing because they were refused raise one alert
    interval: 1m
    input_series:
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="REFUSED_REPORTS"}', values: '1000x30' }
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="MISSING_REPORTS"}', values: '5000x30' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{ labels: '{alertname="InterlockUnprotected"}', value: 1 }]

  - name: a stopped job raises one alert, also once its loans are stale
    interval: 1m
    input_series:
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="MISSING_REPORTS"}', values: '90x200' }
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="STALE_LOANS"}', values: '0x30 9x170' }
      - { series: 'interlock_stale_loans{job="interlock", instance="a"}', values: '0x30 9x170' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 140m
        exp_samples: [{ labels: '{alertname="InterlockUnprotected"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 160m
        exp_samples: [{ labels: '{alertname="InterlockLoansStale"}', value: 1 }]

  - name: a few stale loans do not hide a job that stops later
    interval: 1m
    input_series:
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="MISSING_REPORTS"}', values: '0x150 90x50' }
      - { series: 'interlock_stale_loans{job="interlock", instance="a"}', values: '1x200' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 200m
        exp_samples: [{ labels: '{alertname="InterlockLoansStale"}', value: 1 }, { labels: '{alertname="InterlockUnprotected"}', value: 1 }]

  - name: the budget raises one alert at a time
    interval: 1m
    input_series:
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="COUNTER_BUDGET"}', values: '60x20 80x20' }
      - { series: 'interlock_counter_budget{job="interlock", instance="a"}', values: '100x40' }
      - { series: 'interlock_counter_budget_used{job="interlock", instance="a"}', values: '60x20 80x20' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="InterlockUnprotected"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{ labels: '{alertname="InterlockCounterBudgetLow"}', value: 1 }]

  - name: records that stay held raise one alert at a time
    interval: 1m
    input_series:
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="HELD_RECORDS"}', values: '0 5x1500' }
      - { series: 'interlock_held_records_total{job="interlock", instance="a"}', values: '0 1x1500' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples: [{ labels: '{alertname="InterlockRecordsHeld"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25h
        exp_samples: [{ labels: '{alertname="InterlockUnprotected"}', value: 1 }]

  # A moment with enough successes does not restart the wait.
  - name: InterlockCallsFailing
    interval: 1m
    input_series:
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="FAILING_CALLS"}', values: '0x10 1x5 0 1x20' }
    alert_rule_test:
      - { alertname: InterlockCallsFailing, eval_time: 18m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{ labels: '{alertname="InterlockCallsFailing"}', value: 1 }]

  - name: calls that fail during an outage of the counter raise only its alert
    interval: 1m
    input_series:
      - { series: 'interlock_counter_up{job="interlock", instance="a"}', values: '1x10 0x30 1x40' }
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="COUNTER"}', values: '0x10 1x30 0x40' }
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="FAILING_CALLS"}', values: '0x10 1x40 0x30' }
    promql_expr_test:
      - expr: count by (alertname) (max_over_time(ALERTS{alertstate="firing"}[80m]))
        eval_time: 80m
        exp_samples: [{ labels: '{alertname="InterlockCounterUnusable"}', value: 1 }]

  # When the token has expired, the failing calls take over.
  - name: InterlockTokenExpires
    interval: 1m
    input_series:
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="TOKEN"}', values: '0x10 1x120' }
      - { series: 'interlock_token_end_timestamp_seconds{job="interlock", instance="a", token="loans"}', values: '6000x130' }
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="FAILING_CALLS"}', values: '0x100 1x30' }
    alert_rule_test:
      - { alertname: InterlockTokenExpires, eval_time: 70m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples: [{ labels: '{alertname="InterlockTokenExpires"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 125m
        exp_samples: [{ labels: '{alertname="InterlockCallsFailing"}', value: 1 }]

  - name: a low budget explains failing calls only while checks are refused for it
    interval: 1m
    input_series:
      - { series: 'interlock_counter_budget{job="interlock", instance="a"}', values: '100x70' }
      - { series: 'interlock_counter_budget_used{job="interlock", instance="a"}', values: '85x70' }
      - { series: 'interlock_api_calls_total{job="interlock", instance="a", method="CheckDrawdown", code="UNAVAILABLE"}', values: '0+9x30 270x40' }
      - { series: 'interlock_unprotected{job="interlock", instance="a", condition="FAILING_CALLS"}', values: '1x70' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{ labels: '{alertname="InterlockCounterBudgetLow"}', value: 1 }]
      - expr: count(ALERTS{alertname="InterlockCallsFailing", alertstate="firing"})
        eval_time: 60m
        exp_samples: [{ labels: '{}', value: 1 }]
