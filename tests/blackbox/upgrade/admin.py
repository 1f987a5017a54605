# SPDX-License-Identifier: Apache-2.0
"""What the admin API must say through any node, whichever releases the other nodes run.

Each check takes a function that calls a method through one node.
"""

from collections.abc import Callable
from typing import Any

from tests.blackbox.combined.applications import DEAD_LETTERS, EVENTS, ORDERS, QUEUE, ROUTE_TARGET
from tests.blackbox.combined.deployment import ROUTE
from tests.blackbox.combined.processes import NODES
from tests.blackbox.upgrade.group_load import GROUP, PARTITIONS

Call = Callable[..., Any]
TOPIC = f"topics/{EVENTS}"


def check_statistics(call: Call) -> None:
    topics = call("Statistics/ListTopicStatistics", topic=EVENTS)
    assert not topics["unavailable_nodes"], topics
    assert int(topics["totals"]["size_bytes"]) > 0, topics
    groups = call("Statistics/ListGroupStatistics", search=GROUP)
    assert [each["member_count"] for each in groups["groups"]] == [len(PARTITIONS)], groups
    lag = call("Statistics/GetGroupLag", name=f"groups/{GROUP}")
    assert sum(int(each["committed"]) > 0 for each in lag["partitions"]) == len(PARTITIONS), lag
    history = call("Statistics/GetHistory")
    assert not history["unavailable_nodes"], history


def check_search(call: Call) -> None:
    routed = {
        "part": "PART_JSON_FIELD",
        "path": "routed",
        "comparison": "COMPARISON_EQUAL",
        "operand": "true",
    }
    for each in call("Records/ListOffsets", name=TOPIC)["partitions"]:
        request = {"partitions": [each["partition"]], "conditions": [routed], "page_size": 3}
        found = call("Records/SearchRecords", name=TOPIC, start="START_OLDEST", **request)
        assert len(found["records"]) == 3 and not found["unavailable"] + found["skipped"], found


def check_queue(call: Call) -> None:
    listed = call("Queues/ListQueues")
    assert [each["name"] for each in listed["queues"]] == [f"queues/{QUEUE}"], listed
    queue = call("Queues/GetQueue", name=f"queues/{QUEUE}")
    assert [int(each["start_offset"]) > 0 for each in queue["partitions"]] == [True, True], queue
    assert not queue["backlog"]["dead_letter_error"], queue
    redrive = call("Queues/RedriveQueue", name=f"queues/{QUEUE}", validate_only=True)
    assert int(redrive["redriven_count"]) > 0, redrive


def check_route(call: Call) -> None:
    (route,) = call("Routes/ListRoutes")["routes"]
    assert (route["state"], route["unknown_partition_count"]) == ("STATE_RUNNING", 0), route
    described = call("Routes/GetRoute", name=f"routes/{ROUTE}")
    assert len(described["partitions"]) == 2, described


def check_tiering(call: Call) -> None:
    tiering = call("Tiering/GetTopicTiering", name=TOPIC)
    assert tiering["state"] == "STATE_ON" and not tiering["unavailable_nodes"], tiering
    uploaded = [int(each["remote_bytes"]) > 0 for each in tiering["partitions"]]
    assert uploaded == [True, True], tiering
    assert not any(each["error"] for each in tiering["partitions"]), tiering


def check_bucket(call: Call) -> None:
    bucket = call("Tiering/GetBucket")
    assert [each["claim"] for each in bucket["nodes"]] == ["CLAIM_OWNED"] * len(NODES), bucket
    assert not bucket["damaged_objects"] and not bucket["maintenance"]["backup_error"], bucket


CHECKS = (check_statistics, check_search, check_queue, check_route, check_tiering, check_bucket)


def progress(call: Call) -> dict[str, int]:
    """A number for each feature, which grows for as long as that feature works."""
    queue = call("Queues/GetQueue", name=f"queues/{QUEUE}")["partitions"]
    tiered = call("Tiering/GetTopicTiering", name=TOPIC)["partitions"]
    numbers = {f"the queue in partition {p['partition']}": p["start_offset"] for p in queue}
    numbers |= {f"the upload of partition {p['partition']}": p["remote_end_offset"] for p in tiered}
    numbers["the backup"] = call("Tiering/GetBucket")["maintenance"]["backed_up_at_ms"]
    for topic in (ORDERS, ROUTE_TARGET, DEAD_LETTERS):
        (partition,) = call("Records/ListOffsets", name=f"topics/{topic}")["partitions"]
        numbers[f"the topic {topic}"] = partition["last_stable_offset"]
    return {name: int(number) for name, number in numbers.items()}
