#!/usr/bin/env bash
# Checks the console's scripts with Prettier, ESLint and their unit tests. With the argument format, it only formats them.
# To change a tool's version, edit package.json and run this here:
#   npm install --package-lock-only --omit-lockfile-registry-resolved
set -euo pipefail
cd "$(dirname "$0")/.."
tools=$PWD/../../build/_console-checks # the underscore hides the Go files in node_modules from go list

if ! command -v npm >/dev/null; then
	echo 'install Node.js 26 or later, with npm' >&2
	exit 1
fi
if ! cmp -s scripts/package-lock.json "$tools/installed.json"; then
	mkdir -p "$tools"
	cp scripts/package.json scripts/package-lock.json "$tools"
	(cd "$tools" && npm ci --engine-strict --ignore-scripts --no-audit --no-fund --loglevel error)
	cp scripts/package-lock.json "$tools/installed.json"
fi
export PATH=$tools/node_modules/.bin:$PATH NODE_PATH=$tools/node_modules

# The first release had console.js, and vendor.sh writes the other two.
mapfile -t files < <(printf '%s\n' static/*.js scripts/*.js | grep -vxE 'static/(console|idiomorph|uplot)\.js')
style=(--no-config --print-width 120 --log-level warn)
if [ "${1:-}" = format ]; then
	exec prettier "${style[@]}" --write "${files[@]}"
fi
status=0
prettier "${style[@]}" --check "${files[@]}" || { echo 'run make fmt-console' >&2 && status=1; }
eslint --config scripts/eslint.config.js --max-warnings 0 "${files[@]}" || status=1
node --test --test-reporter dot scripts/*.test.js || status=1
exit $status
