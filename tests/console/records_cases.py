# SPDX-License-Identifier: Apache-2.0
"""Browsing, searching, producing and trimming records."""

import base64
import csv
import hashlib
import io
import json
from typing import Any

from selenium.webdriver.common.keys import Keys

from tests.console.case import MARKUP, ConsoleCase, SecureConsoleCase
from tests.stage.stage import eventually

# 2**53 + 1, which a double cannot hold.
BIG = "9007199254740993"
# For records with fixed timestamps.
FOREVER = {"retention.ms": "-1"}
# A record's key, value and headers.
Contents = tuple[bytes | None, bytes | None, list[tuple[bytes, bytes]]]


def encoded(text: str | bytes) -> str:
    return base64.b64encode(text.encode() if isinstance(text, str) else text).decode()


def contents_of(record: dict[str, Any]) -> Contents:
    key, value = (base64.b64decode(record[f]) if f in record else None for f in ("key", "value"))
    headers = [
        (base64.b64decode(each["key"]), base64.b64decode(each["value"]))
        for each in record["headers"]
    ]
    return key, value, headers


class Records(ConsoleCase):
    def topic(self, name: str, partitions: int = 1, **configs: str) -> str:
        self.create_topic(
            name, partitions, configs=[{"key": k, "value": v} for k, v in configs.items()]
        )

        def is_online() -> None:
            offsets = self.api("Records/ListOffsets", {"name": f"topics/{name}"})
            self.assertEqual(offsets["unavailable"], [])

        eventually(is_online)
        return name

    def produce(self, topic: str, value: str | bytes, **fields: Any) -> None:
        request = {"name": f"topics/{topic}", "value": encoded(value)}
        self.api("Records/ProduceRecord", request | fields)

    def stored(self, topic: str) -> list[Contents]:
        request = {"name": f"topics/{topic}", "start": "START_OLDEST"}
        return [contents_of(each) for each in self.api("Records/SearchRecords", request)["records"]]

    def see_values(self, *values: object) -> None:
        self.browser.see_column("Records", "Value", [str(value) for value in values])

    def shown(self, part: str) -> str:
        pre = self.browser.find(f"dialog [aria-label={part}] pre")
        return str(pre.get_property("textContent"))

    def downloaded(self, name: str) -> bytes:
        path = self.browser.downloads / name
        self.browser.until(lambda: path.exists() and path.stat().st_size > 0, f"the file {name}")
        self.addCleanup(path.unlink)
        return path.read_bytes()

    def submit_twice(self, topic: str, expected: Contents) -> None:
        """Produces from the open dialog, and again with the command that it shows."""
        command = self.browser.command()
        before = self.stored(topic)
        self.browser.submit("Produce")
        self.browser.find(".record-link.written")
        self.cluster.sh(command)
        self.assertEqual(self.stored(topic), [*before, expected, expected], command)

    def test_times_are_shown_and_typed_in_utc_once_that_is_chosen(self) -> None:
        browser = self.browser
        topic = self.topic("zoned", **FOREVER)
        for hour in (10, 11):
            self.cluster.sh(
                f"echo {hour} | weir produce {topic} --timestamp=2026-01-01T{hour}:00:00Z"
            )
        browser.set_time_zone("Asia/Kolkata")
        self.open(f"topics/{topic}?start=time&at=2026-01-01T10:30:00Z")
        browser.see_column("Records", "Time", ["2026-01-01 16:30:00.000"])
        self.assertEqual(browser.field("Time").get_property("value"), "2026-01-01 16:00:00")
        browser.check("Show times in UTC")
        browser.see_column("Records", "Time", ["2026-01-01 11:00:00.000"])
        self.assertEqual(browser.field("Time").get_property("value"), "2026-01-01 10:30:00")

        self.open(f"topics/{topic}")
        browser.row("Records", {"Value": "10", "Time": "2026-01-01 10:00:00.000"})
        browser.click("Trim")
        browser.fill("Time", "2026-01-01T10:30")
        browser.see("In UTC.", "--before=2026-01-01T10:30:00.000Z")
        browser.fill(f"Type {topic} to confirm", topic)
        browser.submit("Delete records")
        self.assertEqual(self.stored(topic), [(None, b"11", [])])

    def test_a_newcomer_writes_and_finds_a_record(self) -> None:
        browser = self.browser
        topic = self.create_topic("-first-steps", 3)
        self.open(f"topics/{topic}")
        browser.see("No records yet")
        browser.click("Produce record")
        browser.fill("Value", "Hello, world")
        browser.submit("Produce")
        browser.row("Records", {"Offset": "0", "Key": "null", "Value": "Hello, world"})
        browser.fill("Search for", "goodbye")
        browser.see("No record matches")
        browser.fill("Search for", "HELLO")
        self.see_values("Hello, world")
        self.assertIn("Hello, world", self.cluster.sh(browser.find(".command code").text))

    def test_produces_text_json_hex_and_tombstones(self) -> None:
        browser = self.browser
        topic = self.topic("produced")
        markup = MARKUP.encode()
        self.open(f"topics/{topic}?q=hidden")
        browser.click("Produce record")
        browser.fill("Key", f"a:|{MARKUP}")
        browser.fill("Value", MARKUP)
        browser.click("Add header")
        browser.fill("Header 1 value", MARKUP)
        browser.see("Enter a name.")
        browser.fill("Header 1 name", "<b>name</b>")
        self.submit_twice(topic, (b"a:|" + markup, markup, [(b"<b>name</b>", markup)]))
        browser.row("Records", {"Offset": "0", "Key": f"a:|{MARKUP}", "Value": MARKUP})
        browser.click("0")
        browser.row("Headers", {"Name": "<b>name</b>", "Value": MARKUP})
        self.assertEqual((self.shown("Key"), self.shown("Value")), (f"a:|{MARKUP}", MARKUP))
        self.assertIsNone(browser.script("return document.querySelector('img[src=x], dialog b')"))
        browser.click("Close")

        browser.click("Produce record")
        browser.select("Value format", "JSON")
        for wrong in ('{"id": 1,}', "[1 2]", '{"a"}', "{} {}", "01"):
            browser.fill("Value", wrong)
            browser.see("This is not valid JSON.")
            self.assertFalse(browser.button("Produce").is_enabled())
        document = f'{{\n  "id": {BIG},\n\n  "name": "Grüße 100%"\n}}\n'
        browser.fill("Value", document)
        self.submit_twice(topic, (None, document.encode(), []))

        browser.click("Produce record")
        browser.select("Value format", "Hex")
        browser.fill("Value", "abc")
        browser.see("Enter pairs of hex digits")
        browser.fill("Value", "0xFF, 0xfe 00:0a 0d25")
        browser.fill("Partition", "1")
        browser.click("Produce")
        browser.see("has no partition 1")
        browser.fill("Partition", "0")
        self.submit_twice(topic, (None, b"\xff\xfe\0\n\r%", []))

        browser.click("Produce record")
        browser.fill("Key", "gone")
        browser.check("Tombstone (null value)")
        self.submit_twice(topic, (b"gone", None, []))
        browser.row("Records", {"Key": "gone", "Value": "Tombstone"})
        browser.click("Produce record")
        self.submit_twice(topic, (None, b"", []))
        browser.row("Records", {"Key": "null", "Value": "empty", "Size": "0 B"})

    def test_browses_from_the_end_the_start_an_offset_and_a_time(self) -> None:
        browser = self.browser
        topic = self.topic("browsed", 2, **FOREVER)
        self.cluster.sh(
            f"seq 0 59 | weir produce {topic} -p 0 -z zstd --timestamp 2026-01-01T10:00:00Z &&"
            f" seq 60 62 | weir produce {topic} -p 1 --timestamp 2026-01-01T11:00:00Z"
        )
        self.open(f"topics/{topic}")
        self.see_values(*range(62, 12, -1))
        browser.click("Load more")
        self.see_values(*range(62, -1, -1))
        browser.see_no("Load more")
        browser.select("Start from", "Oldest")
        self.see_values(*range(50))

        browser.select("Start from", "An offset")
        browser.fill("Offset", "-1")
        browser.see("Enter a whole number")
        browser.fill("Offset", "58")
        self.see_values(58, 59)
        self.assertEqual(self.cluster.sh(browser.find(".command code").text).split()[-1], "59")
        browser.select("Start from", "A time")
        browser.fill("Time", "2026-01-01T10:30")
        browser.see("No records here")
        browser.fill("Partition", "")
        self.see_values(60, 61, 62)
        printed = self.cluster.sh(browser.find(".command code").text)
        self.assertEqual(printed, "1 0  60\n1 1  61\n1 2  62\n")
        browser.row("Records", {"Partition": "1", "Offset": "2", "Time": "2026-01-01 11:00:00.000"})
        self.open(browser.fragment())
        self.see_values(60, 61, 62)
        browser.resize(390, 800)
        self.assertEqual(browser.overflow(), 0)

    def test_filters_on_the_server_and_never_rounds_a_number(self) -> None:
        browser = self.browser
        topic = self.topic("filtered")
        documents = [f'{{"id":{int(BIG) + i},"tags":[],"ok":true,"f":1.10}}' for i in (-1, 0)]
        self.produce(topic, documents[0], key=encoded("order-1"))
        header = {"key": encoded("trace"), "value": encoded("abc")}
        self.produce(topic, documents[1], key=encoded("order-12"), headers=[header])
        self.open(f"topics/{topic}")
        browser.select("Search in", "Key")
        browser.select("Comparison", "equals")
        browser.fill("Search for", "order-1")
        self.see_values(documents[0])
        browser.select("Comparison", "matches regex")
        browser.fill("Search for", "(")
        browser.see("missing )")
        browser.fill("Search for", r"-\d\d$")
        self.see_values(documents[1])
        browser.select("Search in", "Header")
        browser.fill("Header name", "trace")
        browser.select("Comparison", "is missing")
        browser.until(lambda: "path=trace" in browser.fragment())
        self.see_values(documents[0])
        browser.select("Search in", "JSON field")
        browser.select("Comparison", "equals")
        browser.fill("Path", "id")
        browser.fill("Search for", BIG)
        self.see_values(documents[1])
        browser.see("1 record · searched all 2 records")

        browser.click("1")
        browser.find("dialog pre")
        self.open(browser.fragment())
        indented = f'{{\n  "id": {BIG},\n  "tags": [],\n  "ok": true,\n  "f": 1.10\n}}'
        self.assertEqual(self.shown("Value"), indented)
        self.assertEqual(browser.find("dialog .json-number").text, BIG)
        self.assertEqual(self.cluster.sh(browser.command()), documents[1] + "\n")
        browser.script(
            "addEventListener('copy', (e) => window.copied = e.clipboardData.getData('text/plain'))"
        )
        browser.click("Copy the value")
        self.assertEqual(browser.script("return window.copied"), documents[1])
        browser.click("Value as Text")
        self.assertEqual(self.shown("Value"), documents[1])
        browser.go(f"topics/{topic}?record=0-{BIG}")
        browser.see("offset 9,007,199,254,740,993", "This offset holds no record")

    def test_tails_pauses_and_bounds_the_list(self) -> None:
        browser = self.browser
        topic = self.topic("tailed")
        self.produce(topic, "before")
        self.open(f"topics/{topic}")
        self.see_values("before")
        browser.click("Live tail")
        self.produce(topic, "live")
        self.see_values("live", "before")
        browser.click("Pause")
        browser.button("Live tail")
        self.produce(topic, "paused")
        self.assertEqual(len(browser.rows("Records")), 2)
        browser.click("Live tail")
        self.see_values("paused", "live", "before")
        for last in (180, 360, 540):
            self.cluster.sh(f"seq {last - 179} {last} | weir produce {topic}")
            browser.until(lambda last=last: browser.find(".records bdi").text == str(last))
        self.see_values(*range(540, 40, -1))
        self.cluster.sh(f"seq 20000 | weir produce {topic}")
        browser.see("the live tail skipped some")

    def test_binary_data_is_shown_as_hex_and_downloaded_unchanged(self) -> None:
        browser = self.browser
        topic = self.topic("binary")
        self.produce(topic, bytes(range(256)), key=encoded(b"\xff\0"))
        self.open(f"topics/{topic}")
        browser.row("Records", {"Key": "hex ff 00", "Size": "256 B"})
        browser.click("0")
        self.assertIn("00000040  40 41 42 43", self.shown("Value"))
        self.assertIn("4f  @ABCDEFGHIJKLMNO\n", self.shown("Value"))
        browser.click("Download the value")
        self.assertEqual(self.downloaded("binary-0-0.value"), bytes(range(256)))
        browser.click("Download the key")
        self.assertEqual(self.downloaded("binary-0-0.key"), b"\xff\0")

    def test_a_time_range_is_listed_and_exported(self) -> None:
        browser = self.browser
        topic = self.topic("ranged", 2, **FOREVER)
        for values, partition, time in (
            ("echo early", 0, "09:00"),
            ("echo first", 0, "10:00"),
            ("echo second", 1, "10:30"),
            ("seq 60", 0, "11:00"),
            ("echo late", 0, "10:45"),
            ("echo stale", 0, "08:00"),
        ):
            options = f"-p {partition} --timestamp=2026-01-01T{time}:00Z"
            self.cluster.sh(f"{values} | weir produce {topic} {options}")
        self.open(f"topics/{topic}?start=time&at=2026-01-01T10:00:00Z")
        browser.fill("Until (optional)", "2026-01-01T10:00")
        browser.see("Enter a time after the start.")
        browser.fill("Until (optional)", "2026-01-01T11:00")
        self.see_values("first", "second", "late")

        self.open(browser.fragment())
        self.see_values("first", "second", "late")
        browser.see("searched all")
        command = browser.find(".record-command code").get_property("textContent")
        printed = sorted(line.split()[-1] for line in self.cluster.sh(command).splitlines())
        self.assertEqual(printed, ["first", "late", "second"])
        browser.click("Export CSV")
        rows = csv.DictReader(io.StringIO(self.downloaded("ranged.csv").decode("utf-8-sig")))
        self.assertEqual([row["value"] for row in rows], ["first", "second", "late"])

    def test_an_export_has_every_record_of_a_range_although_clocks_differ(self) -> None:
        topic = self.topic("skewed", 2, **FOREVER)
        # Two producers take turns, and the clock of one is 30 seconds ahead.
        times = [1_767_261_600_000 + 10 * n + 30_000 * (n % 2) for n in range(20_000)]
        lines = (json.dumps({"value": str(n), "timestamp_ms": at}) for n, at in enumerate(times))
        (self.cluster.folder / "skewed.jsonl").write_text("\n".join(lines))
        self.cluster.sh(f"weir produce {topic} skewed.jsonl --format json")
        expected = [n for n, at in enumerate(times) if 40_000 <= at - times[0] < 160_000]
        self.assertEqual(len(expected), 12_000)
        self.open(f"topics/{topic}?start=time&at=2026-01-01T10:00:40Z&until=2026-01-01T10:02:40Z")
        self.browser.click("Export CSV")
        rows = csv.DictReader(io.StringIO(self.downloaded("skewed.csv").decode("utf-8-sig")))
        self.assertEqual(sorted(int(row["value"]) for row in rows), expected)
        self.browser.see("Exported 12,000 records.")
        self.browser.click("Export JSON")
        records = map(json.loads, self.downloaded("skewed.jsonl").splitlines())
        self.assertEqual(sorted(int(each["value"]) for each in records), expected)

    def test_an_export_that_is_stopped_says_that_it_is_incomplete(self) -> None:
        browser = self.browser
        topic = self.topic("stopped")
        self.produce(topic, "one")
        self.open(f"topics/{topic}")
        self.see_values("one")
        browser.hold_requests("SearchRecords")
        browser.click("Export CSV")
        browser.click("Stop and save")
        browser.release_requests()
        browser.see("Exported 0 records, which are not all. It was stopped.")
        self.assertEqual(len(self.downloaded("stopped.incomplete.csv").splitlines()), 1)

    def test_a_search_says_what_was_deleted_ahead_of_it(self) -> None:
        topic = self.topic("overtaken")
        self.cluster.sh(f"seq 10 | weir produce {topic}")
        search = {"name": f"topics/{topic}", "start": "START_OLDEST", "page_size": 2}
        token = self.api("Records/SearchRecords", search)["next_page_token"]
        self.cluster.sh(f"weir topic trim {topic} --before 5 --yes")
        (skipped,) = self.api("Records/SearchRecords", search | {"page_token": token})["skipped"]
        self.assertEqual(skipped["message"], "offsets 2 to 4: they were deleted during the search")

    def test_a_record_is_produced_again_byte_for_byte(self) -> None:
        topic = self.topic("again")
        header = {"key": encoded("trace"), "value": encoded(b"\0\xfe")}
        self.produce(topic, bytes(range(256)), key=encoded(b"\xff"), headers=[header])
        self.open(f"topics/{topic}?live=1")
        self.browser.click("0")
        self.browser.click("Produce again")
        self.browser.submit("Produce")
        first, second = self.stored(topic)
        self.assertEqual(first, second)
        self.produce(topic, "the tail goes on")
        self.browser.row("Records", {"Offset": "2", "Value": "the tail goes on"})
        self.assertIn("live=1", self.browser.fragment())

    def test_json_is_produced_again_as_json(self) -> None:
        browser = self.browser
        topic = self.topic("documents")
        self.produce(topic, '{"id": 1}', key=encoded("7"))
        self.open(f"topics/{topic}?record=0-0")
        browser.click("Produce again")
        formats = [
            browser.field(f"{part} format").get_property("value") for part in ("Key", "Value")
        ]
        self.assertEqual(formats, ["text", "json"])
        browser.fill("Value", '{"id": 2')
        browser.see("This is not valid JSON.")

    def test_enter_leads_to_a_value_that_is_still_empty(self) -> None:
        browser = self.browser
        topic = self.topic("entered")
        self.open(f"topics/{topic}")
        browser.click("Produce record")
        browser.until(lambda: browser.button("Produce").is_enabled(), "the form")
        browser.fill("Key", "ada")
        browser.press(Keys.ENTER, "typed")
        browser.submit("Produce")
        self.assertEqual(self.stored(topic), [(b"ada", b"typed", [])])

    def test_a_record_is_edited_and_produced_to_another_topic(self) -> None:
        browser = self.browser
        source, target = self.topic("unedited"), self.topic("edited")
        self.produce(source, (1234567).to_bytes(8), key="", headers=[{"key": encoded("null")}])
        self.open(f"topics/{source}")
        browser.see("1234567")
        browser.click("0")
        browser.click("Produce again")
        browser.fill("Topic", target)
        browser.select("Value format", "Long")
        browser.fill("Value", "-2")
        browser.fill("Header 1 name", "renamed")
        browser.submit("Produce")
        line = f"weir consume {target} --value-type int64 -Z -f '%K %v %h'"
        self.assertEqual(self.cluster.sh(line), "0 -2 renamed=NULL")
        browser.see("ff ff ff ff ff ff ff fe")
        self.produce(target, "newer")
        browser.click("Export JSON")
        exported = self.downloaded(f"{target}.jsonl").decode()
        self.assertEqual(exported, self.cluster.sh(f"weir consume {target} --format json"))

    def test_an_export_has_whole_values_and_no_formula(self) -> None:
        topic = self.topic("exported")
        values = ["=1;=1", 'say "hé",\nagain', "x" * 1000, "y" * 40_000]
        for value in values:
            self.produce(topic, value)
        self.open(f"topics/{topic}?start=oldest")
        self.browser.click("Export CSV")
        self.browser.see("Exported 4 records.")
        text = self.downloaded("exported.csv").decode("utf-8-sig")
        rows = list(csv.DictReader(io.StringIO(text, newline="")))
        self.assertEqual([row["value"] for row in rows[:3]], ["'=1;'=1", *values[1:3]])
        self.assertEqual([row["complete"] for row in rows], ["true", "true", "true", "false"])

    def test_a_50_mb_record_is_truncated_searched_and_downloaded(self) -> None:
        browser = self.browser
        topic = self.topic("large", **{"max.message.bytes": "60000000"})
        large = json.dumps({"id": 7, "filler": "x" * 50_000_000, "last": "needle"}).encode()
        (self.cluster.folder / "large.json").write_bytes(large)
        self.produce(topic, "the oldest")
        self.cluster.sh(
            f"weir produce {topic} large.json --single-record -z zstd &&"
            f" weir produce {topic} large.json --single-record"
        )
        self.open(f"topics/{topic}?q=oldest")
        browser.see("No match so far")
        browser.button("Keep searching")
        # A slow machine needs more than one more call.
        keep_searching = "document.querySelector('.pager button')?.click()"
        browser.until(lambda: browser.rows("Records") or browser.script(keep_searching))
        self.see_values("the oldest")

        self.open(f"topics/{topic}?in=json&path=last&q=needle&record=0-2")
        browser.see("These are the first 64 kB of 50 MB.")
        self.assertTrue(self.shown("Value").startswith('{\n  "id": 7,\n  "filler": "xxx'))
        browser.click("Download all of it")
        digest = hashlib.sha256(self.downloaded("large-0-2.value")).digest()
        self.assertEqual(digest, hashlib.sha256(large).digest())
        self.assertLess(browser.script("return document.body.textContent.length"), 100_000)
        browser.click("Close")
        browser.row("Records", {"Offset": "2", "Size": "50 MB"})

    def test_trims_after_a_preview(self) -> None:
        browser = self.browser
        topic = self.topic("trimmed", 2, **FOREVER)
        self.cluster.sh(
            f"seq 0 3 | weir produce {topic} -p 0 --timestamp 2026-01-01T10:00:00Z &&"
            f" seq 4 5 | weir produce {topic} -p 0 --timestamp 2026-01-01T11:00:00Z &&"
            f" echo 6 | weir produce {topic} -p 1 --timestamp 2026-01-01T12:00:00Z"
        )
        self.open(f"topics/{topic}?start=oldest")
        browser.click("Trim")
        browser.select("Delete", "Records before an offset")
        browser.fill("Offset", "2")
        browser.see("partition 1: offset 2 is above its high watermark")
        browser.fill("Partitions", "0")
        browser.row("Preview", {"Partition": "0", "Will start at": "2"})
        self.assertFalse(browser.button("Delete records").is_enabled())
        self.assertEqual(len(self.stored(topic)), 7)
        browser.fill(f"Type {topic} to confirm", topic)
        browser.submit("Delete records")
        self.see_values(2, 3, 4, 5, 6)

        browser.click("Trim")
        browser.fill("Time", "2026-01-01T10:30")
        browser.see_loss("2 records")
        self.cluster.sh(f"{browser.command()} --yes")
        self.assertEqual([value for _, value, _ in self.stored(topic)], [b"4", b"5", b"6"])
        browser.select("Delete", "All records")
        browser.see_loss("3 records")
        browser.fill(f"Type {topic} to confirm", topic)
        browser.submit("Delete records")
        browser.see("No records yet")
        self.assertEqual(self.stored(topic), [])


class RecordsOfOthers(SecureConsoleCase):
    def test_a_user_who_may_only_describe_neither_reads_nor_writes(self) -> None:
        browser = self.browser
        topic = self.create_topic("salaries")
        self.cluster.sh(f"echo confidential | weir produce {topic}")
        self.cluster.create_user("onlooker")
        self.cluster.sh(f"weir acl allow onlooker describe topic:{topic}")
        eventually(
            lambda: self.api("Records/ListOffsets", {"name": f"topics/{topic}"}, user="onlooker")
        )
        self.log_in("onlooker", f"topics/{topic}")
        browser.see("You do not have access to this", "Why was this denied?")
        self.assertNotIn("confidential", browser.text())
        browser.click("Produce record")
        browser.click("Produce")
        self.assertIn("not allowed", browser.find("dialog [role=alert]").text)
        self.assertEqual(self.cluster.sh(f"weir consume {topic}"), "confidential\n")
