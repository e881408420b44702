id: shop
name: Close the shop for the night
variables:
  - {name: FILE, job: dump, pattern: 'wrote (\S+)'}    # from what dump writes
jobs:
  - id: close
    on: web1
    run: {command: echo no more orders; sleep 1}
  - id: dump
    on: db2
    when: {job: close}
    run: {command: "sleep 2; f=$(mktemp); date > $f; echo wrote $f"}
  - id: check
    on: db2
    run: {command: "test -s {{FILE}}; rm {{FILE}}"}    # waits for dump, whose output it needs
  - id: open
    on: SHOP                                           # both nodes
    when: {job: check, ended: any}                     # regardless of its result
    run: {command: 'echo $FUTAGO_FACILITY is open'}
