#!/usr/bin/env bash
# Runs one tier of tests: test.sh quick|long|features|lab [PACKAGE...]. Without arguments, all but features.
# The quick tier starts every test of the product outside long.txt, and the tests of other tiers skip with a marker.
# The long tier runs its marked tests and the packages of long.txt. The lab tier runs its marked tests, and any
# other that skipped; features runs the ones in features.txt. Both begin with harness, which is the quick tier for
# the packages of the lab itself. Only missed deadlines are rerun, and STRICT=1 fails those that no stall explains.
# See docs/development/testing.md.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
case ${1-} in
quick | long | harness) limit=${TEST_LIMIT:-1500} ;;
features) limit=${TEST_LIMIT:-3300} ;;
lab) limit=${TEST_LIMIT:-7200} ;;
'') integration/test.sh quick && exec integration/test.sh lab || exit ;;
*) echo "usage: $0 quick|long|features|lab [PACKAGE...]" >&2 && exit 2 ;;
esac
tier=$1
shift
logs=build/test/$tier quick=build/test/quick long=build/test/long report=build/test/testreport
kept=build/test/$tier-parts
[[ ${MINUTES-} =~ ^([1-9][0-9]*)?$ ]] || { echo "MINUTES must be a positive whole number" >&2 && exit 2; }
if [ "$tier" = harness ]; then
	tier=quick
	set -- ./integration/... ./packaging/...
fi
if [ "$tier" = lab ] || [ "$tier" = features ]; then
	export PATH=$PATH:/usr/sbin:/sbin
	[ ! -x build/pwsh/bin/pwsh ] || export FUTAGO_TEST_PWSH=${FUTAGO_TEST_PWSH:-$PWD/build/pwsh/bin/pwsh}
fi
# Slow packages start first, so that none runs alone at the end. Those with few dependencies
# lead, so that their waiting overlaps the build of the others.
named=("$@") whole=()
if [ $# -eq 0 ]; then
	mapfile -t whole < <(grep -v '^#' integration/long.txt)
	all=$(go list -e ./...) || exit
	mapfile -t product < <(grep -Ev '^github.com/futago/futago/(integration|packaging)(/|$)' <<<"$all" | grep -vxFf <(go list "${whole[@]}"))
	set -- ./raftfsm/thirdvote ./internal/failover/host ./cmd/futago-agent ./raftfsm ./raftfsm/machine ./store ./httpapi "${product[@]}"
fi
# The quick and long tiers run these one at a time, at a higher priority than the rest, or their clusters would miss heartbeats.
clusters='/futago/(internal/manager|cmd/futago)$'
# These use the whole machine, so the lab tier runs them one at a time. A mount namespace
# that another package creates would keep the disks of internal/failover/host/resource in use.
alone='^[^ ]*/(internal/failover/host/resource|integration|integration/bench|integration/failover|integration/internal/costliest|integration/internal/demolab|integration/internal/guestlab|integration/internal/upgrade|packaging) '

read -ra compile < <(integration/compiler.sh)

# Outside CI, the quick tier reuses the results of packages that are pure and unchanged. Go repeats a package whose
# tests read a variable that has changed, so with a new TMPDIR and PATH, one that writes files or starts programs always runs.
count=(-count=1)
[ "$tier" != quick ] || [ -n "${CI-}${STRICT-}" ] || count=()

# time_left prints the timeout of go test. It is part of the key of a stored result.
time_left() {
	if [ ${#count[@]} -eq 0 ]; then
		echo "$limit"
	else
		echo $((SECONDS < limit - 60 ? limit - SECONDS : 60))
	fi
}

# run LOG ARG... runs go test. A hung test times out, and is named, before CI stops this script.
# The compiler and linker run under nice, so that they do not stall another package's timers.
# Several run at once, so each gets one thread. The tests inherit none of their settings.
run() {
	local log=$logs/$1.json
	shift
	go test -toolexec "nice -n 15 ${compile[*]} GOMAXPROCS=1" -json -vet=off "${count[@]}" -timeout "$(time_left)s" "$@" </dev/null |
		tee -a "$log" | "$report" -follow && return
	touch "$logs/failed"
	return 1
}

# watch_stalls records the machine's stalls until join_logs, or until this script exits.
# The watcher is not a job of this shell, so nothing waits for it.
watch_stalls() { watcher=$(nice -n 4 "$report" -stalls $$ >"$logs/part-stalls.json" & echo $!); }

join_logs() {
	kill "$watcher"
	cat "$logs"/part-*.json >"$logs/tests.json" && rm "$logs"/part-*.json
}

# use_new_tmpdir gives the run its own temporary directory. That is in /dev/shm if it has 4 GiB free and can hold programs,
# because these tiers test nothing about disks, and would spend much of their time flushing one.
use_new_tmpdir() {
	local free
	free=$(df --output=avail /dev/shm 2>/dev/null | tail -1)
	scratch=
	trap 'rm -rf "$scratch"' EXIT
	if [ -z "${TMPDIR-}" ] && [ "${free:-0}" -gt $((4 << 20)) ] && scratch=$(mktemp -d -p /dev/shm XXX); then
		{ cp /bin/true "$scratch" && "$scratch/true" 2>/dev/null; } || rm -rf "$scratch"
	fi
	[ -d "$scratch" ] || scratch=$(mktemp -d -t XXX) || exit
	chmod 755 "$scratch"
	export TMPDIR=$scratch PATH=$PATH:$scratch/absent
}

# Most tests wait for timers, so six packages at a time keep two cores busy.
run_shared() { FUTAGO_TEST_RERUN=yes run "$1" -p 6 -exec 'nice -n 4 env GOGC=400' "${@:2}"; }

run_cluster() { FUTAGO_TEST_RERUN=yes run part-clusters -exec 'env GOGC=400' "$@"; }

run_quick() {
	local packages package shared
	packages=$(go list -e "$@") || exit
	mapfile -t shared < <(grep -Ev "$clusters" <<<"$packages")
	# Without this, both runs below would compile what they have in common.
	grep -E "$clusters" <<<"$packages" | "${compile[@]}" xargs -r go list -export >/dev/null
	[ ${#shared[@]} -eq 0 ] || run_shared part-shared "${shared[@]}" &
	local others=$!
	while read -r package; do
		run_cluster "$package"
	done < <(grep -E "$clusters" <<<"$packages")
	wait $others
}

run_long() {
	local package pattern
	[ ${#whole[@]} -eq 0 ] || run_shared part-whole -p 3 "${whole[@]}" &
	local others=$!
	while read -r package pattern; do
		if [[ $package =~ $clusters ]]; then
			run_cluster -run "$pattern" "$package"
		else
			run_shared part-marked -run "$pattern" "$package"
		fi
	done <"$logs/plan"
	wait $others
}

# run_first TIER runs an earlier tier, whose log names the tests of this one, unless it has passed on these sources.
run_first() {
	[ "$(cat "build/test/$1/sources" 2>/dev/null)" != "$sources" ] || return 0
	echo "running the $1 tier first, to find the tests of this one"
	integration/test.sh "$1" "${named[@]}" || touch "$logs/failed"
}

nothing_to_run() {
	echo "these packages have no tests in the $tier tier"
	touch "$logs/tests.json"
	exec test ! -e "$logs/failed"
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
	local package pattern started=()
	while read -r package pattern; do
		[ "$(jobs -rp | wc -l)" -lt 2 ] || wait -n
		# At nice value 0, one package's daemons would raise their priority and starve the other's tests.
		(renice -n 1 -p $BASHPID >/dev/null && run_package "$package" -run "$pattern") &
		started+=($!)
	done < <(grep -Ev "$alone" "$logs/plan")
	[ ${#started[@]} -eq 0 ] || wait "${started[@]}" 2>/dev/null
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
	use_new_tmpdir
	watch_stalls
	run_quick "$@"
	join_logs
elif [ "$tier" = long ]; then
	run_first quick
	SECONDS=0
	checks=(-long -quick "$logs/quick.json")
	cat "$quick"/{tests,rerun}.json >"$logs/quick.json" && "$report" -plan "${checks[@]}" >"$logs/plan" || exit
	[ ${#whole[@]} -gt 0 ] || [ -s "$logs/plan" ] || nothing_to_run
	use_new_tmpdir
	watch_stalls
	run_long
	join_logs
else
	[ "$tier" = lab ] || rm -rf "$kept" # CI runs everything each time
	resume_lab || exit
	run_first quick
	run_first long
	earlier=({"$quick","$long"}/{tests,rerun}.json)
	if [ ${#named[@]} -eq 0 ]; then
		[ -e "$kept/harness" ] || { integration/test.sh harness && touch "$kept/harness"; } || touch "$logs/failed"
		earlier+=(build/test/harness/{tests,rerun}.json)
	fi
	SECONDS=0
	checks=(-quick "$logs/quick.json")
	[ "$tier" = lab ] || checks+=(-only integration/features.txt)
	cat "${earlier[@]}" >"$logs/quick.json" && "$report" -plan "${checks[@]}" >"$logs/plan" || exit
	[ -s "$logs/plan" ] || nothing_to_run
	watch_stalls
	FUTAGO_TEST_RERUN=yes run_lab
fi
count=(-count=1)
while read -r package pattern && [ $SECONDS -lt "$limit" ]; do
	FUTAGO_TEST_RERUN='' run rerun -run "$pattern" "$package"
done < <("$report" -again "$logs/tests.json")
echo
"$report" "${checks[@]}" ${STRICT:+-strict} "$logs/tests.json" "$logs/rerun.json" || touch "$logs/failed"
[ ! -e "$kept/failed" ] || sed 's/^/failed in a part of this run: /' "$kept/failed"
[ -e "$logs/failed" ] || rm -rf "$kept"
echo "${logs##*/} tier: $SECONDS s, logs in $logs"
# A failed run may have stopped before it reached every lab test.
[ ! -e "$logs/failed" ] && echo "$sources" >"$logs/sources"
