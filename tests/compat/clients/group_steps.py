# SPDX-License-Identifier: Apache-2.0
"""What every client does as a member of a group, in each protocol that it has."""

import re
import time
from collections.abc import Callable

from clusters import Coordinator
from group import Group
from stage import Stage
from steps import PARTITIONS, await_that, expect

SHORT_SESSION_MS = 6000


def pair(group: Group, **wishes_of_b: object) -> None:
    group.join("a")
    group.await_shares(a=6)
    group.join("b", **wishes_of_b)
    group.await_shares(a=3, b=3)
    group.work()


def grows_and_shrinks(group: Group) -> None:
    pair(group)
    group.await_protocol(group.protocol)
    given_up = {partition for _, partition in group.told("revoked", by="a")}
    expect(6 if group.protocol == "eager" else 3, len(given_up), "partitions that a gave up")
    group.join("c")
    group.await_shares(a=2, b=2, c=2)
    group.work()
    group.leave("a")
    await_that(2, "members, before a session could end", lambda: group.described()["members"],
               within_s=3)
    group.await_shares(b=3, c=3)
    group.work()


def pauses(group: Group) -> None:
    pair(group, session_ms=SHORT_SESSION_MS)
    group.freeze("b")
    group.await_shares(a=6)
    group.thaw("b")
    group.await_shares(a=3, b=3)
    group.work()


def restarts_static_member(group: Group) -> None:
    # On a busy machine, Java takes longer to start than the cluster's short session lasts.
    group.on.witness.ask("set_group", group=group.on.name, name="consumer.session.timeout.ms",
                         value=str(group.session_ms))
    pair(group, instance="b")
    revoked = group.told("revoked", by="a")
    group.leave("b")
    group.join("b", instance="b")
    group.await_shares(a=3, b=3)
    group.work()
    expect([], group.told("revoked", by="a")[len(revoked):], "what the other member gave up")


def resumes(group: Group) -> None:
    """The first begins at the earliest record; the second at neither end, but at the commit."""
    for name, reset in ("a", "earliest"), ("b", "latest"):
        group.write()
        group.join(name, reset=reset)
        group.work()
        group.leave(name)


def resets_to_latest(group: Group) -> None:
    def reads_what_is_written() -> bool:
        group.write()
        return all(map(group.numbers, range(PARTITIONS)))
    group.write()
    before = group.written
    group.join("a", reset="latest")
    group.await_shares(a=6)
    await_that(True, "every partition is read", reads_what_is_written)
    expect([], [each for each in group.told("read") if int(each[-1]) < before], "old records read")


def resets_to_none(group: Group) -> None:
    group.write()
    group.join("a", reset="none")
    await_that(True, "the member misses a commit", lambda: any(
        re.search("NoOffsetForPartition|no (previously|prior) commit", " ".join(words))
        for words in group.told("failed")))
    expect([], group.told("read"), "records read")


def subscribes_by_regex(group: Group) -> None:
    group.on.create("-other")
    group.join("a", topic=f"^{group.topic}(-[0-9]+)?$")
    group.await_shares(a=6)
    group.work()
    group.on.create("-2", partitions=2)
    group.await_shares(a=8)


def migrates(group: Group) -> None:
    group.join("a", protocol="cooperative")
    group.work()
    group.await_protocol("cooperative")
    group.join("b")
    group.await_shares(a=3, b=3)
    group.await_protocol("KIP-848")
    group.work()
    group.leave("b")
    group.await_shares(a=6)
    group.await_protocol("cooperative")
    group.work()


def outlives_coordinator(group: Group) -> None:
    with group.on.without_coordinator(Coordinator.GROUP):
        await_that([group.written] * PARTITIONS, "offsets after the kill", group.on.committed)
        group.work()
        # Some heartbeats long: a member that was forgotten would hear of it.
        time.sleep(1)
        group.await_shares(a=3, b=3)


def loses_coordinator(group: Group) -> None:
    if group.on.library.rejoins_new_coordinator:
        group.session_ms = SHORT_SESSION_MS
        group.may_repeat = True
        pair(group)
        outlives_coordinator(group)
    else:
        pair(group)
        revoked = group.told("revoked")
        outlives_coordinator(group)
        expect([], group.told("revoked")[len(revoked):], "what the members gave up")


def step(do: Callable[[Group], None], protocol: str) -> Callable[[Stage], None]:
    return lambda on: do(Group(on, protocol))


ALL = ["eager", "cooperative", "KIP-848"]

STEPS = {f"{name}, {protocol}": step(do, protocol) for name, do, protocols in [
    ("a member pauses past its session", pauses, ALL),
    ("a group grows and shrinks", grows_and_shrinks, ALL),
    ("a static member restarted", restarts_static_member, ALL),
    ("topics by regex", subscribes_by_regex, ["KIP-848"]),
    ("a live group from classic and back", migrates, ["KIP-848"]),
    ("auto.offset.reset=earliest, commit, resume", resumes, ["eager", "KIP-848"]),
    ("auto.offset.reset=latest", resets_to_latest, ["eager", "KIP-848"]),
    ("auto.offset.reset=none", resets_to_none, ["eager", "KIP-848"]),
    ("the group's coordinator killed", loses_coordinator, ALL),
] for protocol in protocols}
