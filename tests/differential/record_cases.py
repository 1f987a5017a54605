# SPDX-License-Identifier: Apache-2.0
"""Produce, Fetch, and the requests about offsets."""

import gzip

from batches import CONTROL, EPOCH_MS, GZIP, SNAPPY, TRANSACTIONAL, batch, snappy
from transcript import case

THREE = (b"a", b"b", b"c")


def produce(t, label, topic, records, partition=0, **more):
    data = t.topic(topic) | {"PartitionData": [{"Index": partition, "Records": records}]}
    return t.ask("Produce", label, **{"Acks": -1, "TimeoutMs": 9000, "TopicData": [data]} | more)


def fetch(t, label, topic, partitions=({},), **more):
    asked = [{"PartitionMaxBytes": 1 << 20} | partition for partition in partitions]
    topics = [t.topic(topic, "Topic") | {"Partitions": asked}]
    return t.ask("Fetch", label, **{"Topics": topics} | more)


def list_offsets(t, label, topic, timestamp, partition=None, **more):
    topics = [{"Name": topic, "Partitions": [{"Timestamp": timestamp} | (partition or {})]}]
    t.ask("ListOffsets", label, **{"ReplicaId": -1, "TimeoutMs": 9000, "Topics": topics} | more)


def filled_topic(t):
    """Two partitions, each with three batches of three records, 10 ms apart."""
    topic = t.create_topic("t", 2)
    for partition in range(2):
        for at in (0, 10, 20):
            produce(t, f"filling {partition} {at}", topic, batch(THREE, at=at), partition)
    return topic


@case
def produce_targets(t):
    topic = t.create_topic("t")
    produce(t, "plain", topic, batch())
    produce(t, "acks=1", topic, batch(), Acks=1)
    produce(t, "acks=2", topic, batch(), Acks=2)
    produce(t, "unknown topic", t.name("none"), batch())
    produce(t, "unknown partition", topic, batch(), 1)
    produce(t, "negative partition", topic, batch(), -1)
    produce(t, "illegal topic name", "a b", batch(), until=12)
    produce(t, "internal topic", "__consumer_offsets", batch(), until=12)
    t.ask("Produce", "no topics", Acks=-1, TimeoutMs=9000)
    fetch(t, "what was produced", topic)


@case
def produce_batches(t):
    malformed = {
        "empty records": b"",
        "truncated batch": batch()[:-3],
        "two batches": batch() + batch(),
        "wrong checksum": batch(crc=1),
        "magic 1": batch(magic=1),
        "no records": batch(()),
        "count too high": batch(THREE, count=4, last_delta=3),
        "count too low": batch(THREE, count=2, last_delta=1),
        "wrong last offset delta": batch(THREE, last_delta=5),
        "base offset 7": batch(base_offset=7),
        "control batch": batch(attributes=CONTROL),
        "transactional batch without an id": batch(attributes=TRANSACTIONAL),
        "producer id without a sequence": batch(producer=(1, 0)),
        "unknown codec": batch(attributes=6),
        "gzip": batch(THREE, attributes=GZIP),
        "gzip, count too high": batch(THREE, attributes=GZIP, count=4, last_delta=3),
        "gzip, count too low": batch(THREE, attributes=GZIP, count=2, last_delta=1),
        "wrong maximum timestamp": batch(THREE, max_timestamp=EPOCH_MS + 500),
        "timestamp far ahead": batch(at=3 * 86_400_000),
        "too large": batch(value=b"x" * 3000),
    }
    topic = t.create_topic("t", len(malformed), max_message_bytes=2000)
    for partition, (label, records) in enumerate(malformed.items()):
        produce(t, label, topic, records, partition)
        list_offsets(t, f"end after {label}", topic, -1, {"PartitionIndex": partition})
    compacted = t.create_topic("c", cleanup_policy="compact")
    produce(t, "null key, compacted", compacted, batch((b"a", None, b"c", None)))
    produce(t, "null key, compacted, gzip", compacted, batch((None, b"b"), attributes=GZIP))
    stamped = t.create_topic("s", message_timestamp_type="LogAppendTime")
    produce(t, "LogAppendTime", stamped, batch(THREE))
    fetch(t, "LogAppendTime", stamped)
    recompressed = t.create_topic("r", compression_type="zstd")
    produce(t, "recompressed", recompressed, batch(THREE))
    fetch(t, "recompressed", recompressed)


@case
def produce_compressed(t):
    def gzipped(compress):
        return batch(THREE, attributes=GZIP, compress=compress)

    def snappied(compress):
        return batch(THREE, attributes=SNAPPY, compress=compress)

    batches = {
        "two gzip members": gzipped(lambda r: gzip.compress(r[:20]) + gzip.compress(r[20:])),
        "bytes behind gzip": gzipped(lambda r: gzip.compress(r) + bytes(40)),
        "truncated gzip": gzipped(lambda r: gzip.compress(r)[:-12]),
        "snappy": snappied(snappy),
        "snappy version 2": snappied(lambda r: snappy(r, (2, 2))),
        "two snappy streams": snappied(lambda r: snappy(r[:20]) + snappy(r[20:])),
        "bytes behind snappy": snappied(lambda r: snappy(r) + b"!!!"),
        "truncated snappy": snappied(lambda r: snappy(r)[:-1]),
        "equal offset deltas, gzip": batch(THREE, attributes=GZIP, deltas=(0, 0, 0)),
        "equal offset deltas, uncompressed": batch(THREE, deltas=(0, 0, 0)),
        "40 MB in gzip": batch(attributes=GZIP, value=bytes(40_000_000)),
    }
    topic = t.create_topic("t", len(batches))
    for partition, (label, records) in enumerate(batches.items()):
        produce(t, label, topic, records, partition)
        fetch(t, label, topic, [{"Partition": partition}])
    recompressed = t.create_topic("r", compression_type="zstd")
    produce(t, "renumbered", recompressed, batches["equal offset deltas, gzip"])
    fetch(t, "renumbered", recompressed)
    compacted = t.create_topic("c", cleanup_policy="compact")
    late = batch((b"a", None, b"c"), attributes=GZIP, at=3 * 86_400_000)
    produce(t, "a null key and timestamps far ahead", compacted, late, since=8)


@case
def idempotence(t):
    topic = t.create_topic("t")
    response = t.ask("InitProducerId", "no transactional id", TransactionalId=None)
    steps = [(0, 0), (0, 0), (0, 2), (0, 1), (1, 1), (1, 0), (0, 2)]
    steps += [(t.random.choice((1, 1, 1, 2)), t.random.randrange(4)) for _ in range(12)]
    for step, (epoch, sequence) in enumerate(steps):
        records = batch(producer=(response["ProducerId"], epoch), sequence=sequence)
        produce(t, f"step {step}: epoch {epoch}, sequence {sequence}", topic, records)
    asked = [{"Name": topic, "PartitionIndexes": [0, 1]}]
    asked.append({"Name": t.name("none"), "PartitionIndexes": [0]})
    t.ask("DescribeProducers", "known and unknown", Topics=asked)
    other = t.create_topic("u")
    records = batch(producer=(response["ProducerId"], 0), sequence=5)
    produce(t, "first batch of an empty partition at sequence 5", other, records)


@case
def rejected_batches(t):
    """What a producer may send after one of its batches was rejected for good."""
    rejected = {
        "too large": {"keys": (b"k" * 2000,)},
        "without a key": {"keys": (None,)},
        "far ahead": {"at": 100 * 365 * 86_400_000},
    }
    topic = t.create_topic("t", cleanup_policy="compact", max_message_bytes="1000")
    produce(t, "another producer", topic, batch())
    for why, fields in rejected.items():
        producer = (t.ask("InitProducerId", why, TransactionalId=None)["ProducerId"], 0)
        for sequence, wrong in enumerate((fields, fields, {}, fields, {})):
            records = batch(producer=producer, sequence=sequence, **wrong)
            produce(t, f"{why}, sequence {sequence}", topic, records)


@case
def fetch_limits(t):
    topic = filled_topic(t)
    both = [{"Partition": 0}, {"Partition": 1}]
    for offset in (-1, 0, 4, 9, 10):
        fetch(t, f"offset {offset}", topic, [{"FetchOffset": offset}])
    for limit in (0, 1, 150, 250):
        fetch(t, f"response limit {limit}", topic, both, MaxBytes=limit)
        fetch(
            t, f"partition limit {limit}", topic, [p | {"PartitionMaxBytes": limit} for p in both]
        )
    for step in range(10):
        limits = [t.random.randrange(400) for _ in range(3)]
        asked = [
            {"Partition": i, "FetchOffset": t.random.randrange(10), "PartitionMaxBytes": limits[i]}
            for i in range(2)
        ]
        fetch(t, f"drawn limits {step}", topic, asked, MaxBytes=limits[2])
    fetch(t, "minimum not reached", topic, both, MinBytes=100_000, MaxWaitMs=50)
    fetch(t, "read_committed", topic, IsolationLevel=1)
    fetch(t, "unknown topic", t.name("none"))
    fetch(t, "unknown partition", topic, [{"Partition": 2}])
    fetch(t, "partition named twice", topic, [{"FetchOffset": 0}, {"FetchOffset": 6}])
    fetch(t, "future leader epoch", topic, [{"CurrentLeaderEpoch": 5}], since=9)
    fetch(t, "diverging epoch", topic, [{"FetchOffset": 20, "LastFetchedEpoch": 0}], since=12)
    t.ask("Fetch", "no topics")


@case
def fetch_sessions(t):
    topic = filled_topic(t)
    version = t.version("Fetch", "", since=7)
    at_end = [{"Partition": i, "FetchOffset": 9} for i in range(2)]
    same = {"since": version, "until": version}
    session = fetch(t, "session opens", topic, at_end, SessionEpoch=0, **same)["SessionId"]
    same["SessionId"] = session
    t.ask("Fetch", "session without news", SessionEpoch=1, **same)
    produce(t, "news", topic, batch(), 1)
    t.ask("Fetch", "session with news", SessionEpoch=2, **same)
    t.ask("Fetch", "session with a wrong epoch", SessionEpoch=9, **same)
    forgotten = [t.topic(topic, "Topic") | {"Partitions": [1]}]
    t.ask("Fetch", "session forgets", SessionEpoch=3, ForgottenTopicsData=forgotten, **same)
    t.ask("Fetch", "session closes", SessionEpoch=-1, **same)
    t.ask("Fetch", "session is unknown", SessionEpoch=4, **same)


@case
def offsets(t):
    topic = filled_topic(t)
    for timestamp in (0, -1, -2, -3, -4, -5, -6, -7):
        list_offsets(t, f"timestamp {timestamp}", topic, timestamp)
    for at in (1, 5, 22, 23):
        list_offsets(t, f"at {at} ms", topic, EPOCH_MS + at)
    for replica in (0, -2):
        list_offsets(t, f"replica id {replica}", topic, -1, ReplicaId=replica)
    list_offsets(t, "unknown topic", t.name("none"), -1)
    list_offsets(t, "unknown partition", topic, -1, {"PartitionIndex": 2})
    list_offsets(t, "future leader epoch", topic, -1, {"CurrentLeaderEpoch": 5}, since=4)
    empty = t.create_topic("empty")
    for timestamp in (0, -1, -2, -3):
        list_offsets(t, f"empty, timestamp {timestamp}", empty, timestamp, since=7)
    epochs = {
        "current epoch": {"LeaderEpoch": 0},
        "later epoch": {"LeaderEpoch": 3},
        "no epoch": {"LeaderEpoch": -1},
        "future leader epoch": {"CurrentLeaderEpoch": 4},
        "unknown partition": {"Partition": 2},
    }
    for label, asked in epochs.items():
        t.ask("OffsetForLeaderEpoch", label, Topics=[{"Topic": topic, "Partitions": [asked]}])


@case
def delete_records(t):
    def delete(label, name, offset, partition=0):
        asked = {"Name": name, "Partitions": [{"PartitionIndex": partition, "Offset": offset}]}
        t.ask("DeleteRecords", label, Topics=[asked], TimeoutMs=9000)

    topic = filled_topic(t)
    for offset in (4, 2, 10, -2):
        delete(f"before {offset}", topic, offset)
    fetch(t, "below the log start offset", topic, [{"FetchOffset": 3}])
    fetch(t, "at the log start offset", topic, [{"FetchOffset": 4}])
    list_offsets(t, "by time below the log start offset", topic, 0)
    delete("all", topic, -1)
    list_offsets(t, "log start offset", topic, -2)
    delete("unknown partition", topic, 0, 2)
    delete("unknown topic", t.name("none"), 0)
    delete("compacted topic", t.create_topic("c", cleanup_policy="compact"), 0)
