package alerting

import (
	"context"

	"github.com/futago/futago/internal/alert"
)

// Send makes one attempt through a channel, as it is stored.
func (c Courier) Send(ctx context.Context, channel string, m alert.Message) error {
	return c.send(ctx, []byte(channel), m)
}
