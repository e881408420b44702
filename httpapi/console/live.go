package console

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/event/late"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
)

// pageSize is how many events a page of the console shows.
const pageSize = 50

// liveBody is the live page.
type liveBody struct {
	Events  eventsBody
	MayNote bool
}

// eventsBody is the table of events with its search form.
type eventsBody struct {
	Form   form
	Events []eventRow
	Newest uint64 // the largest id shown
	// Older and First are links to other pages, "" when there are none.
	Older, First string
	Complete     bool
	Problem      string // what was wrong with the search
	Action       string
	// Late links to the events that belong to the period and arrived after it, if there are any.
	Late string
	// Reading says what the operators in the search text do.
	Reading []*futago.Fact
	// Marks has the silences of the nodes.
	Marks page
}

// eventRow is an event with what each manager received of it.
type eventRow struct {
	futago.Event
	A, B *futago.Receipt

	Note       eventnote.View
	Selectable bool
}

// Sent returns the sender's time if it differs from the arrival, and otherwise zero.
func (e eventRow) Sent() time.Time { return trapview.DifferingTime(&e.Trap, e.At) }

// Around links to the lines before and after it: those of its node, or else of its sender.
func (e eventRow) Around() string {
	const margin = 5 * time.Minute
	v := url.Values{"from": {e.At.Add(-margin).UTC().Format(time.RFC3339)}, "to": {e.At.Add(margin).UTC().Format(time.RFC3339)}}
	if len(e.Facilities) > 0 && e.Facilities[0] != futago.ScopeUnregistered {
		v.Set("facility", string(e.Facilities[0]))
	} else if e.Trap.Source.IsValid() {
		v.Set("source", e.Trap.Source.Addr().String())
	}
	return link("/events", v) + "#event-row-" + strconv.FormatUint(e.ID, 10)
}

func rowOf(e futago.Event) eventRow {
	row := eventRow{Event: e}
	for i := range e.Receipts {
		switch e.Receipts[i].Member {
		case futago.MemberA:
			row.A = &e.Receipts[i]
		case futago.MemberB:
			row.B = &e.Receipts[i]
		default: // the third vote receives nothing
		}
	}
	return row
}

// form is the search form as it was filled in.
type form struct {
	Text, Kind, Severity, Source, Host, Facility, From, To string
	Before                                                 uint64
	Late                                                   bool
}

// Live says that the table shows the newest events and renews itself.
func (f form) Live() bool { return f.Before == 0 && f.To == "" }

// Any says that something is searched for.
func (f form) Any() bool {
	f.Before = 0
	return f != form{}
}

func formOf(v url.Values) form {
	before, _ := strconv.ParseUint(v.Get("before"), 10, 64) // 0 when it is none: the newest
	get := func(k string) string { return typed(v.Get(k)) }
	return form{
		Text: get("text"), Kind: get("kind"), Severity: get("severity"), Source: get("source"), Host: get("host"),
		Facility: get("facility"), From: get("from"), To: get("to"), Before: before, Late: v.Has("late"),
	}
}

// link is the page with this search from another cursor on.
func (f form) link(before uint64) string {
	v := url.Values{}
	for k, s := range map[string]string{
		"text": f.Text, "kind": f.Kind, "severity": f.Severity, "source": f.Source, "host": f.Host,
		"facility": f.Facility, "from": f.From, "to": f.To,
	} {
		if s != "" {
			v.Set(k, s)
		}
	}
	if f.Late {
		v.Set("late", "true")
	}
	if before > 0 {
		v.Set("before", strconv.FormatUint(before, 10))
	}
	if len(v) == 0 {
		return "/events"
	}
	return "/?" + v.Encode()
}

func (f form) query(now time.Time) (q futago.EventQuery, err error) {
	q = futago.EventQuery{Text: f.Text, Host: f.Host, Before: f.Before, Late: f.Late, Limit: pageSize}
	if f.Kind != "" {
		k, err := futago.ParseKind(f.Kind)
		if err != nil {
			return q, err
		}
		q.Kinds = []futago.Kind{k}
	}
	if f.Severity != "" {
		s, err := futago.ParseSeverity(f.Severity)
		if err != nil {
			return q, err
		}
		q.MaxSeverity = &s
	}
	if f.Source != "" {
		if q.Source, err = futago.ParsePrefix(f.Source); err != nil {
			return q, err
		}
	}
	q.Facilities = placesIn(f.Facility)
	q.From, q.To, err = parsePeriod(f.From, f.To, now)
	return q, err
}

// events makes the table. A wrong search is shown beside its form, not as a
// page of its own.
func (c *console) events(ctx context.Context, who Caller, r *http.Request) (eventsBody, error) {
	b := eventsBody{Form: formOf(r.URL.Query()), Complete: true}
	q, err := b.Form.query(c.localNow(r))
	var p futago.EventPage
	if err == nil {
		p, err = c.o.Services.Events.Events(ctx, q)
	}
	switch {
	case futago.CodeOf(err) == futago.CodeInvalid:
		e := asError(err)
		b.Problem, b.Action = e.Message, e.Action
		return b, nil
	case err != nil:
		return b, err
	}
	b.Complete = p.Complete
	b.Reading = p.Reading
	if !late.First(ctx, q, c.o.Services.Events.Events).IsZero() {
		late := b.Form
		late.Late = true
		b.Late = late.link(0)
	}
	for _, e := range p.Events {
		b.Newest = max(b.Newest, e.ID)
	}
	if b.Events, err = c.eventRows(ctx, who, p.Events...); err != nil {
		return b, err
	}
	if p.Next > 0 {
		b.Older = b.Form.link(p.Next)
	}
	if b.Form.Before > 0 {
		b.First = b.Form.link(0)
	}
	return b, nil
}

func (c *console) live(w http.ResponseWriter, r *http.Request, who Caller) error {
	body := liveBody{MayNote: c.mayNote(who)}
	var err error
	if body.Events, err = c.events(r.Context(), who, r); err != nil {
		e := asError(err)
		body.Events.Problem, body.Events.Action = e.Message, e.Action
		c.log.Debug("no events for the live page", "err", err)
	}
	body.Events.Marks = c.marksOfNodes(r, who)
	c.render(w, http.StatusOK, "live", page{
		Title: "Events", Nav: "/events", Path: r.URL.RequestURI(), Caller: who, Refresh: true, Unknown: c.unknown(r.Context()), Gap: c.gap(r, body.Events.foundNothing()), Body: body,
	})
	return nil
}

func (c *console) eventsPart(w http.ResponseWriter, r *http.Request, who Caller) error {
	b, err := c.events(r.Context(), who, r)
	if err != nil {
		return err
	}
	b.Marks = c.marksOfNodes(r, who)
	c.write(w, http.StatusOK, templatesOf("live"), "events", b)
	return nil
}

func (c *console) statusPart(w http.ResponseWriter, r *http.Request, _ Caller) error {
	c.write(w, http.StatusOK, templatesOf("cluster"), "status", c.statusOf(r))
	return nil
}

func (c *console) event(w http.ResponseWriter, r *http.Request, who Caller) error {
	id, err := strconv.ParseUint(chi.URLParam(r, "id"), 10, 64)
	if err != nil {
		return futago.Errorf(futago.CodeNotFound, "the event does not exist").WithAction("go back to the list")
	}
	e, err := c.o.Services.Events.Event(r.Context(), id)
	if err != nil {
		return err
	}
	slices.SortFunc(e.Receipts, func(a, b futago.Receipt) int { return strings.Compare(string(a.Member), string(b.Member)) })
	rows, err := c.eventRows(r.Context(), who, e)
	if err != nil {
		return err
	}
	return c.show(w, r, "event", page{Title: "Event", Name: strconv.FormatUint(id, 10), Nav: "/events", Caller: who, Body: rows[0]})
}
