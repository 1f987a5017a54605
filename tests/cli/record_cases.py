# SPDX-License-Identifier: Apache-2.0
"""What people who write applications do with records, topics, groups and queues."""

import base64
import json
import re
import struct

from confluent_kafka import Producer

from tests.cli.case import Case
from tests.stage.stage import Stage


class Records(Case):
    @classmethod
    def setUpClass(cls):
        cls.stage = cls.enterClassContext(Stage())
        cls.api = cls.stage.weir("dev", "start", "--controllers=1", "--nodes=1")["console"] + "api"

    def write(self, topic, records, *options):
        lines = "\r\n".join(map(json.dumps, records))
        self.stage.run("weir", "produce", topic, "--format=json", *options, given=lines)

    def read(self, words):
        lines = self.sh(f"weir consume {words} --format json").splitlines()
        return sorted(map(json.loads, lines), key=lambda each: (each["partition"], each["offset"]))

    def test_json_copies_whole_records(self):
        self.sh("weir topic create original copy -p 2 -c retention.ms=forever")
        binary = base64.b64encode(bytes(range(256))).decode()
        headers = [{"key": "a", "value": None}, {"key": "a", "value_base64": binary}]
        records = [
            {"partition": 0, "timestamp_ms": 9, "key": "", "value": None, "headers": headers},
            {"partition": 1, "timestamp_ms": 7, "key": None, "value_base64": binary},
            {"partition": 1, "timestamp_ms": -1, "key": "", "value": "é\r\n"},
        ]
        self.write("original", records, "--keep-partitions")
        self.sh(
            "weir consume original --format json | weir produce copy --format json --keep-partitions"
        )
        for given, copied in zip(records, self.read("copy"), strict=True):
            self.assertEqual(copied, copied | given)
        self.assertIn("use --format json", self.sh("weir consume copy --raw 2>&1 >/dev/null"))
        self.refused("echo '{}' | weir produce copy --format json", 1, "line 1 is not written")

    def test_numbers_are_written_as_kafkas_serializers_do(self):
        self.sh("weir topic create numbers")
        cases = {
            "int16": ("h", -2),
            "int32": ("i", 7),
            "int64": ("q", 2**63 - 1),
            "float": ("f", 0.1),
            "double": ("d", -1.5),
        }
        for offset, (name, (code, number)) in enumerate(cases.items()):
            said = self.sh(f"echo {number} | weir produce numbers -k a --value-type {name} 2>&1")
            self.assertIn(f"partition 0, offset {offset}\n", said)
            (record,) = self.read(f"numbers -o -1 --value-type {name}")
            self.assertEqual(
                base64.b64decode(record["value_base64"]), struct.pack(">" + code, number)
            )
            self.assertEqual((record["key"], record["decoded_value"]), ("a", number))
        self.refused("echo 40000 | weir produce numbers --value-type int16", 1, "not a valid int16")
        uuid = "123E4567-E89B-12D3-A456-426614174000"
        self.sh(f"echo {uuid} | weir produce numbers --value-type uuid")
        self.assertEqual(self.sh("weir consume numbers -o -1 -f %v"), uuid.lower())

    def test_consume_ends_filters_and_resumes(self):
        self.sh("weir topic create ranged -c retention.ms=forever")
        self.write(
            "ranged", [{"value": json.dumps({"n": n}), "timestamp_ms": n * 1000} for n in range(6)]
        )
        for options, offsets in (
            ("-o 1 --until-offset 3", "12"),
            ("--until-offset 0", ""),
            ("--until-offset 99", "012345"),
            ("--from-time @2 --until-time @4", "23"),
            ("--filter ': 4' -n 1", "4"),
            ("""--match '{"value":{"n":[1,5]}}'""", "15"),
            ("--group g | sleep 1 || weir consume ranged --group g --until-offset 0", ""),
            ("--group g -n 2", "01"),
            ("--group g --until-offset 3", "2"),
            ("--group g >/dev/full || weir consume ranged --group g", "345"),
            ("--group g", ""),
        ):
            self.assertEqual(self.sh(f"weir consume ranged {options} -f %o"), offsets, options)
        self.refused("weir group seek g --to 1777643100000", 1, "--to-time 1777643100000")

    def test_a_time_range_takes_ordinary_times(self):
        self.sh("weir topic create timed -c retention.ms=forever")
        self.sh("echo a | weir produce timed --timestamp 2024-05-01T13:45:00.25Z")
        times = "--from-time 2024-05-01T13:45:00.250 --until-time '2024-05-01 15:45:01 +0200'"
        self.assertEqual(self.sh(f"weir consume timed {times} -f %T"), "1714571100250")
        self.refused("weir consume timed --from-time -1h --until-time -2h", 2, "is after")
        for line in ("consume timed --from-time", "group seek g --to", "topic trim timed --before"):
            self.refused(f"weir {line} 2024-05-01T13:45:00", 2, "has no time zone")

    def test_without_acks_no_record_is_called_acknowledged_or_written(self):
        self.sh("weir topic create unconfirmed")
        for acks, words in (("0", "sent without confirmation"), ("1", "acknowledged")):
            said = self.sh(f"seq 3 | weir produce unconfirmed --acks {acks} 2>&1")
            self.assertIn(f"3 records, 3 B {words},", said)
        line = """printf '{"value":"a"}\\nb\\n' | weir produce unconfirmed --acks 0 --format json"""
        self.refused(line, 1, "1 record is sent")

    def test_a_separator_may_be_an_escape(self):
        self.sh("weir topic create separated")
        for separator, typed in (("\t", r"\t"), ("\x01", r"\001"), ("\\", "\\")):
            line = f"ada{separator}one\\ttwo"
            self.stage.run("weir", "produce", "separated", "-K", typed, given=line)
        records = [(each["key"], each["value"]) for each in self.read("separated")]
        self.assertEqual(records, [("ada", r"one\ttwo")] * 3)
        for typed, words in ((r"\q", "unknown escape"), (r"\n", "line break"), ("", "is empty")):
            self.refused(f"weir produce separated -K '{typed}' </dev/null", 2, words)

    def test_a_blank_line_is_no_value_of_a_schema_or_a_type(self):
        self.sh(r"""
            weir topic create parsed
            echo '"long"' | weir schema register parsed-value -
            printf '1\n\n' | weir produce parsed --value-schema
            printf '2\r\n \r\n' | weir produce parsed --value-type int64
            """)
        self.assertEqual(len(self.read("parsed")), 2)

    def test_a_new_topic_has_the_clusters_number_of_partitions(self):
        self.sh("weir config set num.partitions=3")
        self.addCleanup(self.sh, "weir config reset num.partitions")
        self.assertEqual(self.column("weir topic create usual", "partitions"), [3])
        self.assertEqual(self.column("weir topic create single -p 1", "partitions"), [1])

    def test_a_time_range_passes_over_transaction_markers(self):
        self.sh("weir topic create backfill -c retention.ms=forever")
        servers = self.value("weir dev start")["kafka"]
        producer = Producer({"bootstrap.servers": servers, "transactional.id": "backfill"})
        producer.init_transactions()
        for second in range(1, 5):
            producer.begin_transaction()
            producer.produce("backfill", str(second), timestamp=second * 1000)
            producer.commit_transaction()
        self.assertEqual(
            self.sh("weir consume backfill --from-time @2 --until-time @4 -f %v"), "23"
        )
        producer.begin_transaction()
        producer.produce("backfill", "aborted", timestamp=9000)
        producer.flush()
        producer.abort_transaction()
        self.write("backfill", [{"value": "5", "timestamp_ms": 5000, "offset": 0}])
        for time, offset in (("@3", 4), ("@5", 10)):
            self.assertEqual(
                self.column(f"weir topic offsets backfill --at {time}", "offset"), [offset]
            )
            seek = f"weir group seek refill --topic backfill --to {time}"
            self.assertEqual(self.column(seek, "after"), [offset])
            trim = f"weir topic trim backfill --before {time} --dry-run"
            self.assertEqual(self.column(trim, "log_start"), [offset])

    def test_a_time_range_has_its_records_although_clocks_differ(self):
        self.sh("weir topic create skewed -c retention.ms=forever")
        self.write(
            "skewed",
            [{"value": str(n), "timestamp_ms": n * 1000} for n in (1, 4, 2, 7, 5, 0, 3, 8)],
        )
        for options, values in (
            ("--from-time @3 --until-time @6", "453"),
            ("--from-time @5", "758"),
            ("--until-time @3", "120"),
            ("--group windows --until-time @5", "142"),
            ("--group windows --until-time @9", "75038"),
        ):
            self.assertEqual(self.sh(f"weir consume skewed {options} -f %v"), values, options)

    def test_lag_includes_partitions_without_a_commit(self):
        self.sh(
            "weir topic create lagging -p 2; for p in 0 1; do seq 5 | weir produce lagging -p $p; done"
        )
        self.sh("weir consume lagging --group slow -n 1")
        self.assertEqual(self.value("weir group describe slow")["lag"], 9)
        metrics = self.sh(f"curl -s {self.stage.metrics_addresses('node')[0]}/metrics")
        self.assertRegex(metrics, r'weir_group_lag_records\{group="slow".*\} 9\n')

    def test_topic_commands_take_patterns(self):
        self.sh("weir topic create eu-a eu-b _eu-c; weir topic configure 'eu-*' retention.ms=30d")
        self.assertEqual(
            self.column("weir config get -t eu-b retention.ms", "value"), ["2592000000"]
        )
        for line in (
            "list '*eu-*'",
            "describe eu-a 'eu-?'",
            "offsets eu-a eu-b",
            "trim 'eu-*' --before end -y",
            "add-partitions eu-a,eu-b 2",
            "delete 'eu-*' -y",
        ):
            self.assertEqual(self.column(f"weir topic {line}", "topic"), ["eu-a", "eu-b"], line)
        self.refused("weir topic delete 'eu-*' -y", 1, "no topic matches")
        self.refused("weir topic delete '*' -y", 1, "unset variable")
        self.refused("weir topic configure '*' retention.ms=1", 1, "unset variable")
        self.refused("weir topic delete '**' -y", 1, "unset variable")
        self.refused("weir config set --topic '' retention.ms=1", 2, "empty")
        self.refused("weir config set retention.ms=1 --topic= --dry-run", 2, "empty")
        self.sh("weir consume _eu-c --group patterns")
        self.assertEqual(self.column("weir topic delete '_*' -y", "topic"), ["_eu-c"])
        self.refused("weir topic create six 6", 2, "--partitions")

    def test_a_created_queue_gets_what_comes_before_its_first_receive(self):
        self.sh("weir topic create jobs done; echo old | weir produce jobs")
        self.sh("weir queue create new -t jobs; weir queue create all -t jobs --from-beginning")
        self.sh("echo next | weir produce jobs; weir route create r --source jobs --rule 'done={}'")
        self.refused("weir queue create new -t jobs", 1, "exists already")
        self.refused("weir consume jobs --group new", 1, "is a queue")
        self.assertEqual(self.sh("weir queue receive new --wait 20s"), "next\n")
        self.assertEqual(self.sh("weir queue receive all --wait 20s"), "old\n")
        self.write("done", [{"value_base64": "/w=="}])
        self.sh("weir queue create binary -t done --from-beginning")
        self.assertIn(
            "/w==", self.column("weir queue receive binary -n 9 --wait 20s", "value_base64")
        )
        self.assertIn("began at the end", self.sh("weir queue receive late --topic jobs 2>&1"))
        for use in ("queue all reads jobs", "route r reads jobs", "route r writes to done"):
            self.refused("weir topic delete jobs done", 2, use)
        self.sh("weir topic create piped -p 1; seq 3 | weir produce piped")
        self.sh("weir queue create piped -t piped --from-beginning")
        self.refused("(weir queue receive piped -n 3 --wait 20s | read -r)", 1, "are released")
        self.assertEqual(self.sh("weir queue receive piped -n 3 --wait 20s"), "1\n2\n3\n")
        self.sh("weir queue delete piped -y")
        self.refused("weir queue delete all", 2, "1 unfinished")
        self.sh("weir queue delete all -y")
        self.assertEqual(self.column("weir queue list", "queue"), ["binary", "late", "new"])
        self.assertEqual(
            self.column("weir config get --group all share.auto.offset.reset", "value"), ["latest"]
        )

    def test_http_takes_text_and_exact_json(self):
        self.sh("weir topic create web")

        def post(fields):
            url = f"{self.api}/weir.admin.v1.Records/ProduceRecord"
            return self.stage.run(
                "curl", "-s", url, "--json", '{"name":"topics/web",' + fields + "}"
            )

        value = '{"value_text": [1.10, 99999999999999999999]}'
        post(
            f'"value_json" : {value} ,"key_text":"test","headers":[{{"key_text":"a","value_json":1}}]'
        )
        self.assertIn("only once", post('"value":"","value_text":"a"'))
        self.assertIn("use value_text", post('"value":"a b!"'))
        self.assertEqual(self.sh("weir consume web -f '%k %h %v'"), f"test a=1 {value}")
        post('"value_json":null')
        self.assertEqual(self.sh("weir consume web -o 1"), "null\n")

    def test_openapi_describes_every_method(self):
        text = self.sh(f"curl -sf {self.api}/openapi.json")
        document = json.loads(text)
        methods = json.loads(self.sh(f"curl -sf {self.api}"))["methods"]
        self.assertEqual(set(document["paths"]), {"/" + each["name"] for each in methods})
        self.assertEqual(
            set(re.findall('#/components/schemas/([^"]+)', text)),
            set(document["components"]["schemas"]),
        )

    def test_help_has_no_parser_notation(self):
        text = self.sh("weir --help; weir dev start --help; weir consume --help")
        self.assertNotRegex(text, r"INT\b|TEXT[:=]|REQUIRED|Excludes:")
        self.assertIn("1024 to 65500", text)
