package console

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// State is how far something has come, for people: a word, and its look as a CSS class.
type State struct{ Word, Look string }

// awaitingAgent is the state of what has been ordered on a node whose agent has not fetched it.
var awaitingAgent = State{"waits for its agent", "poor"}

// stateOf tells how far a job has come.
func stateOf(j *futago.SessionJob) State {
	s := State{string(j.State), "dim"}
	switch j.State {
	case futago.JobEnded:
		return endOf(j)
	case futago.JobRunning:
		s.Look = "busy"
		if j.Stopping {
			s.Word = "stopping"
		}
		if !j.NextAt.IsZero() {
			s.Word = "waiting to repeat"
		}
	default: // it waits
	}
	if j.Held || j.HeldBy != "" {
		s = State{s.Word + ", held", "fair"}
	}
	if j.Skip {
		s.Word += ", to be skipped"
	}
	return s
}

func endOf(j *futago.SessionJob) State {
	s := State{map[futago.JobReason]string{
		futago.JobUnmet: "did not run", futago.JobSkipped: "skipped", futago.JobFailed: "could not start", futago.JobStopped: "stopped", futago.JobSet: "ended by hand",
	}[j.Reason], "poor"}
	switch {
	case j.Reason == futago.JobRan:
		return resultState(j.Status, j.Value, j.Orders > 0)
	case j.Status == futago.JobAbnormal || j.Status == futago.JobWarning:
		s.Look = lookOf(j.Status)
	case j.Reason == futago.JobUnmet || j.Reason == futago.JobSkipped || j.Reason == futago.JobSet:
		s.Look = "dim"
	}
	if j.Reason == futago.JobSet {
		s.Word += fmt.Sprintf(", %s %d", j.Status, j.Value)
	}
	return s
}

// resultState names a result. exited says that the value is an exit code, not that of a net.
func resultState(status futago.JobStatus, value int, exited bool) State {
	word := cmp.Or(map[futago.JobStatus]string{futago.JobNormal: "succeeded", futago.JobWarning: "warning"}[status], "failed")
	if exited && value != -1 && (value != 0 || status != futago.JobNormal) {
		word += fmt.Sprintf(" (exit %d)", value)
	}
	return State{word, lookOf(status)}
}

func lookOf(s futago.JobStatus) string {
	switch s {
	case futago.JobNormal:
		return "good"
	case futago.JobWarning:
		return "poor"
	default:
		return "bad"
	}
}

// stateOfRun tells how a job's run on a node is.
func stateOfRun(r futago.SessionRun) State {
	switch {
	case unknown(&r):
		return State{"outcome unknown", "bad"}
	case r.Accepted != "":
		return State{"accepted", "good"}
	case r.From != "" && r.Status == futago.JobNormal:
		return State{"kept", "good"}
	case timedOut(&r):
		return State{"timed out", lookOf(r.Status)}
	case r.State == futago.JobEnded && r.End == futago.RunNotStarted:
		return State{"not started", "bad"}
	case r.State == futago.JobEnded:
		return resultState(r.Status, r.Value, r.Node != "")
	case r.State == futago.JobRunning:
		return State{"running", "busy"}
	default:
		return State{string(r.State), "dim"}
	}
}

// timedOut reports whether a run has failed because it was stopped at its job's timeout.
func timedOut(r *futago.SessionRun) bool {
	return r.State == futago.JobEnded && !r.TimedOutAt.IsZero() && r.Status != futago.JobNormal
}

// unknown reports whether a person has to say what became of a run.
func unknown(r *futago.SessionRun) bool {
	return r.State == futago.JobRunning && r.End == futago.RunIndeterminate
}

// stateOfOrder tells how a command on a node is.
func stateOfOrder(r futago.Run) State {
	switch r.State {
	case futago.RunStateOrdered:
		return State{"ordered", "dim"}
	case futago.RunStateGranted:
		if r.Stop != nil {
			return State{"stopping", "busy"}
		}
		return State{"running", "busy"}
	case futago.RunStateEnded:
		if r.Result == nil || r.Result.End != futago.RunExited {
			return State{strings.TrimSpace("signal " + signalOf(r.Result)), "bad"}
		}
		if r.Result.ExitCode != 0 {
			return State{fmt.Sprintf("exit %d", r.Result.ExitCode), "bad"}
		}
		if r.CutShort() {
			return State{"outcome unknown", "bad"}
		}
		return State{"exit 0", "good"}
	case futago.RunStateIndeterminate:
		return State{"outcome unknown", "bad"}
	default:
		return State{string(r.State), "poor"}
	}
}

func signalOf(r *futago.RunResult) string {
	if r == nil {
		return ""
	}
	return r.Signal
}

// took is a span of time for people, "" when it has no end.
func took(from, to time.Time) string {
	if from.IsZero() || to.IsZero() || to.Before(from) {
		return ""
	}
	return span(to.Sub(from))
}

// span is a length of time with its two largest units.
func span(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < time.Minute:
		return fmt.Sprintf("%.1f s", d.Seconds())
	case d < time.Hour:
		return fmt.Sprintf("%d min %02d s", int(d.Minutes()), int(d.Seconds())%60)
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h %02d min", int(d.Hours()), int(d.Minutes())%60)
	default:
		return fmt.Sprintf("%d days", int(d.Hours()/24))
	}
}
