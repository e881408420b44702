namespace: futago
name: futago
version: 0.0.0 # the build sets it
readme: README.md
authors: [Futago]
description: Installs, upgrades and configures Futago.
repository: https://github.com/futago/futago
build_ignore: ["*/__pycache__"]
