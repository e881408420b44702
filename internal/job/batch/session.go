// Package batch has what the job engine, the managers, the API and the CLI share for running a
// nightly batch: business days, changes of planned runs, queue order and usual durations.
package batch

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Resume is the operation that retries what has not succeeded in a job or session.
const Resume futago.JobVerb = "resume"

// MaxWaiting bounds the sessions of a unit that wait for their turn. Changing it needs a new cluster version.
const MaxWaiting = 100

// Session is a job session as it is stored.
type Session struct {
	Number uint64
	Start  futago.JobSession
	Jobs   []futago.SessionJob
	Runs   []futago.SessionRun
	// Mask hides the session's secrets in a value that is to be shown. It is nil if the reader cannot open them.
	Mask func(string) string `json:"-"`
}

// Job returns the state of a job, or zero.
func (s *Session) Job(id futago.JobID) futago.SessionJob {
	if i := slices.IndexFunc(s.Jobs, func(j futago.SessionJob) bool { return j.Job == id }); i >= 0 {
		return s.Jobs[i]
	}
	return futago.SessionJob{}
}

// NoValue is an end value that no imported job ends with. A job that waits for it from its own unit waits for an operator.
const NoValue futago.JobValues = "1000000"

// Archive is the part of the engine's world that has ended sessions.
type Archive interface {
	Session(id string) (Session, bool)
}

// Debts is the part of the engine's world that knows the business days with unfinished work.
type Debts interface {
	Owes(unit futago.JobID, day string) bool
	// Lacks reports whether a unit has had no session for a day.
	Lacks(unit futago.JobID, day string) bool
}

// Find returns the job with an ID in a net, the net itself for "", or nil.
func Find(net *futago.Job, id futago.JobID) *futago.Job {
	return First(net, func(j *futago.Job) bool { return id == "" || j.ID == id })
}

// First returns the first job that matches among a net and all within it, or nil.
func First(net *futago.Job, matches func(*futago.Job) bool) *futago.Job {
	if net == nil || matches(net) {
		return net
	}
	for i := range net.Jobs {
		if j := First(&net.Jobs[i], matches); j != nil {
			return j
		}
	}
	return nil
}

// StartedBy names the user, trigger or parent job that started a session.
func StartedBy(t futago.JobTrigger) string {
	if run := strings.Split(t.Run, "~"); len(run) > 2 {
		return "job " + run[1] + " of session " + run[0]
	}
	return cmp.Or(t.Run, t.By, t.Kind)
}

// NextTurn returns what follows the state of a job that is held or skipped in advance.
func NextTurn(j *futago.SessionTree) (text string) {
	if j.NextTurn && j.WasHeld {
		text = ", held"
	}
	if j.NextTurn && j.WasSkip {
		text += ", to be skipped"
	}
	return text
}
