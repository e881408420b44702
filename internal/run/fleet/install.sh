# Installs, enrols and starts the Futago agent. The command of "futago token agent --install sh"
# evaluates this with the token in t, the manager's URL in u and the verified CA's file in c.
# shellcheck shell=sh disable=SC2154
fail() {
	echo "futago: $*" >&2
	exit 1
}
root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

case $(uname -sm) in
'Linux x86_64') name=futago-linux-amd64 ;;
'Linux aarch64') name=futago-linux-arm64 ;;
*) fail "there is no agent for $(uname -sm)" ;;
esac
program=/usr/local/bin/futago
[ -e $program ] || [ ! -e /usr/bin/futago ] || program=/usr/bin/futago
root mkdir -p /usr/local/bin || fail "run this as root"

# The served program enrols, because an older one would do so a second time. /tmp may forbid execution.
download=$(mktemp) || exit
new=/usr/local/bin/.futago.${download##*.}
trap 'root rm -f "$c" "$download" "$new"' EXIT
curl -gfsS --retry 3 --cacert "$c" -o "$download" "$u/$name" || fail "cannot download $name; see futago agent packages on a manager"
root install -m 755 "$download" "$new" || exit
enrolled=$(echo "$t" | root "$new" agent enrol -) || exit
echo "$enrolled" | grep -Ev '^(Start it with|The running agent)'
[ -e $program ] || root mv "$new" $program || exit

state() { root $program agent status | grep -q "$1"; }
if ! echo "$enrolled" | grep -q 'is already' || ! state '^Agent .* running since'; then
	root $program agent install >/dev/null || exit
fi
for _ in $(seq 60); do
	if state '^Agent .* running since' && state '^Manager' && ! state '^Error'; then
		root $program agent status | grep -E '^(Agent|Manager|Serves)'
		exit
	fi
	sleep 1
done
fail "the agent is installed, but has not connected; run $program agent check"
