# SPDX-License-Identifier: Apache-2.0
"""What is typed into a field means what its author meant, or is refused."""

from tests.console.case import ConsoleCase, SecureConsoleCase


class Amounts(ConsoleCase):
    def test_the_retention_of_a_new_topic_needs_a_unit(self) -> None:
        browser = self.browser
        self.open("topics?create=1")
        browser.fill("Name", "kept")
        for refused, typed, meaning in (
            ("7", "7 days", "7 d"),
            ("6M", "6m", "6 min"),
            ("1h30", "1h30m", "1 h 30 min"),
            ("0.0001s", "12.5 h", "12 h 30 min"),
            ("0,500 d", "forever", "unlimited"),
        ):
            browser.fill("Retention", refused)
            browser.see("Enter a time with its unit")
            self.assertFalse(browser.button("Create topic").is_enabled(), refused)
            browser.fill("Retention", typed)
            browser.see(f"Its retention will be {meaning}.")
        self.addCleanup(self.delete_topic, "kept")
        self.cluster.sh(browser.command())
        self.assertEqual(self.setting("topics/kept", "retention.ms")[0], "-1")

    def test_a_new_topic_has_the_partitions_of_the_clusters_default(self) -> None:
        self.addCleanup(self.cluster.sh, "weir config reset num.partitions")
        self.cluster.sh("weir config set num.partitions=4")
        self.open("topics?create=1")
        self.browser.fill("Name", "defaulted")
        self.browser.see("The topic will have 4 partitions")

    def test_a_setting_is_edited_with_its_unit(self) -> None:
        browser = self.browser
        for key, shown, refused, typed, after in (
            ("offsets.retention.minutes", "7 d", "90 s", "2 weeks", "14 d (20160)"),
            ("offsets.topic.segment.bytes", "16 MiB", "200", "1.5 GiB", "1536 MiB (1610612736)"),
            ("offsets.topic.segment.bytes", "16 MiB", "200 Mb", "200 MB", "200 MB (200000000)"),
            ("transaction.max.timeout.ms", "15 min", "20", "20 min", "20 min (1200000)"),
        ):
            self.open(f"settings?q={key}")
            browser.click("Edit", row=key)
            self.assertEqual(browser.field("Value").get_property("value"), shown)
            browser.fill("Value", refused)
            browser.find("dialog [aria-invalid=true]")
            browser.fill("Value", typed)
            browser.see_stat("After the change", after)

    def test_a_list_of_partitions_is_not_guessed(self) -> None:
        browser = self.browser
        self.open(f"topics/{self.create_topic('listed-partitions', 2)}")
        browser.click("Trim")
        for refused in ("1,000", ","):
            browser.fill("Partitions", refused)
            browser.see("Enter numbers or ranges")
            browser.fill("Partitions", "1,0")
            browser.see("--partition=0,1")


class Times(ConsoleCase):
    def test_a_time_that_the_clocks_repeat_or_skip_is_refused(self) -> None:
        browser = self.browser
        browser.set_time_zone("Europe/Berlin")
        self.open(f"topics/{self.create_topic('zoned')}")
        browser.click("Trim")
        for refused, typed, meaning in (
            ("2026-10-25T02:30", "2026-10-25T03:00", "2026-10-25T02:00:00"),
            ("2026-03-29T02:30", "2026-03-29T03:00", "2026-03-29T01:00:00"),
        ):
            browser.fill("Time", refused)
            browser.see("occurs twice or never")
            browser.fill("Time", typed)
            browser.see(f"--before={meaning}")

    def test_an_end_that_is_half_typed_is_kept_and_not_ignored(self) -> None:
        browser = self.browser
        self.open(f"topics/{self.create_topic('until')}?start=time&at=2026-01-01T10:00:00Z")
        field, typed = browser.field("Until (optional)"), ""
        for keys, parameter in (
            ("2", "2"),
            ("02", "202"),
            ("6-01-02", "2026-01-02T00%3A00%3A00.000Z"),
            (" 1", "2026-01-02+1"),
            ("0:30", "2026-01-02T10%3A30%3A00.000Z"),
        ):
            field.send_keys(keys)
            typed += keys
            browser.until(lambda end=parameter: browser.fragment().endswith(f"until={end}"), typed)
            if parameter.endswith("Z"):
                browser.see(f"--until-time={parameter.replace('%3A', ':')}")
            else:
                browser.see("Enter a time such as", "Correct the marked field")
            self.assertEqual(field.get_property("value"), typed)

    def test_a_link_with_no_time_in_it_is_not_guessed(self) -> None:
        topic = self.create_topic("linked")
        for refused in ("7", "2026-02-30T10:00:00Z"):
            self.open(f"topics/{topic}?start=time&at={refused}")
            self.browser.see("Enter a time such as")


class Names(SecureConsoleCase):
    def refusal(self) -> str:
        return self.browser.find("dialog [role=alert]").text

    def test_an_acl_for_a_list_of_names_is_refused(self) -> None:
        browser = self.browser
        self.log_in(fragment="security/acls")
        for principal, topic, wrong in (
            ("dave", "orders, payroll", "orders, payroll"),
            ("dave, alice", "orders", "dave, alice"),
        ):
            browser.click("Add ACL")
            browser.select("Permission", "Deny")
            browser.fill("Principal", principal)
            browser.fill("Resource name", topic)
            browser.check("read")
            self.assertIn(wrong, self.refusal())
            self.assertFalse(browser.button("Add ACL").is_enabled())
            browser.cancel()

    def test_an_unusual_name_is_stored_if_it_is_meant(self) -> None:
        browser = self.browser
        matching = {"principal": "User:Doe, Jane"}
        self.log_in(fragment="security/acls")
        browser.click("Add ACL")
        browser.fill("Principal", "Doe, Jane")
        browser.fill("Resource name", "unusual")
        browser.check("read")
        browser.check("Allow unusual names")
        self.cluster.sh(f"{browser.command()} --dry-run")
        browser.submit("Add ACL")
        self.assertEqual(len(self.api("Acls/ListAcls", {"matching": matching})["acls"]), 1)

    def test_a_user_who_could_not_log_in_is_refused(self) -> None:
        browser = self.browser
        self.log_in(fragment="security/users")
        browser.click("Create user")
        browser.fill("Name", "carol:ops")
        browser.click("Generate")
        browser.click("Create user")
        self.assertIn("carol:ops", self.refusal())
        self.assertNotIn("carol", str(self.api("Users/ListUsers")))

    def test_a_quota_is_set_for_the_user_that_is_meant_and_replaces_none(self) -> None:
        browser = self.browser

        def limits() -> list[float]:
            quotas = self.api("Quotas/ListQuotas")["quotas"]
            own = [q for q in quotas if q["entity"].get("user", {}).get("name") == "eve"]
            return [each["value"] for quota in own for each in quota["values"]]

        self.log_in(fragment="security/quotas")
        browser.click("Set quota")
        browser.fill("User", "user:eve")
        browser.fill("Produce", "10")
        browser.see("Enter an amount above 0. With a unit")
        browser.fill("Produce", "10 MB/s")
        browser.submit("Save")
        self.addCleanup(self.cluster.sh, "weir quota delete user:eve")
        self.assertEqual(limits(), [10_000_000])

        browser.click("Set quota")
        browser.fill("User", "eve")
        browser.fill("Produce", "1 kB/s")
        self.assertIn("already", self.refusal())
        self.assertFalse(browser.button("Save").is_enabled())
        self.assertEqual(limits(), [10_000_000])
