# SPDX-License-Identifier: Apache-2.0
"""Somebody who types a command at a terminal, reads, and answers."""

import os
import select
import subprocess

from tests.stage.stage import PATIENCE_S, Stage

CTRL_C = "\x03"


class Person:
    def __init__(self, stage: Stage, line: str) -> None:
        self.screen = b""
        self._terminal, theirs = os.openpty()
        stage.callback(os.close, self._terminal)
        # A test that runs in the background inherits that SIGINT is ignored.
        self._command = subprocess.Popen(
            ["setsid", "--ctty", "env", "--default-signal=INT", "TERM=xterm", *line.split()],
            cwd=stage.folder,
            env=stage.environment,
            stdin=theirs,
            stdout=theirs,
            stderr=theirs,
        )
        os.close(theirs)

    def _read(self) -> bool:
        assert select.select([self._terminal], [], [], PATIENCE_S)[0], self.screen
        try:
            self.screen += os.read(self._terminal, 65536)
        except OSError:
            return False
        return True

    def sees(self, words: str) -> "Person":
        while words.encode() not in self.screen:
            assert self._read(), f"no {words!r} in {self.screen!r}"
        return self

    def types(self, keys: str) -> "Person":
        os.write(self._terminal, keys.encode())
        return self

    def ends(self, code: int = 0) -> str:
        while self._read():
            pass
        assert self._command.wait() == code, self.screen
        return self.screen.decode()
