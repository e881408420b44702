package console

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/situation"
)

// worstFirst are the states of nodes and checks.
var worstFirst = []alert.Priority{alert.Critical, alert.Warning, alert.Unknown, alert.OK, alert.NotMonitored}

func priorityLook(p alert.Priority) string {
	switch p {
	case alert.Critical:
		return "bad"
	case alert.Warning:
		return "poor"
	case alert.Unknown, alert.Removed, alert.Info:
		return "fair"
	case alert.OK:
		return "good"
	default:
		return "dim"
	}
}

// stateCounts counts nodes or alerts by priority.
type stateCounts map[alert.Priority]int

// Of returns one count.
func (s stateCounts) Of(p alert.Priority) int { return s[p] }

// Total is the sum of the counts.
func (s stateCounts) Total() (n int) {
	for _, count := range s {
		n += count
	}
	return n
}

// Worst is the highest priority that occurs.
func (s stateCounts) Worst() alert.Priority { return situation.Worst(s) }

// stateShare is one state's part of a bar. From and Width are percentages.
type stateShare struct {
	State       alert.Priority
	Count       int
	From, Width string
}

// Shares returns the states that occur, worst first.
func (s stateCounts) Shares() (list []stateShare) {
	percent := func(n int) string { return fmt.Sprintf("%.2f%%", 100*float64(n)/float64(s.Total())) }
	before := 0
	for _, p := range worstFirst {
		if n := s[p]; n > 0 {
			list = append(list, stateShare{p, n, percent(before), percent(n)})
			before += n
		}
	}
	return list
}

// alertRow is what lists show of an alert.
type alertRow struct {
	ID uint64
	alert.Subject
	alert.Problem
	Since    time.Time
	Status   string
	Ack      alert.Ack
	Silenced bool
	// Comment is the latest thing that a person wrote about it, or else the reason of its silence.
	Comment, CommentBy string
	// Registered says that its node has a page.
	Registered bool
	// NodeName is the name that was given to its node, if any.
	NodeName string
	// Exceeded are the metrics whose thresholds raised it.
	Exceeded []string
	// Output is the page of the job session that it is about.
	Output string
	// Handling is Status in the console's words, and Unrouted says that no channel gets the alert.
	Handling string
	Unrouted bool

	// measures says that it is open, and about a threshold.
	measures bool
}

// Handled reports whether an operator has acknowledged or silenced it.
func (a *alertRow) Handled() bool { return a.Ack.Owner != "" || a.Silenced }

// Acceptable reports whether it is about another device at its node's address, or one that cannot be identified.
func (a *alertRow) Acceptable() bool {
	return a.Registered && (fact.Find(a.Fact, alertfact.OtherDevice) != nil || fact.Find(a.Fact, alertfact.UnverifiedDevice) != nil)
}

// Said returns its message for translation.
func (a *alertRow) Said() *futago.Fact { return alert.Said(a.Source, a.Message, a.Fact) }

func alertRowOf(a *alert.Alert, registered bool) *alertRow {
	row := &alertRow{ID: a.ID, Subject: a.Shown(), Problem: a.LastProblem(), Since: a.Since, Status: a.Status(), Silenced: a.Silenced(), Registered: registered}
	row.Exceeded = a.Exceeded
	row.Handling, row.Unrouted = handlingOf(a)
	row.measures = a.Open() && a.Source == alert.FromMonitor && len(a.Exceeded) > 0 && a.Concern != alert.Failure && !a.NoData
	if a.Ack != nil {
		row.Ack, row.Comment, row.CommentBy = *a.Ack, a.Ack.Comment, a.Ack.Author()
	}
	if a.Note != nil {
		row.Comment, row.CommentBy = a.Note.Text, a.Note.By
	}
	if row.Session != "" {
		row.Output = "/sessions/" + url.PathEscape(row.Session)
	}
	return row
}

// namedAlertRow returns the row of an alert with its node's name.
func namedAlertRow(a *alert.Alert, nodes *node.Index) *alertRow {
	n, registered := nodes.Node(futago.FacilityID(a.Node))
	row := alertRowOf(a, registered)
	row.NodeName = n.Name
	return row
}

// alertList is the result of a query. It is shared between requests, and never modified.
type alertList struct {
	rows   []*alertRow
	status map[futago.FacilityID]alert.Priority
	scopes []alert.ScopeStatus
	next   uint64
}

// beforeFirstAlert is a cursor that skips no open alert. With a cursor, the manager does not
// ask every monitor for the status of its nodes.
const beforeFirstAlert = math.MaxUint64

// readAlerts returns the status of nodes and scopes only for the empty query, and with OwnStatus.
func (c *console) readAlerts(ctx context.Context, q alert.Query) (list alertList, _ error) {
	reader := c.o.Services.Alerts
	if q != (alert.Query{}) && !q.Resolved && !q.OwnStatus {
		q.Cursor = cmp.Or(q.Cursor, beforeFirstAlert)
	}
	q.Joined = true
	x, err := c.o.Services.Nodes.Repository(ctx)
	if err != nil {
		return list, err
	}
	reasons := sync.OnceValue(func() map[string]alert.Note { return c.silenceReasons(ctx) })
	for page, err := range alert.Lister(reader.Alerts).Pages(ctx, q) {
		if err != nil {
			return list, err
		}
		if list.status == nil && list.scopes == nil {
			list.status, list.scopes = page.Nodes, page.Scopes
		}
		for i := range page.Alerts {
			a := &page.Alerts[i]
			row := namedAlertRow(a, x)
			if row.Silenced && row.Comment == "" {
				reason := reasons()[a.WithheldBy]
				row.Comment, row.CommentBy = reason.Text, reason.By
			}
			list.rows = append(list.rows, row)
		}
		if q.Resolved { // the history is searched and sorted one page at a time
			list.next = page.Next
			break
		}
	}
	return list, nil
}

// allOpenAlerts shares one reading between live updates. A whole page may follow a change
// that the other manager handled, so it reads again.
func (c *console) allOpenAlerts(r *http.Request) (alertList, error) {
	if r.Header.Get(partHeader) == "" {
		c.alerts.expire()
	}
	return c.alerts.get(r.Context())
}

// openAlertsOf is allOpenAlerts for a caller that needs only the alerts and the status of one node.
func (c *console) openAlertsOf(r *http.Request, node futago.FacilityID) (alertList, error) {
	if r.Header.Get(partHeader) != "" {
		return c.allOpenAlerts(r)
	}
	c.alerts.expire() // no live update may be older than the page
	return c.readAlerts(r.Context(), alert.Query{On: string(node), OwnStatus: true})
}

func (l alertList) where(keep func(*alertRow) bool) (rows []*alertRow) {
	for _, a := range l.rows {
		if keep(a) {
			rows = append(rows, a)
		}
	}
	return rows
}

func (l alertList) unhandled() []*alertRow {
	return l.where(func(a *alertRow) bool { return !a.Handled() })
}

func countPriorities(rows []*alertRow) stateCounts {
	counts := stateCounts{}
	for _, a := range rows {
		counts[a.Priority]++
	}
	return counts
}

// unhandledPart is the count in the top bar.
func (c *console) unhandledPart(w http.ResponseWriter, r *http.Request, _ Caller) error {
	open, err := c.alerts.get(r.Context())
	if err == nil {
		c.write(w, http.StatusOK, templatesOf("alerts"), "unhandled", countPriorities(open.unhandled()))
	}
	return err
}

// readSummary returns an empty summary with an error, and if the role may not read monitors.
func (c *console) readSummary(ctx context.Context) (monitoring.Summary, error) {
	reader := c.o.Services.Monitors
	if !c.reads("monitors") {
		return monitoring.Summary{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, statusLimit)
	defer cancel()
	page, err := reader.MonitorStatus(ctx, monitoring.Query{Summary: true})
	return page.Summary, err
}

func percentUsed(u *monitoring.Usage) float64 {
	if u == nil {
		return math.NaN()
	}
	return u.Percent
}

// shownError is nil without an error.
func shownError(err error) *futago.Error {
	if err == nil {
		return nil
	}
	return asError(err)
}
