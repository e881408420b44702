#!/usr/bin/env bash
# Compares each generated file with its source, or with -update rewrites it.
# Fixtures that pin a released format or a behaviour are not listed, because they must not follow the code.
set -euo pipefail
cd "$(dirname "$0")/.."

# Each line is a package and the test that writes its files. The provider is derived from the OpenAPI document, so it follows that.
generators=(
	'./internal/monitoring TestAnswersOfTypes'
	'./httpapi TestDocument'
	'./packaging/internal/providerspec TestGeneratedFilesAreCurrent'
	'./internal/alert/server/alerting TestEveryMessage'
	'./cmd/futago TestReference'
)
status=0
for generator in "${generators[@]}"; do
	read -r package test <<<"$generator"
	go test -vet=off -count=1 "$package" -run "^$test\$" "$@" || status=1
done
[ $status -eq 0 ] || [ $# -gt 0 ] || echo 'a generated file is stale; run make generate' >&2
exit $status
