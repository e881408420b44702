#!/usr/bin/env bash
# Runs one tier of tests: test.sh quick|features|lab [PACKAGE...]. Without arguments, quick and lab.
# The quick tier starts every test of the product, and lab tests skip with a marker. The lab tier runs those,
# and any other that skipped; features runs the ones in features.txt. Both begin with harness, which is
# the quick tier for the packages of the lab itself. Only missed deadlines are rerun.
# See docs/testing.md.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
case ${1-} in
quick | harness) limit=${TEST_LIMIT:-1500} ;;
features) limit=${TEST_LIMIT:-3300} ;;
lab) limit=${TEST_LIMIT:-7200} ;;
'') integration/test.sh quick && exec integration/test.sh lab || exit ;;
*) echo "usage: $0 quick|features|lab [PACKAGE...]" >&2 && exit 2 ;;
esac
tier=$1
shift
logs=build/test/$tier quick=build/test/quick report=build/test/testreport
kept=build/test/$tier-parts
[[ ${MINUTES-} =~ ^([1-9][0-9]*)?$ ]] || { echo "MINUTES must be a positive whole number" >&2 && exit 2; }
if [ "$tier" = harness ]; then
	tier=quick
	set -- ./integration/... ./packaging/...
fi
[ "$tier" = quick ] || export PATH=$PATH:/usr/sbin:/sbin
[ "$tier" = quick ] || [ ! -x build/pwsh/bin/pwsh ] || export FUTAGO_TEST_PWSH=${FUTAGO_TEST_PWSH:-$PWD/build/pwsh/bin/pwsh}
# Slow packages start first, so that none runs alone at the end. Those with few dependencies
# lead, so that their waiting overlaps the build of the others.
named=("$@")
if [ $# -eq 0 ]; then
	all=$(go list -e ./...) || exit
	mapfile -t product < <(grep -Ev '^github.com/futago/futago/(integration|packaging)(/|$)' <<<"$all")
	set -- ./raftfsm/thirdvote ./groups/host ./cmd/futago-agent ./raftfsm ./raftfsm/machine ./store ./httpapi "${product[@]}"
fi
# The quick tier runs these one at a time, at a higher priority than the rest, or their clusters would miss heartbeats.
clusters='/futago/(manager|cmd/futago)$'
# These use the whole machine, so the lab tier runs them one at a time. A mount namespace
# that another package creates would keep the disks of groups/resource in use.
alone='^[^ ]*/(groups/resource|integration|integration/bench|integration/failover|integration/internal/costliest|integration/internal/demolab|integration/internal/guestlab|integration/internal/upgrade|packaging) '

read -ra compile < <(integration/compiler.sh)

# run LOG ARG... runs go test. A hung test times out, and is named, before CI stops this script.
# The compiler and linker run under nice, so that they do not stall another package's timers.
# Several run at once, so each gets one thread. The tests inherit none of their settings.
run() {
	local log=$logs/$1.json
	shift
	go test -toolexec "nice -n 15 ${compile[*]} GOMAXPROCS=1" -json -vet=off -count=1 -timeout "$((SECONDS < limit - 60 ? limit - SECONDS : 60))s" "$@" </dev/null |
		tee -a "$log" | "$report" -follow && return
	touch "$logs/failed"
	return 1
}

join_logs() { cat "$logs"/part-*.json >"$logs/tests.json" && rm "$logs"/part-*.json; }

# keep_files_in_memory moves temporary files to /dev/shm, if that has 4 GiB free and can hold programs.
# The quick tier tests nothing about disks, and would spend much of its time flushing one.
keep_files_in_memory() {
	[ -z "${TMPDIR-}" ] && [ "$(df --output=avail /dev/shm 2>/dev/null | tail -1)" -gt $((4 << 20)) ] 2>/dev/null || return 0
	memory=$(mktemp -d -p /dev/shm XXX) || return 0
	trap 'rm -rf "$memory"' EXIT
	chmod 755 "$memory" && cp /bin/true "$memory" && "$memory/true" 2>/dev/null && export TMPDIR=$memory
}

# resume_lab keeps the results of an unfinished lab run if no file has changed since, and starts afresh otherwise.
resume_lab() {
	local tree
	tree=$(git ls-files -z --cached --others --exclude-standard | xargs -0 sha256sum 2>&1 | sha256sum)
	[ "$(cat "$kept/tree" 2>/dev/null)" = "$tree" ] || rm -rf "$kept"
	mkdir -p "$kept" && echo "$tree" >"$kept/tree"
}

# run_package PACKAGE ARG... runs the lab tests of a package, unless an earlier part of this run has passed them.
run_package() {
	local package=$1 part=part-${1//\//-}
	shift
	if [ -e "$kept/$part.json" ]; then
		echo "ok    $package in an earlier part"
		cp "$kept/$part.json" "$logs"
	elif [ -n "${MINUTES-}" ] && [ $SECONDS -ge $((60 * MINUTES)) ]; then
		echo "$package" >>"$logs/left"
	elif run "$part" "$@" "$package"; then
		cp "$logs/$part.json" "$kept/$part.new" && mv "$kept/$part.new" "$kept/$part.json"
	else
		echo "$package" >>"$kept/failed"
	fi
}

run_lab() {
	local package pattern
	while read -r package pattern; do
		[ "$(jobs -rp | wc -l)" -lt 2 ] || wait -n
		# At nice value 0, one package's daemons would raise their priority and starve the other's tests.
		(renice -n 1 -p $BASHPID >/dev/null && run_package "$package" -run "$pattern") &
	done < <(grep -Ev "$alone" "$logs/plan")
	wait
	# One cluster mostly waits for timeouts; three keep two cores busy.
	while read -r package pattern; do
		run_package "$package" -parallel 3 -run "$pattern"
	done < <(grep -E "$alone" "$logs/plan")
	if [ -e "$logs/left" ]; then
		echo "packages left: $(wc -l <"$logs/left"); repeat the command to continue"
		exit 1
	fi
	join_logs
}

sources=$({
	echo "$@"
	find . -path ./build -prune -o -type f \( -name '*.go' -o -name '*.txtar' \) -print0 | sort -z | xargs -0 sha256sum
} | sha256sum)
rm -rf "$logs" && mkdir -p "$logs" && touch "$logs/rerun.json" || exit
"${compile[@]}" go build -o "$report" ./integration/cmd/testreport || exit
# Property tests draw the same inputs in every run. RAPID_SEED=0 draws new ones.
export RAPID_SEED=${RAPID_SEED:-1}
export FUTAGO_TEST_TIER=$tier FUTAGO_RIG_LOGS=${FUTAGO_RIG_LOGS:-$PWD/$logs}
checks=()
if [ "$tier" = quick ]; then
	keep_files_in_memory
	# Most tests wait for timers, so six packages at a time keep two cores busy.
	packages=$(go list -e "$@") || exit
	mapfile -t shared < <(grep -Ev "$clusters" <<<"$packages")
	# Without this, both runs below would compile what they have in common.
	grep -E "$clusters" <<<"$packages" | "${compile[@]}" xargs -r go list -export >/dev/null
	[ ${#shared[@]} -eq 0 ] || FUTAGO_TEST_RERUN=yes run part-shared -p 6 -exec 'nice -n 4 env GOGC=400' "${shared[@]}" &
	while read -r package; do
		FUTAGO_TEST_RERUN=yes run part-clusters -exec 'env GOGC=400' "$package"
	done < <(grep -E "$clusters" <<<"$packages")
	wait
	join_logs
else
	[ "$tier" = lab ] || rm -rf "$kept" # CI runs everything each time
	resume_lab || exit
	if [ "$(cat $quick/sources 2>/dev/null)" != "$sources" ]; then
		echo "running the quick tier first, to find the lab tests"
		integration/test.sh quick "${named[@]}" || touch "$logs/failed"
	fi
	earlier=("$quick"/{tests,rerun}.json)
	if [ ${#named[@]} -eq 0 ]; then
		[ -e "$kept/harness" ] || { integration/test.sh harness && touch "$kept/harness"; } || touch "$logs/failed"
		earlier+=(build/test/harness/{tests,rerun}.json)
	fi
	SECONDS=0
	checks=(-quick "$logs/quick.json")
	[ "$tier" = lab ] || checks+=(-only integration/features.txt)
	cat "${earlier[@]}" >"$logs/quick.json" && "$report" -lab "${checks[@]}" >"$logs/plan" || exit
	if ! [ -s "$logs/plan" ]; then
		echo "these packages have no lab tests"
		exec test ! -e "$logs/failed"
	fi
	FUTAGO_TEST_RERUN=yes run_lab
fi
while read -r package pattern && [ $SECONDS -lt "$limit" ]; do
	FUTAGO_TEST_RERUN='' run rerun -run "$pattern" "$package"
done < <("$report" -again "$logs/tests.json")
echo
"$report" "${checks[@]}" "$logs/tests.json" "$logs/rerun.json" || touch "$logs/failed"
[ ! -e "$kept/failed" ] || sed 's/^/failed in a part of this run: /' "$kept/failed"
[ -e "$logs/failed" ] || rm -rf "$kept"
echo "${logs##*/} tier: $SECONDS s, logs in $logs"
# A failed run may have stopped before it reached every lab test.
[ ! -e "$logs/failed" ] && echo "$sources" >"$logs/sources"
