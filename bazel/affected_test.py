#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""No file that a change can affect escapes clang-tidy."""

import contextlib
import subprocess
import tempfile
import unittest
from pathlib import Path

import affected

FILES = {
    "settings": "",
    "base.h": "",
    "log.h": '#include "base.h"\n',
    "log.cc": '#include "log.h"\n',
    "api/api.proto": "",
    "service.cc": '#include "api/api.pb.h"\n',
}


def git(*words):
    author = ["-c", "user.name=a", "-c", "user.email=a@example.com"]
    return subprocess.check_output(["git", *author, *words], text=True).strip()


def commit():
    git("add", ".")
    git("commit", "--quiet", "--message=a")
    return git("rev-parse", "HEAD")


class AffectedTest(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        Path("api").mkdir()
        for name, text in FILES.items():
            Path(name).write_text(text)
        git("init", "--quiet", "--initial-branch=main")
        self.checked = commit()

    def affected(self):
        files = sorted([*Path().glob("*.cc"), *Path().glob("*.h")])
        return " ".join(map(str, affected.affected(files, self.checked, ["settings"])))

    def test_nothing_without_a_change(self):
        self.assertEqual(self.affected(), "")

    def test_a_header_and_its_includers_however_many_commits_ago(self):
        Path("base.h").write_text("int x;\n")
        commit()
        Path("notes").write_text("")
        commit()
        self.assertEqual(self.affected(), "base.h log.cc log.h")

    def test_files_that_are_not_committed(self):
        Path("new.cc").write_text("")
        git("mv", "log.cc", "moved.cc")
        self.assertEqual(self.affected(), "moved.cc new.cc")

    def test_includers_of_a_generated_header(self):
        Path("api/api.proto").write_text("message A {}\n")
        self.assertEqual(self.affected(), "service.cc")

    def test_all_after_a_change_of_the_settings(self):
        Path("settings").write_text("more\n")
        self.assertEqual(self.affected(), "base.h log.cc log.h service.cc")

    def test_all_if_the_commit_is_unknown(self):
        for self.checked in ("1" * 40, ""):
            self.assertEqual(self.affected(), "base.h log.cc log.h service.cc")


if __name__ == "__main__":
    unittest.main()
