package controller

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/futago"
)

// ErrReplaced says that the data directory has another identity than it had at the
// start of the controller: its host has joined anew. A new [Controller] goes on.
var ErrReplaced = errors.New("this host has rejoined")

// begins reports whether a process may start now, which end ends in order: nil, or else
// a channel that is closed when a person has looked again.
func (m *child) begins(end context.CancelFunc) (look <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.resting {
		m.status.State = futago.ProcessResting
		return m.look
	}
	m.held, m.end = true, end
	return nil
}

// over notes that nothing is left of a process, and reports whether that was asked for.
func (m *child) over() (resting bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.held, m.end = false, nil
	return m.resting
}

// looks returns a channel that is closed when a person has looked at this host.
func (m *child) looks() <-chan struct{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.look
}

// restLook is how often it is looked whether the process has ended.
const restLook = 10 * time.Millisecond

// rest ends the manager process in order, and returns when its files are free. None
// starts before [Controller.looked]. Traps are received as before.
func (c *Controller) rest(ctx context.Context) error {
	m := &c.manager
	m.mu.Lock()
	m.resting = true
	if m.end != nil {
		m.end()
	}
	m.mu.Unlock()
	for {
		m.mu.Lock()
		held := m.held
		m.mu.Unlock()
		if !held {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(restLook):
		}
	}
}

// looked takes note that a person has looked at this host: a manager process that was
// given up, or rests, starts again, and failing checks may switch again.
// reply runs under the lock, so the caller's next status request sees the new state.
func (c *Controller) looked(reply func()) {
	m := &c.manager
	m.mu.Lock()
	m.resting = false
	if m.status.State == futago.ProcessResting || m.status.State == futago.ProcessGivenUp {
		m.status.State = futago.ProcessWaiting
	}
	reply()
	close(m.look)
	m.look = make(chan struct{})
	m.mu.Unlock()
	c.govern.Lock()
	defer c.govern.Unlock()
	c.governor.Reset()
	c.refused = ""
	c.log.Info("an operator has checked this host")
}

// awaitPerson waits until a person has looked at this host, which look tells, or ctx
// ends. It returns [ErrReplaced] if that person has made another member of it.
func (c *Controller) awaitPerson(ctx context.Context, look <-chan struct{}) error {
	select {
	case <-ctx.Done():
		return nil
	case <-look:
	}
	c.manager.backoff.Reset()
	if err := c.dir.Refresh(); err != nil {
		return nil //nolint:nilerr // the manager process says it better
	}
	// New addresses come with a new certificate, which the receivers must load too.
	if n := c.dir.Node(); n.Directory != c.node.Directory || n.Members[n.Member].Revision != c.node.Members[n.Member].Revision {
		return ErrReplaced
	}
	return nil
}
