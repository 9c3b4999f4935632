# The cases of counter-alerts.yml: promtool test rules node-config/counter-alerts-test.yml
#
# Each rule has a time at which it must not fire yet, and a later one at which it is the only one that fires.

rule_files: [counter-alerts.yml]
evaluation_interval: 1m

tests:
  - name: InterlockCounterDown
    interval: 1m
    input_series:
      - { series: 'up{job="interlock-counter", instance="a"}', values: '1x10 0x10' }
    alert_rule_test:
      - { alertname: InterlockCounterDown, eval_time: 15m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ labels: '{alertname="InterlockCounterDown"}', value: 1 }]

  - name: InterlockCounterDatabaseDown
    interval: 1m
    input_series:
      - { series: 'interlock_counter_database_up{job="interlock-counter", instance="a"}', values: '1x10 0x10' }
    alert_rule_test:
      - { alertname: InterlockCounterDatabaseDown, eval_time: 12m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: [{ labels: '{alertname="InterlockCounterDatabaseDown"}', value: 1 }]

  - name: InterlockCounterChecksFailing
    interval: 1m
    input_series:
      - { series: 'interlock_counter_calls_total{job="interlock-counter", instance="a", member="acme", operation="Check", result="OK"}', values: '0+100x60' }
      - { series: 'interlock_counter_calls_total{job="interlock-counter", instance="a", member="acme", operation="Check", result="CANCELLED"}', values: '0x5 100x20 100+20x30' }
    alert_rule_test:
      - { alertname: InterlockCounterChecksFailing, eval_time: 30m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: [{ labels: '{alertname="InterlockCounterChecksFailing"}', value: 1 }]

  - name: InterlockCounterNotSynchronous
    interval: 1m
    input_series:
      - { series: 'interlock_counter_database_synchronous{job="interlock-counter", instance="a"}', values: '1x10 0x20' }
    alert_rule_test:
      - { alertname: InterlockCounterNotSynchronous, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 27m
        exp_samples: [{ labels: '{alertname="InterlockCounterNotSynchronous"}', value: 1 }]

  - name: InterlockCounterLostCommits
    interval: 1m
    input_series:
      - { series: 'interlock_counter_losses_total{job="interlock-counter", instance="a"}', values: '0x10 1x10' }
    alert_rule_test:
      - { alertname: InterlockCounterLostCommits, eval_time: 10m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ labels: '{alertname="InterlockCounterLostCommits"}', value: 1 }]

  - name: InterlockCounterLostCommits, before the first scrape
    interval: 1m
    input_series:
      - { series: 'interlock_counter_losses_total{job="interlock-counter", instance="a"}', values: '_x10 1x70' }
      - { series: 'interlock_counter_last_loss_timestamp_seconds{job="interlock-counter", instance="a"}', values: '_x10 590x70' }
      - { series: 'interlock_counter_last_loss_timestamp_seconds{job="interlock-counter", instance="b"}', values: '0x80' }
    alert_rule_test:
      - { alertname: InterlockCounterLostCommits, eval_time: 5m }
      - { alertname: InterlockCounterLostCommits, eval_time: 75m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ labels: '{alertname="InterlockCounterLostCommits"}', value: 1 }]

  - name: InterlockCounterMembersAwaited
    interval: 1m
    input_series:
      - { series: 'interlock_counter_awaited_members{job="interlock-counter", instance="a"}', values: '0x10 1x20' }
    alert_rule_test:
      - { alertname: InterlockCounterMembersAwaited, eval_time: 25m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 27m
        exp_samples: [{ labels: '{alertname="InterlockCounterMembersAwaited"}', value: 1 }]

  - name: InterlockCounterMemberBudgetLow
    interval: 1m
    input_series:
      - { series: 'interlock_counter_member_budget{job="interlock-counter", instance="a", member="acme"}', values: '100x20' }
      - { series: 'interlock_counter_member_budget_used{job="interlock-counter", instance="a", member="acme"}', values: '79x10 80x10' }
    alert_rule_test:
      - { alertname: InterlockCounterMemberBudgetLow, eval_time: 10m }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{ labels: '{alertname="InterlockCounterMemberBudgetLow"}', value: 1 }]
