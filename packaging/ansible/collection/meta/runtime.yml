requires_ansible: ">=2.14.0"
action_groups:
  api: [info, job, node, object, silence]
