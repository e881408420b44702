package coordinator

import (
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// leaseNews is how long after an outage of the managers a host may take to report the restart that it caused.
const leaseNews = 30 * time.Second

// explainLease returns a report in which an expired lease has its cause. Only the leader knows
// whether there was a leader then.
func (w *watch) explainLease(report *futago.Fact, at time.Time) (*futago.Fact, error) {
	if report == nil || !fact.Is(report.Cause, groupfact.Restarts) || !fact.Is(report.Cause.Cause, groupfact.LeaseExpired) {
		return report, nil
	}
	outages, err := w.outages()
	cause := groupfact.LeaseUnrenewed.New()
	for _, o := range outages {
		if at.After(o.From) && at.Before(o.Until.Add(leaseNews)) {
			cause = groupfact.LeaseWithoutLeader.New(o.Until.UTC())
		}
	}
	restart := groupfact.Restarts.New(fact.Arg(report.Cause, "host"), nil, cause)
	return groupfact.Report.New(fact.Arg(report, "group"), restart), err
}
