# SPDX-License-Identifier: Apache-2.0
"""What one broker answers to one case, with everything removed that two clusters cannot share."""

import collections
import contextlib
import random
import time

import batches
import wire

# Errors after which a client simply asks again: the coordinator loads, is not there yet, or is
# still ending the last transaction.
TRANSIENT = {14, 15, 16, 51}
IGNORED = {"ThrottleTimeMs", "ErrorMessage", "BatchIndexErrorMessage", "Documentation"}
IGNORED.add("AcknowledgeErrorMessage")
# Only whether they are set is compared.
OPAQUE = {
    *("Host", "Port", "ClusterId", "LogDir", "TotalBytes", "UsableBytes", "PartitionSize"),
    *("ProducerId", "MemberId", "Leader", "FinalizedFeaturesEpoch", "SessionId"),
    *("LogAppendTimeMs", "TransactionStartTimeMs", "LastTimestamp", "ReplicaDirectoryId"),
}
NODE_IDS = {"NodeId", "BrokerId", "LeaderId", "ControllerId", "ReplicaNodes", "IsrNodes"}
# They tell the elements of an array apart, whose order is not compared.
KEYS = (
    *("Name", "Topic", "TopicName", "TopicId", "ResourceName", "ResourceType", "Feature", "Key"),
    *("GroupId", "TransactionalId", "Index", "Partition", "PartitionIndex", "ApiKey"),
    *("User", "Mechanism", "EntityType"),
)
CASES = []


def case(function):
    """Registers function(transcript). It runs against each broker in turn, and must send the same
    requests to both: it may use ids from responses, but not branch on them."""
    CASES.append(function)
    return function


def error_codes(value):
    if isinstance(value, list):
        return {code for item in value for code in error_codes(item)}
    if not isinstance(value, dict):
        return set()
    own = {code for name, code in value.items() if name.endswith("ErrorCode")}
    return own | error_codes(list(value.values()))


class Transcript:
    def __init__(self, broker, versions, prefix, seed, settle_s, user=None):
        self.user = user
        self.broker = broker
        self.node = broker.node
        self.versions = versions
        self.prefix = prefix
        self.seed = seed
        self.settle_s = settle_s
        self.random = random.Random(seed)
        self.topic_ids = collections.defaultdict(lambda: b"no such topic id")
        # (API, label, field) -> value, and (API, label) -> version.
        self.values = {}
        self.versions_used = {}
        self._connection = None

    def name(self, word):
        """Of a topic, group or transaction that only this run of the case has."""
        return f"{self.prefix}{word}"

    def settle(self):
        """Kafka answers some changes before its broker has applied them."""
        time.sleep(self.settle_s)

    def version(self, api, label, since=0, until=99):
        """Seed 1 takes the newest version that both serve, seed 2 the oldest, others any."""
        served = [version for version in self.versions[api] if since <= version <= until]
        fixed = {1: served[-1], 2: served[0]}
        return fixed.get(self.seed, random.Random(f"{self.seed} {api} {label}").choice(served))

    @contextlib.contextmanager
    def one_connection(self):
        """The requests within share a connection of the case's user. Others each have their own."""
        outer = self._connection
        with self.broker.connect(self.user) as self._connection:
            yield
        self._connection = outer

    def call(self, api, version, user=None, **fields):
        """A request whose response is not compared. Without `user` it may do everything."""
        deadline = time.monotonic() + 3
        while True:
            kept = self._connection and contextlib.nullcontext(self._connection)
            with kept or self.broker.connect(user) as connection:
                try:
                    got = wire.exchange(connection, self.broker.definitions, api, version, fields)
                except ConnectionResetError:
                    got = None
                except TimeoutError:
                    got = collections.defaultdict(int, connection="silent")
            if not error_codes(got) & TRANSIENT or time.monotonic() > deadline:
                return got
            time.sleep(0.05)

    def ask(self, api, label, since=0, until=99, only=None, **fields):
        """Sends a request and records its response, or the fields of it that `only` accepts."""
        assert (api, label) not in self.versions_used, f"{api} {label} is asked twice"
        version = self.versions_used[api, label] = self.version(api, label, since, until)
        response = self.call(api, version, self.user, **fields)
        for path, value in self._flatten("", "", response or {"connection": "closed"}):
            if only is None or only(path):
                self.values[api, label, path] = value
        return response or collections.defaultdict(int)

    def create_topic(self, word, partitions=1, **settings):
        name = self.name(word)
        configs = [{"Name": k.replace("_", "."), "Value": str(v)} for k, v in settings.items()]
        topic = {"Name": name, "NumPartitions": partitions, "ReplicationFactor": 1}
        response = self.call("CreateTopics", 7, Topics=[topic | {"Configs": configs}])
        assert error_codes(response) == {0}, response
        self.topic_ids[name] = response["Topics"][0]["TopicId"]
        asked = [{"PartitionIndex": i, "Timestamp": -1} for i in range(partitions)]
        for _ in range(200):
            topics = [{"Name": name, "Partitions": asked}]
            if error_codes(self.call("ListOffsets", 7, ReplicaId=-1, Topics=topics)) == {0}:
                return name
            time.sleep(0.05)
        raise AssertionError(f"{name} gets no leader")

    def topic(self, name, field="Name"):
        """Names a topic in whichever way the version has."""
        return {field: name, "TopicId": self.topic_ids[name]}

    def _flatten(self, path, field, value):
        if isinstance(value, dict):
            for name in value.keys() - IGNORED:
                yield from self._flatten(f"{path}.{name}".lstrip("."), name, value[name])
        elif isinstance(value, list) and any(isinstance(item, dict) for item in value):
            seen = collections.Counter()
            for item in sorted(value, key=lambda item: str(sorted(self._flatten("", "", item)))):
                keys = (self._plain(key, item[key]) for key in KEYS if key in item)
                key = next((str(key) for key in keys if key is not None), "")
                seen[key] += 1
                again = f"#{seen[key]}" if seen[key] > 1 else ""
                yield from self._flatten(f"{path}({key}{again})", field, item)
        elif isinstance(value, list):
            yield path, sorted(self._plain(field, item) for item in value)
        else:
            yield path, self._plain(field, value)

    def _plain(self, field, value):
        if field in OPAQUE and value not in (None, "", -1, wire.NO_UUID):
            return "set" if value or field != "SessionId" else 0
        if field in NODE_IDS and value == self.node:
            return "the broker"
        if field == "Records":
            return batches.summarize(value)
        if field == "TopicId" and value != wire.NO_UUID:
            names = [name for name, known in self.topic_ids.items() if known == value]
            return self._plain("", names[0]) if names else "an id"
        if isinstance(value, bytes):
            value = value.decode(errors="replace").strip("\0")
        return value.replace(self.prefix, "") if isinstance(value, str) else value
