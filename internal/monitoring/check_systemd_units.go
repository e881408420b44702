package monitoring

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/text/compiled"
)

var _ = declare(Type{
	Name:       "systemd_units",
	OnAgent:    true,
	PartOfHost: true,
	Stateful:   true,
	Metrics:    []string{"failed"},
	failure:    alert.Warning,
	optional:   everyMetric,
	missing:    recovered(endRepaired),
	summaryKey: AlreadyFailedKey,
	rewrite:    func(s *State, p *Policy, r Result) Result { return s.withCleared(p, s.withBaseline(p, r)) },
	remembers:  true,
	chooseAdvice: func(_ *Monitor, p Problem) string {
		if p.Key == AlreadyFailedKey {
			return "already-failed"
		}
		return ""
	},
})

// AlreadyFailedKey is the item that stands for the units which had failed at a host's first check.
const AlreadyFailedKey = "already-failed"

// Baseline has the units that had failed at a host's first check, and have not been repaired since.
// Many healthy hosts boot with such a unit, so these share one alert.
type Baseline struct {
	Taken bool     `json:"taken,omitempty"`
	Units []string `json:"units,omitempty"`
	// Accepted says that an operator has resolved that alert.
	Accepted bool `json:"accepted,omitempty"`
}

func (b Baseline) equal(other Baseline) bool {
	return b.Taken == other.Taken && b.Accepted == other.Accepted && slices.Equal(b.Units, other.Units)
}

// withBaseline replaces the items of those units with the one that they share.
func (s *State) withBaseline(p *Policy, r Result) Result {
	listsUnits := len(r) > 0 && r[0].Outcome == "" && !r[0].Inapplicable
	if !listsUnits {
		return r
	}
	var failed []string
	for _, item := range r {
		if item.Outcome == Failed {
			failed = append(failed, item.Key)
		}
	}
	b := &s.baseline
	switch {
	case !b.Taken:
		*b = Baseline{Taken: true, Units: failed}
	case r.complete():
		b.Units = slices.DeleteFunc(slices.Clone(b.Units), func(unit string) bool { return !slices.Contains(failed, unit) })
	}
	if len(b.Units) == 0 {
		return r
	}
	r = slices.DeleteFunc(slices.Clone(r), func(item Item) bool { return slices.Contains(b.Units, item.Key) })
	if !p.selects(compiled.Brief(), AlreadyFailedKey, "") {
		return r
	}
	b.Accepted = b.Accepted || s.item(AlreadyFailedKey).lossAccepted()
	shared, names := Item{Key: AlreadyFailedKey}, strings.Join(b.Units, ", ")
	if b.Accepted {
		shared.Inapplicable = true
		return append(r, shared.Saying(alertfact.AcceptedUnits.New(names)))
	}
	return append(r, shared.lostSaying(alertfact.AlreadyFailed.New(names)))
}

// UnitEvidence is what tells a repaired unit from one that was only reset, stopped or deleted.
type UnitEvidence struct {
	// Working has the units that the agent has lately seen start, or finish a run successfully.
	Working []string `json:"working,omitempty"`
}

func (e *UnitEvidence) bound() {
	if e == nil {
		return
	}
	e.Working = e.Working[:min(len(e.Working), MaxItems)]
	for n, name := range e.Working {
		e.Working[n] = Clip(name, maxLongName)
	}
}

// withCleared adds an item for each alerting unit that no longer fails, but is not known to work. Its alert ends without a recovery.
func (s *State) withCleared(p *Policy, r Result) Result {
	if len(r) == 0 || r[0].Units == nil || !r.complete() {
		return r
	}
	working, listed, brief := r[0].Units.Working, positions(r), compiled.Brief()
	for n := range s.items {
		i := &s.items[n]
		key := i.last.Key
		unit := cmp.Or(i.longName, key)
		_, isListed := listed[key]
		hasEnded := key != AlreadyFailedKey && i.alerts() && !isListed && p.keeps(brief, i)
		if hasEnded && !slices.Contains(working, unit) {
			r = append(slices.Clip(r), Item{Key: key, Inapplicable: true, Absent: true}.Saying(alertfact.UnitCleared.New(unit)))
		}
	}
	return r
}

// endRepaired ends the alert of a unit that is no longer listed, because the check lists a unit only while it fails.
func endRepaired(_ *Policy, end *Verdict) bool {
	if end.Key == AlreadyFailedKey {
		end.say(alertfact.NoneAlreadyFailed.New())
	} else {
		end.say(alertfact.UnitRecovered.New(end.Key))
	}
	return true
}
