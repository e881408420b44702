package notify

import (
	"context"
	"errors"
	"fmt"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// Job starts one job session for each alert. Its jobs see the alert as {{trigger.NAME}}.
type Job struct {
	Unit       futago.JobID `json:"unit"`
	Job        futago.JobID `json:"job,omitempty" doc:"Start only this part of the unit."`
	OnRecovery bool         `json:"on_recovery,omitempty" doc:"Also start it when an alert resolves."`
}

func (j *Job) validate() error {
	if j.Unit == "" {
		return errors.New("unit: is empty")
	}
	return nil
}

// Repairs reports whether a notice that is not an alert's end starts a job: the problem
// persists, and is new, worse or has occurred again.
func Repairs(n alert.Notice) bool {
	return n.EndedAt.IsZero() && (n.Previous == "" || n.Reason == "again" || n.Priority.Rank() > n.Previous.Rank())
}

// Starts reports whether a notice starts a job.
func (j *Job) Starts(n alert.Notice) bool {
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
		err := s.StartJob(ctx, fmt.Sprint(l.ID, "/", n.ID), futago.JobStart{Unit: j.Unit, Job: j.Job},
			futago.JobTrigger{Kind: "event", By: "channel " + l.Channel, Values: l.values(n)})
		if code := futago.CodeOf(err); err != nil {
			return &Failure{Err: err, Permanent: code == futago.CodeInvalid || code == futago.CodeNotFound} // a unit that runs alone is free later
		}
		return nil
	})
}
