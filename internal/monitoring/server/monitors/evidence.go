package monitors

import (
	"context"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
)

// Evidence returns whether the monitors of each node have all found it healthy. on, if set, is the only node or scope.
func (e *Engine) Evidence(ctx context.Context, on string) (alert.Evidence, error) {
	c, err := e.current(ctx)
	if err != nil {
		return nil, err
	}
	evidence := alert.Evidence{}
	for in := range c.selected(monitoring.Query{On: on}, target{}) {
		if in.monitor == monitoring.AgentConnection || evidence[in.node] == alert.Unknown {
			continue
		}
		if s := e.status(in); s.Worst() == alert.OK {
			evidence[in.node] = alert.OK
		} else if s.Worst() != alert.NotMonitored {
			evidence[in.node] = alert.Unknown
		}
	}
	return evidence, nil
}
