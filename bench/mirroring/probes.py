# SPDX-License-Identifier: Apache-2.0
"""What the benchmark observes through librdkafka, in the same way for both copiers."""

import contextlib
import struct
import time

import clusters
import confluent_kafka as rdkafka  # type: ignore[import-not-found]

PATIENCE_S = 180
RECORD_BYTES = 1024


def new_consumer(bootstrap: str, group: str = "probe") -> rdkafka.Consumer:
    settings = {"bootstrap.servers": bootstrap, "group.id": group, "enable.auto.commit": False}
    return rdkafka.Consumer(settings | {"socket.nagle.disable": True})


def new_producer(bootstrap: str) -> rdkafka.Producer:
    settings = {"bootstrap.servers": bootstrap, "linger.ms": 0, "socket.nagle.disable": True}
    # This allows five requests in flight. Otherwise a slow source would queue one for each record.
    return rdkafka.Producer(settings | {"enable.idempotence": True})


def await_topic(bootstrap: str, topic: str, partitions: int) -> None:
    def has_leaders() -> bool:
        return len(clusters.leaders_of(topic, bootstrap)) == partitions

    clusters.wait_for(f"the topic {topic}", PATIENCE_S, has_leaders)


def end_offsets(consumer: rdkafka.Consumer, topic: str, partitions: int) -> list[int]:
    """With one request. The timestamp -1 stands for the high watermark."""
    latest = [rdkafka.TopicPartition(topic, index, -1) for index in range(partitions)]
    deadline = time.monotonic() + PATIENCE_S
    while True:
        try:
            return [each.offset for each in consumer.offsets_for_times(latest, PATIENCE_S)]
        except rdkafka.KafkaException:
            # The metadata names a leader before that has opened a new partition.
            if time.monotonic() > deadline:
                raise
            time.sleep(0.5)


def ends_at(bootstrap: str, topic: str, partitions: int) -> list[int]:
    with contextlib.closing(new_consumer(bootstrap)) as consumer:
        return end_offsets(consumer, topic, partitions)


def await_offsets(consumer: rdkafka.Consumer, topic: str, ends: list[int]) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while (found := end_offsets(consumer, topic, len(ends))) != ends:
        if time.monotonic() > deadline:
            raise SystemExit(f"{topic} has {sum(found)} of {sum(ends)} records")
        time.sleep(0.02 + len(ends) / 10_000)


def commit_ends(bootstrap: str, topic: str, partitions: int) -> list[int]:
    """As a group, named like the topic, that has read all of it."""
    with contextlib.closing(new_consumer(bootstrap, topic)) as consumer:
        ends = end_offsets(consumer, topic, partitions)
        offsets = [rdkafka.TopicPartition(topic, index, end) for index, end in enumerate(ends)]
        consumer.committed(offsets[:1], PATIENCE_S)
        consumer.commit(offsets=offsets, asynchronous=False)
        return ends


def committed_offsets(bootstrap: str, topic: str, partitions: int) -> list[int]:
    with contextlib.closing(new_consumer(bootstrap, topic)) as consumer:
        wanted = [rdkafka.TopicPartition(topic, index) for index in range(partitions)]
        return [each.offset for each in consumer.committed(wanted, PATIENCE_S)]


def delays_ms(
    source: tuple[str, str], copy: tuple[str, str], partitions: int, rate: int, count: int
) -> list[float]:
    """For each record, from its send until a consumer of the copy has it, in the order of arrival.

    `source` and `copy` are a bootstrap server and a topic.
    """
    producer = new_producer(source[0])
    producer.list_topics(source[1], PATIENCE_S)
    delays: list[float] = []
    with contextlib.closing(new_consumer(copy[0])) as consumer:
        ends = enumerate(end_offsets(consumer, copy[1], partitions))
        consumer.assign([rdkafka.TopicPartition(copy[1], index, end) for index, end in ends])
        start, sent = time.monotonic(), 0
        while len(delays) < count:
            now = time.monotonic()
            if now > start + count / rate + PATIENCE_S:
                raise SystemExit(f"{copy[1]} has only {len(delays)} of {count} records")
            while sent < min(count, (now - start) * rate):
                value = struct.pack("d", now).ljust(RECORD_BYTES)
                producer.produce(source[1], value, partition=sent % partitions)
                sent += 1
            producer.poll(0)
            if (record := consumer.poll(0.001)) is not None and not record.error():
                delays.append(
                    1000 * (time.monotonic() - struct.unpack_from("d", record.value())[0])
                )
    return delays
