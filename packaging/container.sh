#!/usr/bin/env bash
# Builds the container image from a static program, without a daemon:
#   packaging/container.sh PROGRAM ARCH ARCHIVE
# SERVED_DIR has the agents that its manager serves. CA_FILE replaces this host's CA certificates.
set -euo pipefail
umask 022
program=$(realpath "$1") arch=$2 out=$(realpath -m "$3")
cd "$(dirname "$0")/.."
number=$(sed -n 's/^const Number = "\(.*\)"$/\1/p' internal/version/version.go)
time=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root

install -D -m 755 "$program" "$root/usr/bin/futago"
install -D -m 644 "${CA_FILE:-/etc/ssl/certs/ca-certificates.crt}" "$root/etc/ssl/certs/ca-certificates.crt"
${GO:-go} run ./packaging/internal/notices -os linux -arch "$arch" ./cmd/futago >"$work/notices"
install -D -m 644 "$work/notices" "$root/usr/share/doc/futago/THIRD-PARTY-NOTICES"
for file in "${SERVED_DIR:-/nonexistent}"/futago-{linux,windows,notices}-*; do
	[ ! -e "$file" ] || install -D -m 644 -t "$root/usr/share/futago/agents" "$file"
done
printf '%s\n' 'root:x:0:0::/tmp:' 'futago:x:65532:0::/tmp:' >"$root/etc/passwd"
echo 'root:x:0:' >"$root/etc/group"
install -d -m 1777 "$root/tmp"

# The usual paths lead into the volume, so every command works with its defaults.
install -d "$root/var/lib"
ln -s /data/etc "$root/etc/futago"
ln -s /data/manager "$root/var/lib/futago"
ln -s /data/witness "$root/var/lib/futago-witness"
install -d -m 770 "$work/volume/data"

pack() { tar --sort=name --mtime="@$time" --numeric-owner --group=0 --file="$work/layer.tar" "$@"; }
pack --create --owner=0 -C "$root" etc tmp usr var
pack --append --owner=65532 -C "$work/volume" data
mkdir -p "$(dirname "$out")"
env -u GOOS -u GOARCH "${GO:-go}" run -C packaging/container . -layer "$work/layer.tar" -arch "$arch" -version "$number" -created "$time" -out "$out"
