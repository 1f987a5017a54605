# SPDX-License-Identifier: Apache-2.0
"""The two ways to copy topics from one Kafka broker into one Weir node."""

import abc
import os
import pathlib
import signal
import subprocess
from collections.abc import Sequence

import clusters
import programs

# What an operator would set for throughput and for low lag. It copies nothing but records.
MIRROR_MAKER_SETTINGS = """
clusters = kafka, weir
kafka->weir.enabled = true
replication.factor = 1
emit.heartbeats.enabled = false
emit.checkpoints.enabled = false
emit.offset-syncs.enabled = false
sync.topic.acls.enabled = false
kafka.consumer.receive.buffer.bytes = -1
kafka.consumer.max.partition.fetch.bytes = 4194304
kafka.consumer.max.poll.records = 4000
weir.producer.send.buffer.bytes = -1
weir.producer.batch.size = 524288
weir.producer.linger.ms = 0
weir.config.storage.replication.factor = 1
weir.offset.storage.replication.factor = 1
weir.status.storage.replication.factor = 1
weir.plugin.discovery = service_load
# It is frozen while a backlog is produced, and while the mirror has its turn.
weir.session.timeout.ms = 300000
weir.rebalance.timeout.ms = 300000
weir.request.timeout.ms = 310000
"""


class Copier(abc.ABC):
    """It copies only between resume and pause."""

    @abc.abstractmethod
    def copy_of(self, topic: str) -> str:
        """The topic's name in Weir."""

    @abc.abstractmethod
    def pids(self) -> list[int]:
        """Its processes besides Weir's."""

    @abc.abstractmethod
    def pause(self) -> None: ...

    @abc.abstractmethod
    def resume(self) -> None: ...


class Mirror(Copier):
    def __init__(self, source: str, weir: clusters.Weir, topics: Sequence[str]) -> None:
        self.weir = weir
        self.name = topics[0]
        filters = [word for topic in topics for word in ("--topic", topic)]
        weir.ask("mirror", "create", self.name, "--source", source, *filters)

    def copy_of(self, topic: str) -> str:
        return topic

    def pids(self) -> list[int]:
        return []

    def pause(self) -> None:
        self.weir.ask("mirror", "pause", self.name)

    def resume(self) -> None:
        self.weir.ask("mirror", "resume", self.name)

    def promote(self) -> None:
        self.weir.ask("mirror", "promote", self.name, "--yes")


class MirrorMaker(Copier):
    def __init__(
        self,
        folder: pathlib.Path,
        kafka: clusters.Kafka,
        weir: clusters.Weir,
        topics: Sequence[str],
        compression: str,
    ) -> None:
        own = {
            "kafka.bootstrap.servers": kafka.bootstrap,
            "weir.bootstrap.servers": weir.kafka_bootstrap,
            "kafka->weir.topics": ",".join(topics),
            "weir.producer.compression.type": compression,
            "tasks.max": len(os.sched_getaffinity(0)),
        }
        settings = folder / "mm2.properties"
        settings.write_text(
            MIRROR_MAKER_SETTINGS + "".join(f"{key} = {value}\n" for key, value in own.items())
        )
        command = ["java", "-Xms1g", "-Xmx2g", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20"]
        command += ["-cp", f"{programs.of_maven('connect')}/*"]
        command += ["org.apache.kafka.connect.mirror.MirrorMaker", str(settings)]
        with (folder / "mm2.log").open("wb") as log:
            self.jvm = subprocess.Popen([*command, "--clusters", "weir"], stdout=log, stderr=log)

    def copy_of(self, topic: str) -> str:
        return f"kafka.{topic}"

    def pids(self) -> list[int]:
        return [self.jvm.pid]

    # A restart would lose the code that the JVM has compiled.
    def pause(self) -> None:
        self.jvm.send_signal(signal.SIGSTOP)

    def resume(self) -> None:
        self.jvm.send_signal(signal.SIGCONT)

    def stop(self) -> None:
        self.jvm.kill()
        self.jvm.wait()
