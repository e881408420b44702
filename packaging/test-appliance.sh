#!/usr/bin/env bash
# Runs the tests that boot build/futago.qcow2, as root: test-appliance.sh [PATTERN].
# They get their own network, mounts and processes, so no guest has a route to this host or beyond.
set -euo pipefail
cd "$(dirname "$0")/.."
declare -A need=([genisoimage]=genisoimage [virsh]=libvirt-clients [iptables]=iptables)
missing=()
for tool in "${!need[@]}"; do command -v "$tool" >/dev/null || missing+=("${need[$tool]}"); done
[ -e /etc/libvirt/qemu.conf ] || missing+=(libvirt-daemon-system)
[ ${#missing[@]} -eq 0 ] || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
# A shell is process 1 because it reaps orphans. libvirt waits 40 s for a QEMU that stays a zombie.
FUTAGO_TEST_IMAGE=$PWD/build/futago.qcow2 FUTAGO_BIN=${FUTAGO_BIN:-$PWD/bin/futago} \
	exec "${GO:-go}" test ./packaging -count=1 -v -timeout 45m -run "${1:-TestAppliance|TestVagrantUp}" \
	-exec "unshare --net --mount --pid --fork --kill-child --mount-proc bash -c '\"\$@\"; exit' init"
