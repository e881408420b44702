package raftfsm

import (
	"time"

	"github.com/hashicorp/raft"
)

// heard notes the result of a heartbeat. The caller holds mu.
func (t *idleTransport) heard(id raft.ServerID, err error) {
	switch back := t.absent[id]; {
	case err == nil && back != nil:
		close(back)
		delete(t.absent, id)
	case err != nil && back == nil:
		if t.absent == nil {
			t.absent = map[raft.ServerID]chan struct{}{}
		}
		t.absent[id] = make(chan struct{})
	}
}

// absence returns nil, or a channel that is closed when the member answers heartbeats again.
func (t *idleTransport) absence(id raft.ServerID) <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.absent[id]
}

// awaitReturn delays the failure of an append while the member's heartbeats fail too.
// The library doubles its pause after each failed append, up to 10 s, and a member that
// returns would wait that long for the log. Heartbeats pause for less than their timeout.
func (t *idleTransport) awaitReturn(back <-chan struct{}, term uint64) {
	for back != nil && t.leads(term) {
		select {
		case <-back:
			return
		case <-t.closed:
			return
		case <-time.After(t.heartbeat):
		}
	}
}
