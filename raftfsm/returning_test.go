package raftfsm

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestFailedAppendWaitsForTheMember(t *testing.T) {
	for _, end := range []string{"return", "deposed", "closed"} {
		synctest.Test(t, func(t *testing.T) {
			r, closed := newIdleRig(), make(chan struct{})
			r.closed, r.member.err = closed, io.EOF
			for _, last := range []uint64{5, 0} { // an append, and then the first heartbeat that fails
				if took, err := r.send("b", last, last); took > 0 || err == nil {
					t.Fatalf("request %d: %v after %s", last, err, took)
				}
			}
			go func() {
				time.Sleep(time.Hour)
				synctest.Wait()
				switch end {
				case "return":
					r.member.err = nil
					_, _ = r.send("b", 0, 0)
				case "deposed":
					close(r.deposed)
				default:
					close(closed)
				}
			}()
			if took, err := r.send("b", 5, 5); took < time.Hour || took > time.Hour+r.heartbeat || !errors.Is(err, io.EOF) {
				t.Errorf("%s: %v after %s", end, err, took)
			}
		})
	}
}
