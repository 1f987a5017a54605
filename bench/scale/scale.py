#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""How the cost of three nodes grows from a usual size to ten times that, beside Kafka.

It needs what bench/records/records.py needs, and 35 GB of disk.

  bench/scale/scale.py                                        the whole table
  bench/scale/scale.py --only weir --of partitions --times 0.5 2
"""

import argparse
import os
import pathlib
import resource
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "records"))
sys.dont_write_bytecode = True

import clusters
import kafka_admin
from dimensions import DIMENSIONS, Dimension
from probe_client import ProbeClient
from report import number

NODES = 3
TRAFFIC_ROUNDS = 5
COLUMNS = (
    "First use: s",
    "Its CPU, until settled: s",
    "Idle CPU: % of a core",
    "CPU for a round of traffic: ms",
    "Memory: MB",
    "Failover: s",
    "Restart: s",
)


def seconds_of(work: Callable[[], None]) -> float:
    began = time.monotonic()
    work()
    return time.monotonic() - began


def cpu_seconds_of(pids: list[int], work: Callable[[], None]) -> float:
    before = clusters.cpu_seconds(pids)
    work()
    return clusters.cpu_seconds(pids) - before


def victim_in(cluster: clusters.Cluster) -> str:
    """The endpoint of a broker that is neither the first one nor the active controller."""
    first, second, last = cluster.kafka_bootstrap.split(",")
    if isinstance(cluster, clusters.Weir) or kafka_admin.active_controller(first) == 1:
        return last
    return second


def measure(load: Dimension, idle_seconds: float) -> Iterator[float]:
    """The figures of COLUMNS."""
    cluster, pids = load.cluster, load.cluster.pids()

    def await_replication(is_full: bool) -> None:
        for topic in load.topics:
            load.client.await_replication(topic, is_full)

    load.create()
    cluster.healthy()
    cpu_before = clusters.cpu_seconds(pids)
    yield seconds_of(load.use_first)
    load.settle()
    yield clusters.cpu_seconds(pids) - cpu_before
    yield 100 * cpu_seconds_of(pids, lambda: time.sleep(idle_seconds)) / idle_seconds
    rounds = [cpu_seconds_of(pids, load.use_again) for _ in range(TRAFFIC_ROUNDS)]
    yield 1000 * sum(rounds) / len(rounds)
    yield clusters.memory_mb(pids)
    await_replication(True)
    cluster.kill(victim_in(cluster))
    yield seconds_of(load.use_again)
    await_replication(False)
    yield seconds_of(cluster.restart_killed) + seconds_of(lambda: await_replication(True))


def print_row(peer: str, name: str, times: float, options: argparse.Namespace) -> bool:
    """Whether it has all its figures."""
    size = round(DIMENSIONS[name].usual_size * times)
    with tempfile.TemporaryDirectory(prefix="weir-scale-") as folder:
        cluster = (
            clusters.Weir(pathlib.Path(folder), NODES, options.bin.resolve())
            if peer == "weir"
            else clusters.Kafka(pathlib.Path(folder), NODES, clusters.jars(), clusters.KAFKA_TUNING)
        )
        print(f"| {size:,} {name} | {peer.capitalize()} |", end="", flush=True)
        try:
            client = ProbeClient(cluster.kafka_bootstrap.split(",")[0])
            load = DIMENSIONS[name](cluster, client, size, options)
            for figure in measure(load, options.idle_seconds):
                print(f" {number(figure)} |", end="", flush=True)
        except (SystemExit, OSError) as failure:
            print(f" failed: {' '.join(str(failure).split())[:400]} |", end="")
            return False
        finally:
            print(flush=True)
            cluster.stop()
            os.sync()
    return True


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--of", nargs="+", choices=DIMENSIONS, default=DIMENSIONS)
    parser.add_argument("--times", nargs="+", type=float, default=[1, 10], help="the usual size")
    parser.add_argument("--idle-seconds", type=float, default=10, help="after the first use")
    parser.add_argument("--only", choices=["weir", "kafka"])
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    if min(options.idle_seconds, *options.times) <= 0:
        parser.error("--times and --idle-seconds must be above 0")
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    print(f"| Size | System | {' | '.join(COLUMNS)} |\n|---|---|{'--:|' * len(COLUMNS)}")
    complete = [
        print_row(peer, name, times, options)
        for name in options.of
        for times in options.times
        for peer in ([options.only] if options.only else ["weir", "kafka"])
    ]
    if not all(complete):
        raise SystemExit("some rows failed")


if __name__ == "__main__":
    main()
