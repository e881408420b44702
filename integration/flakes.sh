#!/usr/bin/env bash
# Repeats the quick tier: flakes.sh ROUNDS FIRST. Odd rounds run as root and even ones unprivileged. Every other
# pair of rounds runs beside a busy core. A round fails on any failure, and on a rerun that no stall explains.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
rounds=$1 first=$2
[[ $rounds =~ ^[1-9][0-9]*$ && $first =~ ^[1-9][0-9]*$ ]] || { echo "ROUNDS and FIRST must be positive whole numbers" >&2 && exit 2; }
[ "$(id -u)" -eq 0 ] || { echo "every other round needs root" >&2 && exit 2; }
logs=build/test/flakes
mkdir -p $logs || exit
busy='' status=0 summary=()
trap '[ -z "$busy" ] || kill "$busy"' EXIT

for ((round = first; round < first + rounds; round++)); do
	as=() how="as root"
	if ((round % 2 == 0)); then
		as=(.ci/fresh unshare --user --map-user=1000 --map-group=1000) how=unprivileged
	fi
	if (((round - 1) / 2 % 2 == 1)); then
		timeout 3600 sh -c 'while :; do :; done' &
		busy=$! how+=", beside a busy core"
	fi
	echo "== round $round, $how"
	began=$SECONDS result=passed
	STRICT=1 TEST_LIMIT=3000 "${as[@]}" integration/test.sh quick || result=FAILED status=1
	[ -z "$busy" ] || kill "$busy"
	busy=
	rm -rf "${logs:?}/$round" && cp -r build/test/quick "$logs/$round"
	summary+=("round $round, $how: $result in $((SECONDS - began)) s")
done
printf '%s\n' "" "${summary[@]}" "logs in $logs"
exit $status
