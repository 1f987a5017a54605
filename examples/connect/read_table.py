# SPDX-License-Identifier: Apache-2.0
# mypy: disable-error-code="import-not-found"
"""Prints the Iceberg table of orders. The PG* variables say where its catalog is."""

from pyiceberg.catalog import load_catalog

# The sink names its catalog "iceberg", and the name is part of each table's row in PostgreSQL.
catalog = load_catalog("iceberg", type="sql", uri="postgresql+psycopg2:///lake")
changes = catalog.load_table("shop.order_changes").scan().to_arrow()
for row in changes.sort_by([("__lsn", "ascending"), ("id", "ascending")]).to_pylist():
    print(row["__op"], row["id"], row["customer"], row["item"], row["cents"])
