#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""The CPU time of every listing and description, at a usual size and at ten times that.

It exits with 1 if one costs more than 15 times as much, or if the programs offer one that it does
not know. It starts its clusters on this machine, and needs a build: bazel build //tests/stage
"""

import argparse
import contextlib
import dataclasses
import functools
import re
import resource
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

import cases
from connections import Recording
from filled_cluster import FilledCluster

from tests.s3.store import Store
from tests.stage.source_cluster import SourceCluster
from tests.stage.stage import Stage

RATIO_MAX = 15
# A smaller cost is within the noise of the servers' idle work, and counts as this in a ratio.
RESOLUTION_MS = 1.0
SAMPLES_MAX = 7
SAMPLING_MS = 2000
UNHEALTHY = 3

# Returns what repeats a case. Its connections stay open as long as the stack.
Case = Callable[[contextlib.ExitStack], Recording]


@dataclasses.dataclass
class Cost:
    client_ms: float
    servers_ms: float

    @property
    def total_ms(self) -> float:
        return self.client_ms + self.servers_ms


def run_command(cluster: FilledCluster, line: str, _: contextlib.ExitStack) -> Recording:
    line = line.replace("SOURCE", cluster.source.kafka).replace("OPERATION", cluster.operation)
    line = line.replace("ALL-TOPICS", " ".join(cluster.named("topic")))
    stage = cluster.stage
    if line.startswith("apply"):
        (stage.folder / "export.yaml").write_text(stage.run("weir", "export"))

    def run() -> None:
        (stage.folder / "bundle.tar.gz").unlink(missing_ok=True)
        ended = subprocess.run(
            ["weir", *line.split()],
            cwd=stage.folder,
            env=stage.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            check=False,
        )
        assert ended.returncode in (0, UNHEALTHY), f"{line[:80]}: {ended.stderr[:500]!r}"

    return [run]


def read_admin_pages(
    cluster: FilledCluster, method: str, request: dict[str, Any], stack: contextlib.ExitStack
) -> Recording:
    http = stack.enter_context(cluster.http())
    while True:
        page = http.call(method, **request)
        if method in cases.FIRST_PAGE_ONLY:
            return http.recording
        if page.get("next_page_token"):
            request = request | {"page_token": page["next_page_token"]}
        elif rows := cases.PAGED_BY_SKIP.get(method):
            request = request | {"skip": request.get("skip", 0) + len(page[rows])}
            if request["skip"] >= page["total_size"]:
                return http.recording
        else:
            return http.recording


def read_kafka_pages(
    cluster: FilledCluster, api: str, request: dict[str, Any], stack: contextlib.ExitStack
) -> Recording:
    kafka = stack.enter_context(cluster.kafka())
    while cursor := kafka.call(api, **request).get("next_cursor"):
        request = request | {"cursor": cursor}
    return kafka.recording


def read_path(
    cluster: FilledCluster, listener: str, path: str, stack: contextlib.ExitStack
) -> Recording:
    http = stack.enter_context(cluster.http(listener))
    http.get(path)
    return http.recording


def all_cases(cluster: FilledCluster) -> Iterator[tuple[str, Case]]:
    for line in cases.commands():
        yield f"weir {line}", functools.partial(run_command, cluster, line)
    for name, request in cases.admin_requests(cluster).items():
        method = name.split(",")[0]
        yield f"HTTP {name}", functools.partial(read_admin_pages, cluster, method, request)
    with cluster.http() as http:
        guid = http.call("Schemas/GetSchema", id=1)["guid"]
    for path in cases.REGISTRY_PATHS:
        actual = path.replace("GUID", guid)
        yield f"HTTP {path}", functools.partial(read_path, cluster, "schema_registry", actual)
    yield "HTTP /metrics", functools.partial(read_path, cluster, "http", "/metrics")
    for api, request in cases.kafka_requests(cluster).items():
        yield f"Kafka {api}", functools.partial(read_kafka_pages, cluster, api, request)


def children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def sample(cluster: FilledCluster, recording: Recording, idle_share: float) -> Cost:
    client, servers, began = children_cpu_seconds(), cluster.cpu_seconds(), time.monotonic()
    for step in recording:
        step()
    idle = idle_share * (time.monotonic() - began)
    return Cost(
        1000 * (children_cpu_seconds() - client),
        1000 * max(0, cluster.cpu_seconds() - servers - idle),
    )


def measure(runs: list[Callable[[], Cost]]) -> list[Cost]:
    """The median of each. They take turns, because the speed of a machine drifts."""
    rounds: list[list[Cost]] = []
    spent_ms = 0.0
    while len(rounds) < SAMPLES_MAX and spent_ms < SAMPLING_MS:
        rounds.append([run() for run in runs])
        spent_ms += sum(each.total_ms for each in rounds[-1])
    middle = (len(rounds) - 1) // 2
    return [sorted(costs, key=lambda each: each.total_ms)[middle] for costs in zip(*rounds)]


def measure_idle_share(cluster: FilledCluster) -> float:
    pause: Recording = [functools.partial(time.sleep, 1)]
    return statistics.median(sample(cluster, pause, 0).servers_ms / 1000 for _ in range(5))


def is_of_snapshot(name: str) -> bool:
    return "snapshot" in name.lower()


def start_cluster(scale: int, stack: contextlib.ExitStack) -> FilledCluster:
    store = stack.enter_context(Store("builtin"))
    source = stack.enter_context(SourceCluster())
    cluster = FilledCluster(stack.enter_context(Stage()), store, source, scale)
    cluster.fill()
    if missing := cases.uncovered(cluster):
        raise SystemExit(f"add these to cases.py: {', '.join(missing)}")
    return cluster


def measure_all(only: str) -> tuple[dict[str, Cost], dict[str, Cost]]:
    usual: dict[str, Cost] = {}
    larger: dict[str, Cost] = {}
    with contextlib.ExitStack() as stack:
        clusters = [start_cluster(scale, stack) for scale in (1, 10)]
        sizes = [(each, dict(all_cases(each)), measure_idle_share(each)) for each in clusters]
        names = [name for name in sizes[0][1] if re.search(only, name)]
        # The snapshot comes last, because it shortens the metadata log.
        for name in sorted(names, key=is_of_snapshot):
            if is_of_snapshot(name) and not any(map(is_of_snapshot, usual)):
                for cluster in clusters:
                    cluster.take_snapshot()
            with contextlib.ExitStack() as connections:
                usual[name], larger[name] = measure(
                    [
                        functools.partial(sample, cluster, by_name[name](connections), idle_share)
                        for cluster, by_name, idle_share in sizes
                    ]
                )
    return usual, larger


def print_table(usual: dict[str, Cost], larger: dict[str, Cost], ratios: dict[str, float]) -> None:
    print("| Listing | Client: ms | Ten times | Servers: ms | Ten times | Ratio |")
    print("|---|--:|--:|--:|--:|--:|")
    for name in sorted(ratios, key=lambda each: -ratios[each]):
        both = usual[name], larger[name]
        cells = [f"{each.client_ms:.0f}" if name.startswith("weir") else "" for each in both]
        cells += [f"{each.servers_ms:.1f}" for each in both]
        print(f"| `{name}` | {' | '.join(cells)} | {ratios[name]:.1f} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", default="", help="a regular expression that selects listings")
    only = parser.parse_args().only
    usual, larger = measure_all(only)
    ratios = {
        name: max(cost.total_ms, RESOLUTION_MS) / max(usual[name].total_ms, RESOLUTION_MS)
        for name, cost in larger.items()
    }
    print_table(usual, larger, ratios)
    if worst := [name for name, ratio in ratios.items() if ratio > RATIO_MAX]:
        raise SystemExit(f"more than {RATIO_MAX} times as much: {', '.join(worst)}")


if __name__ == "__main__":
    main()
