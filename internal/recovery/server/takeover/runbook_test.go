package takeover_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/command"
)

// procedures are those of the runbook and the recovery reference. Each begins with the group on host b.
var procedures = map[string]func(*site){
	"restart a host": func(w *site) {
		w.undisturbed(0, func(h *host) { w.boot(h) })
	},
	"revert a manager": func(w *site) {
		snapshots := map[*host]disks{w.a: w.a.snapshot(), w.b: w.b.snapshot()}
		w.pass(10*time.Second, 20*time.Second)
		w.undisturbed(1, func(h *host) {
			h.disks = snapshots[h]
			w.boot(h)
		})
	},
	"replace a host": func(w *site) {
		w.undisturbed(1, func(h *host) {
			h.disks = newDisks()
			h.empty = true
			w.boot(h)
		})
	},
	"seize without a loss": func(w *site) {
		w.untilAJobRuns()
		w.Seize(w.Backup(), time.Second, groupdef.Takeover{ID: "1", Complete: true})
		w.pass(10*time.Second, 20*time.Second)
		w.wantNoDecision()
	},
	"permanent loss, and the host returns": func(w *site) {
		other := w.takeOver()
		w.boot(w.b)
		if again := w.abandon(other); again != nil && w.without == "" {
			w.Errorf("the loss of %v is recorded twice", again)
		}
	},
	"permanent loss, with accept-loss": func(w *site) {
		w.takeOver()
		w.acceptLoss(w.a)
		w.boot(w.b)
	},
	"revert inside the window, and keep the leader's history": func(w *site) {
		w.until("a quiet moment", w.quiet)
		old := w.Backup()
		w.AddNodes("forgotten")
		other := w.history()
		w.pass(time.Second, 2*time.Second)
		other.Ended = time.Now()
		w.powerOff(w.a)
		w.Seize(old, 3*time.Second, groupdef.Takeover{}) // nobody knows that it has gone back
		w.pass(20*time.Second, 70*time.Second)
		w.wantNoDecision()
		w.untilAJobRuns()
		w.abandon(other)
		w.boot(w.a)
		w.ops.Await("restored", alert.Info)
		if fact.Find(fact.All(w.decisions()...), clusterfact.LostSessions) != nil {
			w.Error("a session is held that began after the other history")
		}
	},
	"permanent loss after a stop, and the host returns": func(w *site) {
		old := w.Backup()
		w.a.cut = true
		w.operate(futago.GroupVerbStop, "")
		w.until("the stop", func() bool { return !w.serves() })
		w.powerOff(w.b)
		w.Seize(old, 3*time.Second, groupdef.Takeover{ID: "1"})
		w.a.cut = false
		w.pass(time.Second, 5*time.Second)
		w.boot(w.b)
		w.pass(10*time.Second, 15*time.Second)
		if w.serves() || !w.state().Awaits {
			w.Fatalf("state %+v, want the group to wait for an operator", w.state())
		}
		w.operate(futago.GroupVerbStop, "")
		if w.state().Awaits {
			w.Error("the group still waits after the stop is confirmed")
		}
		w.operate(futago.GroupVerbStart, "")
	},
	"two histories, and keep the stopped manager's": func(w *site) {
		w.until("a quiet moment", w.quiet)
		shared := w.Backup()
		kept := w.state() // that history has moved the group, and then lost its leader
		kept.Step++
		kept.Grant++
		kept.Host = w.a.id
		w.Must(w.Propose(&command.StepGroup{State: kept, Term: w.Replica().Machine.Applied().Term}))
		moved := w.Backup()
		w.Seize(shared, time.Second, groupdef.Takeover{})
		w.operate("hold", "")
		w.pass(2*time.Second, 3*time.Second)
		starts := w.starts
		w.Seize(moved, 3*time.Second, groupdef.Takeover{ID: "1"})
		w.pass(10*time.Second, 15*time.Second)
		if w.starts != starts || w.b.grant == 0 || !w.state().Held {
			w.Fatalf("state %+v, want the group held and running, without a restart", w.state())
		}
		w.operate("release", "")
	},
	"restore beside a silent host that holds the group": func(w *site) {
		backup := w.Backup()
		w.a.cut = true
		w.disconnect()
		w.until("host b to continue alone", func() bool { return w.b.peerOutdated })
		w.operate("hold", "")
		w.pass(2*time.Second, 3*time.Second)
		w.a.cut, w.b.cut = false, true
		w.Restore(backup, time.Second)
		w.pass(time.Second, 2*time.Second)
		if w.status("files").Whole() != futago.GroupUnheard {
			w.Errorf("the group is shown as %s while host b may run it", w.status("files").Whole())
		}
		if w.without == hostWait {
			w.confirmOff(w.b)
		}
		w.operate(futago.GroupVerbStart, "")
		w.pass(2*time.Second, 3*time.Second)
		w.operate(mirror.AcceptLoss, w.a.id) // the mirror would otherwise wait by itself
		w.pass(20*time.Second, 25*time.Second)
		w.powerOff(w.b)
		w.acknowledged = maps.Clone(w.a.files)
		w.confirmOff(w.b)
		w.until("the start", w.serves)
		w.b.cut = false
		w.boot(w.b)
	},
	"takeover after a group was created": func(w *site) {
		w.loseDefinition(func(old []byte) { w.Seize(old, time.Second, groupdef.Takeover{ID: "1"}) })
	},
	"takeover after a group was changed": func(w *site) {
		w.setWeb("old")
		w.loseDefinition(func(old []byte) { w.Seize(old, time.Second, groupdef.Takeover{ID: "1"}) })
	},
	"restore after a group was created": func(w *site) {
		w.loseDefinition(func(old []byte) { w.Restore(old, time.Second) })
	},
	"restore after a group was changed": func(w *site) {
		w.setWeb("old")
		w.loseDefinition(func(old []byte) { w.Restore(old, time.Second) })
	},
	"restore": func(w *site) {
		backup := w.backUpAndContinue()
		w.powerOff(w.a)
		w.powerOff(w.b)
		w.Restore(backup, time.Minute)
		w.boot(w.a)
		w.boot(w.b)
		w.pass(10*time.Second, 20*time.Second)
		if w.serves() {
			w.Error("the group has started by itself")
		}
		w.wantDecisions(clusterfact.LostSessions, clusterfact.LostWork)
		w.operate(futago.GroupVerbStart, "")
	},
	"restore between two moves": func(w *site) {
		backup := w.backUpAndContinue()
		w.moveTo(w.a)
		w.restoreAndAdopt(backup)
	},
	"restore, and move before the agent has told": func(w *site) {
		backup := w.backUpAndContinue()
		w.mover.silent = true
		w.restoreAndAdopt(backup)
		w.moveTo(w.a)
		w.mover.silent = false
	},
	"restore beside a held group": func(w *site) {
		backup := w.backUpAndContinue()
		w.operate("hold", "")
		w.pass(4*time.Second, 5*time.Second)
		starts := w.starts
		w.Restore(backup, time.Minute)
		w.pass(10*time.Second, 20*time.Second)
		if w.starts != starts || !w.serves() || !w.state().Held {
			w.Errorf("state %+v, want the group held and running, without a restart", w.state())
		}
		w.operate("release", "")
	},
}

func (w *site) moveTo(h *host) {
	w.operate(futago.GroupVerbMove, h.id)
	w.until("the move", func() bool { return h.grant != 0 && w.healthy() })
	w.pass(5*time.Second, 10*time.Second)
}

// restoreAndAdopt restores the managers so quickly that the group continues.
func (w *site) restoreAndAdopt(backup []byte) {
	w.Restore(backup, time.Second)
	w.pass(10*time.Second, 20*time.Second)
	w.until("the adoption", w.healthy)
}

// undisturbed powers either host off with its manager, and brings it back. That loses nothing.
func (w *site) undisturbed(fullCopies int, bringBack func(*host)) {
	h := []*host{w.a, w.b}[w.Rand.IntN(2)]
	w.powerOff(h)
	w.Kill(h.id)
	w.pass(time.Second, 40*time.Second)
	bringBack(h)
	w.Start(h.id)
	w.until("a healthy mirror", w.healthy)
	w.wantNoDecision()
	if w.fullCopies != fullCopies && w.without == "" {
		w.Errorf("%d full copies, want %d", w.fullCopies, fullCopies)
	}
}

func (w *site) untilAJobRuns() {
	w.until("a job with a successor", func() bool {
		return slices.ContainsFunc(w.started, func(r futago.Run) bool { return r.Batch.Order.Command == "x" })
	})
}

// backUpAndContinue returns the database as it was during a job session, and lets more sessions run.
func (w *site) backUpAndContinue() []byte {
	w.untilAJobRuns()
	backup := w.Backup()
	w.breakNode()
	w.pass(65*time.Second, 75*time.Second)
	return backup
}

// takeOver cuts host a off, lets host b continue alone and powers that off. Then it runs
// futago recover --lost --confirm-off b on host a. It returns the history of b.
func (w *site) takeOver() (other takeover.Other) {
	w.untilAJobRuns()
	old := w.Backup()
	w.breakNode()
	w.a.cut = true
	w.disconnect()
	w.pass(65*time.Second, 75*time.Second)
	w.powerOff(w.b)
	other = w.history()
	w.Seize(old, 20*time.Second, groupdef.Takeover{ID: "1", Off: true, Complete: w.without == commonStep})
	w.a.cut = false
	for _, e := range w.spooled {
		w.deliver(e)
	}
	w.pass(35*time.Second, 40*time.Second)
	if w.without == "" {
		w.wantDecisions(clusterfact.LostMirror, clusterfact.LostSessions, clusterfact.LostWork)
		w.ops.Await("restored", alert.Info)
	}
	return other
}

// quiet reports whether nothing runs, and nothing is due for some seconds.
func (w *site) quiet() bool {
	idle := func(last time.Time) bool {
		return time.Since(last) > 5*time.Second && time.Since(last) < 15*time.Second
	}
	return idle(w.lastEvent) && idle(w.agent.lastStep) && time.Now().Second() > 5 && time.Now().Second() < 50
}

// history describes the leader's, as futago recover does.
func (w *site) history() takeover.Other {
	other := takeover.Other{ID: "other", Ended: time.Now()}
	for i := uint64(1); i <= w.Replica().Machine.Applied().Index; i++ {
		m, err := w.Replica().Store.Milestone(w.Context(), i)
		if err == nil {
			other.Milestones = append(other.Milestones, m)
		}
	}
	return other
}

// abandon is futago recover on the host that has the other history.
func (w *site) abandon(other takeover.Other) *futago.Period {
	if w.without == commonStep {
		return nil
	}
	period, err := takeover.Abandon(w.Context(), w.Leader().Env, w.Replica(), other)
	w.Must(err)
	return period
}

func (w *site) wantDecisions(kinds ...*fact.Kind) {
	w.Helper()
	got := fact.All(w.decisions()...)
	for _, kind := range kinds {
		if fact.Find(got, kind) == nil {
			w.Errorf("the status has %q, want %s", fact.Text(got), kind.Code)
		}
	}
}

func (w *site) wantNoDecision() {
	w.Helper()
	if w.decisions() != nil || len(w.ops.Notices("restored")) > 0 {
		w.Errorf("the status has %q, want no lost history", fact.Text(fact.All(w.decisions()...)))
	}
}

// follow plays a procedure, follows the advice, and uses the other copy. Everything must then work.
func (w *site) follow(procedure string) {
	defer w.agent.stop()
	defer w.mover.stop()
	procedures[procedure](w)
	w.until("a healthy mirror", func() bool { return w.healthy() && !w.state().Releasing })
	if len(w.violations) > 0 {
		return
	}
	w.decide()
	w.broken.Store(false)
	standby, checks, jobs := w.a, w.checks.Load(), len(w.ran)
	files, calls, exports := w.agent.files, w.agent.calls, w.agent.exports.Load()
	if standby.grant != 0 {
		standby = w.b
	}
	w.operate(futago.GroupVerbMove, "")
	w.until("the move", func() bool { return standby.grant != 0 })
	w.until("healthy checks", func() bool { return w.checks.Load() > checks+1 })
	w.breakNode()
	w.until("the repair of a new fault", func() bool { return w.ran[w.repair()] > 0 })
	w.untilAJobRuns()
	w.until("checks and jobs", func() bool { return w.checks.Load() > checks && len(w.ran) > jobs })
	w.until("files, calls, log lines and exports", func() bool {
		a := w.agent
		return w.ran[fmt.Sprint(files+1, ".csv")] > 0 && a.calls > calls && a.read == a.written && a.exports.Load() > exports
	})
	for i := 1; i <= files; i++ {
		name := fmt.Sprint(i, ".csv")
		w.require(w.ran[name] > 0 || w.waived[name], notLoaded)
	}
	w.mover.wantEachFile()
	w.until("the end of all decisions and lasting alerts", func() bool {
		lasting := func(a alert.Alert) bool {
			return a.Open() && (a.Name == "cron" || a.Name == "group-down" || a.Name == "group-mirror" || strings.HasPrefix(a.Name, "job-") && a.Priority == alert.Critical)
		}
		return w.healthy() && w.decisions() == nil && !slices.ContainsFunc(w.Alerts(alert.Query{}), lasting)
	})
}

// variants repeat most of another procedure, so the quick tier leaves them to make test-sim.
var variants = []string{
	"restart a host", "replace a host", "permanent loss, with accept-loss", "restore beside a held group",
	"takeover after a group was created", "restore after a group was changed", "restore, and move before the agent has told",
}

func TestSimRunbook(t *testing.T) {
	for name := range procedures {
		t.Run(name, func(t *testing.T) {
			if slices.Contains(variants, name) {
				tier.Lab(t)
			}
			tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
				w := newSite(s, "")
				w.follow(name)
				for violation := range w.violations {
					s.Errorf("%s\n%+v\n%v", violation, w.state(), w.ran)
				}
			})
		})
	}
}

func TestSimRunbookNeedsItsRules(t *testing.T) {
	for rule, c := range map[string]struct {
		procedure string
		want      []string
	}{
		stamps:     {"revert a manager", []string{fileLost}},
		hostWait:   {"restore beside a silent host that holds the group", []string{onTwoHosts}},
		movedNodes: {"restore between two moves", []string{ranTwice}},
		commonStep: {"permanent loss, and the host returns", []string{fileLost, ranTwice, repairedTwice}},
	} {
		t.Run(rule, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				w := newSite(s, rule)
				w.follow(c.procedure)
				for _, violation := range c.want {
					if !w.violations[violation] {
						s.Errorf("got %v, want that %s", w.violations, violation)
					}
				}
			})
		})
	}
}
