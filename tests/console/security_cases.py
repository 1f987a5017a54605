# SPDX-License-Identifier: Apache-2.0
"""Users, roles, ACLs, quotas and the audit log, and the console of a user with few rights."""

import base64
from typing import Any

from tests.console.browser import PHONE
from tests.console.case import MARKUP, ConsoleCase, SecureConsoleCase, shared_cluster
from tests.console.cluster import ApiError
from tests.stage.stage import eventually


class Security(SecureConsoleCase):
    def submit(self, label: str) -> None:
        """Also checks that `weir` accepts the dialog's command."""
        self.browser.until(lambda: self.browser.button(label).is_enabled())
        self.cluster.sh(
            f'weir() {{ command weir "$1" "$2" --dry-run "${{@:3}}"; }}; {self.browser.command()}'
        )
        self.browser.submit(label)

    def acls_of(self, principal: str) -> list[tuple[str, ...]]:
        acls = self.api("Acls/ListAcls", {"matching": {"principal": principal}})["acls"]
        fields = ("permission", "operation", "pattern_type", "resource_name", "host")
        return sorted(tuple(acl[field] for field in fields) for acl in acls)

    def accepts(self, user: str, password: str) -> bool:
        self.cluster.passwords[user] = password
        try:
            self.api("Topics/ListTopics", user=user)
        except ApiError as error:
            return error.status != 401
        return True

    def await_logged(self, text: str) -> None:
        request = {"name": "topics/weir-audit", "conditions": [{"operand": text}]}
        eventually(lambda: self.assertTrue(self.api("Records/SearchRecords", request)["records"]))

    def test_users(self) -> None:
        self.log_in(fragment="security/users")
        self.browser.click("Create user")
        self.browser.fill("Name", "admin")
        self.browser.fill("New password", "first secret")
        self.browser.click("Create user")
        self.browser.see("exists")
        self.browser.fill("Name", MARKUP)
        self.assertNotIn("first secret", self.browser.command())
        self.browser.submit("Create user")
        eventually(lambda: self.assertTrue(self.accepts(MARKUP, "first secret")))

        self.browser.fill("Search users", "ONERROR")
        self.browser.see_column("Users", "Name", [MARKUP])
        self.browser.click("Set password", row=MARKUP)
        self.browser.click("Generate")
        second = self.browser.field("New password").get_property("value")
        self.browser.check("Keep the current password valid")
        self.browser.submit("Set password")
        eventually(lambda: self.assertTrue(self.accepts(MARKUP, second)))
        self.assertTrue(self.accepts(MARKUP, "first secret"))
        self.browser.click("Retire old password", row=MARKUP)
        self.submit("Retire password")
        eventually(lambda: self.assertFalse(self.accepts(MARKUP, "first secret")))

        self.browser.click("Delete", row=MARKUP)
        self.browser.see("delegation tokens of this user end")
        self.assertFalse(self.browser.button("Delete user").is_enabled())
        self.browser.find("dialog input").send_keys(MARKUP)
        self.submit("Delete user")
        self.browser.see("No user matches")
        eventually(lambda: self.assertFalse(self.accepts(MARKUP, second)))

    def test_roles(self) -> None:
        def members() -> list[list[str]]:
            roles = self.api("Roles/ListRoles")["roles"]
            return [role["members"] for role in roles if role["name"] == f"roles/{name}"]

        name = f"-{MARKUP}"
        self.log_in(fragment="security/roles")
        self.browser.click("Create role")
        self.browser.fill("Name", name)
        self.browser.fill("Members", "alice, group:ops\n\nCN=bob,O=shop")
        self.submit("Create role")
        self.assertEqual(members(), [["Group:ops", "User:CN=bob,O=shop", "User:alice"]])
        self.browser.click("Edit members", row=name)
        self.browser.fill("Members", "Group:ops\ncarol")
        self.submit("Save")
        self.assertEqual(members(), [["Group:ops", "User:carol"]])

        self.cluster.run("weir", "acl", "allow", f"Role:{name}", "read", "topic:sec-roles")
        self.browser.click("Delete", row=name)
        self.browser.row("ACLs to delete", {"Resource": "topic:sec-roles"})
        self.submit("Delete role")
        self.assertEqual((members(), self.acls_of(f"Role:{name}")), ([], []))

    def test_acls(self) -> None:
        principal = f"User:{MARKUP}"
        self.log_in(fragment="security/acls")
        self.browser.click("Add ACL")
        self.browser.fill("Principal", MARKUP)
        self.browser.check("read")
        self.browser.check("write")
        self.browser.fill("Resource name", "sec-*-x")
        self.browser.fill("Client address", "shop.example")
        self.browser.see("A star is a wildcard only at the end.", "Host names never match.")
        self.browser.fill("Resource name", " sec-acl-* ")
        self.browser.fill("Client address", "10.0.0.0/8")
        self.submit("Add 2 ACLs")
        read, write = [
            ("PERMISSION_ALLOW", operation, "PATTERN_TYPE_PREFIXED", "sec-acl-", "10.0.0.0/8")
            for operation in ("OPERATION_READ", "OPERATION_WRITE")
        ]
        self.assertEqual(self.acls_of(principal), [read, write])

        self.browser.fill("Filter by principal", MARKUP)
        self.browser.fill("Filter by resource name", "other")
        self.browser.see("No ACL matches")
        self.browser.fill("Filter by resource name", "sec-acl-orders")
        self.browser.see_column("ACLs", "Operation", ["read", "write"])
        self.browser.click("Delete", row="write")
        self.browser.see_column("ACLs to delete", "Operation", ["write"])
        self.submit("Delete ACL")
        self.assertEqual(self.acls_of(principal), [read])

    def test_the_acls_of_a_user_include_those_of_her_roles(self) -> None:
        self.cluster.create_user("sec-ida")
        self.cluster.sh(
            "weir role create sec-staff sec-ida && weir role create sec-others"
            " && weir acl allow sec-ida write topic:sec-own"
            " && weir acl allow Role:sec-staff read topic:sec-shared"
            " && weir acl allow Role:sec-others read topic:sec-foreign"
        )
        self.log_in(fragment="security/users?q=sec-ida")
        self.browser.click("Show ACLs", row="sec-ida")
        self.browser.see_column("ACLs", "Principal", ["User:sec-ida", "Role:sec-staff"])
        own = self.cluster.sh("weir acl list sec-ida 2>&1")
        self.assertIn("add --inherited", own)
        self.assertNotIn("sec-shared", own)
        self.assertIn("sec-shared", self.cluster.sh("weir acl list sec-ida --inherited"))

    def test_the_audit_log_finds_any_name_and_tells_a_cancelled_promotion(self) -> None:
        name = "Zoë O'Müller"
        self.cluster.create_user(name)
        source = shared_cluster(secure=False)
        self.cluster.sh(f"weir mirror create sec-dr --source {source.kafka} --topic sec-none")
        self.addCleanup(self.api, "Mirrors/DeleteMirror", {"name": "mirrors/sec-dr"})
        self.cluster.sh("weir mirror promote sec-dr --cancel")
        self.await_logged("cancel: true")
        self.log_in(fragment="security/audit?event=change")
        self.browser.row("Audit log", {"Action": "Promotion cancelled", "Outcome": "allowed"})
        self.browser.fill("Search the audit log", name)
        self.browser.see_column("Audit log", "Action", ["CreateUser"])
        self.assertIn(f"users/{name}", self.browser.rows("Audit log")[0]["Summary"])

    def test_explain_for_another_user(self) -> None:
        self.log_in(fragment="security/explain")
        self.browser.fill("User", "sec-frank")
        self.browser.select("Resource type", "Consumer group")
        self.browser.fill("Resource name", MARKUP)
        self.browser.click("Explain")
        self.browser.see("Denied because no ACL allows User:sec-frank READ")
        self.browser.click("Add this ACL")
        self.submit("Add ACL")
        self.browser.row("Deciding ACL", {"Permission": "allow", "Resource": f"group:{MARKUP}"})
        command = self.browser.find(".command code").get_property("textContent")
        self.assertIn("allowed", self.cluster.sh(command).lower())

    def test_quotas(self) -> None:
        def limits() -> dict[str, Any]:
            quotas = self.api("Quotas/ListQuotas")["quotas"]
            own = [q for q in quotas if q["entity"].get("client_id", {}).get("name") == MARKUP]
            return {each["key"]: each["value"] for quota in own for each in quota["values"]}

        entity = f"user:*,client:{MARKUP}"
        self.log_in(fragment="security/quotas")
        self.browser.click("Set quota")
        self.browser.fill("User", "*")
        self.browser.fill("Client id", MARKUP)
        self.browser.fill("Produce", "fast")
        self.browser.see("Enter an amount above 0.")
        self.browser.fill("Produce", "1.5 MiB/s")
        self.browser.fill("Request time", "50 %")
        self.submit("Save")
        self.assertEqual(limits(), {"producer_byte_rate": 1572864, "request_percentage": 50})
        self.browser.row("Quotas", {"Applies to": entity, "Produce": "1536 KiB/s"})
        self.browser.click("Edit", row=entity)
        self.browser.fill("Request time", "")
        self.browser.fill("Consume", "1234567 B")
        self.submit("Save")
        self.assertEqual(limits(), {"producer_byte_rate": 1572864, "consumer_byte_rate": 1234567})
        self.browser.row("Quotas", {"Applies to": entity, "Consume": "1234567 B/s"})
        self.browser.click("Delete", row=entity)
        self.submit("Delete quotas")
        self.assertEqual(limits(), {})

    def test_audit_log(self) -> None:
        stray = base64.b64encode(b'\xff{"principal":{"a":1},"time":"\\u12').decode()
        self.api("Records/ProduceRecord", {"name": "topics/weir-audit", "value": stray})
        self.assertFalse(self.accepts(f"sec-zoë {MARKUP}", "a guess"))
        self.create_topic("sec-audited")
        self.await_logged("sec-zo")
        self.await_logged("sec-audited")

        self.log_in(fragment="security/audit")
        self.browser.row("Audit log", {"Action": "Not an audit event"})
        self.browser.fill("Search the audit log", f"ZOë {MARKUP}")
        self.browser.see_column("Audit log", "Outcome", ["failed"])
        self.browser.click("Details")
        self.browser.see_stat("resource", f"sec-zoë {MARKUP}")
        self.browser.see_stat("listener", "console")
        self.browser.click("Close")
        self.browser.select("All outcomes", "Allowed")
        self.browser.see("No event matches")
        self.browser.go("security/audit?q=sec-audited&user=admin&event=change")
        self.browser.see_column("Audit log", "Action", ["CreateTopic"])
        self.browser.see_column("Audit log", "Summary", ["sec-audited"])

        self.browser.resize(*PHONE)
        for tab in ("users", "roles", "acls", "explain?resource=orders", "quotas", "audit"):
            self.browser.go(f"security/{tab}")
            self.browser.settle()
            self.assertEqual(self.browser.overflow(), 0, tab)


class DeniedUser(SecureConsoleCase):
    def test_sees_its_own_and_learns_why_not_the_rest(self) -> None:
        self.create_topic("sec-mine")
        self.create_topic("sec-theirs")
        self.cluster.create_user("sec-grace")
        self.create_group("sec-mine-readers", "sec-mine")
        self.create_group("sec-theirs-readers", "sec-theirs")
        self.cluster.sh(
            "echo hello-grace | weir produce sec-mine"
            " && weir acl allow sec-grace read 'topic:sec-mine*' 'group:sec-mine*'"
        )
        eventually(
            lambda: self.api("Topics/GetTopic", {"name": "topics/sec-mine"}, user="sec-grace")
        )

        self.log_in("sec-grace")
        self.browser.see_stat("Topics", "≥ 1")
        self.browser.click("Topics")
        self.browser.until(lambda: len(self.browser.rows("Topics")) == 1, "one topic")
        self.browser.click("sec-mine")
        self.browser.see("hello-grace")
        self.browser.go("groups")
        self.browser.see("sec-mine-readers")
        self.assertNotIn("sec-their", self.browser.text())
        for page in ("nodes", "quorum", "security/users", "security/audit", "topics/sec-theirs"):
            self.browser.go("security/explain")
            self.browser.see_no("You do not have access to this")
            self.browser.go(page)
            self.browser.see("You do not have access to this")

        self.browser.click("Why was this denied?")
        self.browser.see(
            "Denied because no ACL allows User:sec-grace DESCRIBE",
            "weir acl allow User:sec-grace describe topic:sec-theirs",
        )
        self.browser.fill("User", "admin")
        self.browser.click("Explain")
        self.browser.see("User:sec-grace is not allowed to DESCRIBE the cluster")

        self.browser.go("security/users")
        self.browser.click("Create user")
        self.browser.fill("Name", "sec-accomplice")
        self.browser.click("Generate")
        self.browser.click("Create user")
        self.browser.see("User:sec-grace is not allowed to ALTER the cluster")
        self.assertNotIn("sec-accomplice", str(self.api("Users/ListUsers")))


class SecurityOff(ConsoleCase):
    def test_says_how_to_turn_it_on(self) -> None:
        self.open("security/acls")
        self.browser.see("ACLs need authorization", "--authorization=enforce")
        self.assertNotIn("Log in", self.browser.text())
        self.browser.click("Audit log")
        self.browser.see("--audit_topic=weir-audit")
