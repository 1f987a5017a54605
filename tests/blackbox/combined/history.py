# SPDX-License-Identifier: Apache-2.0
"""What clients and the operator were told, in the shape of tests/combined/ledger/history.h."""

import subprocess
import threading
import time
from collections.abc import Iterator
from dataclasses import astuple, dataclass, field
from typing import Any, NamedTuple

from tests.stage.stage import built

JUDGE = "tests/combined/ledger/judge"
ACCEPTED, REJECTED = 0, 2


def now() -> int:
    return time.time_ns() // 1_000_000


class Partition(NamedTuple):
    # A number for the topic's id.
    topic: int
    number: int


class Sighting(NamedTuple):
    id: int
    key: str
    value: str | None


@dataclass
class Record:
    partition: Partition
    key: str
    value: str | None
    transaction: int | None
    sent_at: int
    offset: int | None = None
    acknowledged_at: int | None = None
    is_queued: bool = False
    is_routed: bool = False
    is_copied: bool = False
    copy_of: int | None = None


@dataclass
class Transaction:
    is_commit_requested: bool = False
    committed_at: int | None = None
    settled_at: int | None = None


class Read(NamedTuple):
    kind: str
    partition: Partition
    began_at: int
    ended_at: int
    end: int
    is_final: bool
    length: int
    records: list[tuple[int, Sighting]]


@dataclass
class Setting:
    """A retention or a compaction, and when it applied."""

    topic: int
    ms: int
    since: int
    until: int | None = None


@dataclass
class History:
    records: list[Record] = field(default_factory=list)
    transactions: list[Transaction] = field(default_factory=list)
    settings: dict[str, list[Setting]] = field(default_factory=dict)
    # The other lines, each as its kind and its fields.
    facts: list[tuple[Any, ...]] = field(default_factory=list)
    reads: list[Read] = field(default_factory=list)
    # By topic, the route's copies and the dead letters that an audit has read, with their offsets.
    outputs: dict[str, set[tuple[int, Sighting]]] = field(default_factory=dict)
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def add(self, to: list[Any], item: Any) -> int:
        """Returns its id. Any thread may call it."""
        with self._lock:
            to.append(item)
            return len(to) - 1

    def note(self, kind: str, *fields: Any) -> None:
        self.facts.append((kind, *fields))

    def note_setting(self, kind: str, topic: int, ms: int | None, since: int) -> None:
        """Begins its period, or ends it if `ms` is None."""
        periods = self.settings.setdefault(kind, [])
        current = next((s for s in periods if s.topic == topic and s.until is None), None)
        if current and ms is None:
            current.until = now()
        elif not current and ms is not None:
            periods.append(Setting(topic, ms, since))

    def note_output(self, topic: str, seen: set[tuple[int, Sighting]]) -> None:
        """The ledger asks for a copy only while the original is in its topic."""
        missing = self.outputs.get(topic, set()) - seen
        assert not missing, f"{topic} has lost {len(missing)} records, such as {min(missing)}"
        self.outputs[topic] = seen

    def text(self) -> str:
        lines = [("record", astuple(each)) for each in self.records]
        lines += [("transaction", astuple(each)) for each in self.transactions]
        lines += [(kind, astuple(each)) for kind, its in self.settings.items() for each in its]
        return "".join(" ".join(_words(line)) + "\n" for line in (*lines, *self.facts, *self.reads))

    def violations(self) -> list[str]:
        judged = subprocess.run(
            [built() / JUDGE], input=self.text(), capture_output=True, text=True, check=False
        )
        assert judged.returncode == (1 if judged.stdout else 0), judged.stderr
        return judged.stdout.splitlines()


def _words(value: Any) -> Iterator[str]:
    if isinstance(value, tuple | list):
        for each in value:
            yield from _words(each)
    else:
        yield "-" if value is None else str(int(value) if isinstance(value, bool) else value)
