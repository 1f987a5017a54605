# SPDX-License-Identifier: Apache-2.0
"""A page of the manual as the steps that its reader takes. README.md here has the marks."""

import re
import shlex
import subprocess
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass

from markdown_it import MarkdownIt

from tests.stage.stage import ROOT

RUN = {"sh", "console", "python"}
SHOWN = {"text", "yaml", "json", "ini", "promql", "java"}
BLOCK_MARKS = {"test-varies", "test-exit", "test-background", "test-file", "tested-by", "untested"}
MARK = re.compile(r"<!--\s*((?:un)?test[\w-]*):?(.*?)-->", re.DOTALL)
COMMAND = re.compile(
    r"^\s*(\$ |\./\w|(weir(-\w+)?|kcat|curl|sudo|apt(-get)?|bazel|kubectl|helm|docker|systemctl) )",
    re.MULTILINE,
)


class PageError(Exception):
    def __init__(self, line: int, what: str) -> None:
        super().__init__(f"{line}: {what}")


@dataclass
class Step:
    line: int
    command: str
    shown: str = ""
    varies: str = ""
    exit_code: int = 0


def is_whole(command: str) -> bool:
    parsed = subprocess.run(
        ["bash", "-n"], input=command.encode(), capture_output=True, check=False
    )
    return not parsed.stderr and not command.endswith("\\")


def steps_in(text: str, first_line: int, prompt: str = "") -> Iterator[Step]:
    """Command by command, for `set -e` looks over a failure in `a && b` and in `! a`."""
    lines = enumerate(text.splitlines(), first_line)
    step = None
    for number, line in lines:
        if not line.startswith(prompt):
            if step is None:
                raise PageError(number, "a console block begins with '$ ' and a command")
            step.shown += line + "\n"
            continue
        command = line.removeprefix(prompt)
        if not command.strip() or command.lstrip().startswith("#"):
            continue
        while not is_whole(command):
            if (more := next(lines, None)) is None:
                raise PageError(number, f"bash cannot read this: {line}")
            command += "\n" + more[1]
        yield (step := Step(number, command))


class Page:
    def __init__(self, text: str, script: str = "") -> None:
        """The blocks that are marked as tested by `script` become steps too."""
        self._script = script
        self.steps: list[Step] = []
        self.blocks_run = 0
        # By line: why a block is not run here.
        self.excused: dict[int, str] = {}
        self._stand_ins: dict[str, str] = {}
        self._marks: dict[str, str] = {}
        line = 0
        for token in MarkdownIt().parse(text):
            line = token.map[0] + 1 if token.map else line
            if token.type == "html_block" and "<pre" not in token.content:
                for name, value in MARK.findall(token.content):
                    self._take_mark(line, name, textwrap.dedent(value).strip())
            elif token.type in ("fence", "code_block", "html_block"):
                self._take_block(line, token.info.strip(), token.content)
            else:
                self._expect_no_marks(line)
        self._expect_no_marks(line)

    def _expect_no_marks(self, line: int) -> None:
        if self._marks:
            raise PageError(line, f"{', '.join(self._marks)} must stand right before a block")

    def _take_mark(self, line: int, name: str, value: str) -> None:
        if name == "test":
            self.steps += steps_in(self._with_stand_ins(value), line)
        elif name == "test-with":
            word, _, stand_in = value.partition(" ")
            self._stand_ins[word] = stand_in
        elif name not in BLOCK_MARKS:
            raise PageError(line, f"there is no mark {name}; tests/docs/README.md has them")
        elif name == "tested-by" and not (ROOT / value.partition(" ")[0]).is_file():
            raise PageError(line, f"tested-by names a script from the root, and '{value}' is none")
        elif name == "untested" and not value:
            raise PageError(line, "untested needs its reason")
        else:
            self._marks[name] = value

    def _with_stand_ins(self, text: str) -> str:
        for word, stand_in in self._stand_ins.items():
            text = text.replace(word, stand_in)
        return text

    def _take_block(self, line: int, language: str, text: str) -> None:
        marks, self._marks = self._marks, {}
        text = self._with_stand_ins(text)
        if language not in RUN | SHOWN:
            raise PageError(line, f"a block names its language: {', '.join(sorted(RUN | SHOWN))}")
        excuse = marks.get("tested-by") or marks.get("untested")
        if excuse and excuse != self._script:
            self.excused[line] = f"run by {excuse}" if "tested-by" in marks else excuse
        elif path := marks.get("test-file"):
            save = f"mkdir -p $(dirname {path}) && printf %s {shlex.quote(text)} > {path}"
            self.steps.append(Step(line, save))
        elif language in RUN:
            self._take_commands(line, language, text, marks)
        elif COMMAND.search(text):
            raise PageError(line, f"commands stand in a block of sh or console, not of {language}")

    def _take_commands(self, line: int, language: str, text: str, marks: dict[str, str]) -> None:
        if language == "python":
            steps = [Step(line, f"python3 -c {shlex.quote(text)}")]
        else:
            steps = list(steps_in(text, line + 1, "$ " if language == "console" else ""))
        if not steps:
            raise PageError(line, "this block has no command")
        for step in steps:
            step.varies = marks.get("test-varies", "")
            if "test-background" in marks:
                step.command = f"( exec env {step.command}\n) &"
        steps[-1].exit_code = int(marks.get("test-exit", 0))
        self.steps += steps
        self.blocks_run += 1
