#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""What the dashboards show, row by row. Run it to write the JSON files beside it."""

import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from deploy.grafana.panels import Json, dashboard, graph, stat

YES_IS_WELL = ("red", "green")
NONE_IS_WELL = ("green", "red")
CONTROLLERS = '{job=~".*weir-controller.*"}'
ALL = '{job=~".*weir-(controller|storage).*"}'


def rate(counter: str) -> str:
    return f"rate({counter}[$__rate_interval])"


def by(label: str, query: str, how: str = "sum") -> dict[str, str]:
    return {f"{{{{{label}}}}}": f"{how} by ({label}) ({query})"}


def rates(**counters: str) -> dict[str, str]:
    return {legend: f"sum({rate(counter)})" for legend, counter in counters.items()}


def largest(label: str, query: str) -> dict[str, str]:
    return {legend: f"topk(10, {each})" for legend, each in by(label, query).items()}


def percentiles(histogram: str) -> dict[str, str]:
    buckets = f"sum by (le) ({rate(histogram + '_bucket')})"
    return {f"p{p}": f"histogram_quantile({p / 100}, {buckets})" for p in (50, 95, 99)}


def p99_by(label: str, histogram: str) -> dict[str, str]:
    buckets = f"sum by (le, {label}) ({rate(histogram + '_bucket')})"
    return {f"{{{{{label}}}}}": f"histogram_quantile(0.99, {buckets})"}


def yes_or_no(title: str, query: str) -> Json:
    return stat(title, query, "bool_yes_no", YES_IS_WELL)


def trouble(title: str, query: str) -> Json:
    return stat(title, query, colours=NONE_IS_WELL)


TRAFFIC = [
    graph(
        "Throughput",
        "Bps",
        rates(produced="weir_produced_bytes_total", fetched="weir_fetched_bytes_total"),
        "Client traffic only, without replication.",
    ),
    graph(
        "Records per second",
        "short",
        rates(produced="weir_produced_records_total", fetched="weir_fetched_records_total"),
    ),
]
LATENCY = [
    graph("Produce latency", "s", percentiles("weir_produce_seconds")),
    graph(
        "Fetch latency",
        "s",
        percentiles("weir_fetch_seconds"),
        "Excludes the time spent waiting for new records.",
    ),
]
REFUSALS = [
    graph("Produce errors", "ops", by("error", rate("weir_produce_errors_total"))),
    graph("Fetch errors", "ops", by("error", rate("weir_fetch_errors_total"))),
]
DISK_USED = "1 - weir_disk_free_bytes / weir_disk_size_bytes"

OVERVIEW = [
    [
        yes_or_no("Healthy", f"min(weir_cluster_healthy) or 0 * count(up{ALL})"),
        trouble("Processes down", f"sum(1 - up{ALL})"),
        stat("Active nodes", 'max(weir_cluster_nodes{state="active"})'),
        stat("Topics", "max(weir_cluster_topics)"),
        stat("Partitions", "max(weir_cluster_partitions)"),
        trouble("Leaderless", "max(weir_cluster_leaderless_partitions)"),
        trouble("Below minimum ISR", "max(weir_cluster_under_min_isr_partitions)"),
        trouble("Under-replicated", "max(weir_cluster_under_replicated_partitions)"),
    ],
    TRAFFIC,
    LATENCY,
    [
        *REFUSALS,
        graph(
            "Health findings",
            "short",
            by("reason", "weir_cluster_findings", "max"),
            "Empty when there are no problems. `weir cluster health` says what to do.",
        ),
    ],
    [
        graph("Busiest topics", "Bps", largest("topic", rate("weir_produced_bytes_total"))),
        graph("Groups with the most lag", "short", largest("group", "weir_group_lag_records")),
        graph("Oldest open transaction", "s", {"age": "max(weir_transaction_oldest_seconds)"}),
    ],
    [
        graph("Fullest disk", "percentunit", by("instance", DISK_USED, "max")),
        graph(
            "Busiest thread",
            "percentunit",
            by("instance", rate("weir_thread_cpu_seconds_total"), "max"),
        ),
        graph("Leaders", "short", by("instance", "weir_leaders")),
    ],
    [
        graph(
            "Leader and ISR changes",
            "ops",
            rates(
                leaders="weir_leader_changes_total",
                shrinks="weir_isr_shrinks_total",
                expands="weir_isr_expands_total",
            ),
        ),
        graph(
            "Partition reassignments",
            "short",
            {
                "in progress": "max(weir_cluster_moving_partitions)",
                "remaining": "max(weir_cluster_operation_partitions_left)",
            },
        ),
        graph("Processes by version", "short", by("version", "weir_build_info")),
    ],
    [
        graph(
            "Mirror lag in time",
            "s",
            {
                "{{mirror}}": "max by (mirror) (weir_mirror_lag_seconds)",
                "{{mirror}}, group offsets": "max by (mirror) (weir_mirror_group_sync_age_seconds)",
            },
            "What a failover would lose. It grows while the source is unreachable.",
        ),
        graph("Mirror lag in records", "short", by("mirror", "weir_mirror_lag_records")),
        graph("Mirror throughput", "Bps", by("mirror", rate("weir_mirror_copied_bytes_total"))),
        graph(
            "Stuck mirror partitions",
            "short",
            by("mirror", "weir_mirror_stuck_partitions"),
            "`weir mirror describe` says what to do.",
        ),
    ],
]

NODE = [
    [
        yes_or_no("Ready", f"min(weir_ready or up{ALL})"),
        yes_or_no("Controller session", "weir_session_open"),
        stat("Uptime", "weir_uptime_seconds", "s"),
        stat("Clock offset", "weir_clock_offset_seconds", "s"),
        stat("Replicas", "weir_replicas"),
        stat("Leaders", "weir_leaders"),
        trouble("Failed disks", "sum(weir_disk_failed)"),
        trouble("Corrupt replicas", "weir_damaged_replicas"),
    ],
    TRAFFIC,
    LATENCY,
    [
        graph("Produce by stage, p99", "s", p99_by("stage", "weir_produce_stage_seconds")),
        graph("Fetch by stage, p99", "s", p99_by("stage", "weir_fetch_stage_seconds")),
    ],
    [*REFUSALS, graph("Kafka requests", "reqps", by("api", rate("weir_kafka_requests_total")))],
    [
        graph("Disks used", "percentunit", by("folder", DISK_USED)),
        graph("Journal sync, p99", "s", p99_by("folder", "weir_journal_sync_seconds")),
        graph(
            "Journal used",
            "percentunit",
            by("folder", "weir_journal_used_bytes / weir_journal_size_bytes"),
            "Producers wait when the journal is full.",
        ),
    ],
    [
        graph("CPU by thread", "percentunit", by("thread", rate("weir_thread_cpu_seconds_total"))),
        graph(
            "Memory",
            "bytes",
            {
                "resident": "process_resident_memory_bytes",
                "limit (0: none)": "weir_memory_limit_bytes",
            },
        ),
        graph(
            "Memory budgets used",
            "percentunit",
            by("budget", "weir_memory_used_bytes / weir_memory_budget_bytes"),
            "Clients wait when a budget is used up.",
        ),
    ],
    [
        graph("Kafka connections", "short", {"open": "weir_kafka_connections"}),
        graph(
            "File descriptors used", "percentunit", {"used": "process_open_fds / process_max_fds"}
        ),
        graph("Log lines", "ops", by("level", rate("weir_logged_lines_total"))),
    ],
]

TOPIC = [
    [
        stat("Partitions", "max(kafka_topic_partitions)"),
        trouble("Under-replicated", "sum(kafka_topic_partition_under_replicated_partition)"),
        stat(
            "Offsets retained",
            "sum(kafka_topic_partition_current_offset - kafka_topic_partition_oldest_offset)",
        ),
        stat("Size of all replicas", "sum(weir_log_size_bytes)", "bytes"),
    ],
    TRAFFIC,
    [
        graph("Produced, by node", "Bps", by("instance", rate("weir_produced_bytes_total"))),
        graph("Size, by node", "bytes", by("instance", "weir_log_size_bytes")),
        graph(
            "Replicas",
            "short",
            {
                "all": "sum(kafka_topic_partition_replicas)",
                "in sync": "sum(kafka_topic_partition_in_sync_replica)",
            },
        ),
    ],
    [
        graph("Lag, by group", "short", by("group", "weir_group_lag_records")),
        graph(
            "Offsets above the last stable offset",
            "short",
            {"offsets": "sum(weir_unstable_records)"},
        ),
        graph(
            "Duplicate records from retries", "ops", rates(duplicates="weir_repeated_records_total")
        ),
    ],
]

GROUP = [
    [
        stat("Members", "max(weir_group_members)"),
        stat("Lag", "sum(weir_group_lag_records)"),
        trouble("Partitions with unknown lag", "sum(weir_group_lag_unknown_partitions)"),
    ],
    [
        graph("Lag, by topic", "short", by("topic", "weir_group_lag_records")),
        graph(
            "Lag growth per second",
            "short",
            by("topic", "deriv(weir_group_lag_records[$__rate_interval])"),
            "A negative value means that the group is catching up.",
        ),
    ],
    [
        graph("Members", "short", {"members": "max(weir_group_members)"}),
        graph("Epoch", "none", {"epoch": "max(weir_group_epoch)"}, "Each step is a rebalance."),
        graph("Coordinator", "none", by("instance", "weir_group_members", "count")),
    ],
]

QUEUE = [
    [
        stat("Depth", "sum(weir_queue_depth_records)"),
        stat("Oldest record", "max(weir_queue_oldest_record_age_seconds)", "s"),
        stat("Members", "max(weir_queue_members)"),
        trouble("Topics with failing dead letters", "sum(weir_queue_dead_letters_failing)"),
    ],
    [
        graph(
            "Depth, by topic",
            "short",
            by("topic", "weir_queue_depth_records"),
            "Unfinished records, including those in flight and the delayed ones.",
        ),
        graph("Oldest record", "s", by("topic", "weir_queue_oldest_record_age_seconds", "max")),
    ],
    [
        graph("In flight", "short", by("topic", "weir_queue_in_flight_records")),
        graph("Delayed", "short", by("topic", "weir_queue_delayed_records")),
        graph("Dead letters", "ops", by("topic", rate("weir_queue_dead_letters_total"))),
    ],
]

UPLOADED = 'weir_remote_uploaded_bytes_total{topic!=""}'
DOWNLOADED = 'weir_remote_downloaded_bytes_total{topic!=""}'

BUCKET = [
    [
        stat("In the bucket", "sum(weir_remote_size_bytes)", "bytes"),
        stat("Oldest record to upload", "max(weir_remote_upload_lag_seconds)", "s"),
        stat("Last backup", "min(weir_remote_backup_age_seconds)", "s"),
        yes_or_no("Owns its prefix", "min(weir_remote_bucket_owned)"),
        trouble("Damaged objects", "max(weir_remote_damaged_objects)"),
    ],
    [
        graph("Largest topics", "bytes", largest("topic", "weir_remote_size_bytes")),
        graph("Waiting for upload", "bytes", largest("topic", "weir_remote_upload_lag_bytes")),
        graph(
            "Oldest record to upload",
            "s",
            {
                "{{topic}}": "topk(10, max by (topic) (weir_remote_upload_lag_seconds))",
                "loss window": "max(weir_remote_loss_window_seconds)",
            },
            "A quiet partition uploads after half of the loss window.",
        ),
    ],
    [
        graph("Uploaded", "Bps", largest("topic", rate(UPLOADED))),
        graph("Downloaded", "Bps", largest("topic", rate(DOWNLOADED))),
        graph("Cache lookups", "ops", by("result", rate("weir_remote_cache_lookups_total"))),
    ],
    [
        graph("Requests", "reqps", by("operation", rate("weir_remote_requests_total"))),
        graph("Failures", "reqps", by("operation", rate("weir_remote_request_failures_total"))),
        graph("Latency, p99", "s", p99_by("operation", "weir_remote_request_seconds")),
        graph("Memory", "bytes", by("purpose", "weir_remote_memory_bytes")),
    ],
]

QUORUM = [
    [
        stat(
            "Active controllers",
            f"sum(weir_controller_active or 0 * up{CONTROLLERS})",
            colours=("red", "green", "red"),
        ),
        stat("Voters", "max(weir_quorum_voters)"),
        trouble("Controllers down", f"sum(1 - up{CONTROLLERS})"),
        stat("Node sessions", "max(weir_controller_sessions)"),
    ],
    [
        graph("Active", "none", by("instance", "weir_controller_active")),
        graph("Term", "none", by("instance", "weir_quorum_term"), "Each step is an election."),
        graph(
            "Commits", "ops", {"entries": "max(deriv(weir_quorum_commit_index[$__rate_interval]))"}
        ),
    ],
    [
        graph(
            "Entries behind the leader",
            "short",
            by("controller", "weir_quorum_member_lag_entries", "max"),
        ),
        graph(
            "Time since last response",
            "s",
            by("controller", "weir_quorum_member_silence_seconds", "max"),
        ),
        graph(
            "Entries not yet applied",
            "short",
            by("instance", "scalar(max(weir_metadata_index)) - weir_metadata_index"),
            "Processes are scraped at different moments: ignore brief spikes.",
        ),
    ],
    [
        graph(
            "Entries since the snapshot",
            "short",
            by("instance", "weir_quorum_last_index - weir_quorum_snapshot_index"),
        ),
        graph(
            "CPU",
            "percentunit",
            by("instance", rate("process_cpu_seconds_total" + CONTROLLERS)),
        ),
        graph("Memory", "bytes", by("instance", "process_resident_memory_bytes" + CONTROLLERS)),
    ],
]


def files() -> dict[str, str]:
    dashboards = [
        dashboard("overview", OVERVIEW),
        dashboard("node", NODE, instance='weir_build_info{program="storage"}'),
        dashboard("topic", TOPIC, topic="weir_log_size_bytes"),
        dashboard("group", GROUP, group="weir_group_members"),
        dashboard("queue", QUEUE, group="weir_queue_members"),
        dashboard("bucket", BUCKET),
        dashboard("quorum", QUORUM),
    ]
    return {
        each["uid"].removeprefix("weir-") + ".json": json.dumps(each, indent=2) + "\n"
        for each in dashboards
    }


if __name__ == "__main__":
    for name, text in files().items():
        Path(__file__).with_name(name).write_text(text)
