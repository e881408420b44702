package program

import (
	"io"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

type moreCommands struct {
	WhatIf struct{} `cmd:""`
}

type testGrammar struct {
	moreCommands
	Job      struct{} `cmd:"" aliases:"jobs,batch"`
	Session  struct{} `cmd:""`
	Sessions struct{} `cmd:""`
	Manual   struct{} `cmd:"" name:"help"`
	Verbose  bool
	DataDir  string `short:"d"`
}

func TestOnlyTheNamedCommandIsBuilt(t *testing.T) {
	const all = "what-if job session sessions help"
	for line, want := range map[string]string{
		"what-if":                  "what-if",
		"batch":                    "job",
		"job --verbose":            "job",
		"sessions":                 "session sessions",
		"--verbose job":            "job",
		"--data-dir job what-if":   "what-if",
		"-d job --verbose what-if": "what-if",
		"--data-dir=x job":         "job",
		"-dx job":                  all,
		"help":                     all,
	} {
		var built []string
		l := Line{Args: strings.Fields(line), Out: io.Discard, Err: io.Discard, Grammar: &testGrammar{}, ReadGrammar: []string{"help"}}
		code := Run(t.Context(), l, func(k *kong.Context) error {
			for _, command := range k.Model.Children {
				built = append(built, command.Name)
			}
			return nil
		})
		if got := strings.Join(built, " "); code != ExitOK || got != want {
			t.Errorf("%s: exit code %d with the commands %q, want %q", line, code, got, want)
		}
	}
}
