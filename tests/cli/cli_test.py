#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""The real `weir`, in pipes and at a terminal, alone and against `weir dev`."""

import json
import re
import shutil
import signal
import socket
import sys
import unittest
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import yaml
from confluent_kafka import Producer

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from tests.cli.case import Case
from tests.cli.decoding_cases import Decoding  # noqa: F401
from tests.cli.dev_cases import DevClusters  # noqa: F401
from tests.cli.dry_run_cases import DryRuns  # noqa: F401
from tests.cli.limit_cases import Limits  # noqa: F401
from tests.cli.manifest_cases import Manifests, SecureManifests  # noqa: F401
from tests.cli.person import CTRL_C, Person
from tests.cli.queue_cases import Queues  # noqa: F401
from tests.cli.record_cases import Records  # noqa: F401
from tests.cli.route_cases import Routes  # noqa: F401
from tests.cli.schema_cases import Schemas  # noqa: F401
from tests.cli.schema_import_cases import SchemaImports  # noqa: F401
from tests.cli.security_cases import CredentialsAlone, WithSecureCluster  # noqa: F401
from tests.stage.stage import PROGRAMS, ROOT, Stage, built, eventually

ESCAPE = "\x1b"


class Alone(Case):
    def setUp(self) -> None:
        self.stage = self.enterContext(Stage())

    def test_mistakes_name_the_next_step(self) -> None:
        for line, words in {
            "topic": "there are create, ",
            "--timeout 5 topik list": "no command 'topik'; did you mean topic?",
            "health": "did you mean weir cluster health?",
            "topic list --wach": "did you mean --watch?",
            "--format json topic list": "belongs after the command",
            "topic list --format xml": "xml is none of text, wide, json, yaml",
            "topic list": "weir dev start",
            "topic list --profile ''": "the name is empty",
            "bench e2e --duration soon": "write 500ms, 30s or 5m",
            "generate prometheus-config": "--controllers and --nodes",
        }.items():
            self.refused(f"weir {line}", 2, words)

    def test_kafkas_names_point_to_ours(self) -> None:
        for line, words in {
            "topic list --bootstrap-server localhost:9092": "--bootstrap, with a storage node's",
            "--bootstrap-server=localhost:9092 topic list": "--bootstrap, with a storage node's",
            "topic create a --replication-factor 3": "here use --replicas",
            "topic create --topic=a": "the topic's name as an argument",
            "topic --list": "here use weir topic list",
            "broker list": "here use weir node",
            "group reset-offsets g --to-earliest": "here use weir group seek",
            "group seek g --to-earliest": "here use --to start",
            "topic trim a --to-offset 5": "here use --before OFFSET",
            "records delete a -p 0 --to-offset 5": "here use --before OFFSET",
            "consume a --to-offset 5": "or --until-offset to stop there",
            "topik list --bootstrap-server a:1": "did you mean topic?",
            "--topic a config get": "belongs after the command",
        }.items():
            self.refused(f"weir {line}", 2, words)

    def test_paths_make_no_stray_directory(self) -> None:
        self.sh("HOME=$PWD/home weir generate dashboards --dir=~/d; test -s home/d/overview.json")
        self.refused("weir generate dashboards '--dir=$OUT/d'", 2, "nothing has expanded")
        self.assertEqual(self.sh("ls -A").split(), ["bin", "home"])

    def test_dev_start_says_what_force_deletes_and_can_create_topics(self) -> None:
        start = "weir dev start --controllers 1 --nodes 1 --force"
        setting = "weir config get auto.create.topics.enable"
        self.assertNotIn("Deleting", self.sh(f"{start} 2>&1"))
        self.assertEqual(self.column(setting, "value"), ["false"])
        self.sh("weir dev start --auto-create-topics")
        self.assertEqual(self.column(setting, "value"), ["true"])
        self.assertIn("Deleting the cluster in", self.sh(f"{start} --auto-create-topics 2>&1"))
        self.assertEqual(self.column(setting, "value"), ["true"])

    def test_the_manual_has_an_example_of_each_command(self) -> None:
        page = self.sh("env -u HOME weir generate man").replace("\\-", "-")
        sections = dict(re.findall(r"(?ms)^\.SS (weir(?: [a-z][\w-]*)+)(.*?)(?=^\.S)", page))
        self.assertIn("--partitions", sections["weir topic create"])
        for command, text in sections.items():
            if not any(other.startswith(command + " ") for other in sections):
                self.assertRegex(text, rf"(?s)\.EX\n.*weir .*{command.split()[-1]}", command)
        self.assertIn("  weir bench e2e\n", self.sh("weir help bench"))

    def test_bash_completes(self) -> None:
        self.sh("weir generate completion bash > weir.bash")
        for typed, offered in {
            "pro": "produce profile",
            "--profile dev txn a": "abort",
            "topic create dev --p": "--partitions --profile --password-file",
            "topic list --format ''": "text wide json yaml",
            "topic list --format = y": "yaml",
            "generate completion z": "zsh",
            "produce orders ''": "",
        }.items():
            script = (
                f"set +e; . weir.bash; COMP_WORDS=(weir {typed}); COMP_CWORD={len(typed.split())}"
            )
            self.assertEqual(self.sh(script + '; _weir; echo "${COMPREPLY[@]}"').strip(), offered)

    def test_carries_the_files_of_deploy(self) -> None:
        self.sh("weir generate dashboards --dir d")
        self.assertEqual(
            {each.name: each.read_text() for each in (self.stage.folder / "d").iterdir()},
            {each.name: each.read_text() for each in ROOT.glob("deploy/grafana/*.json")},
        )
        self.sh("weir generate grafana-dashboard | cmp - d/overview.json; echo mine > d/node.json")
        self.refused("weir generate dashboards --dir d", 2, "give --yes")
        alerts = (ROOT / "deploy/prometheus/alerts.yaml").read_text()
        self.assertEqual(self.sh("weir generate alerts"), alerts)

    def test_one_precedence_chooses_the_cluster(self) -> None:
        def meant(line: str) -> Any:
            return self.value(f"{line} profile current")["bootstrap"]

        self.sh("for p in one two; do weir profile create $p -b $p:1; done")
        self.refused("weir profile create one -b a:1", 1, "--replace")
        self.refused("WEIR_PROFILE=tvo weir profile current", 2, "did you mean two?")
        self.assertEqual(meant("weir"), ["one:1"])
        self.assertEqual(meant("WEIR_PROFILE=two weir"), ["two:1"])
        self.assertEqual(meant("WEIR_PROFILE=two WEIR_BOOTSTRAP=a:1 weir"), ["a:1"])
        self.assertEqual(meant("WEIR_BOOTSTRAP=a:1 weir --profile two"), ["two:1"])
        self.assertEqual(meant("weir -b b:1 --profile two"), ["b:1"])
        self.sh("weir profile use two; weir profile delete two")
        self.assertEqual(self.column("weir profile list", "current"), [False])
        self.refused("weir profile current", 2, "which cluster?")

    def test_version_needs_no_cluster(self) -> None:
        self.assertEqual(self.sh("env -u HOME weir version 2>&1"), self.sh("weir --version"))
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            self.assertIn(
                "unreachable", self.sh(f"weir version -b 127.0.0.1:{closed.getsockname()[1]}")
            )

    def test_check_finds_what_would_stop_a_start(self) -> None:
        taken = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        free = f"127.0.0.1:{self.stage.free_ports()}"
        (self.stage.folder / "conf").write_text(
            f"\ufeffdata=new/a,conf/b\r\nclient_listen={free}\r\ninternal_listen=\r\n"
            f"kafka_listen=PLAINTEXT://127.0.0.1:{taken}\r\nmin_free_mib=0\r\n"
        )
        rows = self.value("ulimit -n 100; weir check --config conf", 3)
        self.assertEqual(
            [(row["check"], row["subject"]) for row in rows if row["status"] == "FAILED"],
            [("open_files", ""), ("folder", "conf/b"), ("port", f"127.0.0.1:{taken}")],
        )
        self.sh(f"weir check controller --data new --listen {free}")
        self.assertEqual(self.sh("ls -A").split(), ["bin", "conf"])
        self.refused("echo dta=x > conf; weir check --config conf", 2, "data")

    def test_a_cluster_that_is_partly_down_is_still_looked_into(self) -> None:
        self.sh("weir dev start --controllers 1 --nodes 2; weir dev kill node-1 controller-1")
        files = self.bundle("")
        self.assertLessEqual({"processes/node-2/log.jsonl", "logs/node-1.log"}, set(files))
        self.assertIn("node-1 does not answer", files["summary.json"])
        self.assertIn("no active controller", files["summary.json"])

        # A folder from before there were HTTP ports gets them.
        older = "jq 'del(.processes[].command[] | select(test(\"^--http_listen\")))'"
        self.sh(f"weir dev kill node-2; {older} .weir/dev.json > old; mv old .weir/dev.json")
        self.assertEqual(self.column("weir dev status", "metrics", 3), [None] * 3)
        node = self.column("weir dev status", "endpoint", 3)[1]
        self.assertIn(".weir takes precedence", self.sh(f"weir profile create p -b {node} 2>&1"))
        self.refused("weir topic list", 1, "does not run")
        self.sh("weir dev start; weir topic list --profile p")
        self.assertNotIn(None, self.column("weir dev status", "metrics"))

    def test_an_older_folder_gains_a_console_and_a_registry_at_the_requested_ports(self) -> None:
        started = self.sh("weir dev start --controllers 1 --nodes 1")
        controller, node = self.column("weir dev status", "console")
        self.assertIsNone(controller)
        self.assertIn(f"Console:    {node}\n", started)
        self.assertIn(node, self.sh("weir dev status"))
        self.assertIn("<html", self.sh(f"curl -fsS {node}"))

        older = "jq 'del(.processes[].command[] | select(test(\"^--(console|schema_reg)\")))'"
        self.sh(f"weir dev stop; {older} .weir/dev.json > old; mv old .weir/dev.json")
        self.assertEqual(self.column("weir dev status", "console", 3), [None, None])
        port = self.stage.free_ports()
        with socket.create_server(("127.0.0.1", port)):
            self.refused(f"weir dev start --console-port {port}", 1, "another --console-port")
        self.refused("weir dev start --console-port 80", 2, "1024")
        self.sh(f"weir dev start --console-port {port} --schema-registry-port {port + 1}")
        url = f"http://127.0.0.1:{port}/"
        self.assertEqual(self.column("weir dev status", "console"), [None, url])
        self.assertIn("<html", self.sh(f"curl -fsS {url}"))
        self.assertEqual(self.sh(f"curl -fsS http://127.0.0.1:{port + 1}/subjects").strip(), "[]")


class WithCluster(Case):
    processes: Any

    @classmethod
    def setUpClass(cls) -> None:
        cls.stage = cls.enterClassContext(Stage())
        # A copy: beside a link it would find the programs as they were built, not as installed.
        (cls.stage.folder / "bin/weir").unlink()
        shutil.copy(built() / PROGRAMS["weir"], cls.stage.folder / "bin")
        cls.stage.run("sh", "-c", "WEIR_CONFIG=missing weir dev start --controllers 1 --nodes 1")
        cls.processes = cls.stage.weir("dev", "status")

    def topics(self) -> list[Any]:
        return self.column("weir topic list", "topic")

    def test_prometheus_is_told_ports_that_serve(self) -> None:
        self.sh("weir generate alerts > alerts.yaml")
        text = self.sh(
            "weir generate prometheus-config --rules alerts.yaml --timeout 60 | tee p.yml"
        )
        self.sh("promtool check config p.yml")
        for job, process in zip(
            yaml.safe_load(text)["scrape_configs"], self.processes, strict=True
        ):
            self.assertEqual(job["static_configs"][0]["targets"], [process["metrics"]])
            connection = HTTPConnection(process["metrics"])
            self.addCleanup(connection.close)
            connection.request("GET", "/metrics")
            self.assertIn(b"\nweir_", connection.getresponse().read())

    def test_yaml_has_the_values_of_json(self) -> None:
        self.sh(
            "for name in no 1.0 007 null 1_000 2026-05-01 check; do weir topic create $name; done"
        )
        for line in ("weir topic list", "weir topic describe no", "weir config get"):
            self.assertEqual(yaml.safe_load(self.sh(f"{line} --format yaml")), self.value(line))
        self.assertNotIn("CREATED", self.sh("weir topic list"))
        self.assertIn("CREATED", self.sh("weir topic list --format wide"))

    def test_if_not_exists_leaves_a_topic_unchanged(self) -> None:
        create = "weir topic create once --if-not-exists"
        self.assertEqual(self.column(f"{create} --partitions 2", "status"), ["OK"])
        self.assertEqual(self.column(f"{create} --partitions 5", "status"), ["EXISTS"])
        self.assertEqual(self.value("weir topic describe once")["partition_count"], 2)
        self.refused("weir topic create once", 1, "TOPIC_ALREADY_EXISTS")
        self.refused("weir topic create a/b --if-not-exists", 1, "INVALID_TOPIC")

    def test_colour_is_for_terminals_alone(self) -> None:
        self.assertIn(ESCAPE + "[32mrunning", Person(self.stage, "weir dev status").ends())
        self.assertNotIn(ESCAPE, self.sh("TERM=xterm weir dev status"))
        for line in ("NO_COLOR=1 weir dev status", "weir dev status --format json"):
            self.assertNotIn(ESCAPE, Person(self.stage, line).ends())

    def test_what_destroys_asks_a_person(self) -> None:
        self.sh("weir topic create dear")
        eventually(lambda: self.sh("weir group seek g --topic dear --to start"))
        Person(self.stage, "weir group delete g").sees("[y/N]").types("\n").ends(1)
        self.assertIn("POSSIBLE", Person(self.stage, "weir group delete g --dry-run").ends())
        self.sh("weir group describe g; weir group delete g")
        self.refused("weir group describe g", 1, "weir group list")
        self.refused("weir topic create none -p 0", 1, "1 or more")
        self.refused("weir topic delete dear", 2, "give --yes")
        self.sh("seq 7 | weir produce dear")
        self.refused("weir topic trim dear --before end", 2, "deletes 7 records of dear")
        self.refused("weir topic delete dear", 2, "dear with 7 records")
        Person(self.stage, "weir topic delete dear").sees("[y/N]").types("y\n").ends()
        self.assertNotIn("dear", self.topics())

    def test_a_groups_offsets_are_deleted_in_one_topic(self) -> None:
        self.sh("weir topic create left -p 3; weir topic create kept -p 1")
        self.sh("seq 4 | weir produce left -p 1")
        eventually(lambda: self.sh("weir group seek mover --topic left,kept --to end"))
        self.addCleanup(self.sh, "weir group delete mover; weir topic delete left kept --yes")
        delete = "weir group delete-offsets mover --topic left"
        self.refused("weir group delete-offsets mover", 2, "--topic")
        self.refused("weir group delete-offsets nobody --topic left", 1, "weir group list")
        person = Person(self.stage, delete).sees("of group mover in 3 partitions of left")
        person.sees("[y/N]").types("\n").ends(1)
        self.assertEqual(self.column(f"{delete} --dry-run", "committed"), [0, 4, 0])
        self.assertEqual(self.column(f"{delete} --partition 1", "committed"), [4])
        self.assertEqual(self.column(delete, "partition"), [0, 2])
        self.assertIn("has no committed offsets", self.sh(f"{delete} 2>&1"))
        positions = self.value("weir group describe mover")["partitions"]
        self.assertEqual([each["topic"] for each in positions], ["kept"])

    def test_dry_runs_change_nothing(self) -> None:
        self.sh("weir topic create dry -p 2; seq 3 | weir topic produce dry -p 1")
        state = "weir topic list; weir topic describe dry; weir topic consume dry"
        before = self.sh(state)
        trim, configure = "trim dry --before end", "configure dry retention.ms=77000000"
        for line in ("create wet", "add-partitions dry 3", "delete dry", trim, configure):
            self.assertIn("POSSIBLE", self.sh(f"weir topic {line} --dry-run"))
        self.assertEqual(self.sh(state), before)
        self.assertEqual(self.column(f"weir topic {trim} --yes", "log_start"), [0, 3])
        self.sh(f"weir topic {configure}")
        self.assertIn("77000000", self.sh("weir cluster config get --topic dry"))
        self.assertEqual(set(self.column("weir cluster upgrade", "status")), {"UNCHANGED"})

    def test_watch_shows_what_changes(self) -> None:
        line = "weir topic list --watch --interval 1"
        person = Person(self.stage, line).sees(ESCAPE + "[2J")
        piped = self.stage.start(*line.split(), "--format", "yaml", log="seen")
        self.addCleanup(piped.kill)
        eventually(lambda: self.sh("test -s seen"))
        self.sh("weir topic create watched")
        person.sees("watched").types(CTRL_C).ends(-signal.SIGINT)
        eventually(lambda: self.sh("grep watched seen"))
        before, after = yaml.safe_load_all(self.sh("cat seen"))
        self.assertEqual(len(after), len(before) + 1)

    def test_bench_counts_what_the_topic_has(self) -> None:
        self.sh("weir topic create load -p 3")
        self.refused("weir bench consume load", 1, "weir bench produce load")
        self.refused("weir bench produce load -n 1 -s 5MB", 1, "broken off")
        for line, records in {
            "produce load -n 3000 -s 100": 3000,
            "e2e load --rate 1k -n 200 -s 100 -z lz4": 200,
            "consume load -d 1h": 3200,
            "consume load -n 7": 7,
        }.items():
            report = self.value(f"weir bench {line}")
            self.assertEqual((report["records"], report["bytes"]), (records, records * 100))
            self.assertEqual(sum(each["records"] for each in report["timeline"]), records)
            self.assertGreater(report["latency_ms"]["p50"], 0)
        self.assertEqual(sum(self.column("weir topic offsets load", "high_watermark")), 3200)

    def test_bench_reports_and_tidies_up_after_ctrl_c(self) -> None:
        before = self.topics()
        person = Person(self.stage, "weir bench e2e --rate 50 --duration 1h").sees("Measuring [")
        self.assertRegex(person.types(CTRL_C).ends(), "(?s)p99.9.*█")
        self.assertEqual(self.topics(), before)

    def test_a_bundle_has_neither_records_nor_secrets(self) -> None:
        self.sh(
            "weir topic create cards; echo private:private | weir produce cards --key-separator :"
        )
        self.sh("echo 'login with password=private' > crashed.txt")
        files = self.bundle("--log crashed.txt --timeout 60")
        self.assertEqual(json.loads(files["summary.json"])["missing"], [])
        self.assertIn("configs/topics/cards", json.loads(files["cluster/configs.json"]))
        self.assertIn("weir_", files["processes/controller-1/metrics.txt"])
        self.assertEqual(files["logs/crashed.log"], "login with password=[redacted]\n")
        self.assertEqual([name for name, text in files.items() if "private" in text], [])
        self.refused(
            "weir debug bundle --log $(grep -rl private .weir/node-1)", 2, "may hold records"
        )

    def test_processes_tell_their_version_and_take_a_level(self) -> None:
        version = self.value("weir version --timeout 60")
        self.assertEqual(
            [each["version"] for each in version["processes"]], [version["version"]] * 2
        )
        self.assertFalse(version["mixed"])
        level = "weir --timeout 60 log level"
        self.sh(f"{level} --node 1 debug")
        self.refused(f"{level} error --node 1,9", 1, "node-9 is not found")
        self.assertEqual(self.column(level, "log_level"), ["info", "debug"])

    def test_consume_begins_at_a_marker(self) -> None:
        self.sh("weir topic create marked")
        for value in "ab":
            self.sh(
                f"echo {value} | kcat -P -m 60 -b {self.processes[1]['kafka']} -t marked -X transactional.id=t"
            )
        eventually(
            lambda: self.assertEqual(
                self.column("weir topic offsets marked", "high_watermark"), [4]
            )
        )
        for offset, read in {0: "0a2b", 1: "2b", 3: "", 4: "", -2: "2b"}.items():
            self.assertEqual(self.sh(f"weir consume marked --offset {offset} -f %o%v"), read)
        self.assertEqual(self.column("weir txn list", "transactional_id"), ["t"])
        for option in ("--read-committed", "--isolation-level read_committed"):
            self.assertEqual(self.sh(f"weir consume marked {option} --offset -2 -f %o%v"), "2b")
        self.refused("weir consume marked --isolation-level serial", 2, "read_uncommitted")
        self.refused("weir txn abort", 2, "name a transactional ID, or a --partition")
        self.refused("weir txn abort t", 1, "none is open")
        self.refused("weir txn abort --partition marked/0", 1, "no transaction hangs in marked/0")
        self.refused("weir txn abort --partition marked/1", 1, "there is no partition marked/1")

        producer = Producer(
            {"bootstrap.servers": self.processes[1]["kafka"], "transactional.id": "open"}
        )
        producer.init_transactions(60)
        producer.begin_transaction()
        producer.produce("marked", "c")
        producer.flush(60)
        said = self.sh("weir consume marked --read-committed 2>&1")
        self.assertIn("an open transaction holds back the records of marked/0 from offset 4", said)
        producer.abort_transaction(60)


if __name__ == "__main__":
    unittest.main()
