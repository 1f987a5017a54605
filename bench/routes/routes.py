#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""How fast a route copies records, beside how fast the same cluster takes them from a producer.
bench/README.md describes the columns.

Needs Python 3 and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage //bench/lean

  bench/routes/routes.py                     100 and 1,000 rules, on three nodes
  bench/routes/routes.py --record-bytes 256  smaller records
"""

import argparse
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
import uuid

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "records"))
sys.dont_write_bytecode = True

import clusters

TARGETS = 10
PLAIN, BACKLOG, LIVE = "plain MB/s", "backlog MB/s", "live MB/s"
COST = "CPU µs a routed record"


class Bench:
    def __init__(self, cluster: clusters.Weir, options: argparse.Namespace) -> None:
        self.cluster = cluster
        self.options = options

    def create_topic(self, partitions: int) -> str:
        topic = uuid.uuid4().hex
        self.cluster.create(topic, partitions, self.cluster.nodes, flushes=not self.options.cache)
        return topic

    def produce(self, topic: str) -> dict[str, float]:
        line = [
            str(self.cluster.bin / "bench" / "lean" / "lean"),
            f"--bootstrap={self.cluster.kafka_bootstrap}",
            f"--topic={topic}",
            f"--bytes={self.options.megabytes * 1_000_000}",
            f"--record_bytes={self.options.record_bytes}",
            "--typed_events",
        ]
        figures: dict[str, float] = json.loads(subprocess.check_output(line))
        return figures

    def create_route(self, source: str, targets: list[str], rules: int) -> None:
        """The events have the types 0 to 99, so each matches one of the first hundred rules."""
        path = self.cluster.dir / "rules.json"
        listed = [
            {"target": targets[i % len(targets)], "pattern": {"value": {"type": [f"type-{i}"]}}}
            for i in range(rules)
        ]
        path.write_text(json.dumps(listed))
        self.cluster.ask(
            "route", "create", source, "--source", source, "--rules-file", path, "--from-beginning"
        )

    def await_matched(self, route: str, records: float) -> None:
        def has_matched() -> bool:
            described = json.loads(self.cluster.ask("route", "describe", route, "--format", "json"))
            return bool(described["matched"] == records)

        clusters.wait_for(f"routing {records:.0f} records", 600, has_matched)

    def run_round(self, rules: int) -> dict[str, float]:
        source = self.create_topic(clusters.usual_partitions(self.cluster.nodes))
        targets = [self.create_topic(1) for _ in range(TARGETS)]
        pids = self.cluster.pids()
        os.sync()
        plain = self.produce(source)
        megabytes = plain["records"] * self.options.record_bytes / 1e6

        os.sync()
        start, cpu = time.monotonic(), clusters.cpu_seconds(pids)
        self.create_route(source, targets, rules)
        self.await_matched(source, plain["records"])
        figures = {
            PLAIN: plain["mb_per_s"],
            BACKLOG: megabytes / (time.monotonic() - start),
            COST: (clusters.cpu_seconds(pids) - cpu) * 1e6 / plain["records"],
        }

        os.sync()
        start = time.monotonic()
        self.await_matched(source, plain["records"] + self.produce(source)["records"])
        figures[LIVE] = megabytes / (time.monotonic() - start)

        self.cluster.ask("route", "delete", source, "--yes")
        for topic in (source, *targets):
            self.cluster.delete(topic)
        return figures

    def print_row(self, rules: int) -> None:
        rounds = [self.run_round(rules) for _ in range(self.options.rounds)]
        plain, backlog, live, cost = (
            statistics.median(each[key] for each in rounds) for key in (PLAIN, BACKLOG, LIVE, COST)
        )
        cells = [f"{value:.0f}" for value in (rules, plain, backlog, live)]
        cells += [f"{value:.2f}" for value in (backlog / plain, live / plain, cost)]
        print(f"| {' | '.join(cells)} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--rules", type=int, nargs="+", default=[100, 1000], help="100 to 1,000")
    parser.add_argument("--nodes", type=int, choices=[1, 3], default=3)
    parser.add_argument("--record-bytes", type=int, default=1024, help="256 or more")
    parser.add_argument("--megabytes", type=int, default=500, help="produced twice in a round")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--cache", action="store_true", help="topics do not flush")
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    if not all(100 <= rules <= 1000 for rules in options.rules):
        parser.error("--rules takes numbers from 100 to 1000")
    with tempfile.TemporaryDirectory(prefix="weir-routes-") as folder:
        cluster = clusters.Weir(pathlib.Path(folder), options.nodes, options.bin.resolve())
        try:
            bench = Bench(cluster, options)
            # Creates the topic of the checkpoints, and warms the nodes' memory.
            bench.run_round(options.rules[0])
            print(
                f"| rules | {PLAIN} | {BACKLOG} | {LIVE} | backlog to plain | live to plain | {COST} |"
            )
            print("|--:" * 7 + "|")
            for rules in options.rules:
                bench.print_row(rules)
        finally:
            cluster.stop()


if __name__ == "__main__":
    main()
