# critical: client requests fail, or data is at risk. warning: it can wait for working hours.
# The label `namespace`, where there is one, tells clusters apart.
groups:
  - name: weir-cluster
    rules:
      - alert: WeirNoActiveController
        expr: max by (namespace) (weir_controller_active or 0 * up{job=~".*weir-(controller|storage).*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "There is no active controller, so failed leaders are not replaced."
          runbook: docs/operations/alerts.md#weirnoactivecontroller

      - alert: WeirMetadataStalled
        expr: max by (namespace) (weir_quorum_uncommitted_age_seconds) > 30
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A metadata change has not committed for {{ $value | humanizeDuration }}."
          runbook: docs/operations/alerts.md#weirmetadatastalled

      - alert: WeirPartitionsStalled
        expr: max by (namespace) (weir_cluster_stalled_leaders) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes lead partitions that make no progress."
          runbook: docs/operations/alerts.md#weirpartitionsstalled

      - alert: WeirPartitionsLeaderless
        expr: max by (namespace) (weir_cluster_leaderless_partitions) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader and are offline."
          runbook: docs/operations/alerts.md#weirpartitionsleaderless

      - alert: WeirPartitionsBelowMinIsr
        expr: max by (namespace) (weir_cluster_under_min_isr_partitions) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions are below min.insync.replicas and reject acks=all."
          runbook: docs/operations/alerts.md#weirpartitionsbelowminisr

      - alert: WeirPartitionsUnderReplicated
        expr: max by (namespace) (weir_cluster_under_replicated_partitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions have a replica that is not in sync."
          runbook: docs/operations/alerts.md#weirpartitionsunderreplicated

      - alert: WeirNodeFenced
        expr: max by (namespace) (weir_cluster_nodes{state="fenced"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} storage nodes are registered but not serving."
          runbook: docs/operations/alerts.md#weirnodefenced

      - alert: WeirControllerAway
        expr: max by (namespace, controller) (weir_quorum_member_silence_seconds) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Controller {{ $labels.controller }} does not respond to the active controller."
          runbook: docs/operations/alerts.md#weircontrolleraway

      - alert: WeirQuorumUnstable
        expr: max by (namespace) (changes(weir_quorum_term[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The controllers are holding frequent leader elections."
          runbook: docs/operations/alerts.md#weirquorumunstable

      - alert: WeirNeedsAttention
        expr: max by (namespace, reason) (weir_cluster_findings{reason!="unauthenticated_listener"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "weir cluster health has found {{ $labels.reason }} for half an hour."
          runbook: docs/operations/alerts.md#weirneedsattention

  - name: weir-processes
    rules:
      - alert: WeirProcessDown
        expr: up{job=~".*weir-(controller|storage).*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped."
          runbook: docs/operations/alerts.md#weirprocessdown

      - alert: WeirProcessNotReady
        expr: weir_ready == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running but not ready."
          runbook: docs/operations/alerts.md#weirprocessnotready

      - alert: WeirProcessRestarting
        expr: resets(weir_uptime_seconds[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in half an hour."
          runbook: docs/operations/alerts.md#weirprocessrestarting

      - alert: WeirMemoryNearLimit
        expr: process_resident_memory_bytes / (weir_memory_limit_bytes > 0) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory limit."
          runbook: docs/operations/alerts.md#weirmemorynearlimit

      - alert: WeirDescriptorsNearLimit
        expr: process_open_fds{job=~".*weir-(controller|storage).*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors."
          runbook: docs/operations/alerts.md#weirdescriptorsnearlimit

      - alert: WeirThreadSaturated
        expr: max by (namespace, instance) (rate(weir_thread_cpu_seconds_total[5m])) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A thread of {{ $labels.instance }} is using a whole CPU core."
          runbook: docs/operations/alerts.md#weirthreadsaturated

      - alert: WeirClockOff
        expr: abs(weir_clock_offset_seconds) > 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} off."
          runbook: docs/operations/alerts.md#weirclockoff

  - name: weir-disks
    rules:
      - alert: WeirDiskFailed
        expr: weir_disk_failed == 1
        labels: {severity: critical}
        annotations:
          summary: "Data directory {{ $labels.folder }} of {{ $labels.instance }} has failed and is offline."
          runbook: docs/operations/alerts.md#weirdiskfailed

      - alert: WeirDiskFull
        expr: weir_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.folder }} of {{ $labels.instance }} is full and rejects producers."
          runbook: docs/operations/alerts.md#weirdiskfull

      - alert: WeirDiskLow
        expr: (weir_disk_free_bytes - weir_disk_reserved_bytes) / weir_disk_size_bytes < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.folder }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} of its space left."
          runbook: docs/operations/alerts.md#weirdisklow

      - alert: WeirDiskFilling
        expr: |-
          predict_linear(weir_disk_free_bytes[1h], 6 * 3600) < 0
          and weir_disk_free_bytes / weir_disk_size_bytes < 0.4
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.folder }} of {{ $labels.instance }} will be full within six hours."
          runbook: docs/operations/alerts.md#weirdiskfilling

      - alert: WeirControllerDiskFull
        expr: weir_controller_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of controller {{ $labels.instance }} is full, and it stores no metadata."
          runbook: docs/operations/alerts.md#weircontrollerdiskfull

      - alert: WeirControllerDiskLow
        expr: weir_controller_disk_free_bytes / weir_controller_disk_size_bytes < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of controller {{ $labels.instance }} has {{ $value | humanizePercentage }} of its space left."
          runbook: docs/operations/alerts.md#weircontrollerdisklow

      - alert: WeirReplicaDamaged
        expr: weir_damaged_replicas > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have corrupt data that could not be repaired."
          runbook: docs/operations/alerts.md#weirreplicadamaged

      - alert: WeirRecordsMayBeLost
        expr: weir_cluster_suspected_loss_partitions > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions may have lost acknowledged records."
          runbook: docs/operations/alerts.md#weirrecordsmaybelost

      - alert: WeirCompactionFailing
        expr: increase(weir_compaction_failures_total[15m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Compaction keeps failing on {{ $labels.instance }}."
          runbook: docs/operations/alerts.md#weircompactionfailing

  - name: weir-tiered-storage
    rules:
      - alert: WeirBucketRequestsFailing
        expr: sum by (namespace, instance, operation) (increase(weir_remote_request_failures_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Requests of {{ $labels.instance }} to the bucket keep failing: {{ $labels.operation }}."
          runbook: docs/operations/alerts.md#weirbucketrequestsfailing

      - alert: WeirUploadsOverdue
        expr: |-
          max by (namespace, topic) (weir_remote_upload_lag_seconds)
            / on (namespace) group_left max by (namespace) (weir_remote_loss_window_seconds) > 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Records of {{ $labels.topic }} have waited for their upload for longer than the loss window."
          runbook: docs/operations/alerts.md#weiruploadsoverdue

      - alert: WeirBackupOverdue
        expr: |-
          min by (namespace) (weir_remote_backup_age_seconds)
            / max by (namespace) (weir_remote_loss_window_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The newest backup in the bucket is older than the loss window."
          runbook: docs/operations/alerts.md#weirbackupoverdue

      - alert: WeirObjectsDamaged
        expr: max by (namespace) (weir_remote_damaged_objects) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "At least {{ $value }} objects in the bucket are missing or corrupt."
          runbook: docs/operations/alerts.md#weirobjectsdamaged

  - name: weir-clients
    rules:
      - alert: WeirProducersRefused
        expr: sum by (namespace, error) (rate(weir_produce_errors_total{error!="NOT_LEADER_OR_FOLLOWER"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Produce requests keep failing with {{ $labels.error }}."
          runbook: docs/operations/alerts.md#weirproducersrefused

      - alert: WeirProduceSlow
        expr: histogram_quantile(0.99, rate(weir_produce_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 produce latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}."
          runbook: docs/operations/alerts.md#weirproduceslow

      - alert: WeirConnectionsRefused
        expr: increase(weir_kafka_connections_refused_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is rejecting connections at its connection limit."
          runbook: docs/operations/alerts.md#weirconnectionsrefused

      - alert: WeirGroupFallingBehind
        expr: |-
          sum by (namespace, group, topic) (weir_group_lag_records) > 10000
          and sum by (namespace, group, topic) (weir_group_lag_records)
            - sum by (namespace, group, topic) (weir_group_lag_records offset 10m) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanize }} records behind in {{ $labels.topic }}, and the lag is growing."
          runbook: docs/operations/alerts.md#weirgroupfallingbehind

      - alert: WeirGroupRebalancing
        expr: sum by (namespace, group) (changes(weir_group_epoch[10m])) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is rebalancing repeatedly."
          runbook: docs/operations/alerts.md#weirgrouprebalancing

      - alert: WeirRouteStuck
        expr: max by (namespace, route) (weir_route_stuck_seconds) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Route {{ $labels.route }} cannot advance."
          runbook: docs/operations/alerts.md#weirroutestuck

      - alert: WeirRouteSkippingRecords
        expr: sum by (namespace, route, reason) (increase(weir_route_skipped_records_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Route {{ $labels.route }} has not copied some records, which were {{ $labels.reason }}."
          runbook: docs/operations/alerts.md#weirrouteskippingrecords

      - alert: WeirMirrorStuck
        expr: sum by (namespace, mirror, cause) (weir_mirror_stuck_partitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Mirror {{ $labels.mirror }} cannot copy {{ $value }} partitions: {{ $labels.cause }}."
          runbook: docs/operations/alerts.md#weirmirrorstuck

      - alert: WeirMirrorLagging
        expr: max by (namespace, mirror) (weir_mirror_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Mirror {{ $labels.mirror }} is {{ $value | humanizeDuration }} behind its source."
          runbook: docs/operations/alerts.md#weirmirrorlagging

      - alert: WeirMirrorGroupOffsetsOld
        expr: max by (namespace, mirror) (weir_mirror_group_sync_age_seconds) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Mirror {{ $labels.mirror }} has not copied group offsets for more than 10 minutes."
          runbook: docs/operations/alerts.md#weirmirrorgroupoffsetsold

      - alert: WeirMirrorSkippingRecords
        expr: |-
          max by (namespace, mirror) (weir_mirror_skipped_offsets)
            - min by (namespace, mirror) (min_over_time(weir_mirror_skipped_offsets[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Mirror {{ $labels.mirror }} has skipped {{ $value | humanize }} offsets that its source had deleted."
          runbook: docs/operations/alerts.md#weirmirrorskippingrecords

      - alert: WeirQueueRecordsOld
        expr: |-
          max by (namespace, group, topic) (weir_queue_oldest_record_age_seconds) > 3600
          and max by (namespace, group, topic) (weir_queue_depth_records - weir_queue_delayed_records) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.group }} has a record in {{ $labels.topic }} that is {{ $value | humanizeDuration }} old."
          runbook: docs/operations/alerts.md#weirqueuerecordsold

      - alert: WeirQueueDeadLettersFailing
        expr: max by (namespace, group, topic) (weir_queue_dead_letters_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.group }} cannot write its dead letters of {{ $labels.topic }}."
          runbook: docs/operations/alerts.md#weirqueuedeadlettersfailing

      - alert: WeirSchemaRegistryNearLimit
        expr: max by (namespace) (weir_schema_registry_bytes / weir_schema_registry_limit_bytes) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Stored schemas take {{ $value | humanizePercentage }} of their memory."
          runbook: docs/operations/alerts.md#weirschemaregistrynearlimit

      - alert: WeirTransactionStuck
        expr: max by (namespace) (weir_transaction_oldest_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A transaction has been open for {{ $value | humanizeDuration }}."
          runbook: docs/operations/alerts.md#weirtransactionstuck

      - alert: WeirLastStableOffsetStuck
        expr: max by (namespace) (weir_cluster_stuck_lso_partitions) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "read_committed consumers cannot advance in {{ $value }} partitions."
          runbook: docs/operations/alerts.md#weirlaststableoffsetstuck

      - alert: WeirCertificateExpiring
        expr: |-
          weir_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
          and weir_tls_certificate_expiry_timestamp_seconds - time()
            < (weir_tls_certificate_expiry_timestamp_seconds - weir_tls_certificate_start_timestamp_seconds) / 5
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.use }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: docs/operations/alerts.md#weircertificateexpiring

      - alert: WeirAuditEventsDropped
        expr: increase(weir_audit_events_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is dropping audit events."
          runbook: docs/operations/alerts.md#weirauditeventsdropped
