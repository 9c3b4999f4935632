# Prometheus alerting rules for Interlock nodes. docs/guides/monitoring.md says how to load them.
#
# critical: somebody has to act now. warning: on the next working day.
# `runbook` is a page of the manual. Each rule has its cases in alerts-test.yml.

groups:
  - name: interlock
    rules:
      - alert: InterlockNodeDown
        expr: up{job="interlock"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Interlock on {{ $labels.instance }} is down"
          description: >-
            Prometheus has not reached the node for five minutes. Look-ups and writes probably fail. Read the end of its
            log: it says why the node stopped or does not start.
          runbook: docs/guides/troubleshooting.md#the-node-does-not-start

      - alert: InterlockDegraded
        # The other reasons have alerts of their own.
        expr: interlock_degraded{reason!~"CLOCK|DISK|DATA_LOSS|UNREADABLE_CHARTER|NO_DATABASE|REPLICATION_LAG|NO_LEADER|DIVERGED"} == 1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Interlock on {{ $labels.instance }} is degraded: {{ $labels.reason }}"
          description: >-
            Look-ups may miss a measure, or report one that has ended. Run `interlock node doctor`.
          runbook: docs/guides/monitoring.md#readiness

      - alert: InterlockNotSigning
        # A wrong clock has an alert of its own.
        expr: interlock_not_signing == 1 unless interlock_clock_wrong == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Interlock on {{ $labels.instance }} does not sign"
          description: >-
            This member can raise and withdraw no flags: its writes fail with NOT_SIGNING or SIGNER_FAILED.
            `interlock node status` shows the reason in the line `signing`.
          runbook: docs/guides/troubleshooting.md#the-node-does-not-sign

      - alert: InterlockClockWrong
        expr: interlock_clock_wrong == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The clock of {{ $labels.instance }} is wrong"
          description: >-
            The clocks of the other members disagree with this machine's, so the node signs nothing. Correct the clock:
            look at `chronyc tracking` or `timedatectl`. The node needs no restart.
          runbook: docs/guides/troubleshooting.md#the-clock-is-wrong

      - alert: InterlockClockDrifts
        expr: abs(interlock_clock_offset_seconds) > 0.2 unless interlock_clock_wrong == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} off"
          description: >-
            Nothing fails yet. The node stops signing if the difference goes on growing. `interlock node peers` shows how each
            member's clock compares, `chronyc tracking` whether this machine is synchronised.
          runbook: docs/guides/troubleshooting.md#the-clock-is-wrong

      - alert: InterlockDiskFull
        expr: interlock_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of Interlock on {{ $labels.instance }} is full"
          description: >-
            The node takes no new flags, neither from this platform nor from other members. Make room on the disk of
            `data/`. The node then catches up by itself.
          runbook: docs/running.md#a-full-disk

      - alert: InterlockDiskFilling
        # The node takes no flags once 5 % are free, or 1 GiB. A disk that has been nearly full for years needs nobody.
        expr: >-
          interlock_disk_free_bytes / interlock_disk_bytes < 0.1
          and predict_linear(interlock_disk_free_bytes[1d], 7 * 86400) < clamp_max(0.05 * interlock_disk_bytes, 2 ^ 30)
          unless interlock_disk_full == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The disk of Interlock on {{ $labels.instance }} will be full within a week"
          description: >-
            {{ $value | humanizePercentage }} of the disk of `data/` is free, and that is getting less. Once it is full, the
            node takes no new flags. Make room or enlarge the disk.
          runbook: docs/running.md#a-full-disk

      - alert: InterlockLostCommits
        expr: interlock_store_lost_commits == 1
        labels: { severity: critical }
        annotations:
          summary: "The store of {{ $labels.instance }} has lost commits"
          description: >-
            `data/` has less than the node had written: it was damaged, replaced by an older copy, or its disk is not
            mounted. Customers, loans, manual actions, approvals, audit entries and the look-up log may be lost.
            A restore also loses all stored checks. `interlock node status` has the full list.
            The alert also fires when a charter version voids this member's records.
          runbook: docs/guides/troubleshooting.md#the-store-has-lost-commits

      - alert: InterlockCharterConflict
        # The second part reports, for an hour, a conflict that arrived together with its resolution.
        expr: interlock_charter_unresolved_versions > 0 or delta(interlock_charter_displaced_versions[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "Charter versions conflict on {{ $labels.instance }}"
          description: >-
            A version that a quorum has signed is not in force, so a removed member or a retired key may be back.
            `interlock charter show` lists the versions and who signed them.
          runbook: docs/guides/governance.md#conflicting-charter-versions

      - alert: InterlockCharterDraft
        expr: interlock_charter_drafts > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A charter draft is open on {{ $labels.instance }}"
          description: >-
            A member has proposed a change. `interlock charter review` shows what it would do to your customers, and
            whose signatures are missing. The alert ends when the draft is applied or withdrawn, or expires.
          runbook: docs/guides/governance.md#drafts

      - alert: InterlockCharterPending
        # A version with the default notice of one hour takes effect before anyone reads a warning.
        expr: interlock_charter_pending_versions > 0
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "A charter version is scheduled on {{ $labels.instance }}"
          description: >-
            The policy, limits, quotas or pepper may change. `interlock node status` shows when. Review the version while
            it can still be corrected, and then silence this alert until that date.
          runbook: docs/guides/governance.md#correct-a-pending-version

      - alert: InterlockProgramOutdated
        expr: interlock_program_outdated == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Interlock on {{ $labels.instance }} is too old for the charter"
          description: >-
            The consortium has new rules that this program does not know. The node accepts no records made under them, so it
            misses new flags and locks. Upgrade the program.
          runbook: docs/guides/troubleshooting.md#the-program-is-too-old-for-the-charter

      - alert: InterlockNoPeerConnected
        expr: max by (job, instance) (interlock_peer_reached + interlock_peer_heard) == 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Interlock on {{ $labels.instance }} is cut off from all other members"
          description: >-
            The node decides by what it knew ten minutes ago. Check this machine's network and firewall first.
            `interlock node peers` shows why each connection fails.
          runbook: docs/guides/troubleshooting.md#a-peer-is-not-connected

      - alert: InterlockAbsenceBlocks
        expr: >-
          interlock_absence_blocks == 1
          and on (job, instance) max by (job, instance) (interlock_peer_reached + interlock_peer_heard) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Absent members block {{ $labels.kind }} on {{ $labels.instance }}"
          description: >-
            Too few members are connected. `interlock node status` says who is absent, and what that means. Do not restart
            the node while SIGNING_AFTER_RESTART is blocked.
          runbook: docs/guides/monitoring.md#absent-members

      - alert: InterlockMembersAbsent
        # Keep this rule before the next one, whose alerts it replaces.
        expr: >-
          interlock_absent_members > 3
          and on (job, instance) max by (job, instance) (interlock_peer_reached + interlock_peer_heard) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} members are not connected to Interlock on {{ $labels.instance }}"
          description: >-
            Their flags and repayments arrive late. `interlock node peers` shows why each connection fails.
          runbook: docs/guides/monitoring.md#absent-members

      - alert: InterlockPeerNotConnected
        # In one direction or both. Members that have left the consortium have no series. Where all are missing, one alert
        # is enough.
        expr: >-
          interlock_peer_reached * interlock_peer_heard == 0
          and on (job, instance) max by (job, instance) (interlock_peer_reached + interlock_peer_heard) > 0
          unless (
            interlock_peer_reached + interlock_peer_heard == 0
            and on (job, instance) ALERTS{alertname="InterlockMembersAbsent", alertstate="firing"})
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.peer }} is not connected to Interlock on {{ $labels.instance }}"
          description: >-
            Flags of {{ $labels.peer }} arrive late or not at all. `interlock node peers` shows why under LAST ERROR. If only this
            member is concerned, its own operators have to act: ask them.
          runbook: docs/guides/troubleshooting.md#a-peer-is-not-connected

      - alert: InterlockRecordsMissing
        expr: interlock_peer_behind_records > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Interlock on {{ $labels.instance }} lacks {{ $value }} records that {{ $labels.peer }} has"
          description: >-
            The node decides without them, and does not get them although it asks. `interlock node peers` shows which members have
            more than this node, and whether one of them withholds records.
          runbook: docs/guides/troubleshooting.md#a-peer-withholds-records

      - alert: InterlockContentUnavailable
        expr: interlock_unavailable_statements > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "No member that {{ $labels.instance }} reaches has the content of {{ $value }} statements"
          description: >-
            The node decides without them, and keeps asking. Its counts of lenders may be too low, and a flag may be missing.
            `interlock node peers` shows which members are not connected.
          runbook: docs/guides/troubleshooting.md#content-is-unavailable

      - alert: InterlockWritesRefused
        expr: rate(interlock_writer_refused_writes_total[5m]) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Interlock on {{ $labels.instance }} is overloaded and refuses writes"
          description: >-
            For ten minutes the platform's flags have been refused with OVERLOADED. Look-ups go on. Find out what sends so
            much, or what slows the disk down.
          runbook: docs/guides/troubleshooting.md#the-node-is-overloaded

      - alert: InterlockDecisionsLate
        # Some timers are always just due on a busy node.
        expr: interlock_timers_due > 100
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Decisions of Interlock on {{ $labels.instance }} come late"
          description: >-
            {{ $value }} changes of measures are overdue, because the node is overloaded: borrowers stay locked for too long,
            or are locked too late.
          runbook: docs/guides/troubleshooting.md#the-node-is-overloaded

      - alert: InterlockLookupLogFails
        expr: interlock_lookup_log_waiting > 50000 or rate(interlock_lookup_log_missing_total[5m]) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Interlock on {{ $labels.instance }} cannot write the log of look-ups"
          description: >-
            Look-ups are soon refused, or answered without a trace, as `[lookups]` says in node.toml. Check the disk and the
            permissions of the directory that it names; the node's log has the error.
          runbook: docs/guides/audit.md#the-look-up-log

      - alert: InterlockBrakeHolds
        expr: interlock_brake_waiting > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The brake of {{ $labels.instance }} holds back measures on {{ $value }} people"
          description: >-
            Unusually many customers were to be frozen or locked at once: a fraud ring, or somebody's mistake. Look at them
            with `interlock review list`, then answer with `interlock review brake let-through` or `keep-back`.
          runbook: docs/guides/following.md#the-brake

      - alert: InterlockReviewWaits
        expr: time() - interlock_review_oldest_timestamp_seconds > 86400
        labels: { severity: warning }
        annotations:
          summary: "A measure has waited for {{ $value | humanizeDuration }} for a person at {{ $labels.instance }}"
          description: >-
            Measures that need a confirmation do not apply until somebody gives it. `interlock review list` shows them, the
            oldest first.
          runbook: docs/guides/four-eyes.md#the-review-queue

      - alert: InterlockDisputeAwaitsApproval
        expr: interlock_approval_timeout_timestamp_seconds - time() < 86400
        labels: { severity: warning }
        annotations:
          summary: "A dispute at {{ $labels.instance }} takes effect without approval in {{ $value | humanizeDuration }}"
          description: >-
            An employee has entered a borrower's dispute, and no second person has answered it.
            `interlock review approvals` shows it.
          runbook: docs/guides/four-eyes.md#requests

      - alert: InterlockDisputeDeadline
        expr: interlock_dispute_deadline_timestamp_seconds - time() < 3 * 86400
        labels: { severity: warning }
        annotations:
          summary: "A dispute at {{ $labels.instance }} must be answered within {{ $value | humanizeDuration }}"
          description: >-
            A borrower objects to a flag of this member. Without an answer, the flag lapses at every member.
            `interlock dispute list --own` shows it, `interlock dispute resolve` answers it.
          runbook: docs/guides/disputes.md#answer-a-dispute

      - alert: InterlockQuotaNearlyUsed
        expr: interlock_quota_used_flags / interlock_quota_flags >= 0.8
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its quota of flags"
          description: >-
            Flags above the quota do not count until other members accept them. Check whether a program repeats itself. If
            the flags are right, ask the other members to allow more of them. `interlock node status` shows the quota.
          runbook: docs/guides/governance.md#common-changes

      - alert: InterlockLoansStale
        # The node counts about once an hour, so this waits for a second count.
        expr: interlock_stale_loans > 0
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} unpaid loans on {{ $labels.instance }} need a new report"
          description: >-
            Without one, their flags decay and the borrowers finally appear to have repaid. Check the reporting job.
            `interlock export stale-loans` lists the loans.
          runbook: docs/guides/troubleshooting.md#loans-need-a-new-report

      - alert: InterlockMemberNotReporting
        expr: interlock_peer_unreported_flags > 0
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "Unpaid arrears at {{ $labels.peer }} are no longer reported"
          description: >-
            Its {{ $value }} flags for unpaid arrears decay, so those borrowers will appear to have repaid. Ask the member
            whether its reporting job has stopped, or it has sold those loans outside the consortium.
          runbook: docs/guides/troubleshooting.md#a-member-has-stopped-reporting

      - alert: InterlockRecordsHeld
        # Stays for a day, so that somebody sees it.
        expr: increase(interlock_held_records_total[1d]) > 0
        labels: { severity: warning }
        annotations:
          summary: "A member has gone over its quota of flags"
          description: >-
            Its further flags do not count until other members accept them. `interlock breaker list` shows them. Ask the
            member whether they are right.
          runbook: docs/guides/troubleshooting.md#accept-held-records

      - alert: InterlockFeedForked
        # Stays for a day, so that somebody sees it. `increase` cannot see a fork from before a leader's first scrape.
        expr: >-
          increase(interlock_equivocations_total[1d]) > 0
          or time() - interlock_last_equivocation_timestamp_seconds < 86400
        labels: { severity: warning }
        annotations:
          summary: "A member has signed two different records with one number"
          description: >-
            Two nodes use one key, or somebody has stolen it. `interlock node forks` shows whose it is. Tell that member: it has to
            replace its feed.
          runbook: docs/guides/keys.md#recover-from-a-fork

      - alert: InterlockLateFlags
        expr: interlock_late_alarms > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A member has sent many flags late"
          description: >-
            The flags were signed later than they say, or kept back. They count all the same. `interlock node status` names the
            feed: ask its member.
          runbook: docs/guides/troubleshooting.md#late-flags

      - alert: InterlockCertificateEnds
        expr: interlock_api_certificate_end_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The certificate of the API at {{ $labels.instance }} ends within two weeks"
          description: >-
            After that, the platform's backend cannot connect. Replace the files that `certificate` and `key` name in
            node.toml. The node needs no restart.
          runbook: docs/reference/api.md#tls

      - alert: InterlockNoBackup
        # The node forgets the time when it restarts; Prometheus remembers it. A day late, and for a day.
        # In a cluster, a backup of any node is enough.
        expr: >-
          time() - max_over_time(interlock_last_backup_timestamp_seconds[7d]) > 86400
          unless on (job, instance) (
            max_over_time(interlock_cluster_info[1d]) and on (job, cluster) (
              max_over_time(interlock_cluster_info[1d])
              and on (job, instance) time() - max_over_time(interlock_last_backup_timestamp_seconds[7d]) <= 86400))
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "Interlock on {{ $labels.instance }} has no backup of the last two days"
          description: >-
            The other members have copies of all records, but not of what this member's own people decided. Check the job
            that runs `interlock store backup`.
          runbook: docs/guides/backup.md#backup-and-restore

      - alert: InterlockClusterDiverged
        expr: interlock_cluster_diverged == 1
        labels: { severity: critical }
        annotations:
          summary: "Interlock on {{ $labels.instance }} cannot follow its cluster's log"
          description: >-
            Writes fail, and look-ups are degraded. Usually the database has lost commits in a failover or a restore.
            `interlock cluster status` says why, and what to do.
          runbook: docs/guides/cluster.md#lost-commits

      - alert: InterlockClusterDatabaseDown
        # A failover of PostgreSQL takes less than two minutes. A database that fails most of the time counts as down.
        expr: >-
          (interlock_cluster_database_up == 0 or avg_over_time(interlock_cluster_database_up[5m]) < 0.5)
          unless interlock_cluster_diverged == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Interlock on {{ $labels.instance }} cannot use PostgreSQL"
          description: >-
            Its look-ups are degraded. If all nodes are affected, writes fail and other members' flags do not arrive.
            `interlock cluster status` shows the error, such as a full disk. The nodes recover by themselves.
          runbook: docs/guides/cluster.md#outages

      - alert: InterlockClusterNoLeader
        expr: >-
          interlock_cluster_has_leader == 0
          unless interlock_cluster_database_up == 0 unless interlock_cluster_diverged == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The cluster of {{ $labels.instance }} has no leader"
          description: >-
            Writes fail, and other members' flags do not arrive. The database is available, but no node takes over.
            Run `interlock node doctor` on each node.
          runbook: docs/guides/cluster.md#outages

      - alert: InterlockClusterLagging
        expr: >-
          interlock_cluster_lag_seconds > 5
          unless interlock_cluster_database_up == 0 unless interlock_cluster_diverged == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Interlock on {{ $labels.instance }} is {{ $value | humanizeDuration }} behind its cluster"
          description: >-
            Its look-ups are degraded, and it cannot take over quickly. Check its disk, its load and its connection to
            the database.
          runbook: docs/guides/cluster.md#outages

      - alert: InterlockClusterFrequentElections
        # A rolling upgrade of five nodes takes up to five elections.
        expr: increase(interlock_cluster_elections_total[30m]) > 6
        labels: { severity: warning }
        annotations:
          summary: "The cluster of {{ $labels.instance }} keeps changing its leader"
          description: >-
            Each election interrupts writes for seconds. A leader loses its lease when it stalls for three seconds:
            check the nodes' logs, and the latency of the database.
          runbook: docs/guides/cluster.md#outages

      - alert: InterlockClusterNoStandby
        expr: interlock_cluster_eligible_standbys == 0 and interlock_cluster_is_leader == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "No node could take over from {{ $labels.instance }}"
          description: >-
            If this node fails, writes stop. `interlock cluster status` shows which nodes are absent or not eligible.
          runbook: docs/guides/cluster.md#outages

      - alert: InterlockClusterNotSynchronous
        expr: interlock_cluster_database_synchronous == 0 and interlock_cluster_is_leader == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The database of {{ $labels.instance }} has no synchronous standby"
          description: >-
            A failover of PostgreSQL can lose commits, which stops the cluster until an operator recovers it. Set
            `synchronous_standby_names`.
          runbook: docs/guides/cluster.md#replication

      - alert: InterlockCounterUnusable
        expr: interlock_counter_up == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot use the counter"
          description: >-
            Application checks fail or have no counts, and loans wait to be sent. `interlock node status` shows the cause.
          runbook: docs/guides/troubleshooting.md#the-node-cannot-use-the-counter

      - alert: InterlockCounterWritesUnsent
        expr: interlock_counter_unsent_writes > 0 and interlock_counter_up == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Writes on {{ $labels.instance }} have been waiting for the counter for 30 minutes"
          description: >-
            Other lenders do not see these loans and repayments yet. Unless a large import is running, the node's log
            has the cause.
          runbook: docs/guides/troubleshooting.md#the-node-cannot-use-the-counter

      - alert: InterlockCounterBudgetLow
        expr: interlock_counter_budget_used / interlock_counter_budget >= 0.8
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its daily budget at the counter"
          description: >-
            Drawdown checks fail or have no counts until midnight UTC, and so do application checks once it is used up.
            Look for a caller that repeats checks, or ask the counter's operator for a larger budget.
          runbook: docs/guides/running-a-counter.md#budgets

      - alert: InterlockUnprotected
        # One cause raises one alert. The first part skips the conditions that have their own. The others skip those
        # that another alert explains: for now, or because a stopped job has also made the loans stale. The node counts
        # refused loans only up to 1,000.
        expr: >-
          interlock_unprotected{condition!~"COUNTER|FAILING_CALLS|BRAKE|STALE_LOANS|MEMBER_SILENT|TOKEN|API_CERTIFICATE|BACKUP"} > 0
          unless interlock_unprotected{condition="COUNTER_BUDGET"} >= 80
          unless (
            interlock_unprotected{condition="HELD_RECORDS"}
            and ignoring (condition) increase(interlock_held_records_total[1d]) > 0)
          unless (
            clamp_max(interlock_unprotected{condition="MISSING_REPORTS"}, 1000)
            <= ignoring (condition) group_left interlock_unprotected{condition="REFUSED_REPORTS"})
          unless (
            min_over_time(interlock_unprotected{condition=~"MISSING_REPORTS|REFUSED_REPORTS"}[7d]) > 0
            and on (job, instance) ALERTS{alertname="InterlockLoansStale", alertstate="firing"})
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not fully protected: {{ $labels.condition }}"
          description: >-
            The node works, but it misses risks, or other lenders do not learn of yours. `interlock node doctor` says what
            is at risk, and what to do.
          runbook: docs/guides/troubleshooting.md#you-are-not-fully-protected

      - alert: InterlockCallsFailing
        # The listed alerts are faults of the node that make calls fail. Such a failure is remembered for ten minutes.
        expr: >-
          avg_over_time((interlock_unprotected{condition="FAILING_CALLS"} > bool 0)[5m:1m]) > 0.5
          unless on (job, instance) max_over_time(ALERTS{alertstate="firing", alertname=~
            "Interlock(NotSigning|ClockWrong|DiskFull|WritesRefused|LookupLogFails|Cluster(Diverged|DatabaseDown|NoLeader)|CounterUnusable)"
          }[15m])
          unless on (job) (
            max_over_time(ALERTS{alertstate="firing", alertname="InterlockCounterBudgetLow"}[15m])
            and on (job) increase(interlock_api_calls_total{method=~"Check.*", code="UNAVAILABLE"}[15m]) > 0)
        for: 8m
        labels: { severity: warning }
        annotations:
          summary: "Most calls of a program to {{ $labels.instance }} fail"
          description: >-
            It may be lending without checks, or not reporting. `interlock node doctor` names its token, and
            `interlock_api_calls_total` has the methods and codes.
          runbook: docs/guides/troubleshooting.md#you-are-not-fully-protected

      - alert: InterlockTokenExpires
        expr: >-
          interlock_unprotected{condition="TOKEN"} > 0
          unless on (job, instance) (
            ALERTS{alertname="InterlockCallsFailing", alertstate="firing"}
            and on (job, instance) interlock_token_end_timestamp_seconds <= time())
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} tokens of {{ $labels.instance }} have expired or will soon"
          description: >-
            Their callers are then rejected. `interlock node doctor` names the tokens, and prints the commands that
            replace them.
          runbook: docs/guides/troubleshooting.md#you-are-not-fully-protected
