package jobalerts_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm/command"
)

const closedCalendar = `{"name":"never","time_zone":"UTC","rules":[{"days":["2001-01-01"]}]}`

// reopen keeps a file open for writing for some time, and returns when that ends.
func (b *inbox) reopen(name string, d time.Duration) time.Time {
	f, err := os.OpenFile(filepath.Join(b.dir, name), os.O_WRONLY, 0)
	b.Must(err)
	time.AfterFunc(d, func() { _ = f.Close() })
	return time.Now().Add(d)
}

func TestSimFileOfAClosedDayIsOwed(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.Set(kinds.Calendars, closedCalendar)
		for _, unit := range []string{fmt.Sprintf(fileUnit, "calendar: never, "), "{id: u, jobs: [{id: load, calendar: never" + onN1 + "]}"} {
			setUnit(b.Sim, unit)
			b.deliver("a.csv")
			wantSaid(b.Sim, "job-not-started", "calendar never", "futago job retry")
			wantRuns(b.Sim, mustPaste(b.Sim, "retry u").Session, "load n1")
			left := openAlerts(b.Sim, "job-*")
			if len(left) > 0 {
				b.Fatalf("got %+v, want no alert", left)
			}
		}
	})
}

func TestSimCalendarsSkipNoFileSilently(t *testing.T) {
	const (
		reads  = ", on: n1, run: {command: 'x {{trigger.path}}'}}"
		readsF = ", on: n1, run: {command: 'x {{F}}'}}"
		calls  = "{id: first" + onN1 + ", {id: call, when: {job: first}, start: {unit: inner, variables: {F: '{{trigger.path}}'}}}"
	)
	for name, c := range map[string]struct {
		jobs, inner, runs string
		owed              bool
	}{
		"one job":      {jobs: "{id: first" + onN1 + ", {id: load, when: {job: first}, calendar: never" + reads, runs: "first n1, load n1", owed: true},
		"then a move":  {jobs: "{id: load, calendar: never" + reads + ", {id: move, when: {job: load}" + reads, runs: "load n1, move n1", owed: true},
		"nested unit":  {jobs: calls, inner: "calendar: never, jobs: [{id: load" + readsF + "]", runs: "first n1, load n1", owed: true},
		"nested job":   {jobs: calls, inner: "jobs: [{id: load, calendar: never" + readsF + ", {id: sum, calendar: nor" + onN1 + "]", runs: "first n1, load n1", owed: true},
		"no path":      {jobs: "{id: call, start: {unit: inner, variables: {F: x}}}", inner: "calendar: never, jobs: [{id: load" + onN1 + "]", runs: "load n1", owed: true},
		"both closed":  {jobs: "{id: load, calendar: never" + reads + ", {id: other, calendar: nor" + reads, runs: "load n1", owed: true},
		"alternatives": {jobs: "{id: other, calendar: never" + reads + ", {id: load, calendar: always" + reads, runs: "load n1"},
		"month end":    {jobs: "{id: load" + reads + ", {id: sum, calendar: never" + onN1, runs: "load n1"},
	} {
		t.Run(name, func(t *testing.T) {
			runInbox(t, "", "", func(b *inbox) {
				b.Set(kinds.Calendars, closedCalendar)
				b.Set(kinds.Calendars, "%s", strings.Replace(closedCalendar, "never", "nor", 1))
				b.Set(kinds.Calendars, `{"name":"always","time_zone":"UTC","rules":[{"days":["01-01..12-31"]}]}`)
				if c.inner != "" {
					setUnit(b.Sim, "{id: inner, variables: [{name: F, ask: file}], "+c.inner+"}")
				}
				setUnit(b.Sim, "{id: u, jobs: ["+c.jobs+"]}")
				b.deliver("a.csv")
				if c.owed {
					wantSaid(b.Sim, "job-not-started", "calendar never did not", "futago job retry")
					mustPaste(b.Sim, "retry u")
				}
				wantRuns(b.Sim, openSession(b.Sim, "u"), c.runs)
				left := listed(b.Sim, "")
				if len(left) > 0 {
					b.Fatalf("got %+v, want no unfinished work", left)
				}
			})
		})
	}
}

func TestSimLoadedFileIsNotDeliveredAgain(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		setUnit(b.Sim, "{id: u, jobs: [{id: load, on: n1, run: {command: 'x {{trigger.path}}'}}, {id: post, when: {job: load}"+onN1+"]}")
		for failing, repair := range map[string]string{"post n1": "retry u", "load n1": "accept u load"} {
			b.deliver("a.csv")
			b.play(failing)
			b.deliver("a.csv")
			b.play()
			wantRefusal(b.Sim, repair, workfact.ReplacedAfterUse)
			wantRefusal(b.Sim, "retry u --as-is --from load", workfact.FileReplaced)
			id := mustPaste(b.Sim, repair+" --as-is").Session
			b.wantStart(id)
			wantRuns(b.Sim, id, "post n1")
		}
	})
}

func TestSimRetryKeepsNoStaleCopy(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		setUnit(b.Sim, "{id: u, jobs: [{id: copy, on: n2, transfer: {from: n1, path: '{{trigger.path}}', directory: /work}}, {id: load, when: {job: copy}"+onN1+"]}")
		b.deliver("a.csv")
		b.play("load n1")
		b.write(filepath.Join(b.dir, "a.csv"))
		_, err := paste(b.Sim, "retry u --as-is")
		wantText(b.Sim, fmt.Sprint(err), "--as-is --from load,", "first undo what copy.receive did", "--as-is --from copy")
		wantRuns(b.Sim, mustPaste(b.Sim, "retry u --as-is --from copy").Session, "copy.send n1, copy.receive n2, load n1")
	})
}

func TestSimRetryWaitsForAWriter(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		for _, node := range []string{"n1", "n2"} {
			setUnit(b.Sim, "{id: u, jobs: [{id: load, on: "+node+", run: {command: 'x {{trigger.path}}'}}]}")
			b.deliver("a.csv")
			b.play("load " + node)
			closed := b.reopen("a.csv", 3*time.Second)
			b.wantStart(mustPaste(b.Sim, "retry u --as-is").Session)
			if time.Now().Before(closed) {
				b.Fatalf("the job on %s starts while the file is open", node)
			}
			b.play()
		}
	})
}

func TestSimFileWaitsForTheSessionOfItsPath(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		first := openSession(b.Sim, "u")
		b.remove("a.csv")
		b.deliver("a.csv", "b.csv")
		b.has("a b", "a waiting")
		play(b.Sim, first)
		time.Sleep(settling)
		b.has("a b a", "")
	})
}

func TestSimAlertOfAReplacedFileAdvisesNoRetry(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		b.play("load n1")
		b.deliver("a.csv")
		time.Sleep(10 * time.Second)
		wantSaid(b.Sim, "job-failed", "has been replaced", "futago job waive")
		b.play("load n1")
		wantSaid(b.Sim, "job-failed", "futago job owed u")
	})
}

func TestSimNestedDecisionByTheOuterUnit(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		setUnit(b.Sim, "{id: inner, jobs: [{id: load, on: ALL, run: {command: x}}]}")
		setUnit(b.Sim, "{id: u, jobs: [{id: call, start: {unit: inner}}]}")
		b.deliver("a.csv")
		outer, inner := openSession(b.Sim, "u"), openSession(b.Sim, "inner")
		for _, target := range []string{"u", outer} {
			ends := map[futago.FacilityID]futago.RunEnd{"n1": futago.RunIndeterminate, "n2": futago.RunExited}
			for _, r := range sessionRuns(b.Sim, inner) {
				beginRun(b.Sim, r)
				b.Must(b.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: ends[r.Node], ExitCode: 3}}))
			}
			wantRefusal(b.Sim, "retry "+target, workfact.Undecided)
			mustPaste(b.Sim, "retry "+target+" --unknown")
		}
		wantRuns(b.Sim, outer, "load n1, load n2")
	})
}

func TestSimStopKeepsTheDoubtOfARun(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		id := openSession(b.Sim, "u")
		r := b.nextRun(id)
		beginRun(b.Sim, r)
		b.Must(b.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunIndeterminate, Detail: "it may still be running"}}))
		wantRefusal(b.Sim, "waive u", workfact.StillOpen)
		operate(b.Sim, id, "", futago.JobVerbStop)
		wantSaid(b.Sim, "job-failed", "was asked to stop, and its outcome is unknown", "it ran on n1 (it may still be running)")
		mustPaste(b.Sim, "waive u")
	})
}

func TestSimAsIsLoadsNoUnrecordedSuccessor(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		for _, node := range []string{"n1", "n2"} {
			setUnit(b.Sim, "{id: u, jobs: [{id: load, on: "+node+", run: {command: 'x {{trigger.path}}'}}]}")
			b.deliver("r.csv")
			monday := b.play("load " + node)
			finish := b.upload("r.csv")
			wantRefusal(b.Sim, "retry "+monday, workfact.FileGone)
			b.wantStop(mustPaste(b.Sim, "retry "+monday+" --as-is").Session, "has been replaced")
			finish()
			b.wantStart(openSession(b.Sim, "u"))
			b.play()
		}
	})
}

func TestSimRepairNeedsItsVariables(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		const unit = "{id: u, variables: [{name: F, job: b, pattern: 'f=(.+)'}], jobs: [{id: b" + onN1 + ", {id: c, when: {job: b}, on: n1, run: {command: 'x {{F}}'}}]}"
		setUnit(b.Sim, unit)
		b.deliver("a.csv")
		b.play("b n1")
		_, err := paste(b.Sim, "accept u b")
		wantText(b.Sim, fmt.Sprint(err), "job c needs variable F", "--set F=VALUE", "--from b")
		_, err = paste(b.Sim, "accept u b --set G=x")
		wantText(b.Sim, fmt.Sprint(err), `no variable "G"`)
		play(b.Sim, mustPaste(b.Sim, "accept u b --set F=given").Session, "c n1")
		id := mustPaste(b.Sim, "retry u").Session
		run, err := b.Replica().Store.Run(b.Context(), b.nextRun(id).Run)
		b.Must(err)
		wantText(b.Sim, fmt.Sprint(run.Batch.Order.Command, run.Batch.Order.Env), "given")
		wantRuns(b.Sim, id, "c n1")

		b.deliver("b.csv")
		b.play()
		_, err = paste(b.Sim, "retry u")
		wantText(b.Sim, fmt.Sprint(err), "job c needs variable F")
		mustPaste(b.Sim, "retry u --set F=x --dry-run")
		_, err = paste(b.Sim, "retry u --from b --set F=x")
		wantText(b.Sim, fmt.Sprint(err), "accepted or kept")
		wantRuns(b.Sim, mustPaste(b.Sim, "retry u --from b").Session, "b n1")
	})
}
