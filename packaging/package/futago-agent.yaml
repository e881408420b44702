# nfpm configuration. dist.sh stages the files and scripts in the working directory.
name: futago-agent
arch: ${PACKAGE_ARCH}
version: ${PACKAGE_VERSION}
version_schema: none
section: admin
maintainer: Futago
homepage: https://github.com/futago/futago
description: |-
  Futago agent for monitored hosts
  Runs jobs and monitors for a Futago cluster.
conflicts: [futago] # both contain /usr/bin/futago
contents:
  - {src: root/usr/bin/futago, dst: /usr/bin/futago}
  - {src: root/usr/lib, dst: /usr/lib}
  - {dst: /usr/share/doc/futago-agent, type: dir} # so that rpm removes it
  - {src: root/usr/share, dst: /usr/share}
scripts:
  preinstall: preinstall
  postinstall: postinstall
  preremove: preremove
  postremove: postremove
