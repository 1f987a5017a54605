#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""docs/reference/kafka-apis.md says what the schema files serve, and why the rest is missing.

--write rewrites its table. Kafka's columns are kept, unless a kafka-clients jar follows.
"""

import json
import re
import sys
import unittest
import zipfile
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/kafka-apis.md"
BORDER = "<!-- What follows is made from the schemas: tests/api/kafka_apis_test.py --write -->\n\n"
HEAD = "| Key | API | Kafka 4.4 | Weir | Why they differ |\n|--:|---|---|---|---|\n"

SHARE_STATE = (
    "Only Kafka's brokers send it. "
    "Weir's [group coordinator](../design/coordinators.md#share-groups) stores this state."
)
REASONS = {
    "AddPartitionsToTxn": "Only Kafka's brokers send the later versions, to each other.",
    "InitializeShareGroupState": SHARE_STATE,
    "ReadShareGroupState": SHARE_STATE,
    "WriteShareGroupState": SHARE_STATE,
    "DeleteShareGroupState": SHARE_STATE,
    "ReadShareGroupStateSummary": SHARE_STATE,
    "UnregisterController": "Controllers do not register. RemoveRaftVoter removes one.",
}


class Api(NamedTuple):
    key: int
    name: str
    versions: str


def bounds(versions: str) -> tuple[int, int]:
    first, _, last = versions.partition("-")
    return int(first), int(last or first)


def text_of(first: int, last: int) -> str:
    return str(first) if first == last else f"{first}-{last}"


def served_apis() -> list[Api]:
    """A version is served if it is both described and offered."""
    apis = []
    for schema in (ROOT / "storage/kafka/schema").glob("*.schema"):
        for name, key, rest in re.findall(r"(?m)^api (\w+) (\d+)(.*)", schema.read_text()):
            ranges = [bounds(each) for each in re.findall(r"(?:versions|offered) (\S+)", rest)]
            firsts, lasts = zip(*ranges, strict=True)
            apis.append(Api(int(key), name, text_of(max(firsts), min(lasts))))
    return apis


def apis_in_jar(jar: str) -> list[Api]:
    """Those that a broker serves, in their stable versions."""
    apis = []
    with zipfile.ZipFile(jar) as archive:
        for file in archive.namelist():
            if not re.fullmatch(r"common/message/\w+Request.json", file):
                continue
            request = json.loads(re.sub(r"(?m)^\s*//.*", "", archive.read(file).decode()))
            if "broker" in request.get("listeners", []):
                first, last = bounds(request["validVersions"])
                versions = text_of(first, last - request.get("latestVersionUnstable", False))
                apis.append(Api(request["apiKey"], request["name"][: -len("Request")], versions))
    return sorted(apis)


def apis_on_page() -> list[Api]:
    rows = re.findall(r"(?m)^\| (\d+) \| (\w+) \| (\S+) \|", PAGE.read_text())
    return [Api(int(key), name, versions) for key, name, versions in rows]


def page_for(of_kafka: list[Api]) -> str:
    served = {api.key: api.versions for api in served_apis()}
    rows = (
        f"| {key} | {name} | {versions} | {served.get(key, 'none')} | {REASONS.get(name, '')} |\n"
        for key, name, versions in of_kafka
    )
    return PAGE.read_text().partition(BORDER)[0] + BORDER + HEAD + "".join(rows)


class KafkaApis(unittest.TestCase):
    maxDiff = None

    def test_the_page_says_what_the_schemas_say(self) -> None:
        self.assertEqual(PAGE.read_text(), page_for(apis_on_page()), "run this file with --write")

    def test_every_served_api_is_listed(self) -> None:
        listed = {api[:2] for api in apis_on_page()}
        self.assertEqual({api[:2] for api in served_apis()} - listed, set())

    def test_exactly_the_differences_have_a_reason(self) -> None:
        different = set(apis_on_page()) - set(served_apis())
        self.assertEqual({api.name for api in different}, set(REASONS))


if __name__ == "__main__":
    if sys.argv[1:2] == ["--write"]:
        PAGE.write_text(page_for(apis_in_jar(sys.argv[2]) if sys.argv[2:] else apis_on_page()))
    else:
        unittest.main()
