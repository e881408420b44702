package jobalerts

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/found"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/charset"
)

const (
	lastLines = 10
	// maxOutput is what each stream of the named jobs contributes to an alert's detail.
	maxOutput = alert.MaxDetail/maxNamed/2 - 200
)

// evidence returns the last lines of a failed job. If that started another session, they are
// those of the first job that failed there, which cause describes.
func (r *round) evidence(ctx context.Context, s *session, j *job) (cause *futago.Fact, output string, err error) {
	secrets := s.credentials()
	for runs := j.failedRuns(); len(runs) > 0 && runs[0].Child != ""; runs = j.failedRuns() {
		child, err := r.session(ctx, runs[0].Child)
		if err != nil || child == nil || child.whole == nil || len(child.causes(child.whole)) == 0 {
			return cause, "", err
		}
		j = child.causes(child.whole)[0]
		cause = child.describe(j)
		secrets = append(secrets, child.credentials()...)
	}
	if runs := append(j.stoppedRuns(), j.failedRuns()...); len(runs) > 0 {
		output, err = r.output(ctx, &runs[0], secrets)
	}
	return cause, output, err
}

// endOutput returns the last lines of the runs of a job or net that have ended last.
func (r *round) endOutput(ctx context.Context, s *session, j *job) (text string, _ error) {
	runs := j.ownRuns()
	slices.SortStableFunc(runs, func(a, b futago.SessionRun) int { return a.EndedAt.Compare(b.EndedAt) })
	for i := max(0, len(runs)-maxNamed); i < len(runs); i++ {
		lines, err := r.output(ctx, &runs[i], s.credentials())
		if err != nil {
			return "", err
		}
		text += lines
	}
	return strings.TrimSpace(text), nil
}

// ownRuns returns the runs on nodes that a job, or one within it, has ended in this session.
func (j *job) ownRuns() []futago.SessionRun {
	runs := slices.DeleteFunc(slices.Clone(j.runs), func(r futago.SessionRun) bool { return r.Run == "" || r.Node == "" || r.State != futago.JobEnded })
	for _, k := range j.inner {
		runs = append(runs, k.ownRuns()...)
	}
	return runs
}

// credentials returns the found values whose variables have the names of credentials. Any job of
// the session may print them, as from a file that an earlier one has written.
func (s *session) credentials() (values []string) {
	if s.stored == nil {
		return nil
	}
	for _, run := range s.stored.Runs {
		values = append(values, credentialsIn(run.Output)...)
	}
	return values
}

func credentialsIn(output map[string]string) (values []string) {
	for key, value := range output {
		if !found.IsUnusable(key) && futago.IsCredentialName(found.Variable(key)) {
			values = append(values, bytetext.Decode(value))
		}
	}
	return values
}

// output returns the last lines of a run, with the secrets of its session and some more masked.
func (r *round) output(ctx context.Context, of *futago.SessionRun, more []string) (text string, _ error) {
	if of.Node == "" || of.Run == "" {
		return "", nil
	}
	run, err := r.replica.Store.Run(ctx, of.Run)
	if err != nil || run.Result == nil {
		if futago.CodeOf(err) == futago.CodeNotFound {
			err = nil
		}
		return "", err
	}
	secrets, err := runsecrets.Finder{Replica: r.replica}.Values(ctx, &run)
	if err != nil {
		return "", err
	}
	secrets = slices.Concat(secrets, more, credentialsIn(run.Result.Captured))
	node, _ := r.replica.Machine.Index().Node(run.Facility)
	declared := charset.OfNode(node.Variables)
	for i, stream := range []futago.Output{run.Result.Stdout, run.Result.Stderr} {
		masked := runoutput.NewMasker(secrets).Next(charset.Kept(stream, declared), true)
		lines := tail([]byte(charset.Document(masked, declared)))
		if lines != "" {
			// The heading has only names, so it suits a message in any language.
			text += fmt.Sprintf("%s (%s), %s:\n%s\n", of.Job, run.Facility, []string{futago.Stdout, futago.Stderr}[i], lines)
		}
	}
	return text, nil
}

// tail returns the last lines of output as printable text.
func tail(output []byte) string {
	output = bytes.TrimRight(output, " \r\n")
	output = output[max(0, len(output)-maxOutput):]
	for len(output) > 0 && !utf8.RuneStart(output[0]) { // this cut has split a character
		output = output[1:]
	}
	lines := strings.Split(string(output), "\n")
	return strings.Map(func(c rune) rune {
		if unicode.IsControl(c) && c != '\n' && c != '\t' {
			return -1
		}
		return c
	}, strings.Join(lines[max(0, len(lines)-lastLines):], "\n"))
}
