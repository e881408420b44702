#!/bin/bash
# Compares the REST API and the command line with the last release. Needs the git history.
# Arguments are passed to go test.
set -euo pipefail
cd "$(dirname "$0")/.."
export CGO_ENABLED=0 FUTAGO_TEST_COMPAT=yes

# The comparison reads the committed OpenAPI document, so that must match the server's.
go test ./httpapi -run '^TestDocument$'
# The programs are compiled within the tests, and CI gives that only idle CPU time.
go test ./integration/internal/compat -timeout 0 -count=1 "$@"
