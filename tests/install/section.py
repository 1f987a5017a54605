#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Prints the commands below headings of a page, as a script: section.py PAGE HEADING..."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.docs.page import Page
from tests.stage.stage import ROOT


def script_of(page: str, heading: str) -> str:
    text = (ROOT / page).read_text().partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    steps = Page(text, script="tests/install/try.sh").steps
    if not steps:
        raise SystemExit(f"{page} has no commands below '## {heading}'")
    return "".join(f"{{\n{step.command}\n}} || exit\n" for step in steps)


if __name__ == "__main__":
    print("".join(script_of(sys.argv[1], heading) for heading in sys.argv[2:]))
