package task

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
)

// Reconcile makes problems the only open built-in alerts of a name. end says how the alert with
// another key closes. It reads all open alerts, so call it only when something may have changed.
func (r *Replica) Reconcile(ctx context.Context, sink alert.Sink, name string, problems []alert.Signal, end func(key string) (alert.Priority, string)) error {
	live, err := alert.Live.Scan(ctx, r.Records(), record.Range{})
	if err != nil {
		return err
	}
	signals := slices.Clone(problems)
	for i := range live {
		a := &live[i]
		if a.Source != alert.FromSystem || a.Name != name || !a.Open() {
			continue
		}
		switch j := slices.IndexFunc(signals, func(s alert.Signal) bool { return s.Subject == a.Subject }); {
		case j < 0:
			s := alert.Signal{Subject: a.Subject}
			s.Priority, s.Message = end(a.Key)
			signals = append(signals, s)
		case signals[j].Priority == a.Priority && signals[j].Message == a.Message:
			signals = slices.Delete(signals, j, j+1)
		}
	}
	if len(signals) == 0 {
		return nil
	}
	return sink.Submit(ctx, alert.Input{Signals: signals})
}
