- name: Fetch the cluster's CA, which must have the token's checksum
  ansible.builtin.uri: {url: "https://{{ item }}/agent/v1/install/ca.pem", validate_certs: false, return_content: true, timeout: 10}
  loop: "{{ [futago_agent_manager] if futago_agent_manager else futago_agent_claims.managers }}"
  register: futago_agent_answers
  failed_when: false

- name: Choose a manager
  ansible.builtin.set_fact: {futago_agent_source: "{{ item }}"}
  loop: "{{ futago_agent_answers.results | default([]) | reverse | list }}"
  loop_control: {label: "{{ item.item }}"}
  when: item.content | default('') | hash('sha256') == futago_agent_claims.ca_sha256

- name: Check that one answered
  ansible.builtin.assert: {that: futago_agent_source is defined, fail_msg: No manager of the token's cluster answered., quiet: true}

- name: Store the CA
  ansible.builtin.copy: {content: "{{ futago_agent_source.content }}", dest: /etc/futago/cluster-ca.pem, mode: "0644"}

- name: Download the program
  ansible.builtin.uri:
    url: "https://{{ futago_agent_source.item }}/agent/v1/install/futago-linux-{{ futago_agent_architectures[futago_agent_host.stdout] }}"
    ca_path: /etc/futago/cluster-ca.pem
    dest: "{{ futago_agent_program }}"
    mode: "0755"
