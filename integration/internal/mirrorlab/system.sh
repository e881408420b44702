#!/usr/bin/env bash
# Builds build/mirrorlab.ext4, the root file system of the guests: Debian 12 with DRBD, Samba and PostgreSQL.
set -euo pipefail
cd "$(dirname "$0")/../../../build"
root=$(mktemp -d "$PWD/mirrorlab.XXXXXX")
trap 'rm -rf --one-file-system "$root"' EXIT
chmod 755 "$root"
apt-config dump --format '%F "%v";%n' Acquire >apt.conf # this host's proxy, if any
mmdebstrap --quiet --variant=essential --aptopt=apt.conf --dpkgopt=force-unsafe-io \
	--include=mount,kmod,iproute2,e2fsprogs,dmsetup,socat,drbd-utils,samba,postgresql bookworm "$root"
cp -r kernel/lib/modules "$root/lib/"
for modules in kernel/lib/modules/*; do chroot "$root" depmod "${modules##*/}"; done
rm -f "$root/etc/resolv.conf"
echo '127.0.0.1 localhost alpha beta' >"$root/etc/hosts"
mkfs.ext4 -q -F -d "$root" mirrorlab.new 8G
mv mirrorlab.new mirrorlab.ext4
