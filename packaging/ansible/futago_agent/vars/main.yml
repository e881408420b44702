futago_agent_secret: "{{ futago_agent_token or ((futago_agent_issued.stdout | from_json).token if futago_agent_issued.stdout is defined else '') }}"
futago_agent_claims: "{{ ((futago_agent_secret | trim)[5:] | replace('-', '+') | replace('_', '/') ~ '==') | b64decode | from_json }}"
futago_agent_program: "{{ futago_agent_host.stdout_lines[1] | default('/usr/local/bin/futago') }}"
futago_agent_architectures: {x86_64: amd64, aarch64: arm64}
futago_agent_cli_options: "{{ ['--output=json'] + (['--dry-run'] if ansible_check_mode else []) }}"
