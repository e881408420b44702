# The address at which the managers reach this host. The default is its first.
futago_address: ""
