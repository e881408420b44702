package console

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// silenceReasons returns the comments of the silences that the role sees, by name.
func (c *console) silenceReasons(ctx context.Context) map[string]alert.Note {
	reasons := map[string]alert.Note{}
	if !c.reads("silences") {
		return reasons
	}
	silences, _ := service.All(ctx, c.o.Services.Objects, alert.Silences) // their own page reports the error
	for i := range silences {
		reasons[silences[i].Name] = alert.Note{By: silences[i].Author, Text: silences[i].Comment}
	}
	return reasons
}

type silenceRow struct {
	alert.Silence
	Is State
}

func silenceRowOf(s *alert.Silence, now time.Time) *silenceRow {
	row := &silenceRow{*s, State{Word: "in effect", Look: "busy"}}
	switch {
	case alert.Silences.Ended(s, now):
		row.Is = State{Word: "expired", Look: "dim"}
	case now.Before(s.From):
		row.Is = State{Word: "planned", Look: "dim"}
	case s.Calendar != "":
		row.Is = State{Word: "recurring", Look: "dim"}
	}
	if s.Subject != nil {
		row.Alerts = []string{strings.TrimSpace(s.Subject.Name + " " + s.Subject.Key)}
	}
	return row
}

// Narrowed reports whether it has conditions that the list has no column for.
func (s *silenceRow) Narrowed() bool {
	return len(s.Priorities)+len(s.Keys)+len(s.Units)+len(s.Variables)+len(s.Except) > 0
}

// SparesCritical reports whether it covers an item's problem only below critical, as one made from a check's own warning does.
func (s *silenceRow) SparesCritical() bool {
	return s.Problems() != "" && slices.Equal(s.Priorities, []alert.Priority{alert.Warning, alert.Unknown})
}

// HasOwnCalendar reports whether the silence recurs by a calendar of its own name, as the weekly form stores it.
func (s *silenceRow) HasOwnCalendar() bool { return s.Calendar == s.Name }

// silenceForm is the page on which a silence is changed. One that recurs needs the form with all fields.
func silenceForm(name, calendar string) string {
	if calendar == "" {
		return link("/silences", url.Values{"edit": {name}})
	}
	return link("/config", url.Values{"kind": {"silences"}, "name": {name}, "next": {"/silences"}})
}

// Form is the page on which the silence is changed.
func (s *silenceRow) Form() string { return silenceForm(s.Name, s.Calendar) }

func silenceTime(key, title string, zone *time.Location, of func(*silenceRow) time.Time) column[*silenceRow] {
	return column[*silenceRow]{Key: key, Title: title, NotSearched: true, Text: func(s *silenceRow) string {
		if of(s).IsZero() {
			return ""
		}
		return of(s).In(zone).Format(time.RFC3339)
	}, Number: func(s *silenceRow) float64 {
		if of(s).IsZero() {
			return math.NaN()
		}
		return float64(of(s).Unix())
	}}
}

type silencesBody struct {
	Table *table[*silenceRow]
	// Adding shows the form, whose fields are On, Name and Priority.
	Adding             bool
	On, Name, Priority string
	// Edit names the stored silence that the form changes, if any.
	Edit    string
	Preview *silencePreview
}

// weekdayChoice is a day of the week in a calendar's rule, and in a form.
type weekdayChoice struct{ Code, Label string }

// Weekdays begin with Monday.
func (*silencesBody) Weekdays() (days []weekdayChoice) {
	for label := range strings.FieldsSeq("Mon Tue Wed Thu Fri Sat Sun") {
		days = append(days, weekdayChoice{strings.ToLower(label), label})
	}
	return days
}

// silencePreview has the open alerts that the form would silence.
type silencePreview struct {
	Nodes   int
	Alerts  []*alertRow
	Problem *futago.Error
}

func (c *console) silencesPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	stored, err := service.All(r.Context(), c.o.Services.Objects, alert.Silences)
	if err != nil {
		return err
	}
	v, now, rows := r.URL.Query(), c.localNow(r), make([]*silenceRow, len(stored))
	for i := range stored {
		rows[i] = silenceRowOf(&stored[i], now)
	}
	b := &silencesBody{Adding: v.Has("on") || v.Has("name") || v.Has("edit"), Edit: typed(v.Get("edit")), On: typed(v.Get("on")), Name: typed(v.Get("name")), Priority: typed(v.Get("priority"))}
	b.Table = newTable(r, rows, "-until", []column[*silenceRow]{
		{Key: "name", Title: "Name", Text: func(s *silenceRow) string { return s.Name }},
		{Key: "state", Title: "State", Translated: true, Text: func(s *silenceRow) string { return s.Is.Word }},
		{Key: "on", Title: "Node or scope", Text: func(s *silenceRow) string { return strings.Trim(fmt.Sprint(s.On), "[]") }},
		{Key: "alerts", Title: "Alerts", Text: func(s *silenceRow) string { return strings.Join(s.Alerts, " ") }},
		silenceTime("from", "Begins", now.Location(), func(s *silenceRow) time.Time { return s.From }),
		silenceTime("until", "Ends", now.Location(), func(s *silenceRow) time.Time { return s.Until }),
		{Key: "calendar", Text: func(s *silenceRow) string { return s.Calendar }},
		{Key: "author", Title: "Author", Text: func(s *silenceRow) string { return s.Author }},
		{Key: "comment", Title: "Comment", Text: func(s *silenceRow) string { return s.Comment }},
		{Title: "Actions", Class: "n"},
	}...)
	if wantsExport(r) {
		return b.Table.export(w, r, "silences")
	}
	if v.Has("draft") && c.reads("alerts") && c.reads("nodes") {
		preview, err := c.coveredBy(r.Context(), v.Get("draft"))
		b.Preview, preview.Problem = &preview, shownError(err)
	}
	p := page{Title: "Silences", Nav: "/silences", Caller: who, Body: b, console: c}
	if p.Writes("silences") {
		b.Table.Form = "end-form"
	}
	return c.show(w, r, "silences", p)
}

// coveredBy returns what a silence would withhold, as the alert engine decides it. draft is the reply to its dry run.
func (c *console) coveredBy(ctx context.Context, draft string) (p silencePreview, _ error) {
	var s alert.Silence
	if json.Unmarshal([]byte(draft), &s) != nil {
		return p, errNoAction()
	}
	x, errNodes := c.o.Services.Nodes.Repository(ctx)
	if err := cmp.Or(errNodes, alert.Silences.Validate(&s)); err != nil {
		return p, err
	}
	nodes := map[futago.FacilityID]bool{}
	for _, place := range s.On {
		for _, id := range x.Nodes(place) {
			nodes[id] = true
		}
	}
	p.Nodes = len(nodes)
	withholds := alert.Withholding([]alert.Silence{s}, x)
	for page, err := range alert.Lister(c.o.Services.Alerts.Alerts).Pages(ctx, alert.Query{Cursor: beforeFirstAlert, Joined: true}) {
		if err != nil {
			return p, err
		}
		for i := range page.Alerts {
			if a := &page.Alerts[i]; withholds(a) {
				p.Alerts = append(p.Alerts, namedAlertRow(a, x))
			}
		}
	}
	return p, nil
}
