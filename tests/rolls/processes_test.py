#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Real processes that move, wait to stop, get each other's folders, and lose their quorum."""

import os
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from tests.stage.launcher import HOST, Launcher
from tests.stage.stage import PATIENCE_S, Stage, eventually

CONTROLLERS = ("c1", "c2", "c3")
NODES = ("n1", "n2", "n3")
READY = "takes part in the cluster"


class MovingLauncher(Launcher):
    """A controller's name is its place 0, wherever it listens."""

    def __init__(self, stage: Stage) -> None:
        self.place = 0
        super().__init__(stage, CONTROLLERS, NODES)

    def at(self, *names: str, place: int = 0) -> str:
        return ",".join(f"{HOST}:{self.port(name, 'internal') + place}" for name in names)

    def flags(self, name: str) -> list[str]:
        both = ["--stop_wait_s=600", f"--controller_seeds={self.at('c1')},{self.at('c1', place=1)}"]
        if name in NODES:
            return both
        here = self.at(name, place=self.place)
        own = [f"--listen={here}", f"--advertise_direct={here}", f"--advertise={self.at(name)}"]
        return [*both, *own]


class Processes(unittest.TestCase):
    def setUp(self) -> None:
        self.stage = self.enterContext(Stage())
        self.cluster = MovingLauncher(self.stage)
        self.at, self.command = self.cluster.at, self.cluster.command
        self.kill, self.stop = self.cluster.kill, self.cluster.stop_process
        self.running = self.cluster.running
        self.cluster.launch()
        self.await_words(READY, *CONTROLLERS, *NODES)
        (self.stage.folder / "lines").write_text("".join(f"{n}\n" for n in range(1000)))
        self.create("orders")

    def start(self, *names: str, place: int = 0) -> None:
        self.cluster.place = place
        self.cluster.start_process(*names)

    def await_words(self, words: str, *names: str) -> None:
        def check() -> None:
            for name in names:
                self.assertIn(words, (self.stage.folder / f"{name}.log").read_text())

        eventually(check)

    def weir(self, words: str) -> str:
        return self.stage.run("weir", *words.split())

    def create(self, topic: str) -> None:
        self.weir(f"topic create {topic} --partitions 3 --replicas 3 -c min.insync.replicas=2")

    def ends(self, command: list[str], code: int, words: str, typed: str | None = None) -> None:
        keyboard, terminal = os.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, f"{typed}\n".encode())
        ended = subprocess.run(
            command,
            cwd=self.stage.folder,
            env=self.stage.environment,
            stdin=subprocess.DEVNULL if typed is None else terminal,
            capture_output=True,
            text=True,
            timeout=PATIENCE_S,
            check=False,
        )
        self.assertIn(words, ended.stdout + ended.stderr)
        self.assertEqual(ended.returncode, code, ended.stderr)

    def test_all_are_rolled_though_no_name_leads_anywhere(self) -> None:
        self.weir("produce orders lines")
        for name in CONTROLLERS + NODES:
            self.stop(name)
            self.start(name, place=1)
            self.await_words(READY, name)
        self.create("later")
        self.weir("verify orders lines")

    def test_empty_controllers_are_bootstrapped_and_added_without_their_names(self) -> None:
        def start_empty(*names: str, place: int = 1) -> None:
            self.kill(*(name for name in names if name in self.running))
            for name in names:
                shutil.rmtree(self.stage.folder / name)
            self.start(*names, place=place)

        seeds = self.at(*CONTROLLERS, place=1)
        self.kill(*NODES)
        start_empty(*CONTROLLERS)
        start_empty(*NODES)
        self.weir(f"cluster init --controllers {self.at(*CONTROLLERS)} --seeds {seeds}")
        self.await_words(READY, *CONTROLLERS, *NODES)

        self.weir("quorum remove 3 --yes")
        start_empty("c3", place=2)
        seeds = self.at("c3", place=2)
        self.await_words(f"answers at {seeds}", "c1", "c2")
        self.assertIn("voter", self.weir(f"quorum add {self.at('c3')} --seeds {seeds}"))
        self.ends(["weir", "quorum", "add", self.at("c3"), "--seeds=seeds"], 2, "host:port")

    def test_another_cluster_at_a_controllers_address_ends_no_node(self) -> None:
        self.weir("produce orders lines")
        self.kill(*CONTROLLERS)
        strangers = [
            self.stage.start(*self.command(name), f"--data=other-{name}", log=f"other-{name}.log")
            for name in CONTROLLERS
        ]
        for name in CONTROLLERS:
            self.weir("cluster init --controllers " + self.at(name))
        self.await_words("the node's data folder is of", *NODES)
        self.weir("verify orders lines")
        for stranger in strangers:
            stranger.kill()
            stranger.wait()
        self.start(*CONTROLLERS)
        self.create("later")
        self.assertEqual([self.running[name].poll() for name in NODES], [None] * 3)

    def test_who_cannot_be_spared_stays(self) -> None:
        for gone, held, words in (("n1", "n2", "nodes (1)"), ("c3", "c2", "controllers (3)")):
            self.stop(gone)
            self.running[held].terminate()
            self.await_words(f"until the {words}", held)
            self.weir("produce orders lines")
            self.assertIsNone(self.running[held].poll())
            self.start(gone)
            self.assertEqual(self.running.pop(held).wait(PATIENCE_S), 0)

    def test_swapped_folders_and_bad_addresses_are_refused(self) -> None:
        self.weir("produce orders lines")
        self.kill("c1", "c2", "n1", "n2")
        for name, flag, words in (
            ("c1", "--data=c2", "belongs to controller 2, and this is controller 1"),
            ("n1", "--data=n2", "belongs to storage 2, and this is storage 1"),
            ("c1", "--data=n1", "belongs to storage 1, and this is controller 1"),
            ("c1", "--advertise_direct=:9190", "host:port"),
            ("c1", "--controller_seeds=seeds", "host:port"),
            ("n1", "--controller_seeds=seeds", "host:port"),
        ):
            self.ends([*self.command(name), flag], 2, words)
        self.start("c1", "c2", "n1", "n2")
        self.await_words(READY, "c1", "c2", "n1", "n2")
        self.weir("verify orders lines")

    def test_a_stale_survivor_brings_back_what_was_acknowledged(self) -> None:
        recover = ["weir", "quorum", "recover", "c1"]
        folder = self.stage.folder
        self.ends([*recover, "--yes"], 1, "is in use by process")
        self.ends([*recover[:-1], "n1", "--yes"], 2, "holds no quorum's log")
        eventually(lambda: self.assertIn("orders", self.weir("log inspect c1")))
        self.stop("c1")
        self.create("later")
        self.weir("produce later lines")
        self.stop("n1")
        self.weir("produce orders lines")
        self.kill("c2", "c3", "n2", "n3")
        self.start(*NODES)

        identity = (folder / "c1/identity").read_text()
        self.ends([*recover, "--dry-run"], 0, "MAY BE LOST")
        self.ends(recover, 2, "there is no terminal")
        self.ends(recover, 1, "nothing was changed", typed="no")
        self.ends(recover, 0, "Recovered", typed="yes")
        self.assertEqual((folder / "c1/before-recovery-1/identity").read_text(), identity)
        self.assertIn("orders", self.weir("log inspect c1/before-recovery-1"))

        self.start("c1")
        self.await_words(READY, *NODES)
        for name in ("c2", "c3"):
            shutil.rmtree(folder / name)
            self.start(name)
            self.weir("quorum add " + self.at(name))
        self.weir("verify orders lines")
        self.await_words("SET ASIDE", "n2")
        self.assertTrue(any(log.stat().st_size for log in folder.glob("n2/set-aside/1/*/*.log")))

    def test_the_nodes_alone_bring_the_quorum_back(self) -> None:
        self.weir("produce orders lines")
        self.kill("c1", "c2", "c3")
        recover = ["weir", "quorum", "recover", "c1"]
        node = self.cluster.address("n1", "client")
        new = ["--id", "1", "--advertise", self.at("c1"), "--nodes", node]
        self.ends([*recover, *new, "--yes"], 2, "has a cluster's metadata")
        for name in ("c1", "c2", "c3"):
            shutil.rmtree(self.stage.folder / name)
        self.ends([*recover, *new, "--yes"], 2, "does not exist")
        (self.stage.folder / "c1").mkdir()
        self.ends([*recover, "--yes"], 2, "from the nodes alone")
        eventually(lambda: self.ends([*recover, *new, "--dry-run"], 0, "No record is lost"))
        self.ends([*recover, *new, "--yes"], 0, "Recovered")

        self.start("c1", "c2")
        self.weir("quorum add " + self.at("c2"))
        self.create("later")
        self.weir("verify orders lines")


if __name__ == "__main__":
    unittest.main()
