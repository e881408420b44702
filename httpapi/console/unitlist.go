package console

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/situation"
)

// shownSessions is how many of a unit's latest sessions are compared.
const shownSessions = 20

type unitRow struct {
	futago.JobUnitHead
	Triggers []futago.TriggerStatus
	Recent   recentSessions
	// Last is the newest session, which may have expired.
	Last sessionRow
}

// Next is its next scheduled start, or zero.
func (u *unitRow) Next() (next time.Time) {
	for i := range u.Triggers {
		if t := u.Triggers[i].Next; !t.IsZero() && !u.Triggers[i].Disabled && (next.IsZero() || t.Before(next)) {
			next = t
		}
	}
	return next
}

// recentSessions are a unit's latest sessions, the oldest first.
type recentSessions []sessionBar

// sessionBar is as high as the session was long.
type sessionBar struct {
	sessionRow
	X, Y, Height int
}

// Last returns the newest, which has no ID if there is none.
func (list recentSessions) Last() sessionRow {
	if len(list) == 0 {
		return sessionRow{}
	}
	return list[len(list)-1].sessionRow
}

// Newest returns the last few, the newest first.
func (list recentSessions) Newest() recentSessions {
	list = slices.Clone(list[max(0, len(list)-5):])
	slices.Reverse(list)
	return list
}

func (c *console) recentSessions(ctx context.Context, unit futago.JobID, limit int) (list recentSessions, _ error) {
	p, err := c.o.Services.Jobs.Sessions(ctx, futago.SessionQuery{Unit: unit, Limit: limit})
	lasted := func(h futago.SessionHead) time.Duration {
		return max(0, cmp.Or(h.Whole.EndedAt, c.o.Now()).Sub(h.StartedAt))
	}
	longest := time.Millisecond
	for _, h := range p.Sessions {
		longest = max(longest, lasted(h))
	}
	for i, h := range slices.Backward(p.Sessions) {
		height := 6 + int(12*lasted(h).Seconds()/longest.Seconds())
		list = append(list, sessionBar{rowOfSession(h), 8 * (shownSessions - 1 - i), 18 - height, height})
	}
	return list, err
}

func (c *console) triggersByUnit(ctx context.Context, within record.Range) (map[futago.JobID][]futago.TriggerStatus, error) {
	byUnit := map[futago.JobID][]futago.TriggerStatus{}
	reader := c.o.Services.Jobs
	all, err := reader.Triggers(ctx, within)
	for _, t := range all {
		byUnit[t.Start.Unit] = append(byUnit[t.Start.Unit], t)
	}
	return byUnit, err
}

// timeColumn sorts by a time: the latest first, or with a sign of -1 the earliest.
func timeColumn[T any](r *http.Request, key, title string, sign float64, of func(T) time.Time) column[T] {
	c := column[T]{Key: key, Title: title, Number: func(x T) float64 {
		if of(x).IsZero() {
			return math.NaN()
		}
		return sign * float64(of(x).UnixMilli())
	}}
	if wantsCSV(r) {
		c.Text = func(x T) string {
			if of(x).IsZero() {
				return ""
			}
			return of(x).UTC().Format(time.RFC3339)
		}
	}
	return c
}

type unitsBody struct {
	T   *table[*unitRow]
	Any bool
}

func (c *console) unitsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	ctx, v := r.Context(), r.URL.Query()
	heads, errUnits := c.o.Services.Jobs.JobUnits(ctx, record.Range{})
	triggers, err := c.triggersByUnit(ctx, record.Range{})
	if err = cmp.Or(errUnits, err); err != nil {
		return err
	}
	rows := make([]*unitRow, len(heads))
	for i, h := range heads {
		rows[i] = &unitRow{JobUnitHead: h, Triggers: triggers[h.ID]}
	}
	load := func(rows []*unitRow, limit int) (err error) {
		for i := 0; i < len(rows) && err == nil; i++ {
			err = c.loadSessions(ctx, rows[i], limit)
		}
		return err
	}
	if wantsCSV(r) || v.Get("search") != "" || strings.Contains(orderOf(r, r.URL), "last") { // otherwise only one page needs its sessions
		if err := load(rows, 1); err != nil {
			return err
		}
	}
	t := newTable(r, rows, "unit",
		column[*unitRow]{Key: "unit", Title: "Unit", Text: func(u *unitRow) string { return string(u.ID) }},
		column[*unitRow]{Key: "name", Title: "Name", Text: func(u *unitRow) string { return u.Name }},
		column[*unitRow]{Key: "last_result", Title: "Last result", Translated: true, Text: func(u *unitRow) string { return u.Last.Word }},
		timeColumn(r, "last_start", "Last start", 1, func(u *unitRow) time.Time { return u.Last.StartedAt }),
		column[*unitRow]{Title: "Last 20 sessions"},
		timeColumn(r, "next_start", "Next start", -1, (*unitRow).Next),
		column[*unitRow]{Title: "Triggers"},
		situationColumn(c, r, situation.Jobs, func(u *unitRow) string { return string(u.ID) }),
		column[*unitRow]{Key: "jobs", Title: "Jobs", Class: "n", Number: func(u *unitRow) float64 { return float64(u.Jobs) }})
	if wantsCSV(r) {
		return t.writeCSV(w, "units")
	}
	if err := load(t.Rows, shownSessions); err != nil {
		return err
	}
	return c.show(w, r, "units", page{Title: "Jobs", Nav: "/jobs", Caller: who, Body: unitsBody{t, len(rows) > 0}})
}

func (c *console) loadSessions(ctx context.Context, u *unitRow, limit int) (err error) {
	u.Recent, err = c.recentSessions(ctx, u.ID, limit)
	u.Last = u.Recent.Last()
	if err != nil || len(u.Recent) > 0 {
		return err
	}
	expired, err := c.o.Services.Jobs.LastExpired(ctx, u.ID)
	if expired.ID != "" {
		u.Last = rowOfSession(expired)
	}
	return err
}
