# SPDX-License-Identifier: Apache-2.0
"""A consumer group and its producers. The ledger knows no groups, so the checker judges them."""

import contextlib
from functools import partial

from tests.blackbox.blackbox_test import judge
from tests.blackbox.consumers import Group, read_logs, run_rdkafka_member
from tests.blackbox.history import History, Partition
from tests.blackbox.producers import RdkafkaProducer
from tests.blackbox.worker import Worker
from tests.stage.stage import eventually

GROUP, PAYMENTS = "billing", "payments"
PARTITIONS = [Partition(PAYMENTS, number) for number in range(2)]


class GroupLoad(contextlib.ExitStack):
    def __init__(self, bootstrap: str, seed: int) -> None:
        super().__init__()
        settings = {"bootstrap.servers": bootstrap}
        self._plain = RdkafkaProducer("plain", PARTITIONS, seed, settings)
        self._last = RdkafkaProducer("last", PARTITIONS, seed, settings)
        self._group = Group(GROUP, (PAYMENTS,), bootstrap)
        self._producing = Worker("plain", self._plain.run)
        member = partial(run_rdkafka_member, self._group)
        self._members = [Worker("member", member) for _ in PARTITIONS]
        self.callback(self._plain.close)
        self.callback(self._last.close)
        for worker in (self._producing, *self._members):
            self.callback(worker.stop)

    def raise_failure(self) -> None:
        for worker in (self._producing, *self._members):
            worker.raise_failure()

    def judge(self) -> None:
        self._producing.join()
        self._last.send_to_each_partition()
        ends = {send.partition: send.offset for send in self._last.history.sends}
        assert None not in ends.values(), self._last.history
        logs = read_logs(self._group.bootstrap, ends)

        def group_has_caught_up() -> None:
            self.raise_failure()
            assert self._group.has_reached(ends), f"{GROUP} is stuck"

        eventually(group_has_caught_up)
        for member in self._members:
            member.stop()
        for member in self._members:
            member.join()
        judge(History([self._plain.history, self._last.history], [self._group.history], logs))
