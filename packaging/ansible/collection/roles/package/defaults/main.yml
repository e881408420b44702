# The package futago on the control node: the .deb, or the .rpm for a host with dnf. If it is empty, the host must have Futago already.
futago_package: ""
