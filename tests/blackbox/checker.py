# SPDX-License-Identifier: Apache-2.0
"""Holds a history against what each kind of client is promised. Pure."""

import bisect
import itertools
from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from tests.blackbox.history import (
    Assignment,
    Entry,
    GroupHistory,
    Guarantee,
    History,
    Outcome,
    Partition,
    ProducerHistory,
    Send,
)

# The offsets at which each record of each partition is stored.
Positions = dict[tuple[Partition, str], list[int]]


class Violation(NamedTuple):
    kind: str
    detail: str


def check(history: History) -> list[Violation]:
    positions: Positions = defaultdict(list)
    for partition, log in history.logs.items():
        for offset, record in log:
            positions[partition, record].append(offset)
    found = list(_check_logs(history))
    for producer in history.producers:
        for send in producer.sends:
            found += _check_send(send, producer.guarantee, positions[send.partition, send.record])
        found += _check_order(producer, positions)
        found += _check_atomicity(producer, positions)
    for group in history.groups:
        found += _check_group(group, history.logs)
    return found


def _check_logs(history: History) -> Iterator[Violation]:
    sent = {(s.partition, s.record) for producer in history.producers for s in producer.sends}
    for partition, log in history.logs.items():
        for before, after in itertools.pairwise(log):
            if after.offset <= before.offset:
                yield Violation("offsets not increasing", f"{partition}: {before}, then {after}")
        for entry in log:
            if (partition, entry.record) not in sent:
                yield Violation("never sent", f"{partition}: {entry}")


def _check_send(send: Send, guarantee: Guarantee, offsets: list[int]) -> Iterator[Violation]:
    def violation(kind: str) -> Violation:
        return Violation(kind, f"{send} is stored at {offsets}")

    if send.is_undisturbed:
        guarantee = Guarantee.EXACTLY_ONCE
    if send.outcome is Outcome.ABORTED and offsets:
        yield violation("aborted but visible")
    if len(offsets) > 1 + send.spans_epochs and guarantee is not Guarantee.AT_LEAST_ONCE:
        yield violation("duplicated")
    if send.outcome is Outcome.ACKNOWLEDGED:
        if not offsets and guarantee is not Guarantee.AT_MOST_ONCE:
            yield violation("lost")
        if offsets and send.offset is not None and send.offset not in offsets:
            yield violation("not at its acknowledged offset")
    # With acks=1 the earlier record may have been lost, and its offset given again.
    if offsets and offsets[0] <= send.sent_after and guarantee is not Guarantee.AT_MOST_ONCE:
        yield violation("before an earlier acknowledgement")


def _check_order(producer: ProducerHistory, positions: Positions) -> Iterator[Violation]:
    previous: dict[Partition, Entry] = {}
    for send in producer.sends:
        offsets = positions[send.partition, send.record]
        may_be_reordered = producer.guarantee is Guarantee.AT_LEAST_ONCE and not send.is_undisturbed
        if send.outcome is not Outcome.ACKNOWLEDGED or not offsets or may_be_reordered:
            continue
        entry = Entry(offsets[0], send.record)
        before = previous.get(send.partition)
        if before and entry.offset < before.offset:
            yield Violation("reordered", f"{send.partition}: {before} was sent before {entry}")
        previous[send.partition] = entry


def _check_atomicity(producer: ProducerHistory, positions: Positions) -> Iterator[Violation]:
    """Of the transactions whose outcome the producer was not told; the others are checked above."""
    visibility: dict[int, set[bool]] = defaultdict(set)
    for send in producer.sends:
        if send.transaction is not None and send.outcome is Outcome.UNKNOWN:
            visibility[send.transaction].add(bool(positions[send.partition, send.record]))
    for transaction, seen in visibility.items():
        if len(seen) > 1:
            yield Violation("partial transaction", f"number {transaction} of {producer.name}")


def _check_group(group: GroupHistory, logs: dict[Partition, list[Entry]]) -> Iterator[Violation]:
    delivered: dict[Partition, set[Entry]] = defaultdict(set)
    for assignment in group.assignments:
        delivered[assignment.partition].update(assignment.entries)
        for kind, detail in _check_assignment(assignment, logs[assignment.partition]):
            yield Violation(kind, f"{group.name}, {assignment.partition}: {detail}")
    for partition, log in logs.items():
        missed = [entry for entry in log if entry not in delivered[partition]]
        if partition.topic in group.topics and missed:
            detail = f"{group.name}, {partition}: {len(missed)} records, from {missed[0]} on"
            yield Violation("never delivered", detail)


def _check_assignment(assignment: Assignment, log: list[Entry]) -> Iterator[Violation]:
    """A member reads a stretch of the log, in order, from the committed offset or later."""
    if not assignment.entries:
        return
    first = assignment.entries[0]
    if first.offset < assignment.committed:
        yield Violation("commit forgotten", f"{first} is below offset {assignment.committed}")
    start = bisect.bisect_left(log, first.offset, key=lambda entry: entry.offset)
    stretch = log[start : start + len(assignment.entries)]
    for got, expected in itertools.zip_longest(assignment.entries, stretch):
        if got == expected:
            continue
        if got not in log:
            yield Violation("delivered but not in the log", str(got))
        elif expected is None or got.offset < expected.offset:
            yield Violation("delivered again", str(got))
        else:
            yield Violation("skipped", f"{got} came in place of {expected}")
        return
