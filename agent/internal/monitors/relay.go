package monitors

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/futago/futago/internal/monitoring"
)

// Limits of the relayed checks in flight.
const (
	maxRelayed = 2000
	maxPlugins = 200
)

var errOutdated = errors.New("the relay's agent does not know all settings of this check; upgrade it")

// relayRefusal returns why this agent does not perform an assignment for another node.
func (m *Monitors) relayRefusal(a *monitoring.Assignment) error {
	if !a.Understood() {
		return errOutdated
	}
	if c := a.Check.SQL; c != nil && c.Socket != "" {
		return cmp.Or(m.Policy.CheckRelay(), m.Policy.CheckPeer(c.User))
	}
	return m.Policy.CheckRelay()
}

// relayedChecker returns the network check of another node, or of the agent's own.
func (m *Monitors) relayedChecker(a *monitoring.Assignment) monitoring.Checker {
	if err := m.relayRefusal(a); err != nil {
		return monitoring.Constant(err)
	}
	if a.Check.Command != nil {
		return limited(m.hostChecker(a), &m.plugins, maxPlugins)
	}
	if a.Target.Local {
		return withUnit(m.localChecker(a), a)
	}
	return limited(m.relay.checker(a, m.outbox), &m.relayed, maxRelayed)
}

// limited skips a check instead of delaying it, because a shortened timeout would report a healthy node as down.
func limited(check monitoring.Checker, running *atomic.Int32, limit int32) monitoring.Checker {
	return func(ctx context.Context) monitoring.Result {
		defer running.Add(-1)
		if running.Add(1) > limit {
			return monitoring.Unknown(fmt.Sprintf("the relay skipped the check because %d others are in flight", limit))
		}
		return check(ctx)
	}
}

// answerWalk serves futago snmp walk and futago discover.
func (m *Monitors) answerWalk(ctx context.Context, a *monitoring.Assignment) {
	e, err := monitoring.Entry{Request: a.Request}, m.relayRefusal(a)
	if err == nil {
		e.Page, err = m.relay.walk(ctx, a)
	}
	if err != nil {
		e.Result = monitoring.Unknown(err.Error())
	}
	_ = m.sendDirectly(ctx, a, e) // it has been logged
}
