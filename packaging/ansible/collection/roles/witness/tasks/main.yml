- name: Install Futago
  ansible.builtin.import_role: {name: futago.futago.package}

# The first manager asks for its invitation.
- name: Start the witness
  ansible.builtin.systemd: {name: futago-witness, state: started, enabled: true}
  when: not (ansible_check_mode and futago_package_current.rc | default(0) != 0)
