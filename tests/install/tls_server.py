#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Prints the first line that each client sends over TLS: tls_server.py ADDRESS PORT CERTIFICATE KEY

A client sends nothing unless it trusts the certificate. Each gets 403, so that it gives up.
"""

import contextlib
import socketserver
import ssl
import sys

tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(sys.argv[3], sys.argv[4])
tls.set_alpn_protocols(["h2", "http/1.1"])


class Connection(socketserver.BaseRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError), tls.wrap_socket(self.request, server_side=True) as peer:
            if request := peer.recv(65536):
                print(request.splitlines()[0].decode(errors="replace"), flush=True)
                peer.sendall(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n")


socketserver.ThreadingTCPServer((sys.argv[1], int(sys.argv[2])), Connection).serve_forever()
