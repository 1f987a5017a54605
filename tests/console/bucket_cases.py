# SPDX-License-Identifier: Apache-2.0
"""Tiered storage: a topic's tab, the sizes in lists, and the bucket's page."""

from tests.console.browser import PHONE
from tests.console.case import ConsoleCase, shared_browser
from tests.console.cluster import DevCluster
from tests.s3.store import Store
from tests.stage.stage import eventually


class WithoutBucket(ConsoleCase):
    def test_the_page_says_how_to_begin(self) -> None:
        self.open("bucket")
        self.browser.see("No bucket yet", "--bucket")


class WithBucket(ConsoleCase):
    """On a cluster of its own."""

    store: Store

    @classmethod
    def setUpClass(cls) -> None:
        cls.store = cls.enterClassContext(Store())
        cls.cluster = cls.enterClassContext(DevCluster(options=cls.store.dev_options()))
        cls.browser = shared_browser()
        cls.cluster.sh(
            "weir config set --yes weir.remote.loss.window.ms=1000"
            " && weir topic create plain -c remote.storage.enable=false"
            " && weir topic create archive -c remote.storage.enable=true"
            " && seq 100 | weir produce archive"
        )

    def test_a_topic_shows_what_is_in_the_bucket(self) -> None:
        browser = self.browser
        self.open("topics/archive?tab=tiering")
        row = browser.row("Tiered partitions", {"Offsets in bucket": "0–99", "Upload lag": "0 B"})
        browser.see(f"{row['In bucket']} in the bucket")
        browser.click("Topics")
        browser.row("Topics", {"Name": "archive", "In bucket": row["In bucket"]})
        browser.row("Topics", {"Name": "plain", "In bucket": "–"})
        browser.resize(*PHONE)
        for view in ("topics", "topics/archive?tab=tiering", "bucket", "overview"):
            browser.go(view)
            browser.settle()
            self.assertEqual(browser.overflow(), 0, view)

    def test_turning_tiering_off_asks_where_the_command_does(self) -> None:
        browser = self.browser
        deletes = "remote.log.delete.on.disable"
        self.open("topics/archive?tab=tiering")
        browser.row("Tiered partitions", {"Offsets in bucket": "0–99"})
        for value, destroys in (("true", True), ("false", False)):
            self.cluster.sh(f"weir topic configure archive {deletes}={value}")
            self.open("topics/archive?tab=settings")
            browser.click("Edit", row="remote.storage.enable")
            browser.select("Value", "false")
            browser.see_stat("After the change", "false")
            self.assertEqual("Type archive to confirm" in browser.text(), destroys)
            printed = self.cluster.sh(f"{browser.command()} --dry-run 2>&1")
            self.assertEqual("this " in printed, destroys, printed)

    def test_retention_trim_and_deletion_count_the_records_in_the_bucket(self) -> None:
        browser = self.browser

        def await_offsets(column: str, expected: str) -> None:
            def check() -> None:
                request = {"name": "topics/ledger"}
                (partition,) = self.api("Tiering/GetTopicTiering", request)["partitions"]
                self.assertEqual(partition[column], expected, partition)

            eventually(check)

        def confirm(label: str) -> None:
            browser.fill("Type ledger to confirm", "ledger")
            browser.submit(label)

        self.cluster.sh(
            "weir topic create ledger -c remote.storage.enable=true -c local.retention.ms=1"
            " && seq 20 | weir produce ledger --timestamp=-3h"
        )
        await_offsets("local_start_offset", "20")
        self.cluster.sh("seq 21 50 | weir produce ledger")
        await_offsets("local_start_offset", "50")

        self.open("topics/ledger?tab=settings&q=retention.ms")
        browser.click("Edit", row="retention.ms")
        browser.fill("Value", "1h")
        browser.see_loss("it has 50 records, and loses up to 20 records now")
        confirm("Save")
        await_offsets("remote_start_offset", "20")

        browser.click("Trim")
        browser.select("Delete", "Records before an offset")
        browser.fill("Offset", "45")
        browser.see_loss("25 records")
        confirm("Delete records")
        self.assertEqual(
            self.cluster.sh("weir consume ledger").split(), ["46", "47", "48", "49", "50"]
        )

        browser.click("Delete")
        browser.see_loss("5 records")
        confirm("Delete topic")
        self.assertNotIn("ledger", self.cluster.sh("weir topic list"))

    def test_a_shorter_life_of_backups_is_confirmed(self) -> None:
        browser = self.browser
        key = "weir.remote.backup.retention.ms"
        self.open(f"settings?q={key}")
        browser.click("Edit", row=key)
        browser.fill("Value", "0")
        browser.see_loss("backup")
        browser.field("Type cluster to confirm")
        self.assertFalse(browser.button("Save").is_enabled())

    def test_a_backup_is_taken_and_names_the_topics_that_it_lacks(self) -> None:
        browser = self.browser
        self.cluster.sh("echo local | weir produce plain")
        self.open("bucket")
        browser.click("Back up now")
        self.cluster.sh(f"{browser.command()} --dry-run")
        browser.submit("Take backup")
        browser.see("Took the backup", "not tiered or not uploaded yet: plain.")

    def test_a_check_says_what_fails(self) -> None:
        browser = self.browser
        self.open("bucket")
        browser.see_column("Nodes", "Status", ["Connected"] * 3)
        self.addCleanup(self.cluster.await_health)
        self.addCleanup(self.store.set_faults)
        self.store.set_faults(is_read_only=True)
        browser.click("Check")
        self.assertIn("403", browser.row("Checks", {"Node": "Node 3"})["Problem"])

    def test_a_scrub_finds_a_missing_object(self) -> None:
        browser = self.browser
        self.open("topics/archive?tab=tiering")
        browser.row("Tiered partitions", {"Offsets in bucket": "0–99"})
        # A replica that has the records would upload them again.
        self.cluster.sh("weir topic configure archive local.retention.ms=1")
        self.cluster.sh(
            "for _ in $(seq 120); do weir topic describe archive --format json"
            " | grep -q '\"local_start\": *100' && exit; sleep 0.5; done; exit 1"
        )
        for key in [key for key in self.store.objects() if "/data/" in key]:
            self.addCleanup(self.store.put, key, self.store.get(key))
            self.store.delete(key)
        browser.go("bucket")
        browser.click("Scrub")
        browser.see("will download every object")
        self.cluster.sh(browser.command() + " --dry-run")
        browser.submit("Start scrub")
        browser.row("Damaged objects", {"Topic": "archive", "Status": "Missing"})


class WithLostObject(ConsoleCase):
    """On a cluster of its own, which stays damaged."""

    def setUp(self) -> None:
        self.store = self.enterContext(Store())
        self.cluster = self.enterContext(DevCluster(options=self.store.dev_options()))

    @classmethod
    def setUpClass(cls) -> None:
        cls.browser = shared_browser()

    def see_damaged_topic(self) -> None:
        self.open("topics/lost?tab=tiering")
        self.browser.see("1 damaged", "Offsets 0–99 of partition 0", "consumers may wait")
        partition = self.browser.row("Tiered partitions", {"Partition": "0"})
        self.assertIn("Damaged", partition["Problem"])
        self.browser.see_no("Healthy")
        self.browser.click("Topics")
        row = self.browser.row("Topics", {"Name": "lost"})
        self.assertIn("1 damaged", row["Status"])
        self.assertNotIn("Healthy", row["Status"])

    def test_the_damage_shows_also_after_a_restart_without_the_bucket(self) -> None:
        browser, cluster = self.browser, self.cluster
        cluster.sh(
            "weir config set --yes weir.remote.loss.window.ms=1000"
            " && weir topic create lost -p 1 -c local.retention.ms=1 && seq 100 | weir produce lost"
        )
        cluster.sh(
            "for _ in $(seq 120); do weir topic describe lost --format json"
            " | grep -q '\"local_start\": *100' && exit; sleep 0.5; done; exit 1"
        )
        self.open("bucket")
        browser.see_stat("Damaged objects", "0")
        for key in [key for key in self.store.objects() if "/data/" in key]:
            self.store.delete(key)
        cluster.sh("weir bucket scrub --wait; [ $? = 3 ]")
        self.see_damaged_topic()
        self.assertIn("DAMAGED OFFSETS", cluster.sh("weir topic describe lost"))

        self.store.set_faults(is_down=True)
        browser.open("about:blank")
        cluster.sh("weir dev kill node-1 node-2 node-3 && weir dev restart --killed")
        cluster.sh(f"curl -s --retry 60 --retry-delay 1 --retry-connrefused {cluster.page_url(1)}")
        self.open("bucket")
        browser.see_stat("Damaged objects", "Unknown")
        self.assertIsNone(cluster.weir("bucket", "status")["damaged_object_count"])
        self.see_damaged_topic()

        self.store.set_faults()
        self.open("bucket")
        browser.row("Damaged objects", {"Topic": "lost", "Status": "Missing"})
        browser.see_no("Unknown")
