# SPDX-License-Identifier: Apache-2.0
"""A load for each feature. Each returns how much work it did, as clients or the nodes report it."""

import json
import pathlib
import random
import re
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

import clusters
import confluent_kafka  # type: ignore[import-not-found]

from tests.s3.store import Store

PARTITIONS = 3
RECORD_BYTES = 1000
KEYS = 5000
RECORDS_PER_TRANSACTION = 500
PATIENCE_S = 300
BURSTS = 10
BURST_INTERVAL_S = 4
SMALL_SEGMENTS = {"segment.bytes": 4 << 20, "segment.ms": 5000}
COMPACTED = {**SMALL_SEGMENTS, "cleanup.policy": "compact", "min.cleanable.dirty.ratio": 0.1}
TIERED = {"remote.storage.enable": "true", "local.retention.ms": 1000}
TOPICS: dict[str, dict[str, object]] = {
    "plain": {},
    "small": {},
    "compressed": {},
    "transactional": {},
    "routed": {},
    "compacted": COMPACTED,
    "tiered": {**TIERED, "segment.bytes": 16 << 20, "segment.ms": 5000},
    "tiered-compacted": {**COMPACTED, **TIERED},
}
# The nodes are on loopback, where no proxy of the environment applies.
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Workloads:
    def __init__(self, weir: clusters.Weir, store: Store, megabytes: int) -> None:
        self.weir = weir
        self.store = store
        self.nodes = [each for each in weir.processes() if each["role"] == "node"]
        # A tenth of the data. The plain and tiered topics get three, and four others get one.
        self.tenth = megabytes * 100_000 // RECORD_BYTES
        self.stop = threading.Event()
        self.progress: dict[str, int] = {}
        for topic, configs in TOPICS.items():
            weir.create(topic, PARTITIONS, weir.nodes, flushes=True, configs=configs)
        weir.ask("config", "set", "weir.remote.loss.window.ms=10000")
        weir.ask("config", "set", "--group", "workers", "share.auto.offset.reset=earliest")
        group = {"group.id": "followers", "auto.offset.reset": "earliest", "log_level": 3}
        self.consumer = confluent_kafka.Consumer(
            {"bootstrap.servers": weir.kafka_bootstrap} | group
        )

    def producers(self) -> dict[str, Callable[[], int]]:
        """Each ends when it has written its part of the data."""
        single = {"batch.num.messages": 1, "linger.ms": 0}
        zstd = {"compression.type": "zstd"}
        return {
            "plain": lambda: self.produce("plain", 3 * self.tenth, {}),
            "small-batches": lambda: self.produce("small", self.tenth // 2, single, padding=10),
            "compressed": lambda: self.produce("compressed", self.tenth, zstd),
            "transactions": self.produce_transactions,
            "compacted": lambda: self.produce("compacted", self.tenth, {}),
            "tiered": lambda: self.produce("tiered", 3 * self.tenth, {}),
            "tiered-compacted": lambda: self.produce("tiered-compacted", self.tenth, {}),
        }

    def steps(self) -> dict[str, Callable[[], int]]:
        """Each is repeated until `stop` is set, and returns the work since the last call."""
        return {
            "following": self.follow,
            "lagging": lambda: self.read("plain", "--from-beginning"),
            "replay": self.replay,
            "queue": self.receive,
            "search": self.search,
        }

    def counters(self) -> dict[str, Callable[[], int]]:
        """The work that the nodes have done in the background."""
        return {
            "compaction": lambda: self.removed_records("compacted"),
            "uploads": lambda: self.metric("weir_remote_uploaded_bytes_total", 'topic="tiered"'),
            "bucket-compaction": self.bucket_compactions,
            "backups": lambda: sum("/backups/" in key for key in self.store.objects()),
            "route": lambda: self.metric("weir_route_records_total", 'result="matched"'),
        }

    def create_route(self) -> None:
        rule = 'routed={"value": {"kind": ["even"]}}'
        self.weir.ask(
            "route", "create", "evens", "--source", "compressed", "--rule", rule, "--from-beginning"
        )

    def repeat(self, name: str, step: Callable[[], int]) -> int:
        while not self.stop.wait(1):
            self.progress[name] = self.progress.get(name, 0) + step()
        return self.progress.get(name, 0)

    def new_producer(self, settings: dict[str, Any]) -> Any:
        servers = {"bootstrap.servers": self.weir.kafka_bootstrap, "log_level": 3}
        return confluent_kafka.Producer(servers | {"linger.ms": 50} | settings)

    def send(self, producer: Any, topic: str, count: int, padding: int) -> int:
        errors = []
        filler = random.Random(count).randbytes(padding // 2).hex()
        for i in range(count):
            value = f'{{"n": {i}, "kind": "{"odd" if i % 2 else "even"}", "filler": "{filler}"}}'
            while len(producer) > 20_000 and not self.stop.is_set():
                producer.poll(0.05)
            if self.stop.is_set():
                return 0
            producer.produce(
                topic, value, str(i % KEYS), callback=lambda error, _: errors.append(error)
            )
        if producer.flush(PATIENCE_S) or any(errors):
            raise SystemExit(f"producing to {topic} failed: {next(filter(None, errors), 'late')}")
        return len(errors)

    def produce(
        self, topic: str, count: int, settings: dict[str, Any], padding: int = RECORD_BYTES
    ) -> int:
        producer = self.new_producer(settings)
        return sum(self.send(producer, topic, count // BURSTS, padding) for _ in self.bursts())

    def bursts(self) -> Iterator[int]:
        """Without pauses, a small load would be over before compaction and replays begin."""
        start = time.monotonic()
        for burst in range(BURSTS):
            if self.stop.wait(start + burst * BURST_INTERVAL_S - time.monotonic()):
                return
            yield burst

    def produce_transactions(self) -> int:
        producer = self.new_producer({"transactional.id": "memory"})
        producer.init_transactions(PATIENCE_S)
        committed = 0
        for burst in self.bursts():
            while committed < self.tenth * (burst + 1) // BURSTS and not self.stop.is_set():
                producer.begin_transaction()
                sent = self.send(producer, "transactional", RECORDS_PER_TRANSACTION, RECORD_BYTES)
                producer.commit_transaction(PATIENCE_S)
                committed += sent
        return committed

    def follow(self) -> int:
        if "following" not in self.progress:
            self.consumer.subscribe(["plain", "small", "compressed", "transactional", "routed"])
        return sum(not each.error() for each in self.consumer.consume(100_000, 0.5))

    def read(self, topic: str, *start: str) -> int:
        return len(self.weir.ask("consume", topic, *start, "--print", "."))

    def replay(self) -> int:
        """Returns the bytes that the nodes downloaded meanwhile."""
        counter = ("weir_remote_downloaded_bytes_total", 'topic="tiered"')
        hits = ("weir_remote_cache_lookups_total", 'topic="tiered"')
        before = self.metric(*counter), self.metric(*hits)
        self.read("tiered", "--from-beginning")
        # The scrub downloads too, but only a consumer looks into the cache.
        return self.metric(*counter) - before[0] if self.metric(*hits) > before[1] else 0

    def receive(self) -> int:
        words = ("workers", "--topic", "compressed", "--count", 1000, "--print", ".")
        return self.weir.ask("queue", "receive", *words).count(".")

    def search(self) -> int:
        """Returns the records scanned. None matches, so the search uses its whole budget."""
        absent = {"part": "PART_JSON_FIELD", "path": "kind", "operand": "neither"}
        request = urllib.request.Request(
            f"{random.choice(self.nodes)['console']}api/weir.admin.v1.Records/SearchRecords",
            json.dumps({"name": "topics/plain", "conditions": [absent]}).encode(),
            {"Content-Type": "application/json"},
        )
        with HTTP.open(request, timeout=PATIENCE_S) as response:
            return int(json.load(response).get("scanned_records", 0))

    def removed_records(self, topic: str) -> int:
        offsets = self.weir.ask("consume", topic, "--print", r"%p %o\n").splitlines()
        last = dict(line.split() for line in offsets)
        return sum(int(offset) + 1 for offset in last.values()) - len(offsets)

    def bucket_compactions(self) -> int:
        logs = (pathlib.Path(node["log"]).read_text(errors="replace") for node in self.nodes)
        return sum(log.count("compacted the objects of") for log in logs)

    def metric(self, name: str, label: str) -> int:
        """The sum over all nodes of the series that have the label."""
        total = 0.0
        for node in self.nodes:
            with HTTP.open(f"http://{node['metrics']}/metrics", timeout=PATIENCE_S) as response:
                series = re.findall(
                    rf"^{name}{{(.*)}} (\S+)$", response.read().decode(), re.MULTILINE
                )
            total += sum(float(value) for labels, value in series if label in labels)
        return int(total)
