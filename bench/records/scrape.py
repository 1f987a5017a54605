#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What scrapes cost: their size and time, and producers' latency with one a second against none.

Prometheus has a machine of its own, so the scraper here runs at idle priority. As a control, it
also requests /livez, which costs a server nothing but the connection.
"""

import argparse
import concurrent.futures
import http.client
import itertools
import os
import pathlib
import statistics
import tempfile
import threading
import time

import clusters
from rounds import Rounds

PAGES = ("/metrics", "/metrics?partitions=true")
# What is requested beside the producer. None: nothing.
CASES = (None, "/livez", *PAGES)
WARM_SECONDS = 1


def scrape(endpoint: str, page: str) -> bytes:
    connection = http.client.HTTPConnection(endpoint, timeout=30)
    connection.request("GET", page)
    with connection.getresponse() as response:
        if response.status != 200:
            raise SystemExit(f"{endpoint}{page}: {response.read()!r}")
        return response.read()


def show_cost(cluster: clusters.Weir, what: str, page: str, count: int = 200) -> None:
    node = next(each for each in cluster.processes() if each["role"] == "node")
    cpu, began = clusters.cpu_seconds([node["pid"]]), time.monotonic()
    for _ in range(count):
        text = scrape(node["metrics"], page)
    took, cpu = time.monotonic() - began, clusters.cpu_seconds([node["pid"]]) - cpu
    series = sum(not line.startswith(b"#") for line in text.splitlines())
    print(f"| {what} | `{page}` | {series} | {len(text) / 1000:.0f} | {took / count * 1000:.1f} | "
          f"{cpu / count * 1000:.1f} |", flush=True)


def scrape_until(is_over: threading.Event, endpoints: list[str], page: str) -> None:
    """Each process is scraped once a second, one after the other, as Prometheus spreads them."""
    os.sched_setscheduler(threading.get_native_id(), os.SCHED_IDLE, os.sched_param(0))
    turn = 1 / len(endpoints)
    for endpoint in itertools.cycle(endpoints):
        if is_over.wait(turn - time.monotonic() % turn):
            return
        scrape(endpoint, page)


def p99_ms(rounds: Rounds, topic: str, endpoints: list[str], page: str | None) -> float:
    is_over = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(1) as beside:
        scraping = beside.submit(scrape_until, is_over, endpoints, page) if page else None
        try:
            got = rounds.load(topic, "pace", seconds=rounds.options.seconds + WARM_SECONDS,
                              rate=2000, linger_ms=0, warm_seconds=WARM_SECONDS)
        finally:
            is_over.set()
        if scraping:
            scraping.result()
    return got["p99_ms"]


def measure(cluster: clusters.Weir, options: argparse.Namespace) -> None:
    print("| a node | page | series | KB | ms | CPU-ms |\n|---|---|--:|--:|--:|--:|")
    show_cost(cluster, "idle", PAGES[0])
    cluster.create("wide", 1000, 3, flushes=False)
    cluster.healthy()
    for each in PAGES:
        show_cost(cluster, "with 1,000 partitions", each)
    endpoints = [each["metrics"] for each in cluster.processes()]
    rounds = Rounds(cluster, options)
    with rounds.topic(6, 3) as topic:
        # The first round waits for the disk to finish with the new partitions, and is not counted.
        p99_ms(rounds, topic, endpoints, None)
        taken = [{page: p99_ms(rounds, topic, endpoints, page) for page in CASES}
                 for _ in range(options.rounds)]
    print("\n| scraped each second | producers' p99, ms | ratio |\n|---|--:|--:|")
    unscraped = statistics.median(each[None] for each in taken)
    for page in CASES:
        p99 = [each[page] for each in taken]
        middle = statistics.median(p99)
        print(f"| {page or 'nothing'} | {middle:.2f} [{min(p99):.2f}..{max(p99):.2f}] | "
              f"{middle / unscraped:.2f} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=pathlib.Path, default="bazel-bin", help="an optimized build")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=8, help="of one round")
    parser.set_defaults(client="kafka")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="weir-scrape-") as folder:
        cluster = clusters.Weir(pathlib.Path(folder), 3, options.bin.resolve())
        try:
            measure(cluster, options)
        finally:
            cluster.stop()


if __name__ == "__main__":
    main()
