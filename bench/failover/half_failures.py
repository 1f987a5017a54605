#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The pause that a producer sees while a broker is half failed, on Weir and on Kafka 4.4.0.

librdkafka has its defaults, which include acks=all, and sends ten records a second to each of six
partitions with replication factor 3 and min.insync.replicas=2. A pause is the longest time that a
record waited for its acknowledgement while the fault lasted. Every row has a new cluster with
default timeouts. The exit status is 1 if an acknowledged record cannot be read afterwards.

Needs root, loop devices, kcat and python3-confluent-kafka, and for Kafka Java and Maven.

  bench/failover/half_failures.py                                     every fault, on both
  bench/failover/half_failures.py --faults hung-disk --against weir   one row
"""

import argparse
import contextlib
import dataclasses
import functools
import itertools
import math
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "records"))
sys.dont_write_bytecode = True

import clusters
import confluent_kafka  # type: ignore[import-not-found]
from relayed_clusters import NODES, RelayedKafka, RelayedWeir, Rig

Cluster = RelayedWeir | RelayedKafka

TOPIC = "half-failure"
PARTITIONS = 6
SEND_INTERVAL_S = 0.1
WARM_UP_S = 5
BLIP_S = 0.3
# It exceeds the 9 s after which Kafka fences a broker.
AFTER_BLIP_S = 15
SLOW_WRITES_PER_S = 4
LAST_S = 10
FLUSH_S = 120


@contextlib.contextmanager
def controller_blip(cluster: Cluster) -> Iterator[None]:
    with cluster.rig.controller_relays[cluster.active_controller()].refusing():
        time.sleep(BLIP_S)
    yield


def slow_disk(cluster: Cluster) -> contextlib.AbstractContextManager[None]:
    return cluster.rig.disk.throttled(cluster.children[0].pid, SLOW_WRITES_PER_S)


@dataclasses.dataclass(frozen=True)
class Fault:
    inject: Callable[[Cluster], contextlib.AbstractContextManager[None]]
    seconds_max: float = math.inf
    # By default Weir syncs before it acknowledges. Kafka does not, so it hardly uses the disk.
    kafka_syncs: bool = False


FAULTS = {
    "hung-disk": Fault(lambda cluster: cluster.rig.disk.frozen()),
    "slow-disk": Fault(slow_disk, kafka_syncs=True),
    "followers-dropped": Fault(lambda cluster: cluster.rig.broker_relay.silent()),
    "followers-refused": Fault(lambda cluster: cluster.rig.broker_relay.refusing()),
    "controller-blip": Fault(controller_blip, seconds_max=AFTER_BLIP_S),
}


@dataclasses.dataclass
class Record:
    partition: int
    value: str
    sent: float
    acknowledged: float = math.inf
    offset: int | None = None

    def on_delivery(self, error: Any, message: Any) -> None:
        if not error:
            self.acknowledged, self.offset = time.monotonic(), message.offset()


def produce(bootstrap: str, stop: threading.Event) -> list[Record]:
    """Keeps its rate whether or not records are acknowledged."""
    producer = confluent_kafka.Producer({"bootstrap.servers": bootstrap, "log_level": 0})
    records: list[Record] = []
    while not stop.is_set():
        due = time.monotonic() + SEND_INTERVAL_S
        for partition in range(PARTITIONS):
            record = Record(partition, f"{len(records):0100}", time.monotonic())
            records.append(record)
            producer.produce(TOPIC, record.value, partition=partition, callback=record.on_delivery)
        while (left := due - time.monotonic()) > 0:
            producer.poll(max(left, 0.001))
    producer.flush(FLUSH_S)
    return records


def read_leaders(cluster: Cluster) -> dict[int, str | None]:
    """The leader's endpoint for each partition; empty if the cluster does not respond in time."""
    seen = clusters.describe_cluster(cluster.kafka_bootstrap.split(",")[-1])
    if not seen:
        return {}
    endpoints = {broker["id"]: broker["name"] for broker in seen["brokers"]}
    partitions = (
        p for each in seen["topics"] if each["topic"] == TOPIC for p in each["partitions"]
    )
    return {each["partition"]: endpoints.get(each["leader"]) for each in partitions}


def count_leader_changes(cluster: Cluster, leaders: dict[int, str | None], until: float) -> int:
    changes = 0
    while (left := until - time.monotonic()) > 0:
        time.sleep(min(left, 0.5))
        current = {partition: each for partition, each in read_leaders(cluster).items() if each}
        changes += len(current.items() - leaders.items())
        leaders = leaders | current
    return changes


def count_lost(cluster: Cluster, acknowledged: list[Record]) -> int:
    line = ["kcat", "-C", "-e", "-q", "-b", cluster.kafka_bootstrap, "-t", TOPIC]
    read = subprocess.check_output([*line, "-f", r"%p %o %s\n"], text=True, timeout=FLUSH_S)
    stored = set(read.splitlines())
    return sum(f"{r.partition} {r.offset} {r.value}" not in stored for r in acknowledged)


def describe_pause(records: list[Record], start: float, end: float) -> str:
    during = [each for each in records if each.sent < end and each.acknowledged > start]
    written = {each.partition for each in during if start < each.sent and each.acknowledged < end}
    if written != {each.partition for each in records}:
        return f"no write in {end - start:.0f} s"
    longest = max(during, key=lambda each: min(each.acknowledged, end) - each.sent)
    bound = "over " if longest.acknowledged > end else ""
    return f"{bound}{min(longest.acknowledged, end) - longest.sent:.2f} s"


def describe_latency(records: list[Record], start: float, end: float) -> str:
    """The median, for the records that were acknowledged between the two times."""
    waits = [each.acknowledged - each.sent for each in records if start < each.acknowledged < end]
    return f"{statistics.median(waits) * 1000:.0f} ms" if waits else "none"


def measure(cluster: Cluster, fault: Fault, seconds: float) -> tuple[list[object], int]:
    """Returns the cells of a row, and how many records were lost."""
    syncs = fault.kafka_syncs or isinstance(cluster, RelayedWeir)
    cluster.create(TOPIC, PARTITIONS, NODES, flushes=syncs)
    cluster.healthy()
    stop = threading.Event()
    with ThreadPoolExecutor(1) as pool:
        producing = pool.submit(produce, cluster.kafka_bootstrap, stop)
        try:
            time.sleep(WARM_UP_S)
            leaders = read_leaders(cluster)
            first = cluster.kafka_bootstrap.split(",")[0]
            if first not in leaders.values() or len(set(leaders.values())) != NODES:
                raise SystemExit(f"the leaders are not spread over the brokers: {leaders}")
            before = time.monotonic()
            with fault.inject(cluster):
                start = time.monotonic()
                changes = count_leader_changes(cluster, leaders, start + seconds)
                end = time.monotonic()
            load = os.getloadavg()[0]
        finally:
            stop.set()
    records = producing.result()
    acknowledged = [each for each in records if each.offset is not None]
    if len({each.partition for each in acknowledged if each.acknowledged < before}) < PARTITIONS:
        raise SystemExit("not every partition took records before the fault")
    led = [each for each in records if leaders[each.partition] == first]
    followed = [each for each in records if leaders[each.partition] != first]
    lost = count_lost(cluster, acknowledged)
    return [
        describe_pause(led, start, end),
        describe_pause(followed, start, end),
        describe_latency(led, before - WARM_UP_S / 2, before),
        describe_latency(led, max(start, end - LAST_S), end),
        changes,
        f"{len(acknowledged)} of {len(records)}",
        lost,
        f"{load:.1f}",
    ], lost


COLUMNS = [
    "Fault",
    "System",
    "Pause where broker 1 led",
    "Pause where it followed",
    "Latency where it led, before",
    f"In the last {LAST_S} s",
    "Leader changes",
    "Acknowledged",
    "Lost",
    "Load average",
]


def print_row(cells: list[Any]) -> None:
    print(f"| {' | '.join(map(str, cells))} |", flush=True)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    systems = ["weir", "kafka"]
    parser.add_argument("--faults", nargs="+", choices=FAULTS, default=list(FAULTS))
    parser.add_argument("--against", nargs="+", choices=systems, default=systems)
    parser.add_argument("--seconds", type=float, default=45, help="how long a fault lasts")
    parser.add_argument("--rounds", type=int, default=1, help="rows for each fault and system")
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("mounting and freezing a file system needs root")
    return options


def main() -> None:
    options = parse_options()
    # A signal must unwind the stack, or a file system would stay frozen.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit(1))
    starters: dict[str, Callable[[Rig], Cluster]] = {
        "weir": functools.partial(RelayedWeir, bin_folder=options.bin.resolve()),
        "kafka": lambda rig: RelayedKafka(rig, clusters.jars()),
    }
    print_row(COLUMNS)
    print("|---" * 2 + "|--:" * (len(COLUMNS) - 2) + "|")
    lost_total = 0
    for name, _, system in itertools.product(
        options.faults, range(options.rounds), options.against
    ):
        with contextlib.ExitStack() as cleanup:
            folder = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="weir-half-"))
            cluster = starters[system](Rig(pathlib.Path(folder), cleanup))
            fault = FAULTS[name]
            cells, lost = measure(cluster, fault, min(options.seconds, fault.seconds_max))
            print_row([name, system.capitalize(), *cells])
            lost_total += lost
    if lost_total:
        raise SystemExit(f"{lost_total} acknowledged records were lost")


if __name__ == "__main__":
    main()
