#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Lookups by id in a schema registry of 100,000 schemas, and what those cost a start and memory.

It starts one controller and one node with one thread on this machine. It needs wrk (Debian's
package of that name) and a build: bazel build --config=opt //tests/stage
"""

import argparse
import json
import os
import re
import shutil
import statistics
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.schemas.registry import CONTENT_TYPE, PlainCluster, Registry
from tests.stage.stage import PATIENCE_S, eventually

NODE = 1
PROCESS = f"n{NODE}"
WRITERS = 200
CONNECTIONS = (1, 8, 64, 1000)
STARTS = 5
# The requests are formatted in advance, so that wrk leaves the node its core.
WRK_SCRIPT = """
local requests = {}
function init(args)
  for id = 1, tonumber(args[1]) do requests[id] = wrk.format("GET", "/schemas/ids/" .. id) end
end
function request() return requests[math.random(#requests)] end
function done(summary, latency)
  local errors = 0
  for _, count in pairs(summary.errors) do errors = errors + count end
  print(string.format("[%d, %d, %d, %d, %d]", summary.requests, summary.duration, errors,
                      latency:percentile(50), latency:percentile(99)))
end
"""


def schema_of(number: int) -> dict[str, object]:
    """An Avro record of about 500 bytes."""
    fields = [{"name": f"field_{i}", "type": ["null", "string"], "default": None} for i in range(8)]
    return {"type": "record", "name": f"Event{number}", "namespace": "bench", "fields": fields}


def register(cluster: PlainCluster, numbers: range) -> None:
    """Each schema has a subject of its own, which takes the most memory.

    Every connection has a request in flight, so the node commits many with one flush.
    """
    connections = [Registry(cluster.port(NODE)).connection for _ in numbers[:WRITERS]]
    for first in range(0, len(numbers), WRITERS):
        in_flight = list(zip(connections, numbers[first:]))
        for connection, number in in_flight:
            body = json.dumps({"schema": json.dumps(schema_of(number))})
            path = f"/subjects/topic-{number}-value/versions"
            connection.request("POST", path, body, {"Content-Type": CONTENT_TYPE})
        for connection, _ in in_flight:
            response = connection.getresponse()
            content = response.read()
            assert response.status == 200, content
    for connection in connections:
        connection.close()


def cpu_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def figure(pattern: str, text: str) -> float:
    found = re.search(rf"^{pattern}\s+(\S+)", text, re.MULTILINE)
    assert found, f"there is no {pattern} in: {text}"
    return float(found[1])


def seconds_to_start(cluster: PlainCluster, last_id: int) -> float:
    """From the process's start until it serves the schema that was registered last."""
    cluster.launcher.stop_process(PROCESS)
    began = time.monotonic()
    cluster.launcher.start_process(PROCESS)
    registry = cluster.registry(NODE)
    while time.monotonic() - began < PATIENCE_S:
        try:
            registry.call(f"GET /schemas/ids/{last_id}")
            return time.monotonic() - began
        except (AssertionError, OSError):
            time.sleep(0.005)
    raise SystemExit(f"the node does not serve the schema {last_id}")


def print_start_and_memory(cluster: PlainCluster, schemas: int) -> None:
    start = statistics.median(seconds_to_start(cluster, schemas) for _ in range(STARTS))
    status = Path(f"/proc/{cluster.launcher.running[PROCESS].pid}/status").read_text()
    metrics = Registry(cluster.port(NODE, "http")).send("GET /metrics")[1].decode()
    counted = figure("weir_schema_registry_bytes", metrics) / 2**20
    resident = figure("VmRSS:", status) / 1024
    print(f"{schemas:8}{start:10.2f}{resident:15.1f}{counted:14.1f}", flush=True)


def print_lookups(cluster: PlainCluster, schemas: int, connections: int, seconds: int) -> None:
    pid = cluster.launcher.running[PROCESS].pid
    load = ["--threads=1", f"--connections={connections}", f"--duration={seconds}s"]
    url = f"http://{cluster.address(NODE)}"
    before = cpu_seconds(pid)
    output = cluster.run("wrk", *load, "--script=lookups.lua", url, "--", str(schemas))
    cpu = cpu_seconds(pid) - before
    lookups, microseconds, errors, median, p99 = json.loads(output.splitlines()[-1])
    assert errors == 0, output
    print(
        f"{connections:11}{lookups / microseconds * 1e6:12.0f}{median / 1000:9.3f}{p99 / 1000:9.3f}"
        f"{cpu / microseconds * 1e8:12.0f}{cpu / lookups * 1e6:16.1f}",
        flush=True,
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--schemas", type=int, default=100_000)
    parser.add_argument("--seconds", type=int, default=10, help="of each row of lookups")
    parser.add_argument("--memory-mib", type=int, default=512, help="--schema_registry_memory_mib")
    options = parser.parse_args()
    if not shutil.which("wrk"):
        raise SystemExit("wrk is missing: apt-get install wrk")
    flags = ["--threads=1", f"--schema_registry_memory_mib={options.memory_mib}"]
    with PlainCluster(nodes=1, flags=flags) as cluster:
        cluster.bootstrap()
        (cluster.folder / "lookups.lua").write_text(WRK_SCRIPT)
        eventually(lambda: register(cluster, range(1)))
        print(f"{'SCHEMAS':>8}{'START, S':>10}{'RESIDENT, MIB':>15}{'COUNTED, MIB':>14}")
        print_start_and_memory(cluster, 1)
        began = time.monotonic()
        register(cluster, range(1, options.schemas))
        rate = (options.schemas - 1) / (time.monotonic() - began)
        print_start_and_memory(cluster, options.schemas)
        print(f"\n{WRITERS} connections registered {rate:.0f} schemas a second\n")
        print("CONNECTIONS   LOOKUPS/S  P50, MS  P99, MS  NODE CPU %  CPU/LOOKUP, US")
        for connections in CONNECTIONS:
            print_lookups(cluster, options.schemas, connections, options.seconds)


if __name__ == "__main__":
    main()
