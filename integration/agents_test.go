package integration_test

import (
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

var outage = flag.Duration("outage", 20*time.Second, "how long the agents' network is down at least")

// often has an agent show itself so often that it is soon missed.
func often(c *config.Agent) {
	c.Hold, c.Interval = futago.Duration(2*time.Second), futago.Duration(time.Second)
}

// oneJob is a unit with a job on a node.
func oneJob(id futago.JobID, node, command string) futago.JobUnit {
	return futago.JobUnit{Job: futago.Job{ID: id, Jobs: []futago.Job{{ID: "it", On: node, Run: &futago.JobCommand{Command: command}}}}}
}

// The network of the agents is down until all are missed, and longer. What runs goes on and
// ends, what was ordered waits, and each session says for which node. Afterwards all is
// reported, and nothing has started twice.
func TestAgents_Outage(t *testing.T) {
	t.Parallel()
	hosts := []string{"e1", "e2", "e3", "idle"}
	f := newFleet(t, rig.Options{}, hosts...)
	f.staff(nil, "e1", "idle") // their polls are held for long
	f.staff(often, "e2", "e3")
	// Only TCP keepalive finds the idle host silent. For a running job, the leader ends the poll after the same minute.
	// An agent's first long poll has a random length, and could end before that too.
	warmUp := f.begin(twoJobs("idle"))
	f.open(warmUp)
	f.ended(warmUp, time.Minute)
	earlier := len(f.starts())
	began := time.Now()
	runs := f.begin(twoJobs("e1"))
	f.started(runs, "first")
	ends := f.begin(twoJobs("e2"))
	f.started(ends, "first")
	for _, h := range hosts {
		f.must(f.Lab.Isolate(h))
	}
	ordered := f.begin(twoJobs("e3"))
	f.open(ordered)
	f.open(ends)
	f.await(func() bool {
		_, ended, err := f.Journal("e2")[0].End()
		return err == nil && ended
	})
	f.Await(2*time.Minute, "the managers miss the agents", func() error {
		for _, h := range hosts {
			if a := f.agents()[h]; a.Connected || !strings.Contains(a.Problem, "stopped polling") ||
				h == "idle" && !strings.Contains(a.Problem, "does not answer") {
				return fmt.Errorf("%s: %+v", h, a)
			}
		}
		return nil
	})
	f.reported("agents stopped polling: ")
	time.Sleep(time.Until(began.Add(*outage)))
	for session, node := range map[string]futago.FacilityID{runs: "e1", ends: "e2", ordered: "e3"} {
		if w := waits(f.session(session).Whole); len(w) == 0 || w[0].For != "run" || w[0].Node != node {
			t.Errorf("the session on %s says that it waits for %+v", node, w)
		}
	}
	if len(f.starts()) != earlier+2 {
		t.Errorf("started: %v", f.starts())
	}
	for _, h := range hosts {
		f.must(f.Lab.Rejoin(h))
	}
	f.open(runs)
	for _, s := range []string{runs, ends, ordered} {
		if s := f.ended(s, time.Minute); s.Whole.Status != futago.JobNormal {
			t.Errorf("%+v", s.Whole)
		}
	}
	if err := f.audit(); err != nil {
		t.Error(err)
	}
}

// reported waits for an event of the cluster itself with a text.
func (f *fleet) reported(text string) {
	f.t.Helper()
	f.require(30*time.Second, "an event: "+text, func() error {
		for e, err := range f.Events(f.leads()) {
			if err != nil {
				return err
			}
			if strings.Contains(e.Trap.Message, text) {
				return nil
			}
		}
		return errors.New("not yet")
	})
}

// What hosts do that nobody has planned.
func TestAgents_BadHosts(t *testing.T) {
	t.Parallel()
	f := newFleet(t, rig.Options{}, "e1", "e2", "e3")
	f.staff(often, "e1")

	f.sub("a gigabyte", func(t *testing.T) {
		s := f.ended(f.begin(oneJob("much", "e1", counted+"head -c 1073741824 /dev/zero >&2; "+done)), 90*time.Second)
		r := f.result(s.ID)
		if r.Stderr.Size != 1<<30 || len(r.Stderr.Tail) != futago.DefaultKeptOutput {
			t.Errorf("%d bytes, a tail of %d", r.Stderr.Size, len(r.Stderr.Tail))
		}
	})
	f.sub("forks and vanishes", func(t *testing.T) {
		s := f.ended(f.begin(oneJob("vanish", "e1", counted+"setsid sleep 60 & "+done+"; exit 3")), time.Minute)
		if r := f.result(s.ID); r.ExitCode != 3 || !strings.Contains(r.Detail, "left background processes") {
			t.Errorf("%+v", r)
		}
	})
	f.sub("disk full", func(t *testing.T) {
		d, err := f.Lab.Host("e2").SmallDisk(4 << 20)
		f.must(err)
		f.node(futago.Node{ID: "full", HostNames: []string{"e2"}})
		f.Enrol("e2", func(c *config.Agent) {
			c.DataDir, c.Facilities = filepath.Join(d.Path(), "agent"), []futago.FacilityID{"full"}
		}, "full")
		f.start("e2")
		f.serves("e2", "full")
		f.must(d.Fill(0))
		s := f.ended(f.begin(oneJob("full", "full", counted+done)), time.Minute)
		if r := f.result(s.ID); r.End != futago.RunNotStarted || !strings.Contains(r.Detail, "no space in") || s.Whole.Status != futago.JobAbnormal {
			t.Errorf("%+v", r)
		}
		f.must(d.Free())
		if s := f.ended(f.begin(oneJob("full", "full", counted+done)), time.Minute); s.Whole.Status != futago.JobNormal {
			t.Errorf("there is room again: %+v", s.Whole)
		}
	})
	f.sub("another version, and a clock a day off", f.stranger)
	f.sub("a copy of a host", func(t *testing.T) {
		f.CopyAgent("e1", "e3", often)
		f.start("e3")
		f.reported("agent e1 runs twice with one certificate, at ")
		if a := f.agents()["e1"]; !strings.Contains(a.Problem, "its certificate is also used at ") {
			t.Errorf("%+v", a)
		}
		for range 3 { // the original goes on, whatever the copy does
			f.ran("e1", "e1")
		}
	})
	if err := f.audit(); err != nil {
		t.Error(err)
	}
}

// result is what an agent has reported of the first run of a session with one job.
func (f *fleet) result(session string) futago.RunResult {
	f.t.Helper()
	var p futago.RunPage
	f.do(http.MethodGet, client.RunsPath+"?limit=1000", nil, &p)
	for _, r := range p.Runs {
		if strings.HasPrefix(r.Name, session+"~") {
			f.do(http.MethodGet, client.RunsPath+"/"+r.Name, nil, &r)
			return *r.Result
		}
	}
	f.t.Fatalf("session %s has no run", session)
	return futago.RunResult{}
}

// stranger is an agent of a version that is yet to come, on a host whose clock is wrong: it
// sends what nobody knows, and times of tomorrow.
func (f *fleet) stranger(t *testing.T) {
	a, err := simagent.EnrolFrom(t.Context(), f.Lab.Host("d1").DialContext, f.AgentToken("S"), "stranger")
	f.must(err)
	defer a.Close()
	f.node(futago.Node{ID: "S"})
	now := func() time.Time { return time.Now().Add(24 * time.Hour) }
	poll := func() (o futago.AgentOrders) {
		f.must(a.Call(t.Context(), "/agent/v1/poll", map[string]any{
			"instance": a.ID, "version": "99.0", "platform": "linux", "now": now(), "started_at": now(), "host_names": []string{"stranger"},
			"facilities": []string{"S"}, "interval": "1s", "moods": []string{"new"}, "hold": "0s",
		}, &o))
		return o
	}
	poll()
	s := f.begin(oneJob("strange", "S", "true"))
	var order *futago.RunOrder
	f.Await(time.Minute, "the order", func() error {
		if o := poll(); len(o.Topics) == 1 && o.Topics[0].Run != nil {
			order = o.Topics[0].Run
			return nil
		}
		return syscall.EAGAIN
	})
	run := map[string]any{"run": order.Run, "facility": "S", "request": "q", "instance": a.ID, "at": now(), "mood": "new"}
	var g futago.RunGrant
	f.must(a.Call(t.Context(), "/agent/v1/runs/start", run, &g))
	run["end"], run["started_at"], run["ended_at"], run["elapsed"] = "exited", now(), now(), "1s"
	run["stdout"] = futago.Output{Tail: fmt.Appendf(nil, "begun %[1]s\ndone %[1]s\n", order.Run)}
	f.must(appendLine(f.Scratch(startsFile), order.Run))
	f.must(a.Call(t.Context(), "/agent/v1/runs/end", run, nil))
	w := f.ended(s, time.Minute).Whole
	if left := time.Since(w.EndedAt); !g.Granted || w.Status != futago.JobNormal || left < 0 || left > time.Hour {
		t.Errorf("granted: %v, %+v", g, w)
	}
	if p := f.agents()["stranger"].Problem; !strings.Contains(p, "its clock is wrong by 24h0m0s") {
		t.Errorf("of its clock: %q", p)
	}
}

func appendLine(path, line string) error {
	w, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = w.WriteString(line + "\n")
	return errors.Join(err, w.Close())
}
