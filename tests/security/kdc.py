# SPDX-License-Identifier: Apache-2.0
"""An MIT Kerberos realm on loopback, with all its files in a stage's directory."""

import secrets
from pathlib import Path

from tests.stage.stage import Stage, eventually

REALM = "WEIR.TEST"
# Where bazel/ensure-packages.sh unpacks the KDC, unless it is installed.
PREFIX = Path("/usr" if Path("/usr/sbin/krb5kdc").exists() else "/var/cache/weir-tests/usr")

CONFIGURATION = """
[libdefaults]
default_realm = {realm}
dns_lookup_kdc = false
dns_lookup_realm = false
dns_canonicalize_hostname = false
rdns = false
qualify_shortname = ""
[realms]
{realm} = {{
  kdc = 127.0.0.1:{port}
  kdc_listen = 127.0.0.1:{port}
  kdc_tcp_listen = 127.0.0.1:{port}
  database_name = {folder}/principals
  key_stash_file = {folder}/stash
}}
[dbmodules]
db_module_dir = {modules}
[logging]
default = STDERR
"""


class Kdc:
    """Every program that the stage starts afterwards uses this realm."""

    def __init__(self, stage: Stage) -> None:
        self._stage = stage
        self._folder = stage.folder / "kerberos"
        self._folder.mkdir()
        configuration = self._folder / "krb5.conf"
        configuration.write_text(
            CONFIGURATION.format(
                realm=REALM,
                port=stage.free_ports() + 1,
                folder=self._folder,
                modules=next(PREFIX.glob("lib/*/krb5/plugins/kdb")),
            )
        )
        stage.environment |= {
            "KRB5_CONFIG": str(configuration),
            "KRB5_KDC_PROFILE": str(configuration),
            "KRB5CCNAME": f"FILE:{self._folder}/tickets",
            "KRB5RCACHEDIR": str(self._folder),
        }
        stage.run(PREFIX / "sbin/kdb5_util", "create", "-s", "-P", secrets.token_hex())
        stage.start(PREFIX / "sbin/krb5kdc", "-n", log="kdc.log")

    def keytab(self, principal: str, name: str) -> Path:
        """Creates the principal if need be, gives it a new key, and adds that to NAME.keytab."""
        path = self._folder / f"{name}.keytab"
        for query in (f"addprinc -randkey {principal}", f"ktadd -k {path} {principal}"):
            self._stage.run(PREFIX / "sbin/kadmin.local", "-p", "admin", "-q", query)
        return path

    def log_in(self, principal: str) -> None:
        """Replaces the stage's tickets with one of this principal."""
        keytab = self.keytab(principal, "users")
        eventually(lambda: self._stage.run("kinit", "-k", "-t", keytab, principal))
