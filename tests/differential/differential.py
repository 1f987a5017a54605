#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Sends the same seeded requests to one node of Weir and to one Apache Kafka broker, and compares
the responses. Exits 1 if they differ in a way that docs/KAFKA_DIFFERENCES.md does not list, or if
an API that Weir serves was never asked.

Needs Java 17, Maven, kcat, and `bazel build //cli:weir //controller //storage`.
"""

import argparse
import concurrent.futures
import contextlib
import fnmatch
import importlib
import os
import re
import socket
import sys
import tempfile
import time
from pathlib import Path

import wire
from transcript import CASES, Transcript

ROOT = Path(__file__).resolve().parents[2]
TABLE = ROOT / "docs" / "KAFKA_DIFFERENCES.md"
sys.path.append(str(ROOT / "bench" / "records"))
clusters = importlib.import_module("clusters")

# Where the defaults differ on purpose (docs/SETTINGS.md), both get the same value.
SETTINGS = [
    "auto.create.topics.enable=false",
    "group.initial.rebalance.delay.ms=0",
    "offsets.topic.num.partitions=3",
    "transaction.state.log.num.partitions=3",
]
KAFKA_SETTINGS = [
    "transaction.state.log.replication.factor=1",
    "transaction.state.log.min.isr=1",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms=500",
]


class Broker:
    def __init__(self, endpoint, definitions):
        host, port = endpoint.rsplit(":", 1)
        self.address = (host, int(port))
        self.definitions = definitions
        names = {
            each.get("apiKey"): name for name, each in definitions.items() if "listeners" in each
        }
        self.versions = {}
        with socket.create_connection(self.address, timeout=30) as connection:

            def call(api, version, **fields):
                return wire.exchange(connection, definitions, api, version, fields)

            self.node = call("Metadata", 12, Topics=[])["Brokers"][0]["NodeId"]
            for api in call("ApiVersions", 0)["ApiKeys"]:
                name = names[api["ApiKey"]]
                offered = range(api["MinVersion"], api["MaxVersion"] + 1)
                valid = {v for v in offered if wire.covers(definitions[name]["validVersions"], v)}
                self.versions[name.removesuffix("Request")] = valid
            for kind in (0, 1):
                clusters.wait_for(
                    "a coordinator",
                    60,
                    lambda k=kind: not call("FindCoordinator", 3, Key="k", KeyType=k)["ErrorCode"],
                )


def intended_differences():
    """The patterns in the table's last column, for "case/API/label/field"."""
    rows = [line for line in TABLE.read_text("utf-8").splitlines() if line.startswith("|")]
    return [pattern for row in rows for pattern in re.findall("`(.+?)`", row.split("|")[-2])]


def compare(case, seed, brokers, settle_s):
    """The APIs that were asked, and {"case/API/label/field": what each answered}."""
    kafka, weir = brokers
    versions = {api: sorted(own & kafka.versions[api]) for api, own in weir.versions.items()}
    prefix = f"d{time.time_ns():x}-"
    left, right = (Transcript(broker, versions, prefix, seed, settle_s) for broker in brokers)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(case, (left, right)))
    differences = {}
    for key in sorted(left.values.keys() | right.values.keys()):
        ours, theirs = right.values.get(key, "absent"), left.values.get(key, "absent")
        if ours != theirs:
            told = f"v{left.versions_used[key[:2]]}: Kafka {theirs!r}, Weir {ours!r}"
            differences["/".join((case.__name__, *key))] = told
    return {api for api, _ in left.versions_used}, len(left.versions_used), differences


def start(stack, options):
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="weir-differential-")))
    jars = clusters.jars()
    kafka = clusters.Kafka(folder, 1, jars, SETTINGS + KAFKA_SETTINGS)
    stack.callback(kafka.stop)
    weir = clusters.Weir(folder, 1, options.bin.resolve())
    stack.callback(weir.stop)
    weir.ask("config", "set", *SETTINGS)
    definitions = wire.load_definitions(next(jars.glob("kafka-clients-*.jar")))
    return [Broker(cluster.kafka_bootstrap, definitions) for cluster in (kafka, weir)]


def run(options, brokers):
    patterns = intended_differences()
    unused, unasked = set(patterns), set(brokers[1].versions)
    unexplained, requests = {}, 0

    def is_intended(name):
        matching = {pattern for pattern in patterns if fnmatch.fnmatchcase(name, pattern)}
        unused.difference_update(matching)
        return bool(matching)

    cases = [case for case in CASES if re.search(options.cases, case.__name__)]
    for seed in range(options.first_seed, options.first_seed + options.seeds):
        for case in cases:
            apis, count, differences = compare(case, seed, brokers, settle_s=0.1)
            unasked -= apis
            requests += count
            if [name for name in differences if not is_intended(name) and name not in unexplained]:
                # A difference that only timing made is gone when both have more time.
                for name, told in compare(case, seed, brokers, settle_s=0.6)[2].items():
                    if name in differences and not is_intended(name) and name not in unexplained:
                        unexplained[name] = told
                        print(f"seed {seed}: {name} {told}", flush=True)
    if cases != CASES:
        unused, unasked = set(), set()
    for pattern in sorted(unused):
        print(f"note: these seeds showed no difference like {pattern}")
    for api in sorted(unasked):
        print(f"Weir serves {api}, and no case asks it")
    print(f"{requests} requests to each, {len(unexplained)} unexplained differences")
    return int(bool(unexplained or unasked))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=6, help="how many seeds to run (6)")
    parser.add_argument(
        "--first-seed", type=int, default=1, help="1 asks the newest versions, 2 the oldest"
    )
    parser.add_argument("--cases", default="", help="only cases whose name matches this regex")
    default_bin = Path(os.environ.get("WEIR_BIN", ROOT / "bazel-bin"))
    parser.add_argument("--bin", type=Path, default=default_bin, help="Weir's programs")
    options = parser.parse_args()
    for area in ("record", "admin", "group", "transaction"):
        importlib.import_module(f"{area}_cases")
    with contextlib.ExitStack() as stack:
        return run(options, start(stack, options))


if __name__ == "__main__":
    sys.exit(main())
