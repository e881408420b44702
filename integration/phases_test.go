package integration_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// phases are those of a job's life. Each has its own host, where it is reached, and held by
// processes that stand still until they are released.
var phases = []struct {
	name  string
	reach func(f *fleet, host string) (session string, release func() error)
}{
	{"ordered", func(f *fleet, host string) (string, func() error) {
		thaw := f.freeze(host)
		s := f.begin(twoJobs(host))
		f.Await(30*time.Second, "the order", func() error {
			for _, w := range waits(f.session(s).Whole) {
				if w.For == "run" {
					return nil
				}
			}
			return errors.New("not yet")
		})
		return s, thaw
	}},
	{"noted by its agent", func(f *fleet, host string) (string, func() error) {
		s := f.begin(twoJobs(host))
		f.await(func() bool { return len(f.Journal(host)) > 0 })
		return s, f.freeze(host)
	}},
	{"starting", func(f *fleet, host string) (string, func() error) {
		s := f.begin(twoJobs(host))
		shim := 0
		f.await(func() bool {
			for _, r := range f.Journal(host) {
				if id, claimed, err := r.Holder(); err == nil && claimed {
					shim = id.PID
				}
			}
			return shim != 0
		})
		f.must(lab.Freeze(shim))
		return s, func() error { return ignore(unix.Kill(shim, unix.SIGCONT), unix.ESRCH) }
	}},
	{"running", func(f *fleet, host string) (string, func() error) {
		s := f.begin(twoJobs(host))
		f.started(s, "first")
		return s, func() error { return nil }
	}},
	{"ended, and not reported", func(f *fleet, host string) (string, func() error) {
		s := f.begin(twoJobs(host))
		f.started(s, "first")
		thaw := f.freeze(host)
		f.open(s)
		f.await(func() bool {
			_, ended, err := f.Journal(host)[0].End()
			return err == nil && ended
		})
		return s, thaw
	}},
	{"reporting", func(f *fleet, host string) (string, func() error) {
		s := f.begin(twoJobs(host))
		f.started(s, "first")
		f.open(s)
		return s, func() error { return nil }
	}},
}

// twoJobs is a unit whose second job follows the first at once.
func twoJobs(host string) futago.JobUnit {
	job := func(id futago.JobID, command string) futago.Job {
		return futago.Job{ID: id, On: host, Run: &futago.JobCommand{Command: command}}
	}
	u := futago.JobUnit{Job: futago.Job{ID: futago.JobID("on-" + host), Jobs: []futago.Job{job("first", counted+gated+done), job("second", counted+done)}}}
	u.Jobs[1].When = &futago.JobCondition{Job: "first"}
	return u
}

// blows are what can happen to managers and agents in any phase.
var blows = []struct {
	name string
	// unsure: nobody can know of some runs what became of them.
	unsure bool
	strike func(f *fleet, hosts []string) (undo func())
}{
	{"manager killed", false, func(f *fleet, _ []string) func() {
		f.must(f.Kill9(f.leads(), rig.Manager))
		return func() {}
	}},
	{"manager frozen", false, func(f *fleet, _ []string) func() {
		thaw, err := f.Freeze(f.leads(), rig.Manager)
		f.must(err)
		return func() { f.must(thaw()) }
	}},
	{"manager's host cut off", false, func(f *fleet, _ []string) func() {
		leader := f.leads()
		f.must(f.Lab.Isolate(leader))
		return func() { f.must(f.Lab.Rejoin(leader)) }
	}},
	{"planned switch", false, func(f *fleet, _ []string) func() {
		c := f.Client(f.leads())
		defer c.Close()
		f.must(c.Do(f.t.Context(), http.MethodPost, "/api/v1/switch", "", nil, nil))
		return func() {}
	}},
	{"agents killed", false, func(f *fleet, hosts []string) func() {
		f.kill(hosts...)
		return func() { f.start(hosts...) }
	}},
	{"agents stopped", false, func(f *fleet, hosts []string) func() {
		for _, h := range hosts {
			p := f.Process(h)
			f.must(p.Terminate())
			f.must(ignore(p.Thaw(), os.ErrProcessDone))
			f.must(p.Wait(f.t.Context()))
		}
		return func() { f.start(hosts...) }
	}},
	{"agents' hosts cut off", false, func(f *fleet, hosts []string) func() {
		for _, h := range hosts {
			f.must(f.Lab.Isolate(h))
		}
		return func() {
			for _, h := range hosts {
				f.must(f.Lab.Rejoin(h))
			}
		}
	}},
	{"futago agent exec killed", true, func(f *fleet, hosts []string) func() {
		all := 0
		for _, h := range hosts {
			n, err := f.KillShims(h)
			f.must(err)
			all += n
		}
		if all < 2 { // starting, and running
			f.t.Errorf("only %d processes were there to be killed", all)
		}
		return func() {}
	}},
}

// Whatever happens, and in whichever phase of a job's life: it starts once, its output and
// end are complete, and the next job follows. Only when the process is killed that holds a
// command, nobody may know; then a person is asked, and told what is known.
func TestJobs_EachPhase(t *testing.T) {
	t.Parallel()
	hosts := make([]string, len(phases))
	for i := range phases {
		hosts[i] = fmt.Sprint("e", i+1)
	}
	f := newFleet(t, rig.Options{}, hosts...)
	f.staff(nil, hosts...)
	for _, b := range blows {
		f.sub(b.name, func(t *testing.T) {
			sessions, releases := make([]string, len(phases)), make([]func() error, len(phases))
			for i, p := range phases {
				sessions[i], releases[i] = p.reach(f, hosts[i])
			}
			began := time.Now()
			undo := b.strike(f, hosts)
			time.Sleep(500 * time.Millisecond)
			for i := range phases {
				f.must(releases[i]())
			}
			time.Sleep(500 * time.Millisecond)
			undo()
			for _, s := range sessions {
				f.open(s)
			}
			for i, s := range sessions {
				asked := f.settle(s)
				if asked > 0 && !b.unsure {
					t.Errorf("%s: a person is asked %d times", phases[i].name, asked)
				}
				each(f.session(s).Whole, func(j futago.SessionTree) {
					if j.Status != futago.JobNormal || j.Runs != nil && j.Orders != 1 && asked == 0 {
						t.Errorf("%s: %+v", phases[i].name, j.SessionJob)
					}
				})
			}
			if err := f.audit(); err != nil {
				t.Error(err)
			}
			t.Logf("all went on within %s", time.Since(began).Round(time.Millisecond))
			f.AwaitFull(30 * time.Second)
		})
	}
}

// settle does what a person does who is asked about a run: one that has started counts as
// well, another one is started again. It returns how often that was.
func (f *fleet) settle(session string) (asked int) {
	f.t.Helper()
	f.require(time.Minute, "the end of session "+session, func() error {
		s := f.session(session)
		if s.Whole.State == futago.JobEnded {
			return nil
		}
		list := waits(s.Whole)
		for _, w := range list {
			if w.For != "person" {
				continue
			}
			if w.Detail == "" {
				f.t.Errorf("a person is asked about %s, and nothing is known", w.Job)
			}
			asked++
			op := map[string]any{"job": w.Job, "verb": futago.JobVerbStart, "comment": "it has not run"}
			for run := range f.starts() {
				if batch, _ := futago.CutRunName(run); batch == fmt.Sprintf("%s~%s~1", session, w.Job) {
					op = map[string]any{"job": w.Job, "verb": futago.JobVerbEnd, "value": 0, "comment": "it has run"}
				}
			}
			f.do(http.MethodPost, client.SessionsPath+"/"+session+"/operate", op, nil)
		}
		return fmt.Errorf("it waits for %+v", list)
	})
	return asked
}

// freeze has an agent stand still, and returns what lets it go on.
func (f *fleet) freeze(host string) (thaw func() error) {
	f.t.Helper()
	thaw, err := f.Freeze(host, rig.Controller)
	f.must(err)
	return thaw
}

// await looks for a moment that is soon over.
func (f *fleet) await(there func() bool) {
	f.t.Helper()
	for deadline := time.Now().Add(30 * time.Second); !there(); time.Sleep(200 * time.Microsecond) {
		if time.Now().After(deadline) {
			tier.Missedf(f.t, "the moment does not come")
		}
	}
}

func ignore(err, target error) error {
	if errors.Is(err, target) {
		return nil
	}
	return err
}
