package units

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/agent/internal/crashloop"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/futago"
)

const (
	// journalLag is how long the journal may take to have what systemd has logged.
	journalLag = 5 * time.Second
	// longestRerun is how long an active service counts as a timer's job that may fail again, and not as a daemon.
	longestRerun = 10 * time.Minute
	// steadyRun is how long a service must run after a failure before it may have been repaired.
	steadyRun = 2 * time.Minute
)

// Ending is how a run has failed.
type Ending struct {
	// Result is systemd's word for it.
	Result string
	// Status is an exit code, or with Killed a signal. It is 0 if it is not known.
	Status int
	Killed bool
}

func endingOf(u unitgraph.Unit) Ending {
	const exited = 1 // CLD_EXITED
	return Ending{Result: u["Result"], Status: u.Number("ExecMainStatus"), Killed: u.Number("ExecMainCode") != exited}
}

// describe returns nil if nothing is known.
func (e Ending) describe() *futago.Fact {
	switch {
	case e.Result == "":
		return nil
	case e.Result == "oom-kill":
		return alertfact.KilledForMemory.New()
	case e.Result == "timeout":
		return alertfact.UnitTimedOut.New()
	case e.Status == 0 || e.Result == "watchdog":
		return alertfact.UnitResult.New(e.Result)
	case e.Killed:
		return alertfact.KilledBy.New(cmp.Or(signalName(e.Status), strconv.Itoa(e.Status)))
	}
	return alertfact.ExitedWith.New(e.Status)
}

// crashes are the latest failures of a unit after which systemd has restarted it.
type crashes struct {
	crashloop.Counter
	ending Ending // of the last
}

// sinceBoot turns a reading of systemd's monotonic clock into a time that is only compared with its like.
func sinceBoot(d time.Duration) time.Time { return time.Time{}.Add(d) }

func (c *crashes) add(at time.Duration, ending Ending) {
	c.Add(sinceBoot(at))
	c.ending = ending
}

// history is what a check remembers of one unit.
type history struct {
	// read identifies the state for which the journal was read.
	read     string
	restarts int
	crashes  crashes
	// failure is the run that has left the unit failed, if the journal has it.
	failure Run
	// reported is the failure of the last run that has ended, if any. It is valid once known is true.
	reported *futago.Fact
	known    bool
	// retries says that the reported failure is one after which systemd restarts the unit.
	retries bool
	// unproven says that the unit has had a problem, and has not been seen to work since.
	unproven bool
	pace     pace
	// date is the last result of dateOf, and dated its argument.
	date  time.Time
	dated time.Duration
}

// histories are by the name of the unit.
type histories map[string]*history

// update returns the history of a unit up to its present state.
func (all histories) update(ctx context.Context, host Host, u unitgraph.Unit) *history {
	restarts := u.Number("NRestarts")
	h := all[u.Name()]
	if h == nil {
		h = &history{restarts: restarts}
		all[u.Name()] = h
	}
	added := restarts - h.restarts
	h.restarts = restarts
	changed := u.Time("StateChangeTimestampMonotonic")
	state := u["InvocationID"] + changed.String()
	now := host.Now()
	hidesARun := restarts > 0 || u.Failed() || runsAsJob(u, now) || worksForTimer(u)
	if state == h.read || !hidesARun {
		return h
	}
	runs := host.Runs(ctx, u.Name())
	if now-changed >= journalLag && ctx.Err() == nil {
		h.read = state
	}
	h.takeRuns(u, runs)
	h.pace = paceOf(u, runs)
	if len(runs) > 0 && runsAsJob(u, now) {
		h.takePreviousRun(u, runs)
	}
	if len(runs) == 0 && u["Restart"] != "on-success" { // without the journal, a restart may hide a failure
		for range min(added, crashloop.Limit) {
			h.crashes.add(now, Ending{})
		}
	}
	return h
}

func (h *history) takeRuns(u unitgraph.Unit, runs []Run) {
	h.failure = Run{}
	for _, run := range runs {
		if run.Restarted && sinceBoot(run.FailedAt).After(h.crashes.Last()) {
			h.crashes.add(run.FailedAt, run.Ending)
		}
		if run.ID == u["InvocationID"] && run.FailedAt != 0 {
			h.failure = run
		}
	}
}

// takePreviousRun finds out how a job ended before the run in progress. One that is nearly always running may never be seen failed.
func (h *history) takePreviousRun(u unitgraph.Unit, runs []Run) {
	h.reported, h.known = nil, true
	ended := slices.DeleteFunc(slices.Clone(runs), func(run Run) bool { return run.ID == u["InvocationID"] })
	if len(ended) == 0 {
		return
	}
	last := ended[len(ended)-1]
	if last.FailedAt != 0 && !last.Stopped && !last.Restarted {
		h.reported = alertfact.UnitFailed.New(u.Name(), last.describe(), shellWord(u.Name()))
	}
}

// stoppedOnRequest reports whether a failed unit has only ended badly after someone stopped it.
// Without the journal, that shows in a main process which has exited after the stop began.
func (h *history) stoppedOnRequest(u unitgraph.Unit) bool {
	switch {
	case u["Result"] == "start-limit-hit":
		return false
	case h.failure.ID != "":
		return h.failure.requested()
	}
	stopBegan := u.Time("ActiveExitTimestampMonotonic")
	inOrder := u.Time("InactiveExitTimestampMonotonic") < stopBegan && stopBegan < u.Time("ExecMainExitTimestampMonotonic")
	return inOrder && (u["Result"] == "exit-code" || u["Result"] == "signal")
}

// describeFailure says how a unit in the state failed has come there.
func (h *history) describeFailure(u unitgraph.Unit) *futago.Fact {
	ending := endingOf(u)
	if h.failure.ID != "" {
		ending = h.failure.Ending
	}
	return alertfact.UnitFailed.New(u.Name(), ending.describe(), shellWord(u.Name()))
}

// judge returns the problem of a unit, or nil, and notes whether its last one has ended in a repair.
func (h *history) judge(ctx context.Context, host Host, u unitgraph.Unit, now time.Duration) *futago.Fact {
	problem := h.problem(u, now)
	h.unproven = problem != nil || h.unproven && !works(ctx, host, u)
	return problem
}

// works reports whether a unit is active, or its last run has ended by itself with success.
// After systemctl reset-failed, a unit has the result "success" without either.
func works(ctx context.Context, host Host, u unitgraph.Unit) bool {
	if u.Active() {
		return true
	}
	runs := host.Runs(ctx, u.Name())
	if inTransition(u) {
		runs = slices.DeleteFunc(slices.Clone(runs), func(run Run) bool { return run.ID == u["InvocationID"] })
	}
	if len(runs) > 0 && runs[len(runs)-1].succeeded() {
		return true
	}
	hasExited := u.Time("ExecMainExitTimestampMonotonic") != 0
	exitedWithZero := hasExited && u.Finished() && u.Number("ExecMainStatus") == 0
	journalHasIt := len(runs) > 0 && runs[len(runs)-1].ID == u["InvocationID"]
	return exitedWithZero && !journalHasIt
}

// problem returns what is wrong with a unit that need not run, or nil. A failure lasts
// while the unit runs again, because a job that fails every time has not recovered in between.
func (h *history) problem(u unitgraph.Unit, now time.Duration) *futago.Fact {
	started := u.Time("ActiveEnterTimestampMonotonic")
	isSteady := u.Active() && now-started >= steadyRun
	switch {
	case u.Failed() && !h.stoppedOnRequest(u), waitsAfterFailure(u, now):
		h.reported, h.known, h.retries = h.describeFailure(u), true, awaitsRestart(u)
	case h.retries && u.Active() && !isSteady: // it may be about to fail again
	case !inTransition(u) && !runsAsJob(u, now):
		h.reported, h.known, h.retries = nil, true, false
	}
	if stuck := h.stuck(u, now); h.reported == nil && stuck != nil {
		return stuck
	}
	switch isLooping := h.crashes.Looping && h.crashes.Recent(sinceBoot(now)); {
	case h.reported != nil || !isLooping:
		return h.reported
	case isSteady:
		return alertfact.UnitRunsAgain.New(u.Name(), h.dateOf(started, now), h.crashes.ending.describe(), shellWord(u.Name()))
	}
	return alertfact.UnitCrashing.New(u.Name(), h.crashes.ending.describe(), shellWord(u.Name()))
}

func inTransition(u unitgraph.Unit) bool {
	return u["ActiveState"] == "activating" || u["ActiveState"] == "deactivating"
}

// runsAsJob reports whether a triggered service is at work, so that its properties do not show how its last run ended.
func runsAsJob(u unitgraph.Unit, now time.Duration) bool {
	if inTransition(u) {
		return u["TriggeredBy"] != ""
	}
	return ofTimer(u) && u["SubState"] == "running" && now-u.Time("StateChangeTimestampMonotonic") < longestRerun
}

// shellWord quotes a unit's name. Of its characters, a shell only interprets the backslash.
func shellWord(name string) string {
	if strings.Contains(name, `\`) {
		return "'" + name + "'"
	}
	return name
}
