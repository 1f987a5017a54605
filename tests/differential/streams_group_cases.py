# SPDX-License-Identifier: Apache-2.0
"""The members and topologies of streams groups."""

import time

from group_cases import commit, delete_offsets, fetch_offsets, join_request, leave, look_at_group
from transcript import case

NO_TASKS = {"ActiveTasks": [], "StandbyTasks": [], "WarmupTasks": []}


def comparable(path):
    """Without texts, and without the epoch of the endpoints, which is a checksum in Weir."""
    return not path.endswith(("StatusDetail", "EndpointInformationEpoch"))


def topology(*subtopologies):
    numbered = [{"SubtopologyId": str(i)} | each for i, each in enumerate(subtopologies)]
    return {"Topology": {"Subtopologies": numbered}}


def joining(t, member, *subtopologies):
    me = {"GroupId": t.name("g"), "MemberId": member, "ProcessId": member}
    first = {"RebalanceTimeoutMs": 30_000, "EndpointInformationEpoch": -1}
    return me | first | NO_TASKS | topology(*subtopologies)


def beat(t, label, **fields):
    fields = {"GroupId": t.name("g"), "EndpointInformationEpoch": -1} | fields
    return t.ask("StreamsGroupHeartbeat", label, only=comparable, **fields)


def describe(t, label, **more):
    t.ask("StreamsGroupDescribe", label, **{"GroupIds": [t.name("g")]} | more)


def owning(*partitions):
    return NO_TASKS | {"ActiveTasks": [{"SubtopologyId": "0", "Partitions": partitions}]}


@case
def streams_group_refusals(t):
    source = {"SourceTopics": [t.create_topic("t", 2)]}
    log = {"Name": t.name("log"), "Partitions": 2}
    refused = {
        "no member id": {"MemberId": ""},
        "no group id": {"GroupId": ""},
        "empty instance id": {"InstanceId": ""},
        "empty rack": {"RackId": ""},
        "no rebalance timeout": {"RebalanceTimeoutMs": -1},
        "no topology": {"Topology": None},
        "joins with tasks": owning(0),
        "no list of standby tasks": {"StandbyTasks": None},
        "topology in a later epoch": {"MemberEpoch": 1},
        "epoch -2 without an instance id": {"MemberEpoch": -2, "Topology": None},
        "epoch -3": {"MemberEpoch": -3, "Topology": None},
        "unknown group": {"MemberEpoch": 1, "Topology": None},
        "leaves an unknown group": {"MemberEpoch": -1, "Topology": None},
        "pattern": topology({"SourceTopicRegex": ["t.*"]}),
        "internal source": topology({"SourceTopics": ["__consumer_offsets"]}),
        "illegal topic name": topology({"SourceTopics": ["a b"]}),
        "changelog with partitions": topology(source | {"StateChangelogTopics": [log]}),
        "unwritten repartition topic": topology({"RepartitionSourceTopics": [{"Name": "r"}]}),
    }
    for label, variant in refused.items():
        beat(t, label, **joining(t, "m", source) | variant)
    describe(t, "unknown group")
    describe(t, "no group id", GroupIds=[""])
    t.ask("StreamsGroupTopologyDescriptionUpdate", "no plug-in", GroupId=t.name("g"), MemberId="m")


@case
def streams_group_members(t):
    topic = t.create_topic("t", 1)
    source = {"SourceTopics": [topic]}
    endpoint = {"UserEndpoint": {"Host": "a", "Port": 80}}
    tags = {"ClientTags": [{"Key": "zone", "Value": "1"}], "RackId": "r"}
    epoch = beat(t, "joins", **joining(t, "a", source), **endpoint, **tags)["MemberEpoch"]
    a = {"MemberId": "a", "MemberEpoch": epoch}
    offsets = [{"SubtopologyId": "0", "Partition": 0, "Offset": 5}]
    beat(t, "reports", **a, **owning(0), TaskOffsets=offsets, TaskEndOffsets=offsets)
    beat(t, "unknown task", **a, **owning(7))
    beat(t, "later epoch", **a | {"MemberEpoch": epoch + 5})
    beat(t, "stranger", **a | {"MemberId": "x"})
    beat(t, "another topology", **joining(t, "b", source, source))
    describe(t, "stable", IncludeAuthorizedOperations=True)
    describe(t, "with its description", since=1, IncludeTopologyDescription=True)
    look_at_group(t, "streams group")
    for label, its in {"its epoch": epoch, "older epoch": epoch - 1, "later": epoch + 1}.items():
        commit(t, label, topic, MemberId="a", GenerationIdOrMemberEpoch=its)
        fetch_offsets(t, label, topic, {"MemberId": "a", "MemberEpoch": its})
    commit(t, "no member", topic)
    delete_offsets(t, "in use", topic)
    t.ask("DeleteGroups", "in use", GroupsNames=[t.name("g")])
    t.ask("JoinGroup", "in use", **join_request(t, topic))
    leave(t, "classic", "a")
    b = {
        "MemberId": "b",
        "MemberEpoch": beat(t, "second", **joining(t, "b", source))["MemberEpoch"],
    }
    beat(t, "shuts down", **a | {"MemberEpoch": -1}, ShutdownApplication=True)
    beat(t, "inherits", **b)
    beat(t, "leaves", **b | {"MemberEpoch": -1})
    describe(t, "empty")
    commit(t, "empty", topic)
    t.ask("DeleteGroups", "empty", GroupsNames=[t.name("g")])
    describe(t, "deleted")


@case
def streams_group_static_member(t):
    source = {"SourceTopics": [t.create_topic("t", 2)]}
    static = {"InstanceId": "i", "ProcessId": "p"}
    epoch = beat(t, "joins", **joining(t, "a", source) | static)["MemberEpoch"]
    beat(t, "too early", **joining(t, "b", source) | static)
    beat(t, "leaves", MemberId="a", MemberEpoch=-2, InstanceId="i")
    describe(t, "away")
    beat(t, "returns", **joining(t, "b", source) | static)
    beat(t, "replaced", MemberId="a", MemberEpoch=epoch, InstanceId="i")


@case
def streams_group_topics(t):
    two, three = t.create_topic("two", 2), t.create_topic("three", 3)
    joined = {"SourceTopics": [two, three], "CopartitionGroups": [{"SourceTopics": [0, 1]}]}
    for label, subtopology in {"missing": {"SourceTopics": ["none"]}, "unequal": joined}.items():
        beat(t, label, **joining(t, "a", subtopology) | {"GroupId": t.name(label)})
        describe(t, label, GroupIds=[t.name(label)])
    compacted = [{"Key": "cleanup.policy", "Value": "compact"}]
    first = {"SourceTopics": [two], "RepartitionSinkTopics": [t.name("r")]}
    second = {
        "SourceTopics": [three],
        "RepartitionSourceTopics": [{"Name": t.name("r")}],
        "StateChangelogTopics": [{"Name": t.name("log"), "TopicConfigs": compacted}],
        "CopartitionGroups": [{"SourceTopics": [0], "RepartitionSourceTopics": [0]}],
    }
    epoch = beat(t, "creates", **joining(t, "a", first, second))["MemberEpoch"]
    time.sleep(0.5)
    t.settle()
    beat(t, "created", MemberId="a", MemberEpoch=epoch)
    describe(t, "created")


@case
def streams_group_and_other_types(t):
    topic = t.create_topic("t")
    commit(t, "creates a classic group", topic)
    describe(t, "classic")
    beat(t, "converts", **joining(t, "a", {"SourceTopics": [topic]}))
    beat(t, "leaves", MemberId="a", MemberEpoch=-1)
    consumer = {"SubscribedTopicNames": [topic], "TopicPartitions": [], "RebalanceTimeoutMs": 1000}
    t.ask("ConsumerGroupHeartbeat", "empty", GroupId=t.name("g"), MemberId="c", **consumer)
    t.ask("JoinGroup", "converts back", since=4, **join_request(t, topic))
    describe(t, "converted back")
    fetch_offsets(t, "converted back", topic)
