package engine

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// These values decide what an entry does: changing one needs a new cluster version.
const (
	maxRoundReports = 10 // nodes of one round
	roundLines      = 10 // of each stream
	roundBytes      = 1000
)

// reportRound reports a failed run whose result the job's next round may replace.
func (s *session) reportRound(i, n int, res *futago.RunResult) {
	j := &s.jobs[i]
	r, repeat := &j.runs[n], j.def.Repeat
	replaced := func(r *run) bool {
		return r.State == futago.JobEnded && r.Status != futago.JobNormal && !slices.Contains(repeat.Until, r.Status)
	}
	round := j.Times
	if countsAttempts(j.def) {
		round = r.Attempts
	}
	if s.ClusterVersion < clusterversion.V3 || repeat == nil || round >= repeat.Times || j.Stopping || !replaced(r) {
		return
	}
	count := 0
	for k := 0; k < len(j.runs) && count <= maxRoundReports; k++ {
		if replaced(&j.runs[k]) {
			count++
		}
	}
	if count > maxRoundReports {
		return
	}
	text := fmt.Sprintf("round %d of %d of %s ended as %s%s", round, repeat.Times, s.title(i), r.Status, where(r))
	if j.def.Run != nil && r.End == futago.RunExited && (r.Value != -1 || r.Detail == "") {
		text += fmt.Sprintf(" with exit code %d", r.Value)
	} else {
		text += strings.TrimSuffix(fmt.Sprintf(" with %d: %s", r.Value, r.Detail), ": ")
	}
	if r.Node != "" {
		text += "; see futago runs show " + r.Run
	}
	if count == maxRoundReports {
		text += "; further nodes of this round are not reported"
	}
	// Agents of the first release do not mask secrets, and apply cannot read them.
	if !slices.ContainsFunc(s.Unit.Variables, func(v futago.JobVariable) bool { return v.Type == futago.JobTypeSecret }) {
		text += lastLines(futago.Stdout, res.Stdout.Tail) + lastLines(futago.Stderr, res.Stderr.Tail)
	}
	severity := futago.SeverityError
	if r.Status == futago.JobWarning {
		severity = futago.SeverityWarning
	}
	s.report(severity, i, text)
}

// notifiesRounds reports whether a job's start or end needs an event: it is to be notified, and the
// next round of a net may replace the job's state first.
func (s *session) notifiesRounds(i int, what string) bool {
	if !s.recovers() || !slices.Contains(s.jobs[i].def.Notify, what) {
		return false
	}
	for i = s.jobs[i].parent; i >= 0 && s.jobs[i].def.Repeat == nil; {
		i = s.jobs[i].parent
	}
	return i >= 0
}

// lastLines returns the end of a stream as printable text under its name.
func lastLines(stream string, output []byte) string {
	output = bytes.TrimRight(output, " \r\n")
	if len(output) == 0 {
		return ""
	}
	lines := strings.Split(string(output[max(0, len(output)-roundBytes):]), "\n")
	return "\n" + stream + ":\n" + strings.Map(func(c rune) rune {
		if c < ' ' && c != '\n' && c != '\t' || c >= 0x7f && c < 0xa0 {
			return -1
		}
		return c
	}, strings.Join(lines[max(0, len(lines)-roundLines):], "\n"))
}
