# SPDX-License-Identifier: Apache-2.0
"""Samples what processes and the bucket use, and finds what has kept growing."""

import contextlib
import re
import threading
from collections import Counter, defaultdict
from pathlib import Path
from statistics import median

from tests.s3.store import Store

INTERVAL_S = 10
SAMPLES_PER_MINUTE = 60 // INTERVAL_S
JUMP_KIB = 8192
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
        memory = self._samples[name, "memory KiB"]
        memory.append(int(status["RssAnon"]))
        if len(memory) > 1 and memory[-1] - memory[-2] > JUMP_KIB:
            # The pool of buffers for direct I/O shows as AnonHugePages.
            print(f"{name} has jumped from {memory[-2]} KiB:")
            print((folder / "smaps_rollup").read_text(), flush=True)
        self._samples[name, "descriptors"].append(len(list((folder / "fd").iterdir())))
        threads = self._samples[name, "threads"]
        if len(threads) % (10 * SAMPLES_PER_MINUTE) == 0:
            print(f"{name}'s threads: {_threads_by_name(folder)}", flush=True)
        threads.append(int(status["Threads"]))

    def report(self) -> list[str]:
        """Prints the medians of each quarter and of the last minute, and returns what has grown."""
        growing = []
        for (name, measure), samples in self._samples.items():
            medians = map(median, (*_quarters(samples), samples[-SAMPLES_PER_MINUTE:]))
            print(f"{name:22}{measure:12}" + "".join(f"{each:10.0f}" for each in medians))
            if not is_level(measure, samples):
                growing.append(f"{name}'s {measure}")
        return growing


def is_level(measure: str, samples: list[int]) -> bool:
    """The first quarter does not count, because caches fill in it."""
    quarters = _quarters(samples)
    _, second, third, fourth = map(median, quarters)
    fraction, amount = ALLOWED[measure]
    allowed = second * fraction + amount
    has_grown = fourth - second > allowed
    grows_steadily = min(third - second, fourth - third) > allowed / 4
    middle = quarters[1] + quarters[2]
    peak = max(
        median(middle[i : i + SAMPLES_PER_MINUTE])
        for i in range(max(1, len(middle) - SAMPLES_PER_MINUTE))
    )
    ends_above_peak = median(samples[-SAMPLES_PER_MINUTE:]) - peak > allowed
    return not (has_grown or grows_steadily or ends_above_peak)


def _threads_by_name(folder: Path) -> dict[str, int]:
    names = []
    for thread in (folder / "task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            names.append((thread / "comm").read_text().strip())
    return dict(Counter(sorted(names)))


def _quarters(samples: list[int]) -> list[list[int]]:
    return [samples[len(samples) * i // 4 : len(samples) * (i + 1) // 4] for i in range(4)]
