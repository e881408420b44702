#!/usr/bin/env bash
# Builds the Windows agent's installer with wixl and msitools:
#   packaging/msi.sh PROGRAM NOTICES VERSION OUT
set -euo pipefail
source=$(realpath "$(dirname "$0")/package/futago-agent.wxs")
out=$(realpath -m "$4")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$1" "$work/futago.exe"
cp "$2" "$work/NOTICES.txt"
cd "$work"
wixl --arch x64 -D "Version=$3" -o "$out" "$source"

# action NAME FLAGS SEQUENCE CONDITION ARGUMENTS runs the installed program (18), deferred and as
# the system (3072). wixl cannot express all of that. Files are removed at 3500, and installed at 4000.
action() {
	msibuild "$out" -q "INSERT INTO CustomAction (Action, Type, Source, Target) VALUES ('$1', $((18 + 3072 + $2)), 'Program', '$5')"
	msibuild "$out" -q "INSERT INTO InstallExecuteSequence (Action, Condition, Sequence) VALUES ('$1', '$4', $3)"
}
optional=64 unlogged=8192
action RemoveAgent $optional 3400 'REMOVE="ALL" AND NOT UPGRADINGPRODUCTCODE' 'agent install --remove'
action EnrolAgent $unlogged 5800 'TOKEN AND NOT REMOVE' 'agent enrol "[TOKEN]"'
action StartAgent 0 5810 'TOKEN AND NOT REMOVE' 'agent install'
action RestartAgent $optional 5820 'NOT TOKEN AND NOT REMOVE' 'agent install' # fails unless the host is enrolled
msibuild "$out" -q "DELETE FROM Property WHERE Property = 'SecureCustomProperties'"
msibuild "$out" -q "INSERT INTO Property (Property, Value) VALUES ('SecureCustomProperties', 'PREVIOUS;TOKEN')"
