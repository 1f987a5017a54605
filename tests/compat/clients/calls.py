# SPDX-License-Identifier: Apache-2.0
"""What each client's program does in Python: a line with a call comes in, one with its answer goes
out."""

import json
import logging
import os
import sys
from typing import Any


def bytes_of(text: str | None) -> bytes | None:
    return None if text is None else text.encode()


def text_of(read: bytes | None) -> str | None:
    return None if read is None else read.decode()


def serve(client: Any) -> None:
    """Calls the methods of `client` by their names, until nobody asks any more."""
    answers = os.fdopen(os.dup(1), "w")
    # What a library prints is no answer.
    os.dup2(2, 1)
    logging.basicConfig(format="%(asctime)s %(message)s")
    for line in sys.stdin:
        call = json.loads(line)
        method = getattr(client, call.pop("do"))
        try:
            answer = {"said": method(**call)}
        except Exception as failure:  # noqa: BLE001, whatever it is, the caller is told
            answer = {"failed": f"{type(failure).__name__}: {failure}"}
        print(json.dumps(answer), file=answers, flush=True)
