package queries

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/gap"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/replica/record"
)

// Waits has the waits of each alerting rule, by [Monitor.ID].
const Waits record.Class[promalert.Waits] = "monitor waits"

// ruleState is the pending and firing series of an alerting rule. It continues from the open
// alerts and the stored waits, so neither an edit nor a failover restarts the rule's for.
type ruleState struct {
	*query
	active promalert.Active
	stored promalert.Waits
	// carried are the waits from before the leader resumed, and resumed is when it did.
	carried promalert.Waits
	resumed time.Time
}

// update takes the series of an evaluation, and returns an item for each active one.
func (s *ruleState) update(ctx context.Context, found []promalert.Firing, now time.Time) monitoring.Result {
	replica, err := s.o.Env.Replica()
	if err == nil && s.active == nil {
		s.stored, _, err = Waits.Get(ctx, replica.Records(), s.ID)
	}
	if err != nil {
		return monitoring.Unknown(err.Error())
	}
	open := slices.DeleteFunc(s.Open(), func(v monitoring.Verdict) bool { return v.Priority == alert.Unknown })
	if s.active == nil {
		s.active = promalert.Resume(open, now.Add(-s.Policy.Interval()))
	}
	for _, f := range found {
		f.Labels[alert.LabelName] = cmp.Or(f.Labels[alert.LabelName], s.Policy.Name)
	}
	// The waits are dates, which the next leader reads by its own clock.
	offset := time.Until(s.o.Env.Now()).Round(time.Second)
	s.active.Continue(found, open, s.stored, offset)
	r := s.active.Update(s.Query, found, now, s.Policy.Interval())
	waits := s.active.Waits(offset)
	s.carry(waits)
	if !maps.Equal(waits, s.stored) {
		s.store(waits)
	}
	return r
}

// carry adds the waits from before an outage. Their series may be missing only because of it, and must not start again.
func (s *ruleState) carry(waits promalert.Waits) {
	resumed := s.o.Outages.Resumed()
	if !resumed.Equal(s.resumed) {
		s.carried, s.resumed = s.stored, resumed
	}
	if time.Since(resumed) < gap.Wait {
		maps.Copy(waits, s.carried)
	}
}

func (s *ruleState) store(waits promalert.Waits) {
	var b record.Batch
	if len(waits) == 0 {
		Waits.Delete(&b, s.ID)
	} else {
		_ = Waits.Put(&b, s.ID, waits) // numbers always encode
	}
	s.stored = waits
	s.Store(b.Writes)
}
