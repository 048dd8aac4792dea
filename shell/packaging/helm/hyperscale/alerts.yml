# Alert rules for Prometheus. Name this file under rule_files.
groups:
  - name: hyperscale
    rules:
      - alert: HyperscaleJobFailed
        expr: sum(increase(hyperscale_jobs_ended_total{state="Failed"}[5m])) > 0
        labels: { severity: warning }
        annotations: { summary: "A job has failed. 'hyperscale jobs' says why." }
      - alert: HyperscaleClusterProblem
        expr: max(hyperscale_cluster_problems) > 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "The cluster has a problem. 'hyperscale status --cluster' names it." }
      # Two days, so that one daily backup may be late.
      - alert: HyperscaleBackupOld
        expr: hyperscale_backup_age_seconds > 2 * 86400
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.node }} has had no backup for two days. Run 'hyperscale backup'." }
      - alert: HyperscaleNodeNotReady
        expr: hyperscale_node_ready == 0
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.node }} is not ready. 'hyperscale status --cluster' says why." }
      # A pod that is gone has no series 'up' either. A gate that you removed stays here for a day.
      - alert: HyperscaleGateDown
        expr: max by (node) (max_over_time(hyperscale_gate_serving[1d])) unless max by (node) (hyperscale_gate_serving)
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.node }} gives no metrics. 'hyperscale status --cluster' says if it is down." }
      - alert: HyperscaleDatacenterSilent
        expr: min by (datacenter) (hyperscale_datacenter_heartbeat_age_seconds) > 30
        labels: { severity: critical }
        annotations: { summary: "No gate hears {{ $labels.datacenter }}." }
      - alert: HyperscaleCertificateEnds
        expr: max(hyperscale_certificates_ending) > 0
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "A certificate or a CA expires soon. 'hyperscale status --cluster' says which." }
      - alert: HyperscaleDiskBlocked
        expr: hyperscale_disk_blocked == 1
        for: 1m
        labels: { severity: warning }
        annotations: { summary: "The disk of {{ $labels.node }} is full or hangs." }
      - alert: HyperscaleNodeCrashed
        expr: max by (scope) (hyperscale_crashes) > 0
        labels: { severity: warning }
        annotations: { summary: "An internal error has stopped a node. 'hyperscale status --cluster' names it, and any job that failed." }
      - alert: HyperscaleJobsWait
        expr: sum(hyperscale_jobs_waiting) > 0
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "Jobs have waited for 15 minutes. 'hyperscale explain' says for what." }
      - alert: HyperscaleArchiveIncomplete
        expr: hyperscale_archive_files_missing > 0
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.node }} lacks files of ended jobs." }
      - alert: HyperscaleSeriesOmitted
        expr: hyperscale_load_jobs_omitted > 0
        labels: { severity: info }
        annotations: { summary: "A gate has too many jobs or steps, so dashboards lack some of their load." }
