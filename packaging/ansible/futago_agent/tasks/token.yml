- name: Check the agent's enrolment
  ansible.builtin.command: "{{ futago_agent_program }} agent check"
  register: futago_agent_checked
  changed_when: false
  failed_when: false
  check_mode: false

- name: Create a token for this host
  ansible.builtin.command: {argv: "{{ futago_agent_cli + ['token', 'agent', '--output=json'] + (['--replace'] if futago_agent_replace | bool else []) }}"}
  delegate_to: "{{ futago_agent_cli_host }}"
  become: "{{ futago_agent_cli_become }}"
  register: futago_agent_issued
  failed_when: false
  no_log: true
  when: futago_agent_checked.rc != 0 and not ansible_check_mode

- name: Report that it got none
  ansible.builtin.fail: {msg: "Set futago_agent_token, or let futago_agent_cli create one: {{ futago_agent_issued.stderr or futago_agent_issued.msg }}"}
  when: futago_agent_issued.rc | default(0) != 0

- name: Report that the host would be enrolled
  ansible.builtin.debug: {msg: The host is not enrolled.}
  changed_when: true
  when: futago_agent_checked.rc != 0 and ansible_check_mode
