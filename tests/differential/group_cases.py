# SPDX-License-Identifier: Apache-2.0
"""Consumer groups of both protocols, and their offsets."""

import struct

from transcript import case


def subscription(topic):
    return struct.pack(f">hih{len(topic)}si", 0, 1, len(topic), topic.encode(), -1)


def join_request(t, topic, **more):
    protocols = [{"Name": "range", "Metadata": subscription(topic)}]
    request = {"GroupId": t.name("g"), "SessionTimeoutMs": 30_000, "RebalanceTimeoutMs": 2000}
    return request | {"ProtocolType": "consumer", "Protocols": protocols} | more


def commit(t, label, topic, partition=None, **more):
    asked = [t.topic(topic) | {"Partitions": [{"CommittedOffset": 5} | (partition or {})]}]
    t.ask("OffsetCommit", label, **{"GroupId": t.name("g"), "Topics": asked} | more)


def fetch_offsets(t, label, topic, member=None, **more):
    """Of partitions 0 and 1; of all topics if `topic` is None."""
    indexes = {"PartitionIndexes": [0, 1]}
    group = {"GroupId": t.name("g"), "Topics": topic and [t.topic(topic) | indexes]}
    old = group | {"Topics": topic and [{"Name": topic} | indexes]}
    t.ask("OffsetFetch", label, **old, Groups=[group | (member or {})], **more)


def delete_offsets(t, label, topic):
    asked = [{"Name": topic, "Partitions": [{"PartitionIndex": 0}, {"PartitionIndex": 7}]}]
    t.ask("OffsetDelete", label, GroupId=t.name("g"), Topics=asked)


def look_at_group(t, state):
    group = t.name("g")
    t.ask("DescribeGroups", state, Groups=[group])
    t.ask("ConsumerGroupDescribe", state, GroupIds=[group])
    t.ask("ListGroups", state, only=lambda path: path.startswith(("ErrorCode", "Groups(g)")))


def leave(t, label, member, instance=None, **more):
    members = [{"MemberId": member, "GroupInstanceId": instance}]
    t.ask("LeaveGroup", label, **{"GroupId": t.name("g")} | more, MemberId=member, Members=members)


@case
def unknown_group(t):
    topic = t.create_topic("t", 2)
    for label, group in {"unknown group": t.name("g"), "empty group id": ""}.items():
        stranger = {"GroupId": group, "MemberId": "m"}
        t.ask("Heartbeat", label, **stranger, GenerationId=1)
        t.ask("SyncGroup", label, **stranger, GenerationId=1)
        t.ask("JoinGroup", label, **join_request(t, topic, **stranger))
        t.ask("ConsumerGroupHeartbeat", label, **stranger, MemberEpoch=1)
        commit(t, label, topic, **stranger, GenerationIdOrMemberEpoch=1)
        leave(t, label, "m", GroupId=group)
        t.ask("DeleteGroups", label, GroupsNames=[group])
    look_at_group(t, "unknown group")
    fetch_offsets(t, "unknown group", topic)
    delete_offsets(t, "unknown group", topic)


@case
def offsets_without_members(t):
    topic, unknown, group = t.create_topic("t", 2), t.name("none"), t.name("g")
    commit(t, "plain", topic, {"CommittedMetadata": "note", "CommittedLeaderEpoch": 0})
    commit(t, "negative offset", topic, {"PartitionIndex": 1, "CommittedOffset": -7})
    commit(t, "unknown topic", unknown)
    commit(t, "unknown partition", topic, {"PartitionIndex": 2})
    commit(t, "long metadata", topic, {"CommittedMetadata": "x" * 5000})
    commit(t, "member without a generation", topic, {"CommittedMetadata": None}, MemberId="m")
    commit(t, "generation without a member", topic, GenerationIdOrMemberEpoch=3)
    fetch_offsets(t, "some", topic)
    fetch_offsets(t, "all", None, since=2)
    fetch_offsets(t, "unknown topic", unknown)
    look_at_group(t, "offsets only")
    t.ask("OffsetFetch", "named twice", 8, Groups=[{"GroupId": group, "Topics": None}] * 2)
    t.ask("DescribeGroups", "named twice", Groups=[group] * 2)
    t.ask("DescribeGroups", "named five times", Groups=[group] * 5)
    delete_offsets(t, "plain", topic)
    delete_offsets(t, "unknown topic", unknown)
    fetch_offsets(t, "after OffsetDelete", topic)
    t.ask("DeleteGroups", "named twice", GroupsNames=[group] * 2)
    fetch_offsets(t, "after DeleteGroups", topic)


@case
def classic_group(t):
    topic, group = t.create_topic("t", 2), t.name("g")
    refused = {
        "short session": {"SessionTimeoutMs": 1},
        "long session": {"SessionTimeoutMs": 1 << 30},
        "no protocols": {"Protocols": []},
        "no protocol type": {"ProtocolType": ""},
    }
    for label, variant in refused.items():
        t.ask("JoinGroup", label, **join_request(t, topic, **variant))
    member = t.ask("JoinGroup", "without a member id", 4, **join_request(t, topic))["MemberId"]
    t.ask("JoinGroup", "first", **join_request(t, topic, MemberId=member))
    me = {"GroupId": group, "MemberId": member, "GenerationId": 1}
    mine = {"MemberId": member, "GenerationIdOrMemberEpoch": 1}
    look_at_group(t, "before SyncGroup")
    t.ask("Heartbeat", "before SyncGroup", **me)
    commit(t, "before SyncGroup", topic, **mine)
    t.ask("SyncGroup", "other protocol", 5, **me, ProtocolType="consumer", ProtocolName="other")
    t.ask("SyncGroup", "first", **me, Assignments=[{"MemberId": member, "Assignment": b"all"}])
    look_at_group(t, "stable")
    callers = {
        "member": {},
        "wrong generation": {"GenerationId": 2},
        "unknown member": {"MemberId": "m"},
        "no member": {"MemberId": "", "GenerationId": -1},
    }
    for label, variant in callers.items():
        who = me | variant
        t.ask("Heartbeat", label, **who)
        t.ask("SyncGroup", label, **who)
        generation = who.pop("GenerationId")
        commit(t, label, topic, **who, GenerationIdOrMemberEpoch=generation)
    t.ask("JoinGroup", "other protocol type", **join_request(t, topic, ProtocolType="connect"))
    t.ask("DeleteGroups", "with a member", GroupsNames=[group])
    delete_offsets(t, "subscribed topic", topic)
    filters = {"state": {"StatesFilter": ["stable"]}, "type": {"TypesFilter": ["consumer"]}}
    for label, asked in filters.items():
        t.ask("ListGroups", f"by {label}", 5, only=lambda path: "Groups(g)" in path, **asked)
    leave(t, "unknown member", "m")
    leave(t, "member", member)
    look_at_group(t, "empty")
    t.ask("Heartbeat", "after leaving", **me)


@case
def static_member(t):
    topic = t.create_topic("t", 2)
    request = join_request(t, topic, GroupInstanceId="i")
    first = t.ask("JoinGroup", "static", 5, **request)["MemberId"]
    me = {"GroupId": t.name("g"), "MemberId": first, "GenerationId": 1, "GroupInstanceId": "i"}
    t.ask("SyncGroup", "static", 3, **me, Assignments=[{"MemberId": first, "Assignment": b"all"}])
    second = t.ask("JoinGroup", "static, restarted", 5, **request)["MemberId"]
    t.ask("SyncGroup", "static, restarted", 3, **me | {"MemberId": second})
    t.ask("Heartbeat", "static, fenced", 3, **me)
    t.ask("Heartbeat", "unknown instance", 3, **me | {"MemberId": second, "GroupInstanceId": "j"})
    t.ask("JoinGroup", "static, fenced", 5, **request, MemberId=first)
    leave(t, "static, fenced", first, "i", since=3)
    leave(t, "by instance id", "", "i", since=3)


@case
def consumer_group(t):
    topic, group = t.create_topic("t", 2), t.name("g")
    me = {"GroupId": group, "MemberId": "m"}
    join = me | {"RebalanceTimeoutMs": 9000, "SubscribedTopicNames": [topic], "TopicPartitions": []}
    owned = [{"TopicId": t.topic_ids[topic], "Partitions": [0, 1]}]
    refused = {
        "no member id": {"MemberId": ""},
        "no rebalance timeout": {"RebalanceTimeoutMs": -1},
        "no subscription": {"SubscribedTopicNames": None},
        "joins with partitions": {"TopicPartitions": owned},
        "unknown assignor": {"ServerAssignor": "none"},
        "empty instance id": {"InstanceId": ""},
        "empty rack": {"RackId": ""},
        "wrong regex": {"SubscribedTopicRegex": "("},
        "epoch -3": {"MemberEpoch": -3},
        "static leave without an instance id": {"MemberEpoch": -2},
    }
    for label, variant in refused.items():
        t.ask("ConsumerGroupHeartbeat", label, since=1, **join | variant)
    epoch = t.ask("ConsumerGroupHeartbeat", "joins", **join)["MemberEpoch"]
    t.ask("ConsumerGroupHeartbeat", "owns", **me, MemberEpoch=epoch, TopicPartitions=owned)
    look_at_group(t, "consumer protocol")
    for label, offset in {"current": 0, "stale": -1, "future": 1}.items():
        label = f"{label} member epoch"
        commit(t, label, topic, since=9, **me, GenerationIdOrMemberEpoch=epoch + offset)
        fetch_offsets(t, label, topic, {"MemberId": "m", "MemberEpoch": epoch + offset}, since=9)
    commit(
        t, "old version, consumer protocol", topic, until=8, **me, GenerationIdOrMemberEpoch=epoch
    )
    t.ask("Heartbeat", "consumer protocol", **me, GenerationId=epoch)
    t.ask("ConsumerGroupHeartbeat", "future epoch", **me, MemberEpoch=epoch + 1)
    t.ask("ConsumerGroupHeartbeat", "unknown member", GroupId=group, MemberId="x", MemberEpoch=1)
    t.ask("DeleteGroups", "consumer protocol", GroupsNames=[group])
    t.ask("ConsumerGroupHeartbeat", "leaves", **me, MemberEpoch=-1)
    look_at_group(t, "consumer protocol, empty")
