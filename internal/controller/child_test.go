package controller

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/host/controllerlink"
)

// A write that does not end kills the manager; one that went on while the controller
// itself stood still does not, however old it is.
func TestChild_Hangs(t *testing.T) {
	conn, end, err := controllerlink.Pair()
	if err != nil {
		t.Fatal(err)
	}
	defer end.Close()
	defer conn.Close()
	timers := config.Timing{Profile: config.VM}.Timers()
	const stall = 300 * time.Millisecond
	for name, at := range map[string]func(*controllerlink.Pulse, controllerlink.Instant){
		"a log write":            func(p *controllerlink.Pulse, i controllerlink.Instant) { p.Writing = i },
		"a database transaction": func(p *controllerlink.Pulse, i controllerlink.Instant) { p.Applying = i },
	} {
		t.Run(name, func(t *testing.T) {
			var m child
			m.began(1, conn, time.Now(), timers, stall)
			for range 20 { // it is slow to start
				time.Sleep(stall / 10)
				if m.hangs(timers.Hang, peerLeader) {
					t.Fatalf("killed before its first sign of life: %s", m.killed)
				}
			}
			pulse := func(began controllerlink.Instant) controllerlink.Pulse {
				p := controllerlink.Pulse{Term: 2, Elected: 1}
				at(&p, began)
				return p
			}
			m.beat(pulse(0))
			old := controllerlink.Now()
			m.beat(pulse(old))
			if m.hangs(timers.Hang, peerLeader) {
				t.Fatalf("killed at once: %s", m.killed)
			}
			time.Sleep(2 * stall) // the controller is frozen
			if m.hangs(timers.Hang, peerLeader) {
				t.Fatalf("killed after the controller stood still: %s", m.killed)
			}
			for range 20 { // one write after the other
				time.Sleep(stall / 10)
				m.beat(pulse(controllerlink.Now()))
				if m.hangs(timers.Hang, peerLeader) {
					t.Fatalf("killed while it writes: %s", m.killed)
				}
			}
			old = controllerlink.Now()
			for deadline := time.Now().Add(30 * time.Second); !m.hangs(timers.Hang, peerLeader); time.Sleep(stall / 10) {
				m.beat(pulse(old))
				if time.Now().After(deadline) {
					t.Fatal("a write without end goes unnoticed")
				}
			}
			if !strings.HasPrefix(m.killed, name+" has taken longer than ") {
				t.Errorf("killed because %s", m.killed)
			}
		})
	}
}

// How long a silent manager is left alone depends on who waits for it.
func TestChild_Hangs_Limit(t *testing.T) {
	const hang = 100 * time.Millisecond
	for _, c := range []struct {
		name  string
		pulse *controllerlink.Pulse
		other peerRole
		want  time.Duration
	}{
		{"starts", nil, peerIdle, startLimit},
		{"leads", &controllerlink.Pulse{Elected: 1}, peerIdle, hang},
		{"standby", &controllerlink.Pulse{}, peerLeader, 20 * hang},
		{"alone", &controllerlink.Pulse{}, noPeer, 20 * hang},
		{"nobody leads", &controllerlink.Pulse{}, peerIdle, 5 * hang},
	} {
		m := child{watch: supervise.NewWatch(0, hang/10), writing: supervise.NewWatch(0, hang), applying: supervise.NewWatch(0, hang)}
		if c.pulse != nil {
			m.beat(*c.pulse)
		}
		if got := m.limit(hang, c.other); got != c.want {
			t.Errorf("%s: %s, not %s", c.name, got, c.want)
		}
	}

	conn, end, err := controllerlink.Pair()
	if err != nil {
		t.Fatal(err)
	}
	defer end.Close()
	defer conn.Close()
	var m child
	m.began(1, conn, time.Now(), config.Timers{Hang: hang}, time.Minute)
	m.beat(controllerlink.Pulse{})
	for deadline := time.Now().Add(startLimit / 2); !m.hangs(hang, peerIdle); time.Sleep(hang / 10) {
		if time.Now().After(deadline) {
			t.Fatal("a silent manager is never found out")
		}
	}
}
