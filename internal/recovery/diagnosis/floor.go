package diagnosis

import (
	"fmt"
	"strings"

	"github.com/futago/futago/internal/fact/clusterfact"
)

// belowFloor is a manager with the data of an old release, which waits for the other members' releases.
func (f *Facts) belowFloor() Plan {
	p := Plan{Pattern: Older, Found: sentence(clusterfact.WithoutAdvice(f.Detail, f.DetailFact))}
	canContinueAlone := f.Vote.Register && !f.Other.Answers && f.Status != nil
	if !f.Lost || !canContinueAlone {
		p.Person = "Stop every member, install this release on each, and start them. Or install the earlier release here again."
		return p
	}
	if isHolder := f.Vote.State == VoteFine && strings.Contains(f.Vote.Holders, string(f.Member)); isHolder {
		step := Step{GiveUpPeer, fmt.Sprintf("upgrade the data without manager %s", f.Member.Peer())}
		p.Steps, p.Vouch, p.Loss = []Step{{Rest, "stop the manager process"}, step, f.starts()[0]}, true, nothing
		return p
	}
	p = f.seize(p)
	if p.Steps != nil {
		p.Loss = fmt.Sprintf("all that manager %s has acknowledged alone; if its disk is recovered, futago replay imports that", f.Member.Peer())
	}
	return p
}
