#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""The schema registry's REST API, on real processes. Takes unittest's arguments."""

import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.schemas.rest_listener import Listener, Migrating, Secured
from tests.schemas.rest_migrants import Migrants
from tests.schemas.rest_routes import Routes

__all__ = ["Listener", "Migrants", "Migrating", "Routes", "Secured"]


def run_all() -> bool:
    """Side by side: each class has its own cluster, and spends most of its time waiting."""
    runs = [subprocess.Popen([sys.executable, "-B", __file__, name]) for name in __all__]
    exit_codes = [run.wait() for run in runs]
    return not any(exit_codes)


if __name__ == "__main__":
    if len(sys.argv) == 1:
        sys.exit(0 if run_all() else 1)
    unittest.main()
