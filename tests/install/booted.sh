#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# The life of the installed packages under systemd. try.sh runs it in a machine of its own.
set -euxo pipefail
[ -f /srv/cluster ]
[ $# -gt 0 ] || exec timeout 600 "$0" with-timeout
cd /srv
exec >log 2>&1
units=(weir-controller.service weir-storage.service)
trap '[ -e passed ] || journalctl --no-pager -n 40 -u "weir-*"' EXIT

of_units() { systemctl show --value --property "$1" "${units[@]}" | xargs; }
sums() { find /var/lib/weir -type f -exec sha256sum {} + | sort; }

[ "$(of_units UnitFileState)" = "disabled disabled" ]
[ -z "$(systemd-analyze verify --man=no "${units[@]}" 2>&1)" ]
ls /usr/share/man/man{1/weir.1,8/weir-controller.8,8/weir-storage.8}.gz /usr/share/weir/proto/admin/admin.proto
bash -c '. /usr/share/bash-completion/completions/weir && complete -p weir'

systemctl start dbus
runuser --login newcomer -c 'bash -euo pipefail /srv/try'

# Without its settings a service says so once, and is not started over and over.
systemctl start --wait weir-storage || true
[ "$(systemctl show --value --property ExecMainStatus weir-storage)" = 2 ]

bash -euo pipefail cluster
export WEIR_BOOTSTRAP=n1:9292
pids=$(of_units MainPID)
for pid in $pids; do [ "$(stat -c %U "/proc/$pid")" = weir ]; done
seq 1000 >input
weir topic create kept --partitions 1 --replicas 1
weir produce kept input
runuser -u weir -- weir log inspect /var/lib/weir/controller | grep kept

# An upgrade restarts nothing; a crash does.
dpkg --install ./*.deb
[ "$(of_units MainPID)" = "$pids" ]
systemctl kill --signal KILL "${units[@]}"
weir cluster health --wait 60
weir verify kept input

bash -euo pipefail remove
[ "$(of_units ActiveState)" = "inactive inactive" ]
grep -x id=1 /etc/weir/storage.conf
before=$(sums)
dpkg --purge weir-controller weir-storage
[ ! -e /etc/weir ]
[ "$(sums)" = "$before" ]

dpkg --install ./*.deb
bash -euo pipefail cluster
weir verify kept input

# The tarball's units take over the same data, and stop as cleanly.
bash -euo pipefail remove
dpkg --purge weir-controller weir-storage
bash -euo pipefail units
export PATH=/opt/weir/bin:$PATH
bash -euo pipefail cluster
weir verify kept input
[ "$(for pid in $(of_units MainPID); do cat "/proc/$pid/comm"; done | xargs)" = "weir-controller weir-storage" ]
systemctl stop "${units[@]}"
[ "$(of_units ExecMainCode) $(of_units ExecMainStatus)" = "1 1 0 0" ]
touch passed
