# SPDX-License-Identifier: Apache-2.0
"""Topics, settings, and the cluster."""

from transcript import case
from wire import NO_UUID

TOPIC, BROKER, GROUP = 2, 4, 32
SET, DELETE, APPEND, SUBTRACT = range(4)


def without_configs(path):
    return ".Configs" not in path


def config(name, value, **more):
    return {"Name": name, "Value": value, **more}


@case
def create_topics(t):
    def on(*brokers, first=0):
        places = [{"PartitionIndex": i, "BrokerIds": b} for i, b in enumerate(brokers, first)]
        return {"NumPartitions": -1, "ReplicationFactor": -1, "Assignments": places}

    existing = t.create_topic("a.b")
    variants = {
        "plain": {},
        "defaults": {"NumPartitions": -1, "ReplicationFactor": -1},
        "exists": {"Name": existing},
        "collides": {"Name": t.name("a_b")},
        "empty name": {"Name": ""},
        "dots": {"Name": ".."},
        "illegal name": {"Name": "a b"},
        "long name": {"Name": "x" * 250},
        "no partitions": {"NumPartitions": 0},
        "partitions -2": {"NumPartitions": -2},
        "replication factor 0": {"ReplicationFactor": 0},
        "replication factor 2": {"ReplicationFactor": 2},
        "assigned": on([t.node], [t.node]),
        "assigned and counted": on([t.node]) | {"NumPartitions": 1},
        "assigned to an unknown broker": on([77]),
        "assigned twice to a broker": on([t.node, t.node]),
        "assigned to nobody": on([]),
        "assigned from partition 1": on([t.node], first=1),
        "unknown setting": {"Configs": [config("no.such", "1")]},
        "wrong value": {"Configs": [config("retention.ms", "soon")]},
        "null value": {"Configs": [config("retention.ms", None)]},
    }
    for number, (label, variant) in enumerate(variants.items()):
        topic = {"Name": t.name(number), "NumPartitions": 2, "ReplicationFactor": 1} | variant
        for only_validate in (True, False):
            title = label + ", validated" * only_validate
            t.ask(
                "CreateTopics",
                title,
                only=without_configs,
                Topics=[topic],
                validateOnly=only_validate,
            )
    twice = [{"Name": t.name("twice"), "NumPartitions": 1, "ReplicationFactor": 1}] * 2
    t.ask("CreateTopics", "named twice", only=without_configs, Topics=twice)


@case
def create_partitions(t):
    topic = t.create_topic("t", 2)
    here = {"BrokerIds": [t.node]}
    variants = {
        "fewer": {"Count": 1},
        "as many": {"Count": 2},
        "unknown topic": {"Name": t.name("none")},
        "empty assignments": {"Assignments": []},
        "too many assignments": {"Assignments": [here, here]},
        "unknown broker": {"Assignments": [{"BrokerIds": [77]}]},
        "assigned": {"Assignments": [here]},
        "more": {"Count": 5},
    }
    for label, variant in variants.items():
        asked = {"Name": topic, "Count": 3, "Assignments": None} | variant
        t.ask("CreatePartitions", label, Topics=[asked], TimeoutMs=9000)
    t.ask("CreatePartitions", "named twice", Topics=[asked, asked], TimeoutMs=9000)


@case
def delete_topics(t):
    def delete(label, *names):
        topics = [{"Name": name} for name in names]
        t.ask("DeleteTopics", label, Topics=topics, TopicNames=names, TimeoutMs=9000)

    first, second = t.create_topic("a"), t.create_topic("b")
    delete("named twice", first, first)
    delete("known and unknown", first, t.name("none"))
    delete("illegal name", "a b")
    variants = {
        "name and id": t.topic(second),
        "neither name nor id": {"Name": None},
        "unknown id": t.topic("none") | {"Name": None},
        "by id": t.topic(second) | {"Name": None},
    }
    for label, topic in variants.items():
        t.ask("DeleteTopics", label, since=6, Topics=[topic], TimeoutMs=9000)


@case
def metadata(t):
    first, second = t.create_topic("a", 3), t.create_topic("b", 2)
    names = {
        "known": [first],
        "unknown": [t.name("none")],
        "illegal": ["a b"],
        "twice": [first] * 2,
    }
    for label, asked in names.items():
        topics = [{"Name": name} for name in asked]
        t.ask("Metadata", label, Topics=topics, AllowAutoTopicCreation=False)
        t.ask("DescribeTopicPartitions", label, Topics=topics)
    t.ask("Metadata", "no topics", since=1, Topics=[])
    for label, name in {"by id": first, "unknown id": "none"}.items():
        t.ask("Metadata", label, since=12, Topics=[t.topic(name) | {"Name": None}])
    operations = {"IncludeTopicAuthorizedOperations": True}
    operations["IncludeClusterAuthorizedOperations"] = True
    t.ask("Metadata", "authorized operations", since=8, Topics=[{"Name": first}], **operations)
    both = [{"Name": second}, {"Name": first}]
    cursors = {
        "first page": None,
        "second page": {"TopicName": first, "PartitionIndex": 2},
        "cursor behind a topic": {"TopicName": first, "PartitionIndex": 9},
        "negative cursor": {"TopicName": first, "PartitionIndex": -1},
        "cursor in another topic": {"TopicName": t.name("c"), "PartitionIndex": 0},
    }
    for label, cursor in cursors.items():
        t.ask(
            "DescribeTopicPartitions", label, Topics=both, ResponsePartitionLimit=2, Cursor=cursor
        )


@case
def configs(t):
    topic = t.create_topic("t", retention_ms=1000)
    mine = {"ResourceType": TOPIC, "ResourceName": topic}

    def describe(label, keys=("retention.ms", "cleanup.policy"), resource=None, **more):
        asked = (resource or mine) | {"ConfigurationKeys": keys}
        t.ask("DescribeConfigs", label, Resources=[asked], **more)

    describe("some")
    describe("synonyms", ["retention.ms", "segment.bytes"], IncludeSynonyms=True)
    describe("unknown key", ["no.such"])
    # The broker of the benchmarks, which is compared here, is started with another delay.
    describe("all of a topic", None, only=lambda path: "file.delete.delay.ms" not in path)
    strangers = {
        "unknown topic": mine | {"ResourceName": t.name("none")},
        "illegal topic name": mine | {"ResourceName": "a b"},
        "unknown broker": {"ResourceType": BROKER, "ResourceName": "77"},
        "broker that is no number": {"ResourceType": BROKER, "ResourceName": "x"},
        "unknown resource type": mine | {"ResourceType": 99},
    }
    for label, resource in strangers.items():
        describe(label, ["retention.ms"], resource)
        for api in ("AlterConfigs", "IncrementalAlterConfigs"):
            t.ask(api, label, Resources=[resource | {"Configs": [config("retention.ms", "1")]}])
    changes = {
        "set": [config("retention.ms", "2000")],
        "wrong value": [config("retention.ms", "soon")],
        "value out of range": [config("min.insync.replicas", "0")],
        "null value": [config("retention.ms", None)],
        "unknown setting": [config("no.such", "1")],
        "setting named twice": [config("retention.ms", "1"), config("retention.ms", "2")],
    }
    for api in ("AlterConfigs", "IncrementalAlterConfigs"):
        for label, change in changes.items():
            t.ask(api, label, Resources=[mine | {"Configs": change}])
    # Kafka never answers this in AlterConfigs.
    twice = [mine | {"Configs": changes["set"]}] * 2
    t.ask("IncrementalAlterConfigs", "resource named twice", Resources=twice)
    operations = {
        "append": config("cleanup.policy", "compact", ConfigOperation=APPEND),
        "append again": config("cleanup.policy", "compact", ConfigOperation=APPEND),
        "subtract": config("cleanup.policy", "delete", ConfigOperation=SUBTRACT),
        "append to a number": config("retention.ms", "1", ConfigOperation=APPEND),
        "delete": config("retention.ms", None, ConfigOperation=DELETE),
        "unknown operation": config("retention.ms", "1", ConfigOperation=9),
    }
    for label, change in operations.items():
        t.ask("IncrementalAlterConfigs", label, Resources=[mine | {"Configs": [change]}])
        t.settle()
        describe(f"after {label}")
    group = {"ResourceType": GROUP, "ResourceName": t.name("g")}
    for label, value in {"of a group": "50000", "of a group, out of range": "1"}.items():
        change = config("consumer.session.timeout.ms", value)
        t.ask("IncrementalAlterConfigs", label, Resources=[group | {"Configs": [change]}])
    t.settle()
    describe("of a group", ["consumer.session.timeout.ms"], group)
    for label, kinds in {"topics": [TOPIC], "groups": [GROUP], "unknown type": [99]}.items():
        ours = ("ErrorCode", "ConfigResources(t)", "ConfigResources(g)")
        t.ask(
            "ListConfigResources",
            label,
            since=1,
            only=lambda path, ours=ours: path.startswith(ours),
            ResourceTypes=kinds,
        )


@case
def reassignments(t):
    topic, unknown = t.create_topic("t"), t.name("none")
    targets = {
        "unchanged": (topic, 0, [t.node]),
        "cancel of none": (topic, 0, None),
        "no replicas": (topic, 0, []),
        "unknown broker": (topic, 0, [77]),
        "broker named twice": (topic, 0, [t.node] * 2),
        "unknown partition": (topic, 1, [t.node]),
        "unknown topic": (unknown, 0, [t.node]),
    }
    for label, (name, index, replicas) in targets.items():
        asked = {"Name": name, "Partitions": [{"PartitionIndex": index, "Replicas": replicas}]}
        t.ask("AlterPartitionReassignments", label, Topics=[asked])
    some = [{"Name": name, "PartitionIndexes": [0, 1]} for name in (topic, unknown)]
    t.ask("ListPartitionReassignments", "all", Topics=None)
    t.ask("ListPartitionReassignments", "known and unknown", Topics=some)
    some = [{"Topic": name, "Partitions": [0, 1]} for name in (topic, unknown)]
    for kind in (0, 1, 2):
        t.ask("ElectLeaders", f"type {kind}", since=1, ElectionType=kind, TopicPartitions=some)
    t.ask("DescribeLogDirs", "known and unknown", Topics=some)
    nowhere = [{"Path": "/no/such", "Topics": [{"Name": topic, "Partitions": [0, 1]}]}]
    t.ask("AlterReplicaLogDirs", "unknown directory", Dirs=nowhere)
    directory = t.call("DescribeLogDirs", 4, Topics=[])["Results"][0]["LogDir"]
    here = [{"Path": directory, "Topics": [{"Name": topic, "Partitions": [0]}]}]
    t.ask("AlterReplicaLogDirs", "the replica's own directory", Dirs=here)
    t.ask("DescribeLogDirs", "no future replica", Topics=some)


@case
def cluster(t):
    software = {"ClientSoftwareName": "diff", "ClientSoftwareVersion": "1"}
    t.ask("ApiVersions", "all", **software)
    illegal = software | {"ClientSoftwareName": "a b"}
    t.ask("ApiVersions", "illegal software name", 3, only="ErrorCode".__eq__, **illegal)
    t.ask("DescribeCluster", "brokers", IncludeClusterAuthorizedOperations=True)
    for kind in (2, 9):
        t.ask("DescribeCluster", f"endpoint type {kind}", since=1, EndpointType=kind)
    for label, name in {"metadata log": "__cluster_metadata", "other topic": "t"}.items():
        asked = [{"TopicName": name, "Partitions": [{"PartitionIndex": 0}]}]
        t.ask("DescribeQuorum", label, only=lambda path: "ErrorCode" in path, Topics=asked)
    for kind in (0, 1, 2, 9):
        key = t.name("key")
        t.ask(
            "FindCoordinator", f"key type {kind}", 1, Key=key, KeyType=kind, CoordinatorKeys=[key]
        )
    t.ask("FindCoordinator", "empty key", Key="", CoordinatorKeys=[""])
    t.ask("UnregisterBroker", "unknown broker", BrokerId=77)
    updates = {"unknown feature": ("no.such", 1), "too high": ("metadata.version", 999)}
    for label, (feature, level) in updates.items():
        t.ask(
            "UpdateFeatures", label, FeatureUpdates=[{"Feature": feature, "MaxVersionLevel": level}]
        )
    voter = {"VoterId": 77, "VoterDirectoryId": b"some directory  ", "ClusterId": None}
    listeners = {"Listeners": [{"Name": "CONTROLLER", "Host": "127.0.0.1", "Port": 0}]}
    for api, more in {"AddRaftVoter": listeners, "RemoveRaftVoter": {}}.items():
        t.ask(api, "other cluster", **voter | more | {"ClusterId": "another"})
        t.ask(api, "no directory id", **voter | more | {"VoterDirectoryId": NO_UUID})
    t.ask("RemoveRaftVoter", "unknown voter", **voter)
