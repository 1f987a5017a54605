#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""The console in Chromium, against real clusters: console_test.py [AREA[.Class[.test]]...]

An area is a file AREA_cases.py in this folder; without arguments all of them run.
"""

import signal
import sys
import time
import unittest
from pathlib import Path

FOLDER = Path(__file__).resolve().parent
sys.path.insert(0, str(FOLDER.parents[1]))

from tests.console.case import SHARED


class TimedResult(unittest.TextTestResult):
    def startTest(self, test: unittest.TestCase) -> None:
        self._started = time.monotonic()
        super().startTest(test)

    def stopTest(self, test: unittest.TestCase) -> None:
        super().stopTest(test)
        print(f"{time.monotonic() - self._started:5.1f} s  {test.id()}", flush=True)


def full_name(argument: str) -> str:
    area, dot, rest = argument.partition(".")
    return f"tests.console.{area.removesuffix('_cases')}_cases{dot}{rest}"


def main() -> int:
    # So that the clusters and the browser are stopped.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    areas = sys.argv[1:] or sorted(path.stem for path in FOLDER.glob("*_cases.py"))
    suite = unittest.defaultTestLoader.loadTestsFromNames(map(full_name, areas))
    with SHARED:
        result = unittest.TextTestRunner(resultclass=TimedResult, verbosity=0).run(suite)
    return 0 if result.wasSuccessful() and result.testsRun > 0 else 1


if __name__ == "__main__":
    sys.exit(main())
