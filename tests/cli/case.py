# SPDX-License-Identifier: Apache-2.0
"""A test case that runs command lines on a stage."""

import json
import tarfile
import unittest
from typing import Any

from tests.stage.stage import Stage


class Case(unittest.TestCase):
    stage: Stage

    def sh(self, line: str) -> str:
        return self.stage.run("bash", "-e", "-o", "pipefail", "-c", line)

    def value(self, line: str, code: int = 0) -> Any:
        return json.loads(self.sh(f"set +e; {line} --format json; [ $? = {code} ]"))

    def column(self, line: str, name: str, code: int = 0) -> list[Any]:
        return [row[name] for row in self.value(line, code)]

    def refused(self, line: str, code: int, words: str) -> None:
        self.assertIn(words, self.sh(f"set +e; {line} 2>&1; [ $? = {code} ]"), line)

    def bundle(self, options: str) -> dict[str, str]:
        path = self.stage.folder / self.value(f"weir debug bundle {options}")["path"]
        self.assertEqual(path.stat().st_mode & 0o077, 0)
        with tarfile.open(path) as archive:
            files = {name: archive.extractfile(name) for name in archive.getnames()}
            return {name.split("/", 1)[1]: f.read().decode() for name, f in files.items() if f}
