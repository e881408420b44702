package eventrule

import (
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

const (
	trapsRefused = "traps-refused"
	// refusalLife is how long that alert stays open after the last refused trap.
	refusalLife = 7 * wholeDay
	// refusalAge is the age from which a refused trap is history.
	refusalAge = time.Hour
	// refusalQuiet is how far an accepted trap must be from any refused one to show a repair.
	// A device may send each trap twice, with different credentials.
	refusalQuiet = 5 * time.Second
)

// refusal has the arrivals of the last traps of a node whose alert is open.
type refusal struct{ refused, accepted time.Time }

func refusalOf(node futago.FacilityID) alert.Signal {
	return alert.Signal{Source: alert.FromSystem, Name: trapsRefused, Node: string(node)}
}

// WatchRefusals raises the alert of a registered device whose traps are refused. It needs no rule.
func (s *State) WatchRefusals(set *Set, o Occurrence, now func() time.Time) {
	t := o.Trap
	if t.Kind != futago.KindSNMPTrap {
		return
	}
	isRefused := trapview.Refused(t)
	if !isRefused && (len(s.refusals) == 0 || !t.Parsed) || isRefused && now().Sub(o.At) > refusalAge {
		return
	}
	for _, node := range set.config.Nodes.Trap(t) {
		switch r := s.refusals[node]; {
		case node == futago.ScopeUnregistered:
		case isRefused:
			s.refusals[node] = &refusal{refused: o.At}
			sig := refusalOf(node).Saying(alertfact.TrapsRefused.New(t.Source.Addr().Unmap().String()))
			sig.Priority, sig.Event, sig.Expire = alert.Warning, o.Event, refusalLife
			s.emit(sig)
		case r != nil && r.accepted.IsZero() && o.At.Sub(r.refused) > refusalQuiet:
			r.accepted = o.At
		}
	}
}

// sweepRefusals ends the alerts of the devices whose traps are accepted again.
func (s *State) sweepRefusals(now time.Time) {
	for node, r := range s.refusals {
		if r.accepted.IsZero() || now.Sub(r.accepted).Abs() < refusalQuiet || s.Full() {
			continue
		}
		delete(s.refusals, node)
		sig := refusalOf(node).Saying(alertfact.TrapsAccepted.New())
		sig.Priority = alert.OK
		s.emit(sig)
	}
}
