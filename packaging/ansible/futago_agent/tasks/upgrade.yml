# Run this after the role's main tasks. One command upgrades all hosts of the play, in waves.
- name: Note the node
  ansible.builtin.set_fact: {futago_agent_upgrades: "{{ futago_agent_node }}"}
  when: futago_agent_node | length > 0 and not (ansible_check_mode and futago_agent_checked.rc | default(0) != 0)

- name: Replace outdated agents
  ansible.builtin.command: {argv: "{{ futago_agent_cli + ['agent', 'upgrade'] + futago_agent_nodes + futago_agent_cli_options }}"}
  vars:
    futago_agent_nodes: "{{ ansible_play_batch | map('extract', hostvars) | selectattr('futago_agent_upgrades', 'defined') | map(attribute='futago_agent_upgrades') | list }}"
  delegate_to: "{{ futago_agent_cli_host }}"
  become: "{{ futago_agent_cli_become }}"
  run_once: true
  check_mode: false
  register: futago_agent_upgraded
  changed_when: futago_agent_upgraded.rc == 0 and futago_agent_upgraded.stdout | from_json | selectattr('outcome', 'in', ['upgraded', 'outdated']) | list | length > 0
  when: futago_agent_nodes | length > 0
