# SPDX-License-Identifier: Apache-2.0
"""Three nodes of Debian's RabbitMQ on loopback, with their own port mapper and default settings."""

import os
import pathlib
import secrets
import shlex
import shutil
import subprocess
import sys
import tempfile

import clusters

NODES = 3
HOST = "127.0.0.1"
# Without these, Erlang starts a port mapper that outlives it, and both listen on every interface.
ERLANG_FLAGS = ["-start_epmd", "false", "-kernel", "inet_dist_use_interface", "{127,0,0,1}"]


def unpacked() -> pathlib.Path:
    """The root of RabbitMQ's and Erlang's packages. Installing them would start services."""
    root = pathlib.Path.home() / ".cache" / "weir-bench" / "rabbitmq"
    if (root / "usr/lib/rabbitmq").exists():
        return root
    flags = ["--recurse", "--important"]
    needed = subprocess.check_output(["apt-cache", "depends", *flags, "rabbitmq-server"], text=True)
    packages = [line for line in needed.splitlines() if line.startswith("erlang-")]
    with tempfile.TemporaryDirectory() as downloads:
        download = ["apt-get", "download", *packages, "rabbitmq-server"]
        subprocess.run(download, cwd=downloads, stdout=sys.stderr, check=True)
        # RabbitMQ's own package comes last, and so marks the folder as complete.
        for package in sorted(pathlib.Path(downloads).glob("*.deb")):
            subprocess.run(["dpkg-deb", "--extract", package, root], check=True)
    return root


class RabbitMq:
    def __init__(self, folder: pathlib.Path) -> None:
        self.dir = folder / "rabbitmq"
        self.root = unpacked()
        self.erts = next(self.root.glob("usr/lib/erlang/erts-*/bin"))
        self.names = [f"rabbit{i}@localhost" for i in range(NODES)]
        self.epmd_port, *ports = clusters.free_ports(1 + 2 * NODES)
        self.bootstrap = ",".join(f"{HOST}:{port}" for port in ports[:NODES])
        self.children: list[subprocess.Popen[bytes]] = []
        try:
            self._write_shared_files()
            self._spawn("epmd", [self.erts / "epmd", "-address", HOST, "-port", self.epmd_port], {})
            for name, port, cluster_port in zip(self.names, ports, ports[NODES:], strict=False):
                self._start(name, port, cluster_port)
            for name in self.names:
                self._await_start(name)
        except BaseException:
            self.stop()
            raise

    def _write_shared_files(self) -> None:
        (self.dir / "bin").mkdir(parents=True)
        (self.dir / "plugins").write_text("[].\n")
        cookie = self.dir / ".erlang.cookie"
        cookie.touch(0o600)
        cookie.write_text(secrets.token_hex(16))
        # Debian's own script names the folder in which the package would be installed.
        variables = {"ROOTDIR": self.erts.parent.parent, "BINDIR": self.erts, "EMU": "beam"}
        words = [f"{name}={value}" for name, value in variables.items()]
        command = shlex.join(["env", *words, "PROGNAME=erl", f"{self.erts}/erlexec", *ERLANG_FLAGS])
        (self.dir / "bin/erl").write_text(f'#!/bin/sh\nexec {command} "$@"\n')
        (self.dir / "bin/erl").chmod(0o755)

    def _spawn(self, name: str, command: list[object], variables: dict[str, str]) -> None:
        shared = {
            "HOME": str(self.dir),
            "PATH": f"{self.dir / 'bin'}:{os.environ['PATH']}",
            "LANG": "C.UTF-8",
            "ERL_EPMD_ADDRESS": HOST,
            "ERL_EPMD_PORT": str(self.epmd_port),
        }
        with (self.dir / f"{name}.log").open("wb") as log:
            child = subprocess.Popen(
                list(map(str, command)),
                env=shared | variables,
                cwd=self.dir,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
        self.children.append(child)

    def _start(self, name: str, port: int, cluster_port: int) -> None:
        config = self.dir / f"{name}.conf"
        settings = [
            f"listeners.tcp.1 = {HOST}:{port}",
            "cluster_formation.peer_discovery_backend = classic_config",
            *(
                f"cluster_formation.classic_config.nodes.{i} = {each}"
                for i, each in enumerate(self.names, 1)
            ),
        ]
        config.write_text("".join(f"{line}\n" for line in settings))
        variables = {
            "NODENAME": name,
            "DIST_PORT": cluster_port,
            "CONFIG_FILE": config,
            "ADVANCED_CONFIG_FILE": self.dir / "none.config",
            "CONF_ENV_FILE": self.dir / "none.conf",
            "ENABLED_PLUGINS_FILE": self.dir / "plugins",
            "MNESIA_BASE": self.dir / "data",
            "LOG_BASE": self.dir,
            "LOGS": "-",
            # The script then replaces itself with the server, instead of waiting for it.
            "ALLOW_INPUT": "true",
        }
        server = next(self.root.glob("usr/lib/rabbitmq/lib/*/sbin/rabbitmq-server"))
        prefixed = {f"RABBITMQ_{key}": str(value) for key, value in variables.items()}
        self._spawn(name, [server, "-noinput"], prefixed)

    def _await_start(self, name: str) -> None:
        def has_started() -> bool:
            if any(child.poll() is not None for child in self.children):
                logs = "".join(log.read_text()[-1500:] for log in self.dir.glob("*.log"))
                raise SystemExit(f"a process of RabbitMQ has ended:\n{logs}")
            return "Server startup complete" in (self.dir / f"{name}.log").read_text()

        clusters.wait_for(f"RabbitMQ's node {name}", 120, has_started)

    def pids(self) -> list[int]:
        return [child.pid for child in self.children]

    def await_replicas(self, queue: str) -> None:
        """Fails if the nodes have not formed one cluster, where a queue would have fewer."""
        folders = f"data/*/quorum/*/2F_{queue[:3].upper()}*"
        clusters.wait_for(
            f"{NODES} replicas of {queue}",
            30,
            lambda: len({each.parent for each in self.dir.glob(folders)}) == NODES,
        )

    def stop(self) -> None:
        for child in self.children:
            child.kill()
            child.wait()
        shutil.rmtree(self.dir, ignore_errors=True)
