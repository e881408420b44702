package monitoring

import (
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
)

const (
	usageMetric = "used_percent"
	// sustainedUsage is how long a port must be beyond its threshold of usage. A backup fills it for less.
	sustainedUsage = 15 * time.Minute
)

// portThresholds returns those that apply to a port now. One that does not matter has only the thresholds that name it.
func (p *Policy) portThresholds(item *Item, all Thresholds) Thresholds {
	namesPort := func(o Override) bool { return o.Key == item.Key && len(o.Thresholds) > 0 }
	switch {
	case item.Port.link == LinkQuiet && p.SNMP.ChoosesLinks() && !slices.ContainsFunc(p.overrides, namesPort):
		return nil
	case item.Port.brieflyBusy:
		all = maps.Clone(all)
		delete(all, usageMetric)
	}
	return all
}

// judgeUsage notes whether a port's usage is beyond its threshold, but not yet for long enough.
func (s *State) judgeUsage(p *Policy, item *Item, i *itemState) {
	priority, _ := p.ThresholdsOf(item.Key)[usageMetric].judgeAll(item.Values, usageMetric, false)
	switch {
	case !p.SNMP.ChoosesLinks() || s.At.IsZero() || item.Outcome == Pending:
	case priority == alert.OK:
		i.busySince = 0
	case !slices.Contains(i.thresholdProblem().exceeded, usageMetric):
		if i.busySince == 0 {
			i.busySince = s.At.Unix()
		}
		item.Port.brieflyBusy = s.At.Sub(time.Unix(i.busySince, 0)) < sustainedUsage
	}
}

// judgeSpeed warns of a port that has become slower toward a known node or a network device. Resolving the alert accepts the speed.
func judgeSpeed(item *Item, port *Port, i *itemState) {
	speed := item.Port.Speed
	if item.Outcome == Down || speed == 0 || !item.Port.Physical {
		return
	}
	failure := i.problem(alert.Failure)
	isAccepted := failure.resend && (failure.degraded || failure.noData)
	leadsToKnown := port.Node != "" || port.Uplink
	if speed >= port.Speed || isAccepted || !leadsToKnown || port.Quiet {
		port.Speed = speed
		if isAccepted {
			i.problems = slices.DeleteFunc(i.problems, i.reportsLoss)
		}
		return
	}
	*item = item.Saying(alertfact.SpeedFell.New(WithUnit("speed_bps", speed), WithUnit("speed_bps", port.Speed)))
	item.Outcome, item.lost = Degraded, true
	item.spread = failure.priority != alert.OK && !failure.degraded // its alert has said that the link is down
}
