package runsecrets

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/lazy"
)

// Stored events cannot be changed, and these have their session, unit and inputs in no field. The wording is that of 0.8.0.
var (
	sessionEvent = lazy.MustCompile(`^(?:round \d+ of \d+ of )?(?:job \S+ of )?session ([\w.-]+)`)
	waiverEvent  = lazy.MustCompile(`(?s)^the work of (\S+) is unfinished; business day [\d-]+, (.*?)(?:; [a-z]+ [a-z]|$)`)
)

// MaskEvents hides the unsealed secrets that Futago's own events quote: in a job's last lines, and in the inputs of waived work.
func (f Finder) MaskEvents(ctx context.Context, events []futago.Event) (failed error) {
	var ofSessions []*futago.Trap
	var sessions []string
	for i := range events {
		switch t := &events[i].Trap; {
		case t.Own == nil:
		case t.Own.Topic == "work":
			failed = errors.Join(failed, f.maskWaiver(ctx, t))
		case t.Own.Topic == "jobs":
			if m := sessionEvent().FindStringSubmatch(t.Message); m != nil {
				ofSessions = append(ofSessions, t)
				sessions = append(sessions, m[1])
			}
		}
	}
	unsealed, err := f.Unsealed(ctx, sessions...)
	for i, t := range ofSessions {
		t.Message = unsealed.Text(sessions[i], t.Message)
	}
	return errors.Join(failed, err)
}

func (f Finder) maskWaiver(ctx context.Context, t *futago.Trap) error {
	m := waiverEvent().FindStringSubmatch(t.Message)
	if m == nil {
		return nil
	}
	u, err := f.Store.JobUnit(ctx, futago.JobID(m[1]))
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	t.Message = runoutput.NewMasker(work.SecretsInInputText(&u, m[2])).Text(t.Message)
	return nil
}
