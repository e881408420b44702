package monitors

import (
	"context"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/monitoring/server/queries"
	"github.com/futago/futago/internal/replica/record"
)

// alertsOnOtherNodes reports whether the instance is the only one of an alerting rule over all
// nodes. Each of its alerts then belongs to the node of its series.
func (in *instance) alertsOnOtherNodes() bool {
	return in.policy.PromQL.Alerting() && in.policy.PromQL.AllNodes && in.policy.On == in.node
}

func (in *instance) subject(key string) alert.Subject {
	s := in.target.subject(key)
	if node := promalert.NodeInKey(key); node != "" && in.alertsOnOtherNodes() {
		s.Node = node
	}
	return s
}

// owner returns the instance that raised an alert, or nil.
func (c *config) owner(t target) *instance {
	if d := c.monitors[t.monitor]; d != nil {
		if in := c.find(target{t.monitor, d.On}); in != nil && in.alertsOnOtherNodes() {
			return in
		}
	}
	return c.find(t)
}

// forgetWaits is called when a rule's alerts are retired. The caller holds mu.
func (e *Engine) forgetWaits(in *instance) {
	if in.policy.PromQL != nil && in.policy.PromQL.For > 0 {
		e.writes = append(e.writes, record.Doc{Class: string(queries.Waits), Name: in.String()})
	}
}

// pruneWaits deletes those of rules that were removed between two leaders. The caller holds mu.
func (e *Engine) pruneWaits(ctx context.Context, r record.Reader, c *config) error {
	docs, err := r.Scan(ctx, string(queries.Waits), record.Range{})
	for _, d := range docs {
		monitor, node, _ := strings.Cut(d.Name, "/")
		in := c.find(target{monitor, futago.FacilityID(node)})
		if in == nil || !in.policy.PromQL.Alerting() {
			e.writes = append(e.writes, record.Doc{Class: d.Class, Name: d.Name})
		}
	}
	return err
}
