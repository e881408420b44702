#!/usr/bin/env bash
# Builds the disk image of a virtual machine: Debian 12 with Futago. Needs root, and Debian:
#   packaging/image.sh [FILE]
# FILE is build/futago.qcow2 when not given, BINARY is bin/futago. Packages come from where Debian has
# them, or from MIRROR, which stays in the image: a file with apt's sources.
# DEB is a package of Futago to install instead of BINARY. BASE is a tar file that keeps the Debian system between builds.
# KERNEL_ARGS are added to the kernel's command line.
set -euo pipefail
cd "$(dirname "$0")/.."
image=${1:-build/futago.qcow2}
if [ "$(id -u)" -ne 0 ]; then
	echo "$0: only root may build an image" >&2
	exit 1
fi
# What is mounted goes with this name space.
[ -n "${IMAGE_MOUNTS:-}" ] || IMAGE_MOUNTS=own exec unshare --mount "packaging/image.sh" "$@"

declare -A need=([mmdebstrap]=mmdebstrap [qemu-img]=qemu-utils [sfdisk]=fdisk [mkfs.ext4]=e2fsprogs [mkfs.vfat]=dosfstools [mcopy]=mtools)
missing=()
for tool in "${!need[@]}"; do command -v "$tool" >/dev/null || missing+=("${need[$tool]}"); done
if [ ${#missing[@]} -gt 0 ]; then
	echo "installing: ${missing[*]}"
	apt-get update -qq
	DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
fi

mkdir -p "$(dirname "$image")"
work=$(mktemp -d "$(dirname "$image")/image.XXXXXX")
disk=$work/disk root=$work/root
trap 'umount --recursive --lazy "$root" 2>/dev/null || true; rm -rf --one-file-system "$work"' EXIT

# A disk that starts by BIOS (1) and by UEFI (2). The root file system is last, and grows.
truncate -s 3G "$disk"
sfdisk --quiet "$disk" <<E
label: gpt
size=1M, type=21686148-6449-6E6F-744E-656564454649
size=16M, type=uefi
type=4F68BCE3-E8CD-4DB1-96E7-FBCAF984B709
E
loop=$(losetup --partscan --find --show "$disk")
partx --update "$loop" # a kernel may not know this kind of table
mkfs.ext4 -q -L futago "${loop}p3"
mkdir "$root"
mount "${loop}p3" "$root"
losetup --detach "$loop" # as soon as nothing is mounted from it

# Drivers that no virtual machine needs stay out, also when the kernel is updated.
exclude=()
for part in sound drivers/{gpu,media,infiniband,staging,bluetooth,net/wireless}; do
	exclude+=("--dpkgopt=path-exclude=/lib/modules/*/kernel/$part/*")
done
apt-config dump --format '%F "%v";%n' Acquire >"$work/apt.conf" # this host's way to packages, as a proxy
base=${BASE:-$work/base.tar}
if [ ! -e "$base" ]; then
	INITRD=No mmdebstrap --quiet --variant=apt --aptopt="$work/apt.conf" "${exclude[@]}" \
		--include=linux-image-amd64,grub-cloud-amd64,systemd-sysv,systemd-resolved,systemd-timesyncd,dbus,libpam-systemd,openssh-server,ca-certificates,curl,psmisc,e2fsprogs,iproute2,iputils-ping,less,nano,zstd,sudo,cloud-init,bash-completion,fence-agents,ipmitool,drbd-utils,samba,postgresql \
		bookworm "$work/new.tar" ${MIRROR:+"$MIRROR"}
	mv "$work/new.tar" "$base"
fi
tar --extract --numeric-owner --xattrs --xattrs-include='*' --file "$base" -C "$root"
rm "$root/etc/apt/apt.conf.d/99mmdebstrap"
# This cleans up LVM snapshots, which the image lacks, and delays an unattended setup.
rm -f "$root"/etc/systemd/system/*.wants/e2scrub_reap.service
# Only failover groups start these servers. What their packages generated would be the same on every machine.
rm -f "$root"/etc/systemd/system/*.wants/{smbd,nmbd,samba-ad-dc,postgresql,drbd}.service
rm -rf "$root"/{etc,var/lib}/postgresql/*/main "$root"/var/lib/samba/private/*.tdb "$root"/etc/ssl/{private,certs}/ssl-cert-snakeoil.*

if [ -z "${DEB:-}" ]; then
	SERVED=${SERVED-amd64 arm64 windows} TARGETS=amd64 PACKAGES=futago FUTAGO_BIN=${BINARY:-bin/futago} packaging/dist.sh "$work/dist" >/dev/null
	DEB=$(echo "$work"/dist/*.deb)
fi
for dir in dev proc sys; do mount --rbind "/$dir" "$root/$dir"; done
cp "$DEB" "$root/tmp/futago.deb"
chroot "$root" dpkg --install /tmp/futago.deb >/dev/null
rm "$root/tmp/futago.deb"

put() { # a file, from standard input
	mkdir -p "$(dirname "$root/$1")"
	cat >"$root/$1"
}
put etc/hostname <<<futago
put etc/hosts <<<$'127.0.0.1 localhost\n::1 localhost'
put etc/fstab <<<'LABEL=futago / ext4 errors=remount-ro,x-systemd.growfs 0 1'
put etc/repart.d/root.conf <<<$'[Partition]\nType=root'
put etc/default/locale <<<LANG=C.UTF-8
put etc/systemd/network/eth0.network <<E
[Match]
Name=eth0
[Network]
DHCP=yes
# Floating addresses are not this service's, and stay when it starts anew.
KeepConfiguration=static
E
put etc/systemd/network/10-cloud-init-eth0.network.d/futago.conf <<<$'[Network]\nKeepConfiguration=static'
put etc/cloud/cloud.cfg.d/99_futago.cfg <packaging/image/cloud.cfg
put etc/futago/futago.toml <<<$'[timing]\nprofile = "vm"'
put etc/issue.d/futago.issue <<'E'
Futago is not set up yet. Wait if the setup is unattended, or log in as root and run: futago setup
\4{eth0}

E
install -D -m 755 packaging/image/console.sh "$root/usr/lib/futago/console"
install -m 755 packaging/image/seed-report.sh "$root/usr/lib/futago/seed-report"
put etc/systemd/system/futago-seed-report.service <<E
[Unit]
Description=Show the errors of an unattended first boot
After=cloud-final.service
ConditionFirstBoot=yes
[Service]
Type=oneshot
ExecStart=/usr/lib/futago/seed-report
E
put etc/systemd/system/cloud-final.service.d/futago.conf <<<$'[Unit]\nWants=futago-seed-report.service'
# By default, a busy login session or a systemd reload gets as much CPU time as all services together.
put etc/systemd/system/system.slice.d/futago.conf <<<$'[Slice]\nCPUWeight=500'
put var/lib/futago-unowned </dev/null
for getty in getty serial-getty; do
	put "etc/systemd/system/$getty@.service.d/futago.conf" <<<$'[Service]\nExecStart=\nExecStart=-/usr/lib/futago/console'
done
# At the first boot, nothing is enabled but what is enabled here.
put etc/systemd/system-preset/00-futago.preset <<<'disable *'
put etc/systemd/system/systemd-firstboot.service.d/futago.conf <<E
[Service]
ExecStart=
ExecStart=systemd-firstboot --force
E
put etc/systemd/system/ssh.service.d/futago.conf <<E
[Service]
ExecStartPre=
ExecStartPre=ssh-keygen -A
ExecStartPre=sshd -t
E
# Drivers for the disk, the cloud-init seed and the keyboard of the usual virtual machines.
put etc/initramfs-tools/conf.d/futago <<<MODULES=list
put usr/share/initramfs-tools/modules.d/futago <<E
ext4
crc32c_generic
sd_mod
sr_mod
isofs
virtio_pci
virtio_blk
virtio_scsi
ahci
ata_piix
nvme
mptspi
mptsas
vmw_pvscsi
hv_storvsc
hyperv_keyboard
xhci_pci
ehci_pci
uhci_hcd
usbhid
hid_generic
E
put etc/default/grub.d/futago.cfg <<E
GRUB_TIMEOUT=2
GRUB_CMDLINE_LINUX_DEFAULT="quiet${KERNEL_ARGS:+ $KERNEL_ARGS}"
GRUB_TERMINAL="console serial"
GRUB_DEVICE=LABEL=futago
GRUB_DISABLE_LINUX_UUID=true
GRUB_CMDLINE_LINUX="net.ifnames=0 console=ttyS0,115200 console=tty0"
E
systemctl --root="$root" --quiet enable systemd-networkd systemd-resolved systemd-timesyncd
ln -sf ../run/systemd/resolve/stub-resolv.conf "$root/etc/resolv.conf"

chroot "$root" update-initramfs -c -k all
chroot "$root" grub-install --target=i386-pc "$loop"
chroot "$root" update-grub
# Without a mount, as not every kernel knows this file system.
mkfs.vfat "${loop}p2" >/dev/null
esp=$disk@@2M
mmd -i "$esp" ::EFI ::EFI/BOOT ::EFI/debian
mcopy -i "$esp" "$root/usr/lib/shim/shimx64.efi.signed" ::EFI/BOOT/BOOTX64.EFI
mcopy -i "$esp" "$root/usr/lib/grub/x86_64-efi-signed/grubx64.efi.signed" ::EFI/BOOT/grubx64.efi
mcopy -i "$esp" - ::EFI/debian/grub.cfg <<E
search --label futago --set root
set prefix=(\$root)/boot/grub
configfile \$prefix/grub.cfg
E
for dir in dev proc sys; do umount -R "$root/$dir"; done

# Each machine makes its own.
rm -f "$root"/etc/ssh/ssh_host_*
put etc/machine-id <<<uninitialized
fstrim "$root"
umount "$root"
qemu-img convert -c -O qcow2 -o compression_type=zstd "$disk" "$work/image"
qemu-img resize -q "$work/image" 20G
mv "$work/image" "$image"
ls -sh "$image"
