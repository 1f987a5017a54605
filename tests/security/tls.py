# SPDX-License-Identifier: Apache-2.0
"""TLS connections with chosen faults, and certificates that `weir cert` would refuse to issue."""

import contextlib
import datetime
import socket
import ssl
from collections.abc import Iterator
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from tests.security.cluster import HOST, SecureCluster
from tests.stage.stage import PATIENCE_S


def reissue(cluster: SecureCluster, stem: str, new_stem: str, days: int, uri: str = "") -> Path:
    """Copies a pair in `certs`, valid for `days` from now. Returns its path without a suffix."""
    old = x509.load_pem_x509_certificate((cluster.certs / f"{stem}.crt").read_bytes())
    signer = serialization.load_pem_private_key((cluster.certs / "ca.key").read_bytes(), None)
    now = datetime.datetime.now(datetime.UTC)
    builder = x509.CertificateBuilder(
        issuer_name=old.issuer,
        subject_name=old.subject,
        public_key=old.public_key(),
        serial_number=x509.random_serial_number(),
    )
    builder = builder.not_valid_before(now - datetime.timedelta(days=400))
    builder = builder.not_valid_after(now + datetime.timedelta(days=days))
    for extension in old.extensions:
        value = extension.value
        if uri and isinstance(value, x509.SubjectAlternativeName):
            hosts = [name for name in value if not isinstance(name, x509.UniformResourceIdentifier)]
            value = x509.SubjectAlternativeName([*hosts, x509.UniformResourceIdentifier(uri)])
        builder = builder.add_extension(value, extension.critical)
    signed = builder.sign(signer, hashes.SHA256())
    (cluster.certs / f"{new_stem}.crt").write_bytes(signed.public_bytes(serialization.Encoding.PEM))
    (cluster.certs / f"{new_stem}.key").write_bytes((cluster.certs / f"{stem}.key").read_bytes())
    return cluster.certs / new_stem


def client_settings(
    cluster: SecureCluster, pair: Path | None = None, listener: str = ""
) -> ssl.SSLContext:
    settings = ssl.create_default_context(cafile=cluster.ca)
    if listener in ("client", "internal"):
        settings.set_alpn_protocols(["h2"])
    if pair:
        settings.load_cert_chain(f"{pair}.crt", f"{pair}.key")
    return settings


@contextlib.contextmanager
def connect(port: int, settings: ssl.SSLContext | None = None) -> Iterator[socket.socket]:
    """In plaintext without `settings`."""
    with socket.create_connection((HOST, port), PATIENCE_S) as plain:
        if settings is None:
            yield plain
        else:
            with settings.wrap_socket(plain, server_hostname=HOST) as secured:
                yield secured


def read_until_closed(connection: socket.socket) -> bytes:
    """Raises TimeoutError if the server keeps the connection open."""
    received = b""
    with contextlib.suppress(ConnectionError, ssl.SSLError):
        while more := connection.recv(65536):
            received += more
    return received


def client_hello() -> bytes:
    outgoing = ssl.MemoryBIO()
    session = ssl.create_default_context().wrap_bio(ssl.MemoryBIO(), outgoing, server_hostname=HOST)
    with contextlib.suppress(ssl.SSLWantReadError):
        session.do_handshake()
    return outgoing.read()


def served_certificate(cluster: SecureCluster, name: str, listener: str) -> bytes | None:
    settings = client_settings(cluster, cluster.certs / "admin", listener)
    with connect(cluster.port(name, listener), settings) as connection:
        assert isinstance(connection, ssl.SSLSocket)
        return connection.getpeercert(binary_form=True)
