#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Each fixture contains what its format version adds, as docs/COMPATIBILITY.md lists it.

Otherwise compat_test would pass without ever reading the addition.
"""

import functools
import re
import tarfile
import unittest
from fnmatch import fnmatch
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).parent
# Earlier versions declare only the additions that a name gives away.
FIRST_FULLY_DECLARED = 20

METADATA = "controller-*/quorum/*"
PARTITION = "node-*/partitions/*/"
BUCKET = "bucket/*/"
# The version, checksum and count of producer state, and then a negative producer id without batches.
EVICTED_PRODUCERS = rb"\x00\x01.{4}\x00\x00..\xff.{7}\x00\x00\xff{12}"


class Evidence(NamedTuple):
    """A file of the archive matches the glob `path`, and contains the regular expression."""

    archive: str
    path: str
    pattern: bytes = b""


ADDITIONS = {
    2: [Evidence("stopped", METADATA, b"__transaction_state")],
    4: [
        Evidence("stopped", PARTITION + "*.txnindex"),
        Evidence("stopped", PARTITION + "weir-offset-gaps"),
    ],
    5: [Evidence("stopped", METADATA, b"bob-role")],
    6: [
        Evidence("stopped", METADATA, b"picker"),
        Evidence("stopped", PARTITION + "*.log", b"workers"),
    ],
    7: [Evidence("stopped", BUCKET + each + "/*") for each in ("data", "manifests", "backups")],
    10: [Evidence("stopped", METADATA, b"__weir_schemas")],
    11: [Evidence("stopped", METADATA, b"origin")],
    16: [Evidence("stopped", METADATA, b"confluent.schema.validation.context.name")],
    17: [
        Evidence("stopped", METADATA, b"weir.leader.racks"),
        Evidence("stopped", METADATA, b"copied-role"),
    ],
    19: [Evidence("stopped", BUCKET + "restored-topic-ids/*")],
    20: [Evidence("killed", PARTITION + "09223372036854775807.index.cleaned", b".")],
    21: [Evidence("corrupt-tail", PARTITION + "weir-corrupt-tail")],
    22: [
        # A TopicRecord: its name, its time of creation, and `tiered_by_default`.
        Evidence("killed", METADATA, rb"\x12\x06codecs\x18.{6}\x20\x01"),
        Evidence("evicted-producers", PARTITION + "*.snapshot", b"^" + EVICTED_PRODUCERS),
        Evidence("evicted-producers", BUCKET + "data/*", EVICTED_PRODUCERS),
        # A checkpoint's only tagged field: tag 3, the two sizes, and the version of the plan.
        Evidence("dead-letter-plan", PARTITION + "*.log", rb"\x01\x03\x22\x22\x01"),
        # The end of a MirrorSpec: `exclude_quotas` and `predates_roles_and_quotas`.
        Evidence("mirror-without-roles", METADATA, rb"\x70\x01\x78\x01"),
    ],
    23: [
        Evidence("stopped", PARTITION + "*.batchindex", b"."),
        Evidence("killed", PARTITION + "*.batchindex", b"."),
        Evidence("killed", "node-*/journal", b"^weirjrn2"),
        Evidence("killed", "node-*/journal.head", b"^weirjrn2"),
        Evidence("stopped", "node-*/identity.copy", b"^crc32c="),
        Evidence("stopped", "node-*/logs-closed"),
    ],
    24: [
        # A snapshot without producers has 26 bytes, and then the partition's checksum.
        Evidence("stopped", PARTITION + "*.snapshot", rb"\A.{30}\Z"),
        # Field 16 of a PartitionRecord: a loss from offset 3 on.
        Evidence("suspected-loss", METADATA, rb"\x82\x01\x02\x08\x03"),
    ],
    25: [
        # A slot has 28 bytes, and its first bit is set for a marker.
        Evidence("stopped", PARTITION + "*.batchindex", rb"\A(.{28})*\x80"),
        Evidence("killed", "node-*/page-cache", rb"^\d+$"),
        Evidence("stopped", "node-*/logs-closed", rb"^\d+$"),
    ],
    26: [
        Evidence("stopped", PARTITION + "weir-copy-*.snapshot", b"."),
        # An identifier record of offset 1 with a length of about 150,000, and then its checksum.
        Evidence(
            "unconfirmed-batches",
            "node-1/journal",
            rb"\x03.{16}\x00{11}\x01\x00{7}\x02.{4}\x00\x02\x4a.(?!\x00{4})",
        ),
    ],
}


@functools.lru_cache(maxsize=2)
def files_in(archive: Path) -> dict[str, bytes]:
    with tarfile.open(archive) as tar:
        opened = ((member.name, tar.extractfile(member)) for member in tar)
        return {name.removeprefix("./"): file.read() for name, file in opened if file}


def contains(archive: Path, evidence: Evidence) -> bool:
    return any(
        fnmatch(name, evidence.path) and re.search(evidence.pattern, content, re.DOTALL)
        for name, content in files_in(archive).items()
    )


class Additions(unittest.TestCase):
    def test_each_version_declares_what_it_adds(self) -> None:
        versions = [int(folder.name[1:]) for folder in HERE.glob("v*")]
        for version in range(FIRST_FULLY_DECLARED, max(versions) + 1):
            self.assertTrue(ADDITIONS.get(version), f"add v{version} to ADDITIONS")

    def test_a_fixture_has_its_additions_and_the_one_before_lacks_them(self) -> None:
        for version, additions in ADDITIONS.items():
            for evidence in additions:
                with self.subTest(version=version, evidence=evidence):
                    own = HERE / f"v{version}/{evidence.archive}.tar.xz"
                    self.assertTrue(contains(own, evidence), "the fixture lacks it")
                    earlier = HERE / f"v{version - 1}/stopped.tar.xz"
                    self.assertFalse(contains(earlier, evidence), "it shows nothing new")


if __name__ == "__main__":
    unittest.main()
