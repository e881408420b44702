package raftfsm

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

func TestRaftLogger_Repeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		l := newRaftLogger(slog.New(slog.NewTextHandler(&out, nil)))
		count := func(want int, when string) {
			t.Helper()
			if got := strings.Count(out.String(), "\n"); got != want {
				t.Errorf("%s: %d lines, want %d\n%s", when, got, want, out.String())
			}
		}
		fail := func(n int) {
			l.Error("failed to heartbeat to", "peer", "b", "backoff time", time.Duration(n+10)*time.Millisecond, "error", fmt.Errorf("read tcp h:%d: reset", n))
		}
		for n := range 500 {
			fail(n)
			time.Sleep(100 * time.Millisecond)
		}
		count(1, "the same for 50 s")
		l.Error("failed to heartbeat to", "peer", "w", "error", "read tcp h:1: reset")
		l.Named("other").Error("failed to heartbeat to", "peer", "b", "error", "bad certificate")
		count(3, "another peer, another error")
		l.Info("entering leader state", "leader", "a")
		l.Info("entering leader state", "leader", "a")
		count(5, "news are never left out")
		time.Sleep(time.Minute)
		fail(1)
		count(6, "a minute later")
		if !strings.Contains(out.String(), "repeated=499") {
			t.Errorf("what was left out is not counted:\n%s", out.String())
		}
	})
}

func TestRaftLogger_AbsentMember(t *testing.T) {
	var out bytes.Buffer
	l := newRaftLogger(slog.New(slog.NewTextHandler(&out, nil)))
	joined := false
	l.absent = func(futago.MemberID) bool { return !joined }
	fail := func() int {
		l.Error("failed to appendEntries to", "peer", raft.Server{ID: "b"})
		l.Error("failed to heartbeat to", "peer", raft.ServerAddress("b"))
		l.With("term", 2).Warn("failed to contact", "server-id", raft.ServerID("b"))
		return strings.Count(out.String(), "\n")
	}
	if fail() != 0 {
		t.Errorf("a member that has not joined is logged as a fault:\n%s", &out)
	}
	joined = true
	if fail() != 3 {
		t.Errorf("want three lines about a member that has joined:\n%s", &out)
	}
}
