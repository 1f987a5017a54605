# promtool test rules alerts_test.yaml
# A sample a minute. For twenty minutes all is well, or only briefly not; then the trouble begins.
rule_files: [alerts.yaml]
tests:
  - name: WeirNoActiveController
    interval: 1m
    input_series:
      - {series: 'weir_controller_active{instance="c1", job="weir-controller"}', values: 1x19 stale}
      - {series: 'up{instance="c1", job="weir-controller"}', values: 1x19 0x60}
      - {series: 'weir_controller_active{namespace="other"}', values: 1x80}
    alert_rule_test:
      - {alertname: WeirNoActiveController, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirNoActiveController", alertstate="firing"})
        eval_time: 21m
        exp_samples: [{labels: '{severity="critical"}', value: 1}]

  - name: WeirMetadataStalled
    interval: 1m
    input_series:
      - {series: 'weir_quorum_uncommitted_age_seconds{instance="c1"}', values: 2x19 60+60x60}
    alert_rule_test:
      - {alertname: WeirMetadataStalled, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirMetadataStalled", alertstate="firing"})
        eval_time: 21m
        exp_samples: [{labels: '{severity="critical"}', value: 1}]

  - name: WeirPartitionsStalled
    interval: 1m
    input_series:
      - {series: 'weir_cluster_stalled_leaders{instance="c1"}', values: 0x19 1x60}
    alert_rule_test:
      - {alertname: WeirPartitionsStalled, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirPartitionsStalled", alertstate="firing"})
        eval_time: 21m
        exp_samples: [{labels: '{severity="critical"}', value: 1}]

  - name: WeirPartitionsLeaderless
    interval: 1m
    input_series:
      - {series: 'weir_cluster_leaderless_partitions{instance="c1"}', values: 0x19 2x60}
    alert_rule_test:
      - {alertname: WeirPartitionsLeaderless, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirPartitionsLeaderless", alertstate="firing"})
        eval_time: 21m
        exp_samples: [{labels: '{severity="critical"}', value: 1}]

  - name: WeirPartitionsBelowMinIsr
    interval: 1m
    input_series:
      - {series: 'weir_cluster_under_min_isr_partitions{instance="c1"}', values: 0x19 2x60}
    alert_rule_test:
      - {alertname: WeirPartitionsBelowMinIsr, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirPartitionsBelowMinIsr", alertstate="firing"})
        eval_time: 21m
        exp_samples: [{labels: '{severity="critical"}', value: 1}]

  - name: WeirPartitionsUnderReplicated
    interval: 1m
    input_series:
      - {series: 'weir_cluster_under_replicated_partitions{instance="c1"}', values: 0 5x7 0x10 5x4 stale}
      - {series: 'weir_cluster_under_replicated_partitions{instance="c2"}', values: _x25 5x20}
    alert_rule_test:
      - {alertname: WeirPartitionsUnderReplicated, eval_time: 29m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirPartitionsUnderReplicated", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{severity="warning"}', value: 1}]

  - name: WeirNodeFenced
    interval: 1m
    input_series:
      - {series: 'weir_cluster_nodes{state="fenced"}', values: 0x19 1x60}
      - {series: 'weir_cluster_nodes{state="active"}', values: 3x19 2x60}
    alert_rule_test:
      - {alertname: WeirNodeFenced, eval_time: 24m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirNodeFenced", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{severity="warning"}', value: 1}]

  - name: WeirControllerAway
    interval: 1m
    input_series:
      - {series: 'weir_quorum_member_silence_seconds{controller="2"}', values: 0.05x19 60+60x60}
    alert_rule_test:
      - {alertname: WeirControllerAway, eval_time: 24m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirControllerAway", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{controller="2", severity="warning"}', value: 1}]

  - name: WeirQuorumUnstable
    interval: 1m
    input_series:
      - {series: 'weir_quorum_term{instance="c1"}', values: 1+1x3 4x15 5+1x60}
    alert_rule_test:
      - {alertname: WeirQuorumUnstable, eval_time: 24m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirQuorumUnstable", alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{severity="warning"}', value: 1}]

  - name: WeirNeedsAttention
    interval: 1m
    input_series:
      - {series: 'weir_cluster_findings{reason="drain_stuck"}', values: 1x9 stale _x9 1x60}
      - {series: 'weir_cluster_findings{reason="unauthenticated_listener"}', values: 1x80}
    alert_rule_test:
      - {alertname: WeirNeedsAttention, eval_time: 49m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirNeedsAttention", alertstate="firing"})
        eval_time: 50m
        exp_samples: [{labels: '{reason="drain_stuck", severity="warning"}', value: 1}]

  - name: WeirProcessDown
    interval: 1m
    input_series:
      - {series: 'up{instance="n1", job="weir-storage"}', values: 1x17 0 1 0x60}
      - {series: 'up{job="other"}', values: 0x80}
    alert_rule_test:
      - {alertname: WeirProcessDown, eval_time: 21m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirProcessDown", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{labels: '{instance="n1", job="weir-storage", severity="warning"}', value: 1}]

  - name: WeirProcessNotReady
    interval: 1m
    input_series:
      - {series: 'weir_ready{instance="n1"}', values: 0x4 1x14 0x60}
    alert_rule_test:
      - {alertname: WeirProcessNotReady, eval_time: 29m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirProcessNotReady", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{instance="n1", severity="warning"}', value: 1}]

  - name: WeirProcessRestarting
    interval: 1m
    input_series:
      - {series: 'weir_uptime_seconds{instance="n1"}', values: 600+60x4 0+60x14 0 60 0 60 0 60}
    alert_rule_test:
      - {alertname: WeirProcessRestarting, eval_time: 19m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirProcessRestarting", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{instance="n1", severity="warning"}', value: 1}]

  - name: WeirMemoryNearLimit
    interval: 1m
    input_series:
      - {series: 'process_resident_memory_bytes{instance="n1"}', values: 85x19 95x60}
      - {series: 'weir_memory_limit_bytes{instance="n1"}', values: 100x80}
      - {series: 'process_resident_memory_bytes{instance="c1"}', values: 95x80}
      - {series: 'weir_memory_limit_bytes{instance="c1"}', values: 0x80}
    alert_rule_test:
      - {alertname: WeirMemoryNearLimit, eval_time: 24m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirMemoryNearLimit", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{instance="n1", severity="warning"}', value: 1}]

  - name: WeirDescriptorsNearLimit
    interval: 1m
    input_series:
      - {series: 'process_open_fds{instance="n1", job="weir-storage"}', values: 70x19 90x60}
      - {series: 'process_max_fds{instance="n1", job="weir-storage"}', values: 100x80}
    alert_rule_test:
      - {alertname: WeirDescriptorsNearLimit, eval_time: 24m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirDescriptorsNearLimit", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{instance="n1", job="weir-storage", severity="warning"}', value: 1}]

  - name: WeirThreadSaturated
    interval: 1m
    input_series:
      - {series: 'weir_thread_cpu_seconds_total{instance="n1"}', values: 0+48x19 970+58x60}
    alert_rule_test:
      - {alertname: WeirThreadSaturated, eval_time: 34m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirThreadSaturated", alertstate="firing"})
        eval_time: 42m
        exp_samples: [{labels: '{instance="n1", severity="warning"}', value: 1}]

  - name: WeirClockOff
    interval: 1m
    input_series:
      - {series: 'weir_clock_offset_seconds{instance="n1"}', values: 2x19 -3600x60}
    alert_rule_test:
      - {alertname: WeirClockOff, eval_time: 24m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirClockOff", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{instance="n1", severity="warning"}', value: 1}]

  - name: WeirDiskFailed
    interval: 1m
    input_series:
      - {series: 'weir_disk_failed{instance="n1", folder="/a"}', values: 0x19 1x60}
    alert_rule_test:
      - {alertname: WeirDiskFailed, eval_time: 19m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirDiskFailed", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="n1", folder="/a", severity="critical"}', value: 1}]

  - name: WeirDiskFull
    interval: 1m
    input_series:
      - {series: 'weir_disk_full{instance="n1", folder="/a"}', values: 0x19 1x60}
    alert_rule_test:
      - {alertname: WeirDiskFull, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirDiskFull", alertstate="firing"})
        eval_time: 21m
        exp_samples: [{labels: '{instance="n1", folder="/a", severity="critical"}', value: 1}]

  - name: WeirDiskLow
    interval: 1m
    input_series:
      - {series: 'weir_disk_free_bytes{instance="n1", folder="/a"}', values: 25x19 18x60}
      - {series: 'weir_disk_reserved_bytes{instance="n1", folder="/a"}', values: 5x80}
      - {series: 'weir_disk_size_bytes{instance="n1", folder="/a"}', values: 100x80}
    alert_rule_test:
      - {alertname: WeirDiskLow, eval_time: 29m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirDiskLow", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{instance="n1", folder="/a", severity="warning"}', value: 1}]

  - name: WeirDiskFilling
    interval: 1m
    input_series:
      - {series: 'weir_disk_free_bytes{instance="n1", folder="/a"}', values: 390x19 386-4x60}
      - {series: 'weir_disk_size_bytes{instance="n1", folder="/a"}', values: 1000x80}
    alert_rule_test:
      - {alertname: WeirDiskFilling, eval_time: 49m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirDiskFilling", alertstate="firing"})
        eval_time: 70m
        exp_samples: [{labels: '{instance="n1", folder="/a", severity="warning"}', value: 1}]

  - name: WeirControllerDiskFull
    interval: 1m
    input_series:
      - {series: 'weir_controller_disk_full{instance="c1"}', values: 0x19 1x60}
    alert_rule_test:
      - {alertname: WeirControllerDiskFull, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirControllerDiskFull", alertstate="firing"})
        eval_time: 21m
        exp_samples: [{labels: '{instance="c1", severity="critical"}', value: 1}]

  - name: WeirControllerDiskLow
    interval: 1m
    input_series:
      - {series: 'weir_controller_disk_size_bytes{instance="c1"}', values: 100x80}
      - {series: 'weir_controller_disk_free_bytes{instance="c1"}', values: 16x19 14x60}
    alert_rule_test:
      - {alertname: WeirControllerDiskLow, eval_time: 29m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirControllerDiskLow", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{instance="c1", severity="warning"}', value: 1}]

  - name: WeirReplicaDamaged
    interval: 1m
    input_series:
      - {series: 'weir_damaged_replicas{instance="n1"}', values: 1x2 0x16 1x60}
    alert_rule_test:
      - {alertname: WeirReplicaDamaged, eval_time: 34m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirReplicaDamaged", alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{instance="n1", severity="critical"}', value: 1}]

  - name: WeirRecordsMayBeLost
    interval: 1m
    input_series:
      - {series: 'weir_cluster_suspected_loss_partitions{instance="c1"}', values: 0x9 2x10}
    alert_rule_test:
      - {alertname: WeirRecordsMayBeLost, eval_time: 10m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirRecordsMayBeLost", alertstate="firing"})
        eval_time: 11m
        exp_samples: [{labels: '{instance="c1", severity="critical"}', value: 1}]

  - name: WeirCompactionFailing
    interval: 1m
    input_series:
      - {series: 'weir_compaction_failures_total{instance="n1"}', values: 0 1x18 2+1x60}
    alert_rule_test:
      - {alertname: WeirCompactionFailing, eval_time: 49m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirCompactionFailing", alertstate="firing"})
        eval_time: 50m
        exp_samples: [{labels: '{instance="n1", severity="warning"}', value: 1}]

  - name: WeirProducersRefused
    interval: 1m
    input_series:
      - {series: 'weir_produce_errors_total{error="NOT_ENOUGH_REPLICAS"}', values: 0 9x18 10+5x60}
      - {series: 'weir_produce_errors_total{error="NOT_LEADER_OR_FOLLOWER"}', values: 0+5x80}
    alert_rule_test:
      - {alertname: WeirProducersRefused, eval_time: 29m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirProducersRefused", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{error="NOT_ENOUGH_REPLICAS", severity="warning"}', value: 1}]

  - name: WeirProduceSlow
    interval: 1m
    input_series:
      - {series: 'weir_produce_seconds_bucket{instance="n1", le="0.1"}', values: 0+100x19 1950+50x60}
      - {series: 'weir_produce_seconds_bucket{instance="n1", le="1"}', values: 0+100x80}
      - {series: 'weir_produce_seconds_bucket{instance="n1", le="+Inf"}', values: 0+100x80}
    alert_rule_test:
      - {alertname: WeirProduceSlow, eval_time: 29m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirProduceSlow", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{instance="n1", severity="warning"}', value: 1}]

  - name: WeirConnectionsRefused
    interval: 1m
    input_series:
      - {series: 'weir_kafka_connections_refused_total{instance="n1"}', values: 3x19 9x60}
    alert_rule_test:
      - {alertname: WeirConnectionsRefused, eval_time: 19m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirConnectionsRefused", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="n1", severity="warning"}', value: 1}]

  - name: WeirGroupFallingBehind
    interval: 1m
    input_series:
      - {series: 'weir_group_lag_records{group="g", topic="t"}', values: 0+100x19 20000+1000x60}
      - {series: 'weir_group_lag_records{group="catches-up", topic="t"}', values: 900000-1000x80}
    alert_rule_test:
      - {alertname: WeirGroupFallingBehind, eval_time: 34m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirGroupFallingBehind", alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{group="g", topic="t", severity="warning"}', value: 1}]

  - name: WeirGroupRebalancing
    interval: 1m
    input_series:
      - {series: 'weir_group_epoch{group="g"}', values: 1+1x6 7x12 8+1x60}
    alert_rule_test:
      - {alertname: WeirGroupRebalancing, eval_time: 34m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirGroupRebalancing", alertstate="firing"})
        eval_time: 45m
        exp_samples: [{labels: '{group="g", severity="warning"}', value: 1}]

  - name: WeirQueueRecordsOld
    interval: 1m
    input_series:
      - {series: 'weir_queue_oldest_record_age_seconds{group="q", topic="t"}', values: 0+60x90}
      - {series: 'weir_queue_depth_records{group="q", topic="t"}', values: 5x90}
      - {series: 'weir_queue_delayed_records{group="q", topic="t"}', values: 1x90}
      - {series: 'weir_queue_oldest_record_age_seconds{group="only-delayed", topic="t"}', values: 9000+60x90}
      - {series: 'weir_queue_depth_records{group="only-delayed", topic="t"}', values: 5x90}
      - {series: 'weir_queue_delayed_records{group="only-delayed", topic="t"}', values: 5x90}
    alert_rule_test:
      - {alertname: WeirQueueRecordsOld, eval_time: 75m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirQueueRecordsOld", alertstate="firing"})
        eval_time: 76m
        exp_samples: [{labels: '{group="q", topic="t", severity="warning"}', value: 1}]

  - name: WeirQueueDeadLettersFailing
    interval: 1m
    input_series:
      - {series: 'weir_queue_dead_letters_failing{group="q", topic="t"}', values: 1 0x8 1x60}
    alert_rule_test:
      - {alertname: WeirQueueDeadLettersFailing, eval_time: 14m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirQueueDeadLettersFailing", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{group="q", topic="t", severity="warning"}', value: 1}]

  - name: WeirLastStableOffsetStuck
    interval: 1m
    input_series:
      - {series: weir_cluster_stuck_lso_partitions, values: 1 0x8 1x60}
    alert_rule_test:
      - {alertname: WeirLastStableOffsetStuck, eval_time: 11m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirLastStableOffsetStuck", alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{severity="critical"}', value: 1}]

  - name: WeirTransactionStuck
    interval: 1m
    input_series:
      - {series: 'weir_transaction_oldest_seconds{instance="n1"}', values: 60x19 960+60x60}
    alert_rule_test:
      - {alertname: WeirTransactionStuck, eval_time: 24m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirTransactionStuck", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{severity="warning"}', value: 1}]

  # It lives for 100 minutes, and its last fifth begins after 80. The other one lives for a year.
  - name: WeirCertificateExpiring
    interval: 1m
    input_series:
      - {series: 'weir_tls_certificate_start_timestamp_seconds{instance="n1", use="internal"}', values: 0x100}
      - {series: 'weir_tls_certificate_expiry_timestamp_seconds{instance="n1", use="internal"}', values: 6000x100}
      - {series: 'weir_tls_certificate_start_timestamp_seconds{use="client"}', values: -30000000x100}
      - {series: 'weir_tls_certificate_expiry_timestamp_seconds{use="client"}', values: 1536000x100}
    alert_rule_test:
      - {alertname: WeirCertificateExpiring, eval_time: 84m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirCertificateExpiring", alertstate="firing"})
        eval_time: 87m
        exp_samples: [{labels: '{instance="n1", severity="critical", use="internal"}', value: 1}]

  - name: WeirRouteStuck
    interval: 1m
    input_series:
      - {series: 'weir_route_stuck_seconds{instance="n1", route="triage"}', values: 0x30}
      - {series: 'weir_route_stuck_seconds{instance="n2", route="triage"}', values: 0 30 90 0x7 30+60x20}
    alert_rule_test:
      - {alertname: WeirRouteStuck, eval_time: 14m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirRouteStuck", alertstate="firing"})
        eval_time: 18m
        exp_samples: [{labels: '{route="triage", severity="warning"}', value: 1}]

  - name: WeirRouteSkippingRecords
    interval: 1m
    input_series:
      - {series: 'weir_route_skipped_records_total{route="triage", reason="rejected"}', values: 3x20 4x20}
    alert_rule_test:
      - {alertname: WeirRouteSkippingRecords, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirRouteSkippingRecords", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{labels: '{reason="rejected", route="triage", severity="warning"}', value: 1}]

  # A restart of one of the source's brokers does not raise it.
  - name: WeirMirrorStuck
    interval: 1m
    input_series:
      - {series: 'weir_mirror_stuck_partitions{instance="n1", mirror="east", cause="source_unavailable"}', values: 0x15 4x3 0x20}
      - {series: 'weir_mirror_stuck_partitions{instance="n2", mirror="east", cause="diverged"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: WeirMirrorStuck, eval_time: 19m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirMirrorStuck", alertstate="firing"})
        eval_time: 26m
        exp_samples: [{labels: '{cause="diverged", mirror="east", severity="warning"}', value: 1}]

  # The times of several topics do not add up.
  - name: WeirMirrorLagging
    interval: 1m
    input_series:
      - {series: 'weir_mirror_lag_seconds{instance="n1", mirror="east", topic="a"}', values: 200x40}
      - {series: 'weir_mirror_lag_seconds{instance="n2", mirror="east", topic="b"}', values: 200x19 260+60x20}
    alert_rule_test:
      - {alertname: WeirMirrorLagging, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirMirrorLagging", alertstate="firing"})
        eval_time: 27m
        exp_samples: [{labels: '{mirror="east", severity="warning"}', value: 1}]

  # A node that takes the mirror over reports a high age until its first round.
  - name: WeirMirrorGroupOffsetsOld
    interval: 1m
    input_series:
      - {series: 'weir_mirror_group_sync_age_seconds{instance="n1", mirror="east"}', values: 3x17 stale}
      - {series: 'weir_mirror_group_sync_age_seconds{instance="n2", mirror="east"}', values: _x18 86400 3 60+60x20}
    alert_rule_test:
      - {alertname: WeirMirrorGroupOffsetsOld, eval_time: 18m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirMirrorGroupOffsetsOld", alertstate="firing"})
        eval_time: 36m
        exp_samples: [{labels: '{mirror="east", severity="warning"}', value: 1}]

  # Offsets that were skipped long ago do not raise it when another node exports them.
  - name: WeirMirrorSkippingRecords
    interval: 1m
    input_series:
      - {series: 'weir_mirror_skipped_offsets{instance="n1", mirror="east"}', values: 30x15 stale}
      - {series: 'weir_mirror_skipped_offsets{instance="n2", mirror="east"}', values: _x16 30x4 45x20}
    alert_rule_test:
      - {alertname: WeirMirrorSkippingRecords, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirMirrorSkippingRecords", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{labels: '{mirror="east", severity="warning"}', value: 1}]

  # A single failure does not raise it.
  - name: WeirBucketRequestsFailing
    interval: 1m
    input_series:
      - {series: 'weir_remote_request_failures_total{instance="n1", operation="put", topic="a"}', values: 0 1x19 2+1x20}
    alert_rule_test:
      - {alertname: WeirBucketRequestsFailing, eval_time: 25m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirBucketRequestsFailing", alertstate="firing"})
        eval_time: 33m
        exp_samples: [{labels: '{instance="n1", operation="put", severity="warning"}', value: 1}]

  - name: WeirUploadsOverdue
    interval: 1m
    input_series:
      - {series: 'weir_remote_loss_window_seconds{instance="n1"}', values: 600x40}
      - {series: 'weir_remote_upload_lag_seconds{instance="n1", topic="a"}', values: 0+60x40}
      - {series: 'weir_remote_upload_lag_seconds{instance="n1", topic="b"}', values: 300x40}
    alert_rule_test:
      - {alertname: WeirUploadsOverdue, eval_time: 10m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirUploadsOverdue", alertstate="firing"})
        eval_time: 14m
        exp_samples: [{labels: '{severity="warning", topic="a"}', value: 1}]

  - name: WeirBackupOverdue
    interval: 1m
    input_series:
      - {series: 'weir_remote_loss_window_seconds{instance="n1"}', values: 600x40}
      - {series: 'weir_remote_backup_age_seconds{instance="n1"}', values: 0+60x40}
    alert_rule_test:
      - {alertname: WeirBackupOverdue, eval_time: 14m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirBackupOverdue", alertstate="firing"})
        eval_time: 17m
        exp_samples: [{labels: '{severity="warning"}', value: 1}]

  - name: WeirObjectsDamaged
    interval: 1m
    input_series:
      - {series: 'weir_remote_damaged_objects{instance="n1"}', values: 0x10 2x10}
    alert_rule_test:
      - {alertname: WeirObjectsDamaged, eval_time: 10m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirObjectsDamaged", alertstate="firing"})
        eval_time: 13m
        exp_samples: [{labels: '{severity="critical"}', value: 1}]

  - name: WeirSchemaRegistryNearLimit
    interval: 1m
    input_series:
      - {series: 'weir_schema_registry_bytes{instance="n1"}', values: 80x10 81x10}
      - {series: 'weir_schema_registry_limit_bytes{instance="n1"}', values: 100x21}
      - {series: 'weir_schema_registry_bytes{instance="n2"}', values: 80x10 81x10}
      - {series: 'weir_schema_registry_limit_bytes{instance="n2"}', values: 200x21}
    alert_rule_test:
      - {alertname: WeirSchemaRegistryNearLimit, eval_time: 15m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirSchemaRegistryNearLimit", alertstate="firing"})
        eval_time: 17m
        exp_samples: [{labels: '{severity="warning"}', value: 1}]

  - name: WeirAuditEventsDropped
    interval: 1m
    input_series:
      - {series: 'weir_audit_events_dropped_total{instance="n1"}', values: 0x20 7x60}
    alert_rule_test:
      - {alertname: WeirAuditEventsDropped, eval_time: 20m, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate) (ALERTS{alertname="WeirAuditEventsDropped", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{labels: '{instance="n1", severity="warning"}', value: 1}]
