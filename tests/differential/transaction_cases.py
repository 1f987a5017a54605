# SPDX-License-Identifier: Apache-2.0
"""Transactions of both protocols."""

from batches import TRANSACTIONAL, batch
from group_cases import fetch_offsets
from record_cases import fetch, list_offsets, produce
from transcript import case


class Producer:
    """Sends the versions of transaction protocol 1 or 2. `epoch` is relative to its own."""

    def __init__(self, t, protocol):
        self.t = t
        self.protocol = protocol
        self.topic = t.create_topic("t", 2)
        self.name = t.name("x")
        self.id, self.epoch = -1, -1

    def versions(self, first_of_protocol_2):
        if self.protocol == 2:
            return {"since": first_of_protocol_2}
        return {"until": first_of_protocol_2 - 1}

    def identity(self, epoch=0, **wrong):
        own = {"TransactionalId": self.name, "ProducerId": self.id}
        return own | {"ProducerEpoch": self.epoch + epoch} | wrong

    def adopt(self, response):
        if not response["ErrorCode"] and response.get("ProducerId", -1) >= 0:
            self.id, self.epoch = response["ProducerId"], response["ProducerEpoch"]

    def init(self, label, timeout_ms=60_000, **more):
        request = {"TransactionalId": self.name, "TransactionTimeoutMs": timeout_ms} | more
        self.adopt(self.t.ask("InitProducerId", label, **request))

    def add(self, label, partitions=(0,), **wrong):
        fields = self.identity(**wrong) | {
            "Topics": [{"Name": self.topic, "Partitions": partitions}]
        }
        fields = {f"V3AndBelow{name}": value for name, value in fields.items()}
        self.t.ask("AddPartitionsToTxn", label, until=3, **fields)

    def begin(self, label):
        if self.protocol == 1:
            self.add(label)

    def write(self, label, sequence, epoch=0, partition=0):
        producer = (self.id, self.epoch + epoch)
        records = batch(producer=producer, sequence=sequence, attributes=TRANSACTIONAL)
        more = self.versions(12) | {"TransactionalId": self.name}
        produce(self.t, label, self.topic, records, partition, **more)

    def commit_offset(self, label, topic=None, **wrong):
        asked = [self.t.topic(topic or self.topic) | {"Partitions": [{"CommittedOffset": 3}]}]
        more = {"GroupId": self.t.name("g"), "Topics": asked} | self.versions(5)
        self.t.ask("TxnOffsetCommit", label, **self.identity(**wrong), **more)

    def end(self, label, commits, **wrong):
        more = self.versions(5) | {"Committed": commits}
        self.adopt(self.t.ask("EndTxn", label, **self.identity(**wrong), **more))
        self.t.settle()

    def look(self, label):
        t = self.t
        t.ask("DescribeTransactions", label, TransactionalIds=[self.name])
        t.ask("ListTransactions", label, ProducerIdFilters=[self.id])
        t.ask("DescribeProducers", label, Topics=[{"Name": self.topic, "PartitionIndexes": [0]}])
        fetch(t, label, self.topic, IsolationLevel=1)
        list_offsets(t, label, self.topic, -1, since=2, IsolationLevel=1)


def commit_and_abort(p):
    p.init("first")
    p.end("commit of nothing", True)
    p.begin("first")
    if p.protocol == 2:
        p.write("second batch first", 1)
    p.write("first", 0)
    p.write("partition that was not added", 0, partition=1)
    p.write("future epoch", 0, epoch=1)
    p.look("open")
    p.end("future epoch", True, epoch=2)
    p.end("other producer id", True, ProducerId=p.id + 5000)
    p.end("unknown id", True, TransactionalId=p.name + "?")
    p.end("commit", True)
    retried = -1 if p.protocol == 2 else 0
    p.end("commit again", True, epoch=retried)
    p.end("abort after the commit", False, epoch=retried)
    p.write("late batch", 1, epoch=retried)
    p.look("committed")
    p.begin("second")
    p.write("second", 0 if p.protocol == 2 else 1)
    p.end("abort", False)
    p.look("aborted")


def offsets_and_fencing(p):
    t = p.t
    p.init("first")
    if p.protocol == 1:
        p.commit_offset("group that was not added")
        t.ask("AddOffsetsToTxn", "plain", **p.identity(), GroupId=t.name("g"))
    p.commit_offset("plain")
    p.commit_offset("unknown topic", t.name("none"))
    p.commit_offset("other producer id", ProducerId=p.id + 5000)
    fetch_offsets(t, "unstable", p.topic, since=7, RequireStable=True)
    fetch_offsets(t, "before the commit", p.topic)
    p.end("with offsets", True)
    fetch_offsets(t, "after the commit", p.topic, since=7, RequireStable=True)
    p.begin("to be fenced")
    p.write("to be fenced", 0)
    zombie = p.identity()
    p.init("successor")
    t.settle()
    stale = zombie["ProducerEpoch"] - p.epoch
    p.write("fenced", 1, epoch=stale)
    p.add("fenced", epoch=stale)
    t.ask("AddOffsetsToTxn", "fenced", **zombie, GroupId=t.name("g"))
    p.commit_offset("fenced", epoch=stale)
    p.end("fenced", True, epoch=stale)
    t.ask("InitProducerId", "fenced", 3, **zombie, TransactionTimeoutMs=60_000)
    p.look("fenced")


def timeout(p):
    p.init("short timeout", timeout_ms=300)
    p.begin("to time out")
    p.write("to time out", 0)
    for _ in range(100 if p.id >= 0 else 0):
        described = p.t.call("DescribeTransactions", 0, TransactionalIds=[p.name])
        if described["TransactionStates"][0]["TransactionState"] == "CompleteAbort":
            break
        p.t.settle()
    p.write("timed out", 1)
    p.add("timed out")
    p.end("commit, timed out", True)
    p.end("abort, timed out", False)
    p.init("timed out", timeout_ms=300, since=3, ProducerId=p.id, ProducerEpoch=p.epoch)


def in_both_protocols(story):
    for protocol in (1, 2):

        def run(t, protocol=protocol):
            story(Producer(t, protocol))

        run.__name__ = f"{story.__name__}_{protocol}"
        case(run)


for each in (commit_and_abort, offsets_and_fencing, timeout):
    in_both_protocols(each)


@case
def transaction_requests(t):
    p = Producer(t, 1)
    p.init("empty id", TransactionalId="")
    p.init("timeout 0", timeout_ms=0)
    p.init("long timeout", timeout_ms=1 << 30)
    p.init("id without an epoch", since=3, ProducerId=5)
    p.add("before InitProducerId", ProducerId=1, ProducerEpoch=0)
    p.init("plain")
    p.init("own epoch", since=3, ProducerId=p.id, ProducerEpoch=p.epoch)
    p.add("known and unknown partition", (0, 7))
    p.add("no partitions", ())
    p.add("empty id", TransactionalId="")
    p.add("other producer id", ProducerId=p.id + 5000)
    t.ask("DescribeTransactions", "unknown and empty", TransactionalIds=[t.name("none"), ""])
    t.ask("DescribeTransactions", "named twice", TransactionalIds=[t.name("none")] * 2)
    t.ask("ListTransactions", "unknown state", StateFilters=["None"])
    t.ask("ListTransactions", "wrong pattern", 2, TransactionalIdPattern="(")
    p.add("to be aborted")
    p.write("to be aborted", 0)
    markers = {"stale epoch": (-1, 0), "unknown partition": (0, 7), "abort": (0, 0)}
    for label, (epoch, partition) in markers.items():
        marker = {"ProducerId": p.id, "ProducerEpoch": p.epoch + epoch, "CoordinatorEpoch": 0}
        marker["Topics"] = [{"Name": p.topic, "PartitionIndexes": [partition]}]
        t.ask("WriteTxnMarkers", label, Markers=[marker])
    fetch(t, "after WriteTxnMarkers", p.topic, IsolationLevel=1)
    p.end("after WriteTxnMarkers", False)
