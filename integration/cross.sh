#!/usr/bin/env bash
# Checks the programs of the platforms that no test runs on: the Windows agent, and all for arm64.
set -euo pipefail
cd "$(dirname "$0")/.."
export CGO_ENABLED=0
go build -o build/typecheck ./integration/cmd/typecheck

# The files for arm64 are those that the lint vets for this host, so only their types can differ.
echo "type check for linux/arm64"
GOOS=linux GOARCH=arm64 build/typecheck ./cmd/...

# Tests are hidden from go vet, because they are written for this host.
echo "go vet for windows/amd64"
find . -path ./build -prune -o -name '*_test.go' -printf '"%P": ""\n' | paste -sd, | sed 's/.*/{"Replace": {&}}/' >build/no-tests.json
export GOOS=windows GOARCH=amd64
go list -deps -f '{{if and .Module .Module.Main}}{{.ImportPath}}{{end}}' ./cmd/futago-agent |
	xargs go vet -overlay build/no-tests.json -gcflags='all=-N -l -dwarf=false'
