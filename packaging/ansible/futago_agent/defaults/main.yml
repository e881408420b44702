# The output of "futago token agent". If it is empty, futago_agent_cli creates one for each host that needs it.
futago_agent_token: ""
# Whether that token lets a reinstalled host replace the agent that has its name and addresses.
futago_agent_replace: false
# The manager to download from, as HOST:PORT. By default, the first in the token that answers.
futago_agent_manager: ""
# The text of agent.toml. If it is empty, the file is left alone.
futago_agent_config: ""

# The ID of this host's node. If it is empty, the role leaves nodes, scopes and templates alone.
futago_agent_node: "{{ inventory_hostname if futago_agent_scopes or futago_agent_templates else '' }}"
# The node's host names and addresses. An agent serves the node that has its host name and one of its addresses.
futago_agent_host_names: ["{{ ansible_facts.nodename }}"]
futago_agent_addresses: "{{ [ansible_facts.default_ipv4.address] if ansible_facts.default_ipv4.address is defined else ansible_facts.all_ipv4_addresses[:1] }}"
# Scopes that the node joins. Missing ones are created.
futago_agent_scopes: []
# The node's templates with their values, such as {linux-host: {disk_warning: 85}}.
futago_agent_templates: {}
# The command line that changes the node, the host that runs it, and whether it needs root there.
# Its credentials stay on that host.
futago_agent_cli: [futago]
futago_agent_cli_host: localhost
futago_agent_cli_become: "{{ futago_agent_cli_host != 'localhost' }}"
