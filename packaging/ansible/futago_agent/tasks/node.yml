- name: Find the host's name and addresses
  ansible.builtin.setup: {gather_subset: ["!all", "!min", platform, network]}
  when: ansible_facts.nodename is not defined or ansible_facts.all_ipv4_addresses is not defined

- name: Check that the node has an address
  ansible.builtin.assert: {that: futago_agent_addresses | length > 0, fail_msg: Set futago_agent_addresses., quiet: true}

- name: Set the node
  ansible.builtin.command:
    argv: "{{ futago_agent_cli + ['node', 'set', futago_agent_node, '--platform=linux', host_names, addresses] + futago_agent_cli_options }}"
  vars:
    host_names: "--host={{ futago_agent_host_names | join(',') }}"
    addresses: "--address={{ futago_agent_addresses | join(',') }}"
  delegate_to: "{{ futago_agent_cli_host }}"
  become: "{{ futago_agent_cli_become }}"
  check_mode: false
  register: futago_agent_node_set
  changed_when: futago_agent_node_set.rc == 0 and (futago_agent_node_set.stdout | from_json).effect != 'unchanged'
