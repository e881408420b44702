- name: Check the inventory
  ansible.builtin.assert:
    that: futago_manager_hosts | length == 1 or (futago_manager_hosts | length == 2 and futago_witness_host | length > 0)
    fail_msg: A cluster has one manager, or two and a witness.
    quiet: true

- name: Install Futago
  ansible.builtin.import_role: {name: futago.futago.package}

- name: Find out whether this host is a member
  ansible.builtin.stat: {path: /var/lib/futago/raft.db, get_checksum: false, get_mime: false, get_attributes: false}
  register: futago_manager_data

- name: Set up a new manager
  ansible.builtin.include_tasks: setup.yml
  when: not futago_manager_data.stat.exists

- name: Start the services
  ansible.builtin.systemd: {name: "{{ item }}", state: started, enabled: true}
  loop: [futago, futago-groups]
  when: futago_manager_data.stat.exists

- name: Wait until the cluster is redundant
  ansible.builtin.import_tasks: await.yml
  when: not ansible_check_mode

- name: Complete a setup that ended before it had added the admin
  when: futago_manager_data.stat.exists and inventory_hostname == futago_manager_founder and futago_admin_password | string | length > 0
  block:
    - name: List the users
      futago.futago.info: {api: [], path: users}
      register: futago_manager_users

    - name: Add the first admin
      futago.futago.object:
        api: []
        kind: users
        definition: {name: "{{ futago_admin }}", role: admin, password: "{{ futago_admin_password | string }}"}
      when: not futago_manager_users.data
