#!/usr/bin/env bash
# Builds Vagrant boxes from the disk image. Needs root:
#   packaging/box.sh IMAGE.qcow2 LIBVIRT.box [VIRTUALBOX.box]
# The box adds the user vagrant, with sudo and an SSH key that is created for this box.
set -euo pipefail
if [ "$(id -u)" -ne 0 ]; then
	echo "$0: only root may build a box" >&2
	exit 1
fi
[ -n "${BOX_MOUNTS:-}" ] || BOX_MOUNTS=own exec unshare --mount "$0" "$@"
work=$(mktemp -d "$2.XXXXXX")
root=$work/root
trap 'umount --lazy "$root" 2>/dev/null || true; rm -rf --one-file-system "$work"' EXIT

qemu-img convert -f qcow2 -O raw "$1" "$work/disk"
start=$(partx --noheadings --output START --nr 3 "$work/disk")
mkdir "$root"
mount -o "loop,offset=$((start * 512))" "$work/disk" "$root"
ssh-keygen -q -t ed25519 -N '' -C futago-lab -f "$work/key"
chroot "$root" useradd --create-home --shell /bin/bash vagrant
install -D -m 600 "$work/key.pub" "$root/home/vagrant/.ssh/authorized_keys"
chroot "$root" chown -R vagrant: /home/vagrant
install -m 440 /dev/stdin "$root/etc/sudoers.d/vagrant" <<<'vagrant ALL=(ALL) NOPASSWD: ALL'
rm "$root/var/lib/futago-unowned"
umount "$root"

qemu-img convert -f raw -O qcow2 "$work/disk" "$work/box.img"
echo "{\"provider\": \"libvirt\", \"format\": \"qcow2\", \"virtual_size\": $(($(stat -c %s "$work/disk") >> 30))}" >"$work/metadata.json"
echo 'Vagrant.configure("2") { |config| config.ssh.private_key_path = File.expand_path("key", __dir__) }' >"$work/Vagrantfile"
tar --create --use-compress-program 'gzip -1' --file "$work/box" -C "$work" metadata.json Vagrantfile key box.img
mv "$work/box" "$2"
ls -sh "$2"
[ -n "${3:-}" ] || exit 0

"$(dirname "$0")/ova.sh" "$work/box.img" "$work/box.ova" >/dev/null
tar --extract --file "$work/box.ova" -C "$work"
sed s/Bridged/NAT/ "$work/futago.ovf" >"$work/box.ovf"
echo '{"provider": "virtualbox"}' >"$work/metadata.json"
echo 'Vagrant.configure("2") { |config| config.vm.provider("virtualbox") { |machine| machine.check_guest_additions = false } }' >>"$work/Vagrantfile"
tar --create --file "$work/box" -C "$work" metadata.json Vagrantfile key box.ovf futago.vmdk
mv "$work/box" "$3"
ls -sh "$3"
