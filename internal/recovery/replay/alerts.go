package replay

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// The effects of a [RuleAlert].
const (
	effectRaise = "raise"
	effectEnd   = "end"
)

// RuleAlert is an alert of an event rule that the other history's events have raised or ended, and
// the cluster's have not. Imported events run no rules, so it is only listed.
type RuleAlert struct {
	// Effect is "raise" or "end".
	Effect  string `json:"effect"`
	Rule    string `json:"rule"`
	Node    string `json:"node,omitempty"`
	Key     string `json:"key,omitempty"`
	Message string `json:"message"`
	// Alert is the cluster's open alert that would end.
	Alert uint64 `json:"alert,omitempty"`
}

// ruleAlerts compares the open alerts of event rules in both histories. ended is the time of the other one's last event.
func (h *History) ruleAlerts(ctx context.Context, c Cluster, ended time.Time) (list []RuleAlert, _ error) {
	there, errThere := alert.Live.Scan(ctx, h.store.Records(), record.Range{})
	here, errHere := openAlerts(ctx, c)
	if err := cmp.Or(errThere, errHere); err != nil {
		return nil, err
	}
	irrelevant := func(a alert.Alert) bool { return a.Source != alert.FromRule || !a.Open() }
	there, here = slices.DeleteFunc(there, irrelevant), slices.DeleteFunc(here, irrelevant)
	has := func(all []alert.Alert, s alert.Subject) bool {
		return slices.ContainsFunc(all, func(a alert.Alert) bool { return a.Subject == s })
	}
	for i := range there {
		a := &there[i]
		if !has(here, a.Subject) && a.Since.After(h.Shared.At) {
			list = append(list, RuleAlert{Effect: effectRaise, Rule: a.Name, Node: a.Node, Key: a.Key, Message: a.Message})
		}
	}
	for i := range here {
		a := &here[i]
		if !has(there, a.Subject) && !a.Since.After(ended) {
			list = append(list, RuleAlert{Effect: effectEnd, Rule: a.Name, Node: a.Node, Key: a.Key, Message: a.Message, Alert: a.ID})
		}
	}
	return list, nil
}

// openAlerts returns the cluster's.
func openAlerts(ctx context.Context, c Cluster) (list []alert.Alert, _ error) {
	query := url.Values{"limit": {strconv.Itoa(futago.MaxPage)}}
	for {
		var page alert.Page
		err := c.Get(ctx, alertsPath, query, &page)
		list = append(list, page.Alerts...)
		if err != nil || page.Next == 0 {
			return list, err
		}
		query.Set("cursor", strconv.FormatUint(page.Next, 10))
	}
}

// alertRows adds the alerts to a table.
func (r *Report) alertRows(row func(cells ...string)) {
	for _, a := range r.Alerts {
		subject := alert.Subject{Source: alert.FromRule, Name: a.Rule, Node: a.Node, Key: a.Key}
		what := printable(subject.Title() + ": " + a.Message)
		if a.Effect == effectRaise {
			row("Alert not raised", what+"; the problem may persist, so check it")
		} else {
			row("Alert not ended", what+"; if it is over, run futago alert resolve "+strconv.FormatUint(a.Alert, 10))
		}
	}
}
