# The Debian package futago on the control node. If it is empty, the host must have Futago already.
futago_package: ""
