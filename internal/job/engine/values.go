package engine

import (
	"fmt"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/insert"
	"github.com/futago/futago/internal/text/lazy"
)

// applySafeDefaults refuses a script that would print a variable's braces, and encodes the values
// in a request. def is the job with its variables filled in as they are.
func (s *session) applySafeDefaults(i int, node *futago.Node, def *futago.Job) (err error) {
	written := s.jobs[i].def
	switch {
	case written.Run != nil:
		if name := s.Unit.UnfilledInScript(written.Run); name != "" {
			return fmt.Errorf("its script has the variable %s, which Futago fills in only in env", name)
		}
	case written.HTTP != nil:
		if def.HTTP.URL, err = s.fill(i, node, insert.URL, written.HTTP.URL); err == nil {
			def.HTTP.Body, err = s.fill(i, node, insert.OfBody(def.HTTP.Headers, written.HTTP.Body), written.HTTP.Body)
		}
	}
	return err
}

// fill replaces the variables in a text of some syntax.
func (s *session) fill(i int, node *futago.Node, syntax insert.Syntax, text string) (string, error) {
	var parts []insert.Part
	for _, p := range futago.ParseJobText(text) {
		if p.Variable == "" {
			parts = append(parts, insert.Part{Text: p.Literal})
			continue
		}
		value, err := s.value(i, node, p.Variable)
		if err != nil {
			return "", err
		}
		parts = append(parts, insert.Part{Text: value, IsValue: !p.Raw})
	}
	return insert.Fill(syntax, parts, insert.EncodeOrDefer), nil
}

// namesFoundFile reports whether the name of a job's file comes from a job's output or a trigger, and has no wildcard of its author's.
func (s *session) namesFoundFile(def *futago.Job) (isFound bool) {
	var path string
	switch {
	case !s.SafeDefaults:
	case def.File != nil:
		path = def.File.Path
	case def.Transfer != nil && def.Transfer.Step == futago.JobSend:
		path = def.Transfer.Path
	}
	for _, p := range futago.ParseJobText(path) {
		if p.Raw || strings.ContainsAny(p.Literal, "*?") {
			return false
		}
		v := s.declared(p.Variable)
		isFound = isFound || p.Variable == "trigger.path" || p.Variable == "trigger.file" || v != nil && v.Job != ""
	}
	return isFound
}

// brokenPipe is the exit code of a command that SIGPIPE has ended.
const brokenPipe = 141

// answersByExitCode matches the programs that exit with 1 and print no error when their answer is no.
var answersByExitCode = lazy.MustCompile(`\b([ef]?grep|diff|cmp)\b`)

// explainExit names the cause of an exit code that only -e or pipefail brings out.
func (s *session) explainExit(def *futago.Job, status futago.JobStatus, res *futago.RunResult, detail string) string {
	isStrict := s.SafeDefaults && def.Run != nil && def.Run.IsStrict()
	if !isStrict || status == futago.JobNormal || detail != "" {
		return detail
	}
	text := strings.TrimSpace(def.Run.Command + def.Run.Script)
	failedSilently := res.ExitCode == 1 && res.Stderr.Size == 0
	switch {
	case res.ExitCode == brokenPipe:
		return "a command of a pipeline got SIGPIPE, because the next one stopped reading, as head and grep -q do"
	case failedSilently && strings.ContainsAny(text, "|\n") && answersByExitCode.MatchString(text):
		return "a command failed without a message; grep without a match does that, and so does diff with a difference"
	}
	return ""
}
