# SPDX-License-Identifier: Apache-2.0
"""ShareFetch and ShareAcknowledge. Each case stays on one connection, as a share session does."""

from batches import batch
from share_group_cases import join
from transcript import case

GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
GROUP_RESOURCE = 32
LIMITS = {"MaxWaitMs": 300, "MinBytes": 1, "MaxRecords": 100, "BatchSize": 100}
NO_RECORDS = {"MaxWaitMs": 0, "MinBytes": 0, "MaxRecords": 0, "MaxBytes": 0}


def without_leader_id(path):
    """Without a hint it is 0, which is also the id of the Kafka broker."""
    return not path.endswith("CurrentLeader.LeaderId")


class Session:
    """Of a group that reads one partition with two batches of three records."""

    def __init__(self, t):
        self.t = t
        self.epoch = 0
        self.topic = t.create_topic("t")
        self.group = t.name("g")
        for _ in range(2):
            data = [{"Index": 0, "Records": batch((b"a", b"b", b"c"))}]
            topics = [{"Name": self.topic, "PartitionData": data}]
            t.call("Produce", 12, Acks=-1, TimeoutMs=9000, TopicData=topics)
        earliest = {"Name": "share.auto.offset.reset", "Value": "earliest"}
        resource = {"ResourceType": GROUP_RESOURCE, "ResourceName": self.group}
        t.call("IncrementalAlterConfigs", 1, Resources=[resource | {"Configs": [earliest]}])
        t.settle()
        join(t, self.topic)

    def topics(self, *ranges, partition=0, topic=None):
        """Each range is its first offset, its last offset and its types."""
        acknowledged = [
            {"FirstOffset": first, "LastOffset": last, "AcknowledgeTypes": types}
            for first, last, *types in ranges
        ]
        partitions = [{"PartitionIndex": partition, "AcknowledgementBatches": acknowledged}]
        return [{"TopicId": self.t.topic_ids[topic or self.topic], "Partitions": partitions}]

    def ask(self, api, label, epoch=None, **fields):
        """With `epoch`, the request does not count as one of the session."""
        if epoch is None:
            epoch, self.epoch = self.epoch, self.epoch + 1
        ids = {"GroupId": self.group, "MemberId": "m", "ShareSessionEpoch": epoch}
        self.t.ask(api, label, only=without_leader_id, **ids | fields)

    def fetch(self, label, *ranges, **fields):
        self.ask("ShareFetch", label, **LIMITS | {"Topics": self.topics(*ranges)} | fields)

    def open(self, label="opening", **fields):
        """It waits long enough for the partition's state to load."""
        self.epoch = 0
        self.fetch(label, MaxWaitMs=3000, **fields)

    def acknowledge(self, label, *ranges, **fields):
        self.ask("ShareAcknowledge", label, **{"Topics": self.topics(*ranges)} | fields)


@case
def share_delivery(t):
    s = Session(t)
    with t.one_connection():
        s.open()
        s.fetch("all are held")
        s.acknowledge("one type each", (0, 2, ACCEPT, RELEASE, REJECT))
        s.acknowledge("accepted again", (0, 0, ACCEPT))
        s.fetch("after a release", (3, 4, ACCEPT))
        s.acknowledge("closing", (1, 1, GAP), epoch=-1)
        t.settle()
        s.open("after closing")
        s.fetch("closing", (5, 5, ACCEPT), epoch=-1)


@case
def share_limits(t):
    s = Session(t)
    with t.one_connection():
        s.open(MaxRecords=2, BatchSize=2)
        s.fetch("record limit", since=2, MaxRecords=2, BatchSize=2, ShareAcquireMode=1)
        s.fetch("no records", **NO_RECORDS)
        forgotten = [{"TopicId": t.topic_ids[s.topic], "Partitions": [0]}]
        s.fetch("forgetting", (0, 2, RELEASE), ForgottenTopicsData=forgotten)
        s.fetch("forgotten", Topics=[])


@case
def share_renewal(t):
    s = Session(t)
    with t.one_connection():
        s.open()
        s.acknowledge("renewal", (0, 1, RENEW, ACCEPT), since=2, IsRenewAck=True)
        s.acknowledge("renewal without the flag", (0, 0, RENEW))
        s.fetch("renewal", (0, 0, RENEW), since=2, IsRenewAck=True, **NO_RECORDS)
        s.fetch("renewal without the flag", (0, 0, RENEW))
        s.fetch("renewal that asks for records", (0, 0, RENEW), since=2, IsRenewAck=True)


@case
def share_bad_acknowledgements(t):
    s = Session(t)
    with t.one_connection():
        s.open()
        for label, ranges in {
            "backwards": [(2, 1, ACCEPT)],
            "descending": [(3, 4, ACCEPT), (0, 1, ACCEPT)],
            "no types": [(0, 0)],
            "too few types": [(0, 2, ACCEPT, ACCEPT)],
            "unknown type": [(0, 0, 9)],
            "never delivered": [(70, 71, ACCEPT)],
        }.items():
            s.acknowledge(label, *ranges)
        for label, where in {"partition": {"partition": 7}, "topic": {"topic": "none"}}.items():
            s.acknowledge(f"unknown {label}", Topics=s.topics((0, 0, ACCEPT), **where))
        s.acknowledge("nothing was applied", (0, 5, ACCEPT))
        s.fetch("unknown partition", Topics=s.topics(partition=7))
        s.fetch("unknown topic", Topics=s.topics(topic="none"))


@case
def share_session_errors(t):
    s = Session(t)
    with t.one_connection():
        for send in (s.fetch, s.acknowledge):
            send("no session", epoch=1)
            send("closing no session", epoch=-1)
            send("acknowledgements in epoch 0", (0, 0, ACCEPT), epoch=0)
            send("null group", epoch=1, GroupId=None)
            for label, member in {"null": None, "empty": "", "long": "m" * 37}.items():
                send(f"{label} member id", epoch=1, MemberId=member)
        s.open()
        for send in (s.fetch, s.acknowledge):
            send("wrong epoch", epoch=5)
        with t.one_connection():
            s.acknowledge("another connection", (0, 0, ACCEPT), epoch=1)
