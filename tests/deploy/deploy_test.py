#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""What the containers run at their start, as real processes and without a container engine."""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from tests.stage.stage import ROOT, Stage, built, eventually

ZOOKEEPER = "KAFKA_ZOOKEEPER_CONNECT=127.0.0.1:1"
VOTERS = "KAFKA_CONTROLLER_QUORUM_VOTERS="
DYNAMIC = "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS="
ACLS = "--authorization=enforce --super_users=User:ANONYMOUS"


class Standalone(unittest.TestCase):
    def start(self, variables: str) -> str:
        """Returns the log, once the start script has ended or is ready."""
        with Stage() as stage:
            script = (ROOT / "deploy/docker/standalone/weir-standalone").read_text()
            script = script.replace("/dev/shm/", "").replace("0.0.0.0", "127.0.0.1")
            listener = f"KAFKA_LISTENERS=PLAINTEXT://127.0.0.1:{stage.free_ports()}"
            command = ["env", listener, *variables.split(), "bash", "-c", script, "start"]
            process = stage.start(*command, "--dir", "data", log="log")
            log = stage.folder / "log"
            eventually(lambda: self.assertTrue(process.poll() or "is ready" in log.read_text()))
            return log.read_text()

    def test_refuses_one_of_several_brokers(self) -> None:
        for variables in (
            f"{ZOOKEEPER} KAFKA_BROKER_ID=2",
            ZOOKEEPER,
            f"{ZOOKEEPER} KAFKA_BROKER_ID=10",
            f"{ZOOKEEPER} KAFKA_BROKER_ID=103",
            f"{ZOOKEEPER} KAFKA_BROKER_ID=1 KAFKA_DEFAULT_REPLICATION_FACTOR=3",
            f"{ZOOKEEPER} KAFKA_BROKER_ID=1 KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=3",
            f"{DYNAMIC}127.0.0.1:1,127.0.0.1:2 KAFKA_NODE_ID=1",
            f"{DYNAMIC}127.0.0.1:1 KAFKA_NODE_ID=2",
            f"{VOTERS}1@127.0.0.1:1,2@127.0.0.1:2 KAFKA_NODE_ID=1",
            f"{VOTERS}1@127.0.0.1:1 KAFKA_NODE_ID=2",
            "KAFKA_PROCESS_ROLES=controller",
        ):
            with self.subTest(variables):
                self.assertRegex(self.start(variables), "error: .*separate cluster.*compose.yaml")

    def test_starts_a_single_broker(self) -> None:
        for variables in (
            f"{ZOOKEEPER} KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1",
            f"{ZOOKEEPER} KAFKA_BROKER_ID=1 KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1",
            f"{ZOOKEEPER} KAFKA_BROKER_ID=0",
            f"{ZOOKEEPER} KAFKA_BROKER_ID=1001",
            f"{DYNAMIC}127.0.0.1:1 KAFKA_NODE_ID=1",
            f"{VOTERS}2@127.0.0.1:1 KAFKA_NODE_ID=2",
            "KAFKA_BROKER_ID=2",
        ):
            with self.subTest(variables):
                self.assertIn("Weir is ready", self.start(variables))


class InitJob(unittest.TestCase):
    def setUp(self) -> None:
        self.stage = self.enterContext(Stage())
        self.port = self.stage.free_ports()
        self.controller = f"127.0.0.1:{self.port}"
        (self.stage.folder / "password").write_text("a-long-password")
        self.stage.environment["WEIR_BOOTSTRAP"] = f"127.0.0.1:{self.port + 1}"
        options = f"--id=1 --data=controller --listen={self.controller} {ACLS}"
        self.stage.start("weir-controller", *options.split(), log="controller.log")
        options = (
            f"--id=1 --data=node --controllers={self.controller} --min_free_mib=0 "
            f"--client_listen=127.0.0.1:{self.port + 1} --kafka_listen=127.0.0.1:{self.port + 2} "
            f"--internal_listen=127.0.0.1:{self.port + 3} {ACLS}"
        )
        self.stage.start("weir-storage", *options.split(), log="node.log")

    def run_job(self, pod: str, password_file: str = "password") -> None:
        self.stage.run(
            built() / "cli/setup/setup",
            *f"--password_file={password_file} --state_file={pod}.json -- bootstrap".split(),
            *f"--controllers {self.controller} --wait 60".split(),
        )

    def users(self) -> list[str]:
        return [each["user"] for each in self.stage.weir("user", "list")]

    def test_a_later_job_restores_neither_the_admin_nor_an_acl(self) -> None:
        eventually(lambda: self.run_job("first"))
        self.assertEqual(self.users(), ["admin"])
        self.assertEqual(len(self.stage.weir("acl", "list")), 1)
        self.stage.run("weir", "user", "delete", "admin", "--yes")
        self.stage.run("weir", "acl", "delete", "prometheus", "--yes")
        for _ in range(2):
            self.run_job("second")
        self.assertEqual(self.users(), [])
        self.assertEqual(self.stage.weir("acl", "list"), [])

    def test_a_restarted_container_completes_the_bootstrap(self) -> None:
        with self.assertRaisesRegex(AssertionError, "weir user create failed"):
            self.run_job("first", password_file="missing")
        eventually(lambda: self.run_job("first"))
        self.assertEqual(self.users(), ["admin"])


if __name__ == "__main__":
    unittest.main()
