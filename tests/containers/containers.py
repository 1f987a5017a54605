# SPDX-License-Identifier: Apache-2.0
"""The images on a real engine. run.sh runs this inside podman.sh."""

import http.client
import os
import shlex
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
IMAGE = "localhost/weir-standalone:dev"


def attempt(command, text=""):
    words = shlex.split(command)
    return subprocess.run(
        words, input=text, capture_output=True, text=True, timeout=180, cwd=ROOT, check=False
    )


def run(command, text=""):
    done = attempt(command, text)
    assert done.returncode == 0, f"{command}\n{done.stdout}{done.stderr}"
    return done.stdout.strip()


def log_of(container):
    done = attempt(f"podman logs {container}")
    return done.stdout + done.stderr


def status_of(port, path):
    connection = http.client.HTTPConnection("localhost", port, timeout=30)
    try:
        connection.request("GET", path)
        return connection.getresponse().status
    finally:
        connection.close()


def produce(server="localhost:9092"):
    run(f"kcat -P -b {server} -t orders", "hello\n")


def consume(server="localhost:9092"):
    return run(f"kcat -b {server} -G shop -o beginning -c 1 orders")


def setUpModule():
    assert os.environ.get("CONTAINERS_CONF") == "/run/containers.conf", "run this with run.sh"
    # Ryuk and the start-up checks need images from a registry.
    os.environ["TESTCONTAINERS_RYUK_DISABLED"] = "true"
    os.environ["TESTCONTAINERS_CHECKS_DISABLE"] = "true"
    os.environ["TESTCONTAINERS_HOST_OVERRIDE"] = "localhost"
    os.environ["TESTCONTAINERS_CONNECTION_MODE"] = "docker_host"


class Image(unittest.TestCase):
    def start(self, options="", arguments=""):
        container = run(f"podman run -d -p 127.0.0.1:9092:9092 {options} {IMAGE} {arguments}")
        self.addCleanup(attempt, f"podman rm --force {container}")
        self.await_health(container)
        return container

    def await_health(self, container):
        deadline = time.monotonic() + 40
        while attempt(f"podman healthcheck run {container}").returncode != 0:
            if time.monotonic() > deadline:
                self.fail(log_of(container))
            time.sleep(0.3)

    def directory(self, owner):
        path = Path(self.enterContext(tempfile.TemporaryDirectory()))
        os.chown(path, owner, owner)
        return path

    def assert_fails(self, command, message):
        done = attempt(command)
        self.assertNotEqual(done.returncode, 0, command)
        self.assertIn(message, done.stderr)

    def test_starts_without_arguments_and_stops_on_sigterm(self):
        container = self.start("-p 127.0.0.1:18081:8081 -p 127.0.0.1:19295:9295")
        produce()
        self.assertEqual(consume(), "hello")
        self.assertEqual([status_of(18081, "/subjects"), status_of(19295, "/")], [200, 200])
        self.assertIn("orders", run(f"podman exec {container} weir topic list"))
        self.assertEqual(run(f"podman exec {container} id -u"), "1000")
        self.assertIn("is on no volume", log_of(container))
        run(f"podman stop --time 3 {container}")
        self.assertEqual(run(f"podman wait {container}"), "0")

    def test_is_healthy_only_while_it_serves(self):
        self.assert_fails(f"podman run --rm {IMAGE} weir-ready", "has not started")
        container = self.start()
        produce()
        run(f"podman exec {container} sh -c 'kill -STOP $(pidof weir-storage)'")
        self.assert_fails(f"podman healthcheck run {container}", "")
        run(f"podman restart --time 0 {container}")
        self.await_health(container)
        self.assertEqual(consume(), "hello")

    def test_the_usual_health_checks_work(self):
        shell = f"podman exec {self.start(arguments='-c num.partitions=5')} sh -c"
        topics = "kafka-topics.sh --bootstrap-server=localhost:9092"
        for check in (
            "nc -z localhost 9092",
            "echo >/dev/tcp/localhost/9092",
            "kafka-cluster cluster-id --bootstrap-server localhost:9092 | grep ID",
            f"{topics} --list",
            f"{topics} --describe",
            f"{topics} --create --topic orders",
            f"{topics} --list | grep -x orders",
            f'{topics} --describe --topic orders | grep "count: *5"',
        ):
            run(f"{shell} '{check}'")
        self.assert_fails(f"{shell} 'nc -z localhost 9093'", "")
        self.assert_fails(f"{shell} 'cub kafka-ready -b localhost:8081 1 1'", "no Kafka listener")
        self.assert_fails(f"{shell} '{topics} --alter'", "does not support")
        self.assert_fails(f"{shell} kafka-console-consumer.sh", "does not support")

    def test_the_data_is_on_the_mounted_volume(self):
        for target, options in (
            ("/var/lib/weir", "-e KAFKA_LOG_DIRS=/elsewhere"),
            ("/tmp/kafka-logs", ""),
            ("'/my data'", "-e 'KAFKA_LOG_DIRS=/my data' -v other:/var/lib/kafka/data"),
        ):
            directory = self.directory(owner=1000)
            container = self.start(f"-v {directory}:{target} {options}")
            run(f"podman rm --force {container}")
            self.assertTrue((directory / "weir/node-1").is_dir(), target)

    def test_refuses_what_it_cannot_honour(self):
        of_kafka = self.directory(owner=1000)
        (of_kafka / "meta.properties").touch()
        for options, message in (
            (f"-v {of_kafka}:/var/lib/kafka/data", "holds Kafka's data"),
            (f"-v {self.directory(owner=0)}:/var/lib/kafka/data", "cannot write"),
            ("-e KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093,2@b:9093", "several containers"),
            ("-e KAFKA_LISTENERS=SASL_SSL://:9092", "needs TLS or SASL"),
        ):
            self.assert_fails(f"podman run --rm {options} {IMAGE}", message)

    def test_only_it_has_a_shell_and_it_has_the_licences(self):
        for name in ("weir", "weir-controller", "weir-storage"):
            self.assert_fails(f"podman run --rm --entrypoint sh localhost/{name}:dev", "not found")
        files = "/usr/share/doc/{bash,busybox,netcat-openbsd}/copyright"
        run(f"podman run --rm {IMAGE} bash -c 'ls {files}'")


class Compose(unittest.TestCase):
    def setUp(self):
        done = threading.Event()

        # Podman leaves the timers of health checks to systemd, which it cannot reach here.
        def check_health():
            while not done.wait(1):
                for container in attempt("podman ps --quiet").stdout.split():
                    attempt(f"podman healthcheck run {container}")

        thread = threading.Thread(target=check_health)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(done.set)

    def check_durability(self, file, services="", preparation="ps"):
        compose = f"docker-compose --file {file}"
        self.addCleanup(run, f"{compose} down --volumes --timeout 1")
        run(f"{compose} up --detach --wait --wait-timeout 90 {services}")
        run(f"{compose} {preparation}")
        produce()
        run(f"{compose} down")
        run(f"{compose} up --detach --wait --wait-timeout 90 {services}")
        self.assertEqual(consume(), "hello")
        return compose

    def test_one_service(self):
        self.check_durability("deploy/compose/compose.standalone.yaml")
        self.assertEqual([status_of(8081, "/subjects"), status_of(9295, "/")], [200, 200])
        weir = f"{os.environ['WEIR_BIN']}/cli/weir --bootstrap localhost:9292"
        run(f"{weir} produce orders", "again\n")

    def test_three_nodes(self):
        create = "exec -T node-1 weir topic create orders --replicas 3"
        self.check_durability("deploy/compose/compose.yaml", "node-1 node-2 node-3", create)

    def test_a_file_for_apache_kafka(self):
        compose = self.check_durability("tests/containers/apache.yaml")
        self.assertIn("with 3 partitions", run("kcat -L -b localhost:9092 -t orders"))
        self.assertIn("KAFKA_NODE_ID has no effect", log_of(run(f"{compose} ps --quiet")))

    def test_a_file_for_confluent(self):
        self.check_durability("tests/containers/confluent.yaml", preparation="run -T --rm topics")
        self.assertIn("with 2 partitions", run("kcat -L -b localhost:9092 -t payments"))


class Testcontainers(unittest.TestCase):
    def test_python(self):
        from testcontainers.community.kafka import KafkaContainer

        # with_kraft() takes the tag for Confluent's version.
        tagged = IMAGE.replace(":dev", ":7.6.0")
        run(f"podman tag {IMAGE} {tagged}")
        for container in (KafkaContainer(IMAGE), KafkaContainer(tagged).with_kraft()):
            with container as kafka:
                produce(kafka.get_bootstrap_server())
                self.assertEqual(consume(kafka.get_bootstrap_server()), "hello")

    def test_java(self):
        java = "java -XX:TieredStopAtLevel=1 tests/containers/KafkaModules.java"
        self.assertEqual(run(f"{java} {IMAGE}").split(), ["apache", "confluent"])


if __name__ == "__main__":
    unittest.main()
