# SPDX-License-Identifier: Apache-2.0
"""Three Kafka brokers as a mirror's source, and the logins that a secured one takes."""

import base64
import http.server
import json
import secrets
import subprocess
import threading
import time

import clusters
import kafka_admin
import secured_clusters

BROKERS = 3
USER = "mirror"
PASSWORD = secrets.token_hex()
SETTINGS = [
    "offsets.topic.num.partitions=1",
    "transaction.state.log.num.partitions=1",
    "group.initial.rebalance.delay.ms=0",
]
PROTOCOLS = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL"
LOGIN_MODULES = {
    "SCRAM-SHA-512": "scram.ScramLoginModule required",
    "PLAIN": f'plain.PlainLoginModule required user_{USER}="{PASSWORD}"',
    "OAUTHBEARER": 'oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="a"',
}


class Source(clusters.Kafka):
    def __init__(self, folder, jars, settings=()):
        self.children = []
        try:
            super().__init__(folder, BROKERS, jars, [*SETTINGS, *settings])
        except BaseException:
            self.kill_all()
            raise

    def command(self, main, *words):
        # No broker runs long enough for the second compiler to pay.
        java, *rest = super().command(main, *words)
        return [java, "-XX:TieredStopAtLevel=1", *rest]

    def kill_all(self):
        for child in self.children:
            child.kill()
            child.wait()

    def mirror_options(self):
        return ["--source", self.bootstrap]


class ZooKeeperSource(Source):
    """For releases before 3.3, whose own quorum was not ready for use."""

    def __init__(self, folder, jars):
        (self.port,) = clusters.free_ports(1)
        self.jars = jars
        settings = folder / "zookeeper.properties"
        settings.write_text(
            f"dataDir={folder}/zookeeper\nclientPortAddress=127.0.0.1\n"
            f"clientPort={self.port}\nadmin.enableServer=false\n"
        )
        command = self.command("org.apache.zookeeper.server.ZooKeeperServerMain", settings)
        with (folder / "zookeeper.log").open("w") as log:
            self.zookeeper = subprocess.Popen(command, stdout=log, stderr=log)
        super().__init__(folder, jars)

    def settings_of(self, broker):
        return [
            "process.roles=",
            f"broker.id={broker}",
            f"listeners=PLAINTEXT://{self.bootstrap.split(',')[broker]}",
            f"zookeeper.connect=127.0.0.1:{self.port}",
            "zookeeper.connection.timeout.ms=60000",
            "zookeeper.session.timeout.ms=6000",
        ]

    def create(self, topic, partitions, replicas, flushes):
        """Only the broker that is the controller creates topics."""
        for broker in self.bootstrap.split(","):
            kafka_admin.create_topic(broker, topic, partitions, replicas, {})
        clusters.wait_for(
            topic, 60, lambda: len(clusters.leaders_of(topic, self.bootstrap)) == partitions
        )

    def java(self, main, *words, check=True):
        return "" if main.endswith("StorageTool") else super().java(main, *words, check=check)

    def kill_all(self):
        super().kill_all()
        self.zookeeper.kill()
        self.zookeeper.wait()

    def stop(self):
        self.kill_all()
        super().stop()


class SecuredSource(Source):
    """Each broker also has a SASL_SSL listener, whose sessions last for ten seconds."""

    def __init__(self, folder, jars, bin_folder):
        certs = secured_clusters.issue_certificates(folder, bin_folder)
        self.ca = certs / "ca.crt"
        self.password_file = folder / "password"
        self.password_file.write_text(PASSWORD)
        self.secured = [f"127.0.0.1:{port}" for port in clusters.free_ports(BROKERS)]
        keystore = folder / "keystore.pem"
        keystore.write_text((certs / "node-1.key").read_text() + (certs / "node-1.crt").read_text())
        settings = [
            f"listener.security.protocol.map={PROTOCOLS}",
            f"sasl.enabled.mechanisms={','.join(LOGIN_MODULES)}",
            "connections.max.reauth.ms=10000",
            "ssl.keystore.type=PEM",
            f"ssl.keystore.location={keystore}",
        ]
        settings += [
            f"listener.name.sasl_ssl.{name.lower()}.sasl.jaas.config="
            f"org.apache.kafka.common.security.{module};"
            for name, module in LOGIN_MODULES.items()
        ]
        super().__init__(folder, jars, settings)

    def listeners_of(self, broker):
        return [f"SASL_SSL://{self.secured[broker]}"]

    def tls_options(self):
        return ["--source", ",".join(self.secured), "--source-ca", self.ca]

    def mirror_options(self, mechanism="SCRAM-SHA-512", user=USER):
        login = ["--source-mechanism", mechanism, "--source-user", user]
        return [*self.tls_options(), *login, "--source-password-file", self.password_file]


class TokenEndpoint(http.server.BaseHTTPRequestHandler):
    """Issues the unsigned tokens that Kafka's default validator accepts."""

    def do_POST(self):
        form = self.rfile.read(int(self.headers["Content-Length"]))
        basic = "Basic " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()
        if form != b"grant_type=client_credentials" or self.headers["Authorization"] != basic:
            return self.send_error(401)
        parts = ({"alg": "none"}, {"sub": USER, "exp": int(time.time()) + 300})
        encoded = [base64.urlsafe_b64encode(json.dumps(part).encode()) for part in parts]
        token = b".".join([*encoded, b""]).decode().replace("=", "")
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"access_token": token, "expires_in": 300}).encode())

    def log_message(self, *_):
        pass


def start_token_endpoint():
    """Returns its URL. It serves until this process ends."""
    server = http.server.HTTPServer(("127.0.0.1", 0), TokenEndpoint)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}/token"
