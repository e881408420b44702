# The output of "futago token agent".
futago_agent_token: ""
# The manager to download from, as HOST:PORT. By default, the first in the token that answers.
futago_agent_manager: ""
# The text of agent.toml. If it is empty, the file is left alone.
futago_agent_config: ""
