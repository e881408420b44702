package controller

import (
	"context"
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/forward"
	"github.com/futago/futago/internal/intake/stream"
	"github.com/futago/futago/raftfsm/command"
)

// settingsGate keeps SNMP traps in the spool until the host knows the intake settings.
// After a restore or a join they would otherwise be decoded without users and communities.
type settingsGate struct {
	known chan struct{}
	open  func()
}

func newSettingsGate() settingsGate {
	known := make(chan struct{})
	return settingsGate{known, sync.OnceFunc(func() { close(known) })}
}

func (g settingsGate) isOpen() bool {
	select {
	case <-g.known:
		return true
	default:
		return false
	}
}

type submitFunc = func(context.Context, *command.TrapBatch) forward.Pending

// guard fails the first batch that may have been decoded too early, once the settings are
// known. The forwarder then decodes it and its successors again.
func (g settingsGate) guard(submit submitFunc) submitFunc {
	current := g.isOpen()
	return func(ctx context.Context, b *command.TrapBatch) forward.Pending {
		current = current || len(b.Bodies) == 0 && g.isOpen()
		if current || !slices.ContainsFunc(b.Bodies, func(b command.Body) bool { return b.Kind == futago.KindSNMPTrap }) {
			return submit(ctx, b)
		}
		select {
		case <-g.known:
			current = true
		case <-ctx.Done():
		}
		return stream.Failed(futago.Errorf(futago.CodeUnavailable, "SNMP traps waited for the intake settings"))
	}
}
