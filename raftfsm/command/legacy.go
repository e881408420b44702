package command

import (
	"slices"

	"github.com/futago/futago/internal/private"
)

// DropFacts removes from a proposal what a cluster below version 4 cannot store: its facts, and the
// fields that take the place of a phrase. The sentences remain, and their readers convert them.
func DropFacts(_ private.Key, p Proposal) {
	switch p := p.(type) {
	case *StepGroup:
		p.Facts, p.State.WhyFact = nil, nil
		p.State.Failed = slices.Clone(p.State.Failed)
		for i := range p.State.Failed {
			p.State.Failed[i].WhyFact = nil
		}
	case *StepGroupHost:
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
