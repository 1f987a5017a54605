#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""How soon each page of the console is usable, and what an open console costs the nodes.

It starts three controllers and three nodes on this machine, and needs a build:
bazel build --config=opt //tests/stage
"""

import argparse
import concurrent.futures
import dataclasses
import os
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.console.browser import Browser
from tests.console.cluster import DevCluster
from tests.stage.stage import eventually

NODES = (1, 2, 3)
RELOADS = 5
# The nodes cache the lists of topics and groups for up to this long.
CACHE_S = 15
ROW = "main tbody tr"
# Returns the milliseconds since the navigation began, once the page shows its data.
USABLE_AT = """
    const [selector, needsFigures] = arguments;
    const figures = [...document.querySelectorAll(".stat .value")];
    if (needsFigures && !figures.every((each) => /\\d/.test(each.textContent))) return false;
    const isLoading = document.querySelector(".loading, [role=alert]");
    return !isLoading && document.querySelector(selector) && performance.now();
"""


@dataclasses.dataclass(frozen=True)
class Page:
    name: str
    fragment: str
    # Matches an element that exists only when the data has arrived.
    selector: str = ROW
    # Its key figures are loaded by requests of their own.
    needs_figures: bool = False


# These poll lists that grow with the cluster, so their CPU cost is measured too.
LIST_PAGES = (
    Page("Overview", "overview", needs_figures=True),
    Page("Topics, largest first", "topics?sort=size_bytes+desc"),
    Page("Consumer groups", "groups"),
    Page("Consumers of a topic", "topics/topic-00000?tab=consumers", needs_figures=True),
)
OTHER_PAGES = (
    Page("Topics, searched", "topics?q=00"),
    Page("Records of a topic", "topics/topic-00000?tab=records"),
    Page("Partitions of a topic", "topics/topic-00000?tab=partitions"),
    Page("Settings of a topic", "topics/topic-00000?tab=settings"),
    Page("One group", "groups/group-00000"),
    Page("Transactions", "transactions", "main .empty"),
    Page("Nodes", "nodes"),
    Page("One node", "nodes/1"),
    Page("Quorum", "quorum"),
    Page("Security", "security", "main .empty"),
)


def in_parallel(action: Callable[[int], None], count: int) -> None:
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        list(pool.map(action, range(count)))


def populate(cluster: DevCluster, topics: int, groups: int) -> None:
    """Topics of one partition and three replicas, and groups with an offset in one topic each."""

    def create_topic(index: int) -> None:
        request = {"topic": f"topic-{index:05}", "partition_count": 1, "replication_factor": 3}
        cluster.api("Topics/CreateTopic", request, node=NODES[index % len(NODES)])

    def create_group(index: int) -> None:
        topic = f"topic-{index % topics:05}"
        request = {"name": f"groups/group-{index:05}", "topics": [topic], "offset": "0"}
        node = NODES[index % len(NODES)]
        eventually(lambda: cluster.api("Groups/SeekGroup", request, node=node))

    # The harness lowers it from this default.
    cluster.sh("weir config set offsets.topic.num.partitions=50")
    in_parallel(create_topic, topics)
    cluster.await_health()
    cluster.sh("seq 1000 | weir produce topic-00000")
    in_parallel(create_group, groups)
    cluster.await_health()


def cpu_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def cpu_percent(cluster: DevCluster, seconds: float) -> list[float]:
    """Of one core, for each node, during the next `seconds`."""
    pids = [int(cluster.processes[f"node-{node}"]["pid"]) for node in NODES]
    before = [cpu_seconds(pid) for pid in pids]
    time.sleep(seconds)
    return [
        100 * (cpu_seconds(pid) - used) / seconds for pid, used in zip(pids, before, strict=True)
    ]


def load_ms(browser: Browser, cluster: DevCluster, page: Page) -> float:
    """Includes loading the bundle, and up to 50 ms between two looks at the page."""
    browser.open(f"{cluster.page_url()}#/{page.fragment}")
    arguments = (page.selector, page.needs_figures)
    return float(browser.until(lambda: browser.script(USABLE_AT, *arguments), page.name))


def print_load_times(browser: Browser, cluster: DevCluster, page: Page) -> None:
    first = load_ms(browser, cluster, page)
    later = [load_ms(browser, cluster, page) for _ in range(RELOADS)]
    print(f"{page.name:24}{first:8.0f}{statistics.median(later):8.0f}{max(later):8.0f}", flush=True)


def measure(browser: Browser, cluster: DevCluster, seconds: float) -> None:
    # Chromium's own start is no part of any page.
    load_ms(browser, cluster, Page("Quorum", "quorum"))
    print(f"\n{'USABLE AFTER, MS':24}{'FIRST':>8}{'MEDIAN':>8}{'WORST':>8}")
    cpu_rows = []
    for page in LIST_PAGES:
        browser.reset()
        # Meanwhile the caches expire, so the first load has to fill them.
        closed = cpu_percent(cluster, seconds)
        print_load_times(browser, cluster, page)
        opened = cpu_percent(cluster, seconds)
        cells = (f"{was:.1f} -> {now:.1f}" for was, now in zip(closed, opened, strict=True))
        cpu_rows.append(f"{page.name:24}" + "".join(f"{cell:>16}" for cell in cells))
    for page in OTHER_PAGES:
        print_load_times(browser, cluster, page)

    print("\nCPU in % of one core, with the console closed -> open. Node 1 serves the console.")
    print(" " * 24 + "".join(f"{f'NODE {node}':>16}" for node in NODES))
    print(*cpu_rows, sep="\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--topics", type=int, default=10_000, help="default: %(default)s")
    parser.add_argument("--groups", type=int, default=10_000, help="default: %(default)s")
    parser.add_argument(
        "--seconds", type=int, default=60, help="of each CPU measurement (default: %(default)s)"
    )
    options = parser.parse_args()
    if min(options.topics, options.groups, options.seconds) < 1:
        parser.error("--topics, --groups and --seconds must be 1 or more")
    if options.seconds < CACHE_S:
        print(f"Below {CACHE_S} seconds, a first load may find the caches filled.")

    with DevCluster() as cluster, Browser() as browser:
        started = time.monotonic()
        populate(cluster, options.topics, options.groups)
        took = time.monotonic() - started
        print(
            f"Created {options.topics} topics and {options.groups} groups in {took:.0f} s.",
            flush=True,
        )
        measure(browser, cluster, options.seconds)


if __name__ == "__main__":
    main()
