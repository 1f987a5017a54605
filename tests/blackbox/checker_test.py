#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""The checker finds each violation, and accepts what a kind of client is not protected from."""

import sys
import unittest
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.blackbox.checker import check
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

PARTITION = Partition("topic", 0)


def entries(records: str) -> list[Entry]:
    """A letter for each offset; "." where no record is visible."""
    return [Entry(offset, record) for offset, record in enumerate(records) if record != "."]


def sends(records: str, outcome: Outcome = Outcome.ACKNOWLEDGED, **fields: Any) -> list[Send]:
    return [Send(record, PARTITION, outcome, **fields) for record in records]


def kinds(
    sent: list[Send],
    log: list[Entry],
    guarantee: Guarantee = Guarantee.EXACTLY_ONCE,
    groups: tuple[GroupHistory, ...] = (),
) -> set[str]:
    history = History([ProducerHistory("producer", guarantee, sent)], [*groups], {PARTITION: log})
    return {violation.kind for violation in check(history)}


class ProducersTest(unittest.TestCase):
    def test_holds_each_producer_to_its_own_guarantee(self) -> None:
        cases = [
            ("abc", "", set()),
            ("ac", "lost", {Guarantee.AT_LEAST_ONCE, Guarantee.EXACTLY_ONCE}),
            ("abbc", "duplicated", {Guarantee.AT_MOST_ONCE, Guarantee.EXACTLY_ONCE}),
            ("acb", "reordered", {Guarantee.AT_MOST_ONCE, Guarantee.EXACTLY_ONCE}),
            ("abcx", "never sent", set(Guarantee)),
        ]
        for log, kind, protected in cases:
            for guarantee in Guarantee:
                with self.subTest(log=log, guarantee=guarantee):
                    expected = {kind} if guarantee in protected else set()
                    self.assertEqual(kinds(sends("abc"), entries(log), guarantee), expected)

    def test_excuses_nothing_while_nothing_fails(self) -> None:
        for log, kind in [("ac", "lost"), ("abbc", "duplicated"), ("acb", "reordered")]:
            for guarantee in Guarantee:
                found = kinds(sends("abc", is_undisturbed=True), entries(log), guarantee)
                self.assertEqual(found, {kind})

    def test_lets_an_unacknowledged_record_be_stored_or_not(self) -> None:
        for log in ["", "a", "ab"]:
            self.assertEqual(kinds(sends("ab", Outcome.UNKNOWN), entries(log)), set())
        self.assertEqual(kinds(sends("a", Outcome.UNKNOWN), entries("aa")), {"duplicated"})

    def test_lets_a_new_producer_epoch_repeat_a_record_once(self) -> None:
        self.assertEqual(kinds(sends("ab", spans_epochs=True), entries("abab")), set())
        self.assertEqual(kinds(sends("a", spans_epochs=True), entries("aaa")), {"duplicated"})

    def test_finds_a_wrong_acknowledged_offset(self) -> None:
        self.assertEqual(kinds(sends("a", offset=1), entries(".a")), set())
        found = kinds(sends("a", offset=0), entries(".a"))
        self.assertEqual(found, {"not at its acknowledged offset"})

    def test_finds_a_record_before_one_that_was_acknowledged_before_it_was_sent(self) -> None:
        sent = sends("a", offset=1) + sends("b", sent_after=1)
        found = kinds(sent, entries("ba"), Guarantee.AT_LEAST_ONCE)
        self.assertEqual(found, {"before an earlier acknowledgement"})

    def test_finds_offsets_that_do_not_increase(self) -> None:
        found = kinds(sends("ab"), [Entry(0, "a"), Entry(0, "b")])
        self.assertEqual(found, {"offsets not increasing"})

    def test_finds_an_aborted_record(self) -> None:
        sent = sends("a", Outcome.ABORTED, transaction=1)
        self.assertEqual(kinds(sent, []), set())
        self.assertEqual(kinds(sent, entries("a")), {"aborted but visible"})

    def test_takes_all_or_nothing_of_a_transaction_with_an_unknown_outcome(self) -> None:
        sent = sends("ab", Outcome.UNKNOWN, transaction=1)
        self.assertEqual(kinds(sent, []), set())
        self.assertEqual(kinds(sent, entries("ab")), set())
        self.assertEqual(kinds(sent, entries("a")), {"partial transaction"})


class GroupsTest(unittest.TestCase):
    def kinds(self, *read: list[Entry], committed: int = 0, topic: str = "topic") -> set[str]:
        """Of a group that had these assignments, the last one after `committed` was committed."""
        group = GroupHistory("group", (topic,), [Assignment(PARTITION, 0, each) for each in read])
        if read:
            group.assignments[-1].committed = committed
        return kinds(sends("abc"), entries("ab.c"), groups=(group,))

    def test_accepts_redelivery_of_what_was_not_committed(self) -> None:
        self.assertEqual(self.kinds(entries("ab"), [], entries(".b.c"), committed=1), set())

    def test_finds_redelivery_of_what_was_committed(self) -> None:
        found = self.kinds(entries("ab"), entries(".b.c"), committed=2)
        self.assertEqual(found, {"commit forgotten"})

    def test_finds_redelivery_within_an_assignment(self) -> None:
        self.assertEqual(self.kinds(entries("ab") + entries(".b.c")), {"delivered again"})
        self.assertEqual(self.kinds(entries("ab.c") + entries("...c")), {"delivered again"})

    def test_finds_a_record_that_a_member_skipped(self) -> None:
        self.assertEqual(self.kinds(entries("a..c"), entries(".b")), {"skipped"})

    def test_finds_a_record_that_no_member_got(self) -> None:
        self.assertEqual(self.kinds(entries("a"), entries("...c")), {"never delivered"})
        self.assertEqual(self.kinds(topic="another"), set())

    def test_finds_a_delivered_record_that_vanished(self) -> None:
        found = self.kinds(entries("abx"), entries("...c"))
        self.assertEqual(found, {"delivered but not in the log"})


if __name__ == "__main__":
    unittest.main()
