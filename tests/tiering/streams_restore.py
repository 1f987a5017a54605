#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Kafka Streams counts words exactly once, while its cluster is destroyed under load and restored.

The application has a repartition topic, which it trims, and a changelog. Needs Java and Maven.

  WEIR_TEST_S3=minio tests/tiering/streams_restore.py
"""

import argparse
import collections
import random
import re
import statistics
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT), str(ROOT / "tests/compat/clients"), str(ROOT / "bench/records")]

import confluent_kafka
import programs

from tests.s3.store import Store
from tests.stage.stage import eventually
from tests.tiering.processes_test import Cluster, expect

WORDS = [f"word-{number}" for number in range(500)]
LINES_PER_S = 500
WORDS_PER_LINE = 4


def start_application(cluster, *, tiers_internal_topics):
    program = programs.of_java("applications/WordCount.java", programs.of_maven("streams"))
    settings = (
        "repartition.purge.interval.ms=500",
        f"topic.remote.storage.enable={str(tiers_internal_topics).lower()}",
    )
    cluster.start(*program, cluster.bootstrap_servers(), "lines", "state", *settings, log="app.log")


def send_lines(cluster, seconds):
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster.bootstrap_servers()})
    choices = random.Random(1)
    began = time.monotonic()
    for number in range(seconds * LINES_PER_S):
        while (early := began + number / LINES_PER_S - time.monotonic()) > 0:
            producer.poll(max(early, 0.001))
        producer.produce("lines", " ".join(choices.sample(WORDS, WORDS_PER_LINE)))
    expect(producer.flush(60), 0)


def read_values(cluster, topic):
    return cluster.run(*cluster.kcat("-C", "-e", "-q", "-t", topic)).split()


def print_pauses(cluster):
    logs = "".join(log.read_text() for log in cluster.folder.glob("n*.log"))
    pauses = [int(ms) for ms in re.findall(r"paused transaction commits for (\d+) ms", logs)]
    median = statistics.median(pauses)
    print(f"{len(pauses)} backups paused commits: median {median} ms, longest {max(pauses)} ms")


def expect_exact_counts(cluster):
    totals = collections.Counter(read_values(cluster, "lines"))

    def has_caught_up():
        assert len(read_values(cluster, "lines-counts")) >= totals.total(), "counts are missing"

    eventually(has_caught_up)
    counts = collections.defaultdict(list)
    for record in cluster.consume("lines-counts"):
        word, count = record.split(":")
        counts[word].append(int(count))
    wrong = [word for word in WORDS if counts[word] != list(range(1, totals[word] + 1))]
    print(f"{totals.total()} words were counted; {len(wrong)} of {len(WORDS)} keys are wrong")
    expect(wrong, [])


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--seconds", type=int, default=60, help="of load before the disaster")
    parser.add_argument(
        "--untiered", action="store_true", help="do not tier the internal topics, which must fail"
    )
    options = parser.parse_args()
    with Store() as store:
        with Cluster(store) as old:
            old.boot(1, 2, 3)
            old.run("weir", "config", "set", "weir.remote.loss.window.ms=4000", "--yes")
            for topic in ("lines", "lines-counts"):
                old.weir("topic", "create", topic, "-p3", "-r3", "-cremote.storage.enable=true")
            start_application(old, tiers_internal_topics=not options.untiered)
            send_lines(old, 1)
            expect_exact_counts(old)
            send_lines(old, options.seconds)
            print_pauses(old)
        with Cluster(store) as new:
            new.boot(1, 2, 3)
            print(new.run("weir", "cluster", "restore", "--yes"))
            new.await_health()
            assert read_values(new, "lines-counts"), "the restore has lost the counts"
            start_application(new, tiers_internal_topics=not options.untiered)
            send_lines(new, 5)
            expect_exact_counts(new)


if __name__ == "__main__":
    main()
