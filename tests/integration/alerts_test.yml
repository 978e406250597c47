# Run by metrics_test.py, as alerts_of_a_day_test.yml is.
rule_files: [../../configs/alerts.yml]
evaluation_interval: 1m

tests:
  - name: Nothing is wrong
    interval: 15s
    input_series:
      - {series: 'bellwether_is_leader{job="demo", instance="a", election="default"}', values: '1x40'}
      - {series: 'bellwether_is_leader{job="demo", instance="b", election="default"}', values: '0x40'}
      - {series: 'bellwether_candidates{job="demo", instance="a", election="default"}', values: '2x40'}
      - {series: 'bellwether_has_majority{job="demo", instance="a"}', values: '1x40'}
      - {series: 'bellwether_survivable_failures{job="demo", instance="a"}', values: '1x40'}
      - {series: 'bellwether_voters{job="demo", instance="a"}', values: '3x40'}
      - {series: 'bellwether_peer_linked{job="demo", instance="a", peer="b"}', values: '1x40'}
      - {series: 'bellwether_leader_changes_total{job="demo", instance="a", election="default", reason="elected"}', values: '0x10 1x30'}
      - {series: 'bellwether_loop_long_pauses_total{job="demo", instance="a"}', values: '0x20 1x20'}
      - {series: 'bellwether_commit_seconds_sum{job="demo", instance="a"}', values: '0.001+0.002x40'}
      - {series: 'bellwether_commit_seconds_count{job="demo", instance="a"}', values: '1+1x40'}
      - {series: 'bellwether_clock_alarms_total{job="demo", instance="a"}', values: '0x40'}
      - {series: 'bellwether_drained{job="demo", instance="a"}', values: '0x40'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 10m, exp_samples: [{value: 0}]}

  - name: Each alert fires
    interval: 15s
    input_series:
      - {series: 'bellwether_is_leader{job="demo", instance="a", election="default"}', values: '0x40'}
      - {series: 'bellwether_candidates{job="demo", instance="a", election="default"}', values: '2x40'}
      - {series: 'bellwether_is_leader{job="demo", instance="a", election="jobs"}', values: '1x40'}
      - {series: 'bellwether_is_leader{job="demo", instance="b", election="jobs"}', values: '1x40'}
      - {series: 'bellwether_has_majority{job="demo", instance="a"}', values: '0x40'}
      - {series: 'bellwether_survivable_failures{job="demo", instance="a"}', values: '0x40'}
      - {series: 'bellwether_voters{job="demo", instance="a"}', values: '3x40'}
      - {series: 'bellwether_peer_linked{job="demo", instance="a", peer="b"}', values: '0x40'}
      - {series: 'bellwether_leader_changes_total{job="demo", instance="a", election="jobs", reason="elected"}', values: '0+1x40'}
      - {series: 'bellwether_loop_long_pauses_total{job="demo", instance="a"}', values: '0+1x40'}
      - {series: 'bellwether_commit_seconds_sum{job="demo", instance="a"}', values: '0+0.3x40'}
      - {series: 'bellwether_commit_seconds_count{job="demo", instance="a"}', values: '0+1x40'}
      - {series: 'bellwether_clock_alarms_total{job="demo", instance="a"}', values: '0x20 1x20'}
      - {series: 'bellwether_drained{job="demo", instance="a"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="BellwetherNoLeader"}', value: 1}
          - {labels: '{alertname="BellwetherNoMajority"}', value: 1}
          - {labels: '{alertname="BellwetherTwoLeaders"}', value: 1}
          - {labels: '{alertname="BellwetherClockOutOfBounds"}', value: 1}
          - {labels: '{alertname="BellwetherNextFailureMayStopIt"}', value: 1}
          - {labels: '{alertname="BellwetherLinkDown"}', value: 1}
          - {labels: '{alertname="BellwetherLeaderKeepsChanging"}', value: 1}
          - {labels: '{alertname="BellwetherHostPauses"}', value: 1}
          - {labels: '{alertname="BellwetherSlowDisk"}', value: 1}
    alert_rule_test:
      - eval_time: 10m
        alertname: BellwetherNoLeader
        exp_alerts:
          - exp_labels: {job: demo, election: default, severity: critical}
            exp_annotations:
              summary: No node of demo leads the election default
              description: "`bellwether status` on a host of the mesh says why."
      - eval_time: 10m
        alertname: BellwetherSlowDisk
        exp_alerts:
          - exp_labels: {job: demo, instance: a, severity: warning}
            exp_annotations:
              summary: The disk of a takes 300ms to store a vote
              description: Elections wait for the disks of a majority.

  - name: All daemons are dead
    interval: 1m
    input_series:
      - {series: 'bellwether_node_info{job="demo", instance="a"}', values: '1x5 stale'}
      - {series: 'bellwether_node_info{job="demo", instance="b"}', values: '1x5 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="BellwetherAllNodesDown"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="BellwetherAllNodesDown"}', value: 1}

  - name: Workers in a job of their own are scaled to zero, and a mesh with a worker in its job dies
    interval: 1m
    input_series:
      - {series: 'bellwether_node_info{job="consumers", instance="w1"}', values: '1x5 stale'}
      - {series: 'bellwether_is_worker{job="consumers", instance="w1"}', values: '1x5 stale'}
      - {series: 'bellwether_node_info{job="demo", instance="a"}', values: '1x5 stale'}
      - {series: 'bellwether_node_info{job="demo", instance="w2"}', values: '1x5 stale'}
      - {series: 'bellwether_is_worker{job="demo", instance="w2"}', values: '1x5 stale'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="BellwetherAllNodesDown", job="demo"}', value: 1}

  - name: Only the scrape of the leader fails
    interval: 1m
    input_series:
      - {series: 'bellwether_node_info{job="demo", instance="a"}', values: '1x5 stale'}
      - {series: 'bellwether_is_leader{job="demo", instance="a", election="jobs"}', values: '1x5 stale'}
      - {series: 'bellwether_node_info{job="demo", instance="b"}', values: '1x20'}
      - {series: 'bellwether_is_leader{job="demo", instance="b", election="jobs"}', values: '0x20'}
      - {series: 'bellwether_candidates{job="demo", instance="b", election="jobs"}', values: '3x20'}
      - {series: 'bellwether_leader_info{job="demo", instance="b", election="jobs", leader="a"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []

  - name: An election without a process is idle at first, and then required
    interval: 1m
    input_series:
      - {series: 'bellwether_is_leader{job="demo", instance="a", election="jobs"}', values: '0x20'}
      - {series: 'bellwether_candidates{job="demo", instance="a", election="jobs"}', values: '0x20'}
      - {series: 'bellwether_lacks_leader{job="demo", instance="a", election="jobs"}', values: '0x10 1x10'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="BellwetherNoLeader"}', value: 1}

  - name: A set of shards is one election
    interval: 1m
    input_series:
      - {series: 'bellwether_shard_info{job="demo", instance="a", election="orders-0", set="orders", shard="0"}', values: '1x20'}
      - {series: 'bellwether_is_leader{job="demo", instance="a", election="orders-0"}', values: '0x20'}
      - {series: 'bellwether_lacks_leader{job="demo", instance="a", election="orders-0"}', values: '1x20'}
      - {series: 'bellwether_leader_changes_total{job="demo", instance="a", election="orders-0", reason="elected"}', values: '0+1x20'}
      - {series: 'bellwether_shard_info{job="demo", instance="a", election="orders-1", set="orders", shard="1"}', values: '1x20'}
      - {series: 'bellwether_is_leader{job="demo", instance="a", election="orders-1"}', values: '0x20'}
      - {series: 'bellwether_lacks_leader{job="demo", instance="a", election="orders-1"}', values: '1x20'}
      - {series: 'bellwether_leader_changes_total{job="demo", instance="a", election="orders-1", reason="elected"}', values: '0+1x20'}
      - {series: 'bellwether_shard_info{job="demo", instance="a", election="failing-0", set="failing", shard="0"}', values: '1x20'}
      - {series: 'bellwether_is_leader{job="demo", instance="a", election="failing-0"}', values: '0x20'}
      - {series: 'bellwether_lacks_leader{job="demo", instance="a", election="failing-0"}', values: '1x20'}
      - {series: 'bellwether_leader_changes_total{job="demo", instance="a", election="failing-0", reason="elected"}', values: '0+1x20'}
      - {series: 'bellwether_work_fails{job="demo", instance="a", election="failing-0"}', values: '1x20'}
      - {series: 'bellwether_is_leader{job="demo", instance="b", election="failing"}', values: '0x20'}
      - {series: 'bellwether_lacks_leader{job="demo", instance="b", election="failing"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname, election) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="BellwetherNoLeader", election="orders"}', value: 1}
          - {labels: '{alertname="BellwetherLeaderKeepsChanging", election="orders"}', value: 1}

  - name: Findings
    interval: 1m
    input_series:
      - {series: 'bellwether_finding{job="demo", instance="a", code="rival_voters", severity="critical"}', values: '1x20'}
      - {series: 'bellwether_finding{job="demo", instance="a", code="job_check_fails", severity="warning"}', values: '1x20'}
      - {series: 'bellwether_finding{job="demo", instance="a", code="job_killed", severity="warning"}', values: '1x20'}
      - {series: 'bellwether_finding{job="demo", instance="a", code="leader_died", severity="info"}', values: '1x20'}
      - {series: 'bellwether_finding{job="demo", instance="a", code="clone", severity="warning"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BellwetherInDanger"}', value: 1}
          - {labels: '{alertname="BellwetherCheckFails"}', value: 1}
          - {labels: '{alertname="BellwetherWorkInterrupted"}', value: 1}
          - {labels: '{alertname="BellwetherMisconfigured"}', value: 1}

  - name: What an operator does in order
    interval: 1m
    input_series:
      - {series: 'bellwether_is_leader{job="demo", instance="deleted-pod", election="default"}', values: '1x7'}
      - {series: 'bellwether_is_leader{job="demo", instance="b", election="default"}', values: '0x7 1x10'}
      - {series: 'bellwether_leader_changes_total{job="demo", instance="b", election="default", reason="transfer"}', values: '0+1x20'}
      - {series: 'bellwether_leader_changes_total{job="demo", instance="b", election="deployed", reason="elected"}', values: '0+1x20'}
      - {series: 'bellwether_unplanned_changes{job="demo", instance="b", election="deployed"}', values: '0x20'}
      - {series: 'bellwether_finding{job="demo", instance="b", code="service_stopped", severity="warning"}', values: '1x20'}
      - {series: 'bellwether_loop_pauses_total{job="demo", instance="b"}', values: '0+1x20'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 10m, exp_samples: [{value: 0}]}

  - name: The pod of the leader is deleted, with a scrape every two minutes
    interval: 2m
    input_series:
      - {series: 'bellwether_is_leader{job="demo", instance="deleted-pod", election="default"}', values: '1x2'}
      - {series: 'bellwether_is_leader{job="demo", instance="b", election="default"}', values: '0 0 1x8'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[8m])', eval_time: 8m, exp_samples: []}

  - name: Scheduled jobs
    interval: 1m
    input_series:
      - {series: 'bellwether_job_period_seconds{job="demo", instance="a", election="weekdays"}', values: '60x20'}
      - {series: 'bellwether_job_last_success_timestamp_seconds{job="demo", instance="a", election="weekdays"}', values: '1x20'}
      - {series: 'bellwether_is_leader{job="demo", instance="a", election="weekdays"}', values: '0x20'}
      - {series: 'bellwether_candidates{job="demo", instance="a", election="weekdays"}', values: '1x20'}
      - {series: 'bellwether_finding{job="demo", instance="a", code="job_missed", severity="warning", election="late"}', values: '1x20'}
      - {series: 'bellwether_finding{job="demo", instance="a", code="job_overdue", severity="warning", election="never"}', values: '1x20'}
      - {series: 'bellwether_has_majority{job="demo", instance="a"}', values: '1x20'}
      - {series: 'bellwether_finding{job="demo", instance="b", code="job_missed", severity="warning", election="unsure"}', values: '1x20'}
      - {series: 'bellwether_has_majority{job="demo", instance="b"}', values: '0x20'}
    promql_expr_test:
      - expr: group by (alertname, election) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="BellwetherJobOverdue", election="late"}', value: 1}
          - {labels: '{alertname="BellwetherJobOverdue", election="never"}', value: 1}
