#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Runs the examples of docs/reference/admin-api.md against a cluster of `weir dev`.

Needs `bazel build //tests/stage`, python3-venv, Go, and the registries of both languages.
"""

import argparse
import os
import shutil
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.docs.page import Page, PageError, Step
from tests.docs.walk import Walk
from tests.stage.stage import ROOT, Stage

PAGE = "docs/reference/admin-api.md"


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    if shutil.which("go") is None:
        sys.exit("go is not on the path; docs/examples/go.mod says which version is needed")
    page = Page((ROOT / PAGE).read_text(), script="tests/api/examples.py")
    with Stage() as stage:
        # pip and go keep the caller's settings and caches.
        callers = {
            name: value for name, value in os.environ.items() if not name.startswith("WEIR_")
        }
        stage.environment |= callers | {"PATH": f"{stage.folder}/bin:{os.environ['PATH']}"}
        try:
            Walk(stage).take([Step(0, "start_cluster"), *page.steps], patience_s=1800)
        except PageError as error:
            sys.exit(f"FAILED {PAGE}:{error}")
    print(f"{page.blocks_run} examples print what the page shows")


if __name__ == "__main__":
    main()
