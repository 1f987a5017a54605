#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Runs the manual's commands for examples/, each case against its own `weir dev run`.

Needs `bazel build //tests/stage`, python3-venv, Java, Maven, Go, their registries, and PostgreSQL's
programs on the path. A command whose output on the page ends with ^C is interrupted there.
"""

import argparse
import os
import re
import secrets
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.docs.page import Page, PageError, Step
from tests.docs.walk import Walk
from tests.stage.stage import PATIENCE_S, ROOT, Stage, eventually

READY = re.compile(r"Weir is ready: bootstrap\.servers=(\S+) .*WEIR_BOOTSTRAP=(\S+)\n")


@dataclass
class Case:
    page: str
    section: str = ""
    # Commands that must succeed after those of the page.
    checks: tuple[str, ...] = ()
    # Where the reader waits: the start of a command, and a pattern that it prints in the end.
    waits: dict[str, str] = field(default_factory=dict)
    needs_postgres: bool = False


def shop(section: str, checkout: str, billing: str, *checks: str) -> Case:
    return Case(
        "docs/get-started/write-an-application.md",
        section,
        (*checks, f"resumes_and_skips {billing}", f"reports_rejection {checkout}"),
    )


CASES = {
    "java": shop("Java", "java shop.Checkout", "java shop.Billing", "java shop.CreateTopics"),
    "spring": shop("Spring", "java -jar target/shop.jar", "java -jar target/shop.jar"),
    "python": shop("Python", "python checkout.py", "python billing.py", "python create_topics.py"),
    "go": shop("Go", "./shop checkout", "./shop billing", "./shop create-topics"),
    "grpc": Case(
        "docs/reference/log-api.md",
        checks=('prints ^cup$ kcat -C -e -b "$KAFKA_BOOTSTRAP_SERVERS" -t items',),
    ),
    "connect": Case(
        "docs/guides/kafka-connect.md",
        waits={"weir consume shop.public.orders": "alice", "venv/bin/python read_table.py": "^d"},
        needs_postgres=True,
    ),
}


def start_weir(stage: Stage) -> None:
    stage.start("env", "WEIR_DEV_PORTS=free", "weir", "dev", "run", log="weir.log")

    def read_addresses() -> None:
        log = (stage.folder / "weir.log").read_text(errors="replace")
        ready = READY.search(log)
        assert ready, log
        stage.environment |= {"KAFKA_BOOTSTRAP_SERVERS": ready[1], "WEIR_BOOTSTRAP": ready[2]}

    eventually(read_addresses)


def start_postgres(stage: Stage) -> None:
    """Starts a server whose user has only the rights that the guide asks for."""
    folder = stage.enter_context(tempfile.TemporaryDirectory(prefix="weir-postgres-"))
    port, password = str(stage.free_ports()), secrets.token_hex()
    # PostgreSQL does not run as root.
    user = "nobody" if os.geteuid() == 0 else None
    if user:
        shutil.chown(folder, user)
    log = stage.enter_context((stage.folder / "postgres.log").open("w"))
    options = {"cwd": folder, "user": user, "env": stage.environment, "stdout": log, "stderr": log}
    initdb = ["initdb", "--no-sync", "--auth-host=scram-sha-256", "--username=postgres", folder]
    subprocess.run(initdb, check=True, **options)
    listen = ["-h", "127.0.0.1", "-p", port, "-k", folder]
    server = subprocess.Popen(["postgres", "-D", folder, *listen, "--wal_level=logical"], **options)
    stage.callback(server.wait, PATIENCE_S)
    stage.callback(server.send_signal, signal.SIGQUIT)
    create = f"CREATE USER shop CREATEDB REPLICATION PASSWORD '{password}'"
    eventually(lambda: stage.run("psql", "-h", folder, "-p", port, "-U", "postgres", "-c", create))
    stage.environment.update(PGHOST="127.0.0.1", PGPORT=port, PGUSER="shop", PGPASSWORD=password)


def text_of(case: Case) -> str:
    text = (ROOT / case.page).read_text()
    if not case.section:
        return text
    before, rest = text.split(f"\n## {case.section}\n")
    # Blank lines keep the page's line numbers.
    return "\n" * (before.count("\n") + 2) + rest.partition("\n## ")[0]


def steps_of(case: Case, page: Page) -> Iterator[Step]:
    yield Step(0, "source tests/examples/checks.sh")
    for step in page.steps:
        for command, pattern in case.waits.items():
            if step.command.startswith(command):
                yield Step(step.line, f"eventually prints {shlex.quote(pattern)} {command}")
        if step.shown.endswith("^C\n"):
            shown = step.shown.removesuffix("^C\n")
            last = shlex.quote(shown.splitlines()[-1])
            yield replace(step, command=f"interrupt_after {last} {step.command}", shown=shown)
        else:
            yield step
    yield from (Step(0, check) for check in case.checks)


def run(case: Case, stage: Stage) -> None:
    # Maven, pip and go keep the caller's settings and caches, but no address of a server.
    stage.environment = {
        name: value
        for name, value in os.environ.items()
        if not name.startswith(("WEIR_", "KAFKA_", "SPRING_", "PG", "PYICEBERG_"))
    } | {
        "PATH": f"{stage.folder}/bin:{os.environ['PATH']}",
        "STAGE": str(stage.folder),
        "TMPDIR": str(stage.folder / "tmp"),
    }
    walk = Walk(stage)
    shutil.copytree(ROOT / "examples", stage.folder / "examples")
    start_weir(stage)
    if case.needs_postgres:
        start_postgres(stage)
    text = text_of(case).replace("localhost:9092", stage.environment["KAFKA_BOOTSTRAP_SERVERS"])
    text = text.replace("localhost:8083", f"127.0.0.1:{stage.free_ports()}")
    page = Page(text, script="tests/examples/examples.py")
    walk.take(list(steps_of(case, page)), patience_s=1200)


def passes(name: str, logs: Path | None) -> bool:
    began = time.monotonic()
    with Stage() as stage:
        try:
            run(CASES[name], stage)
        except (PageError, AssertionError, OSError, subprocess.SubprocessError) as error:
            print(f"FAILED {name}: {CASES[name].page}:{error}", flush=True)
            return False
        finally:
            if logs:
                logs.mkdir(parents=True, exist_ok=True)
                for log in [*stage.folder.glob("*.log"), *stage.folder.glob("tmp/*/*.log")]:
                    shutil.copy(log, logs / f"{name}-{log.name}")
    print(f"ok {name} in {time.monotonic() - began:.0f} s", flush=True)
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", nargs="*", help=f"of {', '.join(CASES)}; by default all")
    parser.add_argument("--logs", type=Path, help="copy the servers' logs into this directory")
    arguments = parser.parse_args()
    if not set(arguments.cases) <= set(CASES):
        parser.error(f"the cases are {', '.join(CASES)}")
    results = [passes(name, arguments.logs) for name in arguments.cases or CASES]
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
