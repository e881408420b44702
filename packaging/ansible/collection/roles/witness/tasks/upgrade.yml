- name: Check the running program
  ansible.builtin.import_role: {name: futago.futago.package, tasks_from: outdated}
  vars: {futago_package_service: futago-witness}

- name: Restart the witness
  ansible.builtin.systemd: {name: futago-witness, state: restarted}
  when: futago_package_outdated.rc == 0
