#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""A page that is wrong does not pass."""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.docs.page import Page, PageError
from tests.docs.walk import walk

WRONG = {
    "```\ntrue\n```": "names its language",
    "```bash\ntrue\n```": "names its language",
    "Indented:\n\n    true": "names its language",
    "<pre>true</pre>": "names its language",
    "```text\nweir topic list\n```": "not of text",
    "```sh\ntrue\nfalse\ntrue\n```": "^3: ends with 1",
    "- in a list\n  ~~~sh\n  false\n  ~~~": "ends with 1",
    "```sh\nfalse && true\ntrue\n```": "ends with 1",
    "```sh\nfalse | cat\n```": "ends with 1",
    "```sh\nfor c in false true; do $c; done\n```": "ends with 1",
    "```sh\nexit 0\nfalse\n```": "ends with 0",
    "```sh\necho 'a\n```": "cannot read",
    "```python\nassert False\n```": "AssertionError",
    "```console\n$ echo a\nb\n```": "where the page shows",
    "```console\n$ seq 2\n1\n```": "where the page shows",
    "```console\necho a\n```": "begins with",
    "<!-- test-varies: \\d+ -->\n```console\n$ echo pid x\npid 1\n```": "where the page shows",
    "<!-- test: ! true -->": "ends with 1",
    "<!-- test-exit: 3 -->\n```sh\ntrue\n```": "should end with 3",
    "<!-- test-skip -->": "no mark test-skip",
    "<!-- untested -->\n```sh\nfalse\n```": "needs its reason",
    "<!-- untested: slow -->\n\nWords.\n```sh\nfalse\n```": "right before a block",
    "<!-- untested: slow -->\n```sh\ntrue\n```\n```sh\nfalse\n```": "^6: ends with 1",
    "<!-- tested-by: nothing.sh -->\n```sh\nfalse\n```": "is none",
}
RIGHT = [
    "```sh\na=1  # kept\n```\n```console\n$ echo $a \\\n  2\n1   2\n```",
    "```console\n$ seq 8 12\n8\n...\n1...\n```",
    "```console\n$ cat <<END\na\nEND\na\n```",
    "<!-- test-varies: \\d+ -->\n```console\n$ echo pid $$\npid 1\n```",
    "<!-- test-exit: 1 -->\n```sh\ntrue\nfalse\n```",
    "<!-- test-with: false true -->\n```sh\nfalse\n```",
    "<!-- test-background -->\n```sh\nsleep infinity\n```\n<!-- test: kill -0 $! -->",
    "<!-- test-file: /tmp/a -->\n```ini\nb=1\n```\n```console\n$ cat ~/tmp/a\nb=1\n```",
    "```sh\na=:9092 b=:9093\n(( ${a#:} != 9092 && ${b#:} == ${a#:} + 1 ))\n```",
]


class WalkTest(unittest.TestCase):
    def test_says_what_is_wrong(self) -> None:
        for text, words in WRONG.items():
            with self.subTest(text), self.assertRaisesRegex(PageError, words):
                walk(Page(text), with_cluster=False)

    def test_passes_what_is_right(self) -> None:
        for text in RIGHT:
            with self.subTest(text):
                walk(Page(text), with_cluster=False)


if __name__ == "__main__":
    unittest.main()
