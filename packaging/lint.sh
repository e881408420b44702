#!/usr/bin/env bash
# Checks the Go modules of their own and the Ansible collection, and runs those modules' tests: lint.sh LINTER.
set -euo pipefail
linter=$(realpath "$1")
cd "$(dirname "$0")"
status=0
for module in container terraform; do
	(cd $module && go vet ./... && env -u GOMEMLIMIT GOGC=300 "$linter" run --allow-parallel-runners --show-stats=false ./... && go test -vet=off ./...) || status=1
done

# Ansible wants a module's documentation above its imports.
flake8 --max-line-length 160 --extend-ignore E402 ansible/collection/plugins || status=1
(cd ansible/collection && mypy --strict --ignore-missing-imports --cache-dir ../../../build/mypy --namespace-packages -p plugins) || status=1
exit $status
