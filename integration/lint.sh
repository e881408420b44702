#!/usr/bin/env bash
# Checks the Go files added since the first release: lint.sh LINTER [PACKAGE...].
# The tools analyse whole packages, so findings in older files are filtered out.
set -euo pipefail
cd "$(dirname "$0")/.."
release=5137cdf
linter=$1
shift
work=build/lint
mkdir -p $work
# A file of the first release stays exempt when it moves. Moves are followed from this commit on.
since=6e1e58e4
renames=(--find-renames=30% -l0 --diff-filter=R --name-status)
{
	git ls-tree -r --name-only $release
	git log --reverse --topo-order --format= "${renames[@]}" $since..HEAD -- '*.go'
	git diff "${renames[@]}" HEAD -- '*.go'
} | awk -F'\t' '
	NF == 1 && /\.go$/ { old[$1] }
	NF == 3 && $2 in old { delete old[$2]; old[$3] }
	END { for (file in old) print file }' | sort >$work/old
git ls-files --cached --others --exclude-standard '*.go' ':!*/testdata/*' | sort | comm -23 - $work/old >$work/new
if [ $# -eq 0 ]; then
	mapfile -t packages < <(grep -Ev '^packaging/(container|terraform)/' $work/new | sed 's|^|./|; s|/[^/]*$||' | sort -u) # see packaging/lint.sh
	[ ${#packages[@]} -gt 0 ] || exit 0
	set -- "${packages[@]}"
fi

# check COMMAND... fails unless the command succeeds or all its findings are in old files.
# A cached finding of go vet has the absolute path of the checkout in which it was first found.
check() {
	"$@" >$work/output 2>&1 && return
	[ $? -eq 1 ] || { cat $work/output && return 1; }
	awk -F: '
		NR == FNR { old[$0]; old["./" $0]; next }
		/^(#|go: downloading|level=warning)/ { next }
		{ file = $1 }
		/^\// { while (!(file in old) && sub(/^[^\/]*\//, "", file)) {} }
		file in old && !/\(typecheck\)$/ { ignored = 1; next }
		{ print; failed = 1 }
		END { exit failed || !ignored }' $work/old $work/output
}

go list -f '{{if .GoFiles}}{{.ImportPath}}{{end}}' "$@" | xargs -r go build -o /dev/null
status=0
go build -o $work/plainif ./integration/cmd/plainif
xargs $work/plainif <$work/new || status=1
check go vet "$@" || status=1
# The linter keeps far more in memory than a compiler, so it gets no fixed limit.
check env -u GOMEMLIMIT GOGC=300 "$linter" run --show-stats=false --output.text.path=stdout --output.text.print-issued-lines=false --output.text.colors=false "$@" || status=1
exit $status
