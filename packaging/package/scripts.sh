#!/bin/sh
# The maintainer scripts of all packages, for dpkg and rpm. They never change data or
# configuration. They never restart a manager either: managers are upgraded one at a time.
set -eu
package=@PACKAGE@
step=@STEP@
units="futago-groups.service futago.service futago-witness.service futago-agent.service"
[ "$package" = futago ] || units=$package.service
names="futago clp_sambamon clp_nfsmon"

booted() { [ -d /run/systemd/system ]; }
unpackaged() { [ -f /usr/local/bin/futago ] && [ ! -L /usr/local/bin/futago ]; }
# dpkg passes an action, and rpm the number of versions that remain.
removing() { [ "$1" = remove ] || [ "$1" = 0 ]; }

# Files in /usr/local would hide the package's. Links keep their paths working for
# running processes, scripts and the unit that "futago agent install" wrote.
replace_unpackaged() {
	echo "Replacing the installation in /usr/local."
	for unit in $units; do
		[ -e "/usr/local/lib/systemd/system/$unit" ] || continue
		rm "/usr/local/lib/systemd/system/$unit"
		find /etc/systemd/system -lname "/usr/local/lib/systemd/system/$unit" -exec ln -sfn "/usr/lib/systemd/system/$unit" {} \;
	done
	rm -f /usr/local/lib/sysusers.d/futago.conf /usr/local/lib/tmpfiles.d/futago.conf /usr/local/lib/sysctl.d/50-futago.conf
	ln -sfn /usr/bin/futago /usr/local/bin/futago.new
	mv -f /usr/local/bin/futago.new /usr/local/bin/futago
}

if [ "$package" = futago-guest ] && [ "$step" != preremove ]; then # it shares no file with the others
	if booted && [ "$step" != preinstall ]; then systemctl daemon-reload; fi
	if booted && [ "$step" = postinstall ]; then systemctl try-restart futago-guest.service; fi
	exit 0
fi

case $step in
preinstall)
	if [ "$package" = futago-agent ] && unpackaged && /usr/local/bin/futago witness --help >/dev/null 2>&1; then
		echo "/usr/local/bin/futago is the full program. Install the package futago, which includes the agent." >&2
		exit 1
	fi
	;;
postinstall)
	if unpackaged; then replace_unpackaged; fi
	if [ "$package" = futago ]; then
		systemd-sysusers futago.conf
		systemd-tmpfiles --create futago.conf
	fi
	booted || exit 0
	if [ "$package" = futago ]; then
		/usr/lib/systemd/systemd-sysctl 50-futago.conf || true # read-only in a container
	fi
	systemctl daemon-reload
	systemctl try-restart futago-agent.service || true # its jobs continue
	for unit in futago futago-groups futago-witness; do
		if systemctl --quiet is-active $unit; then echo "To run the new version: systemctl restart $unit"; fi
	done
	;;
preremove)
	removing "$1" && command -v systemctl >/dev/null || exit 0
	for unit in $units; do
		if booted; then systemctl stop "$unit"; fi
		systemctl --quiet disable "$unit" || true # it may be masked
	done
	;;
postremove)
	removing "$1" || exit 0
	if [ "$(readlink /usr/local/bin/futago)" = /usr/bin/futago ]; then
		for name in $names; do
			if [ -L "/usr/local/bin/$name" ]; then rm "/usr/local/bin/$name"; fi
		done
	fi
	if booted; then systemctl daemon-reload; fi
	;;
esac
