#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A producer's latency beside a replay that saturates the disk, on Weir and on Kafka 4.4.0.

One broker has a disk whose reads and writes share one queue (queued_disk.py). librdkafka has its
defaults, and sends 200 records a second. Four consumers replay another topic, which is dropped
from the page cache before each pass. Periods without and with the replay alternate.

Needs root, loop devices, FUSE, kcat, python3-confluent-kafka and python3-fusepy, and for Kafka Java
and Maven.

  bench/failover/replay.py
  bench/failover/replay.py --against weir weir-unscheduled --disk-mb-per-s 50
"""

import argparse
import contextlib
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "records"))
sys.dont_write_bytecode = True

import clusters
import confluent_kafka  # type: ignore[import-not-found]
import queued_disk
from half_failures import print_row

CONSUMERS = 4
OLD_MEGABYTES = 600
RECORDS_PER_S = 200
WARM_UP_S = 10
WARM_UP_MEGABYTES = 280
WARM_UP_RECORD_BYTES = 30_000

Starter = Callable[[pathlib.Path, pathlib.Path], clusters.Cluster]


def start_kafka(folder: pathlib.Path, _programs: pathlib.Path) -> clusters.Cluster:
    return clusters.Kafka(folder, 1, clusters.jars())


# How each is started, and whether it syncs before it acknowledges.
SYSTEMS: dict[str, tuple[Starter, bool]] = {
    "weir": (lambda folder, programs: clusters.Weir(folder, 1, programs), True),
    "weir-unscheduled": (
        lambda folder, programs: clusters.Weir(folder, 1, programs, ["--background_io_ms=0"]),
        True,
    ),
    "kafka": (start_kafka, False),
    "kafka-flush": (start_kafka, True),
}


def fill(cluster: clusters.Cluster) -> None:
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster.kafka_bootstrap})
    value = os.urandom(10_000)
    for number in range(OLD_MEGABYTES * 100):
        producer.produce("old", value, partition=number % CONSUMERS)
        if number % 2000 == 0:
            producer.flush()
    producer.flush()
    os.sync()


def warm_up(cluster: clusters.Cluster) -> None:
    """Sends enough small requests for Weir's journal to reach its full size."""
    settings = {"bootstrap.servers": cluster.kafka_bootstrap, "linger.ms": 0}
    producer = confluent_kafka.Producer(settings)
    value = os.urandom(WARM_UP_RECORD_BYTES)
    for _ in range(WARM_UP_MEGABYTES * 10**6 // WARM_UP_RECORD_BYTES):
        producer.produce("live", value)
        producer.flush()
    os.sync()


def latencies_ms(producer: Any, seconds: float) -> list[float]:
    found: list[float] = []

    def on_delivery(error: Any, message: Any) -> None:
        if error:
            raise SystemExit(f"a record was not acknowledged: {error}")
        found.append(message.latency() * 1000)

    began = time.monotonic()
    for number in range(int(seconds * RECORDS_PER_S)):
        # The client takes the time in `poll`, so a sleep would round it up to the next record.
        while (left := began + number / RECORDS_PER_S - time.monotonic()) > 0:
            producer.poll(max(left, 0.001))
        producer.produce("live", b"x" * 100, callback=on_delivery)
    producer.flush()
    return found


def replay(cluster: clusters.Cluster, stop: threading.Event) -> None:
    line = ["kcat", "-C", "-e", "-q", "-f", "", "-b", cluster.kafka_bootstrap, "-t", "old", "-p"]
    while not stop.is_set():
        cluster.evict("old")
        readers = [subprocess.Popen([*line, str(partition)]) for partition in range(CONSUMERS)]
        while any(each.poll() is None for each in readers) and not stop.wait(0.02):
            pass
        for reader in readers:
            reader.kill()
            reader.wait()


def measure(cluster: clusters.Cluster, seconds: float, rounds: int) -> list[str]:
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster.kafka_bootstrap})
    pids = cluster.pids()
    latencies_ms(producer, WARM_UP_S)
    alone: list[float] = []
    beside: list[float] = []
    read = 0
    replay_s = 0.0
    for _ in range(rounds):
        alone += latencies_ms(producer, seconds)
        stop = threading.Event()
        read -= clusters.disk_bytes(pids, "read_bytes")
        began = time.monotonic()
        with ThreadPoolExecutor(1) as pool:
            replaying = pool.submit(replay, cluster, stop)
            try:
                beside += latencies_ms(producer, seconds)
            finally:
                stop.set()
        replaying.result()
        replay_s += time.monotonic() - began
        read += clusters.disk_bytes(pids, "read_bytes")
        latencies_ms(producer, 1)
    before, during = (statistics.quantiles(each, n=100)[98] for each in (alone, beside))
    rate = read / 1e6 / replay_s
    return [f"{before:.1f}", f"{during:.1f}", f"{during / before:.1f}", f"{rate:.0f}"]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--against", nargs="+", choices=SYSTEMS, default=list(SYSTEMS))
    parser.add_argument("--disk-mb-per-s", type=float, default=125)
    parser.add_argument("--seconds", type=float, default=15, help="the length of each period")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--cold", action="store_true", help="measure while the journal still grows")
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("mounting a file system needs root")
    # A signal must unwind the stack, or file systems would stay mounted.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    print_row(["System", "p99 alone, ms", "p99 beside the replay, ms", "Ratio", "Replay, MB/s"])
    print("|---" + "|--:" * 4 + "|")
    for system in options.against:
        start, flushes = SYSTEMS[system]
        with contextlib.ExitStack() as cleanup:
            top = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="weir-replay-"))
            folder = pathlib.Path(top) / "disk"
            queued_disk.mount(folder, options.disk_mb_per_s * 1e6, cleanup)
            cluster = start(folder, options.bin.resolve())
            cleanup.callback(cluster.stop)
            cluster.create("old", CONSUMERS, 1, flushes)
            cluster.create("live", 1, 1, flushes)
            fill(cluster)
            if not options.cold:
                warm_up(cluster)
            print_row([system, *measure(cluster, options.seconds, options.rounds)])


if __name__ == "__main__":
    main()
