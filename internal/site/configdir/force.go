package configdir

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/loss"
)

// Force accepts that the plan gives up owed work, discards a backlog or ends a silence that is in effect.
func (p *Plan) Force() { p.isForced = true }

// Refusal returns the error for such losses, unless the plan is forced.
func (p *Plan) Refusal() error {
	if p.isForced {
		return nil
	}
	return loss.Refusal(p.losses)
}

// sendForcing is [client.Client.Do]. With isForced, it repeats a request by force that is refused only for its losses.
// Forcing it at once would also remove what is in use.
func sendForcing(ctx context.Context, c *client.Client, isForced bool, method, path, key string, in, out any) error {
	err := c.Do(ctx, method, path, key, in, out)
	if !isForced || !loss.IsRefusal(err) {
		return err
	}
	if !strings.HasSuffix(path, "?") {
		path += "&"
	}
	return c.Do(ctx, method, path+"force=true", key+"-forced", in, out)
}

// forgetInheritedBacklogs leaves out the backlogs that a destination of the files takes over.
func (p *Plan) forgetInheritedBacklogs(c comparison) {
	for _, o := range c.wanted {
		var next destination.Destination
		if json.Unmarshal(o.doc, &next) != nil {
			continue
		}
		p.losses = slices.DeleteFunc(p.losses, func(l effect.Loss) bool {
			var old destination.Destination
			return l.Kind == effect.LostBacklog && json.Unmarshal(c.stored[l.Of.Name].doc, &old) == nil && old.SharesReceiver(next)
		})
	}
}
