package command

import (
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// DropFacts removes from a proposal what a cluster below version 4 cannot store: its facts, and the
// fields that take the place of a phrase. The sentences remain, and their readers convert them.
func DropFacts(p Proposal) {
	switch p := p.(type) {
	case *StepGroup:
		p.Reports = asReleased(p.Reports, p.Facts)
		p.State.Why = fact.AsReleased(p.State.Why, p.State.WhyFact)
		p.Facts, p.State.WhyFact = nil, nil
		p.State.Failed = slices.Clone(p.State.Failed)
		for i, failure := range p.State.Failed {
			p.State.Failed[i].Why = fact.AsReleased(failure.Why, failure.WhyFact)
			p.State.Failed[i].WhyFact = nil
		}
	case *StepGroupHost:
		p.Reports = asReleased(p.Reports, p.Facts)
		p.State.Why = fact.AsReleased(p.State.Why, p.State.WhyFact)
		p.Facts, p.State.WhyFact = nil, nil
	case *StepTrigger:
		p.Facts = nil
	case *Report:
		p.Fact = nil
	case *RecordSwitch:
		p.Switch.Drill, p.Switch.Fenced = false, ""
	case *EndRun:
		p.Result.OutputIncomplete, p.Result.Forbidden = false, false
	}
}

func asReleased(reports []string, facts []*futago.Fact) []string {
	reports = slices.Clone(reports)
	for i := range min(len(reports), len(facts)) {
		reports[i] = fact.AsReleased(reports[i], facts[i])
	}
	return reports
}
