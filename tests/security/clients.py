# SPDX-License-Identifier: Apache-2.0
"""kcat, kafka-python, confluent-kafka and curl as users of one secured cluster."""

import base64
import json
import logging
import tarfile
import unittest
from typing import Any

import confluent_kafka
import kafka
from confluent_kafka import KafkaError, KafkaException, TopicPartition
from kafka import admin

from tests.security import tls
from tests.security.cluster import SecureCluster, Settings
from tests.security.wire import METADATA, call, log_in
from tests.stage.stage import PATIENCE_S, Stage, eventually

MECHANISMS = ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN")
# The clients log every refusal.
QUIET = logging.getLogger("kafka")
QUIET.setLevel(logging.CRITICAL)


class Clients(unittest.TestCase):
    cluster: SecureCluster

    @classmethod
    def setUpClass(cls) -> None:
        stage = cls.enterClassContext(Stage())
        flags = [
            "--audit_log=audit-controller-{id}.jsonl",
            "--audit_topic=audit",
            "--log_level=debug",
        ]
        node_flags = [
            "--audit_log=audit-node-{id}.jsonl",
            "--listener_security=client=SASL_SSL,http=SASL_SSL",
        ]
        cls.cluster = SecureCluster(stage, nodes=3, flags=flags, node_flags=node_flags).start()
        cls.cluster.weir("topic create audit --partitions 1")
        cls.cluster.weir("config set group.initial.rebalance.delay.ms=0")

    def tenant(self, name: str, operations: str = "read,write") -> Settings:
        """A user, and a topic of the same name with a partition on each node."""
        self.cluster.create_user(name)
        self.cluster.weir(f"topic create {name} --partitions 3")
        self.cluster.weir(f"acl allow {name} {operations} topic:{name}")
        self.cluster.await_metadata()
        return self.cluster.sasl_settings(name)

    def kcat(self, settings: Settings, words: str, stdin: str = "") -> str:
        ended = self.cluster.kcat(settings, words, stdin)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        return ended.stdout

    def expect_kcat_refused(self, settings: Settings, words: str, why: str) -> str:
        ended = self.cluster.kcat(settings, words, "refused\n")
        self.assertRegex(ended.stderr, why)
        self.assertNotEqual(ended.returncode, 0)
        return ended.stderr

    def consumer(self, settings: Settings, group: str) -> confluent_kafka.Consumer:
        own = {"group.id": group, "auto.offset.reset": "earliest", "logger": QUIET}
        consumer = confluent_kafka.Consumer(settings | own)
        self.addCleanup(consumer.close)
        return consumer

    def kafka_python(self, user: str, mechanism: str) -> Settings:
        return {
            "bootstrap_servers": self.cluster.bootstrap(),
            "security_protocol": "SASL_SSL",
            "ssl_cafile": str(self.cluster.ca),
            "sasl_mechanism": mechanism,
            "sasl_plain_username": user,
            "sasl_plain_password": self.cluster.passwords[user],
        }

    def http_status(self, path: str, *options: str) -> str:
        url = f"https://{self.cluster.address('n1', 'http')}{path}"
        curl = ["curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "--cacert", self.cluster.ca]
        return self.cluster.attempt(*curl, *options, url).stdout

    def test_kcat_logs_in_by_every_mechanism(self) -> None:
        settings = self.tenant("kcat")
        for partition, mechanism in enumerate(MECHANISMS):
            own = settings | {"sasl.mechanism": mechanism}
            self.kcat(own, f"-P -t kcat -p {partition}", mechanism + "\n")
            self.assertEqual(self.kcat(own, f"-C -c1 -t kcat -p {partition}"), mechanism + "\n")
        plaintext = {
            "bootstrap.servers": self.cluster.bootstrap("SASL_PLAINTEXT"),
            "security.protocol": "SASL_PLAINTEXT",
        }
        self.assertCountEqual(self.kcat(settings | plaintext, "-C -c3 -t kcat").split(), MECHANISMS)

    def test_kafka_python_logs_in_by_every_mechanism(self) -> None:
        self.tenant("python")
        self.cluster.weir("acl allow python read group:python")
        for partition, mechanism in enumerate(MECHANISMS):
            producer = kafka.KafkaProducer(**self.kafka_python("python", mechanism))
            producer.send("python", mechanism.encode(), partition=partition).get(PATIENCE_S)
            producer.close()
        consumer = kafka.KafkaConsumer(
            "python",
            group_id="python",
            auto_offset_reset="earliest",
            consumer_timeout_ms=PATIENCE_S * 1000,
            **self.kafka_python("python", "SCRAM-SHA-256"),
        )
        self.addCleanup(consumer.close)
        self.assertCountEqual([next(consumer).value.decode() for _ in MECHANISMS], MECHANISMS)

    def test_kafka_python_manages_acls(self) -> None:
        self.cluster.create_user("operator")
        self.cluster.weir("acl allow operator alter cluster")
        self.cluster.await_metadata()
        client = kafka.KafkaAdminClient(**self.kafka_python("operator", "SCRAM-SHA-512"))
        self.addCleanup(client.close)
        topic = admin.ResourcePattern(admin.ResourceType.TOPIC, "managed")
        rule = ("User:dave", "*", admin.ACLOperation.READ, admin.ACLPermissionType.ALLOW, topic)
        acl, matching = admin.ACL(*rule), admin.ACLFilter(*rule)
        self.assertEqual(client.create_acls([acl]), {"succeeded": [acl], "failed": []})
        self.assertIn("User:dave", self.cluster.weir("acl list"))
        eventually(lambda: self.assertEqual(client.describe_acls(matching)[0], [acl]))
        ((_, removed, _),) = client.delete_acls([matching])
        self.assertEqual([each for each, _ in removed], [acl])
        self.assertNotIn("User:dave", self.cluster.weir("acl list"))

    def test_a_certificate_is_the_user_that_the_rules_name(self) -> None:
        self.cluster.issue("user carol")
        self.cluster.weir("topic create carol --partitions 1")
        settings = self.cluster.certificate_settings("carol")
        self.cluster.weir("acl allow User:CN=carol write topic:carol")
        self.expect_kcat_refused(settings, "-P -t carol", "Topic authorization failed")
        self.cluster.weir("acl allow carol write topic:carol")
        self.cluster.await_metadata()
        self.kcat(settings, "-P -t carol", "signed\n")
        anonymous = {key: value for key, value in settings.items() if "ssl.key" not in key}
        del anonymous["ssl.certificate.location"]
        self.expect_kcat_refused(anonymous, "-P -t carol", "Topic authorization failed")

    def test_an_unknown_user_and_a_wrong_password_look_alike(self) -> None:
        settings = self.tenant("alike") | {"sasl.password": "wrong"}
        for mechanism in MECHANISMS:
            answers = set()
            for user in ("alike", "nobody"):
                errors: list[KafkaError] = []
                own = {
                    "sasl.mechanism": mechanism,
                    "sasl.username": user,
                    "error_cb": errors.append,
                }
                producer = confluent_kafka.Producer(settings | own | {"logger": QUIET})
                while not (failed := [e for e in errors if e.code() == KafkaError._AUTHENTICATION]):
                    self.assertTrue(producer.poll(PATIENCE_S), "the login neither fails nor ends")
                answers.add(failed[0].str().partition("error: ")[2].partition(" (after")[0])
            self.assertEqual(len(answers), 1, answers)
            self.assertIn("Authentication failed", answers.pop())

    def test_a_user_sees_and_uses_only_its_own_topics(self) -> None:
        writer = self.tenant("writer", "write")
        self.cluster.weir("topic create hidden")
        listed = json.loads(self.kcat(writer, "-L -J"))["topics"]
        self.assertEqual([each["topic"] for each in listed], ["writer"])
        self.kcat(writer, "-P -t writer", "allowed\n")
        for words in ("-C -e -t writer", "-P -t hidden", "-P -t missing"):
            self.expect_kcat_refused(writer, words, "Topic authorization failed")
        self.cluster.weir("produce writer", user="writer", stdin="allowed\n")
        for words in ("consume writer --from-beginning", "topic delete writer --yes", "user list"):
            ended = self.cluster.attempt("weir", *words.split(), user="writer")
            self.assertEqual(ended.returncode, 1, words)
            self.assertRegex(ended.stdout + ended.stderr, "(?i)authoriz|denied|not allowed")

    def test_groups_and_transactions_need_their_own_acls(self) -> None:
        settings = self.tenant("ledger")
        self.kcat(settings, "-P -t ledger -p 0", "input\n")
        denied = self.consumer(settings, "ledger")
        denied.subscribe(["ledger"])
        self.assertEqual(
            denied.poll(PATIENCE_S).error().code(), KafkaError.GROUP_AUTHORIZATION_FAILED
        )
        denied.unsubscribe()
        transactional = settings | {"transactional.id": "ledger", "logger": QUIET}
        with self.assertRaises(KafkaException) as refusal:
            confluent_kafka.Producer(transactional).init_transactions(PATIENCE_S)
        code = refusal.exception.args[0].code()
        self.assertEqual(code, KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)

        self.cluster.weir("acl allow ledger read group:ledger")
        self.cluster.weir("acl allow ledger write transactional-id:ledger")
        self.cluster.await_metadata()
        consumer = self.consumer(settings | {"enable.auto.commit": False}, "ledger")
        consumer.subscribe(["ledger"])
        self.assertEqual(consumer.poll(PATIENCE_S).value(), b"input")
        producer = confluent_kafka.Producer(transactional)
        producer.init_transactions(PATIENCE_S)
        producer.begin_transaction()
        producer.produce("ledger", b"output", partition=1)
        consumed = [TopicPartition("ledger", 0, 1)]
        producer.send_offsets_to_transaction(
            consumed, consumer.consumer_group_metadata(), PATIENCE_S
        )
        producer.commit_transaction(PATIENCE_S)
        self.assertEqual(consumer.poll(PATIENCE_S).value(), b"output")
        self.assertEqual(consumer.committed(consumed, PATIENCE_S)[0].offset, 1)

    def test_a_running_consumer_obeys_a_new_deny_rule(self) -> None:
        settings = self.tenant("revoked")
        self.cluster.weir("acl allow revoked read group:revoked")
        self.kcat(settings, "-P -t revoked -p 0", "before\n")
        consumer = self.consumer(settings, "revoked")
        consumer.assign([TopicPartition("revoked", 0, 0)])
        self.assertEqual(consumer.poll(PATIENCE_S).value(), b"before")
        self.cluster.weir("acl deny revoked read topic:revoked")
        self.cluster.await_metadata()
        self.kcat(settings, "-P -t revoked -p 0", "after\n")
        error = consumer.poll(PATIENCE_S).error()
        self.assertEqual(error and error.code(), KafkaError.TOPIC_AUTHORIZATION_FAILED)

    def test_deleting_a_user_closes_its_connections_only(self) -> None:
        connections: dict[str, list[Any]] = {"leaver": [], "stayer": []}
        for user, own in connections.items():
            self.tenant(user)
            # Two for each of the node's threads.
            for _ in range(4):
                port = self.cluster.port("n1", "SASL_SSL")
                own.append(self.enterContext(tls.connect(port, tls.client_settings(self.cluster))))
                self.assertEqual(log_in(own[-1], user, self.cluster.passwords[user]), 0)
        self.cluster.weir("user delete leaver --yes")
        for connection in connections["leaver"]:
            self.assertEqual(tls.read_until_closed(connection), b"")
        for connection in connections["stayer"]:
            self.assertIn(b"stayer", call(connection, METADATA, 0, bytes(4)))

    def test_both_passwords_work_during_a_rotation(self) -> None:
        old = self.tenant("rotating")
        new = old | {"sasl.password": "a new päss,word=1"}
        change = "user set-password rotating --keep-previous --new-password-file -"
        self.cluster.weir(change, stdin=new["sasl.password"] + "\r\n")
        self.cluster.await_metadata()
        for mechanism in MECHANISMS:
            for settings in (old, new):
                self.kcat(settings | {"sasl.mechanism": mechanism}, "-L")
        self.cluster.weir("user retire-password rotating")
        self.cluster.await_metadata()
        self.kcat(new, "-L")
        for mechanism in MECHANISMS:
            refused = old | {"sasl.mechanism": mechanism}
            self.expect_kcat_refused(refused, "-P -t rotating", "SASL authentication error")

    def test_a_quota_throttles_its_user_only(self) -> None:
        users = {name: self.tenant(name) for name in ("limited", "unlimited")}
        self.cluster.weir("quota set user:limited producer_byte_rate=1000")
        self.cluster.await_metadata()
        delays = {}
        for name, settings in users.items():
            events: list[Any] = []
            producer = confluent_kafka.Producer(settings | {"throttle_cb": events.append})
            producer.produce(name, bytes(500_000), partition=0)
            self.assertEqual(producer.flush(PATIENCE_S), 0)
            producer.poll(0)
            delays[name] = max((event.throttle_time for event in events), default=0)
        self.assertGreater(delays["limited"], 0)
        self.assertEqual(delays["unlimited"], 0)

    def test_the_http_port_knows_the_same_users(self) -> None:
        self.tenant("scraper")
        self.cluster.issue("user scraper")
        password = ("--user", f"scraper:{self.cluster.passwords['scraper']}")
        pair = self.cluster.certs / "scraper"
        certificate = ("--cert", f"{pair}.crt", "--key", f"{pair}.key")
        for probe in ("/livez", "/readyz"):
            self.assertEqual(self.http_status(probe), "200")
        for login in ((), ("--user", "scraper:wrong"), ("--oauth2-bearer", "e30.e30.")):
            self.assertEqual(self.http_status("/metrics", *login), "401")
        for login in (password, certificate):
            self.assertEqual(self.http_status("/metrics", *login), "403")
        self.cluster.weir("acl allow scraper describe cluster")
        self.cluster.await_metadata()
        for login in (password, certificate):
            self.assertEqual(self.http_status("/metrics", *login), "200")

    def test_the_audit_file_and_topic_say_who_did_what(self) -> None:
        settings = self.tenant("audited")
        self.expect_kcat_refused(settings, "-P -t forbidden", "Topic authorization failed")
        self.expect_kcat_refused(settings | {"sasl.password": "wrong"}, "-P -t audited", "SASL")
        expected = [
            {"event": "change", "principal": "User:admin", "request": "audited"},
            {"event": "login", "outcome": "allowed", "principal": "User:audited"},
            {"event": "login", "outcome": "failed", "resource": "audited", "address": "127.0.0.1"},
            {"outcome": "denied", "principal": "User:audited", "resource": "forbidden"},
        ]

        def expect_entries(text: str) -> None:
            entries = [json.loads(line) for line in text.split("\n")[:-1]]
            for fields in expected:
                matches = (all(fields[key] in str(e.get(key)) for key in fields) for e in entries)
                self.assertTrue(any(matches), f"no entry with {fields} in\n{text[-3000:]}")

        admin = self.cluster.certificate_settings("admin")
        eventually(lambda: expect_entries(self.audit_files()))
        eventually(lambda: expect_entries(self.kcat(admin, "-C -e -q -t audit")))

    def audit_files(self) -> str:
        return "".join(path.read_text() for path in self.cluster.stage.folder.glob("audit-*.jsonl"))

    def test_no_password_or_key_shows_anywhere(self) -> None:
        cluster, settings = self.cluster, self.tenant("careful")
        password, typo = cluster.passwords["careful"], cluster.passwords["careful"][:-1] + "?"
        for mechanism in MECHANISMS:
            own = settings | {"sasl.mechanism": mechanism}
            self.kcat(own, "-L")
            self.expect_kcat_refused(own | {"sasl.password": typo}, "-P -t careful", "SASL")
        cluster.weir("topic list", user="careful")
        for attempt in (password, typo):
            self.http_status("/metrics", "--user", f"careful:{attempt}")
        again = ["weir", "user", "create", "careful", "--new-password-file", "-"]
        duplicate = cluster.attempt(*again, stdin=password)
        self.assertEqual(duplicate.returncode, 1)
        eventually(
            lambda: self.assertRegex(self.audit_files(), '"failed".*careful|careful.*"failed"')
        )

        cluster.weir("debug bundle --output bundle.tar.gz")
        with tarfile.open(cluster.stage.folder / "bundle.tar.gz") as bundle:
            files = {each.name: bundle.extractfile(each) for each in bundle}
            outputs = {name: file.read().decode() for name, file in files.items() if file}
        self.assertEqual(sum("weir_logins_total" in text for text in outputs.values()), 4)
        outputs |= {name: cluster.log(name) for name in cluster.running}
        outputs |= {"audit": self.audit_files(), "error": duplicate.stdout + duplicate.stderr}
        for words in ("log inspect", "log inspect c1", "log inspect c1 --format json", "user list"):
            outputs[words] = cluster.weir(words)
            self.assertIn("careful", outputs[words])
        for path in cluster.stage.folder.glob("c1/**/*"):
            if path.is_file():
                outputs[str(path)] = path.read_bytes().decode("latin-1")
        secrets = [
            *(each[:-1] for each in cluster.passwords.values()),
            base64.b64encode(f"careful:{password}".encode()).decode()[:36],
            *(path.read_text().splitlines()[2] for path in cluster.certs.glob("*.key")),
        ]
        for name, text in outputs.items():
            self.assertEqual([each for each in secrets if each in text], [], name)
