package monitors

import (
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// installing reports whether a node has the silence that the console gives a host without an agent yet.
func (e *Engine) installing(ctx context.Context, node futago.FacilityID) bool {
	const prefix, maxName = "install-", 64
	name := prefix + string(node[max(0, len(prefix)+len(node)-maxName):])
	s, found, err := alert.Silences.Records().Get(ctx, e.config.Load().records, name)
	return err == nil && found && len(s.On) == 1 && s.On[0] == node && !e.env.Now().Before(s.From) && e.env.Now().Before(s.Until)
}
