#!/usr/bin/env bash
# Builds the Ansible collection, or the provider for OpenTofu and Terraform, into a directory:
#   packaging/automation.sh collection DIR
#   packaging/automation.sh provider DIR OS ARCH
set -euo pipefail
umask 022
out=$(realpath -m "$2")
cd "$(dirname "$0")/.."
number=$(sed -n 's/^const Number = "\(.*\)"$/\1/p' internal/version/version.go)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$out"

case $1 in
collection)
	cp -RL packaging/ansible/collection "$work/futago" # its role agent is a link
	sed -i "s/^version: .*/version: $number/" "$work/futago/galaxy.yml"
	LC_ALL=C.UTF-8 ansible-galaxy collection build --force --output-path "$out" "$work/futago" </dev/null 2>&1 | cat >&2
	;;
provider)
	# This is the layout of a local mirror.
	dir=$work/terraform.local/futago/futago/$number/$3_$4
	mkdir -p "$dir"
	${GO:-go} build -o "$work/notices" ./packaging/internal/notices
	cd packaging/terraform
	GOOS=$3 GOARCH=$4 CGO_ENABLED=0 ${GO:-go} build -trimpath -ldflags "-s -w -X main.version=$number" -o "$dir/terraform-provider-futago_v$number"
	"$work/notices" -os "$3" -arch "$4" . >"$dir/THIRD-PARTY-NOTICES"
	cp -R docs "$dir"
	tar --sort=name --owner=0 --group=0 --mtime="@${SOURCE_DATE_EPOCH:-$(date +%s)}" -C "$work" -c terraform.local | gzip -n >"$out/futago-provider_${number}_$3_$4.tar.gz"
	;;
*)
	echo "$0: unknown product $1" >&2
	exit 2
	;;
esac
