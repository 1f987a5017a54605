# SPDX-License-Identifier: Apache-2.0
"""Every listing and describing command and method, and the reasons why the others are none."""

import json
import re
from typing import Any

from filled_cluster import FilledCluster, avro
from kafka_schema import APIS, Message

from tests.stage.stage import ROOT

# ALL-TOPICS stands for their names, SOURCE for its address, and OPERATION for an id.
COMMANDS = """
    acl explain user-0 read topic:acl-0
    acl list
    apply --file export.yaml --check
    bucket backups
    bucket status
    cluster config get
    cluster health
    cluster info
    cluster listeners
    config get
    consume wide --offset -1
    debug bundle --output bundle.tar.gz
    export
    feature list
    generate prometheus-config
    group describe wide
    group list
    log inspect
    log level
    mirror check --source SOURCE --topic unmirrored-*
    mirror describe wide
    mirror list
    mirror verify wide
    node describe 1
    node disks 1
    node list
    operation describe OPERATION
    operation list
    partition list
    queue describe wide-queue
    queue list
    quorum status
    quota list
    role list
    route describe wide
    route list
    schema config get
    schema describe wide
    schema get wide
    schema list
    schema mode get
    snapshot inspect
    topic configure topic-*
    topic describe tiered-*
    topic describe wide
    topic list
    topic list ALL-TOPICS
    topic offsets topic-*
    topic offsets wide
    topic offsets wide --at -1h
    transaction describe wide
    transaction list
    user list
    version
"""
# They change something, move records, or do not ask a cluster.
OTHER_COMMANDS = re.compile(
    r"(bench|cert|check|dev|profile|generate (alerts|completion|dashboards|man))( .*)?|(.* )?"
    r"(abort|accept-loss|add|add-partitions|allow|backup|cancel|create|decommission|delete"
    r"|delete-offsets|deny|discard|discard-backups|drain|elect|failback|failover|import|init|pause"
    r"|produce|promote|purge|reassign|rebalance|receive|recover|redrive|register|remove|reset"
    r"|restore|resume|retire-password|scrub|seek|set|set-owner|set-password|set-replicas|skip"
    r"|throttle|transfer|transfer-leader|trim|undrain|update|upgrade|wait)"
    r"|verify|topic consume|route test|schema (check|diff)"
)
# They examine the input or the records that a request names.
OTHER_METHODS = {
    "Records/DownloadRecord",
    "Routes/TestRoute",
    "Schemas/TestCompatibility",
    "Tiering/CheckBucket",
}
OTHER_APIS = re.compile(
    r"(Add|Alter|Create|Delete|Elect|End|Expire|Incremental|Init|Join|Leave|Push|Remove|Renew|Sasl"
    r"|Sync|Txn|Unregister|Update|Write).*|.*(Heartbeat|Update)"
    r"|Fetch|Produce|OffsetCommit|OffsetDelete|ShareAcknowledge|ShareFetch"
)
# They return one schema or one setting, or what does not change.
OTHER_REGISTRY_PATHS = re.compile(
    r"/schemas/(types|guids/\*|ids/\*(/schema)?)|/v1/.*|/(config|mode).*|.*/\*/(metadata|schema)"
)

# The field that has their rows.
PAGED_BY_SKIP = {
    "Statistics/ListGroupStatistics": "groups",
    "Statistics/ListTopicStatistics": "topics",
}
# A search has no last page. Each page of lag measures the whole group anew, to sort and sum it.
FIRST_PAGE_ONLY = {"Records/SearchRecords", "Statistics/GetGroupLag"}

REGISTRY_PATHS = (
    "/contexts",
    "/schemas",
    "/schemas/guids/GUID/ids",
    "/schemas/ids/1/subjects",
    "/schemas/ids/1/versions",
    "/subjects",
    "/subjects/wide/versions",
    "/subjects/wide/versions/1/referencedby",
    "/subjects/wide/versions/latest",
)


def commands() -> list[str]:
    return [line.strip() for line in COMMANDS.strip().splitlines()]


def admin_requests(cluster: FilledCluster) -> dict[str, dict[str, Any]]:
    """By method, and after a comma by what is special. Pages have their default size."""
    source = {"source": {"bootstrap_servers": [cluster.source.kafka]}, "topics": ["unmirrored-*"]}
    reading = {"operation": "OPERATION_READ", "resource_type": "RESOURCE_TYPE_TOPIC"}
    without_fields = """
        Acls/ListAcls Cluster/DescribeQuorum Cluster/GetCluster Cluster/GetHealth Cluster/InspectLog
        Cluster/InspectSnapshot Coordinators/ListCoordinators Features/ListFeatures
        Groups/ListGroups Mirrors/ListMirrors Nodes/ListNodes Operations/ListOperations
        Processes/GetLog Processes/GetProcess Queues/ListQueues Quotas/ListQuotas
        Restores/GetBackups Roles/ListRoles Routes/ListRoutes SchemaUsage/ListSchemaUsage
        Schemas/GetSchemaSettings Schemas/ListSchemaContexts Schemas/ListSchemaVersions
        Schemas/ListSubjects Statistics/GetHistory Statistics/ListGroupStatistics
        Statistics/ListTopicStatistics Tiering/GetBucket Topics/ListTopics
        Transactions/ListTransactions Users/ListUsers
    """
    requests: dict[str, dict[str, Any]] = {
        "Acls/ExplainAccess": {"principal": "User:user-0", "resource_name": "acl-0", **reading},
        "Acls/ListAcls, filtered": {"matching": {"principal": "User:user-0"}},
        "Configs/GetConfigs": {"name": "configs/topics/wide"},
        "Configs/ListConfigs": {"parent": "configs/topics"},
        "Groups/GetGroup": {"name": "groups/wide"},
        "Groups/ListGroups, filtered": {"filter": "member_count > 0"},
        "Mirrors/AccountForMirror": {"name": "mirrors/wide"},
        "Mirrors/CheckMirror": {"spec": source},
        "Mirrors/GetMirror": {"name": "mirrors/wide"},
        "Mirrors/VerifyMirror": {"name": "mirrors/wide"},
        "Nodes/GetNode": {"name": "nodes/1"},
        "Operations/GetOperation": {"name": f"operations/{cluster.operation}"},
        "Partitions/ListPartitions": {"parent": "topics/-"},
        "Processes/GetMetrics": {"partitions": True},
        "Queues/GetQueue": {"name": "queues/wide-queue"},
        "Records/ListOffsets": {"name": "topics/wide"},
        "Records/SearchRecords": {"name": "topics/wide", "start": "START_OLDEST"},
        "Routes/GetRoute": {"name": "routes/wide"},
        "Schemas/GetSchema": {"id": 1},
        "Schemas/GetSchemaVersion": {"subject": "wide"},
        "Schemas/ListSchemaVersions, of a schema": {"schema": {"id": 1}},
        "Schemas/LookUpSchema": {"subject": "wide", "schema": avro("Wide")},
        "Statistics/GetGroupLag": {"name": "groups/wide"},
        "Statistics/ListGroupStatistics, of a topic": {"topic": "wide"},
        "Tiering/GetTopicTiering": {"name": "topics/tiered-0"},
        "Topics/GetTopic": {"name": "topics/wide"},
        "Topics/ListTopics, filtered": {"filter": "partition_count > 1"},
        "Transactions/GetTransaction": {"name": "transactions/wide"},
    }
    return dict(sorted((requests | {name: {} for name in without_fields.split()}).items()))


def kafka_requests(cluster: FilledCluster) -> dict[str, Message]:
    indexes = range(cluster.count("partition"))
    groups = cluster.named("group")
    topics = [{"resource_type": 2, "resource_name": each} for each in cluster.named("topic")]
    any_acl = dict.fromkeys(
        ("resource_type_filter", "pattern_type_filter", "operation", "permission_type"), 1
    )
    any_name = dict.fromkeys(("resource_name_filter", "principal_filter", "host_filter"))
    ends = [{"partition_index": each, "timestamp": -1} for each in indexes]
    epochs = [{"partition": each} for each in indexes]
    return {
        "ApiVersions": {"client_software_name": "bench", "client_software_version": "1"},
        "ConsumerGroupDescribe": {"group_ids": ["wide"]},
        "DescribeAcls": any_acl | any_name,
        "DescribeClientQuotas": {},
        "DescribeCluster": {},
        "DescribeConfigs": {"resources": topics},
        "DescribeDelegationToken": {"owners": None},
        "DescribeGroups": {"groups": ["wide", *groups]},
        "DescribeLogDirs": {"topics": None},
        "DescribeProducers": {"topics": [{"name": "wide", "partition_indexes": indexes}]},
        "DescribeQuorum": {"topics": [{"topic_name": "__cluster_metadata", "partitions": [{}]}]},
        "DescribeShareGroupOffsets": {
            "groups": [
                {"group_id": each, "topics": None}
                for each in ["wide-queue", *cluster.named("queue")]
            ]
        },
        "DescribeTopicPartitions": {},
        "DescribeTransactions": {"transactional_ids": ["wide", *cluster.named("transaction")]},
        "DescribeUserScramCredentials": {},
        "FindCoordinator": {"coordinator_keys": groups},
        "GetTelemetrySubscriptions": {},
        "ListConfigResources": {},
        "ListGroups": {},
        "ListOffsets": {"replica_id": -1, "topics": [{"name": "wide", "partitions": ends}]},
        "ListPartitionReassignments": {},
        "ListTransactions": {},
        "Metadata": {"topics": None},
        "OffsetFetch": {
            "groups": [{"group_id": each, "topics": None} for each in ["wide", *groups]]
        },
        "OffsetForLeaderEpoch": {"topics": [{"topic": "wide", "partitions": epochs}]},
        "ShareGroupDescribe": {"group_ids": ["wide-queue", *cluster.named("queue")]},
        "StreamsGroupDescribe": {"group_ids": ["wide-streams"]},
    }


def uncovered(cluster: FilledCluster) -> list[str]:
    """What the programs offer, and is neither measured nor known to be something else."""
    manual = cluster.stage.run("weir", "generate", "man").replace("\\-", "-")
    paths = [each.strip() for each in re.findall(r"(?m)^\.SS weir((?: [a-z][a-z0-9-]*)+)", manual)]
    missing = [
        f"weir {path}"
        for path in paths
        if not any(f"{each} ".startswith(f"{path} ") for each in commands())
        and not any(each.startswith(f"{path} ") for each in paths)
        and not OTHER_COMMANDS.fullmatch(path)
    ]
    with cluster.http() as http:
        methods = json.loads(http.get("/api"))["methods"]
    reads = {each["name"].removeprefix("weir.admin.v1.") for each in methods if not each["changes"]}
    missing += sorted(reads - admin_requests(cluster).keys() - OTHER_METHODS)
    missing += [
        api for api in APIS.keys() - kafka_requests(cluster).keys() if not OTHER_APIS.fullmatch(api)
    ]
    routes = (ROOT / "storage/features/schemas/rest/protocol/routes.cc").read_text()
    return missing + [
        f"GET {route}"
        for route in re.findall(r'\{"GET", "(/[^"]+)"', routes)
        if not any(re.fullmatch(route.replace("*", "[^/]+"), each) for each in REGISTRY_PATHS)
        and not OTHER_REGISTRY_PATHS.fullmatch(route)
    ]
