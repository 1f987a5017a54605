# SPDX-License-Identifier: Apache-2.0
"""What every client does, step by step; a step fails by an exception that says what was wrong."""

import random
import string
import threading
import time
from collections.abc import Callable
from typing import Any

from client import Client, Failed

PARTITIONS = 6
REPLICAS = 3
# How long anything may take to be true everywhere.
COMES_TRUE_WITHIN_S = 30

Record = dict[str, Any]
Harm = Callable[[], None]


def record(value: str | None = "value", key: str | None = None, **more: Any) -> Record:
    return {"partition": 0, "key": key, "value": value, "headers": [], "timestamp": None, **more}


def expect(wanted: Any, got: Any, what: str) -> None:
    if got != wanted:
        raise Failed(f"{what}: {str(got)[:200]}, not {str(wanted)[:200]}")


def await_that(wanted: Any, what: str, ask: Callable[[], Any],
               within_s: float = COMES_TRUE_WITHIN_S) -> None:
    """Each node learns of a change in its own time, and a client asks any of them."""
    def said() -> Any:
        try:
            return ask()
        except Failed as failure:
            return failure
    until = time.monotonic() + within_s
    while (got := said()) != wanted and time.monotonic() < until:
        time.sleep(0.05)
    expect(wanted, got, what)


def create(client: Client, topic: str, partitions: int = 1,
           settings: dict[str, str] | None = None) -> None:
    client.ask("create_topic", topic=topic, partitions=partitions, replicas=REPLICAS,
               settings=settings or {})
    await_that(partitions, "partitions", lambda: client.ask("partitions", topic=topic))


def write(client: Client, topic: str, records: list[Record], codec: str = "none",
          acks: str = "all", idempotent: bool = False) -> None:
    client.ask("open_writer", codec=codec, acks=acks, idempotent=idempotent)
    client.ask("send", topic=topic, records=records)
    client.ask("flush")


def read(client: Client, count: int) -> list[Record]:
    """Of the reader that is open; fewer where no more come."""
    records: list[Record] = []
    until = time.monotonic() + COMES_TRUE_WITHIN_S
    while len(records) < count and time.monotonic() < until:
        records += client.ask("poll")
    return records


def write_and_read(records: list[Record], **settings: Any) -> Callable[[Client, str, Harm], None]:
    """Writes them to a topic of their own, and reads them back as they were."""
    def step(client: Client, topic: str, _: Harm) -> None:
        create(client, topic)
        write(client, topic, records, **settings)
        client.ask("open_reader", topic=topic, offsets={"0": 0})
        got = read(client, len(records))
        expect(len(records), len(got), "records that came back")
        for i, (wrote, came) in enumerate(zip(records, got)):
            for part, value in wrote.items():
                if value is not None or part != "timestamp":
                    expect(value, came[part], f"{part} of record {i}")
    return step


def compressed(codec: str) -> Callable[[Client, str, Harm], None]:
    def step(client: Client, topic: str, harm: Harm) -> None:
        write_and_read(KEYED, codec=codec)(client, topic, harm)
        # A client that does not trust a broker with a codec leaves it out, and says nothing.
        create(client, f"{topic}-narrow", settings={"max.message.bytes": "20000"})
        write(client, f"{topic}-narrow", [record("a" * 100_000)], codec=codec)
    return step


def offsets(client: Client, topic: str, _: Harm) -> None:
    create(client, topic)
    now = int(time.time() * 1000)
    write(client, topic, [record(timestamp=now + i * 1000) for i in range(5)])
    client.ask("open_reader", topic=topic, offsets={"0": 3})
    expect([3, 4], [each["offset"] for each in read(client, 2)], "offsets from 3 on")
    expect([0, 5], client.ask("ends", topic=topic, partition=0), "first offset and end")
    at = [client.ask("offset_at", topic=topic, partition=0, timestamp=now + ms)
          for ms in (0, 1500, 9000)]
    expect([0, 2, None], at, "offsets by time")


def delete_records(client: Client, topic: str, _: Harm) -> None:
    create(client, topic)
    write(client, topic, [record()] * 5)
    client.ask("delete_records", topic=topic, partition=0, before=3)
    client.ask("open_reader", topic=topic, offsets={"0": 3})
    expect([3, 5], client.ask("ends", topic=topic, partition=0), "first offset and end")


def topics(client: Client, topic: str, _: Harm) -> None:
    create(client, topic)
    client.ask("add_partitions", topic=topic, count=3)
    await_that(3, "partitions", lambda: client.ask("partitions", topic=topic))
    client.ask("delete_topic", topic=topic)
    await_that(0, "partitions", lambda: client.ask("partitions", topic=topic))


def settings_of_topics(client: Client, topic: str, _: Harm) -> None:
    def setting() -> str:
        return str(client.ask("settings", topic=topic)["retention.ms"])
    create(client, topic, settings={"retention.ms": "3600000"})
    await_that("3600000", "retention.ms", setting)
    client.ask("set", topic=topic, name="retention.ms", value="7200000")
    await_that("7200000", "retention.ms", setting)


def nodes(client: Client, _: str, __: Harm) -> None:
    expect(3, client.ask("nodes"), "nodes")


def through_kills(client: Client, topic: str, harm: Harm) -> None:
    """Numbers go to each partition, and come back, while `harm` is done: each once, in order."""
    create(client, topic, PARTITIONS)
    client.ask("open_writer", codec="lz4", acks="all", idempotent=True)
    client.ask("open_reader", topic=topic, offsets={str(i): 0 for i in range(PARTITIONS)})
    sent = 0
    got: list[Record] = []

    def go_on() -> None:
        nonlocal sent
        client.ask("send", topic=topic, records=[
            record(str(number), partition=i)
            for number in range(sent, sent + 10) for i in range(PARTITIONS)])
        sent += 10
        got.extend(client.ask("poll"))

    while len(got) < 1000:
        go_on()
    harming = threading.Thread(target=harm)
    harming.start()
    try:
        while harming.is_alive():
            go_on()
    finally:
        harming.join()
    client.ask("flush")
    got += read(client, sent * PARTITIONS - len(got))
    for i in range(PARTITIONS):
        numbers = [int(each["value"]) for each in got if each["partition"] == i]
        wrong = next((n for n, number in enumerate(numbers) if n != number), len(numbers))
        if wrong != sent or len(numbers) != sent:
            raise Failed(f"partition {i}: {len(numbers)} of {sent} records; after {wrong} of them "
                         f"come {numbers[wrong:wrong + 5]}")


KEYED = [record(f"value {i} " * 20, f"key {i}") for i in range(100)]
NOW_MS = int(time.time() * 1000)
LARGE = "".join(random.Random(1).choices(string.printable, k=900_000))

STEPS: dict[str, Callable[[Client, str, Harm], None]] = {
    "uncompressed": write_and_read(KEYED),
    "gzip": compressed("gzip"),
    "snappy": compressed("snappy"),
    "lz4": compressed("lz4"),
    "zstd": compressed("zstd"),
    "headers": write_and_read([record(headers=[["a", "1"], ["a", "2"], ["b", ""]])]),
    "empty and null keys and values": write_and_read(
        [record("value", None), record("value", ""), record("", "key"), record(None, "key")]),
    "timestamps": write_and_read([record(timestamp=NOW_MS - i * 1000) for i in range(10)]),
    "a record of 900 KB": write_and_read([record(LARGE)]),
    "acks=0": write_and_read(KEYED, acks="0"),
    "acks=1": write_and_read(KEYED, acks="1"),
    "acks=all": write_and_read(KEYED, acks="all"),
    "idempotent producer": write_and_read(KEYED, idempotent=True),
    "offsets: first, end, by time": offsets,
    "topics: create, grow, delete": topics,
    "settings of topics": settings_of_topics,
    "delete records": delete_records,
    "list the nodes": nodes,
    "a node and the active controller killed": through_kills,
}
