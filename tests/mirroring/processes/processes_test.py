#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""A mirror between two secured clusters of real processes, through `weir` and Kafka clients."""

import logging
import shlex
import sys
import tarfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))

import confluent_kafka
import kafka

from tests.security.cluster import SecureCluster
from tests.stage.stage import PATIENCE_S, Stage, eventually

# The clients log every refusal.
QUIET = logging.getLogger("kafka")
QUIET.setLevel(logging.CRITICAL)
WRONG_PASSWORD = "not-the-password-of-the-mirror"


def start_cluster(stage, nodes):
    flags = ["--audit_log=audit-controller-{id}.jsonl", "--log_level=debug"]
    node_flags = ["--audit_log=audit-node-{id}.jsonl", "--audit_topic=audit"]
    cluster = SecureCluster(stage, nodes=nodes, flags=flags, node_flags=node_flags).start()
    cluster.weir("topic create audit")
    return cluster


def crash(cluster, name):
    cluster.kill(name)
    cluster.start_process(name)


class Mirroring(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.source = start_cluster(cls.enterClassContext(Stage()), nodes=1)
        cls.target = start_cluster(cls.enterClassContext(Stage()), nodes=2)
        cls.folder = cls.target.stage.folder
        cls.password = cls.source.create_user("mirror")
        cls.source.issue("user mirror")
        # The rights that docs/reference/mirroring.md names, and no others.
        cls.source.weir("acl allow mirror read,describe-configs 'topic:*'")
        cls.source.weir("acl allow mirror describe 'group:*' cluster")
        (cls.folder / "password").write_text(cls.password + "\r\n")
        (cls.folder / "wrong-password").write_text(WRONG_PASSWORD)

    def scram(self, address=None, ca=None, password="password"):
        return (
            f"--source {address or self.source.bootstrap()} --source-ca {ca or self.source.ca} "
            f"--source-mechanism SCRAM-SHA-512 --source-user mirror "
            f"--source-password-file {password}"
        )

    def refused(self, words, code=1):
        ended = self.target.attempt("weir", *shlex.split(words))
        self.assertEqual(ended.returncode, code, ended.stdout + ended.stderr)
        return ended.stdout + ended.stderr

    def topic_of(self, mirror):
        topics = self.target.weir_json(f"mirror describe {mirror}")["topics"]
        self.assertEqual(len(topics), 1)
        return topics[0]

    def records(self, cluster, topic):
        """As kcat reads them, which is under read_committed."""
        words = f"-C -t {topic} -e -q -f '%p %o %T %s\\n'"
        ended = cluster.kcat(cluster.certificate_settings("admin"), words)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        return sorted(ended.stdout.splitlines())

    def producer(self, cluster, **settings):
        own = {key.replace("_", "."): value for key, value in settings.items()}
        return confluent_kafka.Producer(cluster.certificate_settings("admin") | own, logger=QUIET)

    def kafka_python(self):
        return {
            "bootstrap_servers": self.target.bootstrap("SSL"),
            "security_protocol": "SSL",
            "ssl_cafile": str(self.target.ca),
            "ssl_certfile": f"{self.target.certs}/admin.crt",
            "ssl_keyfile": f"{self.target.certs}/admin.key",
        }

    def begin(self, producer, topic, value):
        producer.begin_transaction()
        producer.produce(topic, value)
        self.assertEqual(producer.flush(PATIENCE_S), 0)

    def expect_no_secret_anywhere(self, mirror, secret):
        self.target.weir("debug bundle --output bundle.tar.gz")
        with tarfile.open(self.folder / "bundle.tar.gz") as bundle:
            texts = {each.name: bundle.extractfile(each).read() for each in bundle if each.isfile()}
        (self.folder / "bundle.tar.gz").unlink()
        shown = ("mirror list", "cluster health", "log inspect", "snapshot inspect")
        for words in (f"mirror describe {mirror}", *shown):
            ended = self.target.attempt("weir", *words.split(), "--format", "json")
            self.assertTrue(ended.stdout, ended.stderr)
            texts[words] = (ended.stdout + ended.stderr).encode()
        for cluster in (self.source, self.target):
            folder = cluster.stage.folder
            texts |= {str(each): each.read_bytes() for each in folder.glob("*.log")}
            texts |= {str(each): each.read_bytes() for each in folder.glob("audit-*")}
        self.assertEqual([name for name, text in texts.items() if secret.encode() in text], [])
        audit = "".join(each.read_text() for each in self.folder.glob("audit-*"))
        self.assertRegex(audit, f"CreateMirror.*{mirror}|{mirror}.*CreateMirror")

    def test_a_wrong_source_is_explained_and_creates_nothing(self):
        closed = f"127.0.0.1:{self.source.stage.free_ports()}"
        for options, why in (
            (self.scram(password="wrong-password"), "rejects the login"),
            (self.scram(ca=self.target.ca), "certificate"),
            (self.scram(address=closed), f"{closed}.*refused"),
            (self.scram(address=self.source.bootstrap("SASL_PLAINTEXT")), "TLS"),
            (f"--source {self.source.bootstrap()}", "TLS"),
            (
                f"--source {self.source.bootstrap()} --source-ca {self.source.ca}",
                "requires a login",
            ),
        ):
            with self.subTest(options):
                said = self.refused(f"mirror create wrong {options}")
                self.assertRegex(said, why)
                self.assertNotIn("the cluster cannot be reached", said)
                self.assertNotIn(WRONG_PASSWORD, said)
        self.assertIn("weir mirror list", self.refused("mirror describe wrong"))
        said = self.refused(f"mirror create wrong --source-password {WRONG_PASSWORD}", code=2)
        self.assertIn("--source-password-file", said)
        self.assertNotIn(WRONG_PASSWORD, said)

    def test_the_copy_is_equal_after_both_sides_were_killed(self):
        self.source.weir("topic create events --partitions 4")
        producer = self.producer(self.source, batch_num_messages=10)
        for number in range(2000):
            producer.produce("events", f"{number:01000}", partition=number % 4)
        self.assertEqual(producer.flush(PATIENCE_S), 0)
        self.target.weir(f"mirror create crashes {self.scram()} --topic events --throttle 50KB")

        def is_under_way():
            self.assertIn(self.topic_of("crashes")["lag"], range(1, 2000))

        eventually(is_under_way)
        crash(self.source, "n1")
        crash(self.target, "n1")
        self.target.weir("mirror update crashes --reset throttle")
        eventually(lambda: self.assertEqual(self.topic_of("crashes")["lag"], 0))
        self.target.weir("cluster health --wait 60")
        copied = self.records(self.target, "events")
        self.assertEqual(len(copied), 2000)
        self.assertEqual(copied, self.records(self.source, "events"))
        verified = self.target.weir_json("mirror verify crashes")
        self.assertEqual((verified["partitions"], verified["uncompared_offsets"]), (4, 0))
        self.expect_no_secret_anywhere("crashes", self.password)

        self.assertIn("give --yes", self.refused("mirror failover crashes", code=2))
        [failed_over] = self.target.weir_json("mirror failover crashes --yes")
        self.assertEqual((failed_over["state"], failed_over["lost_offsets"]), ("FAILED_OVER", 0))
        self.target.weir("mirror delete crashes")

    def expect_writes_refused(self, topic):
        ended = self.target.kcat(self.target.certificate_settings("admin"), f"-P -t {topic}", "x\n")
        self.assertIn("Policy violation", ended.stderr)
        producer = kafka.KafkaProducer(**self.kafka_python())
        self.addCleanup(producer.close)
        with self.assertRaises(kafka.errors.PolicyViolationError):
            producer.send(topic, b"x").get(PATIENCE_S)
        self.assertIn("mirror", self.target.attempt("weir", "produce", topic, stdin="x\n").stderr)

    def test_a_failback_leaves_the_audit_topic_alone(self):
        self.target.weir(f"mirror create back {self.scram()} --topic 'audit*'")
        self.addCleanup(self.target.weir, "mirror delete back --yes")
        self.assertIn("audit", self.refused("mirror failback back --topic audit --yes"))
        self.assertEqual(self.target.weir_json("mirror describe back")["topics"], [])

    def test_clients_read_on_across_a_promotion(self):
        self.source.weir("topic create orders")
        old = self.producer(self.source, transactional_id="shop")
        old.init_transactions(PATIENCE_S)
        self.begin(old, "orders", "first")
        old.commit_transaction(PATIENCE_S)
        self.begin(old, "orders", "aborted")
        old.abort_transaction(PATIENCE_S)
        self.source.weir("group seek billing --topic orders --to 2")
        settings = self.source.certificate_settings("mirror")
        lines = "".join(f"{key}={value}\r\n" for key, value in settings.items())
        (self.folder / "source.properties").write_text(lines, encoding="utf-8-sig")
        options = "--source-config source.properties --topic orders --sync-interval 200ms"
        self.assertEqual(self.target.weir_json(f"mirror check {options}")["topics"], 1)
        self.target.weir(f"mirror create move {options}")
        eventually(lambda: self.assertEqual(self.topic_of("move")["lag"], 0))
        self.assertEqual(self.target.weir_json("topic describe orders")["read_only_mirror"], "move")
        self.expect_writes_refused("orders")

        self.begin(old, "orders", "last")
        said = self.refused("mirror promote move --wait 1s")
        self.assertIn("weir mirror promote move --cancel", said)
        eventually(lambda: self.assertIn("transaction", self.topic_of("move")["waiting_for"]))
        self.target.weir("mirror promote move --cancel")
        self.assertEqual(self.topic_of("move")["state"], "MIRRORING")
        old.commit_transaction(PATIENCE_S)
        [promoted] = self.target.weir_json("mirror promote move")
        self.assertEqual((promoted["state"], promoted["aborted_transactions"]), ("PROMOTED", 0))

        # Both clusters give their first producer the same id.
        new = self.producer(self.target, transactional_id="shop")
        new.init_transactions(PATIENCE_S)
        self.begin(new, "orders", "new")
        new.commit_transaction(PATIENCE_S)
        read = [line.split() for line in self.records(self.target, "orders")]
        self.assertEqual([each[1] + each[3] for each in read], ["0first", "4last", "7new"])

        group = self.target.certificate_settings("admin") | {"group.id": "billing"}
        consumer = confluent_kafka.Consumer(group, logger=QUIET)
        self.addCleanup(consumer.close)
        consumer.subscribe(["orders"])
        self.assertEqual([consumer.poll(PATIENCE_S).offset() for _ in range(2)], [4, 7])
        self.assertEqual(self.read_with_kafka_python("orders"), [0, 2, 4, 7])
        key = (self.source.certs / "mirror.key").read_text().splitlines()[1]
        self.expect_no_secret_anywhere("move", key)

    def read_with_kafka_python(self, topic):
        """This version has no read_committed, and hands out control records too."""
        consumer = kafka.KafkaConsumer(
            topic,
            auto_offset_reset="earliest",
            consumer_timeout_ms=PATIENCE_S * 1000,
            **self.kafka_python(),
        )
        self.addCleanup(consumer.close)
        offsets = []
        for record in consumer:
            if record.key is None:
                offsets.append(record.offset)
            if record.value == b"new":
                break
        return offsets


if __name__ == "__main__":
    unittest.main(warnings="ignore")
