#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Three nodes in three racks and librdkafka: how often a produced byte crosses racks."""

import collections
import re
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from tests.stage.launcher import Launcher
from tests.stage.stage import Stage, eventually
from tests.telemetry.processes_test import series_of

RECORDS = ("x" * 1000 + "\n") * 100


class ThreeRacks(Launcher):
    listeners = (*Launcher.listeners, "http")

    def flags(self, name):
        return [f"--rack=zone-{name[-1]}", "--threads=2"] if name in self.nodes else []


class CrossRackTraffic(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.stage = cls.enterClassContext(Stage())
        cls.cluster = ThreeRacks(cls.stage, ["c1"], ["n1", "n2", "n3"])
        cls.cluster.launch("--wait=60")
        cls.cluster.await_active_nodes()

    def setUp(self):
        self.topic = self._testMethodName
        self.stage.weir("config", "set", "weir.client.racks=0.0.0.0/0=zone-3, 127.0.0.0/8=zone-1")

    def create(self, *options):
        self.stage.weir("topic", "create", self.topic, "-p3", *options)

    def produce_and_consume(self, *consumer_options):
        kcat = ("kcat", "-b", self.cluster.addresses("kafka"), "-t", self.topic)
        for partition in range(3):
            self.stage.run(*kcat, "-P", f"-p{partition}", given=RECORDS)
        self.assertEqual(self.stage.run(*kcat, "-Cc300", *consumer_options), RECORDS * 3)

    def crossings(self, metric="weir_cross_rack_bytes_total"):
        """By cause, the metric's bytes for each produced byte."""
        produced, by_cause = 0, collections.Counter()
        for node in self.cluster.nodes:
            series = series_of(self.cluster.address(node, "http"))
            produced += series.get(f'weir_produced_bytes_total{{topic="{self.topic}"}}', 0)
            for name, value in series.items():
                if match := re.match(f'{metric}{{topic="{self.topic}",cause="(.*)"', name):
                    by_cause[match[1]] += value
        return {cause: round(total / produced, 1) for cause, total in by_cause.items()}

    def test_by_default_two_thirds_of_the_clients_bytes_cross(self):
        self.create()
        self.produce_and_consume()
        self.assertEqual(self.crossings(), {"replication": 2, "produce": 0.7, "fetch": 0.7})

    def test_a_consumer_that_names_its_rack_reads_there(self):
        self.create()
        self.produce_and_consume("-Xclient.rack=zone-2")
        self.assertEqual(self.crossings(), {"replication": 2, "produce": 0.7})

    def test_leaders_in_the_clients_rack_leave_only_replication(self):
        self.create("-cweir.leader.racks=zone-1")
        self.produce_and_consume()
        self.assertEqual(self.crossings(), {"replication": 2})
        with self.assertRaisesRegex(AssertionError, "outside the topic's weir.leader.racks"):
            self.stage.weir("partition", "transfer-leader", f"{self.topic}/0", "2")

    def test_clients_of_an_unknown_rack_are_counted_apart(self):
        self.stage.weir("config", "set", "weir.client.racks=10.0.0.0/8=zone-1")
        self.create()
        self.produce_and_consume()
        self.assertEqual(self.crossings(), {"replication": 2})
        unknown = self.crossings("weir_unknown_rack_bytes_total")
        self.assertEqual(unknown, {"produce": 1, "fetch": 1})

    def test_a_rebalance_copies_replicas_into_the_leader_racks(self):
        def is_reported():
            return "no_replica_in_leader_racks" in str(self.stage.weir("cluster", "health"))

        self.create("-r1", "-cweir.leader.racks=zone-1")
        self.produce_and_consume()
        self.stage.weir("topic", "configure", self.topic, "weir.leader.racks=zone-2")
        eventually(lambda: self.assertTrue(is_reported()))
        self.stage.run("weir", "cluster", "rebalance", "--yes", "--wait=100")
        eventually(lambda: self.assertFalse(is_reported()))
        self.assertEqual(self.crossings(), {"reassignment": 1})


if __name__ == "__main__":
    unittest.main()
