# Prometheus alert rules for Seikan. Copy this file, adjust its thresholds, and list the copy under rule_files.
# It expects a scrape job named seikan, with an interval of at most 30 seconds.
#
# Only the master reports jobs and lost nodes. "max by" and last_over_time keep an alert firing while the master changes.
groups:
  - name: seikan-jobs
    rules:
      - alert: SeikanJobFailed
        expr: max by (cluster, name) (last_over_time(seikan_saved_job_failing[1m])) == 1
        labels: {severity: critical}
        annotations:
          summary: Job {{ $labels.name }} failed
          description: Read the error on the job's page and fix its cause, then resume or rerun the job.

      - alert: SeikanJobLate
        expr: max by (cluster, name) (last_over_time(seikan_saved_job_overdue_seconds[1m])) > 3600
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Job {{ $labels.name }} is late
          description: A planned start has had no success. Check the last run, or raise the threshold for a job that takes longer.

      - alert: SeikanJobMissedStart
        expr: |
          max by (cluster, name) (last_over_time(seikan_saved_job_condition{condition="missed_start"}[1m]))
          unless max by (cluster, name) (last_over_time(seikan_saved_job_paused[1m])) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Job {{ $labels.name }} missed a start
          description: Check the last run and the missed periods on the job's page, or change the schedule.

      - alert: SeikanJobStalled
        expr: max by (cluster, name) (last_over_time(seikan_saved_job_condition{condition="stalled"}[1m]))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Job {{ $labels.name }} is stalled
          description: Check the source and the target for locks and outages.

      - alert: SeikanJobLagging
        expr: |
          max by (cluster, name) (last_over_time(seikan_saved_job_lag_seconds[1m])) > 300
          unless max by (cluster, name) (last_over_time(seikan_saved_job_paused[1m])) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Job {{ $labels.name }} is lagging
          description: Resume the job if it has stopped, or look for the bottleneck in its graph.

      - alert: SeikanJobRetainsLog
        expr: |
          max by (cluster, name) (last_over_time(seikan_saved_job_retained_log_ratio[1m])) > 0.8
          or max by (cluster, name) (last_over_time(seikan_saved_job_retained_log_bytes[1m])) > 10 * 1024^3
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Job {{ $labels.name }} retains much log on its source
          description: Resume or remove the job, or raise the limit on the source before it deletes unread changes.

      - alert: SeikanJobNeedsAttention
        expr: max by (cluster, name, condition) (last_over_time(seikan_saved_job_condition{condition=~"out_of_sync|rejected_rows|cleanup"}[1m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Job {{ $labels.name }} has the condition {{ $labels.condition }}
          description: Follow the remedy on the job's page.

      - alert: SeikanCheckpointsFailing
        expr: seikan_checkpoint_failures >= 3
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The checkpoints of run {{ $labels.exported_job }} fail
          description: Check the checkpoint storage and the run's log.

      - alert: SeikanJobsOmitted
        expr: seikan_saved_jobs_omitted > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.cluster }} has saved jobs without metrics
          description: Remove unused jobs, or watch the others with Seikan's own alerts.

  - name: seikan-nodes
    rules:
      - alert: SeikanNodeLost
        expr: max by (cluster, node) (last_over_time(seikan_node_lost[1m])) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.node }} is offline
          description: Start the node, or remove it from the cluster.

      - alert: SeikanNodeUnreachable
        expr: up{job="seikan"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} cannot be scraped
          description: Check that the node runs, and that http.metrics-from allows this Prometheus.

      - alert: SeikanNodeNotReady
        expr: seikan_ready == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} accepts no jobs
          description: Run seikan cluster status and seikan doctor on the node.

      - alert: SeikanMasterUnstable
        expr: max by (cluster) (changes(seikan_master_changes_total[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.cluster }} keeps changing its master
          description: Check the network and the disks of the nodes.

      - alert: SeikanStateLarge
        expr: seikan_state_bytes > (seikan_state_warn_bytes > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has a large state
          description: Raise seikan.state.warn-bytes and max-bytes, or keep less history.

      - alert: SeikanDiskLow
        expr: seikan_disk_free_bytes < 2 * seikan_disk_min_free_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} is low on disk space
          description: Free space on the disk that holds the state.

      - alert: SeikanCertificateExpiring
        expr: seikan_certificate_expiry_seconds < seikan_certificate_warn_seconds
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires soon, or has expired
          description: Follow the remedy that seikan cluster status shows.

      - alert: SeikanBackupBehind
        expr: seikan_backup_age_seconds > 30 or seikan_backup_duration_seconds > 3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.cluster }} has an old or slow backup
          description: Check the backup storage.
