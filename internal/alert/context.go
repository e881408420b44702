package alert

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// Context is what a person needs besides the alert to act on it. It is looked up when a
// message is sent, and never stored.
type Context struct {
	// Link is the alert's page in the console.
	Link string `json:"link,omitempty"`
	// AckLink acknowledges the alert without a sign-in, if the channel has such links.
	AckLink string `json:"ack_link,omitempty"`
	// NodeName and Address are the display name and the first address or host name of the node.
	NodeName string `json:"node_name,omitempty"`
	Address  string `json:"address,omitempty"`
	// Description and Runbook are those of the monitor or rule.
	Description string `json:"description,omitempty"`
	Runbook     string `json:"runbook,omitempty"`
	// Advice says what to check first, unless the site has a runbook. Was is the problem that an ended alert reported.
	Advice *futago.Fact `json:"-"`
	Was    *futago.Fact `json:"-"`
	// Summary replaces the message in the default texts, which then show that as a detail.
	Summary *futago.Fact `json:"-"`
	// ShippedRunbook says that the runbook is not the site's, and that Advice stands for it in the default texts.
	ShippedRunbook bool `json:"-"`
	// FirstMessage is the ID of the channel's first message about the alert, if this is a later one.
	FirstMessage string `json:"-"`
}

// MaxRunbook limits the runbook of a monitor or rule, in bytes.
const MaxRunbook = 2048

// Where names the node with its display name and address, or is empty.
func (n Notice) Where() string {
	more := slices.DeleteFunc([]string{n.NodeName, n.Address}, func(s string) bool { return s == "" || s == n.Node })
	if len(more) == 0 {
		return n.Node
	}
	return n.Node + " (" + strings.Join(more, ", ") + ")"
}

// Over reports whether the notice tells of a problem that has already ended.
func (n Notice) Over() bool { return !n.EndedAt.IsZero() && n.Priority.Rank() > 0 }

// Recovered reports whether the notice tells of a recovery, and when it took place.
func (n Notice) Recovered() bool { return n.Label() == OK && !n.EndedAt.IsZero() }

// NeedsAction reports whether the notice tells of a problem that somebody has yet to act on.
func (n Notice) NeedsAction() bool {
	return n.Priority.Rank() > 0 && !n.Over() && n.Reason != Acknowledged
}

// Lasted is the duration of an alert that has ended.
func (n Notice) Lasted() time.Duration { return max(0, n.EndedAt.Sub(n.Since)) }

// numericOID finds an OID that no MIB has named in full.
var numericOID = lazy.MustCompile(`(\.\d+){4}=|\d(\.\d+){6}|\b(mib-2|enterprises)\.\d`)

// HasRawDetail reports whether the detail is a trap with numeric OIDs, which the default texts put last.
func (n Notice) HasRawDetail() bool {
	return n.Source == FromRule && numericOID.MatchString(n.Detail)
}

// Began returns when the problem began. A check fails, and an agent is lost, some time before the alert opens.
func (n Notice) Began() time.Time {
	lost := fact.Find(cmp.Or(n.Was, n.Fact), alertfact.Departures...)
	if lost == nil {
		return cmp.Or(n.FirstSeen, n.Since)
	}
	heard, err := time.Parse(fact.TimeLayout, fact.Arg(lost, "since"))
	if err != nil || heard.After(n.Since) {
		return n.Since
	}
	return heard
}

// WorstProblem returns what an alert reported when it last had its highest priority.
func (a *Alert) WorstProblem() *futago.Fact {
	last := a.LastProblem()
	worst, said := OK, Said(a.Source, last.Message, last.Fact)
	// The history lacks a failure's later causes. A threshold's last value, however, is already on its way back.
	prefersLast := a.Concern == Failure && fact.Find(said, alertfact.HealthyButFlapping) == nil
	for _, e := range a.History {
		if prefersLast && e.Priority == last.Priority {
			continue
		}
		reportsProblem := fact.Is(e.Fact, alertfact.Line) && e.Priority.Rank() > 0
		if reportsProblem && e.Priority.Rank() >= max(worst.Rank(), last.Priority.Rank()) && fact.Known(e.Fact.Cause) {
			worst, said = e.Priority, e.Fact.Cause
		}
	}
	return said
}
