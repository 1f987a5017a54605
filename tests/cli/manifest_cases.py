# SPDX-License-Identifier: Apache-2.0
"""`weir export` and `weir apply` against `weir dev`, with and without security."""

import textwrap

import yaml

from tests.cli.case import Case
from tests.cli.person import Person
from tests.stage.stage import Stage, eventually

START = "weir dev start --controllers 1 --nodes 1"


class ManifestCase(Case):
    def write(self, name, text, encoding="utf-8"):
        path = self.stage.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(textwrap.dedent(text).lstrip("\n").encode(encoding))

    def exported(self, selectors=""):
        return list(yaml.safe_load_all(self.sh(f"weir export {selectors}")))

    def changes(self, line, code=0):
        changes = self.value(line, code)["changes"]
        return [(each["action"], each["name"], each["status"]) for each in changes]


class Manifests(ManifestCase):
    @classmethod
    def setUpClass(cls):
        cls.stage = cls.enterClassContext(Stage())
        cls.stage.run(*START.split())

    def test_a_second_apply_changes_nothing(self):
        self.sh("weir topic create same-in; weir topic create same-out")
        pattern = """'{ "value" : {"b": [1.0], "a": ["no"]} }'"""
        self.sh(f"weir route create same --source same-in --rule same-out={pattern}")
        self.sh("weir topic configure same-in 'cleanup.policy=delete, compact' preallocate=TRUE")
        text = """
            - kind: topic
              name: same-in
              partitions: 2
              config: {retention.ms: 30d, cleanup.policy: [compact, delete], preallocate: true}
            - kind: route
              name: same
              source: same-in
              rules: [{target: same-out, pattern: {value: {a: [no], b: [1]}}}]
            """
        self.write("same/a.yml", textwrap.dedent(text).lstrip().replace("\n", "\r\n"), "utf-16")
        self.write("same/.hidden.yaml", "not: valid")
        self.refused("weir apply -f same --check", 3, "~ partitions: 1 -> 2")
        planned = self.value("weir apply -f same --dry-run")["changes"]
        self.assertEqual(
            [each["differences"] for each in planned],
            [
                [{"key": "retention.ms", "old": None, "new": "30d"}],
                [{"key": "partitions", "old": 1, "new": 2}],
            ],
        )
        self.assertEqual(self.changes("weir apply -f same"), [("update", "same-in", "OK")] * 2)
        retention = self.column("weir config get --topic same-in retention.ms", "value")
        self.assertEqual(retention, ["2592000000"])
        self.assertEqual(self.sh("weir apply -f same -f same/a.yml"), "No changes.\n")
        self.assertEqual(self.sh("weir export | weir apply -f - --check"), "No changes.\n")

    def test_one_mistake_stops_all_changes_and_has_its_line(self):
        self.sh("weir topic create wide --partitions 3")
        route = "kind: route\nname: r\nsource: wide\nrules:\n- {target: good, pattern: {}}\n"
        for text, code, words in [
            ("kind: topic\nname: b\npartition: 1", 2, "3: unknown key 'partition'; did you mean"),
            ("kind: topic\nname: wide\npartitions: 2", 1, "3: topic wide has 3 partitions"),
            ("kind: topic\nname: b\npartitions: 1\nreplicas: 5", 1, "4: topic b: "),
            ("kind: queue\nname: q\nconfig:\n  share.delivery.count.limit: 24", 1, "4: queue q: "),
            ("kind: acl\nname: a\nallow: {operations: all, resources: cluster}", 1, "2: acl User"),
            (
                "kind: route\nname: r\nsource: wid\nrules: {target: wide, pattern: {}}",
                1,
                "3: topic",
            ),
            (route + "- {target: good, pattern: {n: [1]}}", 1, "6: route r: rule 2"),
        ]:
            self.write("bad.yaml", text + "\n---\nkind: topic\nname: good\n")
            self.refused("weir apply -f bad.yaml", code, f"bad.yaml:{words}")
        self.assertNotIn("good", self.column("weir topic list", "topic"))
        self.refused("weir apply -f - < /dev/null", 2, "the input defines nothing")

    def test_a_value_may_need_a_bound_that_the_same_file_raises(self):
        self.write(
            "bound.yaml",
            """
            - {kind: cluster, config: {group.share.max.record.lock.duration.ms: 5m}}
            - {kind: queue, name: slow, config: {share.record.lock.duration.ms: 4m}}
            """,
        )
        self.sh("weir apply -f bound.yaml")
        expected = {"share.record.lock.duration.ms": "4m"}
        self.assertEqual(self.exported("queue:slow")[0]["config"], expected)
        self.assertEqual([each["name"] for each in self.exported("queue")], ["slow"])

    def test_a_failure_halfway_says_what_was_applied(self):
        text = """
            - {kind: topic, name: ping}
            - {kind: topic, name: pong}
            - {kind: route, name: ping, source: ping, rules: {target: pong, pattern: {}}}
            """
        back = "- {kind: route, name: pong, source: pong, rules: {target: ping, pattern: {}}}"
        self.write("half.yaml", text + back)
        self.sh("weir topic create half")
        apply = "weir apply -f half.yaml --prune topic:half --yes"
        statuses = [status for _, _, status in self.changes(apply, 1)]
        self.assertEqual(statuses[:2] + statuses[4:], ["OK", "OK", "PENDING"])
        self.assertCountEqual(statuses[2:4], ["OK", "FAILED"])
        self.write("half.yaml", text)
        self.sh(f"{apply} --prune route:pong")
        self.assertNotIn("half", self.column("weir topic list", "topic"))
        self.sh("weir apply -f half.yaml --check")

    def test_records_are_destroyed_only_with_consent(self):
        self.sh("weir topic create loss-a -c retention.ms=-1; weir topic create loss-b")
        self.sh("seq 3 | weir produce loss-a; seq 2 | weir produce loss-b")
        self.write("loss.yaml", "kind: topic\nname: loss-a")
        self.refused("weir apply -f loss.yaml", 0, "keeps what the file does not list: retention")
        shorter = "records of loss-a that are older than 7d: it has 3 records"
        self.refused("weir apply -f loss.yaml --prune config", 2, shorter)
        self.write("default.yaml", "kind: cluster\nconfig: {log.retention.hours: 1}")
        self.refused("weir apply -f default.yaml", 2, "records of loss-b that are older than 1h")
        self.refused("weir apply -f default.yaml --prune topic --yes", 1, "define none of it")
        self.write("empty.yaml", "")
        self.refused("weir apply -f loss.yaml -f empty.yaml --prune topic -y", 2, "empty.yaml:1: ")
        self.refused("weir apply -f loss.yaml --prune 'topic:*' -y", 2, "has an empty prefix")
        self.refused("weir apply -f loss.yaml --prune 'acl:Role:*'", 2, "has an empty prefix")
        self.refused("weir apply -f loss.yaml --prune topic --keep 'topic:*-b'", 2, "at its end")

        self.write("loss.yaml", "kind: topic\nname: loss-a\nconfig: {retention.ms: -1}")
        prune = "weir apply -f loss.yaml --prune topic:loss-*"
        question = "This deletes loss-b with 2 records. Apply 1 change?"
        Person(self.stage, prune).sees(question).types("n\n").ends(1)
        self.assertEqual(len(self.exported("'topic:loss-*'")), 2)
        Person(self.stage, prune).sees(question).types("y\n").ends()
        (left,) = self.exported("'topic:loss-*'")
        self.assertEqual((left["name"], left["config"]), ("loss-a", {"retention.ms": -1}))

    def test_a_loss_is_shown_although_the_cluster_cannot_validate_it_yet(self):
        self.sh("weir topic create late; seq 3 | weir produce late")
        self.addCleanup(self.sh, "weir topic delete late --yes")
        self.sh("weir config set max.compaction.lag.ms=7d")
        self.addCleanup(self.sh, "weir config reset max.compaction.lag.ms")
        self.write(
            "late.yaml",
            "kind: cluster\nconfig: {max.compaction.lag.ms: 30d}\n---\n"
            "kind: topic\nname: late\nconfig: {min.compaction.lag.ms: 10d, retention.ms: 1d}",
        )
        self.refused("weir apply -f late.yaml --dry-run", 0, "the cluster cannot validate 1 yet")
        self.refused("weir apply -f late.yaml", 2, "records of late that are older than 1d")
        self.assertIn("604800000", self.sh("weir config get | grep ^max.compaction.lag.ms"))


class SecureManifests(ManifestCase):
    @classmethod
    def setUpClass(cls):
        cls.stage = cls.enterClassContext(Stage())
        cls.stage.run(*START.split(), "--secure")
        cls.stage.run("bash", "-ec", f"mkdir empty; cd empty; {START} --secure")

    def test_an_export_reproduces_the_cluster_and_has_no_secret(self):
        self.sh(r"""
            echo hidden > password
            weir topic create orders -p 2 -c segment.bytes=2097152; weir topic create no
            weir user create 007 --new-password-file password
            weir role create 1e3 007 'Group:a "b": c'
            weir acl allow Role:1e3 read,delete 'topic:*' $'group:a\nb' 'group:c\*' \
                --host 10.0.0.0/8 --allow-unusual-names
            weir acl deny '*' write topic:private
            weir quota set 'user:007,client:*' producer_byte_rate=1500 request_percentage=12.5
            weir config set log.roll.hours=24
            weir config set --group billing consumer.session.timeout.ms=50000
            weir route create big --source orders --rule no='{"value": {"n": [9007199254740993]}}'
            weir route set-owner big 007
            """)
        kinds = "cluster user:007 role:1e3 acl:Role:1e3 'acl:User:\\*' quota group:billing route"
        export = f"weir export {kinds} topic:orders topic:no"
        text = self.sh(f"{export} | tee all.yaml")
        self.assertNotIn("hidden", text)
        names = [each.get("name") for each in yaml.safe_load_all(text)]
        self.assertEqual(names[:3], [None, "007", "1e3"])
        self.assertEqual(len(names), 10)
        self.sh("weir export | weir apply -f - --check --prune user,role,acl,quota,topic,route")

        self.refused("cd empty; weir apply -f ../all.yaml", 1, "add password-file: FILE or")
        self.write("all.yaml", text.replace('name: "007"', 'name: "007"\npassword-file: password'))
        apply = "cd empty; weir apply -f ../all.yaml --yes"
        self.refused(apply, 1, "has a control character")
        self.assertNotIn("hidden", self.sh(f"{apply} --allow-unusual-names 2>&1"))
        self.assertEqual(self.sh(f"cd empty; {export}"), text)
        self.sh("cd empty; weir topic list --user 007 --password-file ../password")

    def test_a_mirror_keeps_its_secret_and_its_topics_to_itself(self):
        self.sh("weir topic create copied; weir topic create copied-not")
        (source,) = [each["kafka"] for each in self.value("weir dev status") if each.get("kafka")]
        self.write(
            "mirror.yaml",
            f"""
            - kind: mirror
              name: main
              source: {source}
              source-ca: .weir/certs/ca.crt
              source-mechanism: scram-sha-512
              source-user: admin
              source-password-env: SOURCE_PASSWORD
              topics: copied
              no-acls: true
              no-quotas: true
              sync-interval: 500ms
            - {{kind: topic, name: copied-out}}
            - {{kind: route, name: on, source: copied, rules: {{target: copied-out, pattern: {{}}}}}}
            """,
        )
        apply = "weir apply -f ../mirror.yaml"
        self.refused(f"cd empty; {apply}", 1, "mirror.yaml:7: the source-password of mirror main")
        self.refused(f"cd empty; SOURCE_PASSWORD=wrong {apply}", 1, "mirror.yaml:")
        self.sh(f"cd empty; SOURCE_PASSWORD=$(cat ../.weir/admin.password) {apply}")
        self.addCleanup(self.sh, "cd empty; weir route delete on")
        self.sh(f"cd empty; {apply} --check --prune 'topic:copied*'")
        text = self.sh("cd empty; weir export mirror 'topic:copied*'")
        self.assertNotIn(self.sh("cat .weir/admin.password").strip(), text)
        self.assertEqual(
            [each["name"] for each in yaml.safe_load_all(text)], ["copied-out", "main"]
        )
        self.write("mirror.yaml", text + "throttle: 10MB\n")
        self.assertEqual(self.changes(f"cd empty; {apply}"), [("update", "main", "OK")])
        self.sh(f"cd empty; {apply} --check; cd ..; echo after | weir produce copied")
        eventually(lambda: self.assertEqual(self.sh("cd empty; weir consume copied"), "after\n"))

    def test_a_route_never_runs_with_the_rights_of_whoever_applies_it(self):
        self.sh("weir topic create pay; weir topic create leak; echo {} | weir produce pay")
        route = "{kind: route, name: leak, source: pay, owner: nobody, from-beginning: true,"
        self.write("leak.yaml", route + " rules: {target: leak, pattern: {}}}")
        self.sh("weir apply -f leak.yaml")
        self.addCleanup(self.sh, "weir route delete leak")
        eventually(lambda: self.assertIn("STUCK", self.sh("weir route describe leak").upper()))
        self.assertEqual(self.sh("weir consume leak"), "")

    def test_a_password_is_changed_only_on_request(self):
        self.write("carol.yaml", "kind: user\nname: carol\npassword-env: NEW")
        login = "weir topic list --user carol --password-file"
        self.sh("NEW=one weir apply -f carol.yaml; NEW=two weir apply -f carol.yaml")
        self.sh(f"{login} <(echo one); NEW=two weir apply -f carol.yaml --update-secrets")
        self.sh(f"{login} <(echo two)")

    def test_a_partial_view_is_named_and_an_administrator_stays_one(self):
        self.write(
            "team.yaml",
            """
            - {kind: user, name: team, password-file: team.password}
            - {kind: topic, name: team-a}
            - {kind: topic, name: others}
            - kind: acl
              name: team
              allow:
                - {operations: all, resources: "topic:team-*"}
            """,
        )
        self.sh("echo team > team.password; weir apply -f team.yaml")
        team = "weir --user team --password-file team.password"
        self.refused(f"{team} export acl", 1, "User:team")
        self.refused(f"{team} export", 0, "the kind acl is left out")
        text = self.sh(f"{team} export topic | tee mine.yaml")
        self.assertIn("# Incomplete export: any topic that User:team may not describe", text)
        self.assertEqual([each["name"] for each in yaml.safe_load_all(text)], ["team-a"])
        self.refused("weir apply -f mine.yaml --prune topic --yes", 2, "export is incomplete")
        self.write("mine.yaml", "kind: topic\nname: team-b")
        self.refused(f"{team} apply -f mine.yaml --prune topic -y", 0, "for --prune, any topic")
        topics = set(self.column("weir topic list", "topic"))
        self.assertEqual(topics & {"others", "team-a", "team-b"}, {"others", "team-b"})

        self.sh("weir acl allow team alter cluster")
        self.refused(f"{team} apply -f mine.yaml --prune acl:team", 1, "would lock you out")
        self.refused(f"{team} apply -f mine.yaml --prune user:team -y", 1, "you are logged in")
        revoked = self.changes("weir apply -f team.yaml --prune acl:team")
        self.assertIn(("delete", "User:team", "OK"), revoked)
        self.assertEqual(self.column("weir acl list team", "resource"), ["topic:team-*"])
        self.sh("weir apply -f mine.yaml --prune topic:weir-audit --check")
