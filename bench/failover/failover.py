#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The pause that each Kafka client sees when a leader is killed with SIGKILL, on three nodes and
three controllers. Each producer writes one record to each of six partitions with acks=all, waits
for the acknowledgements, and repeats. Its pause is the longest of these waits in a round. Timeouts,
back-offs and idempotence have the client's defaults, except that sarama gets more retries.

The chosen clients run at the same time. Needs python3-confluent-kafka and what
tests/compat/clients.py needs.

  bench/failover/failover.py                          all clients, both failures
  bench/failover/failover.py --only librdkafka        some clients, separated by commas
  bench/failover/failover.py --against kafka          Kafka 4.4.0 with default settings
"""

import argparse
import contextlib
import pathlib
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
ADAPTERS = ROOT / "tests" / "compat" / "clients"
sys.path[:0] = [str(ADAPTERS), str(ROOT / "bench" / "records")]
sys.dont_write_bytecode = True

# pylint: disable=wrong-import-position
import clusters
import programs

from client import Client

PARTITIONS = 6
RECORDS: list[dict[str, object]] = [
    {"partition": partition, "key": None, "value": "x" * 100, "headers": [], "timestamp": None}
    for partition in range(PARTITIONS)
]
SEND_INTERVAL_S = 0.01
# franz-go refreshes its metadata at most every 5 s, counted from its start.
BEFORE_KILL_S = 6.0
AFTER_KILL_S = 1.0
IDEMPOTENT_BY_DEFAULT = {"kafka-clients", "kafka-python", "franz-go"}
COMMANDS: dict[str, Callable[[], list[str]]] = {
    "librdkafka": lambda: [
        "env",
        f"PYTHONPATH={ADAPTERS}",
        "/usr/bin/python3",
        "-B",
        str(HERE / "system_librdkafka.py"),
    ],
    **{name: library.client for name, library in programs.LIBRARIES.items()},
}


def produce(client: Client, topic: str) -> float:
    """Returns how many seconds the acknowledgements took."""
    start = time.monotonic()
    client.ask("send", topic=topic, records=RECORDS)
    client.ask("flush")
    return time.monotonic() - start


def longest_wait(client: Client, topic: str, stop: threading.Event) -> float:
    longest = 0.0
    while not stop.wait(SEND_INTERVAL_S):
        longest = max(longest, produce(client, topic))
    return longest


def measure_round(
    cluster: clusters.Cluster, clients: dict[str, Client], topic: str, kill: Callable[[], object]
) -> dict[str, float]:
    """A new topic has leaders on every node, and a new producer has no reconnect back-off."""
    cluster.create(topic, PARTITIONS, 3, flushes=False)

    def connect(name: str) -> None:
        clients[name].ask(
            "open_writer", codec="none", acks="all", idempotent=name in IDEMPOTENT_BY_DEFAULT
        )
        produce(clients[name], topic)

    stop = threading.Event()
    with ThreadPoolExecutor(len(clients)) as pool:
        list(pool.map(connect, clients))
        waits = {
            name: pool.submit(longest_wait, client, topic, stop) for name, client in clients.items()
        }
        try:
            time.sleep(BEFORE_KILL_S)
            kill()
            time.sleep(AFTER_KILL_S)
        finally:
            stop.set()
    cluster.restart_killed()
    cluster.healthy()
    return {name: wait.result() for name, wait in waits.items()}


def failures_of(cluster: clusters.Cluster) -> dict[str, Callable[[], object]]:
    failures: dict[str, Callable[[], object]] = {"leader": cluster.kill_busiest}
    if isinstance(cluster, clusters.Weir):
        failures["leader and active controller"] = cluster.kill_busiest_and_controller
    return failures


def print_table(cluster: clusters.Cluster, clients: dict[str, Client], rounds: int) -> None:
    print("| Killed | Client | Median pause: ms | Every round |\n|---|---|--:|---|")
    for number, (failure, kill) in enumerate(failures_of(cluster).items()):
        results = [
            measure_round(cluster, clients, f"failover-{number}-{i}", kill) for i in range(rounds)
        ]
        for name, client in clients.items():
            pauses_ms = sorted(round(result[name] * 1000) for result in results)
            print(
                f"| {failure} | {client.ask('version')} | {statistics.median(pauses_ms):.0f} | "
                f"{', '.join(map(str, pauses_ms))} |",
                flush=True,
            )


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--only", default=",".join(COMMANDS), help="of %(default)s")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--against", choices=["weir", "kafka"], default="weir")
    parser.add_argument(
        "--bin",
        type=pathlib.Path,
        default=ROOT / "bazel-bin",
        help="where Weir's programs are built",
    )
    options = parser.parse_args()
    names = options.only.split(",")
    if unknown := set(names) - set(COMMANDS):
        parser.error(f"unknown clients {sorted(unknown)}; choose from {', '.join(COMMANDS)}")
    commands = {name: COMMANDS[name]() for name in names}
    with contextlib.ExitStack() as stack:
        directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        cluster: clusters.Cluster = (
            clusters.Weir(directory, 3, options.bin.resolve())
            if options.against == "weir"
            else clusters.Kafka(directory, 3, clusters.jars())
        )
        stack.callback(cluster.stop)
        clients = {}
        for name, command in commands.items():
            clients[name] = Client([*command, cluster.kafka_bootstrap], directory / f"{name}.log")
            stack.callback(clients[name].stop)
        print_table(cluster, clients, options.rounds)


if __name__ == "__main__":
    main()
