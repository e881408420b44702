package controller

import (
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/host/controllerlink"
)

func TestOnlyALeadersOwnCrashCounts(t *testing.T) {
	killed := supervise.Exit{Status: -1, Signal: unix.SIGKILL}
	const silent = "it sent no heartbeat"
	earlier, later := time.Unix(100, 0), time.Unix(200, 0)
	for name, c := range map[string]struct {
		exit           supervise.Exit
		standby        bool
		hung, drill    string
		atStart, atEnd time.Time // of the crash report
		countsAsSuch   bool
	}{
		"panic":         {exit: supervise.Exit{Status: 2}, countsAsSuch: true},
		"out of memory": {exit: supervise.Exit{Status: -1, Signal: unix.SIGKILL, OutOfMemory: true}, countsAsSuch: true},
		"abort":         {exit: supervise.Exit{Status: -1, Signal: unix.SIGABRT}, countsAsSuch: true},
		"standby":       {exit: supervise.Exit{Status: 2}, standby: true},
		"error":         {exit: supervise.Exit{Status: 1}},
		"kill":          {exit: killed},
		"hang":          {exit: killed, hung: silent},
		"drill":         {exit: supervise.Exit{Status: 2}, drill: "admin"},

		"killed during its report":      {exit: killed, hung: silent, atEnd: later, countsAsSuch: true},
		"killed during a second report": {exit: killed, hung: silent, atStart: earlier, atEnd: later, countsAsSuch: true},
		"exit just before the kill":     {exit: supervise.Exit{Status: 2}, hung: silent, countsAsSuch: true},
		"report and unknown status":     {exit: supervise.Exit{Status: -1}, atEnd: later, countsAsSuch: true},
		"hang after a recorded crash":   {exit: killed, hung: silent, atStart: earlier},
		"hang with a stale report":      {exit: killed, hung: silent, atStart: earlier, atEnd: earlier},
		"standby with a report":         {exit: killed, hung: silent, atEnd: later, standby: true},
	} {
		var m child
		m.takeCrash(c.atStart)
		m.began(1, nil, time.Now(), config.Timers{}, time.Second)
		m.beat(controllerlink.Pulse{Acting: !c.standby})
		m.killed, m.drill = c.hung, c.drill
		m.ended(c.exit)
		if got := m.takeCrash(c.atEnd); (got != "") != c.countsAsSuch || m.takeCrash(c.atEnd) != "" {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
