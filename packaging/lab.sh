#!/usr/bin/env bash
# Forms a cluster of the Vagrantfile's machines. It is safe to repeat, and keeps what exists.
#   packaging/lab.sh [NETWORK [vm|host|isolation]]    the second argument selects the third vote
#   packaging/lab.sh --clean                          removes this host's witness once no machine is left
set -euo pipefail
source=$(cd "$(dirname "$0")/.." && pwd)
machines=${VAGRANT_DOTFILE_PATH:-$source/.vagrant}
state=$machines/futago
network=${1:-192.168.56}
vote=${2:-vm}
floating=$network.20 # VirtualBox's DHCP server has .100, and leases those above
cd "$source"

witness_runs() { [ -s "$state/pid" ] && grep -qaF -- "$state/witness" "/proc/$(cat "$state/pid")/cmdline" 2>/dev/null; }
remove_witness() {
	if witness_runs; then kill -KILL "$(cat "$state/pid")"; fi
	rm -rf "$state"
}
if [ "$network" = --clean ]; then
	compgen -G "$machines/machines/*/*/id" >/dev/null || remove_witness
	exit
fi

# feed HOST SCRIPT runs a script as root there, with this standard input. on gives it none.
feed() {
	local script # encoded, so that no shell on the way interprets it
	script=$(printf '%s\n' "$(declare -f await need_address)" "$2" | base64 | tr -d '\n')
	vagrant ssh --no-tty "$1" --command "sudo bash -euc \"\$(echo $script | base64 -d)\""
}
on() { feed "$@" </dev/null; }

# await COMMAND... repeats it for about three minutes until it succeeds, and prints that output.
await() {
	local out
	for _ in $(seq 180); do
		if out=$("$@" 2>/dev/null); then
			echo "$out"
			return
		fi
		sleep 1
	done
	echo "timed out: $*" >&2
	"$@" # it reports why
}

# need_address ADDRESS runs in a machine, and returns once that has the address. Vagrant restarts
# systemd-networkd to assign it, and does not check the result.
need_address() {
	ip -brief address | grep -qF " $1/" && return
	echo "$(uname -n) lacks $1, so systemd-networkd is restarted. Before that:" >&2
	{ ip -brief address && journalctl --unit systemd-networkd --lines 20 --no-pager; } >&2
	systemctl try-restart systemd-networkd
	await sh -c "ip -brief address | grep -F ' $1/'" >/dev/null
}

# program ARCH builds Futago for Linux and prints its path. FUTAGO_BIN replaces this host's build.
program() {
	local arch=${1/x86_64/amd64}
	arch=${arch/aarch64/arm64}
	if [ -n "${FUTAGO_BIN:-}" ] && [ "$1" = "$(uname -m)" ]; then
		echo "$FUTAGO_BIN"
	else
		GOOS=linux GOARCH=$arch make -s build BIN="build/bin/$arch" >&2 && echo "$source/build/bin/$arch/futago"
	fi
}

# prepare HOST installs Futago unless the box has it, and prints "member" or "new".
prepare() {
	local facts binary
	# shellcheck disable=SC2016 # for the guest's shell
	facts=$(on "$1" 'echo $(uname -m) $(command -v futago || echo missing) $(test -e /var/lib/futago/raft.db && echo member || echo new)') || return
	if [[ $facts == *missing* ]]; then
		binary=$(program "${facts%% *}") || return
		COPYFILE_DISABLE=1 tar -c -f - packaging -C "$(dirname "$binary")" "$(basename "$binary")" |
			feed "$1" "cd \$(mktemp -d); tar -x; BINARY=$(printf %q "$(basename "$binary")") bash packaging/install.sh install; rm -r \$PWD" >&2 || return
	fi
	echo "${facts##* }"
}

start_witness() {
	witness_runs && return
	setsid "$state/futago" witness run --data "$state/witness" --listen "$network.1:7702" </dev/null >>"$state/witness.log" 2>&1 &
	echo $! >"$state/pid"
}

# host_invitation starts a witness on this host. It fails unless the guests can reach it.
host_invitation() {
	local binary
	[ "$(uname -s)" = Linux ] && binary=$(program "$(uname -m)") || return
	mkdir -p "$state" && cp "$binary" "$state/futago" && start_witness || return
	on a "for _ in 1 2 3 4 5 6 7 8 9 10; do timeout 2 bash -c '</dev/tcp/$network.1/7702' 2>/dev/null && exit; sleep 1; done; exit 1" || return
	"$state/futago" witness invite --data "$state/witness" --cluster lab --url "https://$network.1:7702"
}

setup() { # HOST, and the arguments of futago setup
	local last=10
	[ "$1" = a ] || last=11
	feed "$1" "need_address $network.$last; futago setup $2 --address $network.$last --floating $floating/24 --profile vm >/dev/null"
}

create() {
	local invitation='' third password
	remove_witness
	case $vote in
	vm)
		prepare witness >/dev/null
		invitation=$(on witness "need_address $network.5; futago setup witness --name lab --address $network.5 2>/dev/null")
		;;
	host) invitation=$(host_invitation) || remove_witness ;;
	isolation) ;;
	*) echo "FUTAGO_LAB_WITNESS must be vm, host or isolation" >&2 && exit 2 ;;
	esac
	third="--witness $invitation"
	[ -n "$invitation" ] || third="--isolation --accept-split-brain --targets $network.1"
	password=$(od -An -N8 -tx1 /dev/urandom | tr -d ' ')
	mkdir -p "$state"
	(umask 077 && echo "$password" >"$state/password")
	setup a "create --name lab --admin lab --admin-password-file - $third" <<<"$password"
}

isolated() { [ "$vote" != vm ] && [ ! -d "$state/witness" ]; }

join() { # HOST, and the manager that admits it
	local token targets=''
	token=$(on "$2" "await futago token join --member $1")
	if isolated; then targets="--targets $network.1"; fi
	setup "$1" "join --token $token $targets" </dev/null
}

a=$(prepare a)
b=$(prepare b)
for host in a b; do # an existing cluster keeps its address
	[ "${!host}" = member ] || continue
	kept=$(on $host "sed -n '/^.floating/,/^addresses/s|^addresses = ..\([0-9.]*\)/.*|\1|p' /etc/futago/futago.toml")
	floating=${kept:-$floating}
	break
done
if [ "$a $b" = "new new" ]; then
	create
	a=member
elif [ -d "$state/witness" ]; then
	start_witness
fi
[ "$b" = member ] || join b a
[ "$a" = member ] || join a b

# shellcheck disable=SC2016 # for the guest's shell
agent='full() { futago status | grep ^FULL; }; await full
if ! systemctl --quiet is-enabled futago-agent; then
	await futago token agent | futago agent enrol - >/dev/null
	systemctl --quiet enable --now futago-agent
fi
await futago monitor add linux-host "$(uname -n)" >/dev/null
sync' # Vagrant's network settings must survive an immediate power cut
on a "$agent" >/dev/null
on b "$agent"

answers() {
	if command -v curl >/dev/null; then
		curl --silent --show-error --fail --insecure --noproxy '*' --max-time 3 "https://$floating:7700/healthz"
	else
		(: <"/dev/tcp/$floating/7700")
	fi
}
if ! await answers >/dev/null; then
	echo "The cluster runs, but this host cannot reach https://$floating:7700/. Try https://$network.10:7700/ as lab, with the password in $state/password." >&2
	exit 1
fi

if isolated; then
	echo "Third vote: isolation, without a witness. A network partition can cause split brain."
elif [ "$vote" = vm ]; then
	echo "Third vote: the witness machine."
else
	echo "Third vote: a witness on this host."
fi
echo "Sign in at https://$floating:7700/ as lab, password $(cat "$state/password" 2>/dev/null || echo unchanged)"
