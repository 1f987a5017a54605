#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Sends the same seeded requests to one node of Weir and to one Apache Kafka broker, and compares
the responses. Exits 1 on a difference that intended.txt lacks, or if an API that Weir serves was
never asked.

Needs Java 25, Maven, kcat, and `bazel build //cli:weir //controller //storage`.
"""

import argparse
import concurrent.futures
import contextlib
import fnmatch
import importlib
import itertools
import os
import re
import socket
import sys
import tempfile
import time
from pathlib import Path

import security_cases
import wire
from transcript import CASES, Transcript

ROOT = Path(__file__).resolve().parents[2]
TABLE = ROOT / "docs/reference/kafka-differences.md"
INTENDED = ROOT / "tests/differential/intended.txt"
sys.path.append(str(ROOT / "bench" / "records"))
clusters = importlib.import_module("clusters")
secured_clusters = importlib.import_module("secured_clusters")

# Where the defaults differ on purpose (docs/reference/settings.md), both get the same value.
SETTINGS = [
    "auto.create.topics.enable=false",
    "group.initial.rebalance.delay.ms=0",
    "group.streams.initial.rebalance.delay.ms=0",
    "offsets.topic.num.partitions=3",
    "transaction.state.log.num.partitions=3",
]
KAFKA_SETTINGS = [
    "group.share.assignment.interval.ms=0",
    "group.streams.assignment.interval.ms=0",
    "group.streams.assignor.offload.enable=false",
    "share.coordinator.state.topic.num.partitions=3",
    "share.coordinator.state.topic.replication.factor=1",
    "share.coordinator.state.topic.min.isr=1",
    "transaction.state.log.replication.factor=1",
    "transaction.state.log.min.isr=1",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms=500",
]


class Broker:
    def __init__(self, cluster, definitions, is_secured):
        self.cluster = cluster
        self.definitions = definitions
        names = {
            each.get("apiKey"): name for name, each in definitions.items() if "listeners" in each
        }
        self.versions = {}
        with self.connect(None) as connection:
            connection.settimeout(30)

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
            if is_secured:
                security_cases.create_users(call)

    def connect(self, user):
        endpoint = (
            self.cluster.endpoints["SASL_PLAINTEXT"] if user else self.cluster.kafka_bootstrap
        )
        connection = socket.create_connection(tuple(endpoint.rsplit(":", 1)), timeout=12)
        if user:
            security_cases.log_in(connection, self.definitions, user)
        return connection


def intended_differences(is_secured):
    """The patterns for "case/API/label/field". Each belongs to a row of the manual's table."""
    table = TABLE.read_text("utf-8")
    patterns = []
    for line in INTENDED.read_text("utf-8").splitlines():
        if line.startswith("|"):
            if f"\n{line}" not in table:
                sys.exit(f"{INTENDED.name} names a row that {TABLE.name} lacks: {line}")
        elif line and not line.startswith("#"):
            patterns.append(line)
    return [p.removeprefix("secured:") for p in patterns if is_secured or "secured:" not in p]


def compare(case, seed, user, brokers, settle_s):
    """The APIs that were asked, and {"case/API/label/field": what each answered}."""
    kafka, weir = brokers
    # Without a plug-in Kafka serves the telemetry APIs, but does not list them.
    versions = {
        api: sorted(own & kafka.versions.get(api, own)) for api, own in weir.versions.items()
    }
    prefix = f"d{time.time_ns():x}-"
    left, right = (Transcript(broker, versions, prefix, seed, settle_s, user) for broker in brokers)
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
    programs = options.bin.resolve()
    if options.secured:
        certs = secured_clusters.issue_certificates(folder, programs)
        kafka = secured_clusters.SecuredKafka(folder, certs, SETTINGS + KAFKA_SETTINGS)
        stack.callback(kafka.stop)
        weir = secured_clusters.SecuredWeir(folder, programs, certs)
    else:
        kafka = clusters.Kafka(folder, 1, jars, SETTINGS + KAFKA_SETTINGS)
        stack.callback(kafka.stop)
        weir = clusters.Weir(folder, 1, programs)
    stack.callback(weir.stop)
    weir.ask("config", "set", *SETTINGS)
    definitions = wire.load_definitions(next(jars.glob("kafka-clients-*.jar")))
    return [Broker(cluster, definitions, options.secured) for cluster in (kafka, weir)]


def run(options, brokers):
    patterns = intended_differences(options.secured)
    unused, unasked = set(patterns), set(brokers[1].versions)
    unexplained, requests = {}, 0

    def is_intended(name):
        matching = {pattern for pattern in patterns if fnmatch.fnmatchcase(name, pattern)}
        unused.difference_update(matching)
        return bool(matching)

    cases = [case for case in CASES if re.search(options.cases, case.__name__)]
    users = security_cases.USERS if options.secured else [None]
    for seed in range(options.first_seed, options.first_seed + options.seeds):
        for user, case in itertools.product(users, cases):
            apis, count, differences = compare(case, seed, user, brokers, settle_s=0.1)
            unasked -= apis
            requests += count
            if [name for name in differences if not is_intended(name) and name not in unexplained]:
                # A difference that only timing made is gone when both have more time.
                repeated = compare(case, seed, user, brokers, settle_s=0.6)[2]
                for name in sorted(differences.keys() - repeated.keys()):
                    if not is_intended(name):
                        print(f"note: only once in seed {seed}: {name} {differences[name]}")
                for name, told in repeated.items():
                    if name in differences and not is_intended(name) and name not in unexplained:
                        unexplained[name] = told
                        print(
                            f"seed {seed}{f', {user}' if user else ''}: {name} {told}", flush=True
                        )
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
    parser.add_argument(
        "--secured", action="store_true", help="with ACLs, as each of several restricted users"
    )
    default_bin = Path(os.environ.get("WEIR_BIN", ROOT / "bazel-bin"))
    parser.add_argument("--bin", type=Path, default=default_bin, help="Weir's programs")
    options = parser.parse_args()
    groups = ("group", "share_group", "share_session", "streams_group")
    for area in ("record", "admin", *groups, "telemetry", "transaction"):
        importlib.import_module(f"{area}_cases")
    with contextlib.ExitStack() as stack:
        return run(options, start(stack, options))


if __name__ == "__main__":
    sys.exit(main())
