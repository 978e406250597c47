# Alerts for Prometheus: add this file to its `rule_files`, and scrape the nodes of each mesh as one job, at least every
# two minutes (docs/alerts.md).
#
# `bellwether status --json` names the alert of each finding (docs/findings.md). Two warnings have none:
#   service_stopped: an operator did that; with required = true, BellwetherNoLeader fires
#   leaders_differ: only `bellwether status` finds that, when it asks several nodes
#
# An alert about elections fires once for a set of shards, and has the name of the set as its label `election`.
groups:
  - name: bellwether
    rules:
      # Dead daemons leave no series, so this compares with the past. Silence it when you retire a mesh.
      # Workers that were scaled to zero do not count, as they may be a job of their own.
      - alert: BellwetherAllNodesDown
        expr: |
          group by (job) (last_over_time(bellwether_node_info[1w])
              unless on (job, instance) last_over_time(bellwether_is_worker[1w]))
            unless on (job) bellwether_node_info
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No node of {{ $labels.job }} answers
          description: All daemons are dead, or Prometheus reaches none of them.

      # If only the scrape of the leader fails, the other nodes still name it. The call of a scheduled job is a candidate
      # while it waits for a better host, and each scrape may meet that moment. Work that fails has alerts of its own.
      # For the name of a set, only its shards count.
      - alert: BellwetherNoLeader
        expr: |
          group by (job, election) (label_replace(
            (bellwether_shard_info or on (job, election) bellwether_is_leader) and on (job, election) (
              max by (job, election) (bellwether_is_leader) == 0
                and on (job, election) (bellwether_lacks_leader > 0
                  or (bellwether_candidates > 0 unless on (job, election) bellwether_job_period_seconds))
                unless on (job, election) bellwether_leader_info
                unless on (job, election) bellwether_work_fails
                unless on (job, election) label_replace(bellwether_shard_info, "election", "$1", "set", "(.+)")),
            "election", "$1", "set", "(.+)"))
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No node of {{ $labels.job }} leads the election {{ $labels.election }}
          description: "`bellwether status` on a host of the mesh says why."

      - alert: BellwetherWorkStopped
        expr: |
          group by (job, code) (bellwether_finding{severity="critical", code=~"job_failed|job_died|shard_name_taken"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No host of {{ $labels.job }} gets some of its work done: {{ $labels.code }}"
          description: "`bellwether status` has the details and the remedy."

      - alert: BellwetherNoMajority
        expr: max by (job) (bellwether_has_majority) == 0
        for: 30s # Voters that have started vote only after a lease, which is 18 s with `patient`.
        labels: {severity: critical}
        annotations:
          summary: No node of {{ $labels.job }} reaches a majority of the voters, so none can lead
          description: "`bellwether status` on each host shows which others it hears."

      # Each node is scraped at a moment of its own, so hosts that take a lock in turn may all be seen to lead. But each
      # turn is a new term, so a node counts only while its term stays the same.
      - alert: BellwetherTwoLeaders
        expr: |
          max by (job, election) (label_replace(
            (sum by (job, election) (bellwether_is_leader unless changes(bellwether_term[5m]) > 0) > 1)
              * on (job, election) group_left (set, shard)
              (group by (job, election, set, shard) (bellwether_shard_info)
                or on (job, election) group by (job, election) (bellwether_is_leader)),
            "election", "$1", "set", "(.+)"))
        for: 5m # Prometheus keeps the last sample of a target that was removed for two intervals and a bit.
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.job }} lead the election {{ $labels.election }}"
          description: Either this job has the nodes of several meshes, or a clock is out of bounds.

      - alert: BellwetherClockOutOfBounds
        expr: increase(bellwether_clock_alarms_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: A clock in the mesh of {{ $labels.instance }} runs too fast or too slowly
          description: Two nodes may have led at the same time. The logs say which leases were concerned.

      - alert: BellwetherInDanger
        expr: |
          group by (job, code) (bellwether_finding{code=~"rival_voters|other_mesh|token_fell"})
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "The leaders or tokens of {{ $labels.job }} cannot be trusted: {{ $labels.code }}"
          description: "`bellwether status` has the details and the remedy."

      - alert: BellwetherCheckFails
        expr: |
          group by (job, code) (bellwether_finding{code=~"host_check_fails|job_check_fails"})
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A check fails in {{ $labels.job }}: {{ $labels.code }}"
          description: "`bellwether status` has the details and the remedy."

      # A finding may end for a moment while a host tries again, and a scrape may meet that moment.
      - alert: BellwetherWorkInterrupted
        expr: |
          group by (job, code) (last_over_time(bellwether_finding{severity!="info",
            code=~"job_killed|job_froze|job_failed|job_died|grace_too_short|cut_short|last_run_failed|lease_lost|leader_died"}[5m]))
        labels: {severity: warning}
        annotations:
          summary: "A fault has interrupted the work of {{ $labels.job }}: {{ $labels.code }}"
          description: "`bellwether status` has the details and the remedy."

      - alert: BellwetherPossibleDeadlock
        expr: group by (job) (bellwether_finding{code="possible_deadlock"})
        labels: {severity: warning}
        annotations:
          summary: Holders of locks in {{ $labels.job }} wait for each other, which may be a deadlock
          description: "`bellwether status` names the locks, hosts and processes, and the remedy."

      - alert: BellwetherServiceGone
        expr: group by (job, election) (bellwether_finding{code="service_gone"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The service {{ $labels.election }} of {{ $labels.job }} runs nowhere
          description: "`bellwether why --election {{ $labels.election }}` says how it ended."

      - alert: BellwetherHostAtRisk
        expr: |
          group by (job, code) (bellwether_finding{code=~"disk_full|disk_fails|slow_disk|new_disk|connection_fails"}
            or bellwether_finding{code=~"time_differs|node_crashes|limit_near|state_deleted|revoke_ignored|host_trouble"}
            or bellwether_finding{code=~"holder_silent|inner_lock_waits|workers_miss_voter|workers_full"})
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A host of {{ $labels.job }} may fail when it is needed: {{ $labels.code }}"
          description: "`bellwether status` has the details and the remedy."

      - alert: BellwetherMisconfigured
        expr: |
          group by (job, code) (bellwether_finding{code=~"voters_differ|settings_differ|job_schedules_differ|shard_counts_differ"}
            or bellwether_finding{code=~"clone|old_state|file_lacks_voters|restart_needed|reload_refused|slow_network"}
            or bellwether_finding{code=~"name_misspelt|voter_lacks_workers|worker_key_refused|table_without_room"}
            or bellwether_finding{code=~"version_too_old|worker_too_old"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The setup of {{ $labels.job }} needs a repair: {{ $labels.code }}"
          description: "`bellwether status` has the details and the remedy."

      - alert: BellwetherNextFailureMayStopIt
        expr: min by (job) (bellwether_survivable_failures) == 0 and max by (job) (bellwether_voters) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} may not survive the failure of one more host"
          description: "`bellwether forecast` says which host matters."

      - alert: BellwetherLinkDown
        expr: bellwether_peer_linked == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} and {{ $labels.peer }} do not hear each other"
          description: "`bellwether status` on both hosts says what is wrong with the connection."

      # A service that is deployed again is also elected again. The daemons know that no fault was the cause.
      # Work that fails has an alert of its own.
      - alert: BellwetherLeaderKeepsChanging
        expr: |
          group by (job, election) (label_replace(
            (bellwether_shard_info or on (job, election) bellwether_is_leader) and on (job, election) (
              max by (job, election) (sum without (reason) (
                increase(bellwether_leader_changes_total{reason=~"elected|renewed|health"}[10m]))) > 4
                unless on (job, election) max by (job, election) (bellwether_unplanned_changes) <= 4
                unless on (job, election) bellwether_job_period_seconds
                unless on (job, election) last_over_time(bellwether_work_fails[15m])),
            "election", "$1", "set", "(.+)"))
        labels: {severity: warning}
        annotations:
          summary: The leader of the election {{ $labels.election }} of {{ $labels.job }} changes again and again
          description: "`bellwether history` says why each time."

      # A node without a majority cannot know whether another host has run the job.
      - alert: BellwetherJobOverdue
        expr: |
          group by (job, election, code) (
            bellwether_finding{code=~"job_missed|job_overdue"} unless on (job, instance) bellwether_has_majority == 0)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The scheduled job {{ $labels.election }} of {{ $labels.job }} is not done: {{ $labels.code }}"
          description: "`bellwether status` has the cause, and the command that makes up for it."

      - alert: BellwetherHostPauses
        expr: increase(bellwether_loop_long_pauses_total[10m]) > 2
        labels: {severity: warning}
        annotations:
          summary: The daemon on {{ $labels.instance }} is paused again and again, for more than a third of its lease
          description: The host is overloaded, or its hypervisor stops it. A pause as long as the lease ends a leadership.

      - alert: BellwetherSlowDisk
        expr: rate(bellwether_commit_seconds_sum[15m]) / rate(bellwether_commit_seconds_count[15m]) > 0.1
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to store a vote
          description: Elections wait for the disks of a majority.

      - alert: BellwetherDrainedForLong
        expr: bellwether_drained == 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} has been drained for a day, so it does not lead"
          description: "`bellwether undrain` on that host ends it."

      - alert: BellwetherPausedForLong
        expr: max by (job, election) (bellwether_paused_seconds{until="resume"}) > 86400
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.election }} of {{ $labels.job }} has been paused for a day, so no host runs it"
          description: "`bellwether status` says why, and `bellwether resume {{ $labels.election }}` ends it."
