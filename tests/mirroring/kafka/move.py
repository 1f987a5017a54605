#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Moves running applications from Apache Kafka to Weir with `weir mirror`, and kills a broker on
each side meanwhile. Applications.java has the applications and their checks.

On demand only. Needs `bazel build //tests/stage`, Java 25, kcat, Maven, Go and pip with their
registries, and about three minutes.
"""

import argparse
import contextlib
import json
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
sys.path[1:1] = [str(ROOT / "tests/compat/clients"), str(ROOT / "bench/records"), str(ROOT)]

import clusters
import old_readers
import programs
import source

from tests.stage.stage import built

STARTED = time.monotonic()
TOPICS = ["counter-counts-changelog", "orders", "plain", "totals"]


def report(step, outcome=""):
    print(f"{time.monotonic() - STARTED:4.0f} s  {step:28} {outcome}", flush=True)


class Applications(contextlib.ExitStack):
    def __init__(self, folder):
        super().__init__()
        java, *rest = programs.of_java(HERE / "Applications.java", programs.of_maven("streams"))
        self.jvm = subprocess.Popen(
            [java, f"-Djava.io.tmpdir={folder}", *rest],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self.enter_context((folder / "applications.log").open("w")),
            text=True,
        )
        self.callback(self.jvm.wait)
        self.callback(self.jvm.kill)

    def do(self, *words):
        # If it has failed meanwhile, its last line says why.
        with contextlib.suppress(BrokenPipeError):
            print(*words, file=self.jvm.stdin, flush=True)
        line = self.jvm.stdout.readline().strip()
        assert line.startswith("ok "), f"{words[0]}: {line}"
        report(words[0], line.removeprefix("ok "))


def mirror(weir, *words):
    return json.loads(weir.ask("mirror", *words, "--format", "json"))


def check_logins(weir, kafka):
    """Every mechanism works, and every mistake is explained."""
    oauth = ["--source-token-url", source.start_token_endpoint()]
    oauth += ["--source-sasl-extensions", "logicalCluster=lkc-1,identityPoolId=pool-2"]
    for options in (kafka.mirror_options("PLAIN"), kafka.mirror_options("OAUTHBEARER") + oauth):
        assert mirror(weir, "check", *options)["brokers"] == source.BROKERS
    mistakes = {
        "requires TLS": ["--source", kafka.secured[0]],
        "may have no TLS": ["--source", kafka.bootstrap, "--source-ca", kafka.ca],
        "unknown authority": ["--source", kafka.secured[0], "--source-tls"],
        "requires a login": kafka.tls_options(),
        "takes no login": ["--source", kafka.bootstrap, *kafka.mirror_options()[4:]],
        "rejects the login": kafka.mirror_options(user="stranger"),
        "does not accept SCRAM-SHA-256": kafka.mirror_options("SCRAM-SHA-256"),
        "status 401": kafka.mirror_options("OAUTHBEARER", "stranger") + oauth,
    }
    for why, options in mistakes.items():
        command = [weir.bin / "cli/weir", "--bootstrap", weir.bootstrap, "mirror", "check"]
        ended = subprocess.run([*command, *options], capture_output=True, text=True, check=False)
        said = ended.stdout + ended.stderr
        assert ended.returncode != 0 and why in said, f"{why}: {said}"
    report("check logins", f"{len(mistakes)} mistakes are explained")


def await_copy(weir):
    """Until the mirror has all that the source had at this moment, and reports no problem."""
    since = time.monotonic()

    def is_copied():
        asked = time.monotonic()
        seen = mirror(weir, "describe", "main")
        topics = [each["topic"] for each in seen["topics"]]
        is_known = topics == TOPICS and seen["lag"] is not None and not seen["problems"]
        return is_known and seen["lag_seconds"] + 0.1 < asked - since

    clusters.wait_for("the copy", 120, is_copied)


def kill_and_restart(name, cluster, meanwhile):
    leader = clusters.leaders_of("orders", cluster.kafka_bootstrap)[0]
    cluster.kill(leader)
    report(f"kill a broker of {name}", leader)
    meanwhile()
    cluster.restart_killed()
    cluster.healthy()


def run_on_kafka(applications, kafka, weir):
    def advance():
        applications.do("advance")
        await_copy(weir)

    applications.do("start")
    applications.do("raise-epoch")
    advance()
    kill_and_restart("Kafka", kafka, advance)
    kill_and_restart("Weir", weir, advance)
    advance()
    applications.do("leave-source")


def promote(weir):
    await_copy(weir)
    verified = mirror(weir, "verify", "main")
    assert verified["status"] == "OK" and verified["equal_batches"] > 0, verified
    report("verify", f"{verified['equal_batches']} equal batches")
    promoted = mirror(weir, "promote", "main", "--yes")
    outcomes = [(each["topic"], each["state"], each["aborted_transactions"]) for each in promoted]
    assert outcomes == [(topic, "PROMOTED", 0) for topic in TOPICS], promoted
    report("promote")


def write_plain(cluster, value):
    command = ["kcat", "-P", "-b", cluster.kafka_bootstrap, "-t", "plain"]
    subprocess.run(command, input=value, text=True, check=True)


def promote_beside_old_readers(weir):
    """They wait at the end of the log while it is sealed, and others read across that later."""
    address = weir.kafka_bootstrap.split(",")[0]
    with contextlib.ExitStack() as stack:
        waiting = old_readers.start(stack, address, "plain")
        old_readers.expect(waiting, "before")
        promote(weir)
        write_plain(weir, "after")
        old_readers.expect(waiting, "after")
        old_readers.expect(old_readers.start(stack, address, "plain"), "before", "after")
    report("old readers", ", ".join(waiting))


def run_on_weir(applications, weir):
    applications.do("use", weir.kafka_bootstrap)
    applications.do("compare-offsets")
    applications.do("commit-epochs")
    applications.do("start")
    applications.do("advance")
    kill_and_restart("Weir", weir, lambda: applications.do("advance"))
    applications.do("finish")


def keep_logs(folder, weir, logs):
    (folder / "mirror.log").write_text(weir.ask("mirror", "describe", "main", check=False))
    logs.mkdir(parents=True, exist_ok=True)
    for log in [*folder.glob("*.log"), *folder.glob("kafka/*/out.log"), *weir.dir.glob("*.log")]:
        shutil.copy(log, logs / "-".join(log.relative_to(folder).parts))


def move(options, stack):
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="weir-move-")))
    jars = clusters.jars(options.kafka)
    if options.secure:
        kafka = source.SecuredSource(folder, jars, built())
    elif options.kafka.startswith("2."):
        kafka = source.ZooKeeperSource(folder, jars)
    else:
        kafka = source.Source(folder, jars)
    stack.callback(kafka.stop)
    weir = clusters.Weir(folder, 3, built())
    stack.callback(weir.stop)
    if options.logs:
        stack.callback(keep_logs, folder, weir, options.logs)
    for topic in ("orders", "totals"):
        kafka.create(topic, partitions=3, replicas=3, flushes=False)
    kafka.create("plain", partitions=1, replicas=3, flushes=False)
    write_plain(kafka, "before")
    applications = stack.enter_context(Applications(folder))
    applications.do("use", kafka.bootstrap)
    if options.secure:
        applications.do("create-user", source.USER, source.PASSWORD)
        check_logins(weir, kafka)
    assert mirror(weir, "check", *kafka.mirror_options())["status"] == "OK"
    weir.ask("mirror", "create", "main", *kafka.mirror_options())
    run_on_kafka(applications, kafka, weir)
    promote_beside_old_readers(weir)
    kafka.kill_all()
    run_on_weir(applications, weir)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--kafka", default="", help="another release: 2.8, or from 3.3 on")
    parser.add_argument("--secure", action="store_true", help="mirror over SASL_SSL, from 3.5 on")
    parser.add_argument("--logs", type=Path, help="keep the logs in this directory")
    with contextlib.ExitStack() as stack:
        move(parser.parse_args(), stack)
    print("ok")


if __name__ == "__main__":
    main()
