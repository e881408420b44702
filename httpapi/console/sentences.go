package console

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/timeline"
	"github.com/futago/futago/internal/text/lazy"
)

// gist shortens one of Futago's messages that has no fact, for a list. It drops a hint for the command line,
// and the phases of a failover.
func gist(message string) string {
	if i := strings.LastIndex(message, "; "); i >= 0 && strings.HasPrefix(message[i:], "; see futago ") {
		message = message[:i]
	}
	sum, total, found := strings.Cut(message, " = ")
	if i := strings.LastIndex(sum, ": "); found && i >= 0 && strings.Contains(sum[i:], " + barrier ") {
		return sum[:i] + ", in " + total
	}
	return message
}

// commandHint ends a statement that sends its reader to the command line, in either language.
var commandHint = lazy.MustCompile(`(; see futago [^;]*|。futago [^。]*確認してください。?)$`)

// withoutHint drops that from the text of a fact, unless a program or a device has written it.
func withoutHint(f *futago.Fact, text string) string {
	if f == nil || f.Code == fact.Output(" ").Code {
		return text
	}
	return commandHint().ReplaceAllString(text, "")
}

// reword gives the lines of an alert's history the words that the console has for them. They have no facts.
func (e *timelineRow) reword() {
	rest, resolves := strings.CutPrefix(e.Text, "closed by ")
	switch {
	case e.Kind == timeline.Alert && e.Text == "withheld: no route matches":
		e.Text = nobodyNotified
	case e.Kind == timeline.Alert && e.ByHand && e.State == string(alert.Removed):
		e.Text, e.Fact = "Resolved by hand. No recovery was observed.", nil
	case e.Kind == timeline.Note && e.ByHand && resolves:
		e.Text = "resolved by " + rest
	}
}

// legacyLine splits a line of an alert's history that has no fact into a state and a message.
// It returns nil for a line that reports no message.
func legacyLine(source alert.Source, line string) *futago.Fact {
	state, message, found := strings.Cut(line, ": ")
	states := []string{"critical", "warning", "unknown", "ok", "removed", "info", "again", "failing again", "no data", "healthy, but flapping"}
	if !found || !slices.Contains(states, state) {
		return nil
	}
	return alertfact.Line.New(fact.Sentence(state), alert.Said(source, message, nil))
}

// Remark is its Detail, unless that only names a node. The job engine's details are hashed state,
// so they keep the wording of their first release.
func (r *jobRow) Remark() string {
	if slices.ContainsFunc(r.FailedOn(), func(node futago.FacilityID) bool { return r.Detail == "on "+string(node) }) {
		return ""
	}
	return r.Detail
}
