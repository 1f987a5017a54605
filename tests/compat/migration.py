#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Follows docs/guides/migrating-from-kafka.md from a real Kafka broker to Weir, and back.

On demand only. Needs `bazel build //tests/stage`, Java 25, Maven and pip with their registries,
and about two minutes. With WEIR_TEST_LOGS=FOLDER it keeps what each step and MirrorMaker print.
"""

import os
import re
import shlex
import shutil
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
sys.path[:0] = [str(HERE / "clients"), str(ROOT / "bench" / "records"), str(ROOT)]

import clusters
import programs

from tests.docs.page import Page, PageError, Step
from tests.docs.walk import Walk
from tests.stage.stage import Stage

PAGE = "docs/guides/migrating-from-kafka.md"
PASSWORD = "migration-test-password"
BROKER_SETTINGS = [
    "log.retention.ms=2592000000",
    "offsets.topic.num.partitions=1",
    "transaction.state.log.num.partitions=1",
    "transaction.state.log.replication.factor=1",
    "transaction.state.log.min.isr=1",
    "group.initial.rebalance.delay.ms=0",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:ANONYMOUS",
]
# Kafka has only one broker here, and MirrorMaker starts sooner without scanning for plug-ins.
MIRROR_SETTINGS = """
kafka.config.storage.replication.factor = 1
kafka.offset.storage.replication.factor = 1
kafka.status.storage.replication.factor = 1
weir->kafka.checkpoints.topic.replication.factor = 1
weir->kafka.offset-syncs.topic.replication.factor = 1
kafka.plugin.discovery = service_load
weir.plugin.discovery = service_load
"""
# What the applications do and check, just before the line of the page that begins so.
APPLICATION_STEPS = {
    "## 1. Check the source": "run_on_kafka",
    "and compare both sides": "check_mirror",
    "## 5. Move the producers": "move_consumers",
    "Keep the mirror for a day": "run_on_weir",
}
# What tests/docs does unseen, where a second Weir cluster stands in for Kafka.
HIDDEN_STEPS = re.compile(r"<!-- test(-with)?: .*?-->", re.DOTALL)


def install_commands(stage: Stage) -> None:
    """Puts Kafka's scripts, which Maven does not have, and the applications on the path."""
    java = [str(shutil.which("java")), *programs.JAVA[1:], "-cp"]
    tools = [*java, f"{clusters.jars()}/*"]
    commands = {
        "kafka-topics.sh": [*tools, "org.apache.kafka.tools.TopicCommand"],
        "connect-mirror-maker.sh": [
            *java,
            f"{programs.of_maven('connect')}/*",
            "org.apache.kafka.connect.mirror.MirrorMaker",
        ],
        "shop": programs.of_python("applications/shop.py"),
    }
    for name, command in commands.items():
        script = stage.folder / "bin" / name
        script.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n')
        script.chmod(0o755)


def start_weir(stage: Stage) -> str:
    stage.run("weir", "dev", "start", "--secure", "--controllers", "1")
    stage.run("weir", "cluster", "health", "--wait", "90")
    shutil.copy(stage.folder / ".weir/certs/ca.crt", stage.folder)
    for user in ("billing", "shop"):
        (stage.folder / f"{user}.password").write_text(PASSWORD)
    return ",".join(each["kafka"] for each in stage.weir("dev", "status") if each["kafka"])


def steps_of_page(kafka: str, weir: str) -> list[Step]:
    text = HIDDEN_STEPS.sub(lambda mark: "\n" * mark[0].count("\n"), (ROOT / PAGE).read_text())
    text = text.replace("kafka-1:9092", kafka).replace("weir-1:9092", weir)
    steps = Page(text, script="tests/compat/migration.py").steps
    for step in steps:
        if step.command.endswith("> mm2.properties"):
            step.command += f" && echo {shlex.quote(MIRROR_SETTINGS)} >> mm2.properties"
            step.command += " && sed 's/^/weir./' .weir/client.properties >> mm2.properties"
    for start, names in APPLICATION_STEPS.items():
        line = text[: text.index(f"\n{start}")].count("\n") + 2
        steps.append(Step(line, f"shop {kafka} {weir} {names}"))
    steps.append(Step(text.count("\n"), f"shop {kafka} {weir} check_rollback"))
    return sorted(steps, key=lambda step: step.line)


def main() -> int:
    with Stage() as stage:
        install_commands(stage)
        kafka = clusters.Kafka(stage.folder, 1, clusters.jars(), BROKER_SETTINGS)
        stage.callback(kafka.stop)
        steps = steps_of_page(kafka.bootstrap, start_weir(stage))
        try:
            Walk(stage).take(steps)
        except PageError as error:
            print(f"FAILED {PAGE}:{error}")
            return 1
        finally:
            if logs := os.getenv("WEIR_TEST_LOGS"):
                shutil.copytree(stage.folder / "printed", logs, dirs_exist_ok=True)
                for log in stage.folder.glob("mm2*.log"):
                    shutil.copy(log, logs)
    print(f"ok {PAGE}: {len(steps)} steps")
    return 0


if __name__ == "__main__":
    sys.exit(main())
