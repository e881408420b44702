package trigger

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
)

// Fits checks that sessions of a unit, which is that of Start, can begin with what the
// trigger gives them: every question has an answer, and what jobs take from the trigger is
// there. It fails with CodeInvalid or, where the unit has no such job, CodeNotFound.
func (x *Trigger) Fits(u futago.JobUnit) error {
	// What a text with variables will be is not known yet, so that it is of the right type.
	u.Variables = slices.Clone(u.Variables)
	for i := range u.Variables {
		if v := &u.Variables[i]; strings.Contains(x.Start.Variables[v.Name], "{{") {
			v.Type, v.Choices = futago.JobTypeText, nil
		}
	}
	s, err := engine.Prepare(futago.JobSession{ID: "trigger", Unit: u, Job: x.Start.Job, Given: x.Start.Variables, StartedAt: time.Unix(0, 0)}, nil)
	if err != nil {
		return fmt.Errorf("start: %w", err)
	}
	return x.answers(&s.Unit.Job, x.Start.Job == "" || x.Start.Job == u.ID)
}

// answers looks for what a job, if it is started, and those in it take from the trigger.
func (x *Trigger) answers(j *futago.Job, started bool) (err error) {
	started = started || j.ID == x.Start.Job
	if started {
		j.MapTexts(func(text string, _ bool) string {
			for _, p := range futago.ParseJobText(text) {
				if name, ok := strings.CutPrefix(p.Variable, "trigger."); ok && !slices.Contains(x.Knows(), name) && err == nil {
					err = invalid("start: job %q contains {{%s}}, which this trigger does not know", j.ID, p.Variable).
						WithAction("change the unit, or start it by another kind of trigger; this one has trigger.%s", strings.Join(x.Knows(), ", trigger."))
				}
			}
			return text
		})
	}
	for i := range j.Jobs {
		if err == nil {
			err = x.answers(&j.Jobs[i], started)
		}
	}
	return err
}
