# SPDX-License-Identifier: Apache-2.0
"""What the clients of one run did and were told, and what the cluster holds in the end."""

import enum
from dataclasses import dataclass, field
from typing import NamedTuple


class Partition(NamedTuple):
    topic: str
    number: int

    def __str__(self) -> str:
        return f"{self.topic}-{self.number}"


class Entry(NamedTuple):
    """A record as a consumer got it. `record` is its name and the checksum of its value."""

    offset: int
    record: str


class Guarantee(enum.Enum):
    # acks=1 without retries: an acknowledged record may be lost, but none is duplicated.
    AT_MOST_ONCE = enum.auto()
    # acks=all with retries: none is lost, but a retry may duplicate and reorder records.
    AT_LEAST_ONCE = enum.auto()
    # Idempotent or transactional.
    EXACTLY_ONCE = enum.auto()


class Outcome(enum.Enum):
    UNKNOWN = enum.auto()
    # For a transactional record: committed.
    ACKNOWLEDGED = enum.auto()
    ABORTED = enum.auto()


@dataclass
class Send:
    record: str
    partition: Partition
    outcome: Outcome = Outcome.UNKNOWN
    # As acknowledged, if the client was told.
    offset: int | None = None
    # The highest offset of the partition that had been acknowledged to its producer before.
    sent_after: int = -1
    # Sent and acknowledged while nothing failed, so that there was no reason to retry or lose it.
    is_undisturbed: bool = False
    transaction: int | None = None
    # Its producer bumped its own epoch meanwhile. No broker can recognize a retry in a new epoch.
    spans_epochs: bool = False


@dataclass
class ProducerHistory:
    name: str
    guarantee: Guarantee
    # In the order in which the application sent them.
    sends: list[Send] = field(default_factory=list)


@dataclass
class Assignment:
    """What one member of a group read of a partition, from when it got it until it lost it."""

    partition: Partition
    # The group's last acknowledged commit when the assignment began.
    committed: int = 0
    entries: list[Entry] = field(default_factory=list)


@dataclass
class GroupHistory:
    name: str
    topics: tuple[str, ...]
    assignments: list[Assignment] = field(default_factory=list)


@dataclass
class History:
    producers: list[ProducerHistory]
    groups: list[GroupHistory]
    # Read with read_committed after the last fault has healed and the last producer has stopped.
    logs: dict[Partition, list[Entry]]
