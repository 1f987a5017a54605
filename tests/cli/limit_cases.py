# SPDX-License-Identifier: Apache-2.0
"""Each input of `weir`, endless, beyond its limit, and large but within it."""

import json
import shlex

from confluent_kafka import Producer

from tests.cli.case import Case
from tests.stage.stage import Stage

MIB = 1 << 20
# A sanitizer's shadow memory and quarantine would be measured too.
SANITIZED = "grep -qaE '__(a|t)san_init' bin/weir"
# The kernel's limit on data ends a command that runs away, before it harms the machine.
CAPPED = f"{SANITIZED} || ulimit -d {1536 << 10}"
PEAK = (
    "import resource, subprocess, sys; code = subprocess.call(sys.argv[1:]);"
    "print(code, resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss >> 10)"
)
TLS = "weir topic list -b 127.0.0.1:1"
MIRROR = "weir mirror create m --source 127.0.0.1:1"
ROUTE = "weir route create r --source t"


def nested(depth, core, anchors=False):
    opening = "".join(f"&n{level} [" if anchors else "[" for level in range(depth))
    return opening + core + "]" * depth


def doubling_aliases(levels):
    return "- &a0 [x, x]\n" + "".join(f"- &a{i + 1} [*a{i}, *a{i}]\n" for i in range(levels))


def acl(name, resources, hosts):
    rule = {
        "operations": ["read"],
        "resources": [f"topic:t{i}" for i in range(resources)],
        "hosts": [f"10.0.{i >> 8}.{i & 255}" for i in range(hosts)],
    }
    return json.dumps({"kind": "acl", "name": f"User:{name}", "allow": [rule]}) + "\n---\n"


class Limits(Case):
    @classmethod
    def setUpClass(cls):
        cls.stage = cls.enterClassContext(Stage())
        cls.stage.weir("dev", "start", "--controllers=1", "--nodes=1")
        cls.kafka = cls.stage.weir("dev", "status")[1]["kafka"]
        cls.stage.weir("topic", "create", "t")
        cls.is_sanitized = cls.stage.run("sh", "-c", f"{SANITIZED} && echo yes || true") != ""

    def bounded(self, line, words, mib, is_refused=True):
        """Runs `line`, which says `words` and stays below `mib` of memory."""
        with self.subTest(line):
            measured = f"/usr/bin/python3 -c '{PEAK}' bash -c {shlex.quote(line)}"
            said, _, last = self.sh(f"{CAPPED}; {measured} 2>&1").rstrip().rpartition("\n")
            code, peak_mib = map(int, last.split())
            self.assertIn(code, (1, 2) if is_refused else (0,), said[:2000])
            self.assertIn(words, said[:2000])
            if not self.is_sanitized:
                self.assertLess(peak_mib, mib)

    def given(self, text, name="given"):
        (self.stage.folder / name).write_text(text)

    def test_endless_files_are_refused(self):
        self.sh("weir cert init --dir certs; mkdir -p endless/weir; echo secret > secret")
        self.sh("ln -s /dev/zero endless/weir/profiles.yaml; ln -s /dev/zero endless/dev.json")
        mirror = "kind: mirror\nname: m\nsource: 127.0.0.1:1\n"
        self.given(mirror + "source-ca: /dev/zero", "ca.yaml")
        self.given("kind: user\nname: u\npassword-file: /dev/zero", "user.yaml")
        for kind, lines in {
            "a manifest": ["weir apply -f /dev/zero", "yes | weir apply -f -"],
            "a PEM file": [
                f"{TLS} --tls-ca /dev/zero",
                f"{TLS} --tls-cert /dev/zero --tls-key certs/ca.key",
                f"{TLS} --tls-cert certs/ca.crt --tls-key /dev/zero",
                f"{MIRROR} --source-ca /dev/zero",
                f"{MIRROR} --source-cert /dev/zero --source-key /dev/zero",
                "weir cert show /dev/zero",
                "weir cert revoke /dev/zero --dir certs",
                "weir schema import https://127.0.0.1:1 --source-ca /dev/zero",
                "weir apply -f ca.yaml",
                "weir apply -f user.yaml",
            ],
            "a password or token": [
                f"{TLS} --user u --password-file /dev/zero",
                f"{TLS} --token-file /dev/zero",
                f"{MIRROR} --source-user u --source-password-file /dev/zero",
                "weir schema import http://127.0.0.1:1 --source-token-file /dev/zero",
                "weir user create u --new-password-file /dev/zero",
                "yes | weir user create u --new-password-file -",
            ],
            "a schema's file": [
                "weir schema register s /dev/zero",
                "yes | weir schema register s -",
                "echo '\"int\"' | weir schema register s - --metadata @/dev/zero",
                "echo '\"int\"' | weir schema register s - --rule-set @/dev/zero",
            ],
            "a file of rules": [f"{ROUTE} --rules-file /dev/zero", f"{ROUTE} --rule t=@/dev/zero"],
            "a configuration file": [
                "weir check --config /dev/zero",
                "weir mirror check --source-config /dev/zero",
                "weir-storage --config=/dev/zero",
                "weir-controller --config=/dev/zero",
            ],
            "the profiles": ["XDG_CONFIG_HOME=$PWD/endless weir profile list"],
            "a file of state": ["weir dev status --dir endless"],
        }.items():
            for line in lines:
                self.bounded(line, f"the limit for {kind}", 200)
        self.bounded("truncate -s 3G huge; weir snapshot inspect huge", "for a snapshot", 200)
        self.bounded("weir debug bundle --log /dev/zero", "not a regular file", 200)

    def test_endless_records_are_refused(self):
        lines = "yes $(printf %01000d 0)"
        for line, words in {
            "weir produce t --binary /dev/zero": "line 1 is longer than 128 MiB",
            "(echo a; cat /dev/zero) | weir produce t": "line 2 is longer than 128 MiB",
            "(echo; cat /dev/zero) | weir produce t --format json": "longer than 256 MiB",
            f"{lines} | weir produce t --single-record": "the input is longer than 128 MiB",
            f"{lines} | weir produce t --stanzas Key": "the stanza that begins in line 1 is longer",
            "weir verify t /dev/zero": "line 1 is longer than 128 MiB",
            "yes | weir verify t - --memory 50MB": "allow more with --memory",
        }.items():
            self.bounded(line, words, 400)
        self.assertEqual(self.sh("weir consume t"), "a\n")

    def test_small_texts_that_expand_are_refused(self):
        apply, produce = "weir apply --dry-run -f given", "weir produce t --format json given"
        profiles = "mkdir -p own/weir; cp given own/weir/profiles.yaml; XDG_CONFIG_HOME=$PWD/own"
        aliases = "".join(f"  p{i}: *a\n" for i in range(20_000))
        for text, line, words in [
            (doubling_aliases(40), apply, "expand to more than"),
            (doubling_aliases(15) + "- " + nested(70, "*a15", True), apply, "expand to more than"),
            ((doubling_aliases(15) + "---\n") * 100, apply, "expand to more than"),
            (nested(200, "x"), apply, "nested too deeply"),
            ("[" * (15 * MIB), apply, "split it into several files"),
            ("[" + "a," * (7 * MIB) + "]", apply, "split it into several files"),
            ("- a\n" * 20_000, apply, "was not read to its end"),
            (acl("a", 10_000, 10_000), apply, "more than 200000 ACLs"),
            ("[" * (15 * MIB), f"{ROUTE} --rules-file given", "nested too deeply"),
            ("[" + "{}," * (5 * MIB), f"{ROUTE} --rules-file given", "too many JSON values"),
            ("[" * (50 * MIB), produce, "nested too deeply"),
            ("[" + "0," * (25 * MIB), produce, "too many JSON values"),
            (
                f"profiles:\n  a: &a {{bootstrap: 'a:1', description: {'x' * 500_000}}}\n{aliases}",
                f"{profiles} weir profile list",
                "at most 1 MiB together",
            ),
        ]:
            self.given(text)
            self.bounded(line, words, 500)

    def test_large_inputs_within_the_limits_work(self):
        self.sh("weir topic create large -c max.message.bytes=50000000")
        self.given("a\n" + "x" * (40 * MIB) + "\n" + "y" * (2 * 65_535) + "\n" + "z" * 65_536)
        self.sh("weir produce large given -z zstd; weir verify large given")
        self.sh("weir consume large --format json | weir produce large --format json -z lz4")
        self.sh("weir consume large | cmp - <(cat given; echo; cat given; echo)")

        topics = "".join(f"- {{kind: topic, name: t{i}, config: *c}}\n" for i in range(200))
        padding = f"# {'x' * 1000}\n" * 15_000
        self.given(
            f"- {{kind: topic, name: a, config: &c {{retention.ms: 1d}}}}\n{topics}{padding}"
        )
        self.bounded("weir apply --dry-run -f - < given", "t1", 300, is_refused=False)

    def test_consume_holds_little_of_a_batch_that_expands(self):
        self.sh("weir topic create dense")
        batching = {"batch.size": 900 * MIB, "message.max.bytes": 900 * MIB, "linger.ms": 60_000}
        producer = Producer(
            {"bootstrap.servers": self.kafka, "compression.type": "zstd"} | batching
        )
        producer.list_topics("dense")
        for _ in range(300):
            producer.produce("dense", bytes(MIB), partition=0)
        self.assertEqual(producer.flush(), 0)
        self.bounded("weir consume dense -f '%o\\n' | wc -l", "300", 200, is_refused=False)

        for value in b"before", bytes(129 * MIB):
            producer.produce("dense", value, partition=0)
        self.assertEqual(producer.flush(), 0)
        self.bounded("weir consume dense -o 300", "before\nweir: ", 200)
        self.bounded("weir consume dense -o 300", "the next batch begins at offset 302", 200)
