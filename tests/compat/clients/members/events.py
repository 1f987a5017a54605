# SPDX-License-Identifier: Apache-2.0
"""What each member does in Python: it tells what happens to it, until its input is closed."""

import logging
import os
import select
import sys
from collections.abc import Iterable
from typing import Any

logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")


def tell(*words: object) -> None:
    os.write(1, f"{os.environ['NAME']} {' '.join(map(str, words))}\n".encode())


def tell_each(what: str, partitions: Iterable[Any]) -> None:
    for each in partitions:
        tell(what, each.topic, each.partition)


def stays() -> bool:
    return not select.select([sys.stdin], [], [], 0)[0]
