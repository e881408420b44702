package repair

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/diagnosis"
	"github.com/futago/futago/internal/replica/applyfault"
)

func TestPlanSkip(t *testing.T) {
	p := &applyfault.PanicError{Index: 9}
	halted := memberFault{Halted: p}
	for name, c := range map[string]struct {
		other memberFault
		lost  bool
		first diagnosis.Action
	}{
		"halted too":  {other: halted, first: skipEntry},
		"behind":      {other: memberFault{running: true, applied: 8}, first: skipEntry},
		"has applied": {other: memberFault{running: true, applied: 9}, first: diagnosis.Rest},
		"has skipped": {other: memberFault{running: true, applied: 9, Status: applyfault.Status{Skipped: []applyfault.Entry{p.Entry}}}},
		"unreachable": {},
		"lost":        {lost: true, first: skipEntry},
	} {
		f := diagnosis.Facts{Member: "a", Controller: true, Steady: true, Lost: c.lost, Other: diagnosis.Other{Answers: true, Leads: true}}
		plan := planSkip(f, p, map[futago.MemberID]memberFault{"a": halted, "b": c.other})
		if append(plan.Steps, diagnosis.Step{})[0].Do != c.first || plan.Vouch != c.lost {
			t.Errorf("%s: %+v", name, plan)
		}
	}
}
