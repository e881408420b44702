# Runs the file "command" in this script's directory, and keeps its output and status there.
# shellcheck shell=sh
dir=${0%/*}

# keep copies a stream to segments of 8 MiB or a little more, and keeps the last four.
# Their names are their offsets plus 10^15, so that they sort.
keep() {
	stream=$dir/$1 start=1000000000000000 size=0
	while dd bs=65536 count=64 >>"$stream.$start"; do
		before=$size
		size=$(wc -c <"$stream.$start") || break
		if [ "$size" -eq "$before" ]; then
			echo closed >"$stream-end"
			return
		fi
		if [ "$size" -ge 8388608 ]; then
			start=$((start + size)) size=0
			set -- "$stream".*
			[ $# -lt 4 ] || rm -f "$1"
		fi
	done
	# A full disk must not stop the command.
	echo failed >"$stream-end"
	exec cat >/dev/null
}
keep 0 <"$dir/stdout" &
keep 1 <"$dir/stderr" &

# The open descriptor tells this process from a later one with its ID.
exec 9>"$dir/holder"
echo $$ >&9

# Only the shell's own message tells a signal from an exit code above 128.
exec 2>"$dir/message"
setsid sh "$dir/command"
code=$? signal=
if [ $code -gt 128 ] && [ -s "$dir/message" ]; then
	signal=$(kill -l $code)
fi
echo "$code $signal" >"$dir/status-new" && mv "$dir/status-new" "$dir/status"
