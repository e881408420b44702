# Functions that end all processes of the run whose name is $futago_run. They need Linux's /proc.
# shellcheck shell=sh disable=SC2154
export LC_ALL=C

# members has PID:START:SESSION for each process found. The start tells it from a later one with its ID.
members=

# marked lists the processes that have the run's name in a variable. A BusyBox without -z splits at NUL anyway.
marked() {
	zero=z
	echo x | grep -qz x 2>/dev/null || zero=
	grep "-lsxF$zero" -- "$1=$futago_run" /proc/[0-9]*/environ | cut -d/ -f3 | tr '\n' ' '
}

# collect renews members: the earlier ones, those with the run's environment, their descendants, and the
# sessions that they lead. Its argument, if any, is the ID of a command that is known to be running.
# An SSH server is never a member, because a job that has restarted it would take every login with it.
collect() {
	[ -r /proc/self/stat ] || return 0
	members=$(grep -s '' /proc/[0-9]*/stat | awk -v first="$1" -v seeds="$1 $(marked FUTAGO_RUN)" -v known="$members" '
		{
			split($0, path, "/")
			p = path[3]
			exists[p] = 1
			if (p == 1 || $2 ~ /^\((sshd|sshd-session|dropbear)\)$/) next
			sub(/.*\) /, "")
			if (NF < 20 || $1 == "Z") { delete exists[p]; next }
			parent[p] = $2; session[p] = $4; start[p] = $20
		}
		END {
			if (first > 1) ours[first] = 1
			for (i = split(seeds, list, " "); i > 0; i--) if (list[i] in start) member[list[i]] = 1
			for (i = split(known, list, " "); i > 0; i--) {
				split(list[i], was, ":")
				if ((was[1] in start) && start[was[1]] == was[2]) member[was[1]] = 1
				if (was[3] > 1 && !(was[3] in exists)) ours[was[3]] = 1
			}
			do {
				grown = 0
				for (p in member) ours[p] = 1
				for (p in start) if (!(p in member) && ((parent[p] in member) || (session[p] in ours))) member[p] = grown = 1
			} while (grown)
			for (p in member) printf "%s:%s:%s ", p, start[p], ((session[p] in ours) ? session[p] : 0)
		}')
}

signal_members() {
	for member in $members; do
		kill -s "$1" "${member%%:*}" 2>/dev/null
	done
}

# kill_after kills the members after $1 seconds. It fails if the test $3 does not pass within $2 more.
kill_after() {
	IFS=. read -r began _ </proc/uptime || return
	while collect ''; do
		"$3" && return
		IFS=. read -r now _ </proc/uptime
		[ $((now - began)) -le $(($1 + $2)) ] || break
		[ $((now - began)) -le "$1" ] || signal_members KILL
		sleep 1
	done
	echo "the stop has not finished on the host" >&2
	return 1
}

no_member() { [ -z "$members" ]; }

# stop_family sends the signal $1 to the running command $FUTAGO_PID and its family, and SIGKILL after $2
# seconds. It returns at once, and finishes without its SSH session. Its shell must have FUTAGO_STOP.
stop_family() {
	trap '' HUP PIPE
	[ "$FUTAGO_PID" -gt 1 ] || return
	if [ ! -r /proc/self/stat ] || ! collect "$FUTAGO_PID"; then
		kill -s "$1" -- "-$FUTAGO_PID" || kill -s "$1" "$FUTAGO_PID"
		return
	fi
	no_member && return 1
	signal_members "$1"
	kill_after "$2" 600 no_member </dev/null >/dev/null 2>&1 &
}

# all_ended also asks for stop_family, because only that still knows the processes whose parents have exited.
all_ended() { no_member && [ -z "$(marked FUTAGO_STOP)" ]; }

# end_family waits for the end of a stop that has $1 seconds of its grace left.
end_family() {
	[ ! -r /proc/self/stat ] || kill_after "$1" 10 all_ended
}
