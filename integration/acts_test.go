package integration_test

import (
	"context"
	"net/http"
	"syscall"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/futago"
)

// What a switch is put down to when the leader's host can say nothing: others found
// it silent, or it found itself alone and stepped down first.
var unheard = []futago.Cause{futago.CauseSilent, futago.CauseStepped}

// reborn are the causes when the host may lead again with processes that know nothing.
var reborn = append(unheard, futago.CauseStarted, futago.CauseRestarted)

var acts = []act{
	{"kill the manager", machine, 0, []futago.Cause{futago.CauseDied}, func(n *nemesis, host string) func() {
		n.killManager(host)
		return func() {}
	}},
	{"kill the manager again and again", machine, 0, []futago.Cause{futago.CauseDied}, func(n *nemesis, host string) func() {
		for range 5 {
			n.killManager(host)
			n.pause(400 * time.Millisecond)
		}
		return func() {}
	}},
	{"kill the controller", receiver | machine, 0, reborn, killed(rig.Controller)},
	{"kill controller and manager", receiver | machine, 0, reborn, killed(rig.Both)},
	{"restart again and again", receiver | machine, 0, reborn, func(n *nemesis, host string) func() {
		n.down(host)
		for range 4 {
			n.must(n.r.Kill9(host, rig.Controller))
			n.pause(200 * time.Millisecond)
			n.r.Start(host)
			n.pause(600 * time.Millisecond)
		}
		return func() { n.ready(host) }
	}},
	{"power off", receiver | machine, 0, reborn, func(n *nemesis, host string) func() {
		n.down(host)
		n.must(n.r.Lab.Host(host).PowerOff())
		n.linksDead(host)
		return func() { n.must(n.r.Lab.Host(host).PowerOn()); n.start(host) }
	}},
	{"both boot at once", receiver | machine | links | third | others, 0, reborn, func(n *nemesis, host string) func() {
		hosts := []string{host, peer(host)}
		n.down(hosts...)
		for _, h := range hosts { // or the second takes over while the first is being switched off
			_, _ = n.r.Freeze(h, rig.Both) // a manager that is about to be started cannot take over
		}
		for _, h := range hosts {
			n.must(n.r.Lab.Host(h).PowerOff())
			n.linksDead(h)
		}
		for _, h := range hosts {
			n.must(n.r.Lab.Host(h).PowerOn())
		}
		n.start(hosts...)
		return func() {}
	}},
	{"freeze the manager", machine, 0, append(unheard, futago.CauseHung), frozen(rig.Manager)},
	{"freeze the controller", receiver | machine, 3 * time.Second, append(unheard, futago.CauseHung), frozen(rig.Controller)},
	{"freeze controller and manager", receiver | machine, 3 * time.Second, append(unheard, futago.CauseHung), frozen(rig.Both)},

	{"isolate", receiver | links, 2 * time.Second, unheard, func(n *nemesis, host string) func() {
		return n.away(host, func() error { return n.r.Lab.Isolate(host) }, func() error { return n.r.Lab.Rejoin(host) })
	}},
	{"unplug", receiver | links, 2 * time.Second, append(unheard, futago.CauseHealth), func(n *nemesis, host string) func() {
		i := n.r.Lab.Host(host).Interface("eth0")
		return n.away(host, i.Unplug, i.Plug)
	}},
	{"interface down", receiver | links, 2 * time.Second, append(unheard, futago.CauseHealth), func(n *nemesis, host string) func() {
		i := n.r.Lab.Host(host).Interface("eth0")
		return n.away(host, i.Down, i.Up)
	}},
	{"bad contact", receiver | links, 0, append(unheard, futago.CauseHealth), func(n *nemesis, host string) func() {
		i := n.r.Lab.Host(host).Interface("eth0")
		n.away(host, func() error { return i.Flap(context.Background(), 6, 80*time.Millisecond, 120*time.Millisecond) }, func() error { return nil })()
		return func() {}
	}},
	{"cut from the clients", receiver | links, 2 * time.Second, nil, func(n *nemesis, host string) func() {
		return n.away(host, func() error { return n.r.Lab.Cut(host, "d1") }, func() error { return n.r.Lab.Heal(host, "d1") })
	}},
	{"cut a|b", links, 0, unheard, func(n *nemesis, _ string) func() {
		n.must(n.r.Lab.Cut("a", "b"))
		return n.heal("a", "b")
	}},
	{"cut one way to the peer", links, 0, unheard, func(n *nemesis, host string) func() {
		n.must(n.r.Lab.CutOneWay(host, peer(host)))
		return n.heal("a", "b")
	}},
	{"cut from the witness", links, 0, unheard, func(n *nemesis, host string) func() {
		n.must(n.r.Lab.Cut(host, "w"))
		return n.heal(host, "w")
	}},
	{"cut one way to the witness", links, 0, unheard, func(n *nemesis, host string) func() {
		n.must(n.r.Lab.CutOneWay(host, "w"))
		return n.heal(host, "w")
	}},
	{"cut one way from the witness", links, 0, unheard, func(n *nemesis, host string) func() {
		n.must(n.r.Lab.CutOneWay("w", host))
		return n.heal(host, "w")
	}},

	{"kill the witness", third, 0, unheard, func(n *nemesis, _ string) func() {
		n.must(n.r.Kill9("w", rig.Controller))
		return func() { n.r.Start("w") }
	}},
	{"freeze the witness", third, 0, unheard, func(n *nemesis, _ string) func() {
		thaw, err := n.r.Freeze("w", rig.Controller)
		n.must(err)
		return func() { n.must(thaw()) }
	}},
	{"slow witness", third, 0, unheard, slowWitness},

	// No switch would mend that.
	{"another host takes the floating addresses", others, 0, nil, func(n *nemesis, _ string) func() {
		i := n.r.Lab.Host("w").Interface("eth0")
		for _, p := range floating {
			n.must(i.AddAddr(p))
		}
		return func() {
			for _, p := range floating {
				n.must(i.DelAddr(p))
			}
		}
	}},
	{"planned switch", people, 0, []futago.Cause{futago.CausePlanned}, func(n *nemesis, host string) func() {
		c := n.r.Client(host)
		defer c.Close()
		_ = c.Do(n.r.TB.Context(), http.MethodPost, "/api/v1/switch", "", nil, nil) // a standby refuses
		return func() {}
	}},
	{"maintenance", people, 0, []futago.Cause{futago.CausePlanned}, func(n *nemesis, host string) func() {
		body := map[string]any{"until": time.Now().Add(time.Hour), "reason": "a test", "force": true}
		n.ask(http.MethodPut, "/api/v1/maintenance/"+host, body)
		return func() { n.ask(http.MethodDelete, "/api/v1/maintenance/"+host, nil) }
	}},
}

// diskActs are for hosts whose disks can fail.
var diskActs = []act{
	{"disk full", receiver | machine, 3 * time.Second, diskCauses, broken(lab.DiskFault{FailWrite: syscall.ENOSPC})},
	{"slow disk", receiver | machine, 3 * time.Second, diskCauses, broken(lab.DiskFault{SlowSync: 100 * time.Millisecond})}, // by a hundred
	{"disk hangs", receiver | machine, 3 * time.Second, diskCauses, broken(lab.DiskFault{Hang: true})},
	{"flushes fail", receiver | machine, 3 * time.Second, diskCauses, broken(lab.DiskFault{FailSync: syscall.EIO})},
	{"read-only disk", receiver | machine, 3 * time.Second, diskCauses, broken(lab.DiskFault{FailWrite: syscall.EROFS, FailSync: syscall.EROFS})},
}

var diskCauses = append(unheard, futago.CauseHealth, futago.CauseHung, futago.CauseDied)

func broken(f lab.DiskFault) func(*nemesis, string) func() {
	return func(n *nemesis, host string) func() {
		n.down(host)
		n.must(n.disks[host].Set(f))
		return func() { n.must(n.disks[host].Set(lab.DiskFault{})); n.ready(host) }
	}
}

func killed(which rig.Processes) func(*nemesis, string) func() {
	return func(n *nemesis, host string) func() {
		n.down(host)
		n.must(n.r.Kill9(host, which))
		return func() { n.start(host) }
	}
}

// killManager kills a manager; its controller lives, and starts another one. The
// receivers do not notice.
func (n *nemesis) killManager(host string) {
	n.r.TB.Helper()
	if n.worn(host) {
		return
	}
	if err := n.r.Kill9(host, rig.Manager); err != nil {
		n.note("not killed: %v", err)
	}
}

// worn reports whether a host's manager has ended so often that its controller is about
// to give it up, which a person would have to mend.
func (n *nemesis) worn(host string) bool {
	const enough = 14 // of 20 in a quarter of an hour
	a, err := local.Status(n.r.TB.Context(), n.r.Path(host))
	if err != nil || a.Host.Process.Restarts < enough {
		return false
	}
	n.note("the manager of %s is spared: it has ended %d times", host, a.Host.Process.Restarts)
	return true
}

func frozen(which rig.Processes) func(*nemesis, string) func() {
	return func(n *nemesis, host string) func() {
		if which == rig.Manager && n.worn(host) {
			return func() {}
		}
		thaw, err := n.r.Freeze(host, which)
		if err != nil { // a manager that is about to be started
			n.note("not frozen: %v", err)
			return func() {}
		}
		return func() { n.must(thaw()) }
	}
}

// slowWitness has it at work for a tenth of the time.
func slowWitness(n *nemesis, _ string) func() {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for ctx.Err() == nil {
			thaw, err := n.r.Freeze("w", rig.Controller)
			if err != nil {
				n.r.TB.Error(err)
				return
			}
			for _, last := range []time.Duration{180 * time.Millisecond, 20 * time.Millisecond} {
				select {
				case <-ctx.Done():
				case <-time.After(last):
				}
				if err := thaw(); err != nil {
					n.r.TB.Error(err)
				}
			}
		}
	}()
	return func() { cancel(); <-ended }
}

// away takes a host from the clients, and back.
func (n *nemesis) away(host string, do, undo func() error) func() {
	n.down(host)
	n.linksDead(host)
	n.must(do())
	return func() { n.must(undo()); n.reachable(host) }
}

func (n *nemesis) heal(a, b string) func() { return func() { n.must(n.r.Lab.Heal(a, b)) } }

// ask has whoever leads do something, if anybody does.
func (n *nemesis) ask(method, path string, body any) {
	for _, host := range []string{"a", "b"} {
		c := n.r.Client(host)
		err := c.Do(n.r.TB.Context(), method, path, "", body, nil)
		c.Close()
		if err == nil {
			return
		}
		n.note("%s does not %s %s: %v", host, method, path, err)
	}
}

// tidy ends every maintenance.
func (n *nemesis) tidy() error {
	c := n.r.Client("a")
	defer c.Close()
	s, err := c.Status(n.r.TB.Context())
	if err != nil {
		return err
	}
	for _, m := range s.Maintenance {
		n.ask(http.MethodDelete, "/api/v1/maintenance/"+string(m.Member), nil)
	}
	return nil
}
