# An empty host beside an unknown one may be a member that has lost its disk, and must not begin a second cluster.
- name: Check that both managers were examined
  ansible.builtin.assert:
    that: futago_manager_hosts | map('extract', hostvars) | selectattr('futago_manager_data', 'undefined') | list | length == 0
    fail_msg: To set up a manager, the play must reach both.
    quiet: true

- name: Report the new manager
  ansible.builtin.debug: {msg: This host would become a manager.}
  changed_when: true
  when: ansible_check_mode

- name: Create the cluster
  when: not ansible_check_mode and inventory_hostname == futago_manager_founder
  block:
    - name: Check the settings of a new cluster
      ansible.builtin.assert:
        that: futago_cluster_name | length > 0 and futago_admin_password | string | length > 0
        fail_msg: Set futago_cluster_name and futago_admin_password.
        quiet: true

    - name: Get the witness's invitation
      ansible.builtin.command:
        argv: "{{ ['futago', 'setup', 'witness', '--output=json', '--name=' ~ futago_cluster_name]
          + (['--address=' ~ futago_manager_witness_address] if futago_manager_witness_address else []) }}"
      delegate_to: "{{ futago_witness_host or inventory_hostname }}"
      register: futago_manager_invitation
      failed_when: false
      no_log: true
      when: futago_witness_host | length > 0

    - name: Run futago setup create
      ansible.builtin.command:
        argv: "{{ ['futago', 'setup', 'create', '--name=' ~ futago_cluster_name, '--admin=' ~ futago_admin, '--admin-password-file=-'] + futago_manager_flags
          + (['--witness=' ~ (futago_manager_invitation.stdout | from_json).invitation] if futago_witness_host else []) }}"
        stdin: "{{ futago_admin_password }}"
      register: futago_manager_created
      failed_when: false
      no_log: true
      when: futago_manager_invitation.rc | default(0) == 0

- name: Join the cluster
  when: not ansible_check_mode and inventory_hostname != futago_manager_founder and hostvars[futago_manager_founder].futago_manager_created.rc | default(0) == 0
  block:
    - name: Read the other manager's status
      futago.futago.info: {api: []}
      delegate_to: "{{ futago_manager_founder }}"
      register: futago_manager_other

    - name: Get a token
      ansible.builtin.command: futago token join --member {{ 'b' if futago_manager_other.data.reported_by == 'a' else 'a' }} --output=json
      delegate_to: "{{ futago_manager_founder }}"
      register: futago_manager_token
      failed_when: false
      no_log: true

    - name: Run futago setup join
      ansible.builtin.command:
        argv: "{{ ['futago', 'setup', 'join', '--token=' ~ (futago_manager_token.stdout | from_json).token] + futago_manager_flags }}"
      register: futago_manager_joined
      failed_when: false
      no_log: true
      when: futago_manager_token.rc == 0

# The commands above are hidden, because they carry secrets.
- name: Report a failed command
  ansible.builtin.fail: {msg: "{{ futago_manager_failures | join(' ') }}"}
  vars:
    futago_manager_failures: "{{ [futago_manager_invitation, futago_manager_created, futago_manager_token, futago_manager_joined]
      | selectattr('rc', 'defined') | rejectattr('rc', 'eq', 0) | map(attribute='stderr') | list }}"
  when: futago_manager_failures | length > 0
