futago_manager_flags: "{{ futago_setup_flags + (['--address=' ~ futago_address] if futago_address else []) }}"
futago_manager_members: "{{ futago_manager_hosts | map('extract', hostvars) | selectattr('futago_manager_data', 'defined')
  | selectattr('futago_manager_data.stat.exists') | map(attribute='inventory_hostname') | list }}"
futago_manager_founder: "{{ futago_manager_members | first | default(futago_manager_hosts[0]) }}"
futago_manager_witness_address: "{{ hostvars[futago_witness_host].futago_address | default('') if futago_witness_host else '' }}"
