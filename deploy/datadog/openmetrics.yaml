# For the Datadog Agent on a machine of the cluster: /etc/datadog-agent/conf.d/openmetrics.d/weir.yaml
# On a controller the port is 9194.
init_config: {}
instances:
  - openmetrics_endpoint: http://localhost:9294/metrics
    # weir_produced_records_total becomes weir.produced_records.count.
    namespace: weir
    raw_metric_prefix: weir_
    metrics: [".+"]
    # Each is billed, and these repeat weir.group_*.
    exclude_metrics: ["^kafka_consumergroup_(lag|members)"]
    # The tag `version` has a meaning of its own in Datadog.
    rename_labels: {version: weir_version}
    # So that there are percentiles over all nodes.
    histogram_buckets_as_distributions: true
    # What is beyond it is dropped; the default of 2,000 is reached with some 200 topics.
    max_returned_metrics: 20000
