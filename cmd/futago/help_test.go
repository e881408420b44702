package main

import (
	"fmt"
	"strings"
	"testing"
)

func printed(t *testing.T, line string) string {
	t.Helper()
	var out strings.Builder
	if code := run(t.Context(), strings.Fields(line), &out, &out); code != 0 {
		t.Errorf("futago %s exited with %d: %s", line, code, &out)
	}
	return out.String()
}

func TestOverviewDescribesEverydayCommands(t *testing.T) {
	help := printed(t, "help")
	for i, line := range strings.Split(help, "\n") {
		if i >= 60 || len(line) > 80 {
			t.Errorf("line %d does not fit: %s", i+1, line)
		}
	}
	for name, text := range everyday {
		if !strings.Contains(help, text) {
			t.Errorf("%s is not a command", name)
		}
	}
}

func TestGrammar(t *testing.T) {
	for noun := range strings.FieldsSeq("node scope job trigger calendar group monitor rule channel route user role") {
		help := printed(t, "help "+noun)
		for verb := range strings.FieldsSeq("list show set remove") {
			if !strings.Contains(help, noun+" "+verb) {
				t.Errorf("%s lacks %s: %s", noun, verb, help)
			}
		}
	}
	for a, b := range map[string]string{"help": "--help", "version": "--version", "help groups delete": "group remove --help", "help job": "jobs --help"} {
		if got, want := printed(t, a), printed(t, b); got != want {
			t.Errorf("%s prints %s, and %s prints %s", a, got, b, want)
		}
	}
}

func TestElapsedLineKeepsPrompts(t *testing.T) {
	var screen strings.Builder
	l := &elapsedLine{terminal: &screen}
	l.show("1s")
	fmt.Fprint(erasingWriter{l, &screen}, "Continue? ")
	l.show("2s")
	if want := eraseLine + "1s" + eraseLine + "Continue? "; screen.String() != want {
		t.Errorf("got %q, want %q", &screen, want)
	}
}
