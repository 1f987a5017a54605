# SPDX-License-Identifier: Apache-2.0
"""Gives a cluster with a bucket some traffic of tiered storage, for the tests of its metrics."""

from tests.stage.stage import Stage, eventually

TIERED = ("-cremote.storage.enable=true", "-csegment.bytes=1048576", "-clocal.retention.ms=1")


def offload_and_replay(stage: Stage, topic: str) -> None:
    """Creates the topic, and reads its first record when that is only in the bucket."""
    stage.weir("topic", "create", topic, "--partitions=1", *TIERED)
    stage.run("weir", "produce", topic, given=f"{'x' * 1000}\n" * 3000)

    def is_offloaded() -> None:
        tiering = stage.weir("topic", "describe", topic)["tiering"]
        assert tiering is not None
        assert tiering["partitions"][0]["local_start"], tiering

    eventually(is_offloaded)
    stage.run("weir", "consume", topic, "--count=1")
