# SPDX-License-Identifier: Apache-2.0
"""The base of the console's tests, which share one browser and at most two clusters."""

import contextlib
import functools
import os
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

from tests.console.browser import Browser
from tests.console.cluster import ApiError, DevCluster
from tests.stage.stage import eventually

# For every name that may be any text. It also breaks careless shell commands and URLs.
MARKUP = """<img src=x onerror=alert(1)> "it's" $(false) a/b?c#d&e=%41"""

# The runner closes it. At exit, tempfile would delete the folders before the processes are stopped.
SHARED = contextlib.ExitStack()


@functools.cache
def shared_browser() -> Browser:
    return SHARED.enter_context(Browser())


@functools.cache
def shared_cluster(*, secure: bool) -> DevCluster:
    return SHARED.enter_context(DevCluster(secure=secure))


class ConsoleCase(unittest.TestCase):
    """A test uses names of its own, and leaves the cluster healthy and with three nodes."""

    secure = False
    browser: Browser
    cluster: DevCluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = shared_cluster(secure=cls.secure)
        cls.browser = shared_browser()

    def run(self, result: Any = None) -> Any:
        self._result = result
        self._earlier_failures = self._failure_count()
        return super().run(result)

    def _failure_count(self) -> int:
        return len(self._result.failures) + len(self._result.errors)

    def tearDown(self) -> None:
        errors = self.browser.errors()
        if self.browser.script("return document.querySelector('img[src=x]')"):
            errors.append("MARKUP has become an element")
        if errors or self._failure_count() > self._earlier_failures:
            self._save_page()
        self.browser.reset()
        self.assertEqual(errors, [])

    def _save_page(self) -> None:
        folder = os.environ.get("TEST_UNDECLARED_OUTPUTS_DIR") or tempfile.mkdtemp(prefix="weir-")
        stem = Path(folder) / self.id().removeprefix("tests.console.")
        self.browser.screenshot(Path(f"{stem}.png"), whole_page=True)
        Path(f"{stem}.txt").write_text(f"{self.browser.driver.current_url}\n{self.browser.text()}")
        print(f"\nThe page is saved as {stem}.png and .txt", file=sys.stderr)

    def open(self, fragment: str = "", node: int = 1) -> None:
        """As in open("topics/orders?tab=settings")."""
        self.browser.open(f"{self.cluster.page_url(node)}#/{fragment}")

    def api(self, method: str, request: dict[str, Any] | None = None, **options: Any) -> Any:
        return self.cluster.api(method, request, **options)

    def create_topic(self, name: str, partitions: int = 1, **request: Any) -> str:
        """Deletes it again after the test."""
        self.api("Topics/CreateTopic", {"topic": name, "partition_count": partitions} | request)
        self.addCleanup(self.delete_topic, name)
        return name

    def delete_topic(self, name: str) -> None:
        try:
            self.api("Topics/DeleteTopic", {"name": f"topics/{name}"})
        except ApiError as error:
            if error.code != "not_found":
                raise

    def create_group(self, group: str, topic: str, timestamp_ms: str = "-2") -> None:
        """At the topic's start, or with "-1" at its end. Deletes it again after the test."""
        seek = {"name": f"groups/{group}", "topics": [topic], "timestamp_ms": timestamp_ms}
        eventually(lambda: self.api("Groups/SeekGroup", seek))
        self.addCleanup(self.delete_group, group)

    def delete_group(self, group: str) -> None:
        try:
            self.api("Groups/DeleteGroup", {"name": f"groups/{group}"})
        except ApiError as error:
            if error.code != "not_found":
                raise

    def setting(self, owner: str, key: str) -> tuple[str, str]:
        """The value and its source, of "cluster" or as of "topics/orders"."""
        configs = self.api("Configs/GetConfigs", {"name": f"configs/{owner}"})["configs"]
        return next((each["value"], each["source"]) for each in configs if each["key"] == key)


class SecureConsoleCase(ConsoleCase):
    """On `weir dev start --secure`: https, login and ACLs. `api` acts as admin."""

    secure = True

    def log_in(self, user: str = "admin", fragment: str = "") -> None:
        self.open(fragment)
        self.browser.log_in(user, self.cluster.passwords[user])
