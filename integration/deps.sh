#!/usr/bin/env bash
# Installs the Debian packages that the tests talk to as real peers: net-snmp,
# rsyslog, Samba, nfs-ganesha, monit and others, and what the lab is made of. Unpacks Debian's
# kernel for virtual machines, and what serves NFS there. Does nothing when everything is there; needs root only
# to install.
#
# With the argument vm, it provides only what make demo-lb and make demo-guest need.
# With the argument lab, it adds Docker and Debian 13, whose tests only make test-lab runs.
set -euo pipefail
subset=${1:-all}
declare -A need=(
	[ip]=iproute2 [nft]=nftables [snmptrap]=snmp [snmptrapd]=snmptrapd [rsyslogd]=rsyslog [logger]=bsdutils [curl]=curl
	[mkfs.ext4]=e2fsprogs [mkfs.btrfs]=btrfs-progs [mkfs.xfs]=xfsprogs [smbd]=samba [qemu-system-x86_64]=qemu-system-x86
	[chromium]=chromium [keepalived]=keepalived [ipvsadm]=ipvsadm [systemd-analyze]=systemd [systemd-nspawn]=systemd-container
	[prometheus-alertmanager]=prometheus-alertmanager [amtool]=prometheus-alertmanager [aiosmtpd]=python3-aiosmtpd
	[haproxy]=haproxy [ssh]=openssh-client [sshd]=openssh-server [krb5kdc]=krb5-kdc [kadmind]=krb5-admin-server [slapd]=slapd
	[prometheus]=prometheus [promtool]=prometheus [prometheus-node-exporter]=prometheus-node-exporter [victoria-metrics]=victoria-metrics [clickhouse-server]=clickhouse-server [influxd]=influxdb
	[rpcbind]=rpcbind [ganesha.nfsd]=nfs-ganesha [shellcheck]=shellcheck [monit]=monit [cron]=cron
	[snmpd]=snmpd [dnsmasq]=dnsmasq-base [logrotate]=logrotate [mariadbd-safe]=mariadb-server [mariadb]=mariadb-client-core
	[nginx]=nginx-light [prometheus-blackbox-exporter]=prometheus-blackbox-exporter [openssl]=openssl
	[mmdebstrap]=mmdebstrap [rpm]=rpm [groff]=groff-base [vagrant]=vagrant
	[fence_ipmilan]=fence-agents [ipmitool]=ipmitool [ipmi_sim]=openipmi
	[ansible-playbook]=ansible-core [wixl]=wixl [msibuild]=msitools [wine]=wine [x86_64-w64-mingw32-ld]=binutils-mingw-w64-x86-64
	[podman]=podman [crun]=crun [flake8]=flake8 [mypy]=mypy
	[gcc]=gcc [clang]=clang [libvirtd]=libvirt-daemon [virsh]=libvirt-clients
)
missing=()
for tool in "${!need[@]}"; do
	command -v "$tool" >/dev/null 2>&1 || [ -x "/usr/sbin/$tool" ] || [ -x "/sbin/$tool" ] || missing+=("${need[$tool]}")
done
[ -e /usr/lib/ocf/resource.d/heartbeat/pgsql ] || missing+=(resource-agents)
compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || missing+=(postgresql)
[ -x /usr/lib/wine/wine64 ] || missing+=(wine64)
[ -e /usr/include/stdlib.h ] || missing+=(libc6-dev) # the race detector needs cgo
[ -x /usr/lib/nagios/plugins/check_dummy ] || missing+=(monitoring-plugins-basic)
[ -d /usr/lib/python3/dist-packages/winrm ] || missing+=(python3-winrm)
[ -d /usr/lib/python3/dist-packages/gssapi ] || missing+=(python3-gssapi)
compgen -G '/usr/share/rubygems-integration/all/gems/vagrant-libvirt-*' >/dev/null || missing+=(vagrant-libvirt)
# rsyslog's TLS is a package of its own.
[ -e /usr/lib/x86_64-linux-gnu/rsyslog/lmnsd_gtls.so ] || compgen -G '/usr/lib/*/rsyslog/lmnsd_gtls.so' >/dev/null || missing+=(rsyslog-gnutls)
# So is what nfs-ganesha exports.
compgen -G '/usr/lib/*/ganesha/libfsalmem.so' >/dev/null || missing+=(nfs-ganesha-mem)
compgen -G '/usr/lib/*/ganesha/libfsalvfs.so' >/dev/null || missing+=(nfs-ganesha-vfs)
if [ "$subset" = vm ]; then
	mapfile -t missing < <(printf '%s\n' "${missing[@]}" | grep -xE 'iproute2|nftables|ipvsadm|qemu-system-x86')
fi
sudo=
[ "$(id -u)" -eq 0 ] || sudo=sudo
if [ ${#missing[@]} -gt 0 ]; then
	echo "installing: ${missing[*]}"
	export DEBIAN_FRONTEND=noninteractive
	$sudo apt-get update -qq
	$sudo apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
fi

kernel=$(dirname "$0")/../build/kernel
unpack_kernel() {
	local package new
	apt-cache show linux-image-cloud-amd64 >/dev/null 2>&1 || $sudo apt-get update -qq
	package=$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends:/ { print $2; exit }')
	echo "unpacking: $package"
	new=$(mktemp -d)
	(cd "$new" && apt-get download -qq "$package" 2>/dev/null && dpkg-deb -x "$package"_*.deb root) &&
		mkdir -p "$(dirname "$kernel")" && rm -rf "$kernel" && mv "$new/root" "$kernel"
	local done=$?
	rm -rf "$new"
	return $done
}
if ! compgen -G "$kernel/boot/vmlinuz-*" >/dev/null; then
	unpack_kernel || echo "$0: no kernel for virtual machines; their tests will say so" >&2
fi
if [ "$subset" = vm ]; then
	compgen -G "$kernel/boot/vmlinuz-*" >/dev/null # a demo fails without the kernel
	exit
fi

# The tests of guest probes build modules for exactly that kernel.
for modules in "$kernel"/lib/modules/*; do
	headers=linux-headers-${modules##*/}
	if [ -d "$modules" ] && [ ! -d "/usr/src/$headers" ]; then
		echo "installing: $headers"
		$sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$headers" >/dev/null ||
			echo "$0: no $headers; if Debian has replaced that kernel, remove build/kernel" >&2
	fi
done

# The kernel's NFS server is for virtual machines alone: installed, it would start here.
nfs=$(dirname "$0")/../build/nfs
unpack() {
	local new
	new=$(mktemp -d)
	mkdir -p "$new/root" "$new/partial"
	$sudo apt-get install -qq --download-only --no-install-recommends -o "Dir::Cache::archives=$new" "$1" >/dev/null &&
		for package in "$new"/*.deb; do dpkg-deb -x "$package" "$new/root" || return; done &&
		mkdir -p "$(dirname "$2")" && rm -rf "$2" && mv "$new/root" "$2"
	local done=$?
	$sudo rm -rf "$new"
	return $done
}
if ! [ -x "$nfs/usr/sbin/rpc.nfsd" ]; then
	unpack nfs-kernel-server "$nfs" || echo "$0: no NFS server for virtual machines; its test will say so" >&2
fi

# So is mdadm, whose installation would assemble this machine's arrays.
mdadm=$(dirname "$0")/../build/mdadm
if ! [ -x "$mdadm/sbin/mdadm" ]; then
	(mkdir -p "$mdadm" && cd "$mdadm" && apt-get download -qq mdadm 2>/dev/null && dpkg-deb -x mdadm_*.deb . && rm mdadm_*.deb) ||
		echo "$0: no mdadm for virtual machines; its test will say so" >&2
fi

# syslog-ng conflicts with rsyslog, so it is unpacked too.
syslog_ng=$(dirname "$0")/../build/syslog-ng
if ! [ -x "$syslog_ng/usr/sbin/syslog-ng" ]; then
	unpack syslog-ng-core "$syslog_ng" || echo "$0: no syslog-ng; its tests will fail" >&2
fi

# The packages are built with nfpm, and installed in a clean Debian system.
cd "$(dirname "$0")/.."
make -s bin/nfpm
if [ ! -e build/debian.tar ]; then
	mkdir -p build
	apt-config dump --format '%F "%v";%n' Acquire >build/apt.conf # this host's proxy, if any
	$sudo mmdebstrap --quiet --variant=essential --aptopt=build/apt.conf --include=systemd,make,iproute2 bookworm build/debian.new.tar &&
		mv build/debian.new.tar build/debian.tar || echo "$0: no clean Debian system; the test of the packages will say so" >&2
fi

# A server with Debian's own services, and their packages for an upgrade.
if [ ! -e build/debian-servers.tar ]; then
	# shellcheck disable=SC2016 # mmdebstrap sets $1
	$sudo mmdebstrap --quiet --variant=apt --aptopt=build/apt.conf --dpkgopt='path-exclude=/usr/share/doc/*' \
		--include=systemd,systemd-sysv,dbus,iproute2,curl,ca-certificates,procps,sudo,nginx,postgresql,mariadb-server,redis-server,podman,crun,busybox-static \
		--customize-hook='chroot "$1" sh -c "mkdir /packages && cd /packages && apt-get download -qq nginx postgresql-15 mariadb-server redis-server"' \
		bookworm build/debian-servers.new.tar && mv build/debian-servers.new.tar build/debian-servers.tar ||
		echo "$0: no Debian server; the test of a host's services will say so" >&2
fi

# Debian has no MySQL and no Valkey.
if [ ! -x build/mysql/bin/mysqld ]; then
	micromamba create -q -y -p "$PWD/build/mysql" -c conda-forge mysql-server mysql-client valkey-server >/dev/null ||
		echo "$0: no MySQL and Valkey; install micromamba, or their tests will skip" >&2
fi

# Debian has no PowerShell.
if [ -z "${FUTAGO_TEST_PWSH:-}" ] && [ ! -x build/pwsh/bin/pwsh ]; then
	micromamba create -q -y -p "$PWD/build/pwsh" -c conda-forge powershell >/dev/null ||
		echo "$0: no PowerShell; install micromamba or set FUTAGO_TEST_PWSH, or its tests will skip" >&2
fi

# Nor has it OpenTofu.
if [ ! -x build/tofu/bin/tofu ]; then
	micromamba create -q -y -p "$PWD/build/tofu" -c conda-forge opentofu >/dev/null ||
		echo "$0: no OpenTofu; install micromamba, or its tests will skip" >&2
fi

[ "$subset" = lab ] || exit 0

# Docker is only unpacked: installed, it would start here and change this machine's firewall.
if [ ! -x build/docker/usr/sbin/dockerd ]; then
	(mkdir -p build/docker && cd build/docker && apt-get download -qq docker.io containerd runc busybox-static 2>/dev/null &&
		for package in busybox-static runc containerd docker.io; do dpkg-deb -x "$package"_*.deb . || exit; done && rm ./*.deb) ||
		echo "$0: no Docker; its test will say so" >&2
fi

# Debian 13 with both firewalls, and with dnf for the playbook.
if [ ! -e build/debian-13.tar ]; then
	$sudo mmdebstrap --quiet --variant=apt --aptopt=build/apt.conf --dpkgopt='path-exclude=/usr/share/doc/*' \
		--include=systemd,systemd-sysv,dbus,iproute2,curl,ca-certificates,procps,sudo,firewalld,ufw,dnf,rpm \
		trixie build/debian-13.new.tar && mv build/debian-13.new.tar build/debian-13.tar ||
		echo "$0: no Debian 13; its tests will say so" >&2
fi
