# SPDX-License-Identifier: Apache-2.0
"""What Kafka's own command-line tools do with groups and transactions, and with their files."""

import re
from collections.abc import Callable

import clusters
from group import Group
from stage import Stage
from steps import PARTITIONS, expect
from tools import Tools
from transaction_steps import Writer


def run(on: Stage, command: str, says: str) -> str:
    return Tools(clusters.jars(), on.servers, on.name, on.folder).run(command, says)


def at_work(on: Stage, protocol: str) -> Group:
    group = Group(on, protocol)
    group.join("a")
    group.work()
    return group


def describe_group(on: Stage, protocol: str, kind: str, assignor: str) -> None:
    group = at_work(on, protocol)
    describe = f"kafka-consumer-groups --describe --group {on.name}"
    run(on, f"kafka-consumer-groups --list --state stable --type {kind}",
        f"{on.name} +{kind} +Stable")
    run(on, f"{describe} --state", f"{assignor} +Stable +1")
    run(on, f"{describe} --members --verbose", f"127.0.0.1 +rdkafka +6 .*{on.name}:0,1,2,3,4,5")
    group.leave("a")
    group.write()
    run(on, describe, f"{on.name} +5 +10 +20 +10 ")


def reset_offsets(on: Stage) -> None:
    at_work(on, "KIP-848").leave("a")
    run(on, f"kafka-consumer-groups --reset-offsets --group {on.name} --all-topics --shift-by -3 "
        "--execute", "NEW-OFFSET")
    expect([7] * PARTITIONS, on.committed(), "offsets")


def delete_offsets(on: Stage) -> None:
    group = at_work(on, "eager")
    delete = f"kafka-consumer-groups --delete-offsets --group {on.name} --topic {on.name}:0,1"
    run(on, delete, "actively subscribed")
    group.leave("a")
    run(on, delete, "Successful")
    expect([10] * (PARTITIONS - 2), on.committed(), "offsets")


def delete_group(on: Stage) -> None:
    group = at_work(on, "eager")
    delete = f"kafka-consumer-groups --delete --group {on.name}"
    run(on, delete, "GroupNotEmpty")
    group.leave("a")
    run(on, delete, "was successful")
    expect([], on.committed(), "offsets")


def describe_transaction(on: Stage) -> None:
    on.create(partitions=PARTITIONS)
    writer = Writer(on).begin("value")
    describe = f"kafka-transactions describe --transactional-id {on.name}"
    run(on, "kafka-transactions list", rf"{on.name}\s+\d+\s+\d+\s+Ongoing")
    run(on, describe, rf"Ongoing\s+60000\s.*{on.name}-5")
    writer.commit()
    run(on, describe, "CompleteCommit")


def find_hanging(on: Stage) -> None:
    """An open transaction is suspect to the tool, until its coordinator vouches for it."""
    partition = f"--topic {on.create(partitions=PARTITIONS)} --partition 0"
    writer = Writer(on).begin("value")
    run(on, f"kafka-transactions describe-producers {partition}", r"(?m)\d{13}\s+0\s*$")
    told = run(on, f"kafka-transactions find-hanging {partition} --max-transaction-timeout 0",
               "StartOffset")
    expect([], re.findall(f"{on.name}.*", told), "what hangs")
    writer.abort()


def dump(on: Stage, topic: str, decoder: str, wanted: list[str]) -> None:
    """All records of the topic are understood, and among those of this step are the `wanted`."""
    topic_id = re.findall(r"TopicId: (\S+)",
                          run(on, f"kafka-topics --describe --topic {topic}", "TopicId"))[0]
    replicas = {each.name: each for each in on.cluster.dir.rglob(f"partitions/{topic_id}-*")}
    files = ",".join(str(log) for each in replicas.values() for log in each.glob("*.log"))
    told = run(on, f"kafka-dump-log --{decoder} --files {files}", "isvalid: true")
    # The progress of share groups is in records of Weir's own, which the tool skips.
    told = re.sub(r"Unknown record type (100[01]|1010)\b", "", told)
    expect([], re.findall("(?i)(?:isvalid: false|error at|unknown record|exception).*", told),
           "complaints")
    own = "\n".join(line for line in told.splitlines() if f'"{on.name}"' in line)
    expect([], [each for each in wanted if not re.search(each, own)], "records that are missing")


def dump_offsets(on: Stage) -> None:
    group = at_work(on, "cooperative")
    group.join("b", protocol="KIP-848")
    group.await_shares(a=3, b=3)
    group.work()
    dump(on, "__consumer_offsets", "offsets-decoder", [
        '"type":"1".*"offset":20',
        '"type":"2".*"protocol":"cooperative-sticky"',
        '"type":"3".*"epoch":[1-9]',
        rf'"type":"5".*"subscribedTopicNames":\["{on.name}"\]',
        '"type":"6".*"assignmentEpoch":[1-9]',
        r'"type":"7".*"partitions":\[\d,\d,\d\]',
        r'"type":"8".*"assignedPartitions":.*"partitions":\[\d,\d,\d\]'])


def dump_transactions(on: Stage) -> None:
    topic = on.create(partitions=PARTITIONS)
    writer = Writer(on)
    writer.begin("1").commit()
    writer.begin("2").abort()
    writer.begin("3").commit()
    states = "Empty", "Ongoing", "PrepareCommit", "CompleteCommit", "PrepareAbort", "CompleteAbort"
    dump(on, "__transaction_state", "transaction-log-decoder",
         [f'"topic":"{topic}"', *(f'"transactionStatus":"{each}"' for each in states)])


STEPS: dict[str, Callable[[Stage], None]] = {
    "kafka-consumer-groups --list, --describe, classic":
        lambda on: describe_group(on, "eager", "Classic", "range"),
    "kafka-consumer-groups --list, --describe, KIP-848":
        lambda on: describe_group(on, "KIP-848", "Consumer", "uniform"),
    "kafka-consumer-groups --reset-offsets": reset_offsets,
    "kafka-consumer-groups --delete-offsets": delete_offsets,
    "kafka-consumer-groups --delete": delete_group,
    "kafka-transactions list, describe": describe_transaction,
    "kafka-transactions find-hanging": find_hanging,
    "kafka-dump-log --offsets-decoder": dump_offsets,
    "kafka-dump-log --transaction-log-decoder": dump_transactions,
}
