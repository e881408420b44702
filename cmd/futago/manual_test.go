package main

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"github.com/futago/futago/cmd/internal/program"
)

// manualCommands returns the arguments of each futago command in a page's examples.
func manualCommands(page string) (commands [][]string) {
	prompt := regexp.MustCompile(`^\s*(\$|\w+#) +`)
	for _, block := range regexp.MustCompile("(?s)```(\\w*)\n(.*?)```").FindAllStringSubmatch(page, -1) {
		for line := range strings.Lines(strings.ReplaceAll(block[2], "\\\n", "")) {
			if block[1] != "sh" && !prompt.MatchString(line) {
				continue
			}
			line, _, _ = strings.Cut(prompt.ReplaceAllString(line, ""), "<<")
			file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
			if err != nil {
				continue // part of a here-document or of a loop
			}
			syntax.Walk(file, func(n syntax.Node) bool {
				if call, ok := n.(*syntax.CallExpr); ok && len(call.Args) > 1 && call.Args[0].Lit() == "futago" {
					anyValue := &expand.Config{Env: expand.FuncEnviron(func(string) string { return "x" })}
					if args, err := expand.Fields(anyValue, call.Args[1:]...); err == nil {
						commands = append(commands, args)
					}
				}
				return true
			})
		}
	}
	return commands
}

// The scripts tutorial, production and guides run examples. This covers the others too.
func TestCommandsOfTheManualParse(t *testing.T) {
	pages, _ := filepath.Glob("../../docs/*/*.md")
	count := 0
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, args := range manualCommands(string(text)) {
			var problem strings.Builder
			l := program.Line{Args: args, Out: io.Discard, Err: &problem, Grammar: &grammar{}, Vars: vars()}
			code := program.Run(t.Context(), l, func(*kong.Context) error { return nil })
			if code != program.ExitOK && !strings.Contains(problem.String(), "no such file") {
				t.Errorf("%s: futago %s: %s", filepath.Base(page), strings.Join(args, " "), &problem)
			}
			count++
		}
	}
	if count < 200 {
		t.Errorf("only %d commands were found", count)
	}
}

func TestMessagesNameExistingHelp(t *testing.T) {
	named, seen := regexp.MustCompile(`futago (help (?:--manual )?[a-z][a-z-]+)`), map[string]bool{}
	err := filepath.WalkDir("../..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, m := range named.FindAllSubmatch(source, -1) {
			line := string(m[1])
			if !seen[line] && run(t.Context(), strings.Fields(line), io.Discard, io.Discard) != program.ExitOK {
				t.Errorf("%s names futago %s, which fails", path, line)
			}
			seen[line] = true
		}
		return err
	})
	if err != nil || len(seen) == 0 {
		t.Errorf("%d topics, %v", len(seen), err)
	}
}
