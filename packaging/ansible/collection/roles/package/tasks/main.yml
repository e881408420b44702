- name: Install the package
  when: futago_package | length > 0
  vars:
    futago_package_format: "{{ 'rpm' if futago_package is search('[.]rpm$') else 'deb' }}"
    futago_package_copy: /var/cache/futago.{{ futago_package_format }}
    futago_package_commands:
      deb:
        tool: dpkg
        current: >-
          test "$(dpkg-query -Wf '${db:Status-Status} ${Version}' futago)" = "installed $(dpkg-deb -f {{ futago_package_copy }} Version)"
        install: |
          old=$(dpkg-query -Wf '${Version}' futago 2>/dev/null)
          dpkg --compare-versions "$(dpkg-deb -f {{ futago_package_copy }} Version)" ge "$old" || { echo "futago $old is newer than the package" >&2; exit 1; }
          dpkg --install {{ futago_package_copy }}
      rpm:
        tool: dnf
        current: test "$(rpm --query futago)" = "$(rpm --query --package {{ futago_package_copy }})"
        # dnf would downgrade, which rpm refuses.
        install: rpm --upgrade --test --nodeps {{ futago_package_copy }} && dnf install --assumeyes --disablerepo='*' {{ futago_package_copy }}
    futago_package_command: "{{ futago_package_commands[futago_package_format] }}"
  block:
    - name: Check that the host can install it
      ansible.builtin.shell: >-
        command -v {{ futago_package_command.tool }} ||
        { echo "This host has no {{ futago_package_command.tool }}. Set its futago_package to the .rpm for dnf, or the .deb for dpkg." >&2; exit 1; }
      changed_when: false
      check_mode: false

    - name: Copy the package
      ansible.builtin.copy: {src: "{{ futago_package }}", dest: "{{ futago_package_copy }}", mode: "0644"}
      diff: false

    - name: Compare it with what is installed
      ansible.builtin.shell: "{{ futago_package_command.current }}"
      register: futago_package_current
      changed_when: false
      failed_when: false
      check_mode: false

    # It restarts no manager or witness. An older package is refused, because it could not open the data.
    - name: Install it
      ansible.builtin.shell: "{{ futago_package_command.install }}"
      when: futago_package_current.rc != 0
