# SPDX-License-Identifier: Apache-2.0
"""Runs the linters on the files that were added after BASE. Start it through .ci/lint.

Each linter is first given a planted finding, so that one that has stopped checking fails too.
clang-tidy is slow, so without --all it reads only what has changed since it last passed.
"""

import concurrent.futures
import dataclasses
import itertools
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

import affected
import unity

# Files of this commit are exempt, wherever they move.
BASE = "2a7dfa2"
ROOT = Path(__file__).resolve().parent.parent
COMPILER_FLAGS = ["-std=c++23", "-w", "-iquote", ".", "-iquote", "bazel-bin"]
# As in bazel/libraries.
COMPILER_FLAGS.append("-DCPPHTTPLIB_OPENSSL_SUPPORT")
ENTRY_POINTS = {"main", "MakeTarget"}
# clang-tidy needs up to 2 GB for such a unit.
FILES_PER_UNIT_MAX = 90
# It names a commit in which clang-tidy finds nothing.
PASSED = Path(".ci/clang-tidy-passed")
CLANG_TIDY_SETTINGS = [".clang-tidy", ".ci/lint.py", "bazel/affected.py"]


def git(*words: str) -> list[str]:
    command = ["git", "-c", "core.quotePath=false", *words]
    return subprocess.check_output(command, text=True).splitlines()


def new_files() -> list[Path]:
    exempt = set(git("ls-tree", "-r", "--name-only", BASE))
    renames = ("--name-status", "--find-renames", "--diff-filter=R")
    committed = git("log", "--reverse", "--format=", *renames, f"{BASE}..HEAD")
    for line in filter(None, committed + git("diff", *renames, "HEAD")):
        _, old, new = line.split("\t")
        if old in exempt:
            exempt.add(new)
    present = git("ls-files", "--cached", "--others", "--exclude-standard")
    return sorted(Path(name) for name in set(present) - exempt if Path(name).is_file())


def findings_of(*command: str | Path) -> str:
    """What the command prints if it fails; empty if it succeeds."""
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return f"{done.stdout}{done.stderr}" or f"{command[0]} failed\n" if done.returncode else ""


def clang_format(files: list[Path]) -> str:
    style = f"--style=file:{ROOT}/.clang-format"
    return findings_of("clang-format-19", style, "--dry-run", "--Werror", *files)


def included(source: unity.Source, number: int) -> str:
    """Includes `source` with its entry point renamed, so that programs can be joined."""
    names = sorted(source.exported_names & ENTRY_POINTS) if source.path.endswith(".cc") else []
    renames = "".join(f"#define {name} {name}{number}\n" for name in names)
    return f'{renames}#include "{source.path}"\n' + "".join(f"#undef {name}\n" for name in names)


def clang_tidy(files: list[Path]) -> str:
    only_these = "(" + "|".join(re.escape(str(file)) for file in files) + ")$"

    def check(unit: list[unity.Source]) -> str:
        with tempfile.NamedTemporaryFile("w", suffix=".cc") as joined:
            joined.writelines(f"{line}\n" for source in unit for line in source.includes)
            joined.writelines(included(source, number) for number, source in enumerate(unit))
            joined.flush()
            options = ["--quiet", f"--config-file={ROOT}/.clang-tidy"]
            options.append(f"--header-filter={only_these}")
            found = findings_of("clang-tidy-19", *options, joined.name, "--", *COMPILER_FLAGS)
        # Sources of different targets need not compile together.
        if len(unit) > 1 and "[clang-diagnostic-error]" in found:
            return check(unit[::2]) + check(unit[1::2])
        return found

    # Headers take most of the time here too, so sources are joined as they are in the build.
    units: list[list[unity.Source]] = []
    for _, siblings in itertools.groupby(files, lambda file: file.parts[0]):
        sources = [unity.parse(str(file), file.read_text("utf-8")) for file in siblings]
        units += unity.group(sources, FILES_PER_UNIT_MAX)
    units.sort(key=len, reverse=True)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        return "".join(pool.map(check, units))


def ruff(files: list[Path]) -> str:
    options = ("--quiet", "--no-cache", f"--config={ROOT}/ruff.toml")
    checked = findings_of("ruff", "check", *options, *files)
    return checked + findings_of("ruff", "format", "--diff", *options, *files)


def mypy(files: list[Path]) -> str:
    # Older modules lend their types, and are not checked themselves.
    options = ("--strict", "--follow-imports=silent", "--cache-dir=/dev/null")
    by_folder = itertools.groupby(files, lambda file: file.parent)
    return "".join(findings_of("mypy", *options, *siblings) for _, siblings in by_folder)


def shellcheck(files: list[Path]) -> str:
    return findings_of("shellcheck", "--external-sources", *files)


def eslint(files: list[Path]) -> str:
    # It ignores files outside of its working directory, as a planted one is.
    command = ["eslint", "--max-warnings=0", f"--config={ROOT}/.ci/eslint.config.cjs"]
    paths = [file.resolve() for file in files]
    folder = os.path.commonpath([path.parent for path in paths])
    return findings_of("env", f"--chdir={folder}", *command, *paths)


def prettier(files: list[Path]) -> str:
    return findings_of("prettier", "--no-config", "--print-width=100", "--check", *files)


def tsc(files: list[Path]) -> str:
    project = {"extends": f"{ROOT}/console/tsconfig.json", "include": []}
    with tempfile.NamedTemporaryFile("w", suffix=".json") as config:
        json.dump({**project, "files": [str(file.resolve()) for file in files]}, config)
        config.flush()
        return findings_of("tsc", "--project", config.name)


def is_typescript(file: Path) -> bool:
    return file.suffix in (".ts", ".tsx")


def is_web(file: Path) -> bool:
    return is_typescript(file) or file.suffix in (".css", ".cjs")


def is_cpp(file: Path) -> bool:
    return file.suffix in (".cc", ".h")


def is_c_or_cpp(file: Path) -> bool:
    return is_cpp(file) or file.suffix == ".c"


def is_python(file: Path) -> bool:
    return file.suffix == ".py"


def is_python_source(file: Path) -> bool:
    return is_python(file) and file.parts[0] != "tests" and not file.stem.endswith("_test")


def is_shell(file: Path) -> bool:
    with file.open("rb") as text:
        return file.suffix == ".sh" or bool(re.match(rb"#!.*\b(ba)?sh\b", text.readline(200)))


@dataclasses.dataclass
class Linter:
    check: Callable[[list[Path]], str]
    covers: Callable[[Path], bool]
    planted_name: str
    planted_text: str
    # What the linter says of the planted text.
    planted_finding: str

    def misses_planted_finding(self) -> bool:
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder, self.planted_name)
            file.write_text(self.planted_text, "utf-8")
            return not self.covers(file) or self.planted_finding not in self.check([file])


LINTERS = [
    Linter(clang_format, is_c_or_cpp, "a.cc", "int  x ;\n", "clang-format-violations"),
    Linter(clang_tidy, is_cpp, "a.h", "bool F(int x) { return x == x; }\n", "misc-redundant"),
    Linter(ruff, is_python, "a.py", "import os\n", "F401"),
    Linter(mypy, is_python_source, "a.py", "def f(x):\n    return x\n", "no-untyped-def"),
    Linter(shellcheck, is_shell, "a", "#!/bin/sh\nrm $1\n", "SC2086"),
    Linter(eslint, is_typescript, "a.ts", "export let x: any;\n", "no-explicit-any"),
    Linter(prettier, is_web, "a.ts", "let  x\n", "Code style issues"),
    Linter(tsc, is_typescript, "a.ts", "export const f = (x) => x;\n", "TS7006"),
]


def record_pass() -> None:
    if git("status", "--porcelain"):
        print(f"{PASSED} stays as it is, because some changes are not committed")
    else:
        PASSED.write_text(git("rev-parse", "HEAD")[0] + "\n", "utf-8")
        print(f"{PASSED} now names HEAD: commit it")


def main(option: str = "") -> int:
    files = new_files()
    failed = 0
    for linter in LINTERS:
        name = linter.check.__name__.replace("_", "-")
        covered = list(filter(linter.covers, files))
        if linter.check is clang_tidy and option != "--all":
            passed = PASSED.read_text("utf-8").strip()
            covered = affected.affected(covered, passed, CLANG_TIDY_SETTINGS)
        found = linter.check(covered) if covered else ""
        if linter.misses_planted_finding():
            found += f"{name} did not report its planted finding\n"
        print(f"{found}{name}: {len(covered)} files, {'FAILED' if found else 'clean'}", flush=True)
        failed += bool(found)
    if option in ("--all", "--record") and not failed:
        record_pass()
    print(f"{len(LINTERS) - failed} passed, {failed} failed")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
