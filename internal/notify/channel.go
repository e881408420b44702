// Package notify declares notification channels and sends one message through one.
// Queueing and retries are the outbox's job; see package alert.
package notify

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource"
)

// Channel is a destination of notifications.
type Channel struct {
	Name    string   `json:"name"`
	Webhook *Webhook `json:"webhook,omitempty"`
}

// Channels declares channels.
var Channels = &resource.Declaration[Channel]{
	Info: resource.Info{
		Name: "channel", Plural: "channels", Class: alert.ClassChannel, Write: futago.RoleOperator, Limit: 200,
		Doc:     "A channel is a destination of notifications.",
		Example: "name: ops\nwebhook: {url: \"https://hooks.example.com/futago\"}",
	},
	Validate: func(c *Channel) error {
		if c.Webhook == nil {
			return errors.New("a channel needs a webhook")
		}
		return nil
	},
}

// Failure is an error of Send that tells the outbox how to retry. Other errors are retried
// with backoff.
type Failure struct {
	Err error
	// Permanent says that the receiver will never take this message.
	Permanent  bool
	RetryAfter time.Duration
}

func (f *Failure) Error() string { return f.Err.Error() }
func (f *Failure) Unwrap() error { return f.Err }

// Sender sends messages. It is safe for concurrent use.
type Sender struct{}

// Send makes one attempt, within a timeout. The channel's secrets are open. The error's
// text is shown to viewers, so it contains none of them.
func (s *Sender) Send(ctx context.Context, c *Channel, m alert.Message) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	return c.Webhook.send(ctx, m)
}
