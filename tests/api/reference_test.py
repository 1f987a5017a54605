#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""All of the admin API is explained, and its page says the same. --write renews the page."""

import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.api import reference

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/admin-api.md"
PROTOS = "proto/admin/*.proto"
BORDER = "<!-- What follows is made from the protos: tests/api/reference_test.py --write -->\n\n"

LACKING = {
    "message M { bool a = 1; }": "M.a lacks a comment",
    "message M { message N { oneof o { bool a = 1; } } }": "M.N.a lacks a comment",
    "message M {} service S { rpc Get(M) returns (M); }": "S.Get lacks a comment",
    "enum E { E_UNSPECIFIED = 0; E_A = 1; }": "E.E_A lacks a comment",
    "message M {\n// 1 to 9.\nint32 a = 1; }": "M.a lacks its unit",
    "message M {\n// Seconds, 1 to 9.\nint64 a_ms = 1; }": "M.a_ms lacks its unit",
    "message M {\n// Bytes.\ndouble a = 1; }": "M.a lacks its range",
    "message M {\n// An id.\nbytes a = 1; }": "M.a lacks its length",
}


def page() -> str:
    introduction = PAGE.read_text().partition(BORDER)[0]
    return introduction + BORDER + reference.markdown(reference.read(ROOT, PROTOS))


class ReferenceTest(unittest.TestCase):
    def test_all_is_explained(self) -> None:
        found = reference.findings(reference.read(ROOT, PROTOS))
        self.assertEqual(len(found), 0, "\n" + "\n".join(found))

    def test_page_says_what_the_protos_say(self) -> None:
        self.assertTrue(PAGE.read_text() == page(), "run tests/api/reference_test.py --write")

    def test_finds_what_a_comment_lacks(self) -> None:
        for text, words in LACKING.items():
            with self.subTest(text), tempfile.TemporaryDirectory() as folder:
                Path(folder, "a.proto").write_text(f'syntax = "proto3";\n{text}')
                (found,) = reference.findings(reference.read(Path(folder), "*.proto"))
                self.assertIn(words, found)


if __name__ == "__main__":
    if sys.argv[1:] == ["--write"]:
        PAGE.write_text(page())
    else:
        unittest.main()
