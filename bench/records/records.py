#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Records in and out of Weir, of a warm Kafka and of the floor, in turns, as one table.

Needs Python 3, kcat, Java 25, Maven and its registry (for Kafka), and an optimised build:
  bazel build --config=opt //cli:weir //controller //storage //bench/records:load \\
    //bench/lean //bench/floor

  bench/records/records.py --json run.json --chart run.svg     the published run
  bench/records/records.py --rows latency      those whose name has this in it (a regex)
  bench/records/records.py --rows .            all rows, also those that the published run omits
  bench/records/records.py --only weir         without Kafka
  bench/records/records.py --client weir       Weir's rows by its own client, over gRPC
  bench/records/records.py --beside OTHER-BIN  another build of Weir in Kafka's place
  bench/records/records.py --soak-flush 1800   list the pauses of a long load in flush
"""

import argparse
import contextlib
import itertools
import pathlib
import re
import resource
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator

import chart
import clusters
import report
import soak
import turns
from rounds import Rounds
from rows import ROWS, SOAK, Row


def clients_of(row: Row, choice: str) -> list[str]:
    if row.fixed_client:
        return [row.fixed_client]
    if choice == "weir":
        return [] if row.needs_kafka_client else ["weir"]
    possible = ["lean", "kafka"] if row.has_lean_client else ["kafka"]
    return [client for client in possible if choice in (client, "both")]


class Bench:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.results: list[report.Result] = []
        self.start = time.monotonic()

    def peers_of(self, row: Row) -> list[str]:
        possible = ["weir"] if row.is_weir_only else ["weir", "kafka"]
        return [peer for peer in possible if self.options.only in (None, peer)]

    @contextlib.contextmanager
    def frozen(self, peer: str, nodes: int) -> Iterator[Rounds]:
        """A cluster stands still but for its turns: even idle, it takes a part of the machine."""
        build = self.options.bin if peer == "weir" else self.options.beside
        with tempfile.TemporaryDirectory(prefix="weir-records-") as name:
            folder = pathlib.Path(name)
            cluster = (clusters.Weir(folder, nodes, build.resolve()) if build
                       else clusters.Kafka(folder, nodes, clusters.jars(), clusters.KAFKA_TUNING))
            cluster.freeze()
            try:
                yield Rounds(cluster, self.options)
            finally:
                cluster.thaw()
                cluster.stop()

    def run_row(self, row: Row, standing: dict[str, Rounds]) -> None:
        for client in clients_of(row, self.options.client):
            taken = turns.Turns(row, client, self.options)
            for peer in self.peers_of(row):
                taken.take(peer, standing[peer])
            if not self.options.no_floor:
                taken.measure_floor()
            if self.options.beside:
                taken.result.aims = ()
            self.publish(taken.result)

    def publish(self, result: report.Result) -> None:
        self.results.append(result)
        for line in report.lines(result):
            print(line, flush=True)
        print(f"{time.monotonic() - self.start:4.0f} s: {result.row}", file=sys.stderr)
        if self.options.json:
            report.save(self.options.json, vars(self.options), self.results)
        if self.options.chart:
            self.options.chart.write_text(chart.draw(self.results))

    def run(self, rows: list[Row]) -> None:
        print(report.header("The other build") if self.options.beside else report.header())
        for (nodes, _), group in itertools.groupby(
                rows, lambda row: (row.nodes, row.needs_fresh_clusters and row.name)):
            together = list(group)
            peers = dict.fromkeys(peer for row in together for peer in self.peers_of(row))
            with contextlib.ExitStack() as stack:
                standing = {peer: stack.enter_context(self.frozen(peer, nodes)) for peer in peers}
                for row in together:
                    self.run_row(row, standing)
        for note in report.notes(self.results):
            print(note)


def show(name: str, key: str, by_peer: dict[str, list[float]]) -> None:
    middle = {peer: statistics.median(values) for peer, values in by_peer.items()}
    spread = {peer: f"{middle[peer]:.4g} [{min(values):.4g}..{max(values):.4g}]"
              for peer, values in by_peer.items()}
    ratio = ""
    if len(middle) == 2 and middle["kafka"]:
        ratio = f"{middle['weir'] / middle['kafka']:.3f}"
    print(f"| {name} | {key} | {spread.get('weir', '')} | {spread.get('kafka', '')} | {ratio} |",
          flush=True)


def pattern(text: str) -> re.Pattern[str]:
    try:
        return re.compile(text)
    except re.error as wrong:
        raise argparse.ArgumentTypeError(f"{text} is no regular expression: {wrong}") from wrong


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    turns.add_options(parser)
    parser.add_argument("--rows", type=pattern,
                        help="the rows whose name this regular expression finds; by default "
                        "those of the published run")
    parser.add_argument("--only", choices=["weir", "kafka"])
    parser.add_argument("--client", choices=["both", "lean", "kafka", "weir"], default="both",
                        help="kafka: librdkafka; both: the lean client too; weir: Weir's own "
                        "client for Weir, and librdkafka for Kafka")
    parser.add_argument("--connections", type=int, default=2,
                        help="of the lean producer to each leader; Kafka works on one request of "
                        "a connection at a time")
    parser.add_argument("--no-floor", action="store_true")
    parser.add_argument("--json", type=pathlib.Path, metavar="FILE",
                        help="write every round's figures here, after each row")
    parser.add_argument("--chart", type=pathlib.Path, metavar="FILE", help="write an SVG here")
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    parser.add_argument("--beside", type=pathlib.Path,
                        help="the bazel-bin of another build of Weir, to run in Kafka's place")
    parser.add_argument("--linger-ms", type=float, default=0,
                        help="with a pace: how long a batch waits for company at most; the clients' "
                        "own 5 would be most of what is measured")
    parser.add_argument("--soak", type=float, default=0, help="instead: one load for so many seconds")
    parser.add_argument("--soak-flush", type=float, default=0, metavar="SECONDS",
                        help="instead: saturate three Weir nodes in flush, and list the pauses")
    options = parser.parse_args()
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    if options.soak_flush:
        soak.run(options)
        return
    bench = Bench(options)
    named = [row for row in ROWS
             if (options.rows.search(row.name) if options.rows else row.is_default)]
    rows = [row for row in ([SOAK] if options.soak else named)
            if clients_of(row, options.client) and bench.peers_of(row)]
    if not rows:
        parser.error("--rows, --client and --only leave none of:\n  "
                     + "\n  ".join(row.name for row in ROWS))
    bench.run(rows)
    if any(result.failures for result in bench.results):
        raise SystemExit("some rounds failed")


if __name__ == "__main__":
    main()
