#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The peak resident memory of three nodes with a tight --memory_mib and every feature in use.

Each row has a new cluster and a test bucket, which keeps its objects in this process's memory.
Floods of large requests (260 MB on top of the data) and stalled consumers fill the budgets.
The exit status is 1 if a node's VmHWM exceeds the limit, or if a feature did no work.

Needs python3-confluent-kafka.

  bench/memory/memory.py                                   256 and 512 MiB, with 100 and 1,000 MB
  bench/memory/memory.py --limits 256 --megabytes 1000     one row
  bench/memory/memory.py --without replay search           to find what causes a peak
"""

import argparse
import contextlib
import itertools
import os
import pathlib
import re
import signal
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

HERE = pathlib.Path(__file__).resolve().parent
sys.path[1:1] = [str(HERE.parent / "records"), str(HERE.parent.parent)]
sys.dont_write_bytecode = True

import clusters
from workloads import Workloads

from tests.s3.store import Store

OPTIONAL = ["following", "lagging", "replay", "queue", "search", "route", "flood", "stalled"]
OPTIONAL += ["schemas"]
SAMPLE_INTERVAL_S = 0.05
# Compaction looks for work every 15 s, so this covers a run over the last records.
SETTLE_S = 20
BACKGROUND_WITHIN_S = 90


def status_mib(pid: int, field: str) -> float:
    found = re.search(rf"{field}:\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())
    if not found:
        raise SystemExit(f"the node with pid {pid} has ended")
    return int(found[1]) / 1024


def sample_anonymous_mib(pids: list[int], stop: threading.Event) -> list[float]:
    """The kernel keeps a high-water mark only for all resident memory together."""
    peaks = [0.0] * len(pids)
    while not stop.wait(SAMPLE_INTERVAL_S):
        peaks = [max(peak, status_mib(pid, "RssAnon")) for peak, pid in zip(peaks, pids)]
    return peaks


def run_features(loads: Workloads, pool: ThreadPoolExecutor, without: list[str]) -> dict[str, int]:
    """Returns the work of each feature."""
    steps = {name: step for name, step in loads.steps().items() if name not in without}
    counters = {name: count for name, count in loads.counters().items() if name not in without}
    if "route" in counters:
        loads.create_route()
    readers = {name: pool.submit(loads.repeat, name, step) for name, step in steps.items()}
    producers = {name: each for name, each in loads.producers().items() if name not in without}
    writers = {name: pool.submit(produce) for name, produce in producers.items()}
    work = {name: writer.result() for name, writer in writers.items()}
    deadline = time.monotonic() + BACKGROUND_WITHIN_S
    time.sleep(SETTLE_S)
    while True:
        work |= {name: count() for name, count in counters.items()}
        has_all_worked = all(work.values()) and all(map(loads.progress.get, readers))
        has_failed = any(reader.done() for reader in readers.values())
        if has_all_worked or has_failed or time.monotonic() > deadline:
            break
        time.sleep(3)
    loads.stop.set()
    return work | {name: reader.result() for name, reader in readers.items()}


def measure(options: argparse.Namespace, limit_mib: int, megabytes: int) -> list[str]:
    """Prints a row, and returns what failed."""
    with contextlib.ExitStack() as held:
        folder = pathlib.Path(held.enter_context(tempfile.TemporaryDirectory(prefix="weir-mem-")))
        store = held.enter_context(Store("builtin", parent=folder))
        # Compaction in the bucket has no metric, and logs its runs only at this level.
        flags = [f"--memory_mib={limit_mib}", "--vmodule=remote_compactor=1", *store.flags()]
        weir = clusters.Weir(folder, 3, options.bin.resolve(), [*flags, *options.node_flag])
        held.callback(weir.stop)
        loads = Workloads(weir, store, megabytes)
        held.callback(loads.consumer.close)
        pids = [node["pid"] for node in loads.nodes]
        pool = held.enter_context(ThreadPoolExecutor(32))
        held.callback(loads.stop.set)
        start = time.monotonic()
        sampling = pool.submit(sample_anonymous_mib, pids, loads.stop)
        work = run_features(loads, pool, options.without)
        peaks = [status_mib(pid, "VmHWM") for pid in pids]
    cells = [", ".join(f"{mib:.0f}" for mib in each) for each in (peaks, sampling.result())]
    cells += [f"{time.monotonic() - start:.0f}", f"{os.getloadavg()[0]:.1f}"]
    print(f"| {limit_mib} | {megabytes} | {' | '.join(cells)} |", flush=True)
    print("Work:", ", ".join(f"{name} {done}" for name, done in work.items()), file=sys.stderr)
    failures = [f"{name} did no work" for name, done in work.items() if not done]
    if max(peaks) > limit_mib:
        failures.append(f"a node had {max(peaks):.0f} MiB resident")
    return [f"{limit_mib} MiB, {megabytes} MB: {each}" for each in failures]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--limits", type=int, nargs="+", default=[256, 512], help="in MiB")
    parser.add_argument("--megabytes", type=int, nargs="+", default=[100, 1000], help="to produce")
    parser.add_argument("--without", nargs="+", choices=OPTIONAL, default=[])
    parser.add_argument(
        "--node-flag", action="append", default=[], help="as --node-flag=--threads=4"
    )
    parser.add_argument("--bin", type=pathlib.Path, default=clusters.ROOT / "bazel-bin")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    print("| Limit: MiB | Data: MB | VmHWM: MiB | Peak RssAnon: MiB | Seconds | Load average |")
    print("|--:" * 6 + "|", flush=True)
    rows = itertools.product(options.limits, options.megabytes)
    if failures := [each for row in rows for each in measure(options, *row)]:
        raise SystemExit("\n".join(failures))


if __name__ == "__main__":
    main()
