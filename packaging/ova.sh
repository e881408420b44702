#!/usr/bin/env bash
# Converts the disk image to an OVA for VMware and VirtualBox:
#   packaging/ova.sh IMAGE.qcow2 FILE.ova
set -euo pipefail
work=$(mktemp -d "$2.XXXXXX")
trap 'rm -rf "$work"' EXIT
qemu-img convert -f qcow2 -O vmdk -o subformat=streamOptimized,adapter_type=lsilogic "$1" "$work/futago.vmdk"
capacity=$(qemu-img info "$1" | sed -n 's/^virtual size:.*(\([0-9]*\) bytes)$/\1/p')
sed "s/@SIZE@/$(stat -c %s "$work/futago.vmdk")/; s/@CAPACITY@/$capacity/" "$(dirname "$0")/image/futago.ovf" >"$work/futago.ovf"
(cd "$work" && sha256sum futago.ovf futago.vmdk | awk '{ print "SHA256(" $2 ")= " $1 }' >futago.mf)
# The descriptor must come first.
tar --create --format=ustar --owner=0 --group=0 --file "$work/ova" -C "$work" futago.ovf futago.mf futago.vmdk
mv "$work/ova" "$2"
ls -sh "$2"
