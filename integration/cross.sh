#!/usr/bin/env bash
# Vets the programs of the platforms that no test runs on: the Windows agent, and all for arm64.
set -euo pipefail
cd "$(dirname "$0")/.."
export CGO_ENABLED=0
# Tests are hidden from go vet, because they are written for this host.
mkdir -p build
find . -path ./build -prune -o -name '*_test.go' -printf '"%P": ""\n' | paste -sd, | sed 's/.*/{"Replace": {&}}/' >build/no-tests.json

# vet OS ARCH PROGRAM... checks the programs and every package of this module that they link.
vet() {
	echo "go vet for $1/$2"
	export GOOS=$1 GOARCH=$2
	go list -deps -f '{{if and .Module .Module.Main}}{{.ImportPath}}{{end}}' "${@:3}" |
		xargs go vet -overlay build/no-tests.json -gcflags='all=-N -l -dwarf=false'
}
vet windows amd64 ./cmd/futago-agent
vet linux arm64 ./cmd/...
