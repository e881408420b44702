package thirdvote

import (
	"io"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// divisible is a register that the managers keep themselves, and that may fall apart
// into two (R10).
type divisible interface {
	// Apart returns nil while the managers may exchange votes and entries. An error
	// with CodeConflict is final: this manager's history was given up.
	Apart() error
}

// apart returns why this manager must exchange neither votes nor entries with the
// other one, nil if it may: the library would overwrite one history with the other.
func (v *Voter) apart() error {
	if d, ok := v.register().(divisible); ok {
		return d.Apart()
	}
	return nil
}

// over returns the error with which this manager stops for good, if it must.
func (v *Voter) over() error {
	if err := v.apart(); futago.CodeOf(err) == futago.CodeConflict {
		return err
	}
	return v.forked()
}

// SetHeartbeatHandler implements [raft.Transport]. Heartbeats come on a way of their own.
func (t *Transport) SetHeartbeatHandler(f func(raft.RPC)) {
	t.Transport.SetHeartbeatHandler(func(rpc raft.RPC) {
		if !t.turnedAway(rpc) {
			f(rpc)
		}
	})
}

// turnedAway answers a request of the other manager's with an error while they are
// apart. To stand for election is no more than a hint, and may be the controller's.
func (t *Transport) turnedAway(rpc raft.RPC) bool {
	if _, hint := rpc.Command.(*raft.TimeoutNowRequest); hint {
		return false
	}
	err := t.v.apart()
	if _, snapshot := rpc.Command.(*raft.InstallSnapshotRequest); snapshot && err == nil {
		err = t.v.mayInstall()
	}
	if err == nil {
		return false
	}
	if rpc.Reader != nil { // the next request comes behind it
		_, _ = io.Copy(io.Discard, rpc.Reader)
	}
	rpc.Respond(nil, err)
	return true
}
