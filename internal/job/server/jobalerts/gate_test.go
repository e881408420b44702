package jobalerts

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
)

func TestGateReadsASessionOnceForRunsThatStartTogether(t *testing.T) {
	sessions := map[string]*session{"outer": {repairs: 7}, "inner": {parent: "outer"}}
	var reads atomic.Int64
	read := func(_ context.Context, id string) (*session, error) {
		reads.Add(1)
		runtime.Gosched() // other runs arrive meanwhile
		return sessions[id], nil
	}
	var gate RepairGate
	var runs sync.WaitGroup
	for range 1000 {
		runs.Go(func() {
			r, err := gate.repairOf(t.Context(), read, "inner")
			if err != nil || r != (repair{"outer", 7}) {
				t.Errorf("got %+v, %v", r, err)
			}
		})
	}
	runs.Wait()
	if reads.Load() != 2 {
		t.Errorf("two sessions were read %d times", reads.Load())
	}
}

func TestGateReadsAgainAfterAnError(t *testing.T) {
	sessions := map[string]*session{"outer": {repairs: 7}, "inner": {parent: "outer"}}
	unreadable := errors.New("unreadable")
	for failing := range sessions {
		var gate RepairGate
		read := func(_ context.Context, id string) (*session, error) {
			if id == failing {
				return nil, unreadable
			}
			return sessions[id], nil
		}
		_, err := gate.repairOf(t.Context(), read, "inner")
		if !errors.Is(err, unreadable) {
			t.Errorf("%s is unreadable: got %v", failing, err)
		}
		failing = ""
		r, err := gate.repairOf(t.Context(), read, "inner")
		if err != nil || r != (repair{"outer", 7}) {
			t.Errorf("afterwards: got %+v, %v", r, err)
		}
	}
}
