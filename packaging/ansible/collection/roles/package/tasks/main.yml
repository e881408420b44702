- name: Install the package
  when: futago_package | length > 0
  vars:
    futago_package_copy: /var/cache/futago.deb
  block:
    - name: Copy the package
      ansible.builtin.copy: {src: "{{ futago_package }}", dest: "{{ futago_package_copy }}", mode: "0644"}
      diff: false

    - name: Compare it with what is installed
      ansible.builtin.shell: >-
        test "$(dpkg-query -Wf '${db:Status-Status} ${Version}' futago)" = "installed $(dpkg-deb -f {{ futago_package_copy }} Version)"
      register: futago_package_current
      changed_when: false
      failed_when: false
      check_mode: false

    # It restarts no manager or witness. An older package is refused, because it could not open the data.
    - name: Install it
      ansible.builtin.shell: |
        old=$(dpkg-query -Wf '${Version}' futago 2>/dev/null)
        dpkg --compare-versions "$(dpkg-deb -f {{ futago_package_copy }} Version)" ge "$old" || { echo "futago $old is newer than the package" >&2; exit 1; }
        dpkg --install {{ futago_package_copy }}
      when: futago_package_current.rc != 0
