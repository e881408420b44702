version: "2"
linters:
  default: standard
  disable:
    - govet # integration/lint.sh runs go vet itself
  enable:
    - bodyclose
    - contextcheck
    - depguard
    - durationcheck
    - errorlint
    - exhaustive
    - forbidigo
    - godot
    - misspell
    - modernize
    - nilerr
    - noctx
    - revive
    - rowserrcheck
    - sloglint
    - sqlclosecheck
    - unconvert
    - usetesting
  settings:
    depguard:
      rules:
        domain:
          files: ["*.go", "!**/*_test.go"]
          deny:
            - {pkg: math/rand$, desc: "use math/rand/v2, and only where no security depends on it"}
            - {pkg: github.com/stretchr/testify, desc: "tests use the standard library and go-cmp"}
    exhaustive:
      default-signifies-exhaustive: true
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^fmt\.Print(f|ln)?$
          msg: "write to an io.Writer that was passed in"
    misspell:
      ignore-rules: [exportfs] # a command of the NFS server
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: exported
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: superfluous-else
        - name: unreachable-code
        - name: var-declaration
        - name: var-naming
    sloglint:
      no-global: all
  exclusions:
    presets: [comments, std-error-handling, common-false-positives]
    rules:
      # Tests and their rigs have the context of their testing.TB; what is written
      # in a transaction has that of the transaction.
      - path: (_test\.go$|^integration/)
        linters: [contextcheck]
      # S2 is the format of stored samples and labels.
      - path: ^internal/metric/server/history/
        linters: [staticcheck]
        text: S2 is superseded
      # This file is compiled into the commands under comparison, where it is called.
      - path: ^integration/internal/compat/testdata/grammar\.go$
        linters: [unused]
# Report everything: integration/lint.sh filters by file afterwards.
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
formatters:
  enable: [gofumpt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/futago/futago]
