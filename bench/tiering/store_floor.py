# SPDX-License-Identifier: Apache-2.0
"""The floor of tiering: only the transfers and checksums that any broker must do."""

import collections
import concurrent.futures
import contextlib
import ctypes
import itertools
import os
import socket
import threading
import time
from collections.abc import Callable, Iterable, Iterator

import ranged_gets
from ranged_gets import Range

OBJECT_BYTES_MAX = 16 << 20
UPLOAD_CONNECTIONS = 4
DOWNLOAD_CONNECTIONS = 8
# As the lean client asks for.
FETCH_BYTES = 4 << 20
ISAL = ctypes.CDLL("libisal.so.2")


def consume(connection: socket.socket) -> None:
    """Sends one fetch at a time. A response is its size and its bytes."""
    buffer = bytearray(FETCH_BYTES)
    with connection:
        while True:
            connection.sendall(b"?")
            size = int.from_bytes(connection.recv(4, socket.MSG_WAITALL))
            if size == 0:
                return
            connection.recv_into(buffer, size, socket.MSG_WAITALL)


@contextlib.contextmanager
def consumer() -> Iterator[Callable[[memoryview], None]]:
    """Yields a function that answers a consumer's next fetch."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        client = socket.create_connection(listener.getsockname())
        server = listener.accept()[0]
    server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def respond(records: memoryview) -> None:
        server.recv(1)
        server.sendall(len(records).to_bytes(4))
        server.sendall(records)

    with concurrent.futures.ThreadPoolExecutor(1) as pool, server:
        pool.submit(consume, client)
        yield respond
        server.recv(1)


class Download:
    """A connection, and a buffer that it reuses."""

    def __init__(self, address: str) -> None:
        self._connection = ranged_gets.connect(address)
        # Filled, so that its pages exist before the clock starts.
        self._buffer = memoryview(bytearray(b"x") * OBJECT_BYTES_MAX)

    def read(self, part: Range) -> memoryview:
        size = ranged_gets.get(self._connection, part).readinto(self._buffer)
        ISAL.crc32_iscsi((ctypes.c_char * size).from_buffer(self._buffer), size, 0)
        return self._buffer[:size]


def replay(address: str, ranges: Iterable[Range]) -> float:
    """Downloads ahead, checksums, and serves a consumer in order. Returns the MB/s."""
    downloads = [Download(address) for _ in range(DOWNLOAD_CONNECTIONS)]
    sent = 0
    start = time.monotonic()
    with consumer() as respond, concurrent.futures.ThreadPoolExecutor(len(downloads)) as pool:
        turns = zip(itertools.cycle(downloads), ranges)
        started = (pool.submit(download.read, part) for download, part in turns)
        ahead = collections.deque(itertools.islice(started, len(downloads)))
        while ahead:
            records = ahead.popleft().result()
            for position in range(0, len(records), FETCH_BYTES):
                respond(records[position : position + FETCH_BYTES])
            sent += len(records)
            ahead.extend(itertools.islice(started, 1))
    return sent / 1e6 / (time.monotonic() - start)


def ranges_of(sizes: dict[str, int]) -> list[Range]:
    """One for each object. The index that exceeds a full one is left out."""
    return [(key, 0, min(size, OBJECT_BYTES_MAX) - 1) for key, size in sizes.items()]


@contextlib.contextmanager
def in_background(work: Callable[[threading.Event], object], threads: int) -> Iterator[None]:
    """`work` returns when its event is set."""
    stopped = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(threads) as pool:
        running = [pool.submit(work, stopped) for _ in range(threads)]
        try:
            yield
        finally:
            stopped.set()
        for each in running:
            each.result()


def replaying(address: str, sizes: dict[str, int]) -> contextlib.AbstractContextManager[None]:
    def repeat(stopped: threading.Event) -> None:
        ranges = itertools.cycle(ranges_of(sizes))
        replay(address, itertools.takewhile(lambda _: not stopped.is_set(), ranges))

    return in_background(repeat, 1)


@contextlib.contextmanager
def uploading(address: str, mb_per_s: float) -> Iterator[None]:
    """PUTs prebuilt objects at this rate, and deletes them at the end."""
    body = os.urandom(OBJECT_BYTES_MAX)
    interval_s = OBJECT_BYTES_MAX / 1e6 / mb_per_s
    numbers = itertools.count()
    start = time.monotonic()

    def upload(stopped: threading.Event) -> None:
        with contextlib.closing(ranged_gets.connect(address)) as connection:
            for number in numbers:
                if stopped.wait(start + number * interval_s - time.monotonic()):
                    return
                ranged_gets.request(connection, "PUT", f"floor/{number}", body).read()

    with in_background(upload, UPLOAD_CONNECTIONS):
        yield
    with contextlib.closing(ranged_gets.connect(address)) as connection:
        for number in range(next(numbers)):
            ranged_gets.request(connection, "DELETE", f"floor/{number}").read()
