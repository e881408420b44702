package compat

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
)

// grammar maps each command path to its flags and arguments.
type grammar map[string]struct{ Accepts, Requires []string }

// loadGrammar returns the grammar of cmd/name, after an optional edit to its main.go.
// Help omits hidden commands and flags, so a build overlay makes the program print
// its parser's model instead: see testdata/grammar.go.
func loadGrammar(t *testing.T, source, name string, edit mutation) grammar {
	t.Helper()
	return parseGrammar(t, printGrammar(t, source, name, edit))
}

func printGrammar(t *testing.T, source, name string, edit mutation) []byte {
	t.Helper()
	const program = "cmd/internal/program/"
	tmp, main := t.TempDir(), "cmd/"+name+"/main.go"
	hook := mutation{from: "kong.New(", to: "printGrammar("}
	overlay, err := json.Marshal(struct{ Replace map[string]string }{map[string]string{
		program + "program.go":      write(t, tmp, "program.go", hook.apply(t, read(t, source, program, "program.go"))),
		program + "printgrammar.go": write(t, tmp, "grammar.go", read(t, "testdata/grammar.go")),
		main:                        write(t, tmp, "main.go", edit.apply(t, read(t, source, main))),
	}})
	must(t, err)
	return run(t, source, "go", "run", "-overlay", write(t, tmp, "overlay.json", string(overlay)), "./"+filepath.Dir(main))
}

func parseGrammar(t *testing.T, printed []byte) (g grammar) {
	t.Helper()
	must(t, json.Unmarshal(printed, &g))
	if len(g) == 0 {
		t.Fatal("the program has no commands")
	}
	return g
}

func cliBreaks(before, after grammar) (breaks []string) {
	for path, was := range before {
		now, ok := after[path]
		if !ok {
			breaks = append(breaks, path+": removed")
			continue
		}
		for _, s := range without(was.Accepts, now.Accepts) {
			if name, _, valued := strings.Cut(s, "="); !valued || !slices.Contains(now.Accepts, name+"=VALUE") {
				breaks = append(breaks, path+": no longer accepts "+s)
			}
		}
		for _, s := range without(now.Requires, was.Requires) {
			breaks = append(breaks, path+": now requires "+s)
		}
	}
	return breaks
}

func TestCLI(t *testing.T) {
	needScript(t)
	var breaks []string
	for _, name := range []string{"futago", "futago-agent"} {
		derive := func(source string) []byte { return printGrammar(t, source, name, mutation{}) }
		before := parseGrammar(t, recorded(t, name+".json", derive))
		t.Logf("%s has %d released commands", name, len(before))
		breaks = append(breaks, cliBreaks(before, loadGrammar(t, release.Root(t), name, mutation{}))...)
	}
	wantOnlyDeliberate(t, cli, breaks)
}

func TestCLI_DetectsBreaks(t *testing.T) {
	needScript(t)
	source := release.Root(t)
	before := loadGrammar(t, source, "futago-agent", mutation{})
	for _, m := range []mutation{
		{"command removed", `cmd:""`, `kong:"-"`, "futago agent: removed"},
		{"flag removed", `help:"Print`, `kong:"-" help:"Print`, "no longer accepts --version"},
		{"flag required", `help:"Print`, `required:"" help:"Print`, "now requires --version"},
		{"hidden command alias", `cmd:""`, `cmd:"" name:"new" aliases:"agent" hidden:""`, ""},
		{"hidden flag alias", `help:"Print`, `name:"new" aliases:"version" hidden:"" help:"Print`, ""},
	} {
		t.Run(m.name, func(t *testing.T) { m.check(t, cliBreaks(before, loadGrammar(t, source, "futago-agent", m))) })
	}
}
