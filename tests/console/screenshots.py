#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Takes every page of the console in both themes and at phone width, on a cluster with traffic."""

import argparse
import re
import shutil
import subprocess
import sys
import threading
from pathlib import Path
from urllib.parse import quote

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))

from tests.console.browser import DESKTOP, PHONE, Browser
from tests.console.cluster import DevCluster
from tests.console.shop import Shop

DENIED = "principal=User:bob&operation=READ&resource_type=TOPIC&resource=payments"
PATTERN = quote('{"value": {"total": [{"numeric": [">", 250]}]}}')
# The URL's fragment, and a button to click there.
VIEWS = {
    "overview": ("overview?range=5m", ""),
    "topics": ("topics", ""),
    "topic-create": ("topics", "Create topic"),
    "records": ("topics/orders", ""),
    "record": ("topics/orders?record=0-7", ""),
    "produce": ("topics/orders", "Produce record"),
    "trim": ("topics/orders?tab=partitions", "Trim"),
    "partitions": ("topics/orders?tab=partitions", ""),
    "reassign": ("topics/orders?tab=partitions", "Reassign"),
    "consumers": ("topics/orders?tab=consumers", ""),
    "settings": ("topics/orders?tab=settings", ""),
    "topic-delete": ("topics/orders?tab=partitions", "Delete"),
    "schemas": ("schemas?deleted=1", ""),
    "schema-defaults": ("schemas", "Registry settings"),
    "subject": ("schemas/invoices-value", ""),
    "subject-protobuf": ("schemas/parcels-value", ""),
    "subject-referenced": ("schemas/shop.Money", ""),
    "subject-versions": ("schemas/invoices-value?tab=versions", ""),
    "subject-diff": ("schemas/invoices-value?tab=diff&from=1", ""),
    "subject-test": ("schemas/invoices-value?tab=test", "Test"),
    "subject-incompatible": ("schemas/parcels-value?tab=test&with=1", "Test"),
    "subject-usage": ("schemas/invoices-value?tab=usage", ""),
    "subject-register": ("schemas/invoices-value", "Register version"),
    "subject-settings": ("schemas/invoices-value", "Settings"),
    "subject-delete": ("schemas/invoices-value", "Delete subject"),
    "subject-destroy": ("schemas/coupons-value", "Delete subject permanently"),
    "topic-schemas": ("topics/invoices?tab=schemas", ""),
    "records-decoded": ("topics/invoices", ""),
    "record-decoded": ("topics/invoices?record=0-2", ""),
    "record-undecoded": ("topics/invoices?record=0-3", ""),
    "produce-encoded": ("topics/invoices", "Produce record"),
    "groups": ("groups", ""),
    "group": ("groups/billing", ""),
    "group-reset": ("groups/nightly-export", "Reset offsets"),
    "group-shift": ("groups/nightly-export", "Shift offsets"),
    "group-delete-offsets": ("groups/nightly-export", "Delete offsets"),
    "queues": ("queues", ""),
    "queue": ("queues/mailers", ""),
    "queue-settings": ("queues/mailers?tab=settings", ""),
    "queue-redrive": ("queues/mailers", "Redrive"),
    "queue-purge": ("queues/mailers", "Purge"),
    "routes": ("routes", ""),
    "route": ("routes/order-triage", ""),
    "route-partitions": ("routes/order-triage?tab=partitions", ""),
    "route-records": ("routes/order-triage?tab=records", ""),
    "route-test": (f"routes?tab=test&topic=orders&pattern={PATTERN}", ""),
    "route-create": (f"routes?tab=test&topic=orders&pattern={PATTERN}", "Create route"),
    "mirrors": ("mirrors", ""),
    "mirror-create": ("mirrors", "Create mirror"),
    "mirror": ("mirrors/warehouse", ""),
    "mirror-sync": ("mirrors/warehouse?tab=sync", ""),
    "mirror-settings": ("mirrors/warehouse?tab=settings", ""),
    "mirror-partitions": ("mirrors/warehouse/stock.levels", ""),
    "mirror-verify": ("mirrors/warehouse/stock.levels", "Verify"),
    "mirror-promote": ("mirrors/warehouse", "Promote"),
    "mirror-failover": ("mirrors/warehouse", "Fail over"),
    "mirror-failback": ("mirrors/warehouse/stock.returns", "Fail back"),
    "topic-mirrored": ("topics/stock.levels", ""),
    "transactions": ("transactions", ""),
    "nodes": ("nodes", ""),
    "rebalance": ("nodes", "Rebalance"),
    "node": ("nodes/1", ""),
    "bucket": ("bucket", ""),
    "quorum": ("quorum", ""),
    "cluster-settings": ("settings", ""),
    "explain": (f"security/explain?{DENIED}", ""),
} | {tab: (f"security/{tab}", "") for tab in ("users", "roles", "acls", "quotas", "audit")}
# The options to select in a view's dialog.
SELECTIONS = {"produce-encoded": {"Key format": "Schema", "Value format": "Schema"}}
SELECTIONS["mirror-create"] = {"SASL mechanism": "SCRAM-SHA-512"}
# A button to click in a view's dialog.
SECOND_BUTTONS = {"mirror-verify": "Compare"}
LOOKS = {"light": ("light", DESKTOP), "dark": ("dark", DESKTOP), "phone": ("light", PHONE)}
MANUAL = {
    "overview": ("overview", "light"),
    "overview-dark": ("overview", "dark"),
    "records": ("records", "light"),
    "group": ("group", "light"),
    "topics": ("topics", "light"),
}


def pause(seconds: float) -> None:
    threading.Event().wait(seconds)


def show(browser: Browser, view: str) -> None:
    fragment, button = VIEWS[view]
    browser.open(f"{browser.driver.current_url.partition('#')[0]}#/{fragment}")
    browser.settle()
    if button:
        browser.click(button)
    for label, option in SELECTIONS.get(view, {}).items():
        browser.select(label, option)
    if view in SECOND_BUTTONS:
        browser.click(SECOND_BUTTONS[view])
    # Some figures arrive after the table that shows them.
    pause(0.5)
    browser.settle()


def take_looks(browser: Browser, stem: Path) -> None:
    has_dialog = browser.script("return document.querySelector('dialog') !== null")
    for look, (theme, size) in LOOKS.items():
        browser.prefer_theme(theme)
        browser.resize(*size)
        if not has_dialog:
            height = browser.script("return document.documentElement.scrollHeight")
            browser.resize(size[0], min(height, 2 * size[1]))
        pause(0.2)
        browser.screenshot(Path(f"{stem}-{look}.png"))
    browser.resize(*DESKTOP)


def take_for_manual(browser: Browser) -> None:
    images = ROOT / "docs/images"
    images.mkdir(exist_ok=True)
    browser.resize(*DESKTOP, scale=1.5)
    pointer = {"type": "mouseMoved", "x": 0, "y": 0}
    browser.driver.execute_cdp_cmd("Input.dispatchMouseEvent", pointer)
    for name, (view, theme) in MANUAL.items():
        browser.prefer_theme(theme)
        show(browser, view)
        path = images / f"console-{name}.png"
        browser.screenshot(path)
        subprocess.run(["pngquant", "--force", "--strip", "--ext=.png", path], check=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="where the screenshots go")
    parser.add_argument("--manual", action="store_true", help="also write docs/images")
    parser.add_argument(
        "--warm-up", type=int, default=320, help="seconds of traffic first (%(default)s)"
    )
    parser.add_argument("--only", default="", help="only the views whose names match this regex")
    options = parser.parse_args()
    if options.manual and not shutil.which("pngquant"):
        parser.error("--manual needs: apt install pngquant fonts-inter fonts-jetbrains-mono")
    options.folder.mkdir(parents=True, exist_ok=True)

    with DevCluster(secure=True) as cluster, Shop(cluster) as shop, Browser() as browser:
        browser.open(cluster.page_url())
        browser.field("Password")
        take_looks(browser, options.folder / "login")
        browser.log_in("admin", cluster.passwords["admin"])
        # A node records a group's lag from the first request on.
        browser.until(lambda: cluster.api("Statistics/GetGroupLag", {"name": "groups/billing"}))
        pause(options.warm_up)
        if options.manual:
            take_for_manual(browser)
        shop.break_mirror()
        for view in filter(re.compile(options.only).search, VIEWS):
            show(browser, view)
            take_looks(browser, options.folder / view)
        if errors := browser.errors():
            sys.exit("\n".join(errors))


if __name__ == "__main__":
    main()
