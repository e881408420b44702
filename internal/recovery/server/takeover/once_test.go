package takeover_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func (n *night) owedBy(unit futago.JobID) work.UnfinishedWork {
	n.Helper()
	list := n.owed()
	i := slices.IndexFunc(list, func(w work.UnfinishedWork) bool { return w.Unit == unit })
	if i < 0 {
		n.Fatalf("%s owes nothing: %+v", unit, list)
	}
	return list[i]
}

func (n *night) latestSession(unit futago.JobID) string {
	sessions, err := ledger.Sessions(n.Context(), n.Replica(), futago.SessionQuery{Unit: unit})
	n.Must(err)
	return sessions[0].ID
}

// The snapshot has a file that waits for its turn. Its session starts before an agent has shown the revert.
func TestSimWaitingFileAfterARevert(t *testing.T) {
	for name, unit := range map[string]string{
		"own job":    importUnit,
		"nested job": `{id: feed, alone: true, jobs: [{id: s, start: {unit: inner}}]}`,
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				n := newNight(s)
				defer n.close()
				n.quiet()
				s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, unit)}))
				n.pass(2 * time.Second)
				n.agents[0].deliver()
				n.agents[0].deliver()
				n.pass(time.Second)
				n.agents[0].away = true
				first := n.agents[0].running[0]
				n.agents[0].running = nil
				s.Must(s.Propose(&command.PutTrigger{Trigger: read[futago.Trigger](s, "{name: feed, start: {unit: feed}, limit: {sessions: 1, within: 30s}, file: {on: back, path: '/feed/*.csv'}}")}))
				n.agents[0].end(first)
				n.pass(3 * time.Second)
				old := n.Backup()
				n.agents[0].away = false
				n.pass(time.Minute)
				losses["revert"](n, old)
				n.agents[0].away = true
				n.pass(5 * time.Second)
				n.agents[0].away = false
				n.pass(time.Minute)
				n.wantNoRepeat()
				if len(n.succeeded) != 2 || len(n.owed()) > 0 {
					s.Errorf("successes %v, owed %+v", n.succeeded, n.owed())
				}
			})
		})
	}
}

// The backup has work whose first job has failed. The lost time has retried it as far as the error handler.
func TestSimLostHandlerRunsOnce(t *testing.T) {
	for name, forgets := range map[string]bool{"remembered": false, "forgotten": true} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				n := newNight(s)
				defer n.close()
				n.feeding, n.failing = false, "b"
				n.untilRunning("b")
				n.pass(20 * time.Second)
				n.quiet()
				id := n.owedBy("chain").ID
				old := n.Backup()
				n.failing = "c"
				n.run("job retry " + id)
				n.pass(50 * time.Second)
				if forgets {
					n.agents[0].install()
				}
				losses["restore"](n, old)
				n.pass(40 * time.Second)
				n.run("job accept " + id + " b")
				n.pass(5 * time.Second)
				said := n.run("job retry " + id)
				n.pass(40 * time.Second)
				n.wantNoRepeat()
				if n.succeeded[id+" sorry"] != 1 || strings.Contains(said, "--unknown") != forgets {
					s.Errorf("successes %v, after: %s", n.succeeded, said)
				}
			})
		})
	}
}

// A session that has only kept a failure must not repeat that job once another session has done it.
func TestSimResumeAfterAccept(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		n := newNight(s)
		defer n.close()
		const pair = `{id: chain, every_run: true, jobs: [{id: a, on: back, run: {command: a}}, {id: b, on: back, run: {command: b}}]}`
		s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, pair)}))
		n.feeding, n.failures = false, 100
		n.untilRunning("a")
		n.pass(20 * time.Second)
		n.quiet()
		id := n.owedBy("chain").ID
		edited := strings.Replace(pair, "command: b", "command: corrected", 1) // so accept needs a new session
		s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, edited)}))
		n.run("job accept " + id + " a")
		n.pass(3 * time.Second)
		accepting := n.latestSession("chain")
		n.run("job retry " + id)
		n.pass(20 * time.Second)
		n.run("session resume " + accepting)
		n.pass(20 * time.Second)
		if n.succeeded[id+" b"] != 1 {
			s.Errorf("b has succeeded %d times, want 1", n.succeeded[id+" b"])
		}
	})
}
