package controller

import (
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/config"
	"github.com/futago/futago/controller/control"
	"github.com/futago/futago/controller/supervise"
)

func TestOnlyALeadersOwnCrashCounts(t *testing.T) {
	killed := supervise.Exit{Status: -1, Signal: unix.SIGKILL}
	for name, c := range map[string]struct {
		exit         supervise.Exit
		standby      bool
		hung, drill  string
		countsAsSuch bool
	}{
		"panic":         {exit: supervise.Exit{Status: 2}, countsAsSuch: true},
		"out of memory": {exit: supervise.Exit{Status: -1, Signal: unix.SIGKILL, OutOfMemory: true}, countsAsSuch: true},
		"abort":         {exit: supervise.Exit{Status: -1, Signal: unix.SIGABRT}, countsAsSuch: true},
		"standby":       {exit: supervise.Exit{Status: 2}, standby: true},
		"error":         {exit: supervise.Exit{Status: 1}},
		"kill":          {exit: killed},
		"hang":          {exit: killed, hung: "it sent no heartbeat"},
		"drill":         {exit: supervise.Exit{Status: 2}, drill: "admin"},
	} {
		var m child
		m.began(1, nil, time.Now(), config.Timers{}, time.Second)
		m.beat(control.Pulse{Acting: !c.standby})
		m.killed, m.drill = c.hung, c.drill
		m.ended(c.exit)
		if got := m.takeCrash(); (got != "") != c.countsAsSuch || m.takeCrash() != "" {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
