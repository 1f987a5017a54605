# SPDX-License-Identifier: Apache-2.0
"""Samples what processes and the bucket use, and finds what has kept growing."""

import re
import threading
from collections import defaultdict
from pathlib import Path
from statistics import median

from tests.s3.store import Store

INTERVAL_S = 10
# By measure, the growth that still counts as level: a fraction, plus an amount.
ALLOWED = {
    "memory KiB": (0.1, 2048),
    "descriptors": (0.05, 4),
    "threads": (0, 1),
    "KiB": (0.2, 0),
    "objects": (0.2, 0),
}


class Usage:
    def __init__(self, pids: dict[str, int], store: Store) -> None:
        self._pids = pids
        self._store = store
        self._samples: dict[tuple[str, str], list[int]] = defaultdict(list)

    def watch(self, stopping: threading.Event) -> None:
        while not stopping.wait(INTERVAL_S):
            for name, pid in self._pids.items():
                self._sample_process(name, Path(f"/proc/{pid}"))
            sizes = self._store.objects()
            self._samples["bucket", "KiB"].append(sum(sizes.values()) >> 10)
            self._samples["bucket", "objects"].append(len(sizes))

    def _sample_process(self, name: str, folder: Path) -> None:
        status = dict(re.findall(r"(\w+):\s+(\d+)", (folder / "status").read_text()))
        self._samples[name, "memory KiB"].append(int(status["RssAnon"]))
        self._samples[name, "descriptors"].append(len(list((folder / "fd").iterdir())))
        self._samples[name, "threads"].append(int(status["Threads"]))

    def report(self) -> list[str]:
        """Prints each quarter's medians, and returns what grew from the second to the last."""
        growing = []
        for (name, measure), samples in self._samples.items():
            size = len(samples) // 4
            quarters = [median(samples[i * size : (i + 1) * size]) for i in range(4)]
            print(f"{name:22}{measure:12}" + "".join(f"{each:10.0f}" for each in quarters))
            fraction, amount = ALLOWED[measure]
            if quarters[3] > quarters[1] * (1 + fraction) + amount:
                growing.append(f"{name}'s {measure}")
        return growing
