package notify

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/lost"
)

// Job starts one job session for each alert. Its jobs see the alert as {{trigger.NAME}}.
type Job struct {
	Unit          futago.JobID      `json:"unit"`
	Job           futago.JobID      `json:"job,omitempty" doc:"Start only this part of the unit."`
	OnRecovery    bool              `json:"on_recovery,omitempty" doc:"Also start it when an alert resolves."`
	TriggerValues map[string]string `json:"trigger_values,omitzero" doc:"Go templates that add or replace trigger variables, by name."`
}

const (
	maxTriggerValues = 16
	maxValueName     = 64
)

func (j *Job) validate() error {
	if j.Unit == "" {
		return errors.New("unit: is empty")
	}
	size := 0
	for name, text := range j.TriggerValues {
		size += len(text)
		if name == "" || len(name) > maxValueName || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz_") != "" {
			return fmt.Errorf("trigger_values: %q is not a valid variable name", name)
		}
		if name == "alert" || name == "priority" { // they tie a repair to its problem
			return fmt.Errorf("trigger_values: %q is a reserved variable", name)
		}
	}
	if len(j.TriggerValues) > maxTriggerValues || size > maxTemplate {
		return fmt.Errorf("trigger_values: are limited to %d templates and %d bytes", maxTriggerValues, maxTemplate)
	}
	m := sample("")
	_, err := j.values(letter{Message: m}, m.Alerts[0])
	return err
}

// values returns the trigger variables of the session for one alert of a message.
func (j *Job) values(l letter, n alert.Notice) (map[string]string, error) {
	l.Alert = n
	values := l.values(n)
	for _, name := range slices.Sorted(maps.Keys(j.TriggerValues)) {
		text, err := l.render("trigger_values."+name, j.TriggerValues[name])
		if err != nil {
			return nil, err
		}
		values[name] = cut(oneLine(text), alert.MaxText)
	}
	return values, nil
}

// Repairs reports whether a notice that is not an alert's end starts a job: the problem
// persists, and is new, worse or has occurred again.
func Repairs(n alert.Notice) bool {
	return n.EndedAt.IsZero() && (n.Previous == "" || n.Reason == "again" || n.Priority.Rank() > n.Previous.Rank())
}

// Starts reports whether a notice starts a job.
func (j *Job) Starts(n alert.Notice) bool {
	if n.Origin.IsUnaccepted() {
		return false
	}
	if n.Priority.Closes() {
		return n.Priority == alert.OK && j.OnRecovery
	}
	return Repairs(n)
}

func (j *Job) send(ctx context.Context, s *Sender, l *letter) error {
	return l.eachAlert(func(n alert.Notice) error {
		if !j.Starts(n) {
			return nil
		}
		values, err := j.values(*l, n)
		if err != nil {
			return refusedContent(err)
		}
		if n.MayRepeat {
			values[lost.MayRepeat] = "true"
		}
		err = s.StartJob(ctx, fmt.Sprint(l.ID, "/", n.ID), futago.JobStart{Unit: j.Unit, Job: j.Job},
			futago.JobTrigger{Kind: "event", By: "channel " + l.Channel, Values: values})
		if code := futago.CodeOf(err); code == futago.CodeInvalid || code == futago.CodeNotFound {
			return refusedContent(err)
		}
		return err // a unit that runs alone is free later
	})
}
