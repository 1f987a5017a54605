# SPDX-License-Identifier: Apache-2.0
"""What Kafka's own command-line tools do with share groups."""

from collections.abc import Callable

import clusters
from coordinator_tools import dump, run
from stage import Stage
from steps import await_that, expect, record
from tools import Tools


def reset_to_earliest(on: Stage) -> None:
    """Creates the topic with ten records, and the group before them."""
    on.write(on.create(), [record(str(n)) for n in range(10)])
    run(
        on,
        f"kafka-share-groups --reset-offsets --group {on.name} --topic {on.name} "
        "--to-earliest --execute",
        rf"{on.name} +{on.name} +0 +0\b",
    )


def expect_offsets(on: Stage, start: int, lag: int) -> None:
    describe = f"kafka-share-groups --describe --offsets --group {on.name}"
    row = rf"{on.name} +{on.name} +0 +{start} +{lag}\b"
    await_that(True, "the offsets", lambda: bool(run(on, describe, row)))


def describe_with_a_member(on: Stage) -> None:
    reset_to_earliest(on)
    tools = Tools(clusters.jars(), on.servers, on.name, on.folder)
    consume = f"kafka-console-share-consumer --topic {on.name} --group {on.name}"
    on.start("member", tools.command_line(consume))
    expect_offsets(on, start=10, lag=0)
    describe = f"kafka-share-groups --describe --group {on.name}"
    run(on, f"{describe} --state", "Stable +1")
    run(on, f"{describe} --members --verbose", f"127.0.0.1 .*{on.name}:0")
    run(on, "kafka-share-groups --list --state stable", f"{on.name} +Stable")
    run(on, "kafka-groups --list --share", f"{on.name} +Share +share")
    dump(
        on,
        "__consumer_offsets",
        "offsets-decoder",
        [
            rf'"type":"10".*"subscribedTopicNames":\["{on.name}"\]',
            '"type":"11".*"epoch":[1-9]',
            '"type":"12".*"assignmentEpoch":[1-9]',
            r'"type":"13".*"partitions":\[0\]',
            r'"type":"14".*"assignedPartitions":.*"partitions":\[0\]',
        ],
    )


def reset_and_delete(on: Stage) -> None:
    reset_to_earliest(on)
    expect_offsets(on, start=0, lag=10)
    group = f"--group {on.name}"
    run(
        on,
        f"kafka-share-groups --reset-offsets {group} --all-topics --to-latest --execute",
        rf"{on.name} +0 +10\b",
    )
    run(on, f"kafka-share-groups --delete-offsets {group} --topic {on.name}", "Successful")
    run(on, f"kafka-share-groups --describe {group}", "no offset information")
    run(on, f"kafka-share-groups --delete {group}", "was successful")
    expect(False, on.name in run(on, "kafka-groups --list", "GROUP"), "whether it is listed")


STEPS: dict[str, Callable[[Stage], None]] = {
    "kafka-share-groups --list, --describe; kafka-groups": describe_with_a_member,
    "kafka-share-groups --reset-offsets, --delete-offsets, --delete": reset_and_delete,
}
