#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Real processes: where their flags come from, their logs and their HTTP port.

With WEIR_REWRITE=1 it writes the tables of flags.md and metrics.md in docs/reference.
"""

import http.client
import json
import os
import re
import signal
import socket
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from tests.s3.store import Store
from tests.stage.source_cluster import SourceCluster
from tests.stage.stage import PATIENCE_S, ROOT, Stage, eventually
from tests.telemetry import pushing_client
from tests.tiering.offload import offload_and_replay

GENERATED = "<!-- From here on written by tests/telemetry/processes_test.py. -->\n"


def get(endpoint: str, path: str) -> tuple[int, str]:
    connection = http.client.HTTPConnection(endpoint, timeout=PATIENCE_S)
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def series_of(endpoint: str, query: str = "") -> dict[str, float]:
    lines = re.findall(r"^([^#].*) (\S+)$", get(endpoint, "/metrics" + query)[1], re.MULTILINE)
    return {name: float(value) for name, value in lines}


def rows_of(endpoint: str) -> set[str]:
    """One row of the manual for each metric."""
    rows = set()
    text = get(endpoint, "/metrics?partitions=true")[1]
    for name, words, kind, first in re.findall(r"# HELP (\w+) (.*)\n# TYPE \w+ (\w+)\n(.*)", text):
        labels = ", ".join(label for label in re.findall(r'(\w+)="', first) if label != "le")
        if name == "weir_figure_caveat":
            labels = "metric, kind, and those of that series"
        rows.add(f"| `{name}` | {kind} | {labels} | {words} |\n")
    return rows


class Processes(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.stage = self.enterContext(Stage())
        first = self.stage.free_ports()
        self.quorum, self.client, self.kafka, self.controller, self.node = (
            f"127.0.0.1:{first + i}" for i in range(5)
        )
        (self.stage.folder / "node.conf").write_text(
            f"id=1\ndata=node\ncontrollers={self.quorum}\nclient_listen={self.client}\n"
            f"internal_listen=127.0.0.1:0\nkafka_listen={self.kafka}\nhttp_listen={self.node}\n"
            "append_memory_mib=1\nread_memory_mib=1\nkafka_memory_mib=9\n"
        )
        self.stage.environment |= {"WEIR_BOOTSTRAP": self.client, "WEIR_LOG_FORMAT": "json"}

    def start_node(self, *flags: str) -> subprocess.Popen[bytes]:
        node = self.stage.start("weir-storage", "--config=node.conf", *flags, log="node.log")
        eventually(lambda: self.assertEqual(get(self.node, "/livez"), (200, "ok\n")))
        return node

    def start_cluster(self, *node_flags: str) -> subprocess.Popen[bytes]:
        flags = ("--id=1", "--data=c", f"--listen={self.quorum}")
        self.stage.start("weir-controller", *flags, f"--http_listen={self.controller}", log="c.log")
        node = self.start_node("--threads=2", *node_flags)
        eventually(lambda: self.assertEqual(series_of(self.controller)["weir_ready"], 0))
        self.assertEqual(get(self.node, "/readyz")[0], 503)
        self.stage.run("weir", "cluster", "init", "--controllers", self.quorum)
        eventually(lambda: self.assertEqual(get(self.node, "/readyz")[0], 200))
        eventually(lambda: self.assertEqual(get(self.controller, "/readyz")[0], 200))
        return node

    def log(self, name: str) -> list[dict[str, str]]:
        whole_lines = (self.stage.folder / name).read_text().split("\n")[:-1]
        return [json.loads(line) for line in whole_lines]

    def assert_page(self, name: str, tables: dict[str, str]) -> None:
        page = ROOT / "docs/reference" / name
        text = page.read_text().partition(GENERATED)[0] + GENERATED
        text += "".join(f"\n## {title}\n\n{table}" for title, table in tables.items())
        if "WEIR_REWRITE" in os.environ:
            page.write_text(text)
        self.assertEqual(page.read_text(), text, "WEIR_REWRITE=1 tests/telemetry/processes_test.py")

    def test_the_command_line_goes_before_the_environment_and_that_before_the_file(self) -> None:
        self.stage.environment |= {"WEIR_APPEND_MEMORY_MIB": "2", "WEIR_READ_MEMORY_MIB": "2"}
        # Its default, which has to count as a value that was given.
        self.start_node("--append_memory_mib=256")
        series = series_of(self.node)
        for budget, mib in {"append": 256, "read": 2, "kafka": 9}.items():
            self.assertEqual(series[f'weir_memory_budget_bytes{{budget="{budget}"}}'], mib << 20)

    def test_values_are_read_as_people_write_them(self) -> None:
        with (self.stage.folder / "node.conf").open("a") as conf:
            conf.write(f"controllers = 127.0.0.1:{self.stage.free_ports()}, {self.quorum}\n")
        self.stage.environment |= {
            "WEIR_DATA": '"~/a, b"\r',
            "WEIR_KAFKA_LISTEN": f"one={self.kafka}, two=127.0.0.1:0",
            "WEIR_READ_MEMORY_MIB": "'2'\r",
            "WEIR_CONTROLLER_PORT": f"tcp://{self.quorum}",
        }
        self.start_cluster()
        folders = {each.name for each in self.stage.folder.iterdir() if each.is_dir()}
        self.assertEqual(folders, {"bin", "a", "b", "c"})
        self.assertEqual(series_of(self.node)['weir_memory_budget_bytes{budget="read"}'], 2 << 20)

    def test_what_is_wrong_is_refused_with_what_is_right(self) -> None:
        (self.stage.folder / "bad.conf").write_text("id=1\nthreads=four\n")
        taken = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        for variable, flag, words in [
            ("A=1", "--controlers=a:1", "did you mean --controllers?"),
            ("WEIR_RAKC=a", "--id=1", "did you mean WEIR_RACK?"),
            ("WEIR_THREADS=x", "--id=1", "WEIR_THREADS: threads is a whole number"),
            ("A=1", "--config=bad.conf", "bad.conf, line 2: threads is a whole number"),
            ("A=1", "--config=none.conf", "cannot read none.conf: No such file"),
            ("A=1", "--config=bin", "cannot read bin: Is a directory"),
            ("A=1", "--log.dirs=a", "Kafka's name, and here it is --data"),
            ("A=1", "--data=a;b", "need commas"),
            ("A=1", "--threads=2\r", "ends in a carriage return"),
            ("A=1", "--log_level=loud", "debug, info, warning or error"),
            ("A=1", "--log_format=xml", "text or json"),
            ("A=1", "--memory_mib=100", "give it 150 or more"),
            ("A=1", "--http_listen=9294", "host:port"),
            ("A=1", f"--http_listen=127.0.0.1:{taken}", "storage: --http_listen"),
        ]:
            with self.subTest(words), self.assertRaisesRegex(AssertionError, re.escape(words)):
                self.stage.run("env", variable, "WEIR_CONFIG=node.conf", "weir-storage", flag)

    def test_one_request_id_is_in_the_logs_of_both_services(self) -> None:
        self.start_cluster()
        self.stage.weir("topic", "create", "orders")
        on_node, on_controller = (
            {line["request_id"] for line in self.log(name) if "CreateTopic: OK" in line["message"]}
            for name in ("node.log", "c.log")
        )
        self.assertEqual(len(on_node), 1)
        self.assertEqual(on_node, on_controller)

    def test_the_level_changes_while_it_runs(self) -> None:
        self.start_cluster()
        for level, calls, has_details in [
            ("error", 0, False),
            ("info", 1, False),
            ("debug", 2, True),
        ]:
            self.stage.run("weir", "log", "level", level)
            self.stage.weir("topic", "create", level)
            self.stage.run("weir", "produce", level, given="a\n")
            messages = [line["message"] for line in self.log("node.log")]
            self.assertEqual(sum("CreateTopic" in each for each in messages), calls)
            self.assertEqual(any(each.startswith("leads ") for each in messages), has_details)

    def test_scrapers_that_never_read_hold_up_nothing(self) -> None:
        node = self.start_cluster()
        self.stage.weir("topic", "create", "wide", "--partitions", "1000")
        eventually(lambda: self.assertEqual(series_of(self.node)["weir_leaders"], 1000))
        for _ in range(50):
            scraper = self.enterContext(socket.socket())
            scraper.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
            scraper.connect(("127.0.0.1", int(self.node.split(":")[1])))
            scraper.sendall(b"GET /metrics?partitions=true HTTP/1.1\r\n\r\n")
        self.assertEqual(get(self.node, "/readyz")[0], 200)
        self.assertEqual(get(self.node, "/metrics?partitions=perhaps")[0], 400)
        self.stage.run("weir", "produce", "wide", given="a\nb\n")
        series = series_of(self.node)
        self.assertEqual(series['weir_produced_records_total{topic="wide"}'], 2)
        self.assertLess(len(series), 300)
        self.assertGreater(len(series_of(self.node, "?partitions=true")), 1000)
        node.send_signal(signal.SIGTERM)
        self.assertEqual(node.wait(PATIENCE_S), 0)

    def push_client_metrics(self, value: float) -> None:
        """Until the node has the subscription and the interval has passed."""
        self.stage.weir("config", "set", "--client-metrics=all", "metrics=app.", "interval.ms=100")
        lag = (
            'weir_client_metric_value{name="app.lag",client_id="app",client_instance_id='
            f'"{pushing_client.INSTANCE_TEXT}",topic="orders",partition="",attributes=""}}'
        )

        def push() -> None:
            self.assertEqual(pushing_client.push(self.kafka, value), 0)
            self.assertEqual(series_of(self.node).get(lag), value)

        eventually(push)

    def test_the_last_push_of_a_client_is_exported_whichever_threads_took_them(self) -> None:
        self.start_cluster()
        self.assertEqual(pushing_client.push(self.kafka, 1), 0)
        self.assertNotIn("weir_client_info", get(self.node, "/metrics")[1])
        for value in range(2, 8):
            self.push_client_metrics(value)

    def test_the_manual_has_every_flag(self) -> None:
        programs = ("weir-controller", "weir-storage")
        controller, node = (
            self.stage.run(p, "--print_flags=markdown").splitlines(keepends=True) for p in programs
        )
        head = node[:2]
        parts = {
            "Both programs": [row for row in node[2:] if row in controller],
            "weir-controller": [row for row in controller if row not in node],
            "weir-storage": [row for row in node if row not in controller],
        }
        self.assert_page("flags.md", {t: "".join(head + rows) for t, rows in parts.items()})

    def count_an_invalid_record(self) -> None:
        self.stage.run("weir", "produce", "jobs", given="no schema\n")
        self.assertIn("weir_schema_invalid_records_total", get(self.node, "/metrics")[1])

    def mirror_a_topic_whose_source_is_then_lost(self) -> set[str]:
        """Returns the manual's rows from before the loss."""

        def expect_lag(records: int | None, *, seconds_above: float) -> None:
            series, labels = series_of(self.node), '{mirror="east",topic="far"}'
            self.assertEqual(series.get(f"weir_mirror_lag_records{labels}"), records)
            self.assertGreater(series[f"weir_mirror_lag_seconds{labels}"], seconds_above)
            self.assertGreater(series['weir_mirror_copied_bytes_total{mirror="east"}'], 0)

        with SourceCluster("far") as source:
            self.stage.weir("mirror", "create", "east", "--source", source.kafka)
            eventually(lambda: expect_lag(0, seconds_above=-1))
            rows = rows_of(self.node)
        stuck = 'weir_mirror_stuck_partitions{mirror="east",cause="source_unavailable"}'
        eventually(lambda: self.assertEqual(series_of(self.node)[stuck], 1))
        self.stage.weir("mirror", "pause", "east")
        eventually(lambda: expect_lag(None, seconds_above=2))
        return rows

    def test_the_manual_has_every_metric(self) -> None:
        registry = "--schema_registry_listen=127.0.0.1:0"
        node = self.start_cluster(registry, "--rack=a", *self.enterContext(Store()).flags())
        offload_and_replay(self.stage, "archive")
        eventually(lambda: self.assertIn("weir_remote_backup_age_seconds", series_of(self.node)))
        self.stage.weir("topic", "create", "orders")
        self.stage.run("kcat", "-b", self.kafka, "-Pt", "orders", given="a\n")
        self.stage.run(
            "kcat", "-b", self.kafka, "-eG", "g", "-Xauto.offset.reset=earliest", "orders"
        )
        self.stage.run("kcat", "-b", self.kafka, "-Xclient.rack=b", "-Cet", "orders")
        self.stage.weir("topic", "create", "copies")
        self.stage.weir("route", "create", "all", "--source", "orders", "--rule", "copies={}")
        eventually(lambda: self.assertIn("weir_route_lag_records", get(self.node, "/metrics")[1]))
        self.stage.run("weir", "config", "set", "--group=q", "share.auto.offset.reset=earliest")
        self.stage.weir("topic", "create", "jobs", "--partitions=1")
        self.stage.run("weir", "produce", "jobs", given="a\n")
        self.stage.run("weir", "queue", "receive", "q", "--topic=jobs", "--follow", "--count=1")
        self.push_client_metrics(1)
        self.stage.run("weir", "schema", "register", "jobs-value", "-", given='"string"')
        counting = ("confluent.value.schema.validation=true", "weir.schema.validation.mode=count")
        self.stage.run("weir", "config", "set", "--topic=jobs", *counting)
        eventually(self.count_an_invalid_record)
        while_mirroring = self.mirror_a_topic_whose_source_is_then_lost()
        eventually(lambda: self.assertIn("weir_clock_offset_seconds", series_of(self.node)))
        of_node = rows_of(self.node) | while_mirroring
        node.kill()
        eventually(lambda: self.assertEqual(series_of(self.controller)["weir_cluster_healthy"], 0))
        of_controller = rows_of(self.controller)
        head = "| name | type | labels | |\n|---|---|---|---|\n"
        parts = {
            "Every process": of_node & of_controller,
            "Storage nodes": of_node - of_controller,
            "Controllers": of_controller - of_node,
        }
        self.assert_page(
            "metrics.md", {t: head + "".join(sorted(rows)) for t, rows in parts.items()}
        )


if __name__ == "__main__":
    unittest.main()
