package console

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// sharedNote names the nodes of a monitor that has several. The form reports one that cannot be read.
func (c *console) sharedNote(ctx context.Context, name string) *futago.Fact {
	const named = 5
	var m monitoring.Monitor
	stored, err := c.o.Services.Objects.GetObject(ctx, monitoring.Monitors, name)
	if err != nil || json.Unmarshal(stored.Value, &m) != nil {
		return nil
	}
	nodes, err := c.o.Services.Nodes.Repository(ctx)
	if err != nil {
		return nil
	}
	var reached []string
	policy := monitoring.NewPolicy(&m)
	for _, id := range nodes.Nodes(m.On) {
		_, enabled := policy.ForNode(nodes, id)
		if enabled {
			reached = append(reached, string(id))
		}
	}
	count := len(reached)
	if count < 2 {
		return nil
	}
	if count > named {
		reached = append(reached[:named], "…")
	}
	return inputfact.SharedMonitor.New(count, strings.Join(reached, ", "))
}
