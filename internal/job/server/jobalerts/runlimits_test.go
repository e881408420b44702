package jobalerts_test

import (
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

func runningIn(s *tasktest.Sim, id string) []futago.SessionRun {
	return slices.DeleteFunc(sessionRuns(s, id), func(r futago.SessionRun) bool { return r.State != futago.JobRunning })
}

func exit(s *tasktest.Sim, r futago.SessionRun, code int, stdout string) {
	output := futago.Output{Size: uint64(len(stdout)), Tail: []byte(stdout)}
	s.Must(s.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunExited, ExitCode: code, Stdout: output}}))
}

// Runs fail and hang, leaders change and the unit is edited. Retries bring every node to its end
// once, two at a time, and each with its own value.
func TestSimRollingJobThroughFailoversAndRepairs(t *testing.T) {
	const unit = `{id: u, variables: [{name: SNAP, job: make, pattern: 'made (\S+)', per_node: true}], jobs: [
		{id: make, on: ALL, at_once: 2, timeout: 1m, run: {command: x}},
		{id: use, on: ALL, at_once: 2, timeout: 1m, when: {job: make}, run: {command: y, env: {OWN: '{{SNAP}}'}}}]}`
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		nodes := []futago.FacilityID{"n1", "n2", "n3", "n4", "n5"}
		s.AddNodes(nodes...)
		s.Must(s.Propose(&command.ChangeRepository{Revision: 1, Change: futago.RepositoryChange{Scopes: []futago.Scope{{ID: "ALL", Nodes: nodes}}}}))
		setUnit(s, unit)
		time.Sleep(time.Second)
		id := startSession(s, "u")
		done, faults := map[string]int{}, 4
		for range 100 {
			time.Sleep(2 * time.Second)
			runs := runningIn(s, id)
			if len(runs) > 2 {
				s.Fatalf("%d run at once", len(runs))
			}
			if len(runs) == 0 && len(unfinished(s, "u")) == 0 {
				break
			}
			if len(runs) == 0 {
				if s.Rand.IntN(2) == 0 {
					setUnit(s, "{description: "+id+", "+unit[1:]) // the retry needs a new session
				}
				id = mustPaste(s, "retry u").Session
				continue
			}
			r := runs[s.Rand.IntN(len(runs))]
			order, err := s.Replica().Store.Run(s.Context(), r.Run)
			s.Must(err)
			if own := order.Batch.Order.Env["OWN"]; r.Job == "use" && own != "good-"+string(r.Node) {
				s.Errorf("%s gets %q", r.Node, own)
			}
			beginRun(s, r)
			if faults == 0 || s.Rand.IntN(3) > 0 {
				done[string(r.Job)+" "+string(r.Node)]++
				exit(s, r, 0, "made good-"+string(r.Node))
				continue
			}
			faults--
			s.Disturb()
			s.Heal()
			time.Sleep(70 * time.Second)
			if order, err = s.Replica().Store.Run(s.Context(), r.Run); err != nil || order.Stop == nil {
				s.Errorf("%s is not stopped at its timeout: %v", r.Run, err)
			}
			exit(s, r, 143, "made half-"+string(r.Node))
		}
		if len(done) != 2*len(nodes) || slices.Max(slices.Collect(maps.Values(done))) != 1 {
			s.Errorf("these have succeeded: %v", done)
		}
	})
}

func TestSimRollingJobContinuesWithoutItsFailedNode(t *testing.T) {
	for name, repair := range map[string]func(*tasktest.Sim) string{
		"accepted": func(s *tasktest.Sim) string { return mustPaste(s, "accept u patch").Session },
		"unmanaged": func(s *tasktest.Sim) string {
			s.Edit(func(e *node.Edit) error {
				return e.PutNode(futago.Node{ID: "n2", Platform: futago.PlatformLinux, Unmanaged: true})
			})
			return mustPaste(s, "retry u").Session
		},
		"out of the scope": func(s *tasktest.Sim) string {
			s.Edit(func(e *node.Edit) error {
				return e.PutScope(futago.Scope{ID: "APP", Nodes: []futago.FacilityID{"n1", "n3"}})
			})
			return mustPaste(s, "retry u").Session
		},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) { continueRolling(s, repair) })
		})
	}
}

func continueRolling(s *tasktest.Sim, repair func(*tasktest.Sim) string) {
	ops := s.RouteAll()
	nodes := []futago.FacilityID{"n1", "n2", "n3"}
	s.AddNodes(nodes...)
	s.Must(s.Propose(&command.ChangeRepository{Revision: 1, Change: futago.RepositoryChange{Scopes: []futago.Scope{{ID: "APP", Nodes: nodes}}}}))
	setUnit(s, "{id: u, jobs: [{id: patch, on: APP, at_once: 1, run: {command: x}}, {id: after, on: n1, when: {job: patch}, run: {command: y}}]}")
	time.Sleep(time.Second)
	id := startSession(s, "u")
	var ran []string
	for range 5 {
		time.Sleep(5 * time.Second)
		runs := runningIn(s, id)
		if len(runs) == 0 {
			id = repair(s)
			continue
		}
		ran = append(ran, string(runs[0].Job)+" "+string(runs[0].Node))
		beginRun(s, runs[0])
		exit(s, runs[0], map[futago.FacilityID]int{"n2": 1}[runs[0].Node], "")
	}
	time.Sleep(5 * time.Second)
	if want := []string{"patch n1", "patch n2", "patch n3", "after n1"}; !slices.Equal(ran, want) || len(unfinished(s, "u")) > 0 {
		s.Errorf("got %q, want %q and no unfinished work", ran, want)
	}
	if told := ops.Notices("job-failed"); len(told) != 2 || told[1].Priority != alert.Removed {
		s.Errorf("got %+v, want the failure, and an end that is no recovery", told)
	}
}

func TestSimBusyScheduleSkipsQuietly(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("n1")
		setUnit(s, "{id: u, alone: true, jobs: [{id: a, on: n1, hold: true, run: {command: x}}]}")
		time.Sleep(time.Second)
		byHand := startSession(s, "u")
		setTrigger(s, "{name: t, start: {unit: u}, schedule: {cron: '* * * * *'}, if_busy: skip}")
		count := func() int {
			page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{})
			s.Must(err)
			return len(page.Sessions)
		}
		time.Sleep(61 * time.Minute)
		ops.Await("job-delayed", alert.Warning)
		whileBusy := count()
		operate(s, byHand, "a", "release")
		playSession(s, byHand)
		time.Sleep(200 * time.Second)
		if whileBusy != 1 || count() != 2 || len(unfinished(s, "u")) != 0 {
			s.Errorf("%d sessions while it was busy, and %d afterwards", whileBusy, count())
		}
		wantNotices(s, ops, "job-not-started", "")
	})
}

func TestSimMessagesHaveOutputWithoutCredentials(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.Channel("owner")
		s.Set(alert.Routes, `{"name":"owner","priorities":["critical","info"],"channels":["owner"],"group_wait":"0s"}`)
		s.AddNodes("n1")
		setUnit(s, `{id: u, variables: [{name: TOKEN, job: login, pattern: 'token=(\S+)'}], jobs: [
			{id: login, on: n1, notify: [end, output], run: {command: x}},
			{id: use, on: n1, run: {command: 'y {{TOKEN}}'}}]}`)
		time.Sleep(time.Second)
		id := startSession(s, "u")
		for code, output := range []string{"token=abcd1234", "abcd1234 is refused"} {
			r := runningIn(s, id)[0]
			beginRun(s, r)
			exit(s, r, code, output)
			time.Sleep(5 * time.Second)
		}
		ended, failed := ops.Await("job-ended", alert.Info), ops.Await("job-failed", alert.Critical)
		if ended.Detail != "login (n1), stdout:\ntoken=********" || failed.Detail != "use (n1), stdout:\n******** is refused" {
			s.Errorf("got %q and %q", ended.Detail, failed.Detail)
		}
		wantText(s, failed.Message, "TOKEN=********")
	})
}

// A job prints what another has found, in any attempt and under any leader.
func TestSimMessageMasksSecretsOfOtherJobs(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("n1", "n2")
		setUnit(s, `{id: u, variables: [{name: V, type: secret, job: login, pattern: '.+'}], jobs: [
			{id: login, on: n1, repeat: {times: 3, until: [normal], interval: 1s}, run: {command: x}},
			{id: leak, on: n2, when: {job: login}, run: {command: y}}]}`)
		time.Sleep(time.Second)
		id := startSession(s, "u")
		var printed, want string
		for failures := s.Rand.IntN(3); failures >= 0; failures-- {
			r := runningIn(s, id)[0]
			value := "value-" + strconv.Itoa(failures)
			sealed, err := replicatest.Keys{}.Seal(kinds.JobSecretPrefix + value)
			s.Must(err)
			beginRun(s, r)
			s.Must(s.Propose(&command.EndRun{Result: futago.RunResult{
				Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunExited, ExitCode: failures,
				Captured: map[string]string{"V": sealed.Reveal()}, WholeValues: true,
			}}))
			printed, want = printed+value+",", want+futago.Masked+","
			s.Disturb()
			s.Heal()
			time.Sleep(5 * time.Second)
		}
		r := runningIn(s, id)[0]
		beginRun(s, r)
		exit(s, r, 1, printed)
		if got := ops.Await("job-failed", alert.Critical).Detail; got != "leak (n2), stdout:\n"+want {
			s.Errorf("got %q", got)
		}
	})
}
