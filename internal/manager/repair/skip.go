package repair

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/recovery/diagnosis"
	"github.com/futago/futago/internal/replica/applyfault"
)

const (
	haltedPattern diagnosis.Pattern = "entry-panics"
	skipEntry     diagnosis.Action  = "skip-entry"
)

// memberFault is how far a member has applied the log. It is zero if the member does not answer.
type memberFault struct {
	applyfault.Status
	running bool
	applied uint64
}

func (h *host) askFault(ctx context.Context, id futago.MemberID) (m memberFault) {
	if r, err := manager.Ask(ctx, h.dialer(), id); err == nil && json.Unmarshal(r.Hello.Local, &m.Status) == nil {
		m.running, m.applied = r.Hash != "", r.Applied
	}
	return m
}

// plan is [diagnosis.Diagnose], extended to a manager that has halted at a log entry.
func (h *host) plan(ctx context.Context, f diagnosis.Facts) diagnosis.Plan {
	if p, ok := h.planMove(&f); ok {
		return p
	}
	if f.State != string(futago.CodeInternal) || f.Directory != diagnosis.DirectoryMember {
		return diagnosis.Diagnose(f)
	}
	members := map[futago.MemberID]memberFault{}
	for id := range h.node.Members {
		members[id] = h.askFault(ctx, id)
	}
	h.halted = members[f.Member].Halted
	if h.halted == nil {
		return diagnosis.Diagnose(f)
	}
	return planSkip(f, h.halted, members)
}

// planSkip skips an entry only if no member has applied it, because they would diverge.
func planSkip(f diagnosis.Facts, halted *applyfault.PanicError, members map[futago.MemberID]memberFault) diagnosis.Plan {
	p := diagnosis.Plan{Pattern: haltedPattern, Found: fmt.Sprintf("Manager %s is read-only because %v.", f.Member, halted)}
	var unknown futago.MemberID
	applied, behind := false, false
	for id, m := range members {
		switch {
		case slices.Contains(m.Skipped, halted.Entry):
			p.Passes = true
		case m.applied >= halted.Index, m.Halted != nil && m.Halted.Index > halted.Index:
			applied = true
		case m.running:
			behind = true
		case m.Halted == nil:
			unknown = id
		}
	}
	switch {
	case p.Passes:
	case applied: // the fault is local, so copy the other manager's database
		f.State = string(futago.CodeCorrupt)
		return diagnosis.Diagnose(f)
	case !f.Steady && (behind || unknown != ""):
		p.Passes = true
	case unknown != "" && !f.Lost:
		p.Person = fmt.Sprintf("Member %s is not running and may have applied this entry. Start it, or add --lost if it is permanently lost.", unknown)
	default:
		p.Vouch = unknown != ""
		p.Steps = []diagnosis.Step{{Do: skipEntry, Text: fmt.Sprintf("skip log entry %d on all members, and record that as an event", halted.Index)}}
		p.Loss = fmt.Sprintf("the effect of this entry (%s)", halted.What)
	}
	return p
}
