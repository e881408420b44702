package main

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/internal/program"
)

// selected returns the verb and the type of command that a line selects, or its error.
func selected(t *testing.T, line string) (verb string, command any) {
	t.Helper()
	var errors strings.Builder
	l := program.Line{Args: strings.Fields(line), Out: io.Discard, Err: &errors, Grammar: &grammar{}, Vars: vars()}
	program.Run(t.Context(), l, func(k *kong.Context) error {
		verb, command = k.Selected().Name, k.Selected().Target.Type()
		return nil
	})
	return verb + errors.String(), command
}

func child(n *kong.Node, name string) *kong.Node {
	i := slices.IndexFunc(n.Children, func(c *kong.Node) bool { return c.Name == name })
	if i < 0 {
		return nil
	}
	return n.Children[i]
}

// Every noun lists when it stands alone, and its other spelling has the same verbs.
func TestEveryNounHasOneGrammar(t *testing.T) {
	k, err := kong.New(&grammar{}, kong.Vars(vars()))
	if err != nil {
		t.Fatal(err)
	}
	noPlural := strings.Fields("audit discover retention runs oidc series site")
	for _, noun := range k.Model.Children {
		if noun.Hidden || child(noun, "list") == nil {
			continue
		}
		spellings := append([]string{noun.Name}, noun.Aliases...)
		if plural := child(k.Model.Node, noun.Name+"s"); plural != nil {
			spellings = append(spellings, plural.Name)
			if plural.Target.Type() != noun.Target.Type() {
				t.Errorf("%s and %s are different commands", noun.Name, plural.Name)
			}
		}
		if len(spellings) == 1 && !slices.Contains(noPlural, noun.Name) {
			t.Errorf("%s has no plural", noun.Name)
		}
		for _, spelling := range spellings {
			for _, rest := range []string{"", " -o json", " list"} {
				verb, command := selected(t, spelling+rest)
				if command != child(noun, "list").Target.Type() {
					t.Errorf("futago %s%s gives %s, want its list", spelling, rest, verb)
				}
			}
		}
	}
}

func TestVerbsAndArguments(t *testing.T) {
	for line, want := range map[string]string{
		"node web1": "show", "nodes WEB": "list", "nodes show web1": "show", "node --on WEB": "list", "--dir a node": "list",
		"event 2": "show", "events link down": "list", "events show 2": "show", "session --open": "list", "sessions log k3f9": "log",
		"agents show web1": "show", "calendar --dir a": "list", "monitor set a.yaml b.yaml": "set",
		"user create x": "use futago user add", "node create x": "use futago node set", "trigger shw x": "use futago trigger show",
		"event alone": "list", "sessions nightly": "show", "event lsit": "use futago event list", "sessions lsit": "use futago sessions list",
		"event edit":       "use one of: list, show",
		"node --dir a set": `expected "<id>"`,
	} {
		got, _ := selected(t, line)
		if got != want && (!strings.Contains(want, " ") || !strings.Contains(got, want)) {
			t.Errorf("futago %s gives %q, want %q", line, got, want)
		}
	}
}

func TestExplain(t *testing.T) {
	for line, want := range map[string]string{
		"explain":                    "monitor",
		"explain monitor":            "thresholds",
		"explain monitors.dns":       "expect",
		"explain monitor.dns.type":   "string",
		"explain job.jobs.run":       "command",
		"explain backup-schedule":    "directory",
		"explain fact.work-owed":     "still owed: {jobs}",
		"explain monitor --schema":   `"additionalProperties": false`,
		"explain job --schema":       `"$ref"`,
		"monitor set --help":         "futago explain monitor",
		"help --manual how-it-works": "# How it works",
	} {
		got := printed(t, line)
		if !strings.Contains(got, want) {
			t.Errorf("futago %s lacks %q: %s", line, want, got)
		}
	}
	var out strings.Builder
	code := run(t.Context(), []string{"explain", "monitor.tresholds"}, &out, &out)
	if code != program.ExitNotFound || !strings.Contains(out.String(), "did you mean thresholds?") {
		t.Errorf("got %d: %s", code, &out)
	}
}
