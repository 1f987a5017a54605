# SPDX-License-Identifier: Apache-2.0
"""The calls of README.md by aiokafka."""

import asyncio
import sys
from collections.abc import Coroutine
from typing import Any

import aiokafka
import login
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.admin import AIOKafkaAdminClient, NewPartitions, NewTopic, RecordsToDelete
from aiokafka.admin.config_resource import ConfigResource, ConfigResourceType
from calls import bytes_of, serve, text_of

TIMEOUT_S = 60


def refuse(errors: list[tuple[Any, ...]]) -> None:
    """Of (topic, code, words) each: an admin client that returns refusals does not raise them."""
    for topic, code, *words in errors:
        if code:
            raise RuntimeError(f"{topic}: error {code} {words}")


class Client:
    """Its loop runs while a call is answered, and stands still between them."""

    def __init__(self, servers: str) -> None:
        self.servers = servers
        self.loop = asyncio.new_event_loop()
        self.admin = self.run(self.started(AIOKafkaAdminClient, bootstrap_servers=servers))
        self.producer: Any = None
        self.consumer: Any = None
        self.sent: list[asyncio.Future[Any]] = []

    def run(self, work: Coroutine[Any, Any, Any]) -> Any:
        return self.loop.run_until_complete(asyncio.wait_for(work, TIMEOUT_S))

    @staticmethod
    async def started(kind: Any, **settings: Any) -> Any:
        made = kind(**settings, **login.for_python())
        await made.start()
        return made

    def version(self) -> str:
        return f"aiokafka {aiokafka.__version__}"

    def open_writer(self, codec: str, acks: str, idempotent: bool) -> None:
        if self.producer:
            self.run(self.producer.stop())
        self.producer = self.run(self.started(
            AIOKafkaProducer, bootstrap_servers=self.servers,
            compression_type=None if codec == "none" else codec,
            acks="all" if acks == "all" else int(acks), enable_idempotence=idempotent))

    def send(self, topic: str, records: list[dict[str, Any]]) -> None:
        async def send_all() -> None:
            for record in records:
                self.sent.append(await self.producer.send(
                    topic, partition=record["partition"], key=bytes_of(record["key"]),
                    value=bytes_of(record["value"]), timestamp_ms=record["timestamp"],
                    headers=[(name, value.encode()) for name, value in record["headers"]]))
        self.run(send_all())

    def flush(self) -> None:
        sent, self.sent = self.sent, []

        async def settle() -> None:
            await asyncio.gather(*sent)
        self.run(settle())

    def open_transactional(self, name: str) -> None:
        self.producer = self.run(self.started(
            AIOKafkaProducer, bootstrap_servers=self.servers, transactional_id=name))

    def begin(self) -> None:
        self.run(self.producer.begin_transaction())

    def consumed(self, name: str, topic: str, before: int) -> None:
        offsets = {TopicPartition(topic, 0): before}
        self.run(self.producer.send_offsets_to_transaction(offsets, name))

    def commit(self) -> None:
        self.run(self.producer.commit_transaction())

    def abort(self) -> None:
        self.run(self.producer.abort_transaction())

    def open_reader(self, topic: str, offsets: dict[str, int]) -> None:
        if self.consumer:
            self.run(self.consumer.stop())
        self.consumer = self.run(self.started(
            AIOKafkaConsumer, bootstrap_servers=self.servers, auto_offset_reset="none"))

        async def choose() -> None:
            self.consumer.assign([TopicPartition(topic, int(each)) for each in offsets])
            for each, offset in offsets.items():
                self.consumer.seek(TopicPartition(topic, int(each)), offset)
        self.run(choose())

    def poll(self) -> list[dict[str, Any]]:
        return [{"partition": r.partition, "offset": r.offset, "key": text_of(r.key),
                 "value": text_of(r.value), "timestamp": r.timestamp,
                 "headers": [[name, text_of(value)] for name, value in r.headers]}
                for some in self.run(self.consumer.getmany(timeout_ms=100)).values()
                for r in some]

    def ends(self, topic: str, partition: int) -> list[int]:
        one = TopicPartition(topic, partition)
        return [self.run(self.consumer.beginning_offsets([one]))[one],
                self.run(self.consumer.end_offsets([one]))[one]]

    def offset_at(self, topic: str, partition: int, timestamp: int) -> int | None:
        one = TopicPartition(topic, partition)
        found = self.run(self.consumer.offsets_for_times({one: timestamp}))[one]
        return found.offset if found else None

    def create_topic(self, topic: str, partitions: int, replicas: int,
                     settings: dict[str, str]) -> None:
        made = NewTopic(topic, partitions, replicas, topic_configs=settings)
        refuse(self.run(self.admin.create_topics([made])).topic_errors)

    def delete_topic(self, topic: str) -> None:
        refuse(self.run(self.admin.delete_topics([topic])).topic_error_codes)

    def partitions(self, topic: str) -> int:
        topics = {each["topic"]: each for each in self.run(self.admin.describe_topics())}
        return len(topics[topic]["partitions"]) if topic in topics else 0

    def add_partitions(self, topic: str, count: int) -> None:
        self.run(self.admin.create_partitions({topic: NewPartitions(count)}))

    def settings(self, topic: str) -> dict[str, str]:
        asked = ConfigResource(ConfigResourceType.TOPIC, topic)
        code, words, _, _, entries = self.run(self.admin.describe_configs([asked]))[0].resources[0]
        refuse([(topic, code, words)])
        return {entry[0]: entry[1] for entry in entries}

    def set(self, topic: str, name: str, value: str) -> None:
        wanted = ConfigResource(ConfigResourceType.TOPIC, topic, {name: value})
        code, words, *_ = self.run(self.admin.alter_configs([wanted]))[0].resources[0]
        refuse([(topic, code, words)])

    def delete_records(self, topic: str, partition: int, before: int) -> None:
        self.run(self.admin.delete_records(
            {TopicPartition(topic, partition): RecordsToDelete(before)}))

    def nodes(self) -> int:
        return len(self.run(self.admin.describe_cluster())["brokers"])


serve(Client(sys.argv[1]))
