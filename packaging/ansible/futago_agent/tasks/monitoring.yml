- name: Wait until the agent serves the node
  ansible.builtin.command: "{{ futago_agent_program }} agent status --output=json"
  register: futago_agent_serving
  until: futago_agent_node in ((futago_agent_serving.stdout | from_json).facilities | default([], true))
  retries: 30
  delay: 2
  changed_when: false
  when: not ansible_check_mode

- name: Add the node to its scopes
  ansible.builtin.command:
    argv: "{{ futago_agent_cli + ['scope', 'set', item, '--add=' ~ futago_agent_node] + futago_agent_cli_options }}"
  loop: "{{ futago_agent_scopes }}"
  delegate_to: "{{ futago_agent_cli_host }}"
  become: "{{ futago_agent_cli_become }}"
  check_mode: false
  register: futago_agent_scope_set
  changed_when: futago_agent_scope_set.rc == 0 and (futago_agent_scope_set.stdout | from_json).effect != 'unchanged'

- name: Apply the node's templates
  ansible.builtin.command:
    argv: "{{ futago_agent_cli + ['monitor', 'add', item.key, futago_agent_node, '--details', '-o', 'json'] + values + (['--dry-run'] if ansible_check_mode else []) }}"
  vars:
    values: >-
      {%- set options = [] -%}
      {%- for name, value in (item.value or {}).items() -%}
      {%- set _ = options.append('--set=' ~ name ~ '=' ~ (value | lower if value is boolean else value)) -%}
      {%- endfor -%}
      {{ options }}
  loop: "{{ futago_agent_templates | dict2items }}"
  loop_control: {label: "{{ item.key }}"}
  delegate_to: "{{ futago_agent_cli_host }}"
  become: "{{ futago_agent_cli_become }}"
  check_mode: false
  register: futago_agent_template_set
  changed_when: futago_agent_template_set.rc == 0 and (futago_agent_template_set.stdout | from_json).effect != 'unchanged'
