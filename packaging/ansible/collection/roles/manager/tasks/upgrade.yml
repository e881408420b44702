# Run this on one manager at a time, the standby first.
- name: Check the running program
  ansible.builtin.import_role: {name: futago.futago.package, tasks_from: outdated}
  vars: {futago_package_service: futago}

- name: Report the restart
  ansible.builtin.debug: {msg: This manager would be restarted.}
  changed_when: true
  when: futago_package_outdated.rc == 0 and ansible_check_mode

- name: Restart the manager
  when: futago_package_outdated.rc == 0 and not ansible_check_mode
  block:
    - name: Check that the other manager can take over
      ansible.builtin.import_tasks: await.yml

    - name: Read the status
      futago.futago.info: {api: []}
      register: futago_manager_before

    - name: Transfer the leadership
      ansible.builtin.command: futago switch
      when: futago_manager_hosts | length > 1 and futago_manager_before.data.leader == futago_manager_before.data.reported_by

    # Failover groups keep running during a restart.
    - name: Restart the services
      ansible.builtin.shell: systemctl restart futago && systemctl try-restart futago-groups

    - name: Wait until the cluster is redundant again
      ansible.builtin.import_tasks: await.yml
