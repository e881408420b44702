#!/usr/bin/env bash
# Installs Futago on this host or into DESTDIR, or uninstalls it:
#   packaging/install.sh install|uninstall
# PREFIX defaults to /usr/local, and BINARY to bin/futago. Both commands are safe
# to repeat, and keep data, configuration and users. install starts no service;
# uninstall stops and disables them.
set -euo pipefail
cd "$(dirname "$0")/.."
root=${DESTDIR:-}${PREFIX:-/usr/local}
binary=${BINARY:-bin/futago}

# What goes where: source, place below PREFIX, mode.
files="$binary bin/futago 755
packaging/futago.service lib/systemd/system/futago.service 644
packaging/futago-groups.service lib/systemd/system/futago-groups.service 644
packaging/futago-witness.service lib/systemd/system/futago-witness.service 644
packaging/futago-agent.service lib/systemd/system/futago-agent.service 644
packaging/futago.sysusers lib/sysusers.d/futago.conf 644
packaging/futago.tmpfiles lib/tmpfiles.d/futago.conf 644
packaging/futago.sysctl lib/sysctl.d/50-futago.conf 644"

# Names by which scripts made for CLUSTERPRO call the program.
names="clp_sambamon clp_nfsmon"

# systemd is told of changes when they are made to this host, and it runs.
here() { [ -z "${DESTDIR:-}" ] && [ -d /run/systemd/system ]; }

case ${1:-} in
install)
	while read -r source place mode; do
		mkdir -p "$(dirname "$root/$place")"
		# Whole or not at all: a running futago keeps its file, and a restart finds one.
		install -m "$mode" "$source" "$root/$place.new"
		mv -f "$root/$place.new" "$root/$place"
	done <<<"$files"
	# The agents that the manager serves: those of make agent, unless the program comes from elsewhere.
	rm -rf "$root/share/futago/agents"
	[ -n "${BINARY:-}" ] || SERVED_DIR=${SERVED_DIR:-bin}
	for file in "${SERVED_DIR:-/nonexistent}"/futago-{linux,windows,notices}-*; do
		[ ! -f "$file" ] || install -D -m 644 -t "$root/share/futago/agents" "$file"
	done
	for name in $names; do ln -sfn futago "$root/bin/$name"; done
	if here; then
		systemd-sysusers "$root/lib/sysusers.d/futago.conf"
		systemd-tmpfiles --create "$root/lib/tmpfiles.d/futago.conf"
		/lib/systemd/systemd-sysctl "$root/lib/sysctl.d/50-futago.conf"
		systemctl daemon-reload
	fi
	;;
uninstall)
	if here; then
		systemctl disable --now futago-groups.service futago.service futago-witness.service futago-agent.service 2>/dev/null || true
	fi
	while read -r _ place _; do rm -f "$root/$place"; done <<<"$files"
	rm -rf "$root/share/futago"
	for name in $names; do rm -f "$root/bin/$name"; done
	if here; then systemctl daemon-reload; fi
	;;
*)
	sed -n '2,6s/^# //p' "$0" >&2
	exit 2
	;;
esac
