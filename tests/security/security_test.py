#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Secured clusters of real processes, with Debian's clients. Takes unittest's arguments."""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.security.bad_input import BadInput
from tests.security.certificates import Certificates, Misconfigurations
from tests.security.clients import Clients
from tests.security.identity_providers import IdentityProviders

__all__ = ["BadInput", "Certificates", "Clients", "IdentityProviders", "Misconfigurations"]

if __name__ == "__main__":
    unittest.main()
