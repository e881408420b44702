# nfpm configuration. dist.sh stages the files and scripts in the working directory.
name: futago-guest
arch: ${PACKAGE_ARCH}
version: ${PACKAGE_VERSION}
version_schema: none
section: admin
maintainer: Futago
homepage: https://github.com/futago/futago
description: |-
  Futago guest probes
  Runs kernel probes inside a virtual machine for its host.
contents:
  - {src: root/usr/bin/futago-guest, dst: /usr/bin/futago-guest}
  - {src: root/usr/lib, dst: /usr/lib}
  - {dst: /usr/share/doc/futago-guest, type: dir} # so that rpm removes it
  - {src: root/usr/share, dst: /usr/share}
scripts:
  preinstall: preinstall
  postinstall: postinstall
  preremove: preremove
  postremove: postremove
