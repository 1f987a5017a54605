# SPDX-License-Identifier: Apache-2.0
"""What is built on groups and transactions: Kafka Streams, Connect, MirrorMaker, Spring."""

import contextlib
import http.client
import json
import subprocess
from collections.abc import Callable
from typing import Any

import clusters
import login
import programs
from secured import SecuredWeir
from stage import Stage
from steps import Record, await_that, expect, read, record, write

from client import Failed

STARTS_WITHIN_S = 90
LINES = [f"line {i}" for i in range(40)]
WORDS = ["water", "falls", "over", "the", "weir"]


class WordCounts:
    """Lines come all the time. Each word's counts are 1, 2, 3 and so on, whatever is killed."""

    def __init__(self, on: Stage) -> None:
        self.on = on
        self.topic = on.create(partitions=3)
        on.witness.ask("open_reader", topic=on.create("-counts"), offsets={0: 0})
        self.lines = 0
        self.counts: list[Record] = []

    def start(self, name: str, *settings: str, state: str = "") -> subprocess.Popen[bytes]:
        program = programs.of_java("applications/WordCount.java", programs.of_maven("streams"))
        folder = str(self.on.folder / (state or name))
        return self.on.start(name, [*program, self.on.servers, self.topic, folder, *settings])

    def go_on(self) -> int:
        self.on.write(self.topic, [record(" ".join(WORDS), partition=self.lines % 3)])
        self.lines += 1
        self.counts.extend(self.on.witness.ask("poll"))
        return len(self.counts) // len(WORDS)

    def await_progress(self) -> None:
        goal = self.lines + 10
        await_that(True, "new lines are counted", lambda: self.go_on() >= goal, STARTS_WITHIN_S)

    def expect_exactly_once(self) -> None:
        on, lines, counts = self.on, self.lines, self.counts
        await_that(lines, "lines committed", lambda: sum(on.committed()))
        counts += read(on.witness, lines * len(WORDS) - len(counts))
        counts += [each for _ in range(10) for each in on.witness.ask("poll")]
        for word in WORDS:
            expect([*range(1, lines + 1)],
                   [int(each["value"]) for each in counts if each["key"] == word],
                   f"counts of {word}")


def count_words(on: Stage) -> None:
    counts = WordCounts(on)
    settings = "session.timeout.ms=6000", "heartbeat.interval.ms=300"
    first = counts.start("first", *settings, state="state")
    counts.await_progress()
    with on.without_coordinator(clusters.Coordinator.GROUP):
        counts.await_progress()
        first.kill()
    counts.start("second", *settings, state="state")
    counts.await_progress()
    counts.expect_exactly_once()


def start_connect(on: Stage, main: str, settings: dict[str, object],
                  *words: str) -> subprocess.Popen[bytes]:
    file = on.folder / "connect.properties"
    settings = {"plugin.discovery": "service_load", "offset.flush.interval.ms": 500, **settings}
    file.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
    return on.start("connect", [*programs.JAVA, "-cp", f"{programs.of_maven('connect')}/*",
                                f"org.apache.kafka.connect.{main}", str(file), *words])


def status_of(port: int, method: str, path: str, body: Any = None) -> int:
    try:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as rest:
            rest.request(method, path, body and json.dumps(body),
                         {"Content-Type": "application/json"})
            return rest.getresponse().status
    except OSError as failure:
        raise Failed(failure) from failure


def connect_files(on: Stage) -> None:
    """From a file to a topic to a file; a second worker goes on by what the first has stored."""
    topic, (port,) = on.create(), clusters.free_ports(1)
    source, sink = on.folder / "source", on.folder / "sink"
    sink.touch()

    def start_worker(lines: int) -> subprocess.Popen[bytes]:
        source.write_text("".join(f"{line}\n" for line in LINES[:lines]))
        worker = start_connect(on, "cli.ConnectDistributed", {
            "bootstrap.servers": on.servers, "group.id": on.name,
            **login.for_java("", "producer.", "consumer.", "admin."),
            "listeners": f"http://127.0.0.1:{port}", "exactly.once.source.support": "enabled",
            **{f"{part}.converter": "org.apache.kafka.connect.storage.StringConverter"
               for part in ("key", "value")},
            **{f"{what}.storage.topic": f"{topic}-{what}"
               for what in ("config", "offset", "status")}})
        await_that(200, "its health", lambda: status_of(port, "GET", "/health"), STARTS_WITHIN_S)
        return worker

    def await_copy(lines: int) -> None:
        await_that(LINES[:lines], "the sink's file", lambda: sink.read_text().splitlines())
        await_that([True], "the sink has committed",
                   lambda: [offset >= lines for offset in on.committed(group="connect-sink")])

    first = start_worker(20)
    for file, settings in ((source, {"connector.class": "FileStreamSource", "topic": topic}),
                           (sink, {"connector.class": "FileStreamSink", "topics": topic})):
        expect(201, status_of(port, "PUT", f"/connectors/{file.name}/config",
                              {**settings, "file": str(file)}), f"creating the {file.name}")
    await_copy(20)
    first.terminate()
    first.wait(STARTS_WITHIN_S)
    start_worker(40)
    await_copy(40)


def mirror(on: Stage, source: clusters.Cluster) -> None:
    """A topic of `source` comes to the step's cluster, with its settings and a group's offset."""
    on.callback(source.stop)
    there = on.client("source", programs.WITNESS, source.kafka_bootstrap)
    there.ask("create_topic", topic=on.name, partitions=1, replicas=1,
              settings={"retention.ms": "7200000"})
    write(there, on.name, [record(line) for line in LINES], idempotent=True)
    await_that(None, "a commit there",
               lambda: there.ask("seek_group", group=on.name, topic=on.name, offset=len(LINES)))
    far = type(source).__name__.lower()
    start_connect(on, "mirror.MirrorMaker", {
        "clusters": f"{far},near", f"{far}->near.enabled": "true",
        f"{far}.bootstrap.servers": source.kafka_bootstrap, "near.bootstrap.servers": on.servers,
        **login.for_java("near."),
        "near.plugin.discovery": "service_load", "near.offset.flush.interval.ms": 500,
        "offset-syncs.topic.replication.factor": 1, "replication.factor": 3, "offset.lag.max": 0,
        "sync.topic.acls.enabled": "false", "sync.group.offsets.enabled": "true",
        "sync.group.offsets.interval.seconds": 1, "emit.checkpoints.interval.seconds": 1,
    }, "--clusters", "near")
    copy = f"{far}.{on.name}"
    await_that("7200000", "retention.ms of the copy",
               lambda: on.witness.ask("settings", topic=copy)["retention.ms"], STARTS_WITHIN_S)
    await_that([len(LINES)], "the group's offset", lambda: on.committed(topic=copy),
               STARTS_WITHIN_S)
    on.expect_values(copy, LINES)


def mirror_kafka(on: Stage) -> None:
    mirror(on, clusters.Kafka(on.folder, 1, clusters.jars(), ["offsets.topic.num.partitions=1"]))


def mirror_weir(on: Stage) -> None:
    if not isinstance(on.cluster, clusters.Weir | SecuredWeir):
        raise NotImplementedError
    mirror(on, clusters.Weir(on.folder, 1, on.cluster.bin))


def shout(on: Stage) -> None:
    topic, loud = on.create(), on.create("-loud")
    on.write(topic, [record(line) for line in LINES])
    on.start("spring", [
        *programs.of_java("applications/Shouter.java", programs.of_maven("spring"), "shouter."),
        f"--topic={topic}", f"--spring.kafka.bootstrap-servers={on.servers}",
        *map("=".join, login.for_java("--spring.kafka.properties.").items()),
        "--spring.kafka.consumer.auto-offset-reset=earliest",
        f"--spring.kafka.producer.transaction-id-prefix={topic}-"])
    await_that([len(LINES)], "the listener's offset", on.committed, STARTS_WITHIN_S)
    on.expect_values(loud, [line.upper() for line in LINES])


STEPS: dict[str, Callable[[Stage], None]] = {
    "Connect 4.3.2, distributed: file source and sink, the worker restarted": connect_files,
    "MirrorMaker 2, 4.3.2: from Weir": mirror_weir,
    "MirrorMaker 2, 4.3.2: from Kafka": mirror_kafka,
    "Spring Boot 4.2.1: @KafkaListener, KafkaTemplate, transactions": shout,
    "Streams 4.4.0: word count, exactly_once_v2, it and its coordinator killed": count_words,
}
