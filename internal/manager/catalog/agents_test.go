package catalog

import (
	"context"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

func TestAChangeWaitsForTheLeaderToListAgents(t *testing.T) {
	isElected := false
	e := Editor{
		Request: new(resource.Request),
		AwaitLeader: func(context.Context, bool) error {
			isElected = true
			return nil
		},
		Agents: func(context.Context) ([]futago.AgentStatus, error) {
			if !isElected {
				return nil, futago.Errorf(futago.CodeUnavailable, "there is no leader")
			}
			return make([]futago.AgentStatus, 1), nil
		},
	}
	if list, err := e.listAgents(t.Context()); len(list) != 1 || err != nil {
		t.Errorf("got %v, %v", list, err)
	}
}
