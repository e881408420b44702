# The running program is compared with the installed one, so a play that was interrupted continues.
- name: Find out whether the service runs an older program
  ansible.builtin.shell: |
    pid=$(systemctl show --value -p MainPID {{ futago_package_service }})
    [ "${pid:-0}" != 0 ] && ! [ /proc/$pid/exe -ef "$(command -v futago)" ]
  register: futago_package_outdated
  changed_when: false
  failed_when: false
  check_mode: false
