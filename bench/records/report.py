#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The results of a run as a Markdown table. `report.py FILE` prints the table of a --json file."""

import dataclasses
import json
import pathlib
import statistics
import sys
from collections.abc import Iterator
from typing import Any

import floor
from rounds import SUSTAINED, THROUGHPUT, Figures

CLIENT_NAMES = {
    "lean": "lean client",
    "kafka": "librdkafka",
    "weir": "Weir's client",
    "java": "Java",
}


@dataclasses.dataclass(frozen=True)
class Aim:
    """A bound for Weir's figure, divided by Kafka's, by the floor's or by nothing."""

    figure: str
    at_least: float | None = None
    at_most: float | None = None
    relative_to: str | None = "kafka"

    def is_met_by(self, value: float) -> bool:
        return (self.at_least is None or value >= self.at_least) and (
            self.at_most is None or value <= self.at_most
        )

    def __str__(self) -> str:
        return f"≥ {self.at_least:g}" if self.at_most is None else f"≤ {self.at_most:g}"


@dataclasses.dataclass
class Result:
    """One row with one client."""

    row: str
    client: str
    aims: tuple[Aim, ...] = ()
    # By peer: "weir" or "kafka".
    rounds: dict[str, list[Figures]] = dataclasses.field(default_factory=dict)
    warm_up_rounds: dict[str, list[Figures]] = dataclasses.field(default_factory=dict)
    # False if Kafka ran out of extra rounds before three in a row agreed.
    is_steady: bool = True
    floors: list[tuple[floor.Variant, Figures]] = dataclasses.field(default_factory=list)
    failures: list[str] = dataclasses.field(default_factory=list)

    @staticmethod
    def from_json(fields: dict[str, Any]) -> "Result":
        result = Result(**fields)
        result.aims = tuple(Aim(**aim) for aim in fields["aims"])
        result.floors = [(floor.Variant(**variant), got) for variant, got in fields["floors"]]
        return result

    def figures(self) -> list[str]:
        return next((list(rounds[0]) for rounds in self.rounds.values() if rounds), [])

    def values(self, peer: str, figure: str) -> list[float]:
        return [each[figure] for each in self.rounds.get(peer, []) if figure in each]

    def median(self, peer: str, figure: str) -> float | None:
        if peer == "floor":
            return self.floor(figure)
        values = self.values(peer, figure)
        return statistics.median(values) if values else None

    def floor(self, figure: str) -> float | None:
        """The best of buffered and direct I/O. Rates are all from the variant with most MB/s."""
        runs = [got for _, got in self.floors]
        if not runs:
            return None
        if figure.endswith(THROUGHPUT):
            return max(runs, key=lambda got: got[THROUGHPUT])[figure]
        return (max if figure == SUSTAINED else min)(got[figure] for got in runs)

    def ratio(self, figure: str, relative_to: str | None) -> float | None:
        weir = self.median("weir", figure)
        divisor = self.median(relative_to, figure) if relative_to else 1
        return weir / divisor if weir is not None and divisor else None


def save(path: pathlib.Path, options: dict[str, object], results: list[Result]) -> None:
    run = {"options": options, "results": [dataclasses.asdict(result) for result in results]}
    path.write_text(json.dumps(run, indent=1, default=str) + "\n")


def load(path: pathlib.Path) -> list[Result]:
    return [Result.from_json(fields) for fields in json.loads(path.read_text())["results"]]


def number(value: float | None) -> str:
    if value is None:
        return ""
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.{3 if value >= 0.1 else 2}g}"


def _spread(values: list[float]) -> str:
    if len(values) < 2:
        return "".join(map(number, values))
    return f"{number(statistics.median(values))} [{number(min(values))}..{number(max(values))}]"


def _aim_cell(result: Result, aim: Aim) -> str:
    value = result.ratio(aim.figure, aim.relative_to)
    text = str(aim)
    if aim.relative_to == "floor":
        text += " × floor"
        text += f" (is {number(value)})" if value else ""
    elif aim.relative_to is None:
        text = f"Weir {text}"
    if value is None:
        return text
    return f"{text}: met" if aim.is_met_by(value) else f"**{text}: missed**"


def header(other: str = "Kafka 4.4.0") -> str:
    titles = f"| Workload | Figure | Weir | {other} | Ratio | Floor | Aim |"
    return titles + "\n|---|---|--:|--:|--:|--:|---|"


def lines(result: Result) -> Iterator[str]:
    title = f"{result.row} ({CLIENT_NAMES[result.client]})"
    mark = "" if result.is_steady else " †"
    for figure in result.figures():
        cells = [
            title,
            figure,
            _spread(result.values("weir", figure)),
            _spread(result.values("kafka", figure)) + mark,
            number(result.ratio(figure, "kafka")),
            number(result.floor(figure)),
            "; ".join(_aim_cell(result, aim) for aim in result.aims if aim.figure == figure),
        ]
        yield f"| {' | '.join(cells)} |"
        title = mark = ""


def notes(results: list[Result]) -> Iterator[str]:
    if not all(result.is_steady for result in results):
        yield "\n† No three rounds of Kafka in a row agreed within 10 %. Its last rounds count."
    for result in results:
        for failure in result.failures:
            yield f"\nA round of {result.row} ({CLIENT_NAMES[result.client]}) failed: {failure}"


def main() -> None:
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    results = load(pathlib.Path(sys.argv[1]))
    print(header(), *(line for each in results for line in lines(each)), *notes(results), sep="\n")


if __name__ == "__main__":
    main()
