package cli

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

const channelColumns = "state\twaiting\toldest\tproblem"

// channelStates returns the cells of channelColumns by channel. A custom role has none.
func channelStates(e *Env, c *client.Client) (map[string]string, error) {
	var list []alert.ChannelStatus
	err := c.Get(e.Ctx, alert.ChannelStatusPath, nil, &list)
	if futago.CodeOf(err) == futago.CodeForbidden {
		return nil, nil
	}
	cells := map[string]string{}
	for _, s := range list {
		age := "-"
		if s.Backlog > 0 {
			age = max(0, time.Since(s.Oldest)).Round(time.Second).String()
		}
		cells[s.Name] = fmt.Sprintf("%s\t%d\t%s\t%s", s.State, s.Backlog, age, Printable(s.Problem))
	}
	return cells, err
}
