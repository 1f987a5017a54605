# SPDX-License-Identifier: Apache-2.0
"""What a client's share consumer does. A record's value tells the member what to do with it."""

import collections
import contextlib
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

import clusters
from group import Group
from stage import Stage
from steps import PARTITIONS, await_that, expect, record
from tools import Tools

from client import Failed

# Well below the 30 s of an acquisition lock, and above the 5 s between two heartbeats.
RELEASED_WITHIN_S = 20


def share_group(on: Stage, acknowledgement: str = "implicit") -> Group:
    on.witness.ask("set_group", group=on.name, name="share.auto.offset.reset", value="earliest")
    return Group(on, acknowledgement)


def values(group: Group, event: str, by: str = "") -> set[str]:
    return {value for _, value, *_ in group.told(event, by)}


def delivery_counts(group: Group) -> dict[str, list[int]]:
    counts = collections.defaultdict(list)
    for _, value, count in group.told("delivered"):
        counts[value].append(int(count))
    return dict(counts)


def finish(group: Group) -> None:
    """No member had an error, and no record came again after its confirmed accept."""
    for name, process in group.members.items():
        if process.returncode is None:
            group.leave(name)
    expect([], group.told("failed"), "errors of the members")
    accepted = set()
    for name, event, *words in group.events():
        if event == "accepted":
            accepted.add(tuple(words))
        if event == "delivered" and tuple(words[:2]) in accepted:
            raise Failed(f"{name} got {words[1]} of partition {words[0]} after it was accepted")


@contextlib.contextmanager
def writing(group: Group) -> Iterator[None]:
    """Records keep coming meanwhile, and all have been delivered afterwards."""
    stop = threading.Event()

    def keep_writing() -> None:
        while not stop.wait(0.02):
            group.write()

    with ThreadPoolExecutor(1) as pool:
        writer = pool.submit(keep_writing)
        try:
            yield
        finally:
            stop.set()
        writer.result()
    await_that(
        group.written * PARTITIONS,
        "different records delivered",
        lambda: len({(partition, value) for partition, value, _ in group.told("delivered")}),
    )


def await_progress(group: Group) -> None:
    """Each member has a record confirmed that is not written yet, and so has each partition."""
    first = group.written + 10

    def has_progress() -> set[str]:
        return {
            each
            for name, event, *words in group.events()
            if event == "accepted" and int(words[1]) >= first
            for each in (name, words[0])
        }

    await_that({*group.members, *map(str, range(PARTITIONS))}, "progress", has_progress)


def pair(on: Stage) -> Group:
    group = share_group(on)
    group.join("a")
    group.join("b")
    return group


def splits(on: Stage) -> None:
    group = pair(on)
    with writing(group):
        await_progress(group)
    finish(group)
    expect(group.written * PARTITIONS, len(group.told("delivered")), "deliveries")


def settles(on: Stage) -> None:
    group = share_group(on, "explicit")
    wanted = {"accept": [1], "release-once": [1, 2], "reject": [1], "release": [1, 2, 3, 4, 5]}
    on.write(group.topic, [record(value) for value in wanted])
    group.join("a")
    await_that(wanted, "delivery counts", lambda: delivery_counts(group))
    on.write(group.topic, [record("last")])
    await_that({"accept", "release-once", "last"}, "accepted", lambda: values(group, "accepted"))
    finish(group)
    expect(wanted | {"last": [1]}, delivery_counts(group), "delivery counts at the end")


def renews(on: Stage) -> None:
    group = share_group(on, "explicit")
    on.write(group.topic, [record("renew")])
    group.join("a")
    await_that({"renew"}, "accepted", lambda: values(group, "accepted"))
    finish(group)
    expect({"renew"}, values(group, "renewed"), "renewed")
    expect({1}, set(delivery_counts(group)["renew"]), "delivery counts")


def reads_committed(on: Stage) -> None:
    on.witness.ask("set_group", group=on.name, name="share.isolation.level", value="read_committed")
    group = share_group(on)
    on.witness.ask("open_transactional", name=on.name)
    for value, end in ("first", "commit"), ("aborted", "abort"), ("last", "commit"):
        on.witness.ask("begin")
        on.write(group.topic, [record(value)])
        on.witness.ask(end)
    group.join("a")
    await_that({"first", "last"}, "accepted", lambda: values(group, "accepted"))
    finish(group)
    expect({"first": [1], "last": [1]}, delivery_counts(group), "delivery counts")


def crashes(on: Stage) -> None:
    # With one partition, both members are assigned it.
    group = share_group(on)
    topic = on.create("-single")
    on.write(topic, [record("hang-once")])
    group.join("a", topic=topic)
    await_that({"hang-once"}, "delivered", lambda: values(group, "delivered"))
    group.members["a"].kill()
    group.members["a"].wait()
    group.join("b", topic=topic)
    await_that(
        {"hang-once": [1, 2]}, "delivery counts", lambda: delivery_counts(group), RELEASED_WITHIN_S
    )
    finish(group)


def survives(on: Stage, kills_coordinator: bool) -> None:
    group = pair(on)
    with writing(group):
        await_progress(group)
        coordinator = on.cluster.coordinator(clusters.Coordinator.GROUP, on.name)
        # Each node leads two of the partitions.
        others = [each for each in on.servers.split(",") if each != coordinator]
        on.cluster.kill(coordinator if kills_coordinator else others[0])
        try:
            await_progress(group)
        finally:
            on.cluster.restart_killed()
            on.cluster.healthy()
        await_progress(group)
    # A record whose accept was forgotten would be available by now.
    time.sleep(1)
    finish(group)


def consume_in_console(on: Stage) -> None:
    topic = share_group(on).topic
    on.write(topic, [record("one"), record("two")])
    tools = Tools(clusters.jars(), on.servers, topic, on.folder)
    consume = f"kafka-console-share-consumer --topic {topic} --group {on.name} --timeout-ms 30000"
    tools.run(f"{consume} --max-messages 2 --release", "one\ntwo\n")
    tools.run(
        f"{consume} --max-messages 2 --formatter-property print.delivery=true",
        r"Delivery:[2-5]\tone\nDelivery:[2-5]\ttwo\n",
    )
    on.write(topic, [record("three")])
    tools.run(f"{consume} --max-messages 1 --reject", "(?m)^three$")


STEPS: dict[str, Callable[[Stage], None]] = {
    "share groups: two members split the records": splits,
    "share groups: accept, release, reject, delivery limit": settles,
    "share groups: renew a lock": renews,
    "share groups: read_committed": reads_committed,
    "share groups: a member crashes with a record": crashes,
    "share groups: a partition's leader killed": lambda on: survives(on, kills_coordinator=False),
    "share groups: the coordinator killed": lambda on: survives(on, kills_coordinator=True),
}
TOOL_STEPS: dict[str, Callable[[Stage], None]] = {
    "kafka-console-share-consumer": consume_in_console
}
