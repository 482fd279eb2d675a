rule_files: [../../../../packaging/home/monitoring/prometheus-rules.yml]
evaluation_interval: 30s
tests:
  - name: a failure is one alert across a change of master, and then ends
    interval: 30s
    input_series:
      - {series: 'seikan_saved_job_failing{name="a", instance="n1"}', values: 1 1 stale}
      - {series: 'seikan_saved_job_failing{name="a", instance="n2"}', values: _ _ _ 1 1 stale}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="SeikanJobFailed"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 90s
        exp_samples:
          - {labels: '{alertname="SeikanJobFailed"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []

  - name: a paused job alerts only for its log
    interval: 30s
    input_series:
      - {series: 'seikan_saved_job_paused{name="a"}', values: 1+0x20}
      - {series: 'seikan_saved_job_condition{name="a", condition="failed"}', values: 1+0x20}
      - {series: 'seikan_saved_job_failing{name="a"}', values: 0+0x20}
      - {series: 'seikan_saved_job_lag_seconds{name="a"}', values: 900+0x20}
      - {series: 'seikan_saved_job_retained_log_bytes{name="a"}', values: 2e10+0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SeikanJobRetainsLog"}', value: 1}

  - name: every rule is silent at its threshold and fires beyond it
    interval: 30s
    input_series:
      - {series: 'seikan_saved_job_failing{name="a"}', values: 0+0x20 1+0x20}
      - {series: 'seikan_saved_job_condition{name="a", condition="missed_start"}', values: _x21 1+0x20}
      - {series: 'seikan_saved_job_condition{name="a", condition="stalled"}', values: _x21 1+0x20}
      - {series: 'seikan_saved_job_condition{name="a", condition="cleanup"}', values: _x21 1+0x20}
      - {series: 'seikan_saved_job_paused{name="a"}', values: 0+0x20 0+0x20}
      - {series: 'seikan_saved_job_overdue_seconds{name="a"}', values: 3600+0x20 3601+0x20}
      - {series: 'seikan_saved_job_lag_seconds{name="a"}', values: 300+0x20 301+0x20}
      - {series: 'seikan_saved_job_retained_log_ratio{name="a"}', values: 0.8+0x20 0.9+0x20}
      - {series: 'seikan_checkpoint_failures', values: 2+0x20 3+0x20}
      - {series: 'seikan_saved_jobs_omitted', values: 0+0x20 1+0x20}
      - {series: 'seikan_node_lost', values: 0+0x20 1+0x20}
      - {series: 'up{job="seikan"}', values: 1+0x20 0+0x20}
      - {series: 'seikan_ready', values: 1+0x20 0+0x20}
      - {series: 'seikan_master_changes_total', values: 1+0x20 2+1x20}
      - {series: 'seikan_state_bytes', values: 5+0x20 6+0x20}
      - {series: 'seikan_state_warn_bytes', values: 5+0x20 5+0x20}
      - {series: 'seikan_disk_free_bytes', values: 10+0x20 9+0x20}
      - {series: 'seikan_disk_min_free_bytes', values: 5+0x20 5+0x20}
      - {series: 'seikan_certificate_expiry_seconds{certificate="node"}', values: 10+0x20 9+0x20}
      - {series: 'seikan_certificate_warn_seconds{certificate="node"}', values: 10+0x20 10+0x20}
      - {series: 'seikan_backup_age_seconds', values: 30+0x20 31+0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SeikanJobFailed"}', value: 1}
          - {labels: '{alertname="SeikanJobLate"}', value: 1}
          - {labels: '{alertname="SeikanJobMissedStart"}', value: 1}
          - {labels: '{alertname="SeikanJobStalled"}', value: 1}
          - {labels: '{alertname="SeikanJobLagging"}', value: 1}
          - {labels: '{alertname="SeikanJobRetainsLog"}', value: 1}
          - {labels: '{alertname="SeikanJobNeedsAttention"}', value: 1}
          - {labels: '{alertname="SeikanCheckpointsFailing"}', value: 1}
          - {labels: '{alertname="SeikanJobsOmitted"}', value: 1}
          - {labels: '{alertname="SeikanNodeLost"}', value: 1}
          - {labels: '{alertname="SeikanNodeUnreachable"}', value: 1}
          - {labels: '{alertname="SeikanNodeNotReady"}', value: 1}
          - {labels: '{alertname="SeikanMasterUnstable"}', value: 1}
          - {labels: '{alertname="SeikanStateLarge"}', value: 1}
          - {labels: '{alertname="SeikanDiskLow"}', value: 1}
          - {labels: '{alertname="SeikanCertificateExpiring"}', value: 1}
          - {labels: '{alertname="SeikanBackupBehind"}', value: 1}
