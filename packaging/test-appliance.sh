#!/usr/bin/env bash
# Runs the tests that boot build/emulated.qcow2, as root: test-appliance.sh [PATTERN].
# Each gets its own network, mounts and processes, so no guest has a route to this host or beyond.
set -euo pipefail
cd "$(dirname "$0")/.."
declare -A need=([genisoimage]=genisoimage [virsh]=libvirt-clients [iptables]=iptables)
missing=()
for tool in "${!need[@]}"; do command -v "$tool" >/dev/null || missing+=("${need[$tool]}"); done
[ -e /etc/libvirt/qemu.conf ] || missing+=(libvirt-daemon-system)
[ ${#missing[@]} -eq 0 ] || DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
export FUTAGO_TEST_IMAGE=$PWD/build/emulated.qcow2 FUTAGO_BIN=${FUTAGO_BIN:-$PWD/bin/futago}
tests=$("${GO:-go}" test ./packaging -list "${1:-TestAppliance|TestVagrantUp}" | grep ^Test) || { echo "no test matches" >&2 && exit 2; }
status=0
for name in $tests; do
	# A shell is process 1 because it reaps orphans. libvirt waits 40 s for a QEMU that stays a zombie.
	"${GO:-go}" test ./packaging -count=1 -v -timeout 45m -run "^$name\$" \
		-exec "unshare --net --mount --pid --fork --kill-child --mount-proc bash -c '\"\$@\"; exit' init" || status=1
done
exit $status
