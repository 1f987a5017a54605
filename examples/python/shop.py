# SPDX-License-Identifier: Apache-2.0
"""What the shop's programs agree on."""

import os

ORDERS = "orders"
SERVERS = os.environ.get("KAFKA_BOOTSTRAP_SERVERS", "localhost:9092")
