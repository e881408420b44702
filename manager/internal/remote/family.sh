# Functions that end all processes of the run whose first process is $FUTAGO_PID, and whose name is $futago_run.
# shellcheck shell=sh disable=SC2154

# family lists those in its session, and those that have left it with its environment. It needs Linux's /proc.
family() {
	grep -lsE "\) [^Z] [0-9]+ [0-9]+ $FUTAGO_PID [^)]*\$" /proc/[0-9]*/stat
	grep -lszxF -- "FUTAGO_RUN=$futago_run" /proc/[0-9]*/environ
}

# signal_family fails if it has reached no process. Each process gets the signal once.
signal_family() {
	members=$(family 2>/dev/null | cut -d/ -f3 | sort -u)
	if [ -z "$members" ]; then
		kill -s "$1" -- "-$FUTAGO_PID" || kill -s "$1" "$FUTAGO_PID"
		return
	fi
	# shellcheck disable=SC2086
	kill -s "$1" $members 2>/dev/null
	return 0
}

# end_family waits some seconds for the processes to exit, and then kills them.
end_family() {
	left=$1
	while [ -n "$(family 2>/dev/null)" ]; do
		[ "$left" -gt -5 ] || return 1
		[ "$left" -gt 0 ] || signal_family KILL
		left=$((left - 1))
		sleep 1
	done
}
