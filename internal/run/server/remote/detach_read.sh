# Functions that inspect the run in $futago_dir. None of them starts it.
# shellcheck shell=sh disable=SC2154,SC3013

held() {
	[ -O "$futago_dir" ] && read -r holder <"$futago_dir/holder" && [ "/proc/$holder/fd/9" -ef "$futago_dir/holder" ]
}

# send prints a stream from an offset on.
send() {
	for segment in "$futago_dir/$1".*; do
		(
			exec <"$segment"
			size=$(wc -c <"$segment") || exit
			start=$((${segment##*.} - 1000000000000000))
			skip=$(($2 > start ? $2 - start : 0))
			[ "$size" -gt $skip ] || exit
			echo "data $1 $((start + skip)) $((size - skip))"
			tail -c +$((skip + 1)) | head -c $((size - skip))
		)
	done
}

# poll prints the new output, then the state from before it was read.
poll() {
	state=absent first='' second='' status=''
	if [ -O "$futago_dir" ]; then
		held && state=running
		read -r status <"$futago_dir/status" && state=ended
		read -r first <"$futago_dir/0-end"
		read -r second <"$futago_dir/1-end"
		send 0 "$1"
		send 1 "$2"
	fi
	echo "state $state ${first:-open} ${second:-open} $status"
}
