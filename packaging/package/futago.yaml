# nfpm configuration. dist.sh stages the files and scripts in the working directory.
name: futago
arch: ${PACKAGE_ARCH}
version: ${PACKAGE_VERSION}
version_schema: none
section: admin
maintainer: Futago
homepage: https://github.com/futago/futago
description: |-
  Operations management appliance with two replicated managers
  Contains the manager, witness, agent and command line.
depends: [systemd]
suggests: [fence-agents]
conflicts: [futago-agent] # both contain /usr/bin/futago
contents:
  - {src: root/usr/bin/futago, dst: /usr/bin/futago}
  - {src: futago, dst: /usr/bin/clp_sambamon, type: symlink}
  - {src: futago, dst: /usr/bin/clp_nfsmon, type: symlink}
  - {src: root/usr/lib, dst: /usr/lib}
  - {dst: /usr/share/doc/futago, type: dir} # so that rpm removes it
  - {dst: /usr/share/futago, type: dir}
  - {dst: /usr/share/futago/agents, type: dir}
  - {src: root/usr/share, dst: /usr/share}
scripts:
  preinstall: preinstall
  postinstall: postinstall
  preremove: preremove
  postremove: postremove
