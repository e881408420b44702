#!/usr/bin/env bash
# Tests under the race detector: of the packages that are named, or of all. A race that any process
# reports is a failure, also when the test in which it showed has passed. Only a test that
# missed a deadline is rerun. RUN selects tests by a pattern, and SKIP leaves some out.
#
# THREADS=1 is for tests in simulated time. Go fires their timers in one context of the detector,
# which aborts the process if two threads use it at once. It finds races without real parallelism too.
#
# The tests of the whole, which are run for all packages or for ./integration, have the product's own
# processes built with the detector. Those run that together use each part of the product. Left out are
# measurements, and tests in virtual machines, where the detector does not run.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
limit=${LIMIT:-3600} # seconds for everything; what does not run within them is a failure
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GORACE="log_path=$work/race" CGO_ENABLED=1
# SQLite is C made into Go, with locks of its own. The detector would take most of its time there.
plain=('-gcflags=modernc.org/sqlite/lib=-race=false -dwarf=false' '-gcflags=modernc.org/libc/...=-race=false -dwarf=false')
# The API's generic handlers take longer to optimise than to run.
plain+=('-gcflags=github.com/futago/futago/httpapi/...=-N -l -dwarf=false')
whole='^(TestTrapsUnderFaults|TestFault_LeaderDies|TestClients_EachToBothManagers|TestClients_CustomTrapAnswers|TestAgents_SharedAddress|TestGroups_NoHostCan|TestOperator_TwoHistories|TestDrill|TestThirdMember_LeaderDies|TestShare_AwayThenStandbyDies)$'
machines='^(TestVirtualService|TestReset|TestNFS_Moves)$'
late=0
run() {
	local left=$((limit > SECONDS ? limit - SECONDS : 1))
	timeout "$left" go test -toolexec "$(integration/compiler.sh)" -vet=off -race "${plain[@]}" ${THREADS:+-cpu "$THREADS"} -json -timeout "${left}s" "$@" </dev/null
	[ $? -ne 124 ] || late=1
}
mapfile -t packages < <(go list "${@:-./...}" | grep -Ev '/integration/(failover|monitors)$')
own=() tests=()
for p in "${packages[@]}"; do
	case $p in */integration) own=("$p") ;; *) tests+=("$p") ;; esac
done
CGO_ENABLED=0 go build -o "$work/" ./integration/cmd/testreport || exit 1
export FUTAGO_TEST_RERUN=yes GOGC=${GOGC:-300}
[ ${#tests[@]} -eq 0 ] || run -p 2 -parallel 2 -run "${RUN-}" -skip "$machines${SKIP:+|$SKIP}" "${tests[@]}" >"$work/first"
if [ ${#own[@]} -gt 0 ]; then
	go build -race "${plain[@]}" -o "$work/" ./cmd/futago ./cmd/futago-agent || exit 1
	export FUTAGO_BIN=$work/futago FUTAGO_AGENT_BIN=$work/futago-agent
	run -parallel 2 -run "$whole" "${own[@]}" -seeds 1 >>"$work/first"
fi
unset FUTAGO_TEST_RERUN
while read -r package pattern && [ $SECONDS -lt "$limit" ]; do
	run -count=1 -skip "$machines" -run "$pattern" "$package" >>"$work/again"
done < <("$work/testreport" -again "$work/first")
reports=("$work/first")
[ ! -s "$work/again" ] || reports+=("$work/again")
cat "${reports[@]}" | "$work/testreport" -follow
"$work/testreport" "${reports[@]}"
code=$?
cat "$work"/race.* 2>/dev/null
races=$(cat "$work"/race.* 2>/dev/null | grep -c '^WARNING: DATA RACE')
[ "$late" -eq 0 ] || echo "FAIL  not everything has run within $limit s"
echo "$races races, after $((SECONDS / 60)) minutes"
[ "$races" -eq 0 ] && [ "$late" -eq 0 ] && exit "$code"
exit 1
