# Written by deploy/kubernetes/render.sh from deploy/helm/templates/monitoring.yaml: change that.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: weir
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: weir
    app.kubernetes.io/part-of: weir
spec:
  groups:
  - name: weir-cluster
    rules:
    - alert: WeirNoActiveController
      annotations:
        runbook: docs/operations/alerts.md#weirnoactivecontroller
        summary: There is no active controller, so failed leaders are not replaced.
      expr: max by (namespace) (weir_controller_active or 0 * up{job=~".*weir-(controller|storage).*"})
        == 0
      for: 1m
      labels:
        severity: critical
    - alert: WeirMetadataStalled
      annotations:
        runbook: docs/operations/alerts.md#weirmetadatastalled
        summary: A metadata change has not committed for {{ $value | humanizeDuration
          }}.
      expr: max by (namespace) (weir_quorum_uncommitted_age_seconds) > 30
      for: 1m
      labels:
        severity: critical
    - alert: WeirPartitionsStalled
      annotations:
        runbook: docs/operations/alerts.md#weirpartitionsstalled
        summary: '{{ $value }} nodes lead partitions that make no progress.'
      expr: max by (namespace) (weir_cluster_stalled_leaders) > 0
      for: 1m
      labels:
        severity: critical
    - alert: WeirPartitionsLeaderless
      annotations:
        runbook: docs/operations/alerts.md#weirpartitionsleaderless
        summary: '{{ $value }} partitions have no leader and are offline.'
      expr: max by (namespace) (weir_cluster_leaderless_partitions) > 0
      for: 1m
      labels:
        severity: critical
    - alert: WeirPartitionsBelowMinIsr
      annotations:
        runbook: docs/operations/alerts.md#weirpartitionsbelowminisr
        summary: '{{ $value }} partitions are below min.insync.replicas and reject acks=all.'
      expr: max by (namespace) (weir_cluster_under_min_isr_partitions) > 0
      for: 1m
      labels:
        severity: critical
    - alert: WeirPartitionsUnderReplicated
      annotations:
        runbook: docs/operations/alerts.md#weirpartitionsunderreplicated
        summary: '{{ $value }} partitions have a replica that is not in sync.'
      expr: max by (namespace) (weir_cluster_under_replicated_partitions) > 0
      for: 10m
      labels:
        severity: warning
    - alert: WeirNodeFenced
      annotations:
        runbook: docs/operations/alerts.md#weirnodefenced
        summary: '{{ $value }} storage nodes are registered but not serving.'
      expr: max by (namespace) (weir_cluster_nodes{state="fenced"}) > 0
      for: 5m
      labels:
        severity: warning
    - alert: WeirControllerAway
      annotations:
        runbook: docs/operations/alerts.md#weircontrolleraway
        summary: Controller {{ $labels.controller }} does not respond to the active
          controller.
      expr: max by (namespace, controller) (weir_quorum_member_silence_seconds) > 10
      for: 5m
      labels:
        severity: warning
    - alert: WeirQuorumUnstable
      annotations:
        runbook: docs/operations/alerts.md#weirquorumunstable
        summary: The controllers are holding frequent leader elections.
      expr: max by (namespace) (changes(weir_quorum_term[15m])) > 5
      for: 5m
      labels:
        severity: warning
    - alert: WeirNeedsAttention
      annotations:
        runbook: docs/operations/alerts.md#weirneedsattention
        summary: weir cluster health has found {{ $labels.reason }} for half an hour.
      expr: max by (namespace, reason) (weir_cluster_findings{reason!="unauthenticated_listener"})
        > 0
      for: 30m
      labels:
        severity: warning
  - name: weir-processes
    rules:
    - alert: WeirProcessDown
      annotations:
        runbook: docs/operations/alerts.md#weirprocessdown
        summary: '{{ $labels.instance }} cannot be scraped.'
      expr: up{job=~".*weir-(controller|storage).*"} == 0
      for: 2m
      labels:
        severity: warning
    - alert: WeirProcessNotReady
      annotations:
        runbook: docs/operations/alerts.md#weirprocessnotready
        summary: '{{ $labels.instance }} is running but not ready.'
      expr: weir_ready == 0
      for: 10m
      labels:
        severity: warning
    - alert: WeirProcessRestarting
      annotations:
        runbook: docs/operations/alerts.md#weirprocessrestarting
        summary: '{{ $labels.instance }} has restarted {{ $value }} times in half an
          hour.'
      expr: resets(weir_uptime_seconds[30m]) > 2
      labels:
        severity: warning
    - alert: WeirMemoryNearLimit
      annotations:
        runbook: docs/operations/alerts.md#weirmemorynearlimit
        summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its
          memory limit.'
      expr: process_resident_memory_bytes / (weir_memory_limit_bytes > 0) > 0.9
      for: 5m
      labels:
        severity: warning
    - alert: WeirDescriptorsNearLimit
      annotations:
        runbook: docs/operations/alerts.md#weirdescriptorsnearlimit
        summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its
          file descriptors.'
      expr: process_open_fds{job=~".*weir-(controller|storage).*"} / process_max_fds
        > 0.8
      for: 5m
      labels:
        severity: warning
    - alert: WeirThreadSaturated
      annotations:
        runbook: docs/operations/alerts.md#weirthreadsaturated
        summary: A thread of {{ $labels.instance }} is using a whole CPU core.
      expr: max by (namespace, instance) (rate(weir_thread_cpu_seconds_total[5m])) >
        0.9
      for: 15m
      labels:
        severity: warning
    - alert: WeirClockOff
      annotations:
        runbook: docs/operations/alerts.md#weirclockoff
        summary: The clock of {{ $labels.instance }} is {{ $value | humanizeDuration
          }} off.
      expr: abs(weir_clock_offset_seconds) > 30
      for: 5m
      labels:
        severity: warning
  - name: weir-disks
    rules:
    - alert: WeirDiskFailed
      annotations:
        runbook: docs/operations/alerts.md#weirdiskfailed
        summary: Data directory {{ $labels.folder }} of {{ $labels.instance }} has failed
          and is offline.
      expr: weir_disk_failed == 1
      labels:
        severity: critical
    - alert: WeirDiskFull
      annotations:
        runbook: docs/operations/alerts.md#weirdiskfull
        summary: '{{ $labels.folder }} of {{ $labels.instance }} is full and rejects
          producers.'
      expr: weir_disk_full == 1
      for: 1m
      labels:
        severity: critical
    - alert: WeirDiskLow
      annotations:
        runbook: docs/operations/alerts.md#weirdisklow
        summary: '{{ $labels.folder }} of {{ $labels.instance }} has {{ $value | humanizePercentage
          }} of its space left.'
      expr: (weir_disk_free_bytes - weir_disk_reserved_bytes) / weir_disk_size_bytes
        < 0.15
      for: 10m
      labels:
        severity: warning
    - alert: WeirDiskFilling
      annotations:
        runbook: docs/operations/alerts.md#weirdiskfilling
        summary: '{{ $labels.folder }} of {{ $labels.instance }} will be full within
          six hours.'
      expr: |-
        predict_linear(weir_disk_free_bytes[1h], 6 * 3600) < 0
        and weir_disk_free_bytes / weir_disk_size_bytes < 0.4
      for: 30m
      labels:
        severity: warning
    - alert: WeirControllerDiskFull
      annotations:
        runbook: docs/operations/alerts.md#weircontrollerdiskfull
        summary: The disk of controller {{ $labels.instance }} is full, and it stores
          no metadata.
      expr: weir_controller_disk_full == 1
      for: 1m
      labels:
        severity: critical
    - alert: WeirControllerDiskLow
      annotations:
        runbook: docs/operations/alerts.md#weircontrollerdisklow
        summary: The disk of controller {{ $labels.instance }} has {{ $value | humanizePercentage
          }} of its space left.
      expr: weir_controller_disk_free_bytes / weir_controller_disk_size_bytes < 0.15
      for: 10m
      labels:
        severity: warning
    - alert: WeirReplicaDamaged
      annotations:
        runbook: docs/operations/alerts.md#weirreplicadamaged
        summary: '{{ $value }} replicas on {{ $labels.instance }} have corrupt data
          that could not be repaired.'
      expr: weir_damaged_replicas > 0
      for: 15m
      labels:
        severity: critical
    - alert: WeirRecordsMayBeLost
      annotations:
        runbook: docs/operations/alerts.md#weirrecordsmaybelost
        summary: '{{ $value }} partitions may have lost acknowledged records.'
      expr: weir_cluster_suspected_loss_partitions > 0
      for: 1m
      labels:
        severity: critical
    - alert: WeirCompactionFailing
      annotations:
        runbook: docs/operations/alerts.md#weircompactionfailing
        summary: Compaction keeps failing on {{ $labels.instance }}.
      expr: increase(weir_compaction_failures_total[15m]) > 0
      for: 30m
      labels:
        severity: warning
  - name: weir-tiered-storage
    rules:
    - alert: WeirBucketRequestsFailing
      annotations:
        runbook: docs/operations/alerts.md#weirbucketrequestsfailing
        summary: 'Requests of {{ $labels.instance }} to the bucket keep failing: {{
          $labels.operation }}.'
      expr: sum by (namespace, instance, operation) (increase(weir_remote_request_failures_total[5m]))
        > 0
      for: 10m
      labels:
        severity: warning
    - alert: WeirUploadsOverdue
      annotations:
        runbook: docs/operations/alerts.md#weiruploadsoverdue
        summary: Records of {{ $labels.topic }} have waited for their upload for longer
          than the loss window.
      expr: |-
        max by (namespace, topic) (weir_remote_upload_lag_seconds)
          / on (namespace) group_left max by (namespace) (weir_remote_loss_window_seconds) > 1
      for: 2m
      labels:
        severity: warning
    - alert: WeirBackupOverdue
      annotations:
        runbook: docs/operations/alerts.md#weirbackupoverdue
        summary: The newest backup in the bucket is older than the loss window.
      expr: |-
        min by (namespace) (weir_remote_backup_age_seconds)
          / max by (namespace) (weir_remote_loss_window_seconds) > 1
      for: 5m
      labels:
        severity: warning
    - alert: WeirObjectsDamaged
      annotations:
        runbook: docs/operations/alerts.md#weirobjectsdamaged
        summary: At least {{ $value }} objects in the bucket are missing or corrupt.
      expr: max by (namespace) (weir_remote_damaged_objects) > 0
      for: 1m
      labels:
        severity: critical
  - name: weir-clients
    rules:
    - alert: WeirProducersRefused
      annotations:
        runbook: docs/operations/alerts.md#weirproducersrefused
        summary: Produce requests keep failing with {{ $labels.error }}.
      expr: sum by (namespace, error) (rate(weir_produce_errors_total{error!="NOT_LEADER_OR_FOLLOWER"}[5m]))
        > 0
      for: 10m
      labels:
        severity: warning
    - alert: WeirProduceSlow
      annotations:
        runbook: docs/operations/alerts.md#weirproduceslow
        summary: The p99 produce latency of {{ $labels.instance }} is {{ $value | humanizeDuration
          }}.
      expr: histogram_quantile(0.99, rate(weir_produce_seconds_bucket[5m])) > 0.5
      for: 10m
      labels:
        severity: warning
    - alert: WeirConnectionsRefused
      annotations:
        runbook: docs/operations/alerts.md#weirconnectionsrefused
        summary: '{{ $labels.instance }} is rejecting connections at its connection
          limit.'
      expr: increase(weir_kafka_connections_refused_total[5m]) > 0
      labels:
        severity: warning
    - alert: WeirGroupFallingBehind
      annotations:
        runbook: docs/operations/alerts.md#weirgroupfallingbehind
        summary: Group {{ $labels.group }} is {{ $value | humanize }} records behind
          in {{ $labels.topic }}, and the lag is growing.
      expr: |-
        sum by (namespace, group, topic) (weir_group_lag_records) > 10000
        and sum by (namespace, group, topic) (weir_group_lag_records)
          - sum by (namespace, group, topic) (weir_group_lag_records offset 10m) > 0
      for: 15m
      labels:
        severity: warning
    - alert: WeirGroupRebalancing
      annotations:
        runbook: docs/operations/alerts.md#weirgrouprebalancing
        summary: Group {{ $labels.group }} is rebalancing repeatedly.
      expr: sum by (namespace, group) (changes(weir_group_epoch[10m])) > 5
      for: 15m
      labels:
        severity: warning
    - alert: WeirRouteStuck
      annotations:
        runbook: docs/operations/alerts.md#weirroutestuck
        summary: Route {{ $labels.route }} cannot advance.
      expr: max by (namespace, route) (weir_route_stuck_seconds) > 0
      for: 5m
      labels:
        severity: warning
    - alert: WeirRouteSkippingRecords
      annotations:
        runbook: docs/operations/alerts.md#weirrouteskippingrecords
        summary: Route {{ $labels.route }} has not copied some records, which were {{
          $labels.reason }}.
      expr: sum by (namespace, route, reason) (increase(weir_route_skipped_records_total[10m]))
        > 0
      labels:
        severity: warning
    - alert: WeirMirrorStuck
      annotations:
        runbook: docs/operations/alerts.md#weirmirrorstuck
        summary: 'Mirror {{ $labels.mirror }} cannot copy {{ $value }} partitions: {{
          $labels.cause }}.'
      expr: sum by (namespace, mirror, cause) (weir_mirror_stuck_partitions) > 0
      for: 5m
      labels:
        severity: warning
    - alert: WeirMirrorLagging
      annotations:
        runbook: docs/operations/alerts.md#weirmirrorlagging
        summary: Mirror {{ $labels.mirror }} is {{ $value | humanizeDuration }} behind
          its source.
      expr: max by (namespace, mirror) (weir_mirror_lag_seconds) > 300
      for: 5m
      labels:
        severity: warning
    - alert: WeirMirrorGroupOffsetsOld
      annotations:
        runbook: docs/operations/alerts.md#weirmirrorgroupoffsetsold
        summary: Mirror {{ $labels.mirror }} has not copied group offsets for more than
          10 minutes.
      expr: max by (namespace, mirror) (weir_mirror_group_sync_age_seconds) > 600
      for: 5m
      labels:
        severity: warning
    - alert: WeirMirrorSkippingRecords
      annotations:
        runbook: docs/operations/alerts.md#weirmirrorskippingrecords
        summary: Mirror {{ $labels.mirror }} has skipped {{ $value | humanize }} offsets
          that its source had deleted.
      expr: |-
        max by (namespace, mirror) (weir_mirror_skipped_offsets)
          - min by (namespace, mirror) (min_over_time(weir_mirror_skipped_offsets[10m])) > 0
      labels:
        severity: warning
    - alert: WeirQueueRecordsOld
      annotations:
        runbook: docs/operations/alerts.md#weirqueuerecordsold
        summary: Queue {{ $labels.group }} has a record in {{ $labels.topic }} that
          is {{ $value | humanizeDuration }} old.
      expr: |-
        max by (namespace, group, topic) (weir_queue_oldest_record_age_seconds) > 3600
        and max by (namespace, group, topic) (weir_queue_depth_records - weir_queue_delayed_records) > 0
      for: 15m
      labels:
        severity: warning
    - alert: WeirQueueDeadLettersFailing
      annotations:
        runbook: docs/operations/alerts.md#weirqueuedeadlettersfailing
        summary: Queue {{ $labels.group }} cannot write its dead letters of {{ $labels.topic
          }}.
      expr: max by (namespace, group, topic) (weir_queue_dead_letters_failing) > 0
      for: 5m
      labels:
        severity: warning
    - alert: WeirSchemaRegistryNearLimit
      annotations:
        runbook: docs/operations/alerts.md#weirschemaregistrynearlimit
        summary: Stored schemas take {{ $value | humanizePercentage }} of their memory.
      expr: max by (namespace) (weir_schema_registry_bytes / weir_schema_registry_limit_bytes)
        > 0.8
      for: 5m
      labels:
        severity: warning
    - alert: WeirTransactionStuck
      annotations:
        runbook: docs/operations/alerts.md#weirtransactionstuck
        summary: A transaction has been open for {{ $value | humanizeDuration }}.
      expr: max by (namespace) (weir_transaction_oldest_seconds) > 900
      for: 5m
      labels:
        severity: warning
    - alert: WeirLastStableOffsetStuck
      annotations:
        runbook: docs/operations/alerts.md#weirlaststableoffsetstuck
        summary: read_committed consumers cannot advance in {{ $value }} partitions.
      expr: max by (namespace) (weir_cluster_stuck_lso_partitions) > 0
      for: 2m
      labels:
        severity: critical
    - alert: WeirCertificateExpiring
      annotations:
        runbook: docs/operations/alerts.md#weircertificateexpiring
        summary: The {{ $labels.use }} certificate of {{ $labels.instance }} expires
          in {{ $value | humanizeDuration }}.
      expr: |-
        weir_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        and weir_tls_certificate_expiry_timestamp_seconds - time()
          < (weir_tls_certificate_expiry_timestamp_seconds - weir_tls_certificate_start_timestamp_seconds) / 5
      for: 5m
      labels:
        severity: critical
    - alert: WeirAuditEventsDropped
      annotations:
        runbook: docs/operations/alerts.md#weirauditeventsdropped
        summary: '{{ $labels.instance }} is dropping audit events.'
      expr: increase(weir_audit_events_dropped_total[10m]) > 0
      labels:
        severity: warning
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: weir
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/name: weir
    app.kubernetes.io/part-of: weir
    weir/plaintext: accepted
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: weir}
    # The headless ones: each pod once, ready or not.
    matchExpressions:
      - {key: weir/job, operator: Exists}
  jobLabel: weir/job
  endpoints:
    - port: http
      interval: 15s
      relabelings:
        # A pod's address changes with each start, and its series should not.
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
