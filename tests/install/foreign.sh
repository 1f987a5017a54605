#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs the tarball in a root that imitates other distributions: their NSS modules, preloads, OpenSSL
# settings and places for certificates. The root has no shell and no C library.
#
#   tests/install/foreign.sh TARBALL
#
# Needs root. Its DNS and TLS servers run in a network namespace of its own.
set -euo pipefail
shopt -s inherit_errexit
# shellcheck source=deploy/staging.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../deploy/staging.sh"

[[ $# -eq 1 && -f $1 ]] || { usage >&2 && exit 2; }
[ "$(id -u)" -eq 0 ] || die "this needs root"
need dnsmasq:dnsmasq-base ip:iproute2 openssl:openssl pgrep:procps
# When the first process of the namespaces ends, so do all others, and the mounts.
if [ $$ -ne 1 ]; then
  work=$(mktemp -d)
  trap 'rm -rf --one-file-system "$work"' EXIT
  work=$work unshare --net --pid --fork --kill-child --mount-proc "$0" "$1"
  exit
fi

machine=$work/root
top='/opt/a b:c;d/weir'
address=127.0.0.7
chroot=$(command -v chroot)
variables=()

# The user has no entry in /etc/passwd, so a lookup goes on to the next NSS module.
inside() { env -i HOME=/srv "${variables[@]}" "$chroot" --userspec=4242:4242 "$machine" "$@"; }
weir() { inside /usr/local/bin/weir "$@"; }
dev() { weir dev "$@" --dir /srv/cluster 2>"$work/dev.log" || { cat "$work/dev.log" >&2 && return 1; }; }
write() { install -D -m 644 /dev/stdin "$machine$1"; }
passed() { echo "ok: $*"; }

make_root() {
  mkdir -p "$machine"{"$top",/usr/local/bin,/proc,/dev}
  install -d -o 4242 "$machine"/{srv,tmp}
  mount -t proc proc "$machine/proc"
  for device in null urandom; do
    touch "$machine/dev/$device" && mount --bind "/dev/$device" "$machine/dev/$device"
  done
  tar -xf "$1" -C "$machine$top" --strip-components=1
  ln -s "../../..$top/bin/weir" "$machine/usr/local/bin/weir"
  write /etc/passwd <<<root:x:0:0::/:/sbin/nologin
  write /etc/hosts <<<"127.0.0.1 localhost"$'\n'"$address in-hosts.weir.test"
  write /etc/resolv.conf <<<$'nameserver 127.0.0.53\nsearch weir.test'
  write /etc/credentials <<<$'[default]\naws_access_key_id=a\naws_secret_access_key=b'
}

# Each of these libraries ends the process that loads it.
plant_modules() {
  local name
  compile -x c -shared -fPIC -o "$work/module.so" - <<<'void _exit(int);
    __attribute__((constructor)) static void End(void) { _exit(99); }'
  for name in libnss_{sss,systemd,myhostname,resolve}.so.2 agent.so; do
    write "/usr/lib/$name" <"$work/module.so"
  done
  write /etc/ld.so.preload <<<'/usr/lib/agent.so'
  write /etc/nsswitch.conf <<<$'passwd: sss files systemd\nhosts: files myhostname resolve [!UNAVAIL=return] dns'
  printf '%s\n' openssl_conf=init '[init]' providers=providers '[providers]' fips=fips '[fips]' \
    module=/usr/lib/agent.so activate=1 | write /usr/lib/ssl/openssl.cnf
}

start_servers() {
  local name new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 1)
  for name in ca other; do
    "${new[@]}" -subj "/CN=$name" -keyout "$work/$name.key" -out "$work/$name.crt" 2>/dev/null
    write "/etc/$name.crt" <"$work/$name.crt"
  done
  "${new[@]}" -subj /CN=server -CA "$work/ca.crt" -CAkey "$work/ca.key" -addext basicConstraints=CA:false \
    -addext subjectAltName=DNS:in-dns.weir.test,DNS:in-dns,DNS:in-hosts.weir.test \
    -keyout "$work/server.key" -out "$work/server.crt" 2>/dev/null
  ip link set lo up
  dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --pid-file= --bind-interfaces \
    --listen-address=127.0.0.53 --local=/#/ "--host-record=in-dns.weir.test,$address"
  "$root/tests/install/tls_server.py" "$address" 443 "$work"/server.{crt,key} >>"$work/requests" &
  timeout 30 bash -c "until : </dev/tcp/$address/443; do sleep 0.1; done" 2>/dev/null
}

# These are Weir's three TLS clients. Each prints a pattern for the request that it sends.
grpc() { weir --tls --bootstrap "$1:443" --timeout 1 topic list >&2 || echo '^PRI '; }
download() { weir --bootstrap "$node" schema import "https://$1/registry" >&2 || echo '^GET /registry/'; }
bucket() {
  dev stop >/dev/null || return
  # The node that has just stopped had other settings.
  : >"$work/requests"
  dev start --bucket s3://test/weir --bucket-endpoint "https://$1" \
    --bucket-credentials file:/etc/credentials >/dev/null || return
  weir --bootstrap "$node" check bucket >&2 || echo '^PUT /test/'
}

expect() { # trusts|rejects HOST [CLIENT...]
  local client request outcome clients=("${@:3}")
  [ $# -gt 2 ] || clients=(grpc download bucket)
  for client in "${clients[@]}"; do
    : >"$work/requests"
    request=$("$client" "$2" 2>"$work/log") || { cat "$work/log" >&2 && die "$client could not run"; }
    if grep -q "${request:-^$}" "$work/requests"; then
      outcome=trusts
    elif grep -qi certificate "$work/log"; then
      outcome=rejects
    else
      outcome="does not reach"
    fi
    [ "$outcome" = "$1" ] || { cat "$work/log" >&2 && die "$client $outcome $2"; }
  done
}

check_isolation() {
  local loader=("$machine$top"/lib/weir/ld-*) status=0
  [ -z "$(weir --version 2>&1 >/dev/null || echo failed)" ] || die "weir --version does not run quietly"
  inside "${loader[0]#"$machine"}" --library-path "\$ORIGIN/../../lib/weir" "$top/libexec/weir/weir" \
    --version || status=$?
  [ "$status" -eq 99 ] || die "without weir-audit.so, the planted modules should end the program"
  passed "the system's modules are not loaded"
}

check_processes() {
  local pid
  dev start --controllers 1 --nodes 1 >/dev/null
  node=$(dev status --format json | grep -oP '"endpoint": "\K[^"]+' | tail -1)
  pid=$(pgrep --exact weir-storage) || die "no process is named weir-storage"
  [ "$(tr '\0' ' ' <"/proc/$pid/environ")" = "HOME=/srv " ] || die "the node's environment has changed"
  kill -ABRT "$pid"
  timeout 30 tail --pid "$pid" --sleep-interval 0.1 -f /dev/null
  grep -q '@ .* main$' "$machine"/srv/cluster/logs/node-1.log || die "a crash prints no names of functions"
  dev stop >/dev/null
  weir log inspect /srv/cluster/controller-1 >/dev/null
  dev start >/dev/null
  passed "programs find each other, and keep their names, environment and stack traces"
}

check_lookup_and_trust() {
  local bundle
  for bundle in /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem /etc/ssl/cert.pem \
    /etc/ssl/certs/ca-certificates.crt; do
    rm -rf "$machine"/etc/{pki,ssl}
    write "$bundle" <"$work/ca.crt"
    expect trusts in-dns.weir.test
    passed "DNS, and the authorities in $bundle"
  done
  expect trusts in-hosts.weir.test
  expect trusts in-dns
  passed "/etc/hosts, and the search domain"
  variables=(SSL_CERT_FILE=/etc/other.crt)
  expect rejects in-dns.weir.test grpc download
  expect trusts in-dns.weir.test bucket
  write "$bundle" <"$work/other.crt"
  variables=(SSL_CERT_FILE=/etc/ca.crt)
  expect trusts in-dns.weir.test grpc download
  variables=()
  expect rejects in-dns.weir.test
  passed "SSL_CERT_FILE replaces the system's bundle but for the bucket, and an unknown authority is rejected"
}

# So the checks before this one would have failed if Weir read the system's file.
check_openssl_config() {
  variables=(SSL_CERT_FILE=/etc/ca.crt OPENSSL_CONF=/usr/lib/ssl/openssl.cnf)
  : >"$work/requests"
  grpc in-dns.weir.test &>/dev/null
  if grep -q ^PRI "$work/requests"; then die "OPENSSL_CONF is ignored"; fi
  passed "OPENSSL_CONF applies"
}

make_root "$1"
plant_modules
start_servers
check_isolation
check_processes
check_lookup_and_trust
check_openssl_config
