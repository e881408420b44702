package monitoring

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
)

// JudgeAfterLoss is [Expectation.Judge] for a history that lacks some periods. An overdue call that
// may have arrived in one of them is unknown, until the next one is overdue too.
func (x Expectation) JudgeAfterLoss(l *CallLog, outages, lost []futago.Period, now time.Time) Item {
	item := x.Judge(l, outages, now)
	lastKnown := cmp.Or(l.Started, l.Ended, l.Since)
	if l.Failed || item.Outcome != Failed {
		return withLostCalls(item, lastKnown, lost)
	}
	due := cmp.Or(l.Started, x.next(cmp.Or(l.Ended, l.Since)))
	var gap futago.Period
	for _, p := range lost {
		until := cmp.Or(p.Until, now)
		mayHaveCalled := !due.After(until) && !due.Add(x.grace).Before(p.From) && lastKnown.Before(until)
		if mayHaveCalled && until.After(gap.Until) {
			gap = futago.Period{From: p.From, Until: until}
		}
	}
	if gap.Until.IsZero() {
		return x.withEarlyCall(item, futago.Period{From: lastKnown, Until: due}, outages, lost, now)
	}
	later := x.Judge(&CallLog{Since: gap.Until}, outages, now)
	if later.Outcome == Failed {
		return later
	}
	zone := due.Location()
	return CallItem(NoData, jobfact.CallInLostTime.New(due, gap.From.In(zone), gap.Until.In(zone), x.next(gap.Until)))
}

// withLostCalls adds to a result that the last known call may not be the latest. The outcome stays.
func withLostCalls(item Item, lastKnown time.Time, lost []futago.Period) Item {
	for _, p := range lost {
		if lastKnown.Before(p.Until) {
			item.Fact = fact.All(item.Fact, jobfact.CallsNotKnown.New(p.From.UTC(), p.Until.UTC()))
			item.Message = fact.Text(item.Fact)
			break
		}
	}
	return item
}

// withEarlyCall makes a missed call unknown if the job may have called early, in a lost period. awaited lasts
// from the last known call until the missed one was due. The loss stops explaining it once a call
// at its very end would be overdue too, which is at most one period later.
func (x Expectation) withEarlyCall(missed Item, awaited futago.Period, outages, lost []futago.Period, now time.Time) Item {
	for _, p := range lost {
		endedEarly := awaited.From.Before(p.Until) && p.Until.Before(awaited.Until)
		if endedEarly && x.Judge(&CallLog{Since: p.Until}, outages, now).Outcome != Failed {
			return CallItem(NoData, fact.All(missed.Fact, jobfact.CallMayBeEarly.New(p.From.UTC(), p.Until.UTC(), x.next(p.Until).UTC())))
		}
	}
	return missed
}
