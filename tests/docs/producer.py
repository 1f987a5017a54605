#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""producer.py TOPIC BOOTSTRAP [SETTINGS-FILE]: produces until SIGTERM, then verifies the topic."""

import signal
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.kubernetes.load import Load


def main(topic: str, bootstrap: str, settings_file: str = "") -> None:
    lines = Path(settings_file).read_text().splitlines() if settings_file else []
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    load = Load(bootstrap, dict(line.split("=", 1) for line in lines), topic)
    print("producing", flush=True)
    signal.sigwait([signal.SIGTERM])
    load.await_answers()
    print(f"verified {load.compare(bootstrap)}")


if __name__ == "__main__":
    main(*sys.argv[1:])
