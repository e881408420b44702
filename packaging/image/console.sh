#!/bin/bash
# Runs on the image's consoles in place of the login prompt. It offers the setup without
# a login only while the machine has no owner.
unowned=/var/lib/futago-unowned

# A hypervisor also passes OVF properties that nobody has filled in.
seeded() {
	local instance=/var/lib/cloud/instance
	[ -e /run/cloud-init/enabled ] || return 1
	! { grep -qs DataSourceOVF $instance/datasource && [ -e $instance/user-data.txt ] && [ ! -s $instance/user-data.txt ]; }
}

owned() {
	[ -e $unowned ] || return 0
	# A password, a key, a cloud-init seed or a cluster means that somebody has claimed it.
	if grep -q '^root:\$' /etc/shadow || [ -s /root/.ssh/authorized_keys ] || seeded || [ -e /var/lib/futago/node.json ]; then
		rm -f $unowned
		return 0
	fi
	return 1
}

offer() {
	printf '\nFutago: press Enter to set up this machine.\n'
	until read -r -t 2; do
		if [ $? -le 128 ] || owned; then return; fi
	done
	exec 9>/run/futago-console.lock
	if ! flock --nonblock 9; then
		echo "The setup is running on another console."
	elif ! owned; then
		echo "Choose a password for root."
		passwd root && owned && futago setup
		sync
	fi
	exec 9>&-
}

trap : INT # Ctrl-C cancels the setup, not this script
case $(tty) in /dev/ttyS*) stty sane 115200 clocal ;; esac
until owned; do
	offer
	sleep 1
done
exec agetty -o '-p -- \u' --noclear --keep-baud - "$TERM"
