package console

import (
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// inControls are the parts of a job alert's message that the console shows as buttons or in its table of work.
var inControls = []*fact.Kind{
	jobfact.See, workfact.Owed, workfact.NotRun, workfact.Continue, workfact.ContinueAll, workfact.Decide, workfact.DecideAll,
	workfact.Verify, workfact.Check, workfact.Warned, workfact.AcceptOrWaive,
}

// dropControls removes those from the parts of a fact.
func dropControls(f *futago.Fact) {
	for name, parts := range f.Parts {
		f.Parts[name] = slices.DeleteFunc(parts, func(part *futago.Fact) bool { return fact.Is(part, inControls...) })
	}
}

// statementsOf lists what a message says, without the commands to type.
func statementsOf(f *futago.Fact) (list []*futago.Fact) {
	joined := fact.All(f, f)
	switch {
	case f == nil || fact.Is(f, inControls...):
		return nil
	case f.Code != joined.Code || len(f.Parts["items"]) == 0:
		return []*futago.Fact{f}
	}
	for _, item := range f.Parts["items"] {
		list = append(list, statementsOf(item)...)
	}
	return list
}

// maxHeading is how many characters of a problem a heading has.
const maxHeading = 160

// firstStatement returns the problem that a message reports, as one line, and whether that is all of it.
func firstStatement(language *fact.Language, f *futago.Fact) (line string, whole bool) {
	list := statementsOf(f)
	if len(list) == 0 {
		list = []*futago.Fact{f}
	}
	text := marking(language.OnPage(), (*fact.Language).Statement)(list[0])
	line, _, more := strings.Cut(text, "\n")
	if letters := []rune(line); len(letters) > maxHeading {
		return string(letters[:maxHeading]) + "…", false
	}
	return line, !more
}

// problemIn returns the template function problem, which gives an alert its heading and its cell in a list.
func problemIn(language *fact.Language) func(*futago.Fact) string {
	return func(f *futago.Fact) string {
		line, _ := firstStatement(language, f)
		return line
	}
}

// backgroundIn returns the template function background, which says what the heading has left out.
func backgroundIn(language *fact.Language) func(*futago.Fact) string {
	text := marking(language.OnPage(), (*fact.Language).Text)
	return func(f *futago.Fact) string {
		var parts []string
		_, whole := firstStatement(language, f)
		for i, statement := range statementsOf(f) {
			part := text(statement)
			if i == 0 && whole {
				part = adviceOf(language, statement)
			}
			if part != "" {
				parts = append(parts, part)
			}
		}
		return strings.Join(parts, language.Semicolon)
	}
}

// adviceOf leaves out the advice that [alertBody.NextStep] replaces.
func adviceOf(language *fact.Language, f *futago.Fact) string {
	if fact.Is(f, alertfact.Failover) {
		return ""
	}
	return language.Advice(f)
}

// aboutCluster are the built-in alerts whose details are on the cluster's page.
var aboutCluster = []string{"redundancy", "failover", "no-quorum"}

// nextStep is the page on which a built-in alert is dealt with.
type nextStep struct{ Title, Link string }

// NextStep returns that of an open alert, or nil. It replaces advice that names a command.
func (b *alertBody) NextStep() *nextStep {
	switch {
	case !b.Open():
	case b.Source == alert.FromSystem && b.Name == "channel-failing":
		return &nextStep{"Test the channel", objectSuggestion("channels", b.Key).URL}
	case b.Source == alert.FromSystem && slices.Contains(aboutCluster, b.Name):
		return &nextStep{"Open the cluster status", "/cluster"}
	case b.Name == monitoring.AgentConnection && b.Row.Registered:
		return &nextStep{"Show its agent", "/nodes/" + url.PathEscape(b.Node) + "#tab-settings"}
	}
	return nil
}

const nobodyNotified = "Nobody was notified"

// handlingOf is an alert's status in the console's words.
func handlingOf(a *alert.Alert) (words string, unrouted bool) {
	h := a.Handling()
	if h.Ending == alert.Closed {
		h.Ending = alert.Resolved
	}
	silenced := a.Open() && a.Silenced()
	unrouted = h.Withheld != "" && a.Hold == "" && len(a.Outcomes) == 0
	switch {
	case silenced && a.Ack != nil:
		h.Trailing = append(h.Trailing, "silenced")
	case silenced:
		h.Withheld = "withheld: silenced" // the mark of its node has the details
	case unrouted:
		h.Withheld = nobodyNotified
	}
	return h.String(), unrouted
}
