# Run by metrics_test.py. All rules are evaluated in each interval, so a day gets a long one.
rule_files: [../../configs/alerts.yml]
evaluation_interval: 30m

tests:
  - name: A node stays drained
    interval: 30m
    input_series:
      - {series: 'bellwether_drained{job="demo", instance="a"}', values: '1x50'}
    alert_rule_test:
      - eval_time: 23h30m
        alertname: BellwetherDrainedForLong
        exp_alerts: []
      - eval_time: 1d30m
        alertname: BellwetherDrainedForLong
        exp_alerts:
          - exp_labels: {job: demo, instance: a, severity: info}
            exp_annotations:
              summary: a has been drained for a day, so it does not lead
              description: "`bellwether undrain` on that host ends it."
