- name: Wait for a leader, and for a pair to be FULL
  ansible.builtin.command: futago {{ 'status --check' if futago_manager_hosts | length > 1 else 'user list' }}
  register: futago_manager_status
  until: futago_manager_status.rc == 0
  retries: 60
  delay: 2
  changed_when: false
