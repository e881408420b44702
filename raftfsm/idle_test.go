package raftfsm

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// nearMember answers at once.
type nearMember struct {
	closableTransport
	err error
}

func (m *nearMember) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, _ *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	a.Success = m.err == nil
	return m.err
}

type idleRig struct {
	*idleTransport
	member  *nearMember
	deposed chan struct{}
}

func newIdleRig() idleRig {
	r := idleRig{member: &nearMember{}, deposed: make(chan struct{})}
	r.idleTransport = &idleTransport{closableTransport: r.member, heartbeat: time.Second, known: map[raft.ServerID]position{}, leads: func(uint64) bool {
		select {
		case <-r.deposed:
			return false
		default:
			return true
		}
	}}
	return r
}

// send returns how long an empty append was delayed. With zeros, it is a heartbeat.
func (r idleRig) send(to raft.ServerID, last, commit uint64) (time.Duration, error) {
	start := time.Now()
	err := r.AppendEntries(to, "", &raft.AppendEntriesRequest{Term: 1, PrevLogEntry: last, LeaderCommitIndex: commit}, new(raft.AppendEntriesResponse))
	return time.Since(start), err
}

func TestIdle_OnlyAppendsWithoutNewsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newIdleRig()
		for _, step := range []struct {
			name         string
			to           raft.ServerID
			last, commit uint64
			want         time.Duration
		}{
			{"the first", "b", 5, 4, 0},
			{"an entry is not committed", "b", 5, 4, 0},
			{"the commit", "b", 5, 5, 0},
			{"nothing new", "b", 5, 5, 2 * time.Second},
			{"a heartbeat", "b", 0, 0, 0},
			{"still nothing new", "b", 5, 5, 2 * time.Second},
			{"another member", "w", 5, 5, 0},
		} {
			if waited, err := r.send(step.to, step.last, step.commit); waited != step.want || err != nil {
				t.Errorf("%s: waited %s, %v", step.name, waited, err)
			}
		}
		done := r.hurry()
		if waited, _ := r.send("b", 5, 5); waited != 0 {
			t.Errorf("during a handover: waited %s", waited)
		}
		done()
		if waited, _ := r.send("b", 5, 5); waited != 2*time.Second {
			t.Errorf("after a failed handover: waited %s", waited)
		}
		r.writing(6)
		if waited, _ := r.send("b", 5, 5); waited != 0 {
			t.Errorf("during a write: waited %s", waited)
		}
	})
}

func TestIdle_WhatEndsTheWait(t *testing.T) {
	for name, c := range map[string]struct {
		event   func(idleRig)
		waited  time.Duration
		wantErr error
	}{
		"a write":    {func(r idleRig) { r.writing(6) }, time.Second, nil},
		"a handover": {func(r idleRig) { r.hurry() }, time.Second, nil},
		"a failed heartbeat": {func(r idleRig) {
			r.member.err = raft.ErrTransportShutdown
			_, _ = r.send("b", 0, 0)
		}, time.Second, raft.ErrTransportShutdown},
		"lost leadership sends nothing": {func(r idleRig) { close(r.deposed) }, 2 * time.Second, errIdleOver},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newIdleRig()
			_, _ = r.send("b", 5, 5)
			time.AfterFunc(time.Second, func() { c.event(r) })
			if waited, err := r.send("b", 5, 5); waited != c.waited || !errors.Is(err, c.wantErr) {
				t.Errorf("%s: waited %s, %v", name, waited, err)
			}
		})
	}
}

func TestIdle_GapFollowsThePeersHeartbeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newIdleRig()
		r.peerProof, r.gap = func(uint64) time.Time { return time.Time{} }, time.NewTimer(time.Hour)
		answered := time.Now()
		_, _ = r.send("b", 0, 0)
		time.Sleep(50 * time.Millisecond)
		_, _ = r.send("w", 0, 0)
		r.member.err = raft.ErrTransportShutdown
		_, _ = r.send("b", 0, 0)
		if got := (<-r.gap.C).Sub(answered); got != time.Second/6 {
			t.Errorf("the next heartbeat is due after %s", got)
		}
	})
}

func TestIdle_RegisterIsAskedOnceThePeerIsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, silentSince := newIdleRig(), time.Time{}
		r.peerProof = func(uint64) time.Time { return time.Now() }
		_, _ = r.send("w", 0, 0)
		for _, pause := range []time.Duration{0, 200 * time.Millisecond} {
			time.Sleep(pause)
			if waited, _ := r.send("w", 0, 0); pause+waited != 450*time.Millisecond {
				t.Errorf("with a healthy peer: waited %s after the library's %s", waited, pause)
			}
		}
		r.peerProof = func(uint64) time.Time { return silentSince }
		for silence, want := range map[time.Duration]time.Duration{100 * time.Millisecond: 150 * time.Millisecond, 250 * time.Millisecond: 0, time.Hour: 0} {
			silentSince = time.Now().Add(-silence)
			if waited, _ := r.send("w", 0, 0); waited != want {
				t.Errorf("after %s of silence: waited %s", silence, waited)
			}
		}
	})
}
