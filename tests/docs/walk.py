# SPDX-License-Identifier: Apache-2.0
"""Takes a page's steps in one shell, and compares what they print with what the page shows."""

import functools
import os
import re
import subprocess

from tests.docs.page import Page, PageError, Step
from tests.stage.stage import PATIENCE_S, ROOT, Stage, built

PORT = re.compile(r"(?:(?<=:)|(?<=port[ =]))(9\d\d)(\d)\b")
FOLDER = re.compile(r"(?<![\w/.}~])(?=/var/lib/weir|/etc/weir|/tmp/)")
OWN_CLUSTER = re.compile(r"weir (dev start|cluster init)")


def squeezed(text: str) -> list[str]:
    return [" ".join(line.split()) for line in text.splitlines() if line.strip()]


def matches(shown: str, printed: str, varies: str = "") -> bool:
    def lines_of(text: str) -> list[str]:
        return [re.sub(varies, "\0", line) if varies else line for line in squeezed(text)]

    pattern = "".join(
        r"(?:.*\n)*" if line == "..." else ".*".join(map(re.escape, line.split("..."))) + "\n"
        for line in lines_of(shown)
    )
    return re.fullmatch(pattern, "".join(line + "\n" for line in lines_of(printed))) is not None


class Walk:
    def __init__(self, stage: Stage) -> None:
        self._stage = stage
        self._ports_for = functools.cache(lambda _tens: stage.free_ports())
        for folder in ("printed", "tmp", "etc/weir", "var/lib/weir"):
            (stage.folder / folder).mkdir(parents=True)
        (stage.folder / "bazel-bin").symlink_to(built())
        (stage.folder / "old-bin").symlink_to(os.path.abspath(os.getenv("WEIR_OLD_BIN") or built()))
        for folder in ("deploy", "docs", "proto", "tests"):
            (stage.folder / folder).symlink_to(ROOT / folder)

    def take(self, steps: list[Step], patience_s: int = 4 * PATIENCE_S) -> None:
        script = self._stage.folder / "page.sh"
        prelude = (ROOT / "tests/docs/prelude.sh").read_text()
        script.write_text(prelude + "".join(self._script_of(*each) for each in enumerate(steps)))
        try:
            code = self._stage.start("bash", script, log="page.log").wait(patience_s)
            ending = f"ends with {code}"
        except subprocess.TimeoutExpired:
            ending = "does not end"
        for number, step in enumerate(steps):
            output = self._stage.folder / f"printed/{number}"
            printed = output.read_text(errors="replace")
            told = f"\n$ {self._here(step.command)}\n{printed[-4000:]}"
            if not output.with_suffix(".done").exists():
                raise PageError(step.line, f"{ending}, and should end with {step.exit_code}:{told}")
            if step.shown.strip() and not matches(self._here(step.shown), printed, step.varies):
                raise PageError(step.line, f"prints{told}where the page shows\n{step.shown}")

    def _here(self, text: str) -> str:
        text = PORT.sub(lambda port: str(self._ports_for(port[1]) + int(port[2])), text)
        return FOLDER.sub(str(self._stage.folder), text)

    def _script_of(self, number: int, step: Step) -> str:
        output = f"'{self._stage.folder}/printed/{number}'"
        # On the left of &&, a failure does not end the shell.
        may_fail = " && true" if step.exit_code else ""
        return (
            f"{{ {self._here(step.command)}\n}} >{output} 2>&1{may_fail}\n"
            f"expect_code $? {step.exit_code}\n"
            f": >{output}.done\n"
        )


def walk(page: Page, *, with_cluster: bool = True, lives_on: bool = False) -> None:
    steps = page.steps
    if not steps:
        return
    if with_cluster and not any(OWN_CLUSTER.search(step.command) for step in steps):
        steps = [Step(0, "start_cluster"), *steps]
    if lives_on:
        steps = [*steps, Step(steps[-1].line, "live_on 127.0.0.1:9990")]
    with Stage() as stage:
        Walk(stage).take(steps)
