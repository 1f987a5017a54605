# SPDX-License-Identifier: Apache-2.0
"""Consumers that hand the records of control batches to the application, and that trip over empty
batches."""

import select
import subprocess
import sys
from pathlib import Path

import programs

READERS = Path(__file__).resolve().parent / "readers"
BY_KAFKA_PYTHON = """
import sys, kafka
address, topic = sys.argv[1:]
for record in kafka.KafkaConsumer(topic, bootstrap_servers=address, auto_offset_reset="earliest"):
    print(record.value.decode(), flush=True)
"""


def commands():
    go = programs.CACHE / "go" / "by_kafka_go"
    programs.run("go", "build", "-o", go, ".", cwd=READERS)
    python, wanted = programs.CACHE / "old-python", READERS / "requirements.txt"

    def install():
        programs.run(sys.executable, "-m", "venv", python)
        programs.run(python / "bin/pip", "install", "--quiet", "--requirement", wanted)

    programs.bring(python, wanted, install)
    return {"kafka-go": [go], "kafka-python": [python / "bin/python", "-c", BY_KAFKA_PYTHON]}


def start(stack, address, topic):
    readers = {}
    for name, command in commands().items():
        line = [*command, address, topic]
        readers[name] = subprocess.Popen(line, stdout=subprocess.PIPE, bufsize=0)
        stack.enter_context(readers[name])
        stack.callback(readers[name].kill)
    return readers


def expect(readers, *values):
    for name, reader in readers.items():
        for value in values:
            assert select.select([reader.stdout], [], [], 60)[0], f"{name} does not get {value}"
            line = reader.stdout.readline()
            assert line == f"{value}\n".encode(), f"{name} gets {line} instead of {value}"
