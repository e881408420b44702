package console

import (
	"net/http"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

const previewedStarts = 5

func (c *console) triggerPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	if err := requireOperator(who); err != nil {
		return err
	}
	name := typed(r.URL.Query().Get("name"))
	c.render(w, http.StatusOK, "trigger", page{Title: "Schedule", Name: name, Nav: "/schedule", Caller: who, Body: name, situations: c.situationsFor(r)})
	return nil
}

type schedulePreview struct {
	Starts  []time.Time   `json:"starts,omitempty"`
	Problem *draftProblem `json:"problem,omitempty"`
}

// previewSchedule lists the next starts of a schedule that is not stored.
func (c *console) previewSchedule(w http.ResponseWriter, r *http.Request, _ Caller) error {
	states, err := c.o.Services.Calendars.Calendars(r.Context())
	if err != nil {
		return err
	}
	stored := make([]futago.Calendar, len(states))
	for i := range states {
		stored[i] = states[i].Calendar
	}
	calendars, err := calendar.Compile(stored)
	if err != nil {
		return err
	}
	var s *calendar.Schedule
	given, err := yamljson.ReadOne[futago.Schedule]([]byte(r.URL.Query().Get("schedule")))
	if err == nil {
		site, _ := c.o.Services.Calendars.TimeZone(r.Context()) // the calendars were just read from the same replica
		s, err = calendar.NewSchedule(*site.Trigger(futago.Trigger{Schedule: &given}).Schedule, calendars)
	}
	if err != nil {
		return writeJSON(w, schedulePreview{Problem: problemOf(err)})
	}
	var p schedulePreview
	for at := s.Next(c.o.Now()); !at.IsZero() && len(p.Starts) < previewedStarts; at = s.Next(at) {
		p.Starts = append(p.Starts, at)
	}
	return writeJSON(w, p)
}
