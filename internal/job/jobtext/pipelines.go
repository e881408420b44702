package jobtext

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// Under pipefail, a pipeline fails if its reader exits before its writer has finished, because SIGPIPE ends the writer.
// That depends on timing, and in a condition it silently takes the wrong branch. No option or trap of a shell exempts
// that signal, so such a pipeline is refused.

var (
	anyVariable      = lazy.MustCompile(`\{\{[^{}\n]*\}\}`)
	disablesPipefail = lazy.MustCompile(`\bset\s[^\n;]*\+[a-z]*o\s+pipefail\b`)

	// These match a command's arguments, each after a space.
	headLines     = lazy.MustCompile(`^(?: (?:-n ?|--lines[= ]|-)([1-9]\d*))?$`)
	headReadsAll  = lazy.MustCompile(` (-[nc] ?|--(lines|bytes)[= ])-\d`)
	sedQuits      = lazy.MustCompile(`[ ;{\d/][qQ] ?\d*( *[;}\n]|$| -)`)
	awkExitsEarly = lazy.MustCompile(`\bexit( +0)? *([;}\n]|$)`)

	// These match one argument of grep.
	grepQuiet = lazy.MustCompile(`^(--quiet|--silent|-[EFGPIUabchinosvwxz]*q[A-Za-z]*)$`)
	grepStops = lazy.MustCompile(`^(--max-count\b|--files-with|-[EFGPIUabchinosvwxz]*[mlL])`)
)

// BrokenPipes returns the pipelines of a command or script that can fail under pipefail although all their work is done.
// The job may be empty.
func BrokenPipes(job futago.JobID, text string) (list []*futago.Fact) {
	isTooDeep := strings.Count(text, "(")+strings.Count(text, "{") > maxBrackets
	if !strings.Contains(text, "|") || isTooDeep || disablesPipefail.MatchString(text) {
		return nil
	}
	// The offsets stay those of the text.
	file := parse(anyVariable().ReplaceAllStringFunc(text, func(v string) string { return strings.Repeat("x", len(v)) }))
	if file == nil {
		return nil
	}
	var ancestors []syntax.Node
	syntax.Walk(file, func(n syntax.Node) bool {
		if n == nil {
			ancestors = ancestors[:len(ancestors)-1]
			return true
		}
		if pipe, ok := n.(*syntax.BinaryCmd); ok && isPipe(pipe) && !handlesFailure(pipe.X) && statusCounts(ancestors) {
			if f := source(text).brokenPipe(job, pipe); f != nil {
				list = append(list, f)
			}
		}
		ancestors = append(ancestors, n)
		return true
	})
	return list
}

func isPipe(c *syntax.BinaryCmd) bool { return c.Op == syntax.Pipe || c.Op == syntax.PipeAll }

// handlesFailure reports whether a writer has the form { COMMAND || OTHER; }.
func handlesFailure(writer *syntax.Stmt) bool {
	var list []*syntax.Stmt
	switch c := writer.Cmd.(type) {
	case *syntax.Block:
		list = c.Stmts
	case *syntax.Subshell:
		list = c.Stmts
	}
	if len(list) == 0 {
		return false
	}
	last, ok := list[len(list)-1].Cmd.(*syntax.BinaryCmd)
	return ok && last.Op == syntax.OrStmt
}

// statusCounts reports whether the shell uses the status of the pipeline that has these ancestors.
func statusCounts(ancestors []syntax.Node) bool {
	for i, n := range slices.Backward(ancestors) {
		switch n := n.(type) {
		case *syntax.Stmt:
			if n.Background {
				return false
			}
		case *syntax.BinaryCmd:
			if isPipe(n) {
				continue
			}
			if name, _ := commandOf(n.Y); n.Op != syntax.OrStmt || name != "true" && name != ":" {
				return true
			}
			return false
		case *syntax.ProcSubst:
			return false
		case *syntax.CmdSubst, *syntax.Word, *syntax.DblQuoted:
		case *syntax.Assign: // only an assignment without a command has the status of its substitution
			if call, ok := ancestors[i-1].(*syntax.CallExpr); !ok || len(call.Args) > 0 {
				return false
			}
		case *syntax.CallExpr:
			if len(n.Args) > 0 {
				return false
			}
		case *syntax.WordIter, *syntax.Redirect, *syntax.UnaryTest, *syntax.BinaryTest:
			return false
		default:
			return true
		}
	}
	return true
}

// commandOf returns the program and the arguments of a simple command, without their quotes and expansions.
func commandOf(s *syntax.Stmt) (name string, args []string) {
	call, ok := s.Cmd.(*syntax.CallExpr)
	if !ok || len(call.Args) == 0 {
		return "", nil
	}
	for _, word := range call.Args {
		args = append(args, unquoted(word.Parts))
	}
	return path.Base(args[0]), args[1:]
}

func unquoted(parts []syntax.WordPart) string {
	var text strings.Builder
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			text.WriteString(part.Value)
		case *syntax.SglQuoted:
			text.WriteString(part.Value)
		case *syntax.DblQuoted:
			text.WriteString(unquoted(part.Parts))
		default:
			text.WriteString("x")
		}
	}
	return text.String()
}

// source is the text of a command or script.
type source string

func (s source) of(n syntax.Node) string { return string(s[n.Pos().Offset():n.End().Offset()]) }

// brokenPipe returns nil if the reader of a pipe takes all that is written.
func (s source) brokenPipe(job futago.JobID, pipe *syntax.BinaryCmd) *futago.Fact {
	if writer, _ := commandOf(pipe.X); writer == "yes" {
		return jobfact.BrokenPipe.New(job, s.of(pipe.X.Cmd), "{ "+s.of(pipe.X.Cmd)+" || true; }", "")
	}
	if instead := s.readingAll(pipe.Y); instead != "" {
		return jobfact.BrokenPipe.New(job, s.of(pipe.Y.Cmd), instead, "{ COMMAND || test $? = 141; }")
	}
	return nil
}

// readingAll returns what to write for a reader that may exit before the end of its input, or "" for any other.
func (s source) readingAll(reader *syntax.Stmt) string {
	name, args := commandOf(reader)
	line := strings.Join(slices.Insert(slices.Clone(args), 0, ""), " ")
	exitsEarly := false
	switch name {
	case "head":
		if m := headLines().FindStringSubmatch(line); m != nil {
			return "sed -n 1," + cmp.Or(m[1], "10") + "p"
		}
		exitsEarly = !headReadsAll.MatchString(line)
	case "grep", "egrep", "fgrep", "zgrep":
		if end := slices.Index(args, "--"); end >= 0 {
			args = args[:end]
		}
		exitsEarly = slices.ContainsFunc(args, grepStops.MatchString)
		if quiet := slices.IndexFunc(args, grepQuiet.MatchString); quiet >= 0 {
			return s.withoutQuiet(reader, quiet, exitsEarly)
		}
	case "sed":
		exitsEarly = sedQuits.MatchString(line)
	case "awk", "gawk", "mawk":
		beforeEnd, _, _ := strings.Cut(line, "END")
		exitsEarly = awkExitsEarly.MatchString(beforeEnd)
	}
	if !exitsEarly {
		return ""
	}
	return s.drained(reader)
}

// drained returns a reader that is followed by one for the rest of the input.
func (s source) drained(reader *syntax.Stmt) string {
	return "{ " + s.of(reader.Cmd) + " && cat >/dev/null; }"
}

// withoutQuiet returns a grep that discards its output instead of having the option -q, which is its argument quiet.
func (s source) withoutQuiet(reader *syntax.Stmt, quiet int, stopsOtherwise bool) string {
	call, ok := reader.Cmd.(*syntax.CallExpr)
	if !ok || stopsOtherwise {
		return s.drained(reader)
	}
	option := call.Args[quiet+1]
	others := strings.Replace(unquoted(option.Parts), "q", "", 1)
	if others == "-" || strings.HasPrefix(others, "--") {
		others = ""
	}
	before := strings.TrimSpace(string(s[call.Pos().Offset():option.Pos().Offset()]) + others)
	return before + string(s[option.End().Offset():call.End().Offset()]) + " >/dev/null"
}
