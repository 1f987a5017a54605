# SPDX-License-Identifier: Apache-2.0
"""Open and hanging transactions."""

from confluent_kafka import Producer

from tests.console.case import MARKUP, ConsoleCase
from tests.stage.stage import PATIENCE_S, eventually


class Transactions(ConsoleCase):
    def begin(self, transactional_id: str, topic: str) -> Producer:
        producer = Producer(
            {
                "bootstrap.servers": self.cluster.kafka,
                "transactional.id": transactional_id,
                "transaction.timeout.ms": 600_000,
                "retry.backoff.ms": 20,
                "log_level": 0,
            }
        )
        producer.init_transactions(PATIENCE_S)
        producer.list_topics(topic, PATIENCE_S)
        producer.begin_transaction()
        producer.produce(topic, b"uncommitted", partition=0)
        self.assertEqual(producer.flush(PATIENCE_S), 0)
        return producer

    def await_state(self, transactional_id: str, state: str) -> None:
        request = {"name": f"transactions/{transactional_id}"}
        eventually(
            lambda: self.assertEqual(
                self.api("Transactions/GetTransaction", request)["state"], state
            )
        )

    def last_stable_offset(self, topic: str) -> int:
        listed = self.api("Records/ListOffsets", {"name": f"topics/{topic}"})
        return int(listed["partitions"][0]["last_stable_offset"])

    def test_an_open_transaction_is_aborted(self) -> None:
        browser = self.browser
        topic = self.create_topic("ledger")
        hostile = "-x\t\x1b[0m'\\ é`false`"
        self.begin(MARKUP, topic)
        self.begin(hostile, topic)
        self.open("topics")
        browser.script("const now = Date.now; Date.now = () => now() + 86_400_000")
        browser.click("Transactions")
        browser.until(lambda: len(browser.rows("Transactions")) == 2)
        row = browser.row("Transactions", {"Transactional ID": MARKUP})
        self.assertEqual((row["State"], row["Partitions"]), ("Ongoing", "ledger/0"))
        self.assertRegex(row["Open for"], r"^[\d.]+ (ms|s|min)$")

        browser.click("Abort", row=MARKUP)
        browser.see_loss("aborts")
        self.await_state(MARKUP, "Ongoing")
        browser.submit("Abort transaction")
        self.await_state(MARKUP, "CompleteAbort")
        self.await_state(hostile, "Ongoing")

        browser.until(lambda: len(browser.rows("Transactions")) == 1)
        browser.click("Abort")
        self.cluster.sh(browser.command())
        self.await_state(hostile, "CompleteAbort")

        self.open("transactions")
        browser.see("No open transactions")
        browser.check("Show completed")
        browser.fill("Search transactional IDs", '"IT\'s"')
        browser.see_column("Transactions", "Transactional ID", [MARKUP])

    def test_an_abort_spares_the_next_transaction_of_the_producer(self) -> None:
        browser = self.browser
        topic = self.create_topic("successive")
        producer = self.begin("successive", topic)
        self.open("transactions")
        browser.click("Abort", row="successive")
        browser.see_loss("aborts")
        # The page would close the dialog if it saw the next transaction.
        browser.hold_requests("ListTransactions")
        producer.commit_transaction(PATIENCE_S)
        producer.begin_transaction()
        producer.produce(topic, b"next", partition=0)
        self.assertEqual(producer.flush(PATIENCE_S), 0)
        browser.click("Abort transaction")
        browser.see("This was not done")
        producer.commit_transaction(PATIENCE_S)
        self.await_state("successive", "CompleteCommit")

    def test_records_and_groups_name_the_transaction_that_blocks_them(self) -> None:
        topic = self.create_topic("blocked")
        self.cluster.sh(f"weir group seek waiting --topic {topic} --to end")
        producer = self.begin("slow", topic)
        self.addCleanup(producer.abort_transaction, PATIENCE_S)
        for page in (f"topics/{topic}?tab=records&q=anything", "groups/waiting"):
            self.open(page)
            self.browser.see(f"A transaction is open in {topic}/0 from offset 0")
        self.cluster.sh("weir group delete waiting --yes")

    def test_a_route_behind_an_open_transaction_has_a_lag_and_its_reason(self) -> None:
        source, target = self.create_topic("held-source"), self.create_topic("held-target")
        self.cluster.sh(f"weir route create held --source {source} --rule '{target}={{}}'")
        self.addCleanup(self.api, "Routes/DeleteRoute", {"name": "routes/held"})
        producer = self.begin("holding", source)
        self.addCleanup(producer.abort_transaction, PATIENCE_S)
        self.cluster.sh(f"seq 4 | weir produce {source}")
        self.open("routes/held")
        self.browser.see_stat("Lag", "≤ 5")
        self.browser.see("An open transaction holds back")

    def test_a_group_says_that_not_all_of_its_topics_were_checked(self) -> None:
        topics = [self.create_topic(f"behind-{n}", replication_factor=1) for n in range(11)]
        for topic in topics:
            self.cluster.sh(f"echo unread | weir produce {topic}")
        self.cluster.sh(f"weir group seek broad --topic {','.join(topics)} --to start")
        self.addCleanup(self.cluster.sh, "weir group delete broad --yes")
        self.open("groups/broad")
        self.browser.see("Only the first 10 lagging topics on this page were checked")
        self.cluster.sh(f"weir group seek broad --topic {topics[0]} --to end")
        self.browser.see_stat("Lag", "10")
        self.browser.see_no("were checked")

    def test_a_hanging_transaction_is_found_and_aborted(self) -> None:
        browser = self.browser
        topic = self.create_topic("stuck")
        self.begin("forgotten", topic)
        self.delete_topic("__transaction_state")
        self.addCleanup(self.cluster.await_health)
        self.open("transactions")
        browser.click("Abort", row="stuck/0")
        browser.row("Hanging", {"Partition": "stuck/0", "First offset": "0"})
        self.assertIn("stuck/0", self.cluster.sh(f"{browser.command()} --dry-run"))
        self.assertEqual(self.last_stable_offset(topic), 0)
        browser.submit("Abort transactions")
        eventually(lambda: self.assertEqual(self.last_stable_offset(topic), 2))
