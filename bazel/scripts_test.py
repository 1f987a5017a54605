#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""What ./quickstart, ./test and their scripts decide, on fake systems with fake programs."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SOURCE = Path(__file__).absolute().parents[1]
FILES = [
    "quickstart",
    "test",
    ".devcontainer/Dockerfile",
    ".devcontainer/run",
    "bazel/debian-packages.txt",
    "bazel/ensure-packages.sh",
    "bazel/system.sh",
]
REAL = "awk bash cat cksum cut dirname env grep install mktemp rm sed sha256sum sort touch tr true"
# Each has its state in files of $FAKE, and every call is appended to $FAKE/calls.
FAKES = {
    "id": 'cat "$FAKE/uid"',
    "sudo": 'exec "$@"',
    "uname": 'if [ "$1" = -s ]; then echo Darwin; else echo arm64; fi',
    "dpkg": 'cat "$FAKE/architecture"',
    "dpkg-query": 'cat "$FAKE/installed"',
    "apt-cache": r"""
        for name in "${@:2}"; do
          if grep -qxF "$name" "$FAKE/lacking"; then version='(none)'; else version=1; fi
          printf '%s:\n  Installed: (none)\n  Candidate: %s\n' "$name" "$version"
        done""",
    "apt-get": r"""
        case $3 in
        install) printf 'installed all %s 1\n' "${@:6}" >>"$FAKE/installed" ;;
        download) for name in "${@:4}"; do touch "${name}_1_all.deb"; done ;;
        esac""",
    "dpkg-deb": r"""
        for program in bin/prometheus bin/promtool sbin/krb5kdc sbin/kadmin.local; do
          install -D /dev/null "$3/usr/$program"
        done""",
    "bazel": "",
}
ENGINE = r"""
    case $1 in
    info) [ ! -e "$FAKE/${0##*/}-is-down" ] ;;
    image) [ -e "$FAKE/image" ] ;;
    build) touch "$FAKE/image" ;;
    container) [ -e "$FAKE/running" ] && echo true ;;
    rm) rm -f "$FAKE/running" ;;
    run)
      if [ -e "$FAKE/9092-is-taken" ] && [[ $* == *:9092:* ]]; then
        echo "port is already allocated" >&2 && exit 125
      fi
      touch "$FAKE/running" ;;
    exec) if [[ $* == *" state "* ]]; then cat "$FAKE/state"; else exit "$(cat "$FAKE/status")"; fi ;;
    esac"""

# The lines of os-release, and debian_version.
DEBIAN_11 = ('ID=debian VERSION_ID="11"', "11.11")
DEBIAN_12 = ('ID=debian VERSION_ID="12"', "12.11")
DEBIAN_13 = ('ID=debian VERSION_ID="13"', "13.1")
DEBIAN_TESTING = ("ID=debian", "forky/sid")
UBUNTU_22 = ('ID=ubuntu ID_LIKE=debian VERSION_ID="22.04"', "bookworm/sid")
UBUNTU_23 = ('ID=ubuntu ID_LIKE=debian VERSION_ID="23.10"', "trixie/sid")
UBUNTU_24 = ('ID=ubuntu ID_LIKE=debian VERSION_ID="24.04"', "trixie/sid")
MINT_21 = ('ID=linuxmint ID_LIKE=ubuntu VERSION_ID="21.3"', "bookworm/sid")
MINT_22 = ('ID=linuxmint ID_LIKE=ubuntu VERSION_ID="22"', "trixie/sid")
FEDORA = ("ID=fedora VERSION_ID=42", "")
ENSURE = "bazel/ensure-packages.sh"


class Machine(unittest.TestCase):
    def setUp(self):
        self.fake = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.clone = self.fake / "my clone"
        for name in FILES:
            (self.clone / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(SOURCE / name, self.clone / name)
        for folder in ("bin", "etc"):
            (self.fake / folder).mkdir()
        for name in REAL.split():
            (self.fake / "bin" / name).symlink_to(shutil.which(name))
        for name, script in FAKES.items():
            self.add_program(name, script)
        self.set(uid=1000, architecture="amd64", installed="", lacking="", state="idle", status=0)
        self.become(DEBIAN_13)

    def add_program(self, name, script):
        path = self.fake / "bin" / name
        path.write_text(f'#!/bin/bash\necho "{name} $*" >>"$FAKE/calls"\n{script}\n')
        path.chmod(0o755)

    def set(self, **files):
        for name, text in files.items():
            (self.fake / name).write_text(f"{text}\n")

    def become(self, system):
        (self.fake / "etc/os-release").write_text(system[0].replace(" ", "\n") + "\n")
        (self.fake / "etc/debian_version").write_text(system[1])

    def script(self, name, *arguments, status=0, **environment):
        """Returns what it says on standard error."""
        self.set(calls="")
        places = {"PATH": self.fake / "bin", "FAKE": self.fake, "WEIR_TEST_SYSTEM_ROOT": self.fake}
        ended = subprocess.run(
            [self.clone / name, *arguments],
            cwd=self.fake,
            env=places | environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertEqual(ended.returncode, status, ended.stdout + ended.stderr)
        return ended.stderr

    def calls(self, start):
        lines = (self.fake / "calls").read_text().splitlines()
        return "\n".join(line for line in lines if line.startswith(start))

    def apt(self, verb):
        """The packages that the last script gave to this command of apt-get."""
        words = self.calls(f"apt-get -o DPkg::Lock::Timeout=300 {verb}").split()[4:]
        return [word for word in words if not word.startswith("-")]


class Packages(Machine):
    def test_debian_12_and_13_are_silent_once_all_is_installed(self):
        for system, architecture in ((DEBIAN_12, "amd64"), (DEBIAN_13, "arm64")):
            self.become(system)
            self.set(architecture=architecture)
            self.script(ENSURE, "--servers")
            self.assertEqual(self.script(ENSURE, "--servers"), "")
            self.assertEqual(self.calls("sudo"), "")

    def test_similar_systems_get_a_warning(self):
        for system in (UBUNTU_24, MINT_22, DEBIAN_TESTING):
            self.become(system)
            self.assertIn("warning: Weir is tested on Debian", self.script(ENSURE), system)

    def test_other_systems_are_left_alone(self):
        for system in (DEBIAN_11, UBUNTU_22, UBUNTU_23, MINT_21, FEDORA):
            self.become(system)
            self.assertIn(".devcontainer/run", self.script(ENSURE, status=2), system)
            self.assertEqual(self.calls("apt"), "")
        self.become(DEBIAN_13)
        self.set(architecture="armhf")
        self.assertIn("on armhf", self.script(ENSURE, status=2))

    def test_the_first_alternative_that_apt_has_is_installed_also_after_an_upgrade(self):
        self.set(lacking="libllhttp-dev")
        self.script(ENSURE)
        self.assertIn("libhttp-parser-dev", self.apt("install"))
        self.assertEqual(self.script(ENSURE), "")
        self.set(lacking="")
        self.script(ENSURE)
        self.assertEqual(self.apt("install"), ["libllhttp-dev"])

    def test_a_package_of_another_architecture_does_not_count(self):
        self.set(installed="installed arm64 libssl-dev 1\ninstalled amd64 libre2-dev 1")
        self.script(ENSURE)
        self.assertIn("libssl-dev", self.apt("install"))
        self.assertNotIn("libre2-dev", self.apt("install"))

    def test_what_apt_lacks_is_named_and_nothing_is_installed(self):
        self.become(UBUNTU_24)
        self.set(lacking="clang-19\nlibverto1\nlibverto1t64\nkrb5-kdc")
        said = self.script(ENSURE, "--servers", status=2)
        self.assertIn("does not have: clang-19, libverto1t64 or libverto1, krb5-kdc\n", said)
        self.assertIn("universe", said)
        self.assertEqual(self.apt("install"), [])

    def test_without_sudo_it_says_what_to_run_as_root(self):
        (self.fake / "bin/sudo").unlink()
        self.assertIn('--servers" as root', self.script(ENSURE, "--servers", status=2))
        self.set(uid=0)
        self.script(ENSURE, "--servers")

    def test_servers_are_unpacked_again_after_an_upgrade(self):
        self.become(DEBIAN_12)
        self.set(lacking="promtool")
        self.script(ENSURE, "--servers")
        self.assertEqual(self.apt("download"), ["prometheus", "krb5-kdc", "krb5-admin-server"])
        self.become(DEBIAN_13)
        self.set(lacking="")
        self.script(ENSURE, "--servers")
        self.assertEqual(self.apt("download")[:3], ["prometheus", "promtool", "krb5-kdc"])

    def test_only_what_the_build_reads_changes_the_fingerprint(self):
        def after_installing(package):
            with (self.fake / "installed").open("a") as installed:
                installed.write(f"installed amd64 {package} 2\n")
            self.script(ENSURE, "--servers")
            return (self.clone / "system.bazelrc").read_text()

        self.script(ENSURE)
        seen = {(self.clone / "system.bazelrc").read_text()}
        self.assertIn(after_installing("libfoo-dev"), seen)
        for package in ("clang-19", "libstdc++-14-dev", "libc6-dev", "libgrpc++-dev"):
            text = after_installing(package)
            self.assertNotIn(text, seen, package)
            seen.add(text)

    def test_ubuntu_tests_all_but_the_browser_and_says_so(self):
        self.become(UBUNTU_24)
        self.assertIn("Not run: //tests/console:console_test", self.script("test"))
        self.assertNotIn("chromium", self.apt("install"))
        self.assertTrue(self.calls("bazel").endswith("-- //... -//tests/console:console_test"))

    def test_the_value_of_an_option_is_no_target(self):
        for option in ("--config", "-c"):
            self.script("test", option, "opt")
            self.assertTrue(self.calls("bazel").endswith(f"{option} opt //..."))

    def test_a_run_without_tests_fails(self):
        self.add_program("bazel", "exit 4")
        self.assertIn("No test ran", self.script("test", "--jobs", "2", status=4))

    def test_a_trial_of_built_programs_installs_only_kcat(self):
        self.become(UBUNTU_22)
        self.add_program("weir", "exit 7")
        self.add_program("date", "echo 0")
        self.script("quickstart", "--bin", "bin", status=7)
        self.assertEqual(self.apt("install"), ["kcat"])
        self.assertEqual(self.calls("bazel"), "")
        self.assertIn("weir dev start --force", self.calls("weir"))


class Containers(Machine):
    def setUp(self):
        super().setUp()
        self.become(FEDORA)

    def test_without_an_engine_two_lines_say_what_to_do(self):
        (self.fake / "etc/os-release").unlink()
        (self.fake / "bin/dpkg").unlink()
        for name in ("quickstart", "test"):
            problem, advice = self.script(name, status=2).splitlines()
            self.assertIn("this is macOS on arm64", problem)
            self.assertIn("Install Docker or Podman", advice)

    def test_an_engine_that_does_not_answer_is_named_or_passed_over(self):
        self.add_program("docker", ENGINE)
        (self.fake / "docker-is-down").touch()
        _, advice = self.script("test", status=2).splitlines()
        self.assertIn('"docker info"', advice)
        self.add_program("podman", ENGINE)
        self.script("test")
        self.assertIn("./test", self.calls("podman exec"))

    def test_arguments_and_the_exit_code_pass_through(self):
        self.add_program("docker", ENGINE)
        self.set(status=3)
        self.script("test", "--config=asan", "//cli/...", status=3)
        self.assertIn("./test --config=asan //cli/...", self.calls("docker exec"))
        self.assertNotIn("--tty", self.calls("docker exec"))
        self.assertIn(f"--volume {self.clone}:/weir ", self.calls("docker run"))

    def test_the_image_is_built_once_and_the_container_stays_only_while_it_is_busy(self):
        self.add_program("docker", ENGINE)
        self.script("quickstart", "--stop")
        self.assertIn("Dockerfile", self.calls("docker build"))
        self.assertFalse((self.fake / "running").exists())
        self.set(state="busy")
        self.script("quickstart")
        self.assertEqual(self.calls("docker build"), "")
        self.script(".devcontainer/run", "weir", "topic", "list")
        self.assertEqual(self.calls("docker run") + self.calls("docker rm"), "")

    def test_ports_are_published_on_loopback_and_move_if_they_are_taken(self):
        self.add_program("docker", ENGINE)
        (self.fake / "9092-is-taken").touch()
        self.script("quickstart")
        started = self.calls("docker run").splitlines()[-1]
        self.assertIn("--kafka-port 19092", started)
        self.assertIn("--publish 127.0.0.1:19092:7001", started)
        self.assertEqual(started.count("--publish"), started.count("--publish 127.0.0.1:"))

    def test_debian_uses_a_container_only_when_asked(self):
        self.become(DEBIAN_13)
        self.add_program("docker", ENGINE)
        self.add_program("podman", ENGINE)
        self.script("test")
        self.assertEqual(self.calls("docker") + self.calls("podman"), "")
        self.script("test", WEIR_CONTAINER="podman")
        self.assertIn("./test", self.calls("podman exec"))
        self.assertIn("docker or podman", self.script("test", status=2, WEIR_CONTAINER="yes"))


if __name__ == "__main__":
    unittest.main()
