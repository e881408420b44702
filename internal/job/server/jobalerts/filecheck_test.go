package jobalerts_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm/command"
)

// check has the agent check a run that is about to start. If it refuses, the run ends, and check returns why.
func (b *inbox) check(r futago.SessionRun) (refusal string) {
	run, err := b.Replica().Store.Run(b.Context(), r.Run)
	b.Must(err)
	refusal = b.askLeader(r)
	if err := b.watches.CheckFile(r.Node, &run.Batch.Order); err != nil {
		refusal = err.Error()
	}
	if refusal != "" {
		b.Must(b.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunNotStarted, Detail: refusal}}))
	}
	return refusal
}

// askLeader repeats the request for a run's start until the leader decides. The file's agent polls meanwhile.
func (b *inbox) askLeader(r futago.SessionRun) (refusal string) {
	for {
		l := b.Leader()
		poll := time.AfterFunc(time.Millisecond, func() {
			b.watches.Take(futago.AgentOrders{Topics: l.Files.Topics([]futago.FacilityID{"n1"})})
		})
		refusal, err := l.Files.Check(b.Context(), l.Replica, r.Node, r.Run)
		poll.Stop()
		if futago.CodeOf(err) != futago.CodeUnavailable {
			b.Must(err)
			return refusal
		}
	}
}

// nextRun returns the run that a session, or one that it has started, is waiting for.
func (b *inbox) nextRun(session string) futago.SessionRun {
	time.Sleep(50 * time.Millisecond)
	runs := sessionRuns(b.Sim, session)
	r := runs[slices.IndexFunc(runs, func(r futago.SessionRun) bool { return r.State == futago.JobRunning })]
	if r.Child != "" {
		return b.nextRun(r.Child)
	}
	return r
}

func (b *inbox) wantStop(session, why string) {
	b.Helper()
	wantText(b.Sim, b.check(b.nextRun(session)), why)
}

func (b *inbox) wantStart(session string) {
	b.Helper()
	refusal := b.check(b.nextRun(session))
	if refusal != "" {
		b.Fatalf("the agent refuses: %s", refusal)
	}
}

func (b *inbox) remove(name string) { b.Must(os.Remove(filepath.Join(b.dir, name))) }

func (b *inbox) removeTrigger(name string) {
	change(b.Sim, kinds.Triggers, resource.Change{Remove: name})
	b.poll()
}

// In each case the leader cannot know yet what has happened to the file.
func TestSimAgentChecksTheFile(t *testing.T) {
	runInbox(t, "", "limit: {sessions: 100, within: 1m}", func(b *inbox) {
		fail := func(name string) string {
			b.deliver(name)
			return b.play("load n1")
		}
		retry := func(line string) string { return mustPaste(b.Sim, "retry "+line).Session }

		b.deliver("first.csv")
		b.put("first.csv")
		b.wantStop(openSession(b.Sim, "u"), "has been replaced")
		time.Sleep(settling)
		wantSaid(b.Sim, "job-failed", "has been replaced", "futago job waive")
		b.wantStart(openSession(b.Sim, "u"))
		b.play()

		for i, option := range []string{"", " --as-is", " --again"} {
			name := fmt.Sprint(i, ".csv")
			id := fail(name)
			b.put(name)
			b.wantStop(retry(id+option), "has been replaced")
			time.Sleep(settling)
			b.play()
		}

		id := fail("gone.csv")
		b.remove("gone.csv")
		b.wantStop(retry(id), "is gone")
		time.Sleep(settling)
		wantRefusal(b.Sim, "retry "+id, workfact.FileGone)
		b.setTrigger("renamed", "u", "")
		b.removeTrigger("in")
		wantRefusal(b.Sim, "retry "+id, workfact.FileGone)
		b.wantStart(retry(id + " --as-is"))
		b.play()

		id = fail("changed.csv")
		b.write(filepath.Join(b.dir, "changed.csv"))
		b.wantStop(retry(id), "has changed")
		b.wantStart(retry(id + " --as-is"))
		b.play()
		for _, a := range openAlerts(b.Sim, "job-file-changed") {
			if a.Key != "in/replaced" { // which depends on when the agent polls
				b.Errorf("got %q, want no warning of a change that was retried as it is", a.Message)
			}
		}
	})
}

func TestSimJobOnAnotherNodeNeedsAFreshCheck(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		setUnit(b.Sim, "{id: u, jobs: [{id: load, on: n2, start_within: 35s, run: {command: 'fetch {{trigger.file}}'}}]}")
		b.deliver("a.csv")
		b.wantStart(openSession(b.Sim, "u"))
		id := b.play("load n2")
		id = mustPaste(b.Sim, "retry "+id).Session
		b.wantStart(id)
		b.put("a.csv")
		b.wantStop(id, "has been replaced")
		time.Sleep(settling)

		id = openSession(b.Sim, "u")
		b.cutOff.Store(true)
		b.wantStop(id, "the agent of n1 does not answer")
		id = mustPaste(b.Sim, "retry "+id).Session
		b.overwrite("a.csv")
		time.AfterFunc(time.Second, func() { b.cutOff.Store(false) }) // the verdicts from before the change come too
		b.wantStop(id, "has changed")
	})
}

func TestSimNoJobGetsThePathOfAnotherArrival(t *testing.T) {
	runInbox(t, "", "alone: true", func(b *inbox) {
		setUnit(b.Sim, `{id: u, jobs: [{id: load, on: n1, run: {command: 'load {{trigger.path}}'}},
			{id: post, when: {job: load}, on: n1, repeat: {times: 2, until: [warning]}, run: {command: 'post {{trigger.file}}'}},
			{id: delete, when: {job: post}, on: n1, run: {command: delete, env: {F: '{{trigger.path}}'}}}]}`)
		b.deliver("a.csv")
		id := openSession(b.Sim, "u")
		endRun(b.Sim, id, futago.RunExited)
		b.put("a.csv")
		for range 2 {
			b.wantStart(id)
			endRun(b.Sim, id, futago.RunExited)
			time.Sleep(time.Second)
		}
		b.wantStop(id, "has been replaced")
	})
}

func TestSimFileThatComesBackIsAnotherArrival(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		b.play("load n1")
		path := filepath.Join(b.dir, "a.csv")
		b.Must(os.Rename(path, path+".away"))
		time.Sleep(settling)
		b.Must(os.Rename(path+".away", path))
		b.wantStop(mustPaste(b.Sim, "retry u --as-is").Session, "has been replaced")
	})
}

func TestSimEarlierJobMayMoveTheFile(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		const unit = "{id: u, jobs: [{id: first, on: n1, run: {command: '%s'}}, {id: load, when: {job: first}, %s}]}"
		const direct = "on: n1, run: {command: 'load FILE'}"
		setUnit(b.Sim, "{id: inner, variables: [{name: F, ask: File}], jobs: [{id: load, on: n1, run: {command: 'load {{F}}'}}]}")
		for i, load := range []string{direct, "start: {unit: inner, variables: {F: 'FILE'}}"} {
			name := fmt.Sprint(i, ".csv")
			setUnit(b.Sim, fmt.Sprintf(unit, "move-all", strings.Replace(load, "FILE", "/work/{{trigger.file}}", 1)))
			b.deliver(name)
			id := openSession(b.Sim, "u")
			b.wantStart(id)
			b.remove(name)
			endRun(b.Sim, id, futago.RunExited)
			b.wantStart(id)
			b.play("load n1")
			out := mustPaste(b.Sim, "retry "+id)
			wantText(b.Sim, out.Note, "perhaps moved by first")
			b.wantStart(out.Session)
			b.play()

			setUnit(b.Sim, fmt.Sprintf(unit, "lock", strings.Replace(load, "FILE", "{{trigger.path}}", 1)))
			b.deliver(name)
			id = b.play("load n1")
			b.remove(name)
			b.wantStop(mustPaste(b.Sim, "retry "+id).Session, "is gone")
		}
	})
}

func TestSimRetryAsIsEndsTheWarning(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		b.play("load n1")
		b.overwrite("a.csv")
		wantNotices(b.Sim, b.ops, "job-file-changed", "warning")
		wantRuns(b.Sim, mustPaste(b.Sim, "retry u --as-is").Session, "load n1")
		wantNotices(b.Sim, b.ops, "job-file-changed", "warning ok")
	})
}

func TestSimRenameLosesAndRepeatsNoFile(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		b.play()
		finish := b.upload("b.csv")
		b.setTrigger("second", "u", "")
		b.removeTrigger("in")
		finish()
		b.play()
		b.has("a b", "")
		wantNotices(b.Sim, b.ops, "job-file-changed", "")

		b.put("c.csv")
		b.removeTrigger("second")
		wantSaid(b.Sim, "job-file-changed", "trigger second was removed", "/c.csv;")
		wantNotices(b.Sim, b.ops, "job-file-changed", "warning")
		b.deliver("d.csv")
		b.setTrigger("second", "u", "")
		time.Sleep(settling)
		b.has("a b c d", "")
		wantNotices(b.Sim, b.ops, "job-file-changed", "warning ok")

		b.stop()
		b.put("e.csv")
		setTrigger(b.Sim, fmt.Sprintf("{name: third, start: {unit: u}, file: {on: n1, path: '%s/*.csv', settled: 1s}}", b.dir))
		change(b.Sim, kinds.Triggers, resource.Change{Remove: "second"})
		b.Transfer()
		b.start()
		b.poll()
		time.Sleep(settling)
		b.has("a b c d e", "")
	})
}

func TestSimOlderTriggerInheritsNothing(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.setTrigger("added", "u", "")
		b.put("a.csv")
		b.removeTrigger("added")
		wantSaid(b.Sim, "job-file-changed", "trigger added was removed", "a.csv")
		time.Sleep(settling)
		b.has("a", "")
	})
}

func TestSimWaivingTakesEffectAtOnce(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		id := b.play("load n1")
		waiveWorkOf(b.Sim, wantSaid(b.Sim, "job-failed"))
		wantRefusal(b.Sim, "retry u", workfact.NoneOpen)
		wantText(b.Sim, mustPaste(b.Sim, "retry "+id).Note, "this work was waived by")
		_, err := paste(b.Sim, "retry "+id)
		wantText(b.Sim, fmt.Sprint(err), "already running")
	})
}

func TestSimChangeThatNoJobReadsStaysAWarning(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		setUnit(b.Sim, "{id: u, jobs: [{id: load, on: n1, run: {command: 'x {{trigger.path}}'}}, {id: report, when: {job: load}"+onN1+"]}")
		b.deliver("a.csv")
		id := b.play("report n1")
		b.overwrite("a.csv")
		wantRefusal(b.Sim, "retry u --as-is", workfact.OlderFileRead)
		wantText(b.Sim, mustPaste(b.Sim, "retry u --as-is --from report").Note, "keeps load from before", "--as-is --from JOB")
		b.play()
		wantNotices(b.Sim, b.ops, "job-file-changed", "warning")
		wantRuns(b.Sim, mustPaste(b.Sim, "retry "+id+" --as-is --from load").Session, "load n1, report n1")
		wantNotices(b.Sim, b.ops, "job-file-changed", "warning ok")
	})
}

func TestSimLaterFileMayHaveBeenMovedOverIt(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		setUnit(b.Sim, "{id: u, jobs: [{id: take, on: n1, run: {command: 'mv {{trigger.path}} /work'}}, {id: load, when: {job: take}"+onN1+"]}")
		fail := func() string {
			id := b.play("load n1")
			b.remove("orders.csv")
			time.Sleep(settling)
			return id
		}
		b.deliver("orders.csv")
		monday := fail()
		b.deliver("orders.csv")
		tuesday := fail()
		wantRefusal(b.Sim, "retry "+monday, workfact.FileOvertaken)
		_, err := checked(b.Sim, futago.JobOperation{Session: monday, Verb: "resume"})
		if !fact.Is(fact.InError(err), workfact.FileOvertaken) {
			b.Errorf("got %v, want the same refusal of a resume", err)
		}

		b.setTrigger("in", "u", "disabled: true")
		b.deliver("orders.csv")
		mustPaste(b.Sim, "retry "+listed(b.Sim, "u")[2].ID) // its first session is by hand
		wednesday := fail()
		wantRefusal(b.Sim, "retry "+tuesday, workfact.FileOvertaken)
		mustPaste(b.Sim, "retry "+wednesday)
		b.play()
		mustPaste(b.Sim, "retry "+monday+" --as-is")
	})
}

func TestSimWaitingFilesFollowTheirTrigger(t *testing.T) {
	runInbox(t, "", "alone: true", func(b *inbox) {
		b.deliver("a.csv")
		b.deliver("b.csv")
		setUnit(b.Sim, strings.Replace(fmt.Sprintf(fileUnit, ""), "id: u", "id: renamed", 1))
		b.setTrigger("in", "renamed", "alone: true")
		waiting := listed(b.Sim, "renamed")
		if len(waiting) != 1 || len(listed(b.Sim, "u")) != 0 {
			b.Errorf("the new unit has %+v, want the waiting file, so that the old one gives nothing up", waiting)
		}
	})
}

// withoutFileAgent is an agent on every node but that of the files.
type withoutFileAgent struct{ connected }

func (withoutFileAgent) Presence(node futago.FacilityID) monitoring.Presence {
	return monitoring.Presence{Connected: node != "n1"}
}

func TestSimLongWaitForTheFilesAgentIsAnAlert(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		setUnit(b.Sim, "{id: u, jobs: [{id: load, on: n2, start_within: 8h, run: {command: load}}]}")
		b.deliver("a.csv")
		b.stop()
		b.SetAgents(withoutFileAgent{})
		b.Outage(12 * time.Minute)
		time.Sleep(10 * time.Second)
		wantSaid(b.Sim, "job-waiting", "job load of", "the agent of n1 does not answer")
	})
}

func TestSimFileThatIsGivenUpRaisesNoAlert(t *testing.T) {
	runInbox(t, "", "limit: {sessions: 1, within: 1h}", func(b *inbox) {
		b.deliver("a.csv", "b.csv")
		b.play()
		change(b.Sim, kinds.Triggers, resource.Change{Remove: "in"})
		wantText(b.Sim, giveUp(b.Sim, resource.Change{Remove: "u"}), "gives up", "b.csv")
		time.Sleep(settling)
		b.has("a", "")
		wantNotices(b.Sim, b.ops, "job-not-started", "")
	})
}
