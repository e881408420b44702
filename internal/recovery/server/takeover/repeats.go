package takeover

import (
	"context"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/task"
)

// rediscovery is how long agents and other senders get to report the problems of a lost history again.
const rediscovery = 15 * time.Minute

// MarkRepeats sets MayRepeat in the notices for which a lost part of the history may have started a job.
func MarkRepeats(ctx context.Context, r *task.Replica, notices []alert.Notice, now time.Time) error {
	gap, found, err := lost.Gaps.Get(ctx, r.Records(), lost.Latest)
	if err != nil || !found {
		return err
	}
	period, found, err := work.Restores.Get(ctx, r.Records(), work.RestoreName(gap.From))
	if err != nil || !found { // it has expired
		return err
	}
	resumed := period.Until
	if resumed.IsZero() { // the first leader is about to record it
		resumed = now
	}
	for i := 0; err == nil && i < len(notices); i++ {
		notices[i].MayRepeat, err = mayRepeat(ctx, r, &notices[i], gap, resumed)
	}
	return err
}

// mayRepeat reports whether a notice may be of a change from before the managers resumed.
func mayRepeat(ctx context.Context, r *task.Replica, n *alert.Notice, gap lost.Gap, resumed time.Time) (bool, error) {
	endsLaterAlert := n.Priority.Closes() && n.Since.After(resumed)
	switch {
	case gap.Abandoned: // this history has continued meanwhile, so it has nothing to find again
		return gap.Knows(n.At()), nil
	case n.Onset.After(resumed), endsLaterAlert:
		return false, nil
	case n.Session != "":
		s, err := r.Store.Session(ctx, n.Session)
		failed := err != nil && futago.CodeOf(err) != futago.CodeNotFound
		if failed || s.Start.StartedAt.After(resumed) {
			return false, err
		}
	}
	detection, err := detectionTime(ctx, r, n)
	return n.At().Before(resumed.Add(rediscovery + detection)), err
}

// detectionTime returns how long a notice's monitor takes to confirm a problem, or 0 if it has none.
func detectionTime(ctx context.Context, r *task.Replica, n *alert.Notice) (time.Duration, error) {
	if n.Source != alert.FromMonitor {
		return 0, nil
	}
	m, found, err := monitoring.Monitors.Records().Get(ctx, r.Records(), n.Name)
	if err != nil || !found {
		return 0, err
	}
	d := time.Duration(max(m.Confirm, 1)) * m.Interval()
	if m.PromQL != nil {
		d += m.PromQL.For.D()
	}
	return d, nil
}
