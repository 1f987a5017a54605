#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Tiered storage in real processes with two threads each, with kcat at its defaults."""

import json
import sys
import unittest
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import confluent_kafka.admin

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.s3.store import Store
from tests.stage.launcher import Launcher
from tests.stage.stage import PATIENCE_S, Stage, eventually
from tests.tiering.offload import TIERED

KEYS = 20
# Three segments' worth.
RECORDS = [f"key-{n % KEYS}:{n:01000}" for n in range(3000)]
COMPACTED = ("-ccleanup.policy=compact", "-cmin.cleanable.dirty.ratio=0.01")


class Cluster(Stage):
    def __init__(self, store: Store) -> None:
        super().__init__()
        self._store = store

    def boot(self, *nodes: int) -> None:
        self.nodes = nodes
        flags = ["--threads=2", *self._store.flags()]
        self.launcher = Launcher(self, ["c1"], [f"n{node}" for node in nodes], flags)
        self.launcher.launch()
        self.launcher.await_active_nodes()
        self.run(
            *("weir", "config", "set", "weir.remote.loss.window.ms=1000", "min.insync.replicas=1"),
            *("weir.remote.backup.retention.ms=0", "--yes"),
        )

    def bootstrap_servers(self) -> str:
        return self.launcher.addresses("kafka")

    def kcat(self, *words: str) -> tuple[str, ...]:
        return ("kcat", "-b", self.bootstrap_servers(), *words)

    def produce(self, topic: str, records: list[str]) -> None:
        self.run(*self.kcat("-P", "-K:", "-t", topic), given="\n".join(records))

    def consumer(self, topic: str) -> tuple[str, ...]:
        return self.kcat("-C", "-e", "-q", "-K:", "-t", topic)

    def consume(self, topic: str) -> list[str]:
        return self.run(*self.consumer(topic)).splitlines()

    def unhealthy(self, *words: str) -> Any:
        """The output of a command that must exit with 3."""
        script = 'weir "$@" --format json; [ $? = 3 ]'
        return json.loads(self.run("bash", "-c", script, "-", *words))

    def tiering(self, topic: str) -> Any:
        return self.weir("topic", "describe", topic)["tiering"]

    def await_finding(self, reason: str, words: str) -> None:
        def check() -> None:
            health = self.run("bash", "-c", "weir cluster health --format json || true")
            findings = json.loads(health)["findings"]
            assert any(f["reason"] == reason and words in f["message"] for f in findings), findings

        eventually(check)

    def await_health(self) -> None:
        self.run("weir", "cluster", "health", "--wait=100")

    def await_offload(self, topic: str, end: int, *, is_local_deleted: bool = True) -> None:
        """Until all is uploaded and, by default, the oldest records are only in the bucket."""

        def check() -> None:
            (partition,) = self.tiering(topic)["partitions"]
            assert partition["remote_end"] == end, partition
            assert partition["local_start"] or not is_local_deleted, partition

        eventually(check)


def expect(found: object, expected: object) -> None:
    assert found == expected, f"{str(found)[:2000]} is not {str(expected)[:200]}"


class Tiering(unittest.TestCase):
    store: Store
    cluster: Cluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.store = cls.enterClassContext(Store())
        cls.cluster = cls.enterClassContext(Cluster(cls.store))
        cls.cluster.boot(1, 2, 3)
        # All at once, so that the tests do not each wait for uploads and retention.
        topics = dict.fromkeys(("replayed", "interrupted", "scrubbed", "deleted"), TIERED)
        topics["compacted"] = (*TIERED, *COMPACTED)
        # It stays whole on disk, so a replica that lacks a part has started from the bucket.
        topics["moved"] = ("-cremote.storage.enable=true",)
        for topic, settings in topics.items():
            cls.cluster.weir("topic", "create", topic, "-r2", *settings)
            cls.cluster.produce(topic, RECORDS)
        for topic in topics:
            cls.cluster.await_offload(topic, len(RECORDS), is_local_deleted=topic != "moved")

    def objects_of(self, topic: str) -> str:
        """What their keys have in common."""
        return f"/topics/{self.cluster.weir('topic', 'describe', topic)['topic_id']}/"

    def test_a_consumer_replays_and_seeks_by_time_in_the_bucket(self) -> None:
        cluster = self.cluster
        expect(cluster.consume("replayed"), RECORDS)
        stamps = cluster.run(*cluster.consumer("replayed"), "-f", "%T\n").split()
        for stamp in (stamps[0], stamps[len(stamps) // 3], stamps[-1]):
            first = next(n for n, each in enumerate(stamps) if int(each) >= int(stamp))
            found = cluster.run(*cluster.kcat("-Q", "-t", f"replayed:0:{stamp}"))
            self.assertEqual(found.split()[-1], str(first))
        usage = cluster.tiering("replayed")["usage"]
        for counter in ("put_requests", "get_requests", "cache_hits", "downloaded_bytes"):
            self.assertGreater(usage[counter], 0, counter)

    def test_a_failing_bucket_is_explained_and_loses_nothing(self) -> None:
        cluster, topic = self.cluster, "interrupted"
        self.addCleanup(self.store.set_faults)

        self.store.set_faults(is_read_only=True)
        cluster.produce(topic, RECORDS)
        cluster.await_finding("bucket_access_denied", "cannot upload")
        cluster.await_finding("uploads_overdue", f"{topic}/0")
        checks = cluster.unhealthy("check", "bucket")
        failed = {(each["node"], each["check"]) for each in checks if each["status"] == "FAILED"}
        self.assertLessEqual({(1, "put"), (2, "put"), (3, "put")}, failed)

        self.store.set_faults(is_forbidden=True)
        consumer = cluster.start(
            "sh", "-c", 'exec "$@" >out', "-", *cluster.consumer(topic), log="log"
        )
        cluster.await_finding("bucket_access_denied", "cannot use")
        eventually(lambda: self.assertGreater(cluster.tiering(topic)["usage"]["get_requests"], 1))
        self.store.set_faults(is_down=True)
        cluster.await_finding("bucket_unavailable", f"{self.store.url}/cluster")
        self.assertIsNone(consumer.poll())

        self.store.set_faults()
        self.assertEqual(consumer.wait(PATIENCE_S), 0)
        expect((cluster.folder / "out").read_text().splitlines(), RECORDS * 2)
        cluster.await_offload(topic, 2 * len(RECORDS))
        self.assertEqual({each["status"] for each in cluster.weir("check", "bucket")}, {"OK"})
        cluster.await_health()

    def test_a_new_replica_copies_nothing_and_takes_over_from_a_killed_leader(self) -> None:
        cluster = self.cluster
        (partition,) = cluster.weir("partition", "list", "moved")
        leader, (newcomer,) = partition["leader"], set(cluster.nodes) - set(partition["replicas"])
        cluster.weir("partition", "reassign", f"moved/0={leader},{newcomer}", "--wait=100")

        cluster.launcher.kill(f"n{leader}")
        self.addCleanup(cluster.await_health)
        self.addCleanup(cluster.launcher.start_process, f"n{leader}")
        eventually(
            lambda: expect(cluster.weir("partition", "list", "moved")[0]["leader"], newcomer)
        )
        eventually(lambda: expect(cluster.tiering("moved")["unavailable_nodes"], [leader]))
        eventually(
            lambda: expect(cluster.tiering("moved")["partitions"][0]["local_start"], len(RECORDS))
        )
        expect(cluster.consume("moved"), RECORDS)
        cluster.produce("moved", RECORDS[:5])
        cluster.await_offload("moved", len(RECORDS) + 5)
        expect(cluster.consume("moved"), RECORDS + RECORDS[:5])

    def test_a_scrub_finds_a_corrupt_object_until_it_is_put_back(self) -> None:
        cluster, scrub = self.cluster, ("bucket", "scrub", "--topic=scrubbed", "--wait")
        folder = self.objects_of("scrubbed") + "0/data/"

        def first_objects() -> list[str]:
            return [key for key in self.store.objects() if folder + "0" * 20 in key]

        # A failed upload may have left another one, until the next sweep.
        eventually(lambda: expect(len(first_objects()), 1))
        (key,) = first_objects()
        content = self.store.get(key)
        self.store.put(key, content[:100] + bytes([content[100] ^ 1]) + content[101:])
        self.addCleanup(self.store.put, key, content)

        def damaged() -> list[tuple[str, str]]:
            found = cluster.unhealthy(*scrub)["damaged_objects"]
            return [(f"cluster/{each['key']}", each["status"]) for each in found]

        eventually(lambda: expect(damaged(), [(key, "CORRUPT")]))
        cluster.await_finding("damaged_objects", "scrubbed/0 is corrupt")
        self.store.put(key, content)
        eventually(lambda: cluster.weir(*scrub))
        self.addCleanup(self.store.set_faults)
        self.store.set_faults(is_read_only=True)
        self.assertRaisesRegex(AssertionError, "no backup has followed", cluster.weir, *scrub)
        self.store.set_faults()
        cluster.await_health()

    def test_a_second_cluster_with_the_same_prefix_is_refused(self) -> None:
        with Cluster(self.store) as second:
            second.boot(1)
            second.await_finding(
                "bucket_foreign", self.cluster.weir("cluster", "info")["cluster_id"]
            )
            self.assertEqual(second.weir("bucket", "status")["nodes"][0]["claim"], "FOREIGN")
        self.cluster.await_health()

    def test_a_topic_without_settings_is_uploaded_and_a_manifest_leaves_that_alone(self) -> None:
        cluster = self.cluster
        manifest = cluster.folder / "topic.yaml"
        manifest.write_text("kind: topic\nname: applied\n")
        cluster.run("weir", "apply", "-f", str(manifest), "--yes")
        cluster.run("weir", "apply", "-f", str(manifest), "--prune", "config", "--check")
        self.assertNotIn("remote.storage", cluster.run("weir", "export", "topic:applied"))
        admin = confluent_kafka.admin.AdminClient(
            {"bootstrap.servers": cluster.bootstrap_servers()}
        )
        admin.create_topics([confluent_kafka.admin.NewTopic("created", 1)])["created"].result()
        cluster.produce("created", RECORDS[:5])
        cluster.await_offload("created", 5, is_local_deleted=False)
        for topic in ("applied", "created"):
            resource = confluent_kafka.admin.ConfigResource("topic", topic)
            config = admin.describe_configs([resource])[resource].result()["remote.storage.enable"]
            self.assertEqual((config.value, config.is_default), ("true", True))
        cluster.weir("topic", "create", "scratch", "-cremote.storage.enable=false")
        cluster.await_finding("topics_not_backed_up", "empty: scratch.")

    def test_a_deleted_topic_leaves_the_bucket(self) -> None:
        folder = self.objects_of("deleted")
        self.assertTrue([key for key in self.store.objects() if folder in key])
        self.cluster.weir("topic", "delete", "deleted", "--yes")
        eventually(lambda: expect([key for key in self.store.objects() if folder in key], []))

    def test_compaction_reaches_the_bucket(self) -> None:
        cluster = self.cluster
        half = len("".join(RECORDS)) / 2
        eventually(lambda: self.assertLess(cluster.tiering("compacted")["remote_bytes"], half))
        eventually(lambda: self.assertLess(len(cluster.consume("compacted")), len(RECORDS) / 2))
        expect(cluster.consume("compacted")[-KEYS:], RECORDS[-KEYS:])


class Restore(unittest.TestCase):
    def test_a_compacted_topic_comes_back_from_the_bucket_and_continues(self) -> None:
        store = self.enterContext(Store())
        # Compaction must keep these, although they are the oldest.
        unique = [f"unique-{n}:{n}" for n in range(100)]
        written = unique + RECORDS

        def latest(records: list[str]) -> dict[str, str]:
            return dict(record.split(":") for record in records)

        with Cluster(store) as old:
            old.boot(1)
            old.weir("topic", "create", "state", "-r1", *TIERED, *COMPACTED)
            old.produce("state", written)
            old.await_offload("state", len(written))
            eventually(lambda: self.assertLess(len(old.consume("state")), len(written) / 2))
            expect(latest(old.consume("state")), latest(written))
            since = datetime.now(UTC).isoformat()
            eventually(
                lambda: self.assertGreater(old.weir("bucket", "status")["last_backup"] or "", since)
            )

        with Cluster(store) as new:
            new.boot(1)
            new.weir("cluster", "restore", "--nodes=1", "--yes")
            new.await_health()
            expect(latest(new.consume("state")), latest(written))
            new.produce("state", ["key-0:later"])
            new.await_offload("state", len(written) + 1)
            expect(latest(new.consume("state")), latest([*written, "key-0:later"]))


if __name__ == "__main__":
    unittest.main()
