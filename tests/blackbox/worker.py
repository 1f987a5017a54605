# SPDX-License-Identifier: Apache-2.0
"""A client's thread."""

import threading
import traceback
from collections.abc import Callable

from tests.stage.stage import PATIENCE_S


class Worker:
    """Runs `work` until the event that it is given is set."""

    def __init__(self, name: str, work: Callable[[threading.Event], None]) -> None:
        self._stopping = threading.Event()
        self._failure: str | None = None
        self._thread = threading.Thread(target=self._run, args=[work], name=name, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._stopping.set()

    def join(self) -> None:
        self.stop()
        self._thread.join(PATIENCE_S)
        self.raise_failure()
        if self._thread.is_alive():
            raise RuntimeError(f"{self._thread.name} hangs")

    def raise_failure(self) -> None:
        if self._failure:
            raise RuntimeError(f"{self._thread.name} has failed:\n{self._failure}")

    def _run(self, work: Callable[[threading.Event], None]) -> None:
        try:
            work(self._stopping)
        except Exception:  # noqa: BLE001 - raised again by whoever waits for this thread
            self._failure = traceback.format_exc()
