#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of README.md and of docs/, or of the pages named, against real processes."""

import argparse
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.docs.page import Page, PageError
from tests.docs.walk import walk
from tests.stage.stage import ROOT

PROCEDURES = ("guides", "operations")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("pages", nargs="*", type=Path)
    paths = parser.parse_args().pages or [ROOT / "README.md", *sorted(ROOT.glob("docs/**/*.md"))]
    run = excused = failed = 0
    for path in paths:
        name = str(path).removeprefix(f"{ROOT}/")
        began = time.monotonic()
        try:
            page = Page(path.read_text(encoding="utf-8-sig"))
            walk(page, lives_on=path.parent.name in PROCEDURES)
        except (PageError, OSError) as error:
            print(f"FAILED {name}:{error}", flush=True)
            failed += 1
            continue
        if page.steps:
            print(f"ok {name}: {page.blocks_run} in {time.monotonic() - began:.1f} s", flush=True)
        for line, why in page.excused.items():
            print(f"not here {name}:{line}: {why}")
        run += page.blocks_run
        excused += len(page.excused)
    print(f"{run} blocks run, {excused} not here, {failed} pages failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
