package command

import (
	"reflect"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

func TestDroppedFactsNeedNoNewVersion(t *testing.T) {
	f := &futago.Fact{Code: "monitor-failed"}
	facts, failed := []*futago.Fact{f}, []futago.GroupFailure{{WhyFact: f}}
	for _, p := range []Proposal{
		&StepGroup{State: futago.GroupState{WhyFact: f, Failed: failed}, Facts: facts},
		&StepGroupHost{State: futago.GroupHostState{WhyFact: f}, Facts: facts},
		&StepTrigger{Facts: facts},
		&Report{Fact: f},
		&RecordSwitch{Switch: futago.Switch{Drill: true, Fenced: futago.FencedPoweredOff}},
		&EndRun{Result: futago.RunResult{OutputIncomplete: true, Forbidden: true}},
	} {
		before := clusterversion.Needed(p)
		DropFacts(p)
		if after := clusterversion.Needed(p); before != clusterversion.V4 || after != clusterversion.V1 {
			t.Errorf("%T needs version %d, and %d without facts; want 4 and 1", p, before, after)
		}
	}
	if failed[0].WhyFact == nil {
		t.Error("the proposer's own state has lost its fact")
	}
}

func TestInternalEventKeepsItsFact(t *testing.T) {
	f := &futago.Fact{Code: "group-report", Args: map[string]string{"group": "web"}, Cause: &futago.Fact{Code: "stays"}}
	trap := futago.Trap{Kind: futago.KindInternal, Message: "group web: it stays", Own: &futago.InternalField{Topic: futago.GroupTopic, Fact: f}}
	got, err := DecodeTrap(AppendTrap(nil, &trap))
	if err != nil || got.Message != trap.Message || !reflect.DeepEqual(got.Own, trap.Own) {
		t.Errorf("got %+v and %v, want %+v", got, err, trap)
	}
}
