# SPDX-License-Identifier: Apache-2.0
"""The calls of README.md by confluent-kafka, which is librdkafka in Python."""

import sys
from typing import Any

import confluent_kafka
import login
from calls import bytes_of, serve, text_of
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import (
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewPartitions,
    NewTopic,
)


def result(futures: dict[Any, Any]) -> Any:
    """Of the one thing that was asked for."""
    return next(iter(futures.values())).result(60)


class Client:
    def __init__(self, servers: str) -> None:
        self.servers = {"bootstrap.servers": servers, **login.for_librdkafka()}
        self.admin = AdminClient(self.servers)
        self.producer: Any = None
        self.consumer: Any = None
        self.outsiders: dict[str, Consumer] = {}
        self.trouble: list[str] = []

    def version(self) -> str:
        return f"confluent-kafka {confluent_kafka.__version__}"

    def open_writer(self, codec: str, acks: str, idempotent: bool) -> None:
        self.producer = Producer({**self.servers, "compression.type": codec, "acks": acks,
                                  "enable.idempotence": idempotent})

    def send(self, topic: str, records: list[dict[str, Any]]) -> None:
        def settle(error: Any, _: Any) -> None:
            if error:
                self.trouble.append(str(error))
        for record in records:
            self.producer.produce(
                topic, partition=record["partition"], key=bytes_of(record["key"]),
                value=bytes_of(record["value"]), headers=[tuple(h) for h in record["headers"]],
                timestamp=record["timestamp"] or 0, on_delivery=settle)
        self.producer.poll(0)

    def flush(self) -> None:
        left = self.producer.flush(60)
        trouble, self.trouble = self.trouble, []
        if left or trouble:
            raise RuntimeError(f"{left} records are not settled; {trouble[:1]}")

    def open_transactional(self, name: str) -> None:
        self.producer = Producer({**self.servers, "transactional.id": name})
        self.producer.init_transactions(60)

    def begin(self) -> None:
        self.producer.begin_transaction()

    def consumed(self, name: str, topic: str, before: int) -> None:
        self.producer.send_offsets_to_transaction(
            [TopicPartition(topic, 0, before)], self.outsider(name).consumer_group_metadata(), 60)

    def commit(self) -> None:
        self.producer.commit_transaction(60)

    def abort(self) -> None:
        self.producer.abort_transaction(60)

    def open_reader(self, topic: str, offsets: dict[str, int]) -> None:
        if self.consumer:
            self.consumer.close()
        self.consumer = Consumer({**self.servers, "group.id": "none", "enable.auto.commit": False,
                                  "auto.offset.reset": "error",
                                  "isolation.level": "read_committed"})
        self.consumer.assign([TopicPartition(topic, int(each), offset)
                              for each, offset in offsets.items()])

    def poll(self) -> list[dict[str, Any]]:
        read = []
        for record in self.consumer.consume(1000, timeout=0.1):
            if record.error():
                raise RuntimeError(record.error().str())
            read.append({"partition": record.partition(), "offset": record.offset(),
                         "key": text_of(record.key()), "value": text_of(record.value()),
                         "timestamp": record.timestamp()[1],
                         "headers": [[name, text_of(value)]
                                     for name, value in record.headers() or []]})
        return read

    def ends(self, topic: str, partition: int) -> list[int]:
        return list(self.consumer.get_watermark_offsets(TopicPartition(topic, partition), 30))

    def offset_at(self, topic: str, partition: int, timestamp: int) -> int | None:
        found = self.consumer.offsets_for_times([TopicPartition(topic, partition, timestamp)], 30)
        return found[0].offset if found[0].offset >= 0 else None

    def create_topic(self, topic: str, partitions: int, replicas: int,
                     settings: dict[str, str]) -> None:
        result(self.admin.create_topics([NewTopic(topic, partitions, replicas, config=settings)]))

    def delete_topic(self, topic: str) -> None:
        result(self.admin.delete_topics([topic]))

    def partitions(self, topic: str) -> int:
        topics = self.admin.list_topics(timeout=30).topics
        return len(topics[topic].partitions) if topic in topics else 0

    def add_partitions(self, topic: str, count: int) -> None:
        result(self.admin.create_partitions([NewPartitions(topic, count)]))

    def settings(self, topic: str) -> dict[str, str]:
        told = result(self.admin.describe_configs([ConfigResource("topic", topic)]))
        return {name: entry.value for name, entry in told.items()}

    def configure(self, kind: str, resource: str, name: str, value: str) -> None:
        entry = ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET)
        result(self.admin.incremental_alter_configs(
            [ConfigResource(kind, resource, incremental_configs=[entry])]))

    def set(self, topic: str, name: str, value: str) -> None:
        self.configure("topic", topic, name, value)

    def set_group(self, group: str, name: str, value: str) -> None:
        self.configure("group", group, name, value)

    def delete_records(self, topic: str, partition: int, before: int) -> None:
        result(self.admin.delete_records([TopicPartition(topic, partition, before)]))

    def nodes(self) -> int:
        return len(self.admin.describe_cluster().result(60).nodes)

    def group(self, group: str) -> dict[str, Any]:
        told = result(self.admin.describe_consumer_groups([group]))
        return {"type": told.type.name, "members": len(told.members)}

    def outsider(self, group: str) -> Consumer:
        """No member. The admin client would do, but it aborts when a coordinator is dead."""
        if group not in self.outsiders:
            self.outsiders[group] = Consumer(
                {**self.servers, "group.id": group, "isolation.level": "read_uncommitted"})
        return self.outsiders[group]

    def committed(self, group: str, topic: str) -> list[int]:
        partitions = self.admin.list_topics(topic, timeout=10).topics[topic].partitions
        asked = [TopicPartition(topic, each) for each in sorted(partitions)]
        told = self.outsider(group).committed(asked, 10)
        return [each.offset for each in told if each.offset >= 0]

    def seek_group(self, group: str, topic: str, offset: int) -> None:
        self.outsider(group).commit(offsets=[TopicPartition(topic, 0, offset)], asynchronous=False)


serve(Client(sys.argv[1]))
