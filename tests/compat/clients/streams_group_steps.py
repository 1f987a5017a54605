# SPDX-License-Identifier: Apache-2.0
"""Kafka Streams with group.protocol=streams (KIP-1071), and Kafka's tool for its groups."""

import subprocess
from collections.abc import Callable

import clusters
from application_steps import WordCounts
from coordinator_tools import dump, run
from stage import Stage
from steps import await_that, expect


def start_instance(counts: WordCounts, number: int) -> subprocess.Popen[bytes]:
    settings = ["group.protocol=streams", f"application.server=instance-{number}:80"]
    return counts.start(f"instance-{number}", *settings)


def runs_a_task(on: Stage, number: int) -> bool:
    return "Restored and ready to run" in (on.folder / f"instance-{number}.log").read_text()


def count_words(on: Stage) -> None:
    counts = WordCounts(on)
    on.witness.ask("set_group", group=on.name, name="streams.num.standby.replicas", value="1")
    first = start_instance(counts, 1)
    counts.await_progress()
    start_instance(counts, 2)
    await_that(True, "a task moves", lambda: counts.go_on() > 0 and runs_a_task(on, 2), 90)
    counts.await_progress()
    with on.without_coordinator(clusters.Coordinator.GROUP):
        counts.await_progress()
        first.kill()
    counts.await_progress()
    counts.expect_exactly_once()


def manage_group(on: Stage) -> None:
    counts = WordCounts(on)
    instance = start_instance(counts, 1)
    counts.await_progress()
    tool = f"kafka-streams-groups --group {on.name}"
    run(on, "kafka-streams-groups --list --state stable", f"{on.name} +Stable")
    run(on, f"{tool} --describe --members --verbose", "ACTIVE: 0:.0,1,2.; 1:.0,1,2.")
    run(on, f"{tool} --describe --offsets", rf"{on.name} +{on.name} +2 +0\b")
    wanted = [
        '"type":"17".*"epoch":[1-9]',
        '"type":"19".*"host":"instance-1"',
        '"type":"20".*"assignmentEpoch":[1-9]',
        r'"type":"21".*"partitions":\[0,1,2\]',
        r'"type":"22".*"state":1.*"partitions":\[0,1,2\]',
        rf'"type":"23".*"sourceTopics":\["{on.name}"\]',
    ]
    dump(on, "__consumer_offsets", "offsets-decoder", wanted)
    instance.terminate()
    state = f"{tool} --describe --state"
    await_that(True, "the group is empty", lambda: bool(run(on, state, "Empty")))
    run(on, f"{tool} --reset-offsets --input-topic {on.name} --to-earliest --execute", "NEW-OFFSET")
    expect([0, 0, 0], on.committed(), "offsets")
    run(on, f"{tool} --delete --delete-all-internal-topics", "(?s)successful.*successful")
    expect(
        False, f"{on.name}-KSTREAM" in run(on, "kafka-topics --list", on.name), "internal topics"
    )


APPLICATION_STEPS: dict[str, Callable[[Stage], None]] = {
    "Streams 4.4.0, KIP-1071: two instances, one and the coordinator killed": count_words,
}
TOOL_STEPS: dict[str, Callable[[Stage], None]] = {
    "kafka-streams-groups --list, --describe, --reset-offsets, --delete": manage_group,
}
