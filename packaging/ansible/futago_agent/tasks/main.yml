- name: Check the token
  ansible.builtin.assert:
    that: futago_agent_token | length == 0 or futago_agent_token is match('fga1[.]')
    fail_msg: Set futago_agent_token to the output of "futago token agent".
    quiet: true

- name: Find the architecture and an installed program
  ansible.builtin.shell: uname -m; PATH=/usr/local/bin:/usr/bin command -v futago || true
  register: futago_agent_host
  changed_when: false
  check_mode: false

- name: Create the configuration directory
  ansible.builtin.file: {path: /etc/futago, state: directory}

- name: Write the configuration
  ansible.builtin.copy: {content: "{{ futago_agent_config }}", dest: /etc/futago/agent.toml, mode: "0644"}
  register: futago_agent_configured
  when: futago_agent_config | length > 0

- name: Get a token
  ansible.builtin.import_tasks: token.yml
  when: futago_agent_token | length == 0

- name: Download the agent
  ansible.builtin.include_tasks: download.yml
  when: futago_agent_host.stdout_lines | length == 1 and not ansible_check_mode

# An agent of version 0.1.0 would enrol a second time.
- name: Read the agent's state
  ansible.builtin.command: "{{ futago_agent_program }} agent status"
  register: futago_agent_status
  changed_when: false
  failed_when: false
  check_mode: false

# The node comes first, so that no registration rule creates another for this host.
- name: Declare the node
  ansible.builtin.include_tasks: node.yml
  when: futago_agent_node | length > 0

# An agent before 0.6.0 has no dry run, and so reports no change.
- name: Check whether the host would be enrolled
  ansible.builtin.command: {cmd: "{{ futago_agent_program }} agent enrol - --dry-run --output=json", stdin: "{{ futago_agent_secret }}"}
  register: futago_agent_enrolment
  changed_when: futago_agent_enrolment.rc == 0 and (futago_agent_enrolment.stdout | from_json).effect != 'unchanged'
  failed_when: false
  no_log: true
  check_mode: false
  when: ansible_check_mode and futago_agent_secret | length > 0

- name: Enrol the host
  ansible.builtin.command: {cmd: "{{ futago_agent_program }} agent enrol -", stdin: "{{ futago_agent_secret }}"}
  register: futago_agent_enrolled
  changed_when: "'This host is agent' in futago_agent_enrolled.stdout"
  failed_when: false
  no_log: true
  when: futago_agent_secret | length > 0 and 'version 0.1.0' not in futago_agent_status.stdout

- name: Report a failed enrolment
  ansible.builtin.fail: {msg: "{{ futago_agent_enrolled.stderr }}"}
  when: futago_agent_enrolled.rc | default(0) != 0

- name: Start the service
  ansible.builtin.command: "{{ futago_agent_program }} agent install"
  when: futago_agent_enrolled is changed or futago_agent_configured is changed or 'running since' not in futago_agent_status.stdout

- name: Report that the service would be started
  ansible.builtin.debug: {msg: The agent is not running.}
  changed_when: true
  when: ansible_check_mode and 'running since' not in futago_agent_status.stdout

# A dry run cannot add a node that does not exist yet.
- name: Monitor the node
  ansible.builtin.include_tasks: monitoring.yml
  when:
    - futago_agent_node | length > 0
    - not (ansible_check_mode and (futago_agent_node_set.stdout | from_json).effect == 'created')
