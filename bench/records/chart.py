#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Draws the everyday rows of a run. `chart.py FILE > chart.svg` draws those of a --json file."""

import html
import pathlib
import sys
import textwrap
from collections.abc import Iterator

import report
from everyday import CPU_PER_RECORD, P50, P99

PEERS = {"weir": "Weir", "kafka": "Kafka 4.4.0", "floor": "Floor: a plain program"}
PANELS = {P50: "Median latency, ms", P99: "p99 latency, ms", CPU_PER_RECORD: "CPU for a record, µs"}
MARGIN, LABEL_WIDTH, PANEL_WIDTH, LONGEST_BAR = 16, 200, 230, 165
TOP, ROW_HEIGHT, BAR_PITCH, LEGEND_PITCH = 68, 66, 17, 115
WIDTH = 2 * MARGIN + LABEL_WIDTH + len(PANELS) * PANEL_WIDTH
# The chart has its own background, so it is readable on a page whose theme is not the system's.
STYLE = """
text { font: 13px system-ui, sans-serif; fill: #1f2328 }
.title { font-weight: 600 } .note { fill: #59636e; font-size: 12px }
.page { fill: #ffffff } line { stroke: #d1d9e0 }
.weir { fill: #0969da } .kafka { fill: #d4760a } .floor { fill: #afb8c1 }
@media (prefers-color-scheme: dark) {
  text { fill: #f0f6fc } .note { fill: #9198a1 }
  .page { fill: #0d1117 } line { stroke: #3d444d }
  .weir { fill: #4493f8 } .kafka { fill: #e3a04b } .floor { fill: #656c76 }
}
"""


def _text(x: float, y: float, words: str, style: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" class="{style}">{html.escape(words)}</text>'


def _bar(x: float, y: float, width: float, peer: str) -> str:
    return f'<rect x="{x:.0f}" y="{y:.0f}" width="{width:.1f}" height="13" rx="2" class="{peer}"/>'


def _panel_x(index: int) -> int:
    return MARGIN + LABEL_WIDTH + index * PANEL_WIDTH


def _heading() -> Iterator[str]:
    for index, (peer, name) in enumerate(PEERS.items()):
        x = MARGIN + index * LEGEND_PITCH
        yield _bar(x, MARGIN, 13, peer)
        yield _text(x + 19, MARGIN + 11, name)
    for index, title in enumerate(PANELS.values()):
        yield _text(_panel_x(index), TOP - 10, title, "title")


def _bars(result: report.Result, figure: str, x: int, top: int) -> Iterator[str]:
    values = {peer: value for peer in PEERS if (value := result.median(peer, figure))}
    for index, (peer, value) in enumerate(values.items()):
        y = top + 9 + index * BAR_PITCH
        width = LONGEST_BAR * value / max(values.values())
        yield _bar(x, y, width, peer)
        yield _text(x + width + 6, y + 11, report.number(value))


def _row(result: report.Result, top: int) -> Iterator[str]:
    name = result.row.removeprefix("everyday: ")
    yield f'<line x1="{MARGIN}" y1="{top}" x2="{WIDTH - MARGIN}" y2="{top}"/>'
    for index, words in enumerate(textwrap.wrap(name[0].upper() + name[1:], 26)):
        yield _text(MARGIN, top + 20 + index * BAR_PITCH, words)
    for index, figure in enumerate(PANELS):
        yield from _bars(result, figure, _panel_x(index), top)


def draw(results: list[report.Result]) -> str:
    drawn = [each for each in results if CPU_PER_RECORD in each.figures()]
    bottom = TOP + len(drawn) * ROW_HEIGHT
    height = bottom + 2 * MARGIN
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}">',
        "<title>Latency and CPU use of Weir, Kafka and the floor</title>",
        f"<style>{STYLE}</style>",
        f'<rect width="{WIDTH}" height="{height}" rx="6" class="page"/>',
        *_heading(),
    ]
    for index, result in enumerate(drawn):
        parts += _row(result, TOP + index * ROW_HEIGHT)
    note = "Lower is better. Each group of bars has its own scale."
    parts.append(_text(MARGIN, bottom + MARGIN, note, "note"))
    return "\n".join([*parts, "</svg>\n"])


def main() -> None:
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    print(draw(report.load(pathlib.Path(sys.argv[1]))), end="")


if __name__ == "__main__":
    main()
