# Turns the groups futago_witness, futago_managers and futago_agents into a cluster with monitored agents, and upgrades it.
- name: Set up the witness
  hosts: futago_witness
  become: true
  gather_facts: false
  any_errors_fatal: true
  roles: [futago.futago.witness]

- name: Set up the managers
  hosts: futago_managers
  become: true
  gather_facts: false
  any_errors_fatal: true
  roles: [futago.futago.manager]
  tasks:
    - name: Find the leader
      futago.futago.info: {api: []}
      register: futago_status
      when: futago_manager_data.stat.exists

    - name: Note whether it leads
      ansible.builtin.set_fact:
        futago_leads: "{{ futago_status.data is defined and futago_status.data.leader == futago_status.data.reported_by }}"

    - name: Order the managers for an upgrade
      ansible.builtin.add_host: {name: "{{ item }}", groups: futago_restart_order}
      loop: "{{ ansible_play_batch | map('extract', hostvars) | sort(attribute='futago_leads') | map(attribute='inventory_hostname') | list }}"
      changed_when: false

- name: Upgrade the standby, and then the leader
  hosts: futago_restart_order
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - ansible.builtin.import_role: {name: futago.futago.manager, tasks_from: upgrade}

- name: Upgrade the witness
  hosts: futago_witness
  become: true
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: futago.futago.witness, tasks_from: upgrade}

- name: Install and upgrade the agents
  hosts: futago_agents
  become: true
  gather_facts: false
  vars:
    futago_agent_cli_host: "{{ groups.futago_managers[0] }}"
    futago_agent_templates: "{{ futago_templates | default({'linux-host': {}}) }}"
    futago_has_cluster: "{{ not ansible_check_mode or hostvars[futago_agent_cli_host].futago_manager_data.stat.exists | default(true) }}"
  tasks:
    - ansible.builtin.import_role: {name: futago.futago.agent}
      when: futago_has_cluster | bool

    - name: Upgrade the agents
      ansible.builtin.import_role: {name: futago.futago.agent, tasks_from: upgrade}
      when: futago_has_cluster | bool
