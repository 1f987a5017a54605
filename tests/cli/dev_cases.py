# SPDX-License-Identifier: Apache-2.0
"""`weir dev run`, and `weir dev start` in a project's directory."""

import contextlib
import re
import signal
import socket
from pathlib import Path

from tests.cli.case import Case
from tests.stage.stage import Stage, eventually

START = "weir dev start --controllers 1 --nodes 1"


class DevClusters(Case):
    def setUp(self):
        self.stage = self.enterContext(Stage())
        self.stage.environment["TMPDIR"] = str(self.stage.folder)

    def log(self):
        return (self.stage.folder / "run.log").read_text()

    def launch(self, *options):
        process = self.stage.start("weir", "dev", "run", *options, log="run.log")
        eventually(lambda: self.assertRegex(self.log(), "Weir is ready: .*\n"))
        line = re.search("Weir is ready: (.*)", self.log())[1]
        told = dict(word.split("=") for word in line.split())
        self.stage.environment["WEIR_BOOTSTRAP"] = told["WEIR_BOOTSTRAP"]
        return process, told["bootstrap.servers"]

    def await_end(self, processes):
        def check():
            for each in processes:
                self.assertFalse(Path(f"/proc/{each['pid']}/exe").exists())

        eventually(check)

    def test_run_is_configured_when_it_is_ready_and_leaves_nothing(self):
        (self.stage.folder / "t.yaml").write_text("kind: topic\nname: orders\npartitions: 2\n")
        process, kafka = self.launch(
            "-f", "t.yaml", "-c", "num.partitions=3", "--auto-create-topics"
        )
        self.sh(f"echo a | kcat -P -b {kafka} -t fresh")
        self.assertEqual(self.column("weir topic list fresh orders", "partitions"), [3, 2])
        self.assertLess(self.log().index("+ topic orders"), self.log().index(kafka))
        self.refused(f"weir -b {kafka} topic list", 1, "is a port for Kafka's clients")
        (data,) = self.stage.folder.glob("weir-*")
        process.terminate()
        self.assertEqual(process.wait(), 0)
        self.assertFalse(data.exists())

    def test_run_keeps_a_directory_through_a_kill_and_a_taken_port(self):
        for count, ending in enumerate((signal.SIGKILL, signal.SIGTERM, signal.SIGINT)):
            process, _ = self.launch("--dir", ".weir")
            self.sh("weir topic create t --if-not-exists; echo x | weir produce t")
            self.assertEqual(self.sh("weir consume t"), "x\n" * (count + 1))
            self.refused("weir dev run --dir .weir", 1, "already running")
            children = self.value("weir dev status")
            process.send_signal(ending)
            self.assertEqual(process.wait(), -ending if ending == signal.SIGKILL else 0)
            self.await_end(children)
            if ending == signal.SIGTERM:
                host, port = children[0]["endpoint"].split(":")
                self.enterContext(socket.create_server((host, int(port))))

    def test_run_keeps_a_setting_that_was_changed_while_it_ran(self):
        for count, retention in (("1", "3600000"), ("2", "-1")):
            process, _ = self.launch(
                "--dir=d", "-c", "log.retention.hours=1", f"num.partitions={count}"
            )
            self.assertCountEqual(
                self.column("weir config get retention.ms num.partitions", "value"),
                [count, retention],
            )
            self.sh("weir config set retention.ms=forever")
            process.terminate()
            process.wait()

    def test_run_lowers_no_retention_in_a_start_that_fails(self):
        for options, retention in (
            ([], "604800000"),
            ([], "604800000"),
            (["-c", "retention.ms=1d"], "86400000"),
        ):
            process, _ = self.launch("--dir=d", *options)
            self.assertEqual(self.column("weir config get retention.ms", "value"), [retention])
            process.terminate()
            process.wait()
            self.refused("weir dev run --dir=d -c retention.ms=1 -f missing.yaml", 2, "missing")

    def test_run_fails_with_its_node_and_with_its_setup(self):
        process, _ = self.launch("--dir", ".weir")
        self.sh("weir dev kill node-1")
        self.assertEqual(process.wait(), 1)
        self.refused("weir dev run -c num.partitons=3", 1, "num.partitions")
        self.refused("weir dev run -f missing.yaml", 2, "missing.yaml")
        self.refused("weir dev run --listen nonsense", 1, "nonsense")
        self.refused("weir dev run --advertise localhost:9092", 2, "--listen")

    def test_run_reads_kafkas_variables(self):
        port = self.stage.free_ports()
        self.stage.environment |= {
            "KAFKA_LISTENERS": f"INTERNAL://127.0.0.1:{port},HOST://127.0.0.1:{port + 1}",
            "KAFKA_ADVERTISED_LISTENERS": f"INTERNAL://127.0.0.2:1,HOST://127.0.0.1:{port + 1}",
            "KAFKA_HEAP_OPTS": "-Xmx1g",
            "KAFKA_LOG_RETENTION_HOURS": "1",
        }
        _, kafka = self.launch("--kafka-environment", "-c", "log.retention.hours=2")
        self.assertEqual(self.column("weir config get log.retention.hours", "value"), ["7200000"])
        self.sh(f"echo a | kcat -P -b {kafka} -t fresh")
        self.assertIn("127.0.0.2:1", self.sh(f"kcat -L -b 127.0.0.1:{port}"))
        self.assertIn("KAFKA_HEAP_OPTS has no effect", self.log())

    def test_start_is_repeated_found_from_below_and_stopped_without_its_directory(self):
        started = self.value(START)
        self.assertEqual(self.value("weir dev start"), started)
        self.assertEqual(self.sh("cat .weir/.gitignore"), "*\n")
        processes = self.value("mkdir src; cd src; weir dev status")
        self.sh("cd src; weir topic create t")
        self.sh("weir profile create prod --bootstrap 127.0.0.1:1")
        self.assertEqual(self.value("cd src; weir profile current")["profile"], "prod")
        self.sh("rm -r .weir; weir dev stop")
        self.await_end(processes)

    def test_only_the_first_cluster_takes_the_conventional_ports(self):
        del self.stage.environment["WEIR_DEV_PORTS"]
        was_free = False
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", 9092)):
            was_free = True
        self.assertEqual(self.value(START)["kafka"] == "127.0.0.1:9092", was_free)
        self.assertNotEqual(self.value(f"{START} --dir other")["kafka"], "127.0.0.1:9092")
