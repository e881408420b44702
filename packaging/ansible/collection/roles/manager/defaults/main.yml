futago_cluster_name: ""
# The first admin. Later runs do not change the password.
futago_admin: admin
futago_admin_password: ""
# The inventory names of the managers, and of the witness. A single host needs none.
futago_manager_hosts: "{{ groups.futago_managers | default([inventory_hostname]) }}"
futago_witness_host: "{{ groups.futago_witness | default([]) | first | default('') }}"
# The address at which the other hosts reach this one. The default is its first.
futago_address: ""
# Further flags of futago setup, such as [--floating=192.0.2.10/24]. They apply only to a new manager.
futago_setup_flags: []
