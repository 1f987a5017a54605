#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A work queue on three nodes of Weir, of a warm Kafka and of RabbitMQ, one after the other on this
machine, as one table with ratios. bench/README.md describes the rows.

Needs Python 3, kcat, Go 1.27, Java 25, Maven and apt with their registries, and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage

  bench/queues/queues.py                           all rows on all three
  bench/queues/queues.py --rows 'backlog|kill'     those whose name has this in it (a regex)
  bench/queues/queues.py --only weir,rabbitmq      without Kafka
"""

import argparse
import contextlib
import dataclasses
import os
import pathlib
import statistics
import sys
import tempfile
import uuid

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "records"))
sys.dont_write_bytecode = True

import clusters
import go_load
from rabbitmq import RabbitMq
from records import pattern
from rounds import Figures

TITLES = {"weir": "Weir", "kafka": "Kafka 4.4.0", "rabbitmq": "RabbitMQ"}
PARTITIONS = 3
RATE = ("a second", go_load.BROKER_CPU, "client's cores")
LATENCY = ("p50 ms", "p99 ms", go_load.BROKER_CPU)


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    # They come last, and so win over --seconds.
    flags: str
    shown: tuple[str, ...]
    # Of --warm-up. With 0, Kafka's rounds need not agree either.
    warm_up_share: float = 0
    # A quorum queue always flushes, so RabbitMQ runs only these rows.
    flushes: bool = False
    kills: bool = False


ROWS = [
    Row("acknowledged from a backlog", "--mode=drain", RATE, warm_up_share=1),
    Row("produced and acknowledged", "--mode=flow", RATE, warm_up_share=0.2),
    Row("produced and acknowledged, prefetching", "--mode=flow --prefetch", RATE),
    Row("produce to delivery", "--mode=paced", LATENCY, warm_up_share=1),
    Row("produced and acknowledged, flushed", "--mode=flow", RATE, 0.2, flushes=True),
    Row("produce to delivery, flushed", "--mode=paced", LATENCY, 0.2, True),
    Row(
        "kill -9 of a leader: produce to delivery",
        "--mode=paced --seconds=3 --endures",
        ("longest ms",),
        kills=True,
    ),
]


def start(system: str, folder: pathlib.Path, programs: pathlib.Path) -> clusters.Cluster | RabbitMq:
    if system == "rabbitmq":
        return RabbitMq(folder)
    if system == "kafka":
        return clusters.Kafka(folder, 3, clusters.jars(), clusters.KAFKA_TUNING)
    return clusters.Weir(folder, 3, programs.resolve())


class Bench:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.program = go_load.build(HERE)

    def load(self, row: Row, name: str, *flags: str) -> contextlib.closing[go_load.GoLoad]:
        sizes = [f"--{key}={vars(self.options)[key]}" for key in ("seconds", "backlog", "rate")]
        words = [f"--name={name}", *flags, *sizes, *row.flags.split()]
        return contextlib.closing(go_load.GoLoad(self.program, words))

    def run_on_rabbitmq(self, row: Row, cluster: RabbitMq, name: str) -> list[Figures]:
        with self.load(row, name, "--amqp", f"--servers={cluster.bootstrap}") as load:
            cluster.await_replicas(name)
            # Erlang compiles its code when it loads it, so one round warms it up.
            return [load.round(cluster.pids()) for _ in range(1 + self.options.rounds)][1:]

    def run_on_brokers(self, row: Row, cluster: clusters.Cluster, name: str) -> list[Figures]:
        cluster.coordinator(clusters.Coordinator.GROUP, name)
        cluster.create(name, PARTITIONS, 3, row.flushes)
        with self.load(row, name, f"--servers={cluster.kafka_bootstrap}") as load:

            def one_round() -> Figures:
                if not row.kills:
                    return load.round(cluster.pids())
                return load.round_with_kill(cluster, lambda: cluster.kill_leader(name, False))

            if row.warm_up_share and isinstance(cluster, clusters.Kafka):
                key = "a second" if row.shown == RATE else go_load.BROKER_CPU
                return go_load.warm_rounds(
                    row.name, one_round, row.warm_up_share, self.options, key
                )
            return [one_round() for _ in range(self.options.rounds)]

    def run(self, row: Row, cluster: clusters.Cluster | RabbitMq) -> list[Figures]:
        # Of the topic or queue, and of the group.
        name = uuid.uuid4().hex
        if isinstance(cluster, RabbitMq):
            return self.run_on_rabbitmq(row, cluster, name) if row.flushes else []
        taken = self.run_on_brokers(row, cluster, name)
        cluster.delete(name)
        return taken

    def run_all(self, system: str, rows: list[Row]) -> dict[Row, list[Figures]]:
        taken = {}
        with tempfile.TemporaryDirectory(prefix="weir-queues-") as folder:
            cluster = start(system, pathlib.Path(folder), self.options.bin)
            try:
                for row in rows:
                    # Dirty pages are not written back at the next row's cost.
                    os.sync()
                    taken[row] = self.run(row, cluster)
                    cells = (f"{key} {spread(taken[row], key)}" for key in row.shown)
                    if taken[row]:
                        print(f"{TITLES[system]}, {row.name}:", ", ".join(cells), file=sys.stderr)
            finally:
                cluster.stop()
        return taken


def median(rounds: list[Figures], key: str) -> float:
    return statistics.median(each[key] for each in rounds)


def spread(rounds: list[Figures], key: str) -> str:
    values = [each[key] for each in rounds]
    return f"{median(rounds, key):.4g} [{min(values):.4g}..{max(values):.4g}]" if values else ""


def ratio(ours: list[Figures], theirs: list[Figures], key: str) -> str:
    if not ours or not theirs or not median(theirs, key):
        return ""
    return f"{median(ours, key) / median(theirs, key):.3f}"


def print_table(rows: list[Row], taken: dict[str, dict[Row, list[Figures]]]) -> None:
    print("| what | |", " | ".join(TITLES.values()), "| to Kafka | to RabbitMQ |")
    print("|---|---|--:|--:|--:|--:|--:|")
    for row in rows:
        weir, *peers = (taken.get(system, {}).get(row, []) for system in TITLES)
        for key in row.shown:
            cells = [spread(each, key) for each in (weir, *peers)]
            cells += [ratio(weir, each, key) for each in peers]
            print(f"| {row.name} | {key} | {' | '.join(cells)} |")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    go_load.add_options(parser)
    parser.add_argument("--backlog", type=int, default=1_000_000, help="its records in a round")
    parser.add_argument("--rate", type=int, default=1000, help="records a second, for latencies")
    parser.add_argument("--rows", type=pattern, default="")
    parser.add_argument("--only", default=",".join(TITLES), help="some of %(default)s")
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    systems = options.only.split(",")
    if not set(systems) <= TITLES.keys():
        parser.error(f"--only takes some of {','.join(TITLES)}")
    rows = [row for row in ROWS if options.rows.search(row.name)]
    if not rows:
        parser.error("--rows finds none of:\n  " + "\n  ".join(row.name for row in ROWS))
    if not any(row.flushes for row in rows):
        systems = [system for system in systems if system != "rabbitmq"]
    bench = Bench(options)
    print_table(rows, {system: bench.run_all(system, rows) for system in systems})


if __name__ == "__main__":
    main()
