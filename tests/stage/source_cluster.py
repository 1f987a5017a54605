# SPDX-License-Identifier: Apache-2.0
"""The cheapest cluster that a mirror can copy from: one controller and one node."""

import contextlib
from typing import Self

from tests.stage.stage import Stage


class SourceCluster(Stage):
    """Each of its topics has one partition with three records."""

    def __init__(self, *topics: str) -> None:
        super().__init__()
        self._topics = topics

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as undo:
            undo.callback(self.close)
            self.run("weir", "dev", "start", "--controllers=1", "--nodes=1")
            (self.kafka,) = (each["kafka"] for each in self.weir("dev", "status") if each["kafka"])
            for topic in self._topics:
                self.weir("topic", "create", topic, "--partitions=1")
                self.run("weir", "produce", topic, given="a\nb\nc\n")
            undo.pop_all()
        return self
