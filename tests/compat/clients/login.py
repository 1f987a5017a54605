# SPDX-License-Identifier: Apache-2.0
"""Client settings for SASL_SSL, from the variables that secured.py sets. Empty without them."""

import pathlib
import ssl
from os import environ
from typing import Any


def is_secured() -> bool:
    return bool(environ.get("LOGIN_USER"))


def for_librdkafka() -> dict[str, str]:
    if not is_secured():
        return {}
    return {
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": environ["LOGIN_CA"],
        "sasl.mechanism": "SCRAM-SHA-256",
        "sasl.username": environ["LOGIN_USER"],
        "sasl.password": environ["LOGIN_PASSWORD"],
    }


def for_python() -> dict[str, Any]:
    """kafka-python and aiokafka have the same settings."""
    if not is_secured():
        return {}
    return {
        "security_protocol": "SASL_SSL",
        "ssl_context": ssl.create_default_context(cafile=environ["LOGIN_CA"]),
        "sasl_mechanism": "SCRAM-SHA-512",
        "sasl_plain_username": environ["LOGIN_USER"],
        "sasl_plain_password": environ["LOGIN_PASSWORD"],
    }


def for_java(*prefixes: str) -> dict[str, str]:
    """Each setting once for each prefix."""
    if not is_secured():
        return {}
    lines = pathlib.Path(environ["LOGIN_PROPERTIES"]).read_text().splitlines()
    settings = [line.split("=", 1) for line in lines]
    return {prefix + name: value for prefix in prefixes for name, value in settings}
