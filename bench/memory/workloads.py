# SPDX-License-Identifier: Apache-2.0
"""A load for each feature. Each returns how much work it did, as clients or the nodes report it."""

import contextlib
import itertools
import json
import pathlib
import random
import re
import socket
import struct
import threading
import time
import urllib.error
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
# A flood sends each node 43 MB at once, which is more than its append budget under 256 MiB.
FLOOD_PRODUCERS = 24
FLOOD_RECORDS_PER_PARTITION = 2
FLOOD_RECORD_BYTES = 900_000
FLOOD_BURSTS = (3, 8)
STALLED_PER_NODE = 16
STALLED_FETCH_BYTES = 50 << 20
STALL_S = 2
SMALL_SEGMENTS = {"segment.bytes": 4 << 20, "segment.ms": 5000}
COMPACTED = {**SMALL_SEGMENTS, "cleanup.policy": "compact", "min.cleanable.dirty.ratio": 0.1}
TIERED = {"remote.storage.enable": "true", "local.retention.ms": 1000}
VALIDATED: dict[str, object] = {
    "confluent.value.schema.validation": "true",
    "weir.schema.validation.scope": "payload",
}
# Each schema is registered with a long doc, so that few of them fill the registry.
SCHEMA_BYTES = 50_000
TOPICS: dict[str, dict[str, object]] = {
    "plain": {},
    "small": {},
    "large": {},
    "compressed": {},
    "transactional": {},
    "routed": {},
    "enforced": VALIDATED,
    "counted": {**VALIDATED, "weir.schema.validation.mode": "count"},
    "compacted": COMPACTED,
    "tiered": {**TIERED, "segment.bytes": 16 << 20, "segment.ms": 5000},
    "tiered-compacted": {**COMPACTED, **TIERED},
}
# The nodes are on loopback, where no proxy of the environment applies.
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def large_fetch(topic: str) -> bytes:
    """A Fetch request of version 4, for all partitions from their first offset."""
    header = struct.pack(">hhih", 1, 4, 0, -1)
    limits = struct.pack(">iiiib", -1, 0, 1, STALLED_FETCH_BYTES, 0)
    topics = struct.pack(">ih", 1, len(topic)) + topic.encode() + struct.pack(">i", PARTITIONS)
    partitions = (struct.pack(">iqi", index, 0, STALLED_FETCH_BYTES) for index in range(PARTITIONS))
    request = header + limits + topics + b"".join(partitions)
    return struct.pack(">i", len(request)) + request


def response_bytes(connection: socket.socket) -> int:
    """The size of the response that has begun to arrive, or 0 if there is none."""
    connection.setblocking(False)
    try:
        return int.from_bytes(connection.recv(4), "big")
    except (BlockingIOError, ConnectionResetError):
        return 0


class Workloads:
    def __init__(self, weir: clusters.Weir, store: Store, megabytes: int) -> None:
        self.weir = weir
        self.store = store
        self.nodes = [each for each in weir.processes() if each["role"] == "node"]
        # A tenth of the data. The plain and tiered topics get three, and four others get one.
        self.tenth = megabytes * 100_000 // RECORD_BYTES
        self.stop = threading.Event()
        self.progress: dict[str, int] = {}
        weir.ask("config", "set", "remote.storage.enable=false")
        for topic, configs in TOPICS.items():
            weir.create(topic, PARTITIONS, weir.nodes, flushes=True, configs=configs)
        weir.ask("config", "set", "weir.remote.loss.window.ms=10000", "--yes")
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
            "flood": self.flood,
            "schemas": self.use_schemas,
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
            "stalled": self.stall,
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

    def flood(self) -> int:
        """Many producers send requests of almost 1 MB, all at the same moment."""
        producers = [self.new_producer({"linger.ms": 0}) for _ in range(FLOOD_PRODUCERS)]
        large = random.Random(0).randbytes(FLOOD_RECORD_BYTES)
        # Small records open the connections, so that the large ones arrive together.
        self.send_from_all(producers, [b"connect"])
        records = [large] * FLOOD_RECORDS_PER_PARTITION
        floods = (burst for burst in self.bursts() if burst in FLOOD_BURSTS)
        return sum(self.send_from_all(producers, records) for _ in floods)

    def send_from_all(self, producers: list[Any], values: list[bytes]) -> int:
        errors = []
        for value, producer, index in itertools.product(values, producers, range(PARTITIONS)):
            producer.produce(
                "large", value, partition=index, callback=lambda error, _: errors.append(error)
            )
        if any(producer.flush(PATIENCE_S) for producer in producers) or any(errors):
            raise SystemExit(f"producing to large failed: {next(filter(None, errors), 'late')}")
        return len(errors)

    def register(self, subject: str, schema: object) -> int:
        request = urllib.request.Request(
            f"{random.choice(self.nodes)['schema_registry']}/subjects/{subject}/versions",
            json.dumps({"schema": json.dumps(schema)}).encode(),
            {"Content-Type": "application/json"},
        )
        with HTTP.open(request, timeout=PATIENCE_S) as response:
            return int(json.load(response)["id"])

    def fill_registry(self) -> None:
        for number in itertools.count():
            schema = {"type": "enum", "name": f"E{number}", "symbols": ["A"]}
            try:
                self.register(f"filler-{number}", schema | {"doc": "x" * SCHEMA_BYTES})
            except urllib.error.HTTPError as error:
                if json.load(error)["error_code"] == 42209:
                    return
                raise

    def use_schemas(self) -> int:
        """Fills the registry, and has large compressed records validated in both modes."""
        topics = ("enforced", "counted")
        ids = {topic: self.register(f"{topic}-value", {"type": "string"}) for topic in topics}
        self.fill_registry()
        producer = self.new_producer({"compression.type": "lz4"})
        text = random.Random(0).randbytes(1 << 18).hex().encode()
        # Avro writes the length 2**19 as these three bytes.
        payload = b"\x80\x80\x40" + text
        errors = []
        for _ in self.bursts():
            for topic, index in itertools.product(topics, range(4 * PARTITIONS)):
                producer.produce(
                    topic,
                    struct.pack(">bi", 0, ids[topic]) + payload,
                    partition=index % PARTITIONS,
                    callback=lambda error, _: errors.append(error),
                )
        if producer.flush(PATIENCE_S) or any(errors):
            raise SystemExit(f"producing with schemas failed: {next(filter(None, errors), 'late')}")
        return len(errors)

    def stall(self) -> int:
        """Consumers send large fetches and do not read. Returns the responses that had records."""
        with contextlib.ExitStack() as held:
            connections = []
            for node in self.nodes * STALLED_PER_NODE:
                host, port = node["kafka"].rsplit(":", 1)
                connection = socket.create_connection((host, int(port)), PATIENCE_S)
                connections.append(held.enter_context(connection))
                connection.sendall(large_fetch("plain"))
            self.stop.wait(STALL_S)
            stalled = sum(response_bytes(each) > RECORD_BYTES for each in connections)
        # The other readers need the read budget too.
        self.stop.wait(STALL_S)
        return stalled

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
