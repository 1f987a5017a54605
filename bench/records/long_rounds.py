# SPDX-License-Identifier: Apache-2.0
"""Rounds that outlast a burst, on three nodes with each system's default durability."""

import re
import subprocess

import clusters
from rounds import CPU_PER_GB, THROUGHPUT, Figures, Rounds

RECORD_RATE = "records/s"
SUSTAINED_SECONDS = 60
# Both systems must pay for deleting files during the round.
RETENTION = {"segment.bytes": 256 << 20, "retention.bytes": 256 << 20, "file.delete.delay.ms": 100}


def sustained(on: Rounds) -> Figures:
    with on.topic(6, 3, on.is_weir, RETENTION) as topic:
        return on.throughput(on.load(topic, "fill", seconds=SUSTAINED_SECONDS))


def producer_perf_test(on: Rounds, record_bytes: int, records: int) -> Figures:
    """Kafka's own tool, with the defaults of its producer."""
    tool = ["java", "-cp", f"{clusters.jars()}/*", "org.apache.kafka.tools.ProducerPerformance"]
    tool += [f"--bootstrap-server={on.cluster.kafka_bootstrap}", "--throughput=-1"]
    tool += [f"--num-records={records}", f"--record-size={record_bytes}"]
    pids = on.cluster.pids()
    with on.topic(6, 3, on.is_weir) as topic:
        before = clusters.cpu_seconds(pids)
        done = subprocess.run(
            [*tool, f"--topic={topic}"], capture_output=True, text=True, check=False
        )
        cpu = clusters.cpu_seconds(pids) - before
    total = re.search(rf"^{records} records sent, ([\d.]+) records/sec", done.stdout, re.MULTILINE)
    if not total:
        raise SystemExit(f"not all records were sent: {done.stdout[-200:]} {done.stderr[-200:]}")
    rate = float(total[1])
    return {
        RECORD_RATE: rate,
        THROUGHPUT: rate * record_bytes / 1e6,
        CPU_PER_GB: cpu * 1e9 / (records * record_bytes),
    }
