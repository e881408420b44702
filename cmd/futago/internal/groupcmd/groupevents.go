package groupcmd

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

const (
	maxWaitingGroupEvents = 100
	groupEventRetry       = 2 * time.Second
)

// groupEvents hands what a host does with its groups to the controller. Groups outlive that, so
// an event waits in memory until it is back.
type groupEvents struct {
	log     *slog.Logger
	send    func(context.Context, controllerlink.Report) error
	waiting chan struct{}
}

func newGroupEvents(log *slog.Logger, send func(context.Context, controllerlink.Report) error) groupEvents {
	return groupEvents{log: log, send: send, waiting: make(chan struct{}, maxWaitingGroupEvents)}
}

func (g groupEvents) try(ctx context.Context, r controllerlink.Report) error {
	ctx, cancel := context.WithTimeout(ctx, reportPatience)
	defer cancel()
	return g.send(ctx, r)
}

// report does not repeat an event whose outcome is unknown.
func (g groupEvents) report(ctx context.Context, s futago.Severity, message string, f *futago.Fact) {
	r := controllerlink.Report{Topic: futago.GroupTopic, Severity: s, Message: message, Fact: f}
	err := g.try(ctx, r)
	if err == nil {
		return
	}
	g.log.Warn("cannot report an event", "event", message, "err", err)
	select {
	case g.waiting <- struct{}{}:
		defer func() { <-g.waiting }()
	default:
		return
	}
	for err != nil && !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, os.ErrDeadlineExceeded) {
		select {
		case <-time.After(groupEventRetry):
			err = g.try(ctx, r)
		case <-ctx.Done():
			return
		}
	}
}
