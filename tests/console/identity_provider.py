# SPDX-License-Identifier: Apache-2.0
"""An OpenID Connect provider on loopback, with a login page, that checks its client strictly."""

import base64
import hashlib
import html
import http.server
import json
import secrets
import socket
import ssl
import threading
import urllib.parse
from pathlib import Path
from typing import Any

from tests.security.issuer import SigningKey
from tests.stage.stage import Stage

CLIENT_ID = "weir-console"
CLIENT_SECRET = "s3cret+/= of the test"
USERS = {"carol": ["ops"], "dave": []}


class Endpoints(http.server.BaseHTTPRequestHandler):
    server: "IdentityProvider"

    def do_GET(self) -> None:
        path, _, query = self.path.partition("?")
        issuer = self.server.issuer
        if path == "/realm/.well-known/openid-configuration":
            urls = {
                "authorization_endpoint": f"{issuer}/login",
                "token_endpoint": f"{issuer}/token",
            }
            self._send(200, json.dumps({"issuer": issuer} | urls))
        elif path == "/realm/keys":
            self._send(200, json.dumps({"keys": [json.loads(self.server.key.key.export_public())]}))
        elif path == "/realm/login":
            self._send(200, self._login_page(dict(urllib.parse.parse_qsl(query))), "text/html")
        else:
            self._send(404, "{}")

    def _login_page(self, request: dict[str, str]) -> str:
        def link(label: str, **result: str) -> str:
            query = urllib.parse.urlencode({"state": request["state"]} | result)
            return f'<p><a href="{html.escape(request["redirect_uri"])}?{query}">{label}</a>'

        links = [link("Cancel", error="access_denied")]
        for user in USERS:
            code = secrets.token_urlsafe()
            self.server.grants[code] = request | {"user": user}
            links.append(link(user, code=code))
        return f"<!doctype html><h1>Identity provider</h1>{''.join(links)}"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        form = dict(urllib.parse.parse_qsl(body))
        client = base64.b64decode(self.headers["Authorization"].removeprefix("Basic ")).decode()
        digest = hashlib.sha256(form["code_verifier"].encode()).digest()
        expected = {
            "client_id": CLIENT_ID,
            "response_type": "code",
            "redirect_uri": form["redirect_uri"],
            "code_challenge_method": "S256",
            "code_challenge": base64.urlsafe_b64encode(digest).decode().rstrip("="),
        }
        grant = self.server.grants.pop(form["code"], {})
        credentials = [urllib.parse.unquote_plus(part) for part in client.split(":")]
        if credentials != [CLIENT_ID, CLIENT_SECRET] or not expected.items() <= grant.items():
            self._send(400, '{"error":"invalid_grant"}')
            return
        claims = {"aud": CLIENT_ID, "nonce": grant["nonce"]} | self.server.wrong_claims
        self._send(200, json.dumps({"id_token": self.server.token(grant["user"], **claims)}))

    def _send(self, status: int, text: str, content_type: str = "application/json") -> None:
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_: object) -> None:
        pass


class IdentityProvider(http.server.ThreadingHTTPServer):
    """It is at localhost, which for a browser is another site than a console at 127.0.0.1."""

    def __init__(self, stage: Stage, certificate: Path) -> None:
        """`certificate` is a path without .crt or .key; the files may appear later."""
        super().__init__(("127.0.0.1", 0), Endpoints)
        self.issuer = f"https://localhost:{self.server_port}/realm"
        self.key = SigningKey("only")
        self.grants: dict[str, dict[str, str]] = {}
        self.wrong_claims: dict[str, str] = {}
        self._certificate = certificate
        stage.callback(self.server_close)
        threading.Thread(target=self.serve_forever, daemon=True).start()
        stage.callback(self.shutdown)

    def token(self, user: str, **claims: Any) -> str:
        """Without `claims`, the token of the user's Kafka clients."""
        return self.key.token(
            f"id-of-{user}", iss=self.issuer, name=user, groups=USERS[user], **claims
        )

    def get_request(self) -> tuple[socket.socket, Any]:
        settings = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        settings.load_cert_chain(f"{self._certificate}.crt", f"{self._certificate}.key")
        connection, address = super().get_request()
        secured = settings.wrap_socket(connection, server_side=True, do_handshake_on_connect=False)
        return secured, address

    def handle_error(self, *_: object) -> None:
        """Chromium drops its first connection when it sees an unknown authority."""
