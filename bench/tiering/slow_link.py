# SPDX-License-Identifier: Apache-2.0
"""A relay on loopback that adds latency to each HTTP request, and copies no bytes itself."""

import contextlib
import fcntl
import multiprocessing
import os
import select
import socket
import threading
import time
from collections.abc import Iterator

PIPE_BYTES = 1 << 20


def relay(client: socket.socket, address: str, latency_s: float) -> None:
    host, port = address.rsplit(":", 1)
    with contextlib.ExitStack() as held, contextlib.suppress(OSError), client:
        server = held.enter_context(socket.create_connection((host, int(port))))
        output, intake = os.pipe()
        held.callback(os.close, output)
        held.callback(os.close, intake)
        fcntl.fcntl(intake, fcntl.F_SETPIPE_SZ, PIPE_BYTES)
        for each in (client, server):
            each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        previous = server
        while True:
            source = select.select([server, client], [], [])[0][0]
            # Without pipelining, a request begins when the client sends after the server.
            if source is client and previous is server:
                time.sleep(latency_s)
            previous = source
            left = os.splice(source.fileno(), intake, PIPE_BYTES)
            if not left:
                return
            while left:
                left -= os.splice(output, (server if source is client else client).fileno(), left)


def serve(listener: socket.socket, address: str, latency_s: float) -> None:
    while True:
        client, _ = listener.accept()
        threading.Thread(target=relay, args=(client, address, latency_s), daemon=True).start()


@contextlib.contextmanager
def slow_link(address: str, latency_s: float) -> Iterator[str]:
    """Yields the host:port that leads to `address`."""
    if not latency_s:
        yield address
        return
    with socket.create_server(("127.0.0.1", 0), backlog=256) as listener:
        process = multiprocessing.get_context("spawn").Process(
            target=serve, args=(listener, address, latency_s), daemon=True
        )
        process.start()
        try:
            yield f"127.0.0.1:{listener.getsockname()[1]}"
        finally:
            process.kill()
            process.join()
