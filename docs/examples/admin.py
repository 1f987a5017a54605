# SPDX-License-Identifier: Apache-2.0
# mypy: disable-error-code="attr-defined, import-untyped"
"""Manages a topic through the admin API: admin.py HOST:PORT. See docs/reference/admin-api.md."""

import sys
import uuid
from typing import cast

import grpc
from google.rpc.error_details_pb2 import ErrorInfo
from grpc_status import rpc_status

from proto.admin import admin_pb2 as admin
from proto.admin import admin_pb2_grpc as services

TIMEOUT_S = 30


def reason_of(error: grpc.RpcError) -> str:
    status = rpc_status.from_call(cast(grpc.Call, error))
    info = ErrorInfo()
    is_told = status is not None and any(detail.Unpack(info) for detail in status.details)
    return str(info.reason) if is_told else ""


def manage(channel: grpc.Channel) -> None:
    topics = services.TopicsStub(channel)
    partitions = services.PartitionsStub(channel)

    create = admin.CreateTopicRequest(
        topic="invoices",
        partition_count=3,
        configs=[admin.Config(key="retention.ms", value="86400000")],
        request_id=uuid.uuid4().bytes,
    )
    topic = topics.CreateTopic(create, timeout=TIMEOUT_S).topic
    print("created", topic.name)

    # As after an answer that was lost: the same request_id gets the same answer.
    print("repeated", topics.CreateTopic(create, timeout=TIMEOUT_S).topic.name)

    create.request_id = uuid.uuid4().bytes
    try:
        topics.CreateTopic(create, timeout=TIMEOUT_S)
    except grpc.RpcError as error:
        print("refused:", reason_of(error))

    request = admin.ListPartitionsRequest(
        parent=topic.name,
        page_size=1,
        filter="partition > 0",
        read_mask={"paths": ["partitions.name", "partitions.replicas"]},
    )
    while True:
        page = partitions.ListPartitions(request, timeout=TIMEOUT_S)
        for partition in page.partitions:
            print(partition.name, "has", len(partition.replicas), "replicas")
        if not page.next_page_token:
            break
        request.page_token = page.next_page_token

    topics.DeleteTopic(admin.DeleteTopicRequest(topic_id=topic.topic_id), timeout=TIMEOUT_S)
    print("deleted", topic.name)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: admin.py HOST:PORT")
    with grpc.insecure_channel(sys.argv[1]) as to_node:
        manage(to_node)
