# SPDX-License-Identifier: Apache-2.0
"""One run's cluster, with its topics, queue, route and applications."""

import time
from functools import partial
from random import Random
from typing import Any

from tests.blackbox.combined import applications
from tests.blackbox.combined.applications import (
    DEAD_LETTERS,
    EVENTS,
    ORDERS,
    QUEUE,
    ROUTE_TARGET,
    Workload,
)
from tests.blackbox.combined.history import ACCEPTED, Partition, now
from tests.blackbox.worker import Worker
from tests.stage.stage import eventually

TOPICS = (EVENTS, ORDERS, ROUTE_TARGET, DEAD_LETTERS)
ROUTE = "sorter"
LOSS_WINDOW_S = 2
TOMBSTONE_MS = 5000
TIERED = "-cremote.storage.enable=true"


class Deployment:
    def __init__(self, workload: Workload, random: Random) -> None:
        self.workload = workload
        self.random = random
        self.processes = workload.processes
        self.history = workload.history
        self.features = workload.features
        self.weir = workload.processes.ask
        self.changed_at = 0
        self.loss_window_s = LOSS_WINDOW_S
        self._topic_numbers: dict[str, int] = {}
        self._requested: dict[str, str] = {}
        self._workers: list[Worker] = []

    def install(self) -> None:
        self.processes.boot()
        self.deploy()

    def deploy(self) -> None:
        self.weir(
            *("config", "set", "--yes", f"weir.remote.loss.window.ms={self.loss_window_s * 1000}"),
            *("offsets.topic.num.partitions=2", "transaction.state.log.num.partitions=2"),
            "group.share.min.record.lock.duration.ms=1000",
        )
        self.grant_rights()
        self.create_events()
        self.weir("topic", "create", ORDERS, "-p1", TIERED)
        if "queues" in self.features:
            self._create_queue()
        if "routes" in self.features:
            self.weir("topic", "create", ROUTE_TARGET, "-p1", TIERED)
            rule = ROUTE_TARGET + '={"value": {"routed": [true]}}'
            route = (ROUTE, "--source", EVENTS, "--from-beginning", "--rule", rule)
            self.weir("route", "create", *route, user="app")
        self.describe(since=0)
        self.start_applications()
        self.changed_at = now()

    def create_events(self) -> None:
        replicas = self.random.choice((2, 3))
        settings = {
            "cleanup.policy": "compact,delete" if "compaction" in self.features else "delete",
            "remote.storage.enable": str("tiering" in self.features).lower(),
            "local.retention.bytes": self.random.choice((1, 30000, -2)),
            "internal.segment.bytes": 100_000,
            "segment.ms": 2000,
            "retention.ms": -1,
            "delete.retention.ms": TOMBSTONE_MS,
            "min.cleanable.dirty.ratio": self.random.choice((0.01, 0.5)),
            "min.insync.replicas": replicas - 1,
        }
        options = (f"-c{key}={value}" for key, value in settings.items())
        self.weir("topic", "create", EVENTS, "-p2", f"-r{replicas}", *options)
        self._requested = {key: str(value) for key, value in settings.items()}

    def _create_queue(self) -> None:
        allowed = "-cerrors.deadletterqueue.group.enable=true"
        self.weir("topic", "create", DEAD_LETTERS, "-p1", allowed, TIERED)
        self.weir(
            *("config", "set", "--group", QUEUE, "share.isolation.level=read_committed"),
            "share.record.lock.duration.ms=5000",
            f"weir.share.order.by.key={self.random.choice(('true', 'false'))}",
            f"errors.deadletterqueue.topic.name={DEAD_LETTERS}",
        )

    def grant_rights(self) -> None:
        """A route that was created before the cluster was secured belongs to User:ANONYMOUS."""
        for user in ("app", "ANONYMOUS") if self.processes.is_secured else ():
            self.weir("acl", "allow", user, "all", "topic:*", "group:*", "transactional-id:*")

    def events(self) -> Any:
        return self.weir("topic", "describe", EVENTS)

    def setting(self, key: str) -> str:
        """As the operator has asked for it, since the ledger excuses losses by it."""
        return self._requested[key]

    def _expect_settings(self) -> None:
        configs = self.weir("config", "get", "--topic", EVENTS)
        missing = self._requested.items() - {(each["key"], each["value"]) for each in configs}
        assert not missing, f"these settings are not in effect: {missing}"

    def _expect_topics(self) -> None:
        """The ledger judges only partitions that are read, so none may vanish or change its id."""
        listed = {}
        for each in self.weir("topic", "list"):
            topic = self._topic_numbers.setdefault(each["topic_id"], len(self._topic_numbers))
            listed[each["topic"]] = [Partition(topic, i) for i in range(each["partitions"])]
        known = self.workload.partitions
        changed = [name for name in known if listed.get(name) != known[name]]
        assert not changed, f"these topics are missing, or have other ids or partitions: {changed}"
        known |= {name: listed[name] for name in TOPICS if name in listed}

    def describe(self, since: int) -> None:
        """Checks the topics after a change, and notes which retention and compaction apply."""
        eventually(self._expect_settings)
        eventually(self._expect_topics)
        self.changed_at = now()
        topic = self.workload.partitions[EVENTS][0].topic
        retention_ms = int(self.setting("retention.ms"))
        tombstone_ms = TOMBSTONE_MS if "compact" in self.setting("cleanup.policy") else None
        self.history.note_setting(
            "retention", topic, retention_ms if retention_ms >= 0 else None, since
        )
        self.history.note_setting("compaction", topic, tombstone_ms, since)

    def configure(self, *settings: str) -> None:
        since = now()
        self.weir("topic", "configure", EVENTS, *settings, "--yes")
        self._requested.update(each.split("=") for each in settings)
        self.describe(since)

    def await_replicas(self) -> None:
        def all_are_in_sync() -> None:
            for each in self.weir("partition", "list"):
                assert sorted(each["isr"]) == sorted(each["replicas"]), each
                assert not each["removing"], each

        eventually(all_are_in_sync)

    def start_applications(self) -> None:
        self.grant_rights()
        if "queues" in self.features:
            eventually(self._begin_queue)
            work = partial(applications.work, self.workload, Random(self.random.random()))
            self._workers.append(Worker("worker", work))
        self._workers += applications.start_writers(self.workload, self.random)

    def _begin_queue(self) -> None:
        """A queue owes only what is produced after its first fetch."""
        applications.receive(self.workload, ACCEPTED)
        partitions = self.weir("queue", "describe", QUEUE)["partitions"]
        begun = [each for each in partitions if each["start_offset"] not in (None, -1)]
        assert len(begun) == len(self.workload.partitions[EVENTS]), partitions

    def tell_applications_to_stop(self) -> None:
        for worker in self._workers:
            worker.stop()

    def stop_applications(self) -> None:
        """They end their transactions first."""
        self.tell_applications_to_stop()
        while self._workers:
            self._workers.pop().join()

    def run_for(self, least_s: float, most_s: float) -> None:
        time.sleep(self.random.uniform(least_s, most_s))
        for worker in self._workers:
            worker.raise_failure()

    def audit(self) -> None:
        self.stop_applications()
        eventually(self._catch_up)
        self.history.reads = [each._replace(is_final=False) for each in self.history.reads]
        for topic, partitions in self.workload.partitions.items():
            for partition in partitions:
                applications.replay(self.workload, topic, partition, is_final=True)

    def _catch_up(self) -> None:
        for each in self.weir("transaction", "list"):
            assert not each["state"].startswith(("Ongoing", "Prepare")), each
        if "queues" in self.features:
            applications.receive(self.workload, ACCEPTED)
            queue = self.weir("queue", "describe", QUEUE)
            assert (queue["depth"], queue.get("awaiting_dead_letter", 0)) == (0, 0), queue
        if "routes" in self.features:
            route = self.weir("route", "describe", ROUTE)
            assert route["lag"] == 0, route
