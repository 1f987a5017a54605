#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Kafka's clients in several languages, and Kafka's own command-line tools, against three nodes and
three controllers of Weir on this machine. Prints docs/reference/kafka-clients.md.

On demand only; ./test has librdkafka and kcat. Needs Python 3, Java 25, Maven, Go 1.27 and Node 26
with their registries, OpenTofu, and some fifteen minutes.

  tests/compat/clients.py > docs/reference/kafka-clients.md     all of them, on what is built now
  tests/compat/clients.py --only sarama,tools         some; also applications, terraform, topicctl
  tests/compat/clients.py --steps 'kill|gzip'         steps whose name has this in it (a regex)
  tests/compat/clients.py --logs FOLDER               keeps what every process has logged
  tests/compat/clients.py --secure                    over SASL_SSL with ACLs, and the security tools
  tests/compat/clients.py --against kafka             Kafka in Weir's place: are the steps right?
"""

import argparse
import dataclasses
import datetime
import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
sys.path[:0] = [str(HERE / "clients"), str(ROOT / "bench" / "records"), str(ROOT)]

sys.dont_write_bytecode = True

# pylint: disable=wrong-import-position
import application_steps
import clusters
import coordinator_tools
import group
import group_steps
import programs
import security_tools
import share_group_tools
import share_steps
import steps
import streams_group_steps
import telemetry_steps
import tools
import transaction_steps
from gitops import terraform_steps, topicctl_steps
from secured import SecuredWeir
from stage import Stage

from client import Client, Failed

# How long what was killed stays away.
AWAY_S = 5
# Steps with groups mostly wait.
STEPS_AT_ONCE = 4
KAFKA_SETTINGS = [
    "auto.create.topics.enable=false", *group.SETTINGS,
    "group.consumer.min.heartbeat.interval.ms=1", "group.consumer.min.session.timeout.ms=1",
    "group.streams.min.heartbeat.interval.ms=1", "group.streams.min.session.timeout.ms=1",
    # It is sooner over a kill.
    "broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=500",
    "offsets.topic.num.partitions=6", "transaction.state.log.num.partitions=6",
    "share.coordinator.state.topic.num.partitions=6",
]

PAGE = """# Kafka's clients

Unmodified clients, and Kafka's own tools, against three nodes and three controllers of {cluster}
on one machine, on {day}. Only what was run is here. `tests/compat/clients.py` runs it again and
prints this page; [what each step does](../../tests/compat/clients/README.md).
"lacks": the client cannot do it, with Apache Kafka either; the step was not run.
"""

# Their steps check the result with `weir`, so they cannot run against Kafka.
GITOPS_TOOLS = {"terraform": terraform_steps, "topicctl": topicctl_steps}

# Of a column: what was run, and how each step ended.
Results = dict[str, dict[str, str]]


class Trial:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="weir-clients-"))
        self.jars = clusters.jars()
        self.cluster = self.start()
        self.troubles: list[str] = []
        # What is printed below a table, by its title.
        self.remarks: dict[str, str] = {}

    def start(self) -> clusters.Cluster:
        if self.options.against == "kafka":
            return clusters.Kafka(self.folder, 3, self.jars, KAFKA_SETTINGS)
        if self.options.secure:
            return SecuredWeir(3, pathlib.Path(self.options.bin).resolve())
        return clusters.Weir(self.folder, 3, pathlib.Path(self.options.bin).resolve())

    def prepare(self) -> None:
        programs.WITNESS.client()
        if isinstance(self.cluster, clusters.Weir):
            self.cluster.ask("config", "set", *group.SETTINGS)
        if isinstance(self.cluster, SecuredWeir):
            self.cluster.weir.weir(f"config set {' '.join(group.SETTINGS)}")
            os.environ |= self.cluster.login_variables()

    def harm(self) -> None:
        if isinstance(self.cluster, clusters.Weir):
            self.cluster.kill_busiest_and_controller()
        else:
            self.cluster.kill_busiest()
        time.sleep(AWAY_S)
        self.cluster.restart_killed()
        self.cluster.healthy()

    def judge_one(self, who: str, do: Callable[[str], None], name: str) -> str:
        """How the step ended, in a word; what failed goes to `troubles` too."""
        began = time.monotonic()
        ended, why = "yes", ""
        try:
            do(name)
        except NotImplementedError:
            return "lacks"
        except (Failed, subprocess.TimeoutExpired) as failure:
            ended, why = "**no**", " ".join(str(failure).split())
            self.troubles.append(f"{who}, {name}: {why}")
        sys.stderr.write(f"{who}: {name}: {ended} {time.monotonic() - began:.1f} s {why}\n")
        return ended

    def judge(self, who: str, names: list[str], do: Callable[[str], None],
              at_once: int = 1) -> dict[str, str]:
        """A step in which something is killed comes after the others, and alone."""
        judge_one = functools.partial(self.judge_one, who, do)
        wanted = [name for name in names if re.search(self.options.steps, name)]
        harmless = [name for name in wanted if "killed" not in name]
        with ThreadPoolExecutor(at_once) as pool:
            ended = dict(zip(harmless, pool.map(judge_one, harmless)))
        return {name: ended.get(name) or judge_one(name) for name in wanted}

    def try_staged(self, who: str, staged: dict[str, Callable[[Stage], None]], at_once: int,
                   library: programs.Library = programs.WITNESS) -> dict[str, str]:
        def do(step: str) -> None:
            if any(word in step for word in library.lacks):
                raise NotImplementedError
            with Stage(self.cluster, self.folder, f"{who} {step}", library) as on:
                staged[step](on)
        # It is brought before several steps want it at once.
        if any(re.search(self.options.steps, step) for step in staged):
            library.member()
        return self.judge(who, list(staged), do, at_once)

    def try_client(self, name: str, library: programs.Library) -> Results:
        command = [*library.client(), self.cluster.kafka_bootstrap]
        log = self.folder / f"{name}.log"
        client = Client(command, log)

        def do(step: str) -> None:
            nonlocal client
            if not client.is_running():
                client.stop()
                client = Client(command, log)
            topic = re.sub("[^a-z0-9]+", "-", f"{name} {step}".lower())
            steps.STEPS[step](client, topic, self.harm)
        try:
            version = client.ask("version")
            ended = self.judge(name, list(steps.STEPS), do)
        finally:
            client.stop()
        staged = group_steps.STEPS | transaction_steps.STEPS
        ended |= self.try_staged(name, staged, STEPS_AT_ONCE, library)
        if library.share_member:
            sharing = dataclasses.replace(library, member=library.share_member)
            ended |= self.try_staged(name, share_steps.STEPS, STEPS_AT_ONCE, sharing)
        return {version: ended}

    def try_tools(self) -> dict[str, str]:
        on = tools.Tools(self.jars, self.cluster.kafka_bootstrap, "tools", self.folder)
        ended = self.judge("tools", list(tools.STEPS), lambda step: tools.STEPS[step](on))
        staged = coordinator_tools.STEPS | share_group_tools.STEPS
        staged |= streams_group_steps.TOOL_STEPS
        staged |= security_tools.STEPS if self.options.secure else telemetry_steps.STEPS
        return ended | self.try_staged("tools", staged | share_steps.TOOL_STEPS, at_once=2)

    def try_applications(self) -> dict[str, str]:
        staged = application_steps.STEPS | streams_group_steps.APPLICATION_STEPS
        if any(re.search(self.options.steps, step) for step in staged if "Streams" not in step):
            programs.of_maven("connect")
        return self.try_staged("applications", staged, at_once=2)

    def try_gitops_tool(self, name: str) -> Results:
        tool = GITOPS_TOOLS[name]
        # This also builds the tool, before several steps want it at once.
        title = tool.title()
        self.remarks[title] = tool.REMARKS
        return {title: self.try_staged(name, tool.STEPS, STEPS_AT_ONCE)}

    def stop(self) -> None:
        try:
            if self.options.logs:
                shutil.copytree(self.folder, self.options.logs, dirs_exist_ok=True,
                                ignore=shutil.ignore_patterns("data", "partitions", "journal",
                                                              "programs", "bin"))
                for log in self.cluster.dir.glob("*.log"):
                    shutil.copy(log, self.options.logs)
        finally:
            self.cluster.stop()
            shutil.rmtree(self.folder, ignore_errors=True)


def table(head: list[str], rows: list[list[str]]) -> str:
    lines = [head, ["---"] * len(head), *rows]
    return "\n" + "".join(f"| {' | '.join(line)} |\n" for line in lines) if rows else ""


def section(title: str, clients: list[str], rows: list[list[str]]) -> str:
    """The steps that passed everywhere as a list, and the others as a table."""
    if not rows:
        return ""
    passed = [row for row in rows if set(row[1:]) == {"yes"}]
    text = f"\n## Tested: {title}\n"
    if passed:
        text += f"\nThese pass with {', '.join(clients)}:\n\n" if clients else "\nThese pass:\n\n"
        text += "".join(f"- {row[0].removeprefix(f'{title}: ')}\n" for row in passed)
    others = [row for row in rows if row not in passed]
    return text + table(["Other steps", *(clients or ["Passes"])], others)


def page(trial: Trial, of_clients: Results, of_others: Results) -> str:
    version = "Kafka 4.4.0" if trial.options.against == "kafka" else "Weir"
    version += " (SASL_SSL, with ACLs)" if trial.options.secure else ""
    text = PAGE.format(cluster=version, day=datetime.date.today().isoformat())
    for title, names in (("records and topics", list(steps.STEPS)),
                         ("groups", list(group_steps.STEPS)),
                         ("transactions", list(transaction_steps.STEPS)),
                         ("share groups", list(share_steps.STEPS))):
        done = [step for step in names if any(step in each for each in of_clients.values())]
        tried = {name: each for name, each in of_clients.items() if each.keys() & done}
        text += section(title, list(tried),
                        [[step, *(each[step] for each in tried.values())] for step in done])
    for title, ended in of_others.items():
        text += section(title, [], [list(each) for each in ended.items()])
        if ended and title in trial.remarks:
            text += "\nIts pitfalls are:\n" + trial.remarks[title]
    if trial.troubles:
        text += "\n## What failed\n\n" + "".join(f"- {each}\n" for each in trial.troubles)
    return text


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default="",
                        help="clients, applications, tools, terraform, topicctl; with commas")
    parser.add_argument("--steps", default="", help="a regex")
    parser.add_argument("--against", choices=["weir", "kafka"], default="weir")
    parser.add_argument("--bin", default=ROOT / "bazel-bin", help="where Weir's programs are built")
    parser.add_argument("--logs", help="a folder to keep the logs in")
    parser.add_argument("--secure", action="store_true", help="SASL_SSL, with ACLs enforced")
    options = parser.parse_args()
    if options.secure and options.against == "kafka":
        parser.error("--secure works only against Weir")
    wanted = options.only.split(",") if options.only else []
    if options.against == "kafka" and GITOPS_TOOLS.keys() & wanted:
        parser.error("the steps of terraform and topicctl work only against Weir")
    wants_terraform = options.against == "weir" and (not wanted or "terraform" in wanted)
    if wants_terraform and not shutil.which("tofu"):
        parser.error("tofu is not on the path: install OpenTofu, or leave terraform out with --only")
    trial = Trial(options)
    of_clients: Results = {}
    of_others: Results = {}
    try:
        trial.prepare()
        for name, library in programs.LIBRARIES.items():
            if not wanted or name in wanted:
                of_clients |= trial.try_client(name, library)
        if not wanted or "applications" in wanted:
            of_others["applications"] = trial.try_applications()
        if not wanted or "tools" in wanted:
            of_others["Kafka's tools, 4.4.0"] = trial.try_tools()
        for name in GITOPS_TOOLS if options.against == "weir" else ():
            if not wanted or name in wanted:
                of_others |= trial.try_gitops_tool(name)
    finally:
        trial.stop()
    print(page(trial, of_clients, of_others), end="")
    return 1 if trial.troubles else 0


if __name__ == "__main__":
    sys.exit(main())
