# SPDX-License-Identifier: Apache-2.0
"""Logging in and out over TLS, by password and by OpenID Connect."""

import contextlib

from tests.console.case import ConsoleCase, SecureConsoleCase, shared_browser
from tests.console.cluster import DevCluster
from tests.console.identity_provider import CLIENT_ID, CLIENT_SECRET, IdentityProvider
from tests.stage.stage import eventually


class PasswordLogin(SecureConsoleCase):
    def test_log_in_and_out(self) -> None:
        self.open("security/acls?principal=bob")
        for user in ("nobody", "admin"):
            self.browser.fill("User name", user)
            self.browser.fill("Password", "a guess")
            self.browser.click("Log in")
            self.browser.see("The user name or password is wrong.")
        self.browser.log_in(" admin ", self.cluster.passwords["admin"])
        self.assertEqual(self.browser.fragment(), "security/acls?principal=bob")
        (cookie,) = self.browser.driver.get_cookies()
        flags = (cookie["httpOnly"], cookie["secure"], cookie["sameSite"])
        self.assertEqual(flags, (True, True, "Strict"))

        # Another node on the same host has its own session, and leaves this one alone.
        self.open(node=2)
        self.browser.log_in("admin", self.cluster.passwords["admin"])
        self.open()
        self.browser.button("Log out")
        self.browser.script("window.fetch = () => Promise.reject(new TypeError())")
        self.browser.click("Log out")
        self.assertIn("still logged in", self.browser.find(".toast.failure[role=alert]").text)
        self.open()
        self.browser.click("Log out")
        self.browser.see("Log in to Weir")
        self.browser.driver.add_cookie(cookie)
        self.open()
        self.browser.see("Log in to Weir")

    def test_an_open_page_asks_for_a_login_when_the_password_changes(self) -> None:
        self.cluster.create_user("login-erin")
        self.addCleanup(self.api, "Users/DeleteUser", {"name": "users/login-erin"})
        eventually(lambda: self.api("Topics/ListTopics", user="login-erin"))
        self.log_in("login-erin", "groups")
        self.api("Users/SetPassword", {"name": "users/login-erin", "password": "pässword: 2"})
        self.browser.go("topics")
        self.browser.see("Log in to Weir")
        self.browser.log_in("login-erin", "pässword: 2")
        self.assertEqual(self.browser.fragment(), "topics")


class SignOnCluster(DevCluster):
    """One controller, and one node that trusts the tests' identity provider."""

    def _start(self) -> None:
        certificates = self.folder / ".weir/certs"
        self.provider = IdentityProvider(self, certificates / "node-1")
        (self.folder / "client.secret").write_text(f"{CLIENT_SECRET}\n")
        flags = [
            f"--oauth_issuer={self.provider.issuer}",
            f"--oauth_jwks_url={self.provider.issuer}/keys",
            f"--oauth_jwks_ca={certificates}/ca.crt",
            "--oauth_audience=weir",
            "--oauth_principal_claim=name",
            f"--console_oidc_client_id={CLIENT_ID}",
            f"--console_oidc_client_secret_file={self.folder}/client.secret",
        ]
        self.sh(
            f"weir dev start --secure --controllers 1 --nodes 1 --bin {self.programs_with(flags)}"
            f" --console-port {self.free_ports()}"
        )
        self.processes = {each["name"]: each for each in self.weir("dev", "status")}


class SingleSignOn(ConsoleCase):
    cluster: SignOnCluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(SignOnCluster(secure=True))
        cls.browser = shared_browser()

    def choose_at_provider(self, link: str) -> None:
        self.browser.click("Continue with single sign-on")
        self.browser.see("Identity provider")
        self.browser.click(link)

    def status_with_kafka_token(self, user: str) -> int:
        headers = {"Authorization": f"Bearer {self.cluster.provider.token(user)}"}
        with contextlib.closing(self.cluster.connect(self.cluster.url())) as connection:
            connection.request("GET", "/api/weir.admin.v1.Acls/ListAcls", headers=headers)
            return connection.getresponse().status

    def test_has_the_rights_of_the_persons_kafka_token(self) -> None:
        self.cluster.sh("weir acl allow Group:ops describe cluster")
        eventually(lambda: self.assertEqual(self.status_with_kafka_token("carol"), 200))
        self.assertEqual(self.status_with_kafka_token("dave"), 403)

        self.open("security/acls?principal=Group%3Aops")
        self.choose_at_provider("carol")
        self.browser.row("ACLs", {"Principal": "Group:ops", "Resource": "cluster"})
        self.assertEqual(self.browser.fragment(), "security/acls?principal=Group%3Aops")
        self.browser.click("Log out")
        self.choose_at_provider("dave")
        self.browser.see("User:dave is not allowed to DESCRIBE the cluster")

    def test_failures_are_shown_on_the_login_page(self) -> None:
        self.open("topics")
        self.choose_at_provider("Cancel")
        self.browser.see("Your identity provider did not let you in.")
        self.cluster.provider.wrong_claims["nonce"] = "of another login"
        self.addCleanup(self.cluster.provider.wrong_claims.clear)
        self.choose_at_provider("carol")
        self.browser.see("The node did not accept the token")

        self.cluster.provider.wrong_claims.clear()
        self.choose_at_provider("carol")
        self.browser.button("Log out")
        self.assertEqual(self.browser.driver.current_url, f"{self.cluster.page_url()}#/topics")
