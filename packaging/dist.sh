#!/usr/bin/env bash
# Builds the packages, the Windows agent, futago-guest, the tools for automation, their third-party notices and checksums, on Linux:
#   packaging/dist.sh [DIR]
# DIR defaults to build/dist. TARGETS selects from "amd64 arm64 windows", and PACKAGES from
# "futago futago-agent futago-guest". FUTAGO_BIN, FUTAGO_AGENT_BIN and FUTAGO_GUEST_BIN replace the
# builds for this host's architecture. SERVED selects the agents inside the package futago; the default is TARGETS.
# EXTRAS selects from "collection provider container".
set -euo pipefail
umask 022
cd "$(dirname "$0")/.."
source=$PWD
out=$(realpath -m "${1:-build/dist}")
host=$(${GO:-go} env GOHOSTARCH)
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
# The commit's time orders the builds of one version number, and its hash tells them apart.
commit=$(git describe --always --exclude='*' --dirty=.dirty 2>/dev/null || echo dev)
number=$(sed -n 's/^const Number = "\(.*\)"$/\1/p' internal/version/version.go)
PACKAGE_VERSION=${PACKAGE_VERSION:-$number+$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S).$commit}
export SOURCE_DATE_EPOCH PACKAGE_VERSION
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/out"

# binary PACKAGE ARCH builds a package's program and prints its path.
binary() {
	local given=FUTAGO_BIN bin=build/bin/$2 target=optimised built=build/bin/$2/futago
	if [ "$1" = futago-agent ]; then given=FUTAGO_AGENT_BIN bin=bin target=bin/futago-linux-$2 built=bin/futago-linux-$2; fi
	if [ "$1" = futago-guest ]; then given=FUTAGO_GUEST_BIN target=guest built=$bin/futago-guest; fi
	if [ "$2" = "$host" ] && [ -n "${!given:-}" ]; then
		built=${!given}
	else
		GOOS=linux GOARCH=$2 make -s "$target" BIN="$bin" >&2 || return
	fi
	realpath "$built"
}

# put PATH writes standard input to a file of the staged package.
put() { install -D -m 644 /dev/stdin "$stage/root/usr/$1"; }

# notices PROGRAM OS ARCH prints the licence texts of what a program contains.
notices() { ${GO:-go} run ./packaging/internal/notices -os "$2" -arch "$3" "./cmd/$1"; }

make -s bin/nfpm
futago=$(binary futago "$host")
targets=${TARGETS:-amd64 arm64 windows}

# installer FILE NOTICES builds the MSI, if its tools are there.
installer() {
	if ! command -v wixl >/dev/null || ! command -v msibuild >/dev/null; then
		echo "$0: the MSI is left out; install wixl and msitools" >&2
		return
	fi
	[ -e "$work/agent.msi" ] || packaging/msi.sh bin/futago-windows-amd64.exe "$2" "$number" "$work/agent.msi"
	cp "$work/agent.msi" "$1"
}

served=$work/agents
mkdir "$served"
for target in ${SERVED-$targets}; do
	if [ "$target" = windows ]; then
		make -s bin/futago-windows-amd64.exe
		cp bin/futago-windows-amd64.exe "$served"
		notices futago-agent windows amd64 >"$served/futago-notices-windows.txt"
		installer "$served/futago-windows-amd64.msi" "$served/futago-notices-windows.txt"
	else
		cp "$(binary futago-agent "$target")" "$served/futago-linux-$target"
		notices futago-agent linux "$target" >"$served/futago-notices-linux.txt"
	fi
done

for target in $targets; do
	if [ "$target" = windows ]; then
		make -s bin/futago-windows-amd64.exe
		cp bin/futago-windows-amd64.exe "$work/out/futago-agent_${PACKAGE_VERSION}_windows_amd64.exe"
		notices futago-agent windows amd64 >"$work/out/futago-notices_agent_windows_amd64.txt"
		installer "$work/out/futago-agent_${PACKAGE_VERSION}_windows_amd64.msi" "$work/out/futago-notices_agent_windows_amd64.txt"
		continue
	fi
	for package in ${PACKAGES:-futago futago-agent futago-guest}; do
		stage=$work/$package-$target
		program=$(binary "$package" "$target")
		if [ "$package" = futago-guest ]; then # also a plain program, because a guest may run any Linux
			install -m 755 "$program" "$work/out/futago-guest_${PACKAGE_VERSION}_linux_$target"
			install -m 644 packaging/futago-guest.service "$work/out"
			notices "$package" linux "$target" >"$work/out/futago-notices_guest_linux_$target.txt"
			install -D -m 755 "$program" "$stage/root/usr/bin/futago-guest"
			put lib/systemd/system/futago-guest.service <packaging/futago-guest.service
		elif [ "$package" = futago ]; then
			DESTDIR=$stage/root PREFIX=/usr BINARY=$program SERVED_DIR=$served packaging/install.sh install
			for service in packaging/firewalld/*.xml; do put "lib/firewalld/services/${service##*/}" <"$service"; done
			"$futago" help --man | gzip -9n | put share/man/man1/futago.1.gz
			"$futago" completion bash | put share/bash-completion/completions/futago
			"$futago" completion fish | put share/fish/vendor_completions.d/futago.fish
		else
			install -D -m 755 "$program" "$stage/root/usr/bin/futago"
			put lib/systemd/system/futago-agent.service <packaging/futago-agent.service
			# The commands that manage a cluster's agents are only in the full program.
			"$futago" help --man agent | awk '/^\.S[HS]/ { skip = /futago agent (list|show|remove|upgrade|packages|tokens)/ } !skip' | gzip -9n | put share/man/man1/futago.1.gz
		fi
		put "share/doc/$package/CHANGELOG.md" <CHANGELOG.md
		notices "$package" linux "$target" | put "share/doc/$package/THIRD-PARTY-NOTICES"
		for step in preinstall postinstall preremove postremove; do
			sed "s/@PACKAGE@/$package/; s/@STEP@/$step/" packaging/package/scripts.sh >"$stage/$step"
		done
		find "$stage/root" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
		for format in deb rpm; do
			(cd "$stage" && PACKAGE_ARCH=$target "$source/bin/nfpm" package --config "$source/packaging/package/$package.yaml" --packager $format --target "$work/out" >&2)
		done
	done
done
for extra in ${EXTRAS-collection provider container}; do
	if [ "$extra" = collection ] && command -v ansible-galaxy >/dev/null; then
		packaging/automation.sh collection "$work/out"
	elif [ "$extra" = collection ]; then
		echo "$0: the Ansible collection is left out; install ansible-core" >&2
	fi
	for target in ${targets/windows/}; do
		case $extra in
		provider) packaging/automation.sh provider "$work/out" linux "$target" ;;
		container) SERVED_DIR=$served packaging/container.sh "$(binary futago "$target")" "$target" "$work/out/futago-container_${PACKAGE_VERSION}_$target.tar" ;;
		esac
	done
done
(cd "$work/out" && sha256sum -- futago* >SHA256SUMS)
mkdir -p "$out"
rm -f "$out"/futago[-_]*.{deb,rpm,exe,msi,txt,tar,tar.gz} "$out"/futago-guest_*_linux_*
mv "$work"/out/* "$out"
ls -1sh "$out"
