# SPDX-License-Identifier: Apache-2.0
"""An OAuth issuer on loopback: it serves its keys over HTTPS and signs any claims."""

import http.server
import json
import socket
import ssl
import threading
import time
from pathlib import Path
from typing import Any

from jwcrypto import jwk, jwt

from tests.stage.stage import Stage

ISSUER = "https://issuer.test"
AUDIENCE = "weir"
KEY_TYPES = {
    "RS256": {"kty": "RSA", "size": 2048},
    "PS256": {"kty": "RSA", "size": 2048},
    "ES256": {"kty": "EC", "crv": "P-256"},
    "EdDSA": {"kty": "OKP", "crv": "Ed25519"},
}


class SigningKey:
    def __init__(self, name: str, algorithm: str = "ES256") -> None:
        self.header = {"alg": algorithm, "kid": name}
        self.key = jwk.JWK.generate(kid=name, **KEY_TYPES[algorithm])

    def token(self, user: str, **claims: Any) -> str:
        now = int(time.time())
        usual = {"iss": ISSUER, "aud": AUDIENCE, "sub": user, "iat": now, "exp": now + 3600}
        token = jwt.JWT(header=self.header, claims=usual | claims)
        token.make_signed_token(self.key)
        return str(token.serialize())


class KeysPage(http.server.BaseHTTPRequestHandler):
    server: "Issuer"

    def do_GET(self) -> None:
        keys = [json.loads(each.key.export_public()) for each in self.server.keys]
        body = json.dumps({"keys": keys}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


class Issuer(http.server.HTTPServer):
    """Tests change `keys` and `certificate` (a path without .crt or .key) while it runs."""

    def __init__(self, stage: Stage, keys: list[SigningKey]) -> None:
        super().__init__(("127.0.0.1", 0), KeysPage)
        self.keys = keys
        self.certificate = Path()
        self.url = f"https://127.0.0.1:{self.server_port}/keys"
        stage.callback(self.server_close)
        threading.Thread(target=self.serve_forever, daemon=True).start()
        stage.callback(self.shutdown)

    def get_request(self) -> tuple[socket.socket, Any]:
        settings = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        settings.load_cert_chain(f"{self.certificate}.crt", f"{self.certificate}.key")
        connection, address = super().get_request()
        return settings.wrap_socket(connection, server_side=True), address
