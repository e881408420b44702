package console

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/timeline"
)

// timelineRow is an entry as pages show it.
type timelineRow struct {
	timeline.Entry
	// Own says that it belongs to the alert whose page this is.
	Own bool
	// Registered says that its node has a page.
	Registered bool
	// NodeName is the name that was given to its node, if any.
	NodeName string
	// Repeats counts the earlier lines of the same text that it stands for, and First is when the oldest was.
	Repeats int
	First   time.Time
	// StartsRest says that the important rows end before it.
	StartsRest bool
	// Act says what its request has done, if it is one.
	Act string
}

// endsByHand reports whether it is the last line of an alert that an operator has resolved.
func (e *timelineRow) endsByHand() bool { return e.ByHand && e.State == string(alert.Removed) }

// Said returns its text for translation. A person's or a device's text stays as it is.
func (e *timelineRow) Said() *futago.Fact {
	switch {
	case fact.Known(e.Fact) && e.Kind == timeline.Alert:
		return fact.Edit(e.Fact, dropControls)
	case fact.Known(e.Fact):
		return e.Fact
	case e.endsByHand():
		return nil
	case e.Kind == timeline.Alert:
		return alert.Said(e.Source, e.Text, nil)
	case e.Kind == timeline.Note, e.Kind == timeline.Failover:
		return nil
	}
	return fact.Output(e.Text)
}

var kindTitles = map[timeline.Kind]string{
	timeline.Alert: "Alert", timeline.Note: "Comment", timeline.Silence: "Silence", timeline.Change: "Change",
	timeline.Job: "Job", timeline.Failover: "Failover", timeline.Log: "Log",
}

// KindTitle names its kind.
func (e *timelineRow) KindTitle() string { return kindTitles[e.Kind] }

// Word is its state. An alert's "removed" means something else than an object's.
func (e *timelineRow) Word() string {
	switch {
	case e.Kind == timeline.Failover, e.Parts != nil:
		return "" // its text says it
	case e.endsByHand():
		return "resolved"
	case e.Kind != timeline.Alert && e.State == "removed":
		return "deleted"
	}
	return e.State
}

// Look is the colour of its state.
func (e *timelineRow) Look() string {
	switch {
	case e.endsByHand():
		return "dim"
	case e.Kind == timeline.Alert:
		return priorityLook(alert.Priority(e.State))
	case e.Kind == timeline.Log:
		return cmp.Or(map[string]string{"emerg": "bad", "alert": "bad", "crit": "bad", "err": "bad", "warning": "poor"}[e.State], "dim")
	case e.Kind != timeline.Job:
		return "dim"
	case strings.HasPrefix(e.State, "exit ") && e.State != "exit 0":
		return "bad"
	}
	return cmp.Or(map[string]string{"succeeded": "good", "exit 0": "good", "running": "busy", "failed": "bad", "outcome unknown": "bad"}[e.State], "dim")
}

// Link is the page of what it is about, if there is one.
func (e *timelineRow) Link() string {
	plural, name, named := strings.Cut(e.Subject, "/")
	switch {
	case e.Own:
	case e.Alert != 0:
		return fmt.Sprint("/alerts/", e.Alert)
	case e.Event != 0:
		return fmt.Sprint("/events/", e.Event)
	case e.Run != "":
		return "/runs/" + url.PathEscape(e.Run)
	case e.Session != "":
		return "/sessions/" + url.PathEscape(e.Session)
	case e.Kind == timeline.Failover:
		return "/cluster"
	case !named || e.State == "removed":
	case plural == "jobs" || plural == "nodes":
		return "/" + plural + "/" + url.PathEscape(name)
	case slices.ContainsFunc(settings, func(s setting) bool { return s.Plural == plural }):
		return objectSuggestion(plural, name).URL
	}
	return ""
}

// timelineList is a page of the timeline, wherever it is shown.
type timelineList struct {
	timeline.Page
	Rows    []*timelineRow
	On      futago.FacilityID
	Problem *futago.Error
}

// LogLink is the event search of the same place and period.
func (l *timelineList) LogLink() string { return l.linkTo("/events", "facility") }

// Link is the timeline's own page for the same place and period.
func (l *timelineList) Link() string { return l.linkTo("/timeline", "on") }

func (l *timelineList) linkTo(path, place string) string {
	v := url.Values{"from": {l.From.Format(time.RFC3339)}, "to": {l.To.Format(time.RFC3339)}}
	if l.On != "" {
		v.Set(place, string(l.On))
	}
	return link(path, v)
}

// readTimeline keeps an error in the list, so that the rest of the page is shown.
func (c *console) readTimeline(r *http.Request, q timeline.Query) *timelineList {
	q.ByRequest = !wantsCSV(r) // scripts read one line for each object
	page, errPage := c.o.Timeline(r, q, c.localNow(r).Location())
	x, errNodes := c.o.Services.Nodes.Repository(r.Context())
	list := &timelineList{Page: page, On: q.On, Problem: shownError(cmp.Or(errPage, errNodes))}
	words := formatterIn(languageOf(r))
	for i := 0; errNodes == nil && i < len(page.Entries); i++ {
		e := page.Entries[i]
		node, registered := x.Node(futago.FacilityID(e.Node))
		row := &timelineRow{Entry: e, Own: q.Alert != 0 && e.Alert == q.Alert, Registered: registered, NodeName: node.Name}
		row.Act = words.act(e.Parts)
		if q.ByRequest && row.endsByHand() {
			row.Text, row.Fact = "Resolved by hand. No recovery was observed.", nil
		}
		list.Rows = append(list.Rows, row)
	}
	briefing := q.Alert != 0 || q.From == timeline.LastShift
	if briefing && !wantsCSV(r) {
		list.Rows = importantFirst(folded(list.Rows), q.Alert == 0)
	}
	return list
}

type timelineBody struct {
	*timelineList
	Query timeline.Query
	Table *table[*timelineRow]

	values url.Values
}

// With links to the page with other parameters. An empty value removes one.
func (b *timelineBody) With(pairs ...string) string {
	v := maps.Clone(b.values)
	v.Del("page")
	return reportForm{Path: "/timeline", Values: v}.With(pairs...)
}

// Periods are those that one click chooses.
func (b *timelineBody) Periods() (list []reportOption) {
	for _, p := range [][2]string{{timeline.LastShift, "Since my last shift"}, {"1h", "1 h"}, {"24h", "1 day"}, {"7d", "7 days"}} {
		list = append(list, reportOption{p[1], b.With("from", p[0], "to", ""), b.Query.To == "" && cmp.Or(b.Query.From, "24h") == p[0]})
	}
	return list
}

type kindChoice struct {
	Kind   timeline.Kind
	Title  string
	Chosen bool
}

// Kinds are the choices of the filter.
func (b *timelineBody) Kinds() (list []kindChoice) {
	for _, k := range timeline.Kinds {
		list = append(list, kindChoice{k, kindTitles[k], slices.Contains(b.Query.Kinds, k)})
	}
	return list
}

// OlderLink is the next page, if there is one.
func (b *timelineBody) OlderLink() string {
	if b.Older.IsZero() {
		return ""
	}
	return b.With("from", b.From.Format(time.RFC3339Nano), "to", b.Older.Format(time.RFC3339Nano))
}

func timelineColumns(r *http.Request) []column[*timelineRow] {
	at := timeColumn(r, "time", "Time", 1, func(e *timelineRow) time.Time { return e.At })
	at.Title = ""
	return []column[*timelineRow]{
		at,
		{Key: "kind", Translated: true, Text: (*timelineRow).KindTitle},
		{Key: "state", Translated: true, Text: (*timelineRow).Word},
		{Key: "node", Text: func(e *timelineRow) string { return e.Node }},
		{Key: "subject", Text: func(e *timelineRow) string { return e.Subject }},
		{Key: "who", Text: func(e *timelineRow) string { return e.Who }},
		{Key: "text", Text: func(e *timelineRow) string { return e.Text }, Said: (*timelineRow).Said},
		{Key: "diff", Text: func(e *timelineRow) string { return strings.Join(e.Diff, "\n") }},
		{Key: "request", Text: (*timelineRow).partsText, NotExported: true},
	}
}

func (c *console) timelinePage(w http.ResponseWriter, r *http.Request, who Caller) error {
	v := r.URL.Query()
	q := timeline.Query{From: typed(v.Get("from")), To: typed(v.Get("to")), Severity: typed(v.Get("severity")), Limit: futago.MaxPage}
	if places := placesIn(typed(v.Get("on"))); places != nil {
		q.On, q.Also = places[0], places[1:]
	}
	for kind := range strings.FieldsSeq(strings.ReplaceAll(typed(v.Get("kinds")), ",", " ")) {
		q.Kinds = append(q.Kinds, timeline.Kind(kind))
	}
	b := &timelineBody{timelineList: c.readTimeline(r, q), Query: q, values: v}
	b.Table = newTable(r, b.Rows, "", timelineColumns(r)...)
	p := page{Title: "Timeline", Name: typed(v.Get("on")), Nav: "/timeline", Caller: who, Body: b}
	switch {
	case b.Problem != nil && wantsCSV(r):
		return b.Problem
	case b.Problem != nil:
		p.Status = statusOf[b.Problem.Code]
	case wantsCSV(r):
		return b.Table.writeCSV(w, "timeline")
	}
	return c.show(w, r, "timeline", p)
}

// diffLook is the class of a line of a diff.
func diffLook(line string) string {
	return cmp.Or(map[string]string{"+": "added", "-": "removed"}[line[:min(1, len(line))]], "same")
}
