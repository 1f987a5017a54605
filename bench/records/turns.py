# SPDX-License-Identifier: Apache-2.0
"""Runs a row on each cluster in turn, warms Kafka up, and decides which rounds count."""

import argparse
import contextlib
import math
import os
import pathlib
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence

import floor
from report import Result
from rounds import Figures, Rounds
from rows import Row

STEADY_ROUNDS = 3
STEADY_TOLERANCE = 0.1


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--rounds", type=int, default=3, help="counted rounds of each row")
    parser.add_argument("--seconds", type=float, default=3, help="the length of a round")
    parser.add_argument(
        "--warm-up",
        type=float,
        default=20,
        metavar="SECONDS",
        help="of small requests before a Kafka cluster's first row, for each of its brokers",
    )
    parser.add_argument(
        "--extra-rounds",
        type=int,
        default=2,
        help="the most rounds of a row that are discarded while Kafka is not steady",
    )


def first_steady_round(values: list[float]) -> int | None:
    """The first of three rounds in a row that agree."""
    for first in range(len(values) - STEADY_ROUNDS + 1):
        window = values[first : first + STEADY_ROUNDS]
        if max(window) <= min(window) * (1 + STEADY_TOLERANCE):
            return first
    return None


@contextlib.contextmanager
def _thawed(on: Rounds) -> Iterator[None]:
    """A cluster is suspended between its turns, because even an idle one uses the CPU."""
    on.real_cluster.thaw()
    try:
        if not on.is_weir:
            # Kafka looks healthy until it notices that its sessions have expired.
            time.sleep(0.5)
        on.real_cluster.healthy()
        yield
    finally:
        on.real_cluster.freeze()
        # Dirty pages are not written back at the next cluster's cost.
        os.sync()


class Turns:
    """One row with one client."""

    def __init__(self, row: Row, client: str, options: argparse.Namespace) -> None:
        self.row = row
        self.options = options
        self.result = Result(row.name, client, row.aims_for(client))

    def take(self, peer: str, on: Rounds) -> None:
        on.client = self.result.client
        with self._recording_failure(peer), _thawed(on):
            self._warm_up(on)
            taken, discarded = self._take_rounds(peer, on)
            self.result.warm_up_rounds[peer] = taken[:discarded]
            self.result.rounds[peer] = taken[discarded:]

    def measure_floor(
        self,
        flags: Sequence[str] = (),
        rounds_on: Callable[[floor.Floor, argparse.Namespace], Rounds] = Rounds,
    ) -> None:
        for variant in self.row.floors:
            with (
                self._recording_failure("floor"),
                tempfile.TemporaryDirectory(prefix="weir-floor-") as folder,
            ):
                program = floor.Floor(
                    pathlib.Path(folder), self.options.bin, self.row.nodes, variant, flags
                )
                try:
                    on = rounds_on(program, self.options)
                    on.client = self.result.client
                    self.result.floors.append((variant, self._floor_figures(on)))
                finally:
                    program.stop()
            os.sync()

    def _floor_figures(self, on: Rounds) -> Figures:
        count = 1 if self.row.is_run_once else self.options.rounds
        taken = [self.row.one_round(on) for _ in range(count)]
        return {name: statistics.median(each[name] for each in taken) for name in taken[0]}

    @contextlib.contextmanager
    def _recording_failure(self, peer: str) -> Iterator[None]:
        """A failure is part of the report, and does not cost the other rows."""
        try:
            yield
        except (SystemExit, OSError) as failure:
            print(f"{self.row.name}, {peer}: {failure}", file=sys.stderr)
            self.result.failures.append(f"{peer}: {' '.join(str(failure).split())[:400]}")

    def _warm_up(self, on: Rounds) -> None:
        if on.is_warm or self.row.steady_figure is None:
            return
        on.is_warm = True
        if on.is_weir:
            on.grow_journals()
        if self.options.warm_up == 0:
            return
        if not on.is_weir:
            on.warm_up(self.options.warm_up * self.row.nodes)
        elif not self.row.is_run_once:
            # The first use of a page of memory is slow in a virtual machine.
            self.row.one_round(on)

    def _one_round(self, peer: str, on: Rounds) -> Figures:
        """A round that fails is reported, and repeated once."""
        with self._recording_failure(peer):
            return self.row.one_round(on)
        on.real_cluster.healthy()
        return self.row.one_round(on)

    def _take_rounds(self, peer: str, on: Rounds) -> tuple[list[Figures], int]:
        """All rounds, and how many of the first do not count."""
        count = 1 if self.row.is_run_once else self.options.rounds
        if self.row.is_slow_for_kafka and not on.is_weir:
            count = math.ceil(count / 3)
        taken = [self._one_round(peer, on) for _ in range(count)]
        figure = self.row.steady_figure
        if on.is_weir or figure is None or self.row.is_run_once:
            return taken, 0
        while True:
            candidates = taken[: self.options.extra_rounds + STEADY_ROUNDS]
            steady = first_steady_round([each[figure] for each in candidates])
            discarded = self.options.extra_rounds if steady is None else steady
            if len(taken) >= discarded + count:
                self.result.is_steady = steady is not None
                return taken, discarded
            taken.append(self._one_round(peer, on))
