# SPDX-License-Identifier: Apache-2.0
"""A load that is a Go program. It prints a line when its clients are ready, and then the figures of
a round, as JSON, for each line of its input. Its clients stay connected between rounds."""

import argparse
import json
import pathlib
import select
import subprocess
import sys
import time
from collections.abc import Callable, Sequence

import clusters
from rounds import Figures
from turns import STEADY_ROUNDS, first_steady_round

BROKER_CPU = "brokers' CPU-µs for each"


def build(folder: pathlib.Path) -> pathlib.Path:
    program = pathlib.Path.home() / ".cache" / "weir-bench" / folder.name
    subprocess.run(["go", "build", "-buildvcs=false", "-o", program], cwd=folder, check=True)
    return program


class GoLoad:
    def __init__(self, program: pathlib.Path, flags: Sequence[str]) -> None:
        self.process = subprocess.Popen(
            [program, *flags], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        self._read_line()

    def _read_line(self) -> str:
        assert self.process.stdout
        if line := self.process.stdout.readline():
            return str(line)
        raise SystemExit(f"{self.process.args!r} has failed")

    def round(self, broker_pids: list[int]) -> Figures:
        cpu = clusters.cpu_seconds(broker_pids)
        print(file=self.process.stdin, flush=True)
        got: Figures = json.loads(self._read_line())
        return {**got, BROKER_CPU: (clusters.cpu_seconds(broker_pids) - cpu) / got["count"] * 1e6}

    def round_with_kill(self, cluster: clusters.Cluster, kill: Callable[[], None]) -> Figures:
        """The cluster is healthy again afterwards."""
        print(file=self.process.stdin, flush=True)
        kill()
        assert self.process.stdout
        if select.select([self.process.stdout], [], [], 0)[0]:
            raise SystemExit("the round was over before the node was killed")
        got: Figures = json.loads(self._read_line())
        cluster.restart_killed()
        cluster.healthy()
        return got

    def close(self) -> None:
        self.process.communicate()


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument(
        "--warm-up",
        type=float,
        default=45,
        metavar="SECONDS",
        help="of a row's load before Kafka's rounds begin",
    )
    parser.add_argument(
        "--extra-rounds",
        type=int,
        default=4,
        help="the most rounds that are discarded while Kafka is not steady",
    )


def warm_rounds(
    name: str,
    one_round: Callable[[], Figures],
    warm_up_share: float,
    options: argparse.Namespace,
    key: str = "a second",
) -> list[Figures]:
    """Kafka's rounds, from the first three in a row that agree in `key`."""
    warm_at = time.monotonic() + options.warm_up * warm_up_share
    while time.monotonic() < warm_at:
        one_round()
    taken: list[Figures] = []
    first = None
    while first is None and len(taken) < options.extra_rounds + STEADY_ROUNDS:
        taken.append(one_round())
        first = first_steady_round([each[key] for each in taken])
    if first is None:
        first = options.extra_rounds
        values = (round(each[key]) for each in taken)
        print(f"{name}: no three of Kafka's rounds agree:", *values, file=sys.stderr)
    return taken[first:] + [one_round() for _ in range(options.rounds - STEADY_ROUNDS)]
