# Prometheus alerting rules for the operator of a counter. They expect the job name interlock-counter.
#
# critical: somebody has to act now. warning: on the next working day.
# `runbook` is a page of the manual. Each rule has its cases in counter-alerts-test.yml.

groups:
  - name: interlock-counter
    rules:
      - alert: InterlockCounterDown
        expr: up{job="interlock-counter"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The counter on {{ $labels.instance }} is down"
          description: >-
            Nodes use the other instances, if there are any. The end of its log says why it stopped or does not start.
          runbook: docs/guides/running-a-counter.md#outages

      - alert: InterlockCounterDatabaseDown
        expr: interlock_counter_database_up == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The counter on {{ $labels.instance }} cannot commit to its database"
          description: >-
            It answers no application checks. Run `interlock counter doctor`.
          runbook: docs/guides/running-a-counter.md#outages

      - alert: InterlockCounterChecksFailing
        expr: >-
          sum by (job) (rate(interlock_counter_calls_total{operation="Check", result=~"CANCELLED|COUNTER_UNAVAILABLE"}[5m]))
          / sum by (job) (rate(interlock_counter_calls_total{operation="Check"}[5m])) > 0.05
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of checks at the counter fail or time out"
          description: >-
            Nodes wait 200 ms by default. Check the load on the instances and the latency of the database.
          runbook: docs/guides/running-a-counter.md#outages

      - alert: InterlockCounterNotSynchronous
        expr: min by (job) (interlock_counter_database_synchronous) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The counter's database has no synchronous standby"
          description: >-
            A failover of PostgreSQL can lose commits, and nodes cannot restore all of them. Set `synchronous_standby_names`.
          runbook: docs/guides/running-a-counter.md#add-a-second-instance

      - alert: InterlockCounterLostCommits
        # `increase` cannot see a loss from before an instance's first scrape.
        expr: >-
          sum by (job) (increase(interlock_counter_losses_total[1h])) > 0
          or time() - max by (job) (interlock_counter_last_loss_timestamp_seconds > 0) < 3600
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The counter's database has lost commits"
          description: >-
            Nodes send their entries again by themselves. Find the cause, and note the gap in the question log.
          runbook: docs/guides/running-a-counter.md#back-up-and-restore

      - alert: InterlockCounterMembersAwaited
        expr: max by (job) (interlock_counter_awaited_members) > 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} members have not sent their entries again since a loss"
          description: >-
            Counts may be wrong until they do. Their nodes are down, still resending, or lack copies.
          runbook: docs/guides/running-a-counter.md#back-up-and-restore

      - alert: InterlockCounterMemberBudgetLow
        expr: max by (job, member) (interlock_counter_member_budget_used / interlock_counter_member_budget) >= 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} has used {{ $value | humanizePercentage }} of its daily budget"
          description: >-
            Ask the member why before you raise it: the budget is what limits probing.
          runbook: docs/guides/running-a-counter.md#budgets
