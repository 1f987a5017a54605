# SPDX-License-Identifier: Apache-2.0
"""The real `weir` with credentials: alone, and against `weir dev start --secure`."""

import json
import socket
from pathlib import Path

import yaml

from tests.cli.case import Case
from tests.cli.person import CTRL_C, Person
from tests.stage.stage import Stage, eventually

# No command may wait for this: the test would give up first.
AT_ONCE = "--timeout 3000"
START = "weir dev start --secure --controllers 1"


def mode(path: Path) -> int:
    return path.stat().st_mode & 0o777


class CredentialsAlone(Case):
    def setUp(self) -> None:
        self.stage = self.enterContext(Stage())
        self.sh(r"printf 'hidden\r\n' > password; : > empty; printf 'a\nhidden\n' > lines")

    def test_mistakes_say_what_is_right_and_repeat_no_secret(self) -> None:
        port = self.stage.free_ports()
        for line, words in {
            "topic list --user alice --password hidden": "use --password-file",
            "topic list --user alice:hidden": "the name alone",
            "topic list --user alice": "no terminal to prompt",
            "topic list --user ''": "the value is empty",
            "topic list --user alice --password-file missing": "cannot read missing",
            "topic list --user alice --password-file empty": "it is empty",
            "topic list --user alice --password-file lines": "several lines",
            "topic list --user alice --token-file password": "not both",
            "topic list --password-file password": "no --user",
            "topic list --tls-cert password": "--tls-key",
            "topic list --tls-ca password": "password",
            "user create alice": "--new-password-file",
            "user create alice --new-password=hidden": "use --new-password-file",
            "acl allow alice raed topic:a": "READ",
            "acl allow alice read orders": "write topic:NAME",
            "acl allow topic:a read group:g": "is not a principal",
            "acl allow alice write group:g": "not an operation on a group",
            "acl allow alice read 'topic:*-eu'": "only at the end",
            "acl deny alice read topic:a --host 10.0.0.0/33": "is not an IP address",
            "acl delete ''": "the value is empty",
            "acl explain alice read 'topic:a*'": "name one resource",
            "acl --add --allow-principal User:alice": "weir acl allow",
            "acls": "here use weir acl",
            "quota set alice producer_byte_rate=1MB": "user:NAME",
            "quota set user:alice producer_byte_rate=fast": "write 500KB",
            "quota set user:alice bytes=1": "producer_byte_rate",
            "dev start --tls": "give --secure",
        }.items():
            said = self.sh(f"set +e; weir -b 127.0.0.1:{port} {line} 2>&1; [ $? = 2 ]")
            self.assertIn(words, said, line)
            self.assertNotIn("hidden", said, line)

    def test_a_profile_keeps_absolute_paths_and_no_password(self) -> None:
        create = "weir profile create p -b a:1 --user alice --password-file password"
        self.sh(f"WEIR_CLI_PASSWORD=hidden {create}; weir profile set p --tls")
        self.assertNotIn("hidden", self.sh("cat .config/weir/profiles.yaml"))
        current = self.value("cd bin; weir profile current")
        self.assertEqual(current["password_file"], f"{self.stage.folder}/password")
        self.assertEqual((current["user"], current["tls"]), ("alice", True))
        self.sh("weir profile set p --user bob")
        self.assertNotIn("password_file", self.value("weir profile current"))
        self.refused("weir profile set p", 2, "what to change")

    def test_a_login_is_not_sent_to_the_cluster_of_another_source(self) -> None:
        def user(line: str) -> object:
            return self.value(f"{line} profile current").get("user")

        self.sh("weir profile create p -b a:1 --user alice --password-file password")
        bob = "WEIR_CLI_USER=bob WEIR_CLI_PASSWORD=hidden"
        for line, expected in {
            "weir": "alice",
            "weir -b b:1": None,
            "weir -b b:1 --profile p": None,
            "WEIR_BOOTSTRAP=b:1 weir": None,
            f"{bob} weir --profile p": "alice",
            f"{bob} weir -b b:1": "bob",
            f"{bob} WEIR_BOOTSTRAP=b:1,c:1 weir -b c:1": "bob",
            f"{bob} WEIR_BOOTSTRAP=b:1 weir -b c:1": None,
        }.items():
            self.assertEqual(user(line), expected, line)
        self.assertNotIn("hidden", self.sh(f"{bob} weir profile current"))

    def test_warns_of_a_password_in_plaintext_beyond_loopback(self) -> None:
        # Without a password, the command ends before it connects.
        def said(options: str) -> str:
            return self.sh(f"! weir topic list --user alice {options} 2>&1")

        self.assertIn("sent unencrypted to node.invalid:1", said("-b node.invalid:1"))
        self.assertNotIn("unencrypted", said("-b node.invalid:1 --tls"))
        self.assertNotIn("unencrypted", said(f"-b 127.0.0.1:{self.stage.free_ports()}"))

    def test_certificates_are_renewed_and_the_authority_is_never_replaced(self) -> None:
        certs = self.stage.folder / "weir-certs"
        self.refused("weir cert issue user alice", 1, "weir cert init")
        self.assertIn("--tls-cert=weir-certs/admin.crt", self.sh("weir cert init --cluster a 2>&1"))
        authority = (certs / "ca.key").read_text()
        issue = "weir cert issue node 3 --host '*.example.com' --host 10.0.0.3"
        self.assertIn("--tls_key=weir-certs/node-3.key", self.sh(f"{issue} 2>&1"))
        first = self.value("weir cert show weir-certs/node-3.crt")[0]
        self.sh("weir cert issue node 3 --days 36500")
        renewed = self.value("weir cert show weir-certs/node-3.crt")[0]
        self.assertEqual(renewed["uris"], ["weir://a/node/3"])
        self.assertEqual(renewed["hosts"], ["*.example.com", "10.0.0.3"])
        self.assertNotEqual(renewed["fingerprint"], first["fingerprint"])
        self.assertEqual(
            [renewed["expires"]], self.column(f"weir cert show {certs}/ca.crt", "expires")
        )
        self.refused("weir cert init", 1, "never replaced")
        self.refused("weir cert show weir-certs/ca.key", 1, "ca.key")
        for line, words in {
            "user ca": "cannot name a user's files",
            "user node-3": "cannot name a user's files",
            "user ../alice": "cannot name a user's files",
            "user alice --host a": "not for users",
            "node 4": "give --host",
            "node four --host a": "is not an id",
            "node 3 --host a:9092": "without a port",
        }.items():
            self.refused(f"weir cert issue {line}", 2, words)
        self.assertEqual((certs / "ca.key").read_text(), authority)
        keys = {path.name: mode(path) for path in certs.iterdir() if path.suffix != ".crt"}
        self.assertEqual(keys, dict.fromkeys(["ca.key", "admin.key", "node-3.key"], 0o600))

    def test_a_plaintext_dev_cluster_is_not_taken_for_a_secure_one(self) -> None:
        self.sh("weir dev start --controllers 1 --nodes 1; weir cert init")
        self.refused("weir dev start --secure", 2, "weir dev start --secure --force")
        self.refused(f"weir topic list --tls-ca weir-certs/ca.crt {AT_ONCE}", 1, "A plaintext port")
        self.refused("weir acl list", 1, "--authorization=")

    def test_a_secure_dev_cluster_stays_secure_when_it_moves_and_restarts(self) -> None:
        # The pipe ends only if the node does not inherit descriptor 9.
        self.sh(f"{START} --nodes 1; weir topic create kept; weir dev restart busiest-node 9>&1")
        former = self.column("weir dev status", "endpoint")
        # An earlier release gave a secure cluster no audit topic.
        older = "jq 'del(.processes[].command[] | select(test(\"^--audit_topic\")))'"
        self.sh(f"weir dev stop; {older} .weir/dev.json > old; mv old .weir/dev.json")
        self.sh("mkdir moved; mv .weir moved")
        self.enterContext(socket.create_server(("127.0.0.1", int(former[0].split(":")[1]))))
        self.sh("cd moved; weir dev start")
        self.assertEqual(self.sh("grep -c audit_topic=weir-audit moved/.weir/dev.json"), "2\n")
        self.assertIn("kept", self.sh("cd moved; kcat -F .weir/kcat.conf -L"))
        node = self.column("cd moved; weir dev status", "endpoint")[1]
        self.refused(f"weir topic list -b {node} {AT_ONCE}", 1, "TLS")
        recover = "weir quorum recover copy --dry-run"
        self.sh("cd moved; weir dev kill controller-1; cp -r .weir/controller-1 ../copy")
        self.refused(f"{recover} --tls-ca moved/.weir/certs/ca.crt", 1, "cannot be asked")
        dev = "weir quorum recover moved/.weir/controller-1 --dry-run"
        eventually(lambda: self.assertIn("Node 1 knows", self.sh(dev)))


class WithSecureCluster(Case):
    started: str
    node: str
    controller: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.stage = cls.enterClassContext(Stage())
        cls.started = cls.stage.run("sh", "-c", f"{START} --nodes 2 2>&1")
        cls.controller, cls.node, _ = (each["endpoint"] for each in cls.stage.weir("dev", "status"))

    def user(self, name: str) -> str:
        """Creates it, and returns the options to log in with."""
        password = self.column(f"weir user create {name} --generate", "password")[0]
        (self.stage.folder / name).write_text(password + "\r\n")
        return f"--user {name} --password-file {name} {AT_ONCE}"

    def test_start_writes_settings_and_prints_no_secret(self) -> None:
        folder = self.stage.folder / ".weir"
        password = (folder / "admin.password").read_text().strip()
        self.assertNotIn(password, self.started)
        for name in ("admin.password", "kcat.conf", "client.properties"):
            self.assertIn(f".weir/{name}", self.started)
            self.assertIn(password, (folder / name).read_text())
            self.assertEqual(mode(folder / name), 0o600)
        self.assertIn("2 brokers", self.sh("kcat -F .weir/kcat.conf -L"))
        self.sh("weir cluster health; weir cluster listeners; weir quorum status")

    def test_every_reader_takes_files_as_editors_and_shells_save_them(self) -> None:
        folder, ca, password = self.stage.folder, ".weir/certs/ca.crt", ".weir/admin.password"
        login = f"weir topic list -b {self.node} {AT_ONCE} --user admin"
        profiles = "mkdir -p own/weir; cp saved own/weir/profiles.yaml; XDG_CONFIG_HOME=$PWD/own"
        matches = """--value '{"a": "é"}' --format json | jq -c '.[0].rules'"""
        pattern = '{"value":\n{"a": ["é"]}}\n'
        self.sh("weir topic create saved")
        readers = [
            ((folder / password).read_text(), f"{login} --tls-ca {ca} --password-file saved", ""),
            ((folder / ca).read_text(), f"{login} --tls-ca saved --password-file {password}", ""),
            ("kind: topic\nname: planned\n", "weir apply --dry-run -f - < saved", "planned"),
            ("# é\ndta=x\n", "! weir check --config saved", "line 2: 'dta'"),
            ("# é\ndta=x\n", "! weir-storage --config=saved", "line 2: 'dta'"),
            ("a=é\nb=C:\\users\n", "! weir mirror check --source-config saved", "line 2 has"),
            ("profiles:\n  a:\n    bootstrap: a:1\n", f"{profiles} weir profile list", "a:1"),
            ('{"type":\n"int"}\n', "weir schema check s saved --type avro", "has no versions"),
            (pattern, f"weir route test --rule saved=@saved {matches}", "[1]"),
            (
                f'[{{"target": "saved", "pattern": {pattern}}}]',
                f"weir route test --rules-file saved {matches}",
                "[1]",
            ),
            (
                "é\n😀\n",
                (
                    "t=saved-$$; weir topic create $t -p 1; cat saved | weir produce $t;"
                    r"weir verify $t saved; weir consume $t | cmp - <(printf 'é\n😀\n')"
                ),
                "",
            ),
        ]
        for text, line, words in readers:
            windows = "\ufeff" + text.replace("\n", "\r\n")
            marked = [windows.encode(each) for each in ("utf-8", "utf-16-le", "utf-16-be")]
            for content in (text.encode(), *marked):
                with self.subTest(line, start=content[:3]):
                    (folder / "saved").write_bytes(content)
                    self.assertIn(words, self.sh(f"exec 2>&1; {line}"))
        self.refused(r"printf '#\n# \xe9' | weir apply -f -", 2, "line 2 is not text in UTF-8")

    def test_the_console_needs_tls_and_a_login(self) -> None:
        url = self.column("weir dev status", "console")[1]
        self.assertTrue(url.startswith("https://127.0.0.1:"), url)
        self.assertIn(f"Open {url} and log in as admin", self.started)
        self.assertIn("must trust the certificate authority in .weir/certs/ca.crt", self.started)
        topics = f"curl -sS --cacert .weir/certs/ca.crt {url}api/weir.admin.v1.Topics/ListTopics"
        self.assertEqual(json.loads(self.sh(topics))["code"], "unauthenticated")
        self.assertIn("weir-audit", self.sh(f'{topics} -f -u "admin:$(cat .weir/admin.password)"'))

    def test_the_audit_log_also_goes_to_a_topic(self) -> None:
        self.sh("weir topic create audited")
        eventually(lambda: self.assertIn("audited", self.sh("weir consume weir-audit")))

    def test_a_caller_without_the_right_credentials_is_told_at_once(self) -> None:
        self.sh("weir cert init --dir other; echo wrong > wrong")
        ours = "--tls-ca .weir/certs/ca.crt"
        foreign = f"{ours} --tls-cert other/admin.crt --tls-key other/admin.key"
        for command in ("topic list", "consume t", "produce t < /dev/null"):
            for options, words in {
                "": "--tls-ca",
                "--tls-ca other/ca.crt": "--tls-ca",
                foreign: "--tls-cert",
                ours: "Log in with --user",
                f"{ours} --user admin --password-file wrong": "Log in with --user",
                f"{ours} --token-file wrong": "Log in with --user",
            }.items():
                self.refused(f"weir -b {self.node} {options} {AT_ONCE} {command}", 1, words)
        init = f"weir cluster init --controllers {self.controller} {AT_ONCE}"
        self.refused(init, 1, "--tls-ca")
        self.refused(f"{init} {ours}", 1, "A controller also needs")
        self.sh(f"{init} {ours} --tls-cert .weir/certs/admin.crt --tls-key .weir/certs/admin.key")

    def test_commands_need_no_right_on_the_cluster(self) -> None:
        alice = self.user("alice")
        self.refused(f"weir topic create a-1 {alice}", 1, "weir acl explain alice create topic:a-1")
        self.sh("weir acl allow alice create,describe 'topic:a-*'")
        self.sh(f"weir topic create a-1 {alice}; weir topic describe a-1 {alice}")
        produce, consume = f"echo hello | weir produce a-1 {alice}", f"weir consume a-1 {alice}"
        self.refused(produce, 1, "not authorized to write to topic a-1")
        self.refused(produce, 1, "weir acl explain alice write topic:a-1")
        self.sh("echo first | weir produce a-1")
        self.refused(consume, 1, "weir acl explain alice read topic:a-1")
        self.sh("weir acl allow alice read,write,delete 'topic:a-*'")
        self.assertEqual(self.sh(f"{produce}; {consume}"), "first\nhello\n")
        self.refused(f"weir consume a-2 {alice}", 1, "did you mean a-1?")
        self.refused(f"weir consume b {alice}", 1, "weir acl explain alice read topic:b")
        self.sh(f"weir topic delete a-1 --dry-run {alice}")
        self.refused(f"weir user list {alice}", 1, "weir acl explain alice describe cluster")

    def test_a_denial_names_the_user_of_a_certificate(self) -> None:
        self.sh("weir cert issue user robot --dir .weir/certs")
        robot = "--tls-cert .weir/certs/robot.crt --tls-key .weir/certs/robot.key"
        self.refused(f"weir consume b {robot}", 1, "weir acl explain robot read topic:b")

    def test_acls_are_listed_explained_and_deleted(self) -> None:
        def allowed(topic: str) -> object:
            return self.value(f"weir acl explain bob read topic:{topic}")["allowed"]

        self.sh("weir role create readers; weir acl allow Role:readers read 'topic:r-*'")
        self.sh("weir acl deny bob read topic:r-2; weir role add readers bob --dry-run")
        self.assertIs(allowed("r-1"), False)
        self.sh("weir role add readers bob Group:staff")
        self.assertEqual((allowed("r-1"), allowed("r-2")), (True, False))
        self.assertIn(
            "deny User:bob read topic:r-2", self.sh("weir acl explain bob read topic:r-2")
        )
        self.assertEqual(len(self.value("weir acl list --applies-to topic:r-2")), 2)
        listed = yaml.safe_load(self.sh("weir acl list Role:readers --format yaml"))
        self.assertEqual([each["resource"] for each in listed], ["topic:r-*"])
        self.refused("weir acl delete", 2, "give --yes")
        self.refused("weir acl delete --permission allow", 2, "give --yes")
        Person(self.stage, "weir acl delete").sees("[y/N]").types("n\n").ends(1)
        self.refused("weir acl delete bob read topic:r-1", 1, "no ACL matches")
        self.sh("weir acl delete bob --dry-run")
        self.assertIs(allowed("r-2"), False)
        self.sh("weir acl delete bob read topic:r-2")
        self.assertIs(allowed("r-2"), True)
        self.sh("weir role remove readers bob; weir role create readers --if-not-exists")
        self.assertEqual(self.column("weir role list", "members"), [["Group:staff"]])
        self.sh("weir role delete readers")
        self.assertEqual(self.value("weir acl list Role:readers"), [])

    def test_a_misspelt_principal_gets_a_note(self) -> None:
        def said(principal: str) -> str:
            return self.sh(f"weir acl deny {principal} read topic:n --dry-run 2>&1")

        self.assertIn("there is no role nope", said("Role:nope"))
        self.assertIn("did you mean admin?", said("admn"))
        self.assertNotIn("note", said("admin") + said("CN=elsewhere") + said("'*'"))
        self.refused("weir user create a:b --generate", 2, "not part of the name")

    def test_a_name_that_looks_like_a_mistake_is_stored_only_if_it_is_meant(self) -> None:
        self.sh("weir role create odd")
        for line, words in {
            "acl deny odd read 'topic:orders, payroll'": "looks like a list",
            "acl deny 'dave, alice' read topic:odd": "looks like a list",
            "acl deny 'CN=odd, O=shop' read topic:odd": "matches no certificate",
            "quota set user:user:eve producer_byte_rate=1MB": "has a type",
            "user create user:odd --generate --dry-run": "not part of the name",
            "user create ' odd' --generate --dry-run": "with a space",
            "role create odder alice,bob --dry-run": "looks like a list",
            "role add odd 'Group:Sales, EMEA'": "looks like a list",
        }.items():
            self.assertIn(words, self.sh(f"! weir {line} 2>&1"), line)
            self.sh(f"weir {line} --allow-unusual-names")
        self.sh("""
            weir acl deny 'dave, alice' read topic:odd
            weir export acl quota role | weir apply -f - --check
            weir acl delete odd read 'topic:orders, payroll'
            weir acl delete --resource topic:odd
            weir quota delete user:user:eve
            weir role remove odd 'Group:Sales, EMEA'
            weir role delete odd
            """)

    def test_a_password_is_rotated(self) -> None:
        old = self.user("rotating")
        new = "WEIR_CLI_PASSWORD=' n:w ' weir topic list --user rotating"
        self.refused("weir user create rotating --generate", 1, "DUPLICATE_RESOURCE")
        again = self.value("weir user create rotating --generate --if-not-exists")
        self.assertEqual(again, [{"user": "rotating", "status": "EXISTS"}])
        self.sh(
            "echo ' n:w ' | weir user set-password rotating --keep-previous --new-password-file -"
        )
        self.sh(f"weir topic list {old}; {new}; weir user retire-password rotating")
        self.refused(f"weir topic list {old}", 1, "Log in with")
        self.sh(f"{new}; weir user delete rotating")
        self.refused(new, 1, "Log in with")
        self.assertNotIn("rotating", self.column("weir user list", "user"))

    def test_prompts_do_not_echo(self) -> None:
        create = "weir user create typed"
        differing = Person(self.stage, create).sees("New password").types("one\n")
        self.assertIn("differ", differing.sees("Repeat").types("two\n").ends(2))
        person = Person(self.stage, create).sees("New password").types("hidden\n")
        self.assertNotIn("hidden", person.sees("Repeat").types("hidden\n").ends())
        login = "weir topic list --user typed"
        screen = Person(self.stage, login).sees("Password for typed").types("hidden\n").ends()
        self.assertNotIn("hidden", screen)
        Person(self.stage, login).sees("Password for typed").types(CTRL_C).ends(-2)

    def test_quotas_are_set_listed_and_deleted(self) -> None:
        self.sh(
            "weir quota set user:q,client:app producer_byte_rate=10MiB/s request_percentage=50%"
        )
        self.sh("weir quota set 'ip:*' connection_creation_rate=1 --dry-run")
        self.assertIn("10MiB/s", self.sh("weir quota list"))
        self.assertEqual(self.column("weir quota list", "value"), [10 << 20, 50])
        self.sh("weir quota delete user:q,client:app request_percentage")
        self.assertEqual(self.column("weir quota list", "key"), ["producer_byte_rate"])
        self.refused("weir quota delete user:q", 1, "no such quota")
        self.sh("weir quota delete user:q,client:app")
        self.assertEqual(self.value("weir quota list"), [])

    def test_a_password_is_not_sent_to_a_controller(self) -> None:
        def states(options: str) -> list[str]:
            return [each["state"] for each in self.value(f"weir version {options}")["processes"]]

        admin = "--user admin --password-file .weir/admin.password"
        self.assertEqual(states(""), ["running"] * 3)
        self.assertEqual(states(admin), ["unknown", "running", "running"])
        self.refused(f"weir log level {admin}", 1, "a controller takes no password")
        self.sh(f"weir log level info --node 1 {admin}")

    def test_the_bundle_holds_no_secret(self) -> None:
        self.user("bundled")
        folder = self.stage.folder
        secrets = ["bundled", ".weir/admin.password", ".weir/delegation-token.secret"]
        files = self.bundle("--timeout 60 --log .weir/logs/controller-1.audit.jsonl")
        self.assertEqual(json.loads(files["summary.json"])["missing"], [])
        self.assertIn('"enforce"', files["processes/controller-1/process.json"])
        for name, text in files.items():
            for secret in [
                "PRIVATE KEY",
                *((folder / each).read_text().strip() for each in secrets),
            ]:
                self.assertNotIn(secret, text, name)
        self.refused("weir debug bundle --log .weir/certs/ca.key", 2, "private key")
