package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/site/timeline"
)

// openSessions are the sessions that have not ended, those first that want somebody.
type openSessions struct {
	list    []sessionRow
	more    bool // there are others, which began before these
	unknown []unknownRun
}

// unknownRun is a run of which nobody knows whether it has taken place.
type unknownRun struct {
	Session string
	Unit    futago.JobID
	futago.JobWait
}

// sessionRow is a session in a list.
type sessionRow struct {
	futago.SessionHead
	State
	// Unknown and Asks are those of its runs that wait for a person.
	Unknown, Asks []futago.JobWait
}

func rowOfSession(h futago.SessionHead) sessionRow {
	r := sessionRow{SessionHead: h, State: stateOf(&h.Whole)}
	if h.AwaitsAgent {
		r.State = awaitingAgent
	}
	for _, w := range h.Persons {
		if w.Node != "" {
			r.Unknown, r.State = append(r.Unknown, w), State{"outcome unknown", "bad"}
		} else {
			r.Asks = append(r.Asks, w)
		}
	}
	return r
}

// Began is when its first run began, or else when it was created.
func (r sessionRow) Began() time.Time { return cmp.Or(r.Whole.BeganAt, r.StartedAt) }

// urgency orders open sessions.
func (r *sessionRow) urgency() int {
	switch {
	case r.Unknown != nil:
		return 0
	case r.Worst == futago.JobAbnormal:
		return 1
	case r.Asks != nil, r.Whole.Held:
		return 2
	case r.Worst == futago.JobWarning:
		return 3
	}
	return 4
}

// lookAtOpen returns what reads the open sessions.
func lookAtOpen(b service.Services) func(context.Context) (openSessions, error) {
	return func(ctx context.Context) (o openSessions, err error) {
		p, err := b.Jobs.Sessions(ctx, futago.SessionQuery{Open: true, Limit: futago.MaxPage})
		o.more = p.Next > 0
		for _, h := range p.Sessions {
			r := rowOfSession(h)
			o.list = append(o.list, r)
			for _, w := range r.Unknown {
				o.unknown = append(o.unknown, unknownRun{h.ID, h.Unit, w})
			}
		}
		slices.SortStableFunc(o.list, func(a, b sessionRow) int { return cmp.Compare(a.urgency(), b.urgency()) })
		return o, err
	}
}

// unknown returns the runs that must not be overlooked. Without a database there are none
// to show, and the page says so elsewhere.
func (c *console) unknown(ctx context.Context) []unknownRun {
	o, err := c.open.get(ctx)
	if err != nil {
		c.log.Debug("no open sessions", "err", err)
	}
	return o.unknown
}

func (c *console) alarmPart(w http.ResponseWriter, r *http.Request, _ Caller) error {
	o, err := c.open.get(r.Context())
	if err != nil {
		return err // the page keeps the alarm that it has
	}
	c.write(w, http.StatusOK, templatesOf("live"), "alarm", o.unknown)
	return nil
}

// sessionFilter is the search form of the list, as it was filled in.
type sessionFilter struct {
	Unit            futago.JobID
	State, From, To string
}

// Any reports whether it selects anything.
func (f sessionFilter) Any() bool { return f != sessionFilter{} }

// ShowsOpen reports whether it includes open sessions.
func (f sessionFilter) ShowsOpen() bool { return f.State == "" || f.State == "open" }

// sessionsBody is the list of sessions.
type sessionsBody struct {
	sessionFilter
	// Open are those that have not ended. Failed and Well are a page of the others.
	Open                  []sessionRow
	Hidden                int  // open ones that are not shown, at least
	MoreOpen              bool // there are others that nobody has looked at
	Failed, Well, Skipped []sessionRow
	// Older and Newest are links to other pages, "" when there are none.
	Older, Newest string
	CSV           string
}

// shownOpen is how many open sessions the list has, those first that want somebody.
const shownOpen = 200

func (c *console) sessionsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	v := r.URL.Query()
	before, _ := strconv.ParseUint(v.Get("before"), 10, 64) // 0 when it is none: the newest
	b := sessionsBody{sessionFilter: sessionFilter{futago.JobID(typed(v.Get("unit"))), typed(v.Get("state")), typed(v.Get("from")), typed(v.Get("to"))}}
	from, to, err := parsePeriod(b.From, b.To, c.localNow(r))
	if err != nil {
		return err
	}
	if b.CSV = b.export(from, to); before > 0 {
		b.Newest = b.link(0)
	} else if b.ShowsOpen() {
		o, err := c.open.get(r.Context())
		if err != nil {
			return err
		}
		for _, s := range o.list {
			if (b.Unit == "" || s.Unit == b.Unit) && (to.IsZero() || s.StartedAt.Before(to)) {
				b.Open = append(b.Open, s)
			}
		}
		b.MoreOpen = o.more
		if b.Hidden = max(0, len(b.Open)-shownOpen); b.Hidden > 0 {
			b.Open = b.Open[:shownOpen]
		}
	}
	var p futago.SessionPage
	if b.State != "open" {
		p, err = c.o.Services.Jobs.Sessions(r.Context(), futago.SessionQuery{Unit: b.Unit, Result: b.State, From: from, To: to, Before: before, Limit: 2 * pageSize})
		if err != nil {
			return err
		}
	}
	for _, h := range p.Sessions {
		switch timeline.SessionResult(&h.Whole) { // an open one is above, or on the first page
		case "succeeded":
			b.Well = append(b.Well, rowOfSession(h))
		case "skipped":
			b.Skipped = append(b.Skipped, rowOfSession(h))
		case "failed":
			b.Failed = append(b.Failed, rowOfSession(h))
		}
	}
	if p.Next > 0 {
		b.Older = b.link(p.Next)
	}
	return c.show(w, r, "sessions", page{Title: "Sessions", Nav: "/sessions", Caller: who, Body: b})
}

// export links to the same sessions as CSV.
func (f sessionFilter) export(from, to time.Time) string {
	v := url.Values{}
	if f.State == "open" {
		v.Set("open", "true")
	} else if f.State != "" {
		v.Set("result", f.State)
	}
	for key, t := range map[string]time.Time{"from": from, "to": to} {
		if !t.IsZero() {
			v.Set(key, t.Format(time.RFC3339Nano))
		}
	}
	if f.Unit != "" {
		v.Set("unit", string(f.Unit))
	}
	return link("/api/v1/sessions.csv", v)
}

func (f sessionFilter) link(before uint64) string {
	v := url.Values{}
	for key, value := range map[string]string{"unit": string(f.Unit), "state": f.State, "from": f.From, "to": f.To} {
		if value != "" {
			v.Set(key, value)
		}
	}
	if before > 0 {
		v.Set("before", strconv.FormatUint(before, 10))
	}
	return link("/sessions", v)
}

// link is a path with a query, if there is one.
func link(path string, v url.Values) string {
	if len(v) == 0 {
		return path
	}
	return path + "?" + v.Encode()
}
