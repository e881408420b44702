#!/bin/bash
# Checks that the Go API, the REST API and the command line are backward compatible
# with each release. Needs the git history. Arguments are passed to go test.
set -euo pipefail
cd "$(dirname "$0")/.."
export CGO_ENABLED=0

version=v0.0.0-20261121134650-e1094eeca1b5
export FUTAGO_APIDIFF=$PWD/bin/apidiff
if [[ $(go version -m "$FUTAGO_APIDIFF" 2>/dev/null) != *"$(go env GOVERSION)"*"$version"* ]]; then
	GOBIN=$PWD/bin go install "golang.org/x/exp/cmd/apidiff@$version"
fi

# The comparison reads the committed OpenAPI document, so that must match the server's.
go test ./httpapi -run '^TestDocument$'
# The releases are compiled within the tests, and CI gives that only idle CPU time.
go test ./integration/internal/compat -timeout 0 -count=1 "$@"
