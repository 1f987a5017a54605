# SPDX-License-Identifier: Apache-2.0
"""What every client does with transactions. Each of them writes to all partitions of a topic."""

import re
import time
from collections.abc import Callable

from clusters import Coordinator
from group import Group
from stage import Stage
from steps import PARTITIONS, await_that, expect, record

from client import Failed


class Writer:
    def __init__(self, on: Stage, name: str = "writer") -> None:
        self.topic = on.name
        self.client = on.client(name, on.library, on.servers)
        self.client.ask("open_transactional", name=on.name)

    def begin(self, value: str) -> "Writer":
        self.client.ask("begin")
        self.client.ask("send", topic=self.topic,
                        records=[record(value, partition=i) for i in range(PARTITIONS)])
        self.client.ask("flush")
        return self

    def consume(self, topic: str, before: int) -> "Writer":
        self.client.ask("consumed", name=self.topic, topic=topic, before=before)
        return self

    def commit(self) -> None:
        self.client.ask("commit")

    def abort(self) -> None:
        self.client.ask("abort")


def commits_and_aborts(on: Stage) -> None:
    topic = on.create(partitions=PARTITIONS)
    writer = Writer(on)
    for number in "123":
        writer.begin("aborted").abort()
        writer.begin(number).commit()
    on.expect_values(topic, ["1", "2", "3"], PARTITIONS)


def reads_committed(on: Stage) -> None:
    group = Group(on, "eager")
    writer = Writer(on)
    writer.begin("0").abort()
    writer.begin("1").commit()
    writer.begin("2")
    on.write(group.topic, [record("3")])
    group.join("reader")
    await_that([1], "what is read", lambda: group.numbers(0))
    time.sleep(0.5)
    expect([1], group.numbers(0), "what is read while a transaction is open")
    writer.commit()
    await_that([1, 2, 3], "what is read after its commit", lambda: group.numbers(0))


def fences(on: Stage) -> None:
    topic = on.create(partitions=PARTITIONS)
    old = Writer(on, "old").begin("old")
    new = Writer(on, "new").begin("new")
    try:
        old.commit()
    except Failed as refusal:
        if not re.search("(?i)fenced|old epoch|newer producer", str(refusal)):
            raise
    else:
        raise Failed("the older producer has committed")
    new.commit()
    on.expect_values(topic, ["new"], PARTITIONS)


def commits_offsets(on: Stage) -> None:
    topic, source = on.create(partitions=PARTITIONS), on.create("-source")
    on.write(source, [record()] * 3)
    writer = Writer(on)
    writer.begin("1").consume(source, 1)
    expect([], on.committed(topic=source), "offsets before the commit")
    writer.commit()
    await_that([1], "offsets after the commit", lambda: on.committed(topic=source))
    writer.begin("2").consume(source, 2).abort()
    writer.begin("3").commit()
    on.expect_values(topic, ["1", "3"], PARTITIONS)
    expect([1], on.committed(topic=source), "offsets after an abort")


def loses_coordinator(on: Stage) -> None:
    topic = on.create(partitions=PARTITIONS)
    writer = Writer(on).begin("before")
    other = on.create("-other")
    with on.without_coordinator(Coordinator.TRANSACTION):
        if not on.library.retries_end_txn:
            # Adding a partition is retried until the new coordinator has loaded the transaction.
            writer.client.ask("send", topic=other, records=[record("other", partition=0)])
            writer.client.ask("flush")
        writer.commit()
        writer.begin("after").commit()
        on.expect_values(topic, ["before", "after"], PARTITIONS)


STEPS: dict[str, Callable[[Stage], None]] = {
    "transactions: commit and abort": commits_and_aborts,
    "transactions: read_committed": reads_committed,
    "transactions: fencing": fences,
    "transactions: offsets": commits_offsets,
    "transactions: the coordinator killed": loses_coordinator,
}
