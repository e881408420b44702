#!/usr/bin/env bash
# Gets what make test-peers talks to. It installs Samba's domain controller and LemonLDAP::NG, and
# unpacks the Prometheus, Alertmanager and VictoriaMetrics of Debian's next release in build/current. Those versions
# move; remove that directory to get newer ones.
set -euo pipefail
cd "$(dirname "$0")/.."

packages=(
	samba-ad-provision samba-dsdb-modules samba-vfs-modules
	liblemonldap-ng-portal-perl libimage-magick-perl libio-string-perl libgd-securityimage-perl libstring-random-perl
	libemail-sender-perl libmime-tools-perl libcrypt-openssl-rsa-perl libcrypt-openssl-bignum-perl
)
if ! dpkg -s "${packages[@]}" >/dev/null 2>&1; then
	DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
fi

[ ! -x build/current/usr/bin/vmauth ] || exit 0
rm -rf build/current
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p build "$work"/{lists/partial,parts,cache}
touch "$work/status"
echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian forky main' >"$work/sources.list"
private=(
	-qq -o Acquire::Languages=none -o "Dir::Etc::sourcelist=$work/sources.list" -o "Dir::Etc::sourceparts=$work/parts"
	-o "Dir::State::lists=$work/lists" -o "Dir::State::status=$work/status" -o "Dir::Cache=$work/cache"
)
apt-get "${private[@]}" update
(cd "$work" && apt-get "${private[@]}" download prometheus promtool prometheus-alertmanager victoria-metrics)
for package in "$work"/*.deb; do
	dpkg-deb -x "$package" "$work/root"
done
rm -r "$work/root/usr/share/doc" # its Go examples would become packages of this module
mv "$work/root" build/current
