package controller

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/forward"
	"github.com/futago/futago/raftfsm/command"
)

func TestSettingsGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate := newSettingsGate()
		submit := gate.guard(func(context.Context, *command.TrapBatch) forward.Pending { return nil })
		passes := func(k futago.Kind) bool {
			return submit(t.Context(), &command.TrapBatch{Bodies: []command.Body{{Kind: k}}}) == nil
		}
		if !passes(futago.KindSyslog) {
			t.Error("syslog was held back")
		}
		early := make(chan bool, 1)
		go func() { early <- passes(futago.KindSNMPTrap) }()
		synctest.Wait()
		if len(early) > 0 {
			t.Error("the trap did not wait for the settings")
		}
		gate.open()
		if <-early || !passes(futago.KindSNMPTrap) {
			t.Error("the batch must be rejected once, so that it is decoded again")
		}
	})
}
