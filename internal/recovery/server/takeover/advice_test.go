package takeover_test

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/command"
)

// printedCommand finds the commands in a piece of advice.
var printedCommand = regexp.MustCompile(`futago (job (?:retry|accept|waive)|session (?:stop|release)) ([a-z0-9]{8,12}(?: (?:a|b|c|f|i|s|t|sorry|chain|outer|inner|feed|--unknown)\b)*)`)

func commandsIn(text string) (list []string) {
	for _, m := range printedCommand.FindAllStringSubmatch(text, -1) {
		list = append(list, m[1]+" "+m[2])
	}
	return list
}

// run carries out a command line, and returns what it prints.
func (n *night) run(line string) string {
	words := strings.Fields(line)
	verb, id, rest := words[1], words[2], words[3:]
	e, err := ledger.Ledger{Replica: n.Replica()}.Find(n.Context(), id)
	n.Must(err)
	unknown := slices.Contains(rest, "--unknown")
	if e != nil && (unknown || verb == "release") {
		n.allowed[e.ID] = true
	}
	var out work.WorkOutcome
	if words[0] == "session" {
		op := futago.JobOperation{Session: id, Verb: futago.JobVerb(verb), Job: futago.JobID(strings.Join(rest, ""))}
		_, err = n.Services().Jobs.OperateSession(n.Context(), tasktest.Actor(), op)
	} else {
		op := work.WorkOperation{Verb: verb, Unknown: unknown}
		for _, job := range rest {
			if verb == work.VerbAccept {
				op.Jobs = append(op.Jobs, futago.JobID(job))
			}
		}
		out, err = n.Services().Jobs.OperateWork(n.Context(), tasktest.Actor(), id, op)
	}
	if err != nil {
		out.Note = err.Error()
	}
	n.Note("futago %s: %s", line, out.Note)
	return out.Note
}

func inDoubt(j work.JobRecord) bool { return j.Lost && j.State == work.Unknown }

// choices returns what Futago advises for a piece of work, and what an operator may try besides.
func (n *night) choices(w work.UnfinishedWork) (printed, unasked []string) {
	printed = commandsIn(fact.Text(w.Obstacle))
	for _, a := range n.Alerts(alert.Query{}) {
		if strings.Contains(a.Message, w.ID) {
			printed = append(printed, commandsIn(a.Message)...)
		}
	}
	unasked = []string{"job retry " + w.ID, "job waive " + w.ID}
	for _, job := range w.Troubles() {
		unasked = append(unasked, "job accept "+w.ID+" "+string(job))
		if w.State == "unknown" && w.Session != "" && slices.ContainsFunc(w.Jobs, inDoubt) {
			unasked = append(unasked, "session start "+w.Session+" "+string(job), "session resume "+w.Session)
		}
	}
	if slices.Contains(n.held(), w.Session) {
		unasked = append(unasked, "session stop "+w.Session, "session stop "+w.Session, "session release "+w.Session)
	}
	return printed, unasked
}

// decideAtRandom takes any branch of the advice, also of that in a refusal, until nothing is left.
func (n *night) decideAtRandom() {
	pick := func(list []string) string { return list[n.Rand.IntN(len(list))] }
	for range 60 {
		list := n.owed()
		if len(list) == 0 && len(n.held()) == 0 {
			return
		}
		for _, w := range list {
			if path := w.Inputs["trigger.path"]; path != "" {
				n.files[path] = true
			}
			printed, unasked := n.choices(w)
			if w.State == "unknown" && len(printed) == 0 && slices.ContainsFunc(w.Jobs, inDoubt) {
				n.Errorf("no advice for %+v", w)
			}
			if w.State == "running" {
				continue
			}
			next := commandsIn(n.run(pick(slices.Concat(printed, unasked))))
			if len(next) > 0 && n.Rand.IntN(2) == 0 {
				n.run(pick(next))
			}
		}
		n.pass(4 * time.Second)
	}
	n.Fatalf("still owed: %+v\nheld: %v", n.owed(), n.held())
}

func (n *night) wantNoRepeat() {
	n.Helper()
	if n.repeated != nil {
		n.Errorf("%s: %v", ranTwice, n.repeated)
	}
}

func (n *night) wantCalm() {
	n.Helper()
	n.Await("the end of all job alerts and decisions", func() error {
		n.round()
		left, err := takeover.Decisions(n.Context(), n.Replica())
		n.Must(err)
		for _, a := range n.Alerts(alert.Query{}) {
			if strings.HasPrefix(a.Name, "job-") && a.Priority == alert.Critical {
				left = append(left, fact.Output(a.Name+": "+a.Message))
			}
		}
		if left != nil {
			return futago.Errorf(futago.CodeConflict, "%s", fact.Text(fact.All(left...)))
		}
		return nil
	})
}

// lose goes back to the moment at which job a has begun, after all the jobs of that minute have ended.
func (n *night) lose(loss string) {
	n.untilRunning("a")
	old := n.Backup()
	n.pass(108 * time.Second)
	losses[loss](n, old)
}

func TestSimAdvice(t *testing.T) {
	tier.Long(t)
	tasktest.Seeds(t, 12, func(s *tasktest.Sim) {
		n := newNight(s)
		defer n.close()
		n.failures = []int{0, 25}[s.Rand.IntN(2)]
		loss := slices.Sorted(maps.Keys(losses))[s.Rand.IntN(len(losses))]
		n.untilRunning("a")
		n.pass(s.Within(40 * time.Second))
		old := n.Backup()
		n.pass(65*time.Second + s.Within(30*time.Second))
		for _, w := range n.owed() { // the lost history has repairs too
			n.run("job retry " + w.ID)
		}
		n.pass(s.Within(20 * time.Second))
		losses[loss](n, old)
		n.feeding = false
		forgot := loss != "revert" && s.Rand.IntN(3) == 0
		for _, w := range n.agents {
			w.away = s.Rand.IntN(4) == 0
			if forgot {
				w.install()
			}
		}
		n.pass(5*time.Second + s.Within(30*time.Second))
		for _, w := range n.owed() { // nothing may have shown a revert yet
			if w.State == "failed" {
				n.run("job retry " + w.ID)
			}
		}
		for _, w := range n.agents {
			w.away = false
		}
		n.pass(4 * time.Second)
		n.quiet()
		n.decideAtRandom()
		n.wantCalm()
		n.wantNoRepeat()
		for path, known := range n.files {
			if !known && !forgot { // then the trigger's own piece of work stands for them
				s.Errorf("%s: %s", notLoaded, path)
			}
		}
	})
}

// The agents remember every result, so nobody has to decide anything about the schedules.
func TestSimAgentsSettleTheLostTime(t *testing.T) {
	for loss := range losses {
		t.Run(loss, func(t *testing.T) {
			if loss != "revert" {
				tier.Long(t)
			}
			tasktest.Run(t, func(s *tasktest.Sim) {
				n := newNight(s)
				defer n.close()
				n.feeding = false
				n.lose(loss)
				n.pass(50 * time.Second)
				n.wantNoRepeat()
				if len(n.owed()) > 0 || n.held() != nil {
					s.Errorf("owed: %+v\nheld: %v", n.owed(), n.held())
				}
				if got := len(n.ops.Notices("restored")); got != 1 {
					s.Errorf("%d notices of the loss, want 1", got)
				}
				for _, name := range []string{"job-unknown", "job-failed", "job-waiting", "job-not-started"} {
					if got := n.ops.Notices(name); len(got) > 0 {
						s.Errorf("%s was sent: %s", name, got[0].Message)
					}
				}
				sessions, err := ledger.Sessions(s.Context(), n.Replica(), futago.SessionQuery{Unit: "chain"})
				s.Must(err)
				interrupted := sessions[len(sessions)-1].ID
				for _, line := range []string{"session start " + interrupted + " a", "session resume " + interrupted} {
					if n.run(line) == "" {
						s.Errorf("%s is accepted", line)
					}
				}
				succeeded := slices.DeleteFunc(sessions, func(h futago.SessionHead) bool { return h.Whole.Status != futago.JobNormal })
				if len(succeeded) < 2 {
					s.Errorf("%d sessions have succeeded, want one for each settled due time", len(succeeded))
				}
			})
		})
	}
}

// stopAndAccept restores a backup without the agents' memory, stops the held session, and accepts its first job.
func (n *night) stopAndAccept() work.UnfinishedWork {
	n.feeding = false
	n.lose("restore")
	for _, w := range n.agents {
		w.install()
	}
	n.pass(45 * time.Second)
	n.quiet()
	for _, id := range n.held() {
		n.run("session stop " + id)
	}
	n.pass(3 * time.Second)
	list := n.owed()
	stopped := list[slices.IndexFunc(list, func(w work.UnfinishedWork) bool { return w.Unit == "chain" && w.Session != "" })]
	n.run("job accept " + stopped.ID + " a")
	n.pass(30 * time.Second)
	return stopped
}

func TestSimDoubtOutlastsAStop(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		n := newNight(s)
		defer n.close()
		stopped := n.stopAndAccept()
		n.wantNoRepeat()
		if got := fact.Text(stopped.Left()); !strings.HasSuffix(got, "may or may not have run: a, b, c, sorry") {
			s.Errorf("after the stop: %s", got)
		}
		decisions, err := takeover.Decisions(s.Context(), n.Replica())
		s.Must(err)
		if len(decisions) != 1 || !fact.Is(decisions[0], clusterfact.LostWork) {
			s.Errorf("the status has %q, want only the unknown work", fact.Text(fact.All(decisions...)))
		}
		if len(n.ops.Notices("job-unknown")) != 1 || len(n.ops.Notices("job-failed"))+len(n.ops.Notices("job-not-started"))+len(n.ops.Notices("job-waiting")) > 0 {
			s.Errorf("alerts: %+v, want only job-unknown", n.Alerts(alert.Query{}))
		}
		renamed := strings.NewReplacer("id: b,", "id: b2,", "job: b}", "job: b2}").Replace(chainUnit)
		s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, renamed)}))
		n.pass(10 * time.Second)
		for _, line := range []string{"job retry " + stopped.ID, "job accept " + stopped.ID + " c"} {
			if said := n.run(line); !strings.Contains(said, "--unknown") {
				s.Errorf("%s after a rename: %s", line, said)
			}
		}
		n.run("job accept " + stopped.ID + " chain")
		n.pass(5 * time.Second)
		if slices.ContainsFunc(n.owed(), func(w work.UnfinishedWork) bool { return w.ID == stopped.ID }) || n.succeeded[stopped.ID+" b2"] > 0 {
			s.Errorf("after accepting the whole: %+v", n.owed())
		}
	})
}

// The lost time has retried the work. The operator does so again before the agent returns.
func TestSimRetryBeforeTheRevertShows(t *testing.T) {
	tier.Long(t)
	tasktest.Run(t, func(s *tasktest.Sim) {
		n := newNight(s)
		defer n.close()
		n.feeding, n.failures = false, 100
		n.untilRunning("a")
		n.pass(20 * time.Second)
		n.quiet()
		failed := n.owed()[slices.IndexFunc(n.owed(), func(w work.UnfinishedWork) bool { return w.Unit == "chain" })]
		retry := func() {
			edited := strings.Replace(chainUnit, "command: a", "command: corrected", 1)
			s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, edited)}))
			n.run("job retry " + failed.ID)
		}
		old := n.Backup()
		retry()
		n.pass(time.Minute)
		losses["revert"](n, old)
		retry()
		n.pass(time.Minute)
		n.wantNoRepeat()
		if n.succeeded[failed.ID+" c"] != 1 || slices.ContainsFunc(n.owed(), func(w work.UnfinishedWork) bool { return w.ID == failed.ID }) {
			s.Errorf("successes %v, owed %+v", n.succeeded, n.owed())
		}
	})
}

func TestSimAdviceNeedsItsRules(t *testing.T) {
	tier.Long(t)
	t.Run("receipts", func(t *testing.T) {
		tasktest.Run(t, func(s *tasktest.Sim) {
			n := newNight(s)
			defer n.close()
			overlapping := read[futago.JobUnit](s, chainUnit) // otherwise the stuck session holds back the repeated start
			overlapping.Parallel = true
			s.Must(s.Propose(&command.PutJobUnit{Unit: overlapping}))
			n.lose("revert")
			for _, w := range n.agents {
				w.install()
			}
			n.pass(30 * time.Second)
			if n.repeated == nil {
				s.Errorf("want that %s", ranTwice)
			}
		})
	})
}

// Failovers, outages, clock steps and deleted runs are no loss.
func TestSimIntactHistoryHasNoDoubt(t *testing.T) {
	tier.Long(t)
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		n := newNight(s)
		defer n.close()
		n.feeding = false
		for range 4 {
			n.untilRunning("a")
			n.pass(44 * time.Second)
			s.Must(s.Propose(&command.TidyRuns{Before: time.Now(), Limit: futago.MaxPage}))
			if s.Rand.IntN(2) == 0 {
				s.Outage(5*time.Second + s.Within(time.Minute))
			} else {
				s.Transfer()
			}
		}
		n.pass(40 * time.Second)
		lost, err := work.ReadLosses(s.Context(), n.Replica().Records())
		s.Must(err)
		unknown := slices.ContainsFunc(n.owed(), func(w work.UnfinishedWork) bool { return w.State == "unknown" })
		if len(lost.Periods()) > 0 || unknown || len(n.ops.Notices("restored")) > 0 {
			s.Errorf("losses %+v, owed %+v", lost, n.owed())
		}
		n.wantNoRepeat()
	})
}
