# SPDX-License-Identifier: Apache-2.0
"""Rounds of everyday traffic: small keyed batches at a fixed rate, which consumers follow."""

import contextlib
import dataclasses
import os
import signal
import subprocess
import tempfile
from collections.abc import Iterator

from floor import Floor
from rounds import Figures, Rounds

CPU_PER_RECORD = "broker CPU-µs/record"
P50, P99, ACK_P99 = "p50 ms", "p99 ms", "p99 ms to the acknowledgement"
HIGHEST_RATE = "highest records/s with p99 below 50 ms"
SWEEP_P99_MAX_MS = 50
SWEEP_RATES = (250, 500, 1000, 2000, 3000, 5000, 8000, 12_000, 20_000, 30_000, 50_000, 80_000)
KEYS = 10_000
RECORD_BYTES = 1024
WARM_SECONDS = 2
# What `perf stat` counts for each figure.
EVENTS = {
    "system calls/record": ("raw_syscalls:sys_enter",),
    "context switches/record": ("context-switches",),
    "network sends/record": ("syscalls:sys_enter_sendmsg", "syscalls:sys_enter_sendto"),
}


@dataclasses.dataclass(frozen=True)
class Traffic:
    """Records of 1 KB. A latency lasts until delivery, or without consumers until the response."""

    rate: int
    partitions: int
    consumers: int = 0
    linger_ms: int = 5
    # Kafka never flushes.
    weir_flushes: bool = True
    # Without a group, each consumer reads every record.
    group: str = ""

    @property
    def segment_bytes(self) -> int:
        return max(1 << 20, (64 << 20) // self.partitions)


def _topic(on: Rounds, traffic: Traffic) -> contextlib.AbstractContextManager[str]:
    """Retention deletes a segment as soon as the next one is full."""
    configs = {"segment.bytes": traffic.segment_bytes, "retention.bytes": traffic.segment_bytes}
    flushes = traffic.weir_flushes and on.is_weir
    return on.topic(traffic.partitions, on.cluster.nodes, flushes, configs)


def _fill_until_retention(on: Rounds, topic: str, traffic: Traffic) -> None:
    """Leaves the partitions so full that they roll and lose a segment early in the round."""
    missing = traffic.rate * RECORD_BYTES * WARM_SECONDS
    size = 2 * traffic.segment_bytes * traffic.partitions - missing
    on.load(topic, "fill", bytes=size, keys=KEYS, batch_bytes=16 << 10)
    os.sync()


def _load(on: Rounds, topic: str, traffic: Traffic, seconds: float) -> Figures:
    # The floor knows no groups, and a group reads each record once.
    if traffic.group and isinstance(on.cluster, Floor):
        traffic = dataclasses.replace(traffic, group="", consumers=1)
    return on.load(
        topic,
        "pace",
        rate=traffic.rate,
        seconds=seconds + WARM_SECONDS,
        warm_seconds=WARM_SECONDS,
        consumers=traffic.consumers,
        linger_ms=traffic.linger_ms,
        keys=KEYS,
        group=traffic.group,
    )


def steady(on: Rounds, traffic: Traffic) -> Figures:
    with _topic(on, traffic) as topic:
        if not isinstance(on.cluster, Floor) or on.cluster.variant.segment_bytes:
            _fill_until_retention(on, topic, traffic)
        got = _load(on, topic, traffic, 2 * on.seconds)
    return {
        P50: got["p50_ms"],
        P99: got["p99_ms"],
        **({ACK_P99: got["ack_p99_ms"]} if traffic.consumers else {}),
        CPU_PER_RECORD: got["broker_cpu_s"] * 1e6 / got["records"],
    }


def sweep(on: Rounds) -> Figures:
    """Raises the rate until two steps in a row are too slow."""
    first = Traffic(SWEEP_RATES[0], partitions=100, consumers=2, group="sweep")
    highest = misses = 0
    with _topic(on, first) as topic:
        for rate in SWEEP_RATES:
            got = _load(on, topic, dataclasses.replace(first, rate=rate, group=topic), on.seconds)
            highest, misses = (
                (rate, 0) if got["p99_ms"] < SWEEP_P99_MAX_MS else (highest, misses + 1)
            )
            if misses == 2:
                break
    return {HIGHEST_RATE: highest}


@contextlib.contextmanager
def _counting(pids: list[int]) -> Iterator[Figures]:
    """Yields the counts of EVENTS, which are filled in when the block ends."""
    counts: Figures = {}
    events = ",".join(event for each in EVENTS.values() for event in each)
    with tempfile.NamedTemporaryFile("r") as output:
        command = ["perf", "stat", "-x,", "-o", output.name, "-e", events]
        with subprocess.Popen([*command, "-p", ",".join(map(str, pids))]) as perf:
            try:
                yield counts
            finally:
                perf.send_signal(signal.SIGINT)
        rows = [line.split(",") for line in output if line[0].isdigit()]
    if not rows:
        raise SystemExit("perf stat counted nothing: this row needs root")
    counts.update({row[2]: float(row[0]) for row in rows})


def cost(on: Rounds, traffic: Traffic) -> Figures:
    with _topic(on, traffic) as topic, _counting(on.cluster.pids()) as counts:
        got = _load(on, topic, traffic, on.seconds)
    totals = {name: sum(counts.get(event, 0) for event in each) for name, each in EVENTS.items()}
    # The JVM sends with write and sendfile, which cannot be told from its writes to the disk.
    return {name: total / got["records"] for name, total in totals.items() if total > 0}
