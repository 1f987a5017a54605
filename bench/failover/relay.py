# SPDX-License-Identifier: Apache-2.0
"""A TCP relay on loopback, which can refuse its connections or stop forwarding their bytes."""

import contextlib
import socket
import threading
from collections.abc import Iterator

LOOPBACK = "127.0.0.1"


def shut_down(*sockets: socket.socket) -> None:
    for each in sockets:
        with contextlib.suppress(OSError):
            each.shutdown(socket.SHUT_RDWR)


class Relay:
    def __init__(self, port: int, target_port: int) -> None:
        self.address = f"{LOOPBACK}:{port}"
        self.target = f"{LOOPBACK}:{target_port}"
        self._target_port = target_port
        self._connections: set[socket.socket] = set()
        self._is_forwarding = threading.Event()
        self._is_forwarding.set()
        self._listener = socket.create_server((LOOPBACK, port))
        self._listen()

    @contextlib.contextmanager
    def refusing(self) -> Iterator[None]:
        """Ends all connections and refuses new ones, as a proxy does that restarts."""
        self._require_connections()
        self._disconnect()
        try:
            yield
        finally:
            self._listen()

    @contextlib.contextmanager
    def silent(self) -> Iterator[None]:
        """Forwards nothing and closes nothing, like a network that drops packets."""
        self._require_connections()
        self._is_forwarding.clear()
        try:
            yield
        finally:
            self._is_forwarding.set()

    def close(self) -> None:
        self._disconnect()
        self._listener.close()

    def _require_connections(self) -> None:
        if not self._connections:
            raise SystemExit(f"nothing uses the relay to {self.target}, so a cut has no effect")

    def _listen(self) -> None:
        self._listener.listen()
        self._acceptor = threading.Thread(target=self._accept, daemon=True)
        self._acceptor.start()

    def _disconnect(self) -> None:
        # The listener stays bound, so that no other socket takes its port meanwhile.
        shut_down(self._listener)
        self._acceptor.join()
        shut_down(*self._connections.copy())

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                self._connections.add(client)
                threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client: socket.socket) -> None:
        with client, socket.socket() as server, contextlib.suppress(OSError):
            server.connect((LOOPBACK, self._target_port))
            responses = threading.Thread(target=self._forward, args=(server, client), daemon=True)
            responses.start()
            self._forward(client, server)
            responses.join()
        self._connections.discard(client)

    def _forward(self, source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while chunk := source.recv(1 << 16):
                self._is_forwarding.wait()
                sink.sendall(chunk)
        self._is_forwarding.wait()
        shut_down(source, sink)
