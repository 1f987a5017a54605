# SPDX-License-Identifier: Apache-2.0
"""The members of share groups, and what operators do with their offsets."""

import time

from batches import batch
from group_cases import commit, delete_offsets, fetch_offsets, join_request, leave, look_at_group
from transcript import case


def without_epochs(path):
    """Kafka takes more epochs to reach the same assignment."""
    return not path.endswith(("MemberEpoch", "GroupEpoch", "AssignmentEpoch"))


def join(t, topic):
    """The heartbeat of member m, once it has its partitions."""
    me = {"GroupId": t.name("g"), "MemberId": "m", "MemberEpoch": 0}
    for _ in range(100):
        response = t.call("ShareGroupHeartbeat", 1, **me, SubscribedTopicNames=[topic])
        me["MemberEpoch"] = response["MemberEpoch"]
        if response["Assignment"]["TopicPartitions"]:
            return me
        time.sleep(0.1)
    raise AssertionError(f"the member gets no partitions of {topic}")


def describe_offsets(t, label, topic, **more):
    asked = topic and [{"TopicName": topic, "Partitions": [0, 1]}]
    groups = [{"GroupId": t.name("g"), "Topics": asked} | more]
    t.ask("DescribeShareGroupOffsets", label, Groups=groups)


def alter_offsets(t, label, topic, offsets, **more):
    partitions = [{"PartitionIndex": index, "StartOffset": at} for index, at in offsets.items()]
    asked = [{"TopicName": topic, "Partitions": partitions}]
    t.ask("AlterShareGroupOffsets", label, **{"GroupId": t.name("g"), "Topics": asked} | more)


def delete_share_offsets(t, label, topic, **more):
    asked = [{"TopicName": topic}]
    t.ask("DeleteShareGroupOffsets", label, **{"GroupId": t.name("g"), "Topics": asked} | more)


def try_share_requests(t, label, topic, group):
    t.ask("ShareGroupHeartbeat", label, GroupId=group, MemberId="x", MemberEpoch=1)
    t.ask("ShareGroupDescribe", label, only=without_epochs, GroupIds=[group])
    describe_offsets(t, label, topic, GroupId=group)
    describe_offsets(t, f"{label}, all topics", None, GroupId=group)
    delete_share_offsets(t, label, topic, GroupId=group)
    alter_offsets(t, label, topic, {0: 0}, GroupId=group)


@case
def share_group_members(t):
    topic, group = t.create_topic("t", 2), t.name("g")
    first = {"GroupId": group, "MemberId": "m", "SubscribedTopicNames": [topic]}
    refused = {
        "no member id": {"MemberId": ""},
        "long member id": {"MemberId": "m" * 37},
        "no group id": {"GroupId": ""},
        "no subscription": {"SubscribedTopicNames": None},
        "empty subscription": {"SubscribedTopicNames": []},
        "empty rack": {"RackId": ""},
        "epoch -2": {"MemberEpoch": -2},
        "leaves an unknown group": {"MemberEpoch": -1},
    }
    for label, variant in refused.items():
        t.ask("ShareGroupHeartbeat", label, **first | variant)
    t.ask("ShareGroupHeartbeat", "joins", only=without_epochs, **first, RackId="r")
    me = join(t, topic)
    heartbeats = {
        "unchanged": {},
        "with its topics": {"SubscribedTopicNames": [topic]},
        "future epoch": {"MemberEpoch": 99},
        "unknown member leaves": {"MemberId": "x", "MemberEpoch": -1},
    }
    for label, variant in heartbeats.items():
        t.ask("ShareGroupHeartbeat", label, only=without_epochs, **me | variant)
    try_share_requests(t, "with a member", topic, group)
    look_at_group(t, "share group")
    t.ask("ListGroups", "by type", 5, only=lambda path: "Groups(g)" in path, TypesFilter=["Share"])
    t.ask("DeleteGroups", "with a member", GroupsNames=[group])
    t.ask("ShareGroupHeartbeat", "leaves", **me | {"MemberEpoch": -1})
    t.ask("ShareGroupDescribe", "empty", only=without_epochs, GroupIds=[group])
    t.ask("DeleteGroups", "empty", GroupsNames=[group])
    asked = {"GroupIds": [group], "IncludeAuthorizedOperations": True}
    for api in ("ShareGroupDescribe", "ConsumerGroupDescribe"):
        t.ask(api, "deleted", only=without_epochs, **asked)


@case
def share_group_offsets(t):
    topic, unknown = t.create_topic("t", 2), t.name("none")
    try_share_requests(t, "empty group id", topic, "")
    try_share_requests(t, "unknown group", topic, t.name("g"))
    data = [{"Index": 0, "Records": batch((b"a", b"b", b"c"))}]
    t.call(
        "Produce", 12, Acks=-1, TimeoutMs=9000, TopicData=[{"Name": topic, "PartitionData": data}]
    )
    alter_offsets(t, "plain", topic, {0: 1, 1: 0, 7: 0})
    alter_offsets(t, "unknown topic", unknown, {0: 0})
    t.settle()
    describe_offsets(t, "some", topic)
    describe_offsets(t, "all", None)
    describe_offsets(t, "unknown topic", unknown)
    delete_share_offsets(t, "unknown topic", unknown)
    delete_share_offsets(t, "plain", topic)
    delete_share_offsets(t, "again", topic)
    describe_offsets(t, "after the deletion", None)


@case
def other_protocols_in_a_share_group(t):
    topic, group = t.create_topic("t", 2), t.name("g")
    join(t, topic)
    me = {"GroupId": group, "MemberId": "m"}
    t.ask("JoinGroup", "share group", **join_request(t, topic))
    t.ask("SyncGroup", "share group", **me, GenerationId=1)
    t.ask("Heartbeat", "share group", **me, GenerationId=1)
    leave(t, "share group", "m")
    consumer = {"RebalanceTimeoutMs": 9000, "SubscribedTopicNames": [topic], "TopicPartitions": []}
    t.ask("ConsumerGroupHeartbeat", "share group", **me, **consumer)
    commit(t, "share group", topic)
    fetch_offsets(t, "share group", topic)
    delete_offsets(t, "share group", topic)


@case
def share_requests_in_another_group(t):
    topic, group = t.create_topic("t", 2), t.name("g")
    commit(t, "plain", topic)
    t.ask("ShareGroupHeartbeat", "joins", GroupId=group, MemberId="m", SubscribedTopicNames=[topic])
    try_share_requests(t, "classic group", topic, group)
